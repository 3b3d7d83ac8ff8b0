/** Finds orders, and shows them with what the books say. Orders can be read while the cluster is down, and then lack that part. */
import type { SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import type { LotHold, OrderWait } from '../../../protocol/office/order-marks.ts'
import { measureAsked, type OrderAccounting, type PurchaseState, type Standing } from '../books/books.ts'
import { readStandingOf } from '../books/gate.ts'
import type { Session } from '../kit/session.ts'
import type { OrderRow } from '../kit/tables.ts'
import { readProviders } from '../providers.ts'
import type { Order } from '../schema/events.ts'
import { findHold, findWait, isCollected, nameState } from './progress.ts'

interface Wanted {
  readonly limit: number
  readonly id?: string
  readonly buyer?: string
  readonly seller?: string
  readonly auction?: string
  readonly waitsFor?: OrderWait | 'anything'
  /** With `waitsFor`: the orders that any service has parked, which wait for a person. */
  readonly parkedIds?: readonly string[]
}

type Shown = Pick<OrderRow, 'orderId' | 'state' | 'facts' | 'path'> & { readonly hold: LotHold | null }

/** Each order that is shown with its books costs a read of the cluster. */
const withBooksMax = 100

export async function showOrders(
  database: Pick<Session, 'rows'>,
  wanted: Wanted,
  books: OrderAccounting | undefined,
): Promise<readonly SaleOrderBody[]> {
  const rows = await findOrders(database, wanted)
  // A list of past orders must not open their books.
  const isHistory = (wanted.id ?? wanted.auction ?? wanted.waitsFor) === undefined
  const withBooks = new Set(
    rows.filter((row) => !isHistory || findWait(row, undefined)).slice(0, withBooksMax),
  )

  return await Promise.all(
    rows.map(async (row) => {
      const standing = withBooks.has(row)
        ? await readStandingOf(books, row, true).catch(() => undefined)
        : undefined
      return describeOrder(row, standing)
    }),
  )
}

function findOrders(database: Pick<Session, 'rows'>, wanted: Wanted): Promise<readonly Shown[]> {
  const { auction, buyer, id, limit, parkedIds = [], seller, waitsFor } = wanted
  const values: unknown[] = []
  const bind = (value: unknown): string => `$${values.push(value)}`
  const filters = Object.entries({ order_id: id, buyer_id: buyer, seller_id: seller, auction_id: auction })
    .filter(([, value]) => value !== undefined)
    .map(([column, value]) => `${column} = ${bind(value)}`)

  if (waitsFor !== undefined) {
    const condition = waitsFor === 'anything' ? 'is not null' : `= ${bind(waitsFor)}`
    const operator = waitsFor === 'anything' || waitsFor === 'person' ? 'union' : 'except'
    filters.push(
      `order_id in (select order_id from waits where waits_for ${condition} ${operator} select unnest(${bind(parkedIds)}::text[]))`,
    )
  }
  return database.rows<Shown>(
    `select order_id as "orderId", state, facts, path, hold
     from purchases join orders using (order_id) left join waits using (order_id)
     where ${[...filters, `facts->'order' is not null`].join(' and ')}
     order by number ${waitsFor === undefined ? 'desc' : 'asc'} limit ${bind(limit)}`,
    values,
  )
}

function describeOrder(row: Shown, standing: Standing | undefined): SaleOrderBody {
  const { facts, orderId, path } = row
  const { reason, settledOn, trackingNumber } = facts
  const state = nameState(row)
  const booked = standing !== undefined && 'purchaseId' in standing ? standing : undefined
  const terms = { ...(facts.order as Order), ...booked?.amendment }
  const { earlierOrderIds: _earlier, firstPurchaseId: _first, hammer, soldAtMs: _sold, ...rest } = terms
  const lastKnownHold = findWait(row, undefined) && (row.hold ?? undefined)
  const hold = standing === undefined ? lastKnownHold : findHold(row, standing)
  const waitsFor = findWait(row, hold)

  return {
    id: orderId,
    state,
    ...rest,
    hammerPrice: hammer,
    ...(waitsFor && { waitsFor }),
    ...(hold && { hold }),
    ...(state === 'delivered' && isCollected(row) && { collected: true }),
    ...(booked && describeBooks(state, booked)),
    ...(trackingNumber && { trackingNumber }),
    providers: readProviders(orderId, facts),
    ...(facts.paymentMode === 'test' && { testPayment: true, simulated: true }),
    ...(settledOn && { settledOn }),
    ...(reason !== undefined && { reason }),
    path: path.map(([from, , event, at]) => ({ event, from, at })),
  }
}

function describeBooks(state: string, standing: PurchaseState): Partial<SaleOrderBody> {
  const due = measureAsked(standing)
  const { invoiceId, isReleased, position, shipment, title } = standing
  // The bill of a later order may be another person's.
  if (standing.isDeliveryUndone) return { title }
  if (standing.isSuperseded !== undefined) return { due, title }
  const unpaidReason = state === 'created' && explainUnpaid(standing)
  return {
    due,
    title,
    ...(standing.isRefundDue && { refundDue: standing.spare }),
    ...(position && { position }),
    ...(invoiceId && { invoiceId }),
    ...(unpaidReason && { unpaidReason }),
    ...(isReleased && { released: true }),
    ...(state === 'prepared' && shipment === 'with_carrier' && { withCarrier: true }),
  }
}

function explainUnpaid({ attempt, hold }: PurchaseState): SaleOrderBody['unpaidReason'] {
  if (hold === 'unmatched') return 'parked'
  const reasons = ['pending', 'declined', 'needs_buyer', 'no_card', 'no_consent'] as const
  return hold === 'unpaid' ? reasons.find((reason) => reason === attempt?.status) : undefined
}
