/** Adds billing's data to each order for a response. While the cluster is down, orders are returned without it. */
import { chunk } from 'es-toolkit'
import type { SaleOrderBody, SaleOrdersBody } from '../../../protocol/office/after-sale.ts'
import {
  findAddressToConfirm,
  measureAsked,
  type OrderAccounting,
  type PurchaseState,
  type Standing,
} from '../books/books.ts'
import { readStandingOf } from '../books/gate.ts'
import type { Session } from '../kit/session.ts'
import { readProviders } from '../providers.ts'
import type { Order } from '../schema/events.ts'
import { countOrders, type FoundOrder, findOrders, type OrderFilter } from './find-orders.ts'
import { findHold, findWait, isCollected, nameState } from './progress.ts'
import { deriveNextId } from './replace-order.ts'

/** Each order that is shown with its books costs a read of the cluster. This many are in flight for one list. */
const bookReadsMax = 100

/** A list of past orders must not open their books. */
function needsBooks({ auction, id, isForOffice, waitsFor }: OrderFilter, row: FoundOrder): boolean {
  const isHistory = (id ?? auction ?? waitsFor) === undefined && !isForOffice
  return !isHistory || findWait(row, undefined) !== undefined
}

async function describeOrders(
  rows: readonly FoundOrder[],
  withBooks: readonly FoundOrder[],
  books: OrderAccounting | undefined,
): Promise<SaleOrderBody[]> {
  const standings = new Map<FoundOrder, Standing | undefined>()
  for (const batch of chunk(withBooks, bookReadsMax))
    await Promise.all(
      batch.map(async (row) =>
        standings.set(row, await readStandingOf(books, row, true).catch(() => undefined)),
      ),
    )
  return rows.map((row) => describeOrder(row, standings.get(row)))
}

/** For one order, or for the progress of many: only the first `bookReadsMax` have what the books say. */
export async function showOrders(
  database: Pick<Session, 'rows'>,
  wanted: OrderFilter,
  books: OrderAccounting | undefined,
): Promise<readonly SaleOrderBody[]> {
  const rows = await findOrders(database, wanted)
  const withBooks = rows.filter((row) => needsBooks(wanted, row))
  return await describeOrders(rows, withBooks.slice(0, bookReadsMax), books)
}

/** A page of a list that people read, in which every open order has its title and amounts. */
export async function showOrderPage(
  database: Pick<Session, 'rows'>,
  wanted: OrderFilter,
  books: OrderAccounting | undefined,
): Promise<SaleOrdersBody> {
  const found = await findOrders(database, { ...wanted, limit: wanted.limit + 1 })
  const rows = found.slice(0, wanted.limit)
  const next = found.length > rows.length ? rows.at(-1)?.cursor : undefined

  const withBooks = rows.filter((row) => needsBooks(wanted, row))
  return {
    orders: await describeOrders(rows, withBooks, books),
    ...(next !== undefined && { next }),
    ...(wanted.withCounts && { counts: await countOrders(database, wanted) }),
  }
}

function describeOrder(row: FoundOrder, standing: Standing | undefined): SaleOrderBody {
  const { facts, orderId, path } = row
  const { reason, settledOn, trackingNumber } = facts
  const state = nameState(row)
  const booked = standing !== undefined && 'purchaseId' in standing ? standing : undefined
  const terms = { ...(facts.order as Order), ...booked?.amendment }
  const { earlierOrderIds: _earlier, firstPurchaseId: _first, hammer, soldAtMs: _sold, ...rest } = terms
  const lastKnownHold = findWait(row, undefined) && (row.hold ?? undefined)
  const hold = standing === undefined ? lastKnownHold : findHold(row, standing)
  const waitsFor = findWait(row, hold)
  const isSentAgain = settledOn === 'next_order' || (booked?.isSentAgain && booked.status !== 'void')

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
    ...(settledOn && { settledOn: 'invoice' }),
    ...(isSentAgain && { sentAgainAs: deriveNextId(orderId) }),
    ...(reason !== undefined && { reason }),
    path: path.map(([from, , event, at]) => ({ event, from, at })),
  }
}

function describeBooks(state: string, standing: PurchaseState): Partial<SaleOrderBody> {
  const due = measureAsked(standing)
  const addressVersion = findAddressToConfirm(standing)
  const { invoiceId, isReleased, position, shipment, title } = standing
  // The bill of a later order may be another person's.
  if (standing.isDeliveryUndone || (standing.isSentAgain && state === 'cancelled')) return { title }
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
    ...(addressVersion !== undefined && { addressVersion }),
    ...(state === 'prepared' && shipment === 'with_carrier' && { withCarrier: true }),
  }
}

function explainUnpaid({ attempt, hold }: PurchaseState): SaleOrderBody['unpaidReason'] {
  if (hold === 'unmatched') return 'parked'
  const reasons = ['pending', 'declined', 'needs_buyer', 'no_card', 'no_consent'] as const
  return hold === 'unpaid' ? reasons.find((reason) => reason === attempt?.status) : undefined
}
