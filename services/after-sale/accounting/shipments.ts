/** Finds how lots reach their buyers, and tells the books of the parcels. Source: docs/internals/spec.md AFTER32, AFTER35, AFTER43. */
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
  { payerId, purchaseId, status: reported }: Parameters<OrderAccounting['recordShipment']>[0],
): Promise<void> {
  const [delivery] = reported === 'with_carrier' ? await readDeliveries(cluster, [payerId]) : []
  const status = delivery?.method === 'pick-up' ? 'pick_up_asked' : reported

  const bookId = findBook(purchaseId)
  const reply = await cluster.propose(cluster.groupOf(bookId as AuctionId), {
    type: 'record_shipment',
    bookId,
    purchaseId,
    status,
  })
  if (!reply.ok) throw new ClusterError('unavailable', `record_shipment got the reply ${reply.code}`)
}

export async function repeatShipment(
  cluster: Cluster,
  { by, orderId, purchaseId }: Parameters<OrderAccounting['repeatShipment']>[0],
): Promise<boolean> {
  const bookId = findBook(purchaseId)
  const command = { type: 'repeat_shipment', bookId, purchaseId, orderId, by: by as SubjectId } as const
  const reply = await cluster.propose(cluster.groupOf(bookId as AuctionId), command)
  if (reply.ok || reply.code === 'state_changed') return reply.ok
  throw new ClusterError('unavailable', `repeat_shipment got the reply ${reply.code}`)
}
