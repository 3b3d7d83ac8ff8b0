/**
 * Keeps a carrier's refusal from undoing a sale. The order is parked, and staff choose between sending the lot again and cancelling.
 *
 * Source: docs/internals/spec.md AFTER44.
 */
import { inPartitions } from '../kit/partitions.ts'
import type { Host, Reply, Request } from '../kit/party.ts'
import { type OrderRow, readOrders } from '../kit/tables.ts'
import { isProviderAsked, type OrderAccounting, type Standing } from './books.ts'
import { hasHeard } from './replies.ts'

/** Staff have nothing to choose if the sale is undone already, or if a command started the order without a purchase. */
export function hasSaleToKeep(order: Pick<Request, 'facts' | 'path' | 'state'>): boolean {
  const isOfSale = order.facts.order?.commandId === undefined
  return order.state === 'delivering' && isOfSale && !hasHeard(order, 'OrderWithdrawn')
}

/** The carrier no longer has the request, so an operator's retry asks the books first. */
export function parkRefusal(reason: string): Extract<Reply, { readonly answer: 'parked' }> {
  return {
    answer: 'parked',
    reason: `the carrier did not deliver the lot (${reason}). Mark the delivery as failed, and choose whether to send the lot again`,
    facts: { reason, isAsked: undefined, waitsFor: 'choice' },
  }
}

/** Lets staff hold the lot, or hand it over at the desk, while they decide. */
export async function reportRefusal(books: OrderAccounting, standing: Standing): Promise<void> {
  if (!('shipment' in standing) || !isProviderAsked(standing)) return
  const { payerId, purchaseId } = standing
  await books.recordShipment({ purchaseId, payerId, status: 'failed' })
}

/** Staff have made their choice elsewhere if they have voided the purchase, or handed the lot over. Without `lotIds`, it looks at every lot. */
export async function unparkSettledRefusals(
  host: Host,
  lotIds: readonly string[] | undefined,
  readStanding: (row: OrderRow) => Promise<Standing>,
): Promise<void> {
  if (lotIds?.length === 0) return
  const parked = await host.reader.rows<{ readonly id: string }>(
    `select order_id as id from orders
     where parked is not null and facts->>'waitsFor' = 'choice'
       and ($1 or facts->'order'->>'auctionId' = any($2)) and ${inPartitions('$3')}`,
    [lotIds === undefined, lotIds ?? [], host.partitions],
  )
  if (parked.length === 0) return

  const parkedIds = parked.map(({ id }) => id)
  const settledIds: string[] = []
  for (const row of await readOrders(host.reader, parkedIds)) {
    const standing = await readStanding(row)
    if ('purchaseId' in standing && (standing.status === 'void' || standing.isHandedOver))
      settledIds.push(row.orderId)
  }
  if (settledIds.length > 0) await host.retry(settledIds)
}
