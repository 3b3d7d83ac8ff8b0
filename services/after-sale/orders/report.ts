/**
 * The rows of the export table `after-sale`: each order that had a step in a period.
 *
 * Invariant: a row shows the order as it was at the end of the period, so later steps do not change a report.
 * Source: docs/guides/reports.md.
 */
import { z } from 'zod'
import type { OrderRecord, OrderRecordsPage } from '../../../protocol/operating/export-tables.ts'
import type { Session } from '../kit/session.ts'
import type { OrderRow } from '../kit/tables.ts'

export const wantedRecords = z.object({
  fromMs: z.int(),
  toMs: z.int(),
  after: z.int().optional(),
  limit: z.int().min(1).max(10_000),
})
type WantedRecords = z.infer<typeof wantedRecords>

/** An event has the time of the service that emitted it, whose clock may be ahead by this much. */
const clockSkewMs = 60_000

/** The step that each event completes. */
const stepsByEvent = new Map([
  ['SaleMade', 'created'],
  ['PaymentDeferred', 'released'],
  ['PaymentTaken', 'paid'],
  ['OrderPrepared', 'packed'],
  ['OrderDelivered', 'delivered'],
  ['LotCollected', 'collected'],
  ['SaleUndone', 'withdrawn'],
  ['PaymentRefused', 'failed'],
  ['PreparationFailed', 'failed'],
  ['DeliveryFailed', 'failed'],
  ['OrderUnprepared', 'returned'],
  ['PaymentRefunded', 'refunded'],
])
/** An order's status is the last of these that it has reached. */
const steps = [...new Set(stepsByEvent.values())]

export function describeOrder(
  { facts, orderId, path }: Pick<OrderRow, 'orderId' | 'facts' | 'path'>,
  { fromMs, toMs }: Pick<WantedRecords, 'fromMs' | 'toMs'>,
): OrderRecord | undefined {
  const events = path.map(([, , type, atMs]) => ({ type, atMs })).filter(({ atMs }) => atMs < toMs)
  const times = new Map<string | undefined, number>()
  for (const { atMs, type } of events) {
    if (type === 'CollectionUndone') times.delete('collected')
    else times.set(stepsByEvent.get(type), atMs)
  }

  // `PaymentRefunded` also ends an order that had nothing to give back.
  const settledAt = facts.settledOn && times.get('refunded')
  if (settledAt !== undefined) times.delete('refunded')

  const time = times.get('created')
  const { order } = facts.replaced?.find(({ untilMs }) => untilMs >= toMs) ?? facts
  if (order === undefined || time === undefined || events.every(({ atMs }) => atMs < fromMs)) return undefined

  return {
    time,
    order: orderId,
    status: steps.findLast((step) => times.has(step)) ?? 'created',
    auction: order.auctionId,
    seller: order.sellerId,
    buyer: order.buyerId,
    quantity: order.quantity,
    currency: order.currency,
    total: order.total,
    paidAt: times.get('paid'),
    releasedAt: times.get('released'),
    packedAt: times.get('packed'),
    deliveredAt: times.get('delivered'),
    collectedAt: times.get('collected'),
    withdrawnAt: times.get('withdrawn'),
    failedAt: times.get('failed'),
    returnedAt: times.get('returned'),
    refundedAt: times.get('refunded'),
    title: order.item,
    settledAt,
  }
}

/** Examines only `limit` orders, however few are in the period, because the outbox uses the same connection. */
export async function readOrderRecords(
  database: Pick<Session, 'rows'>,
  wanted: WantedRecords,
): Promise<OrderRecordsPage> {
  const { after = Number.MIN_SAFE_INTEGER, fromMs, limit } = wanted
  const rows = await database.rows<
    Pick<OrderRow, 'orderId' | 'facts' | 'path'> & { readonly number: number }
  >(
    `select number, page.order_id as "orderId", coalesce(facts, '{}') as facts, coalesce(path, '[]') as path
     from (select number, order_id from purchases where number > $1 order by number limit $2) page
     left join orders on orders.order_id = page.order_id and changed_ms >= $3
     order by number`,
    [after, limit, fromMs - clockSkewMs],
  )

  return {
    records: rows.flatMap((row) => describeOrder(row, wanted) ?? []),
    next: rows[limit - 1]?.number,
  }
}
