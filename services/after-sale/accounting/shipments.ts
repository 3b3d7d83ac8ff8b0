/** Finds how lots reach their buyers, and tells the books of the parcels. Source: docs/internals/spec.md AFTER32, AFTER35. */
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import { describeDelivery, type OrderDelivery } from '../../../protocol/office/after-sale.ts'
import { type Cluster, ClusterError, reads } from '../../../state-cluster/index.ts'
import type { OrderAccounting } from '../books/books.ts'
import { findBook } from './sold-lots.ts'

export async function readDeliveries(
  cluster: Cluster,
  buyerIds: readonly string[],
): Promise<OrderDelivery[]> {
  const people = await cluster.read(reads.people, { ids: buyerIds as SubjectId[], withRetained: true })
  return buyerIds.map((id) => describeDelivery(people.find((person) => person.id === id)))
}

/** A lot that its buyer will pick up stays at the desk, so it is never recorded as being with the carrier. */
export async function recordShipment(
  cluster: Cluster,
  { payerId, purchaseId, status }: Parameters<OrderAccounting['recordShipment']>[0],
): Promise<void> {
  if (status === 'with_carrier') {
    const [delivery] = await readDeliveries(cluster, [payerId])
    if (delivery?.method === 'pick-up') return
  }

  const bookId = findBook(purchaseId)
  const reply = await cluster.propose(cluster.groupOf(bookId as AuctionId), {
    type: 'record_shipment',
    bookId,
    purchaseId,
    status,
  })
  if (!reply.ok) throw new ClusterError('unavailable', `record_shipment got the reply ${reply.code}`)
}
