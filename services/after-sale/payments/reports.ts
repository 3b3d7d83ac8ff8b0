/**
 * Reports the payments and refunds that the books do not have yet.
 *
 * These are payments of release 0.3.0, payments from while the feature was off, steps that staff marked, and everything after a
 * restore. The books count a payment once, however often it is reported. Source: docs/internals/spec.md AFTER24, AFTER26.
 */
import type { OrderProvider } from '../../../protocol/office/after-sale.ts'
import type { KeptPayment, OrderAccounting, Standing } from '../books/books.ts'
import type { Migration } from '../kit/migrations.ts'
import { inPartitions } from '../kit/partitions.ts'
import type { Host } from '../kit/party.ts'
import type { Session } from '../kit/session.ts'
import { type OrderRow, readOrders } from '../kit/tables.ts'
import { type Envelope, type Facts, fullType, type Order } from '../schema/events.ts'
import type { Task } from './task.ts'

type Rows = Pick<Session, 'rows'>
type Reporter = Pick<Task, 'books' | 'provider'>

const addAllPaid = `insert into unreported select order_id from orders
  where state in ('taken', 'refunding', 'refunded') on conflict do nothing`

/** `timeline` is that of the cluster when all payments were last added to `unreported`. */
export const reportTables: Migration = `
  create table unreported (order_id text primary key);
  create table reported (timeline text not null);
  insert into reported values ('');
  ${addAllPaid};
  create index orders_waiting on orders ((facts->'order'->>'buyerId')) where attempts > 0 or parked is not null`

const reportsPerStep = 50
const moneyEvents = [fullType('PaymentTaken'), fullType('PaymentRefunded')]

/** Runs in the transaction that publishes the events. */
export async function noteUnreported(session: Rows, events: readonly Envelope[]): Promise<void> {
  const ids = events.filter(({ type }) => moneyEvents.includes(type)).map(({ subject }) => subject)
  if (ids.length > 0)
    await session.rows(
      `insert into unreported select order_id from orders where order_id = any($1)
         and facts->>(case state when 'refunded' then 'isRefundInBooks' else 'isInBooks' end) is null
       on conflict do nothing`,
      [ids],
    )
}

/**
 * After a restore, the books may have forgotten any payment. `previous` is the timeline that this process saw last. It may have
 * committed payments of that timeline after another process noted the restore.
 */
export async function noteTimeline(database: Rows, timeline: string, previous = timeline): Promise<void> {
  const [known] = await database.rows<{ readonly timeline: string }>('select timeline from reported')
  if (known?.timeline === timeline && previous === timeline) return
  await database.rows(addAllPaid)
  await database.rows('update reported set timeline = $1', [timeline])
}

/** Release 0.3.0 did not record the provider, but the ids of Stripe and of the simulation give them away. */
export function findProviderName(orderId: string, { paymentId, paymentProvider }: Facts): OrderProvider {
  if (paymentProvider !== undefined) return paymentProvider
  if (paymentId === `pay-${orderId}`) return 'simulated'
  return paymentId?.startsWith('pi_') === true ? 'stripe' : 'http'
}

/** Resolves with the order's own payment as the books have it, or with undefined if the order was paid in another way. */
export async function reportPayment(
  { books, provider: current }: Reporter,
  { facts, orderId }: Pick<OrderRow, 'facts' | 'orderId'>,
  standing: Standing,
): Promise<KeptPayment | undefined> {
  if (facts.isPaidElsewhere === true) return undefined
  const order = facts.order as Order
  const { markedBy: by, paidAmount, paymentId: reference, paymentMethod: method } = facts
  const provider = findProviderName(orderId, facts)
  let amount = paidAmount ?? order.total
  // Release 0.3.0 sent some currencies in the wrong unit, so only Stripe knows what it took.
  if (provider === 'stripe' && paidAmount === undefined && reference !== undefined)
    amount = (await current?.cards?.readAmount(reference)) ?? amount
  // Staff mark that the rest is paid. If a cashier has recorded it too, it is the same money.
  if (provider === 'staff' && (standing.status === 'due' || standing.status === 'paid'))
    amount = Math.min(amount, standing.due)
  const livemode = facts.paymentMode && facts.paymentMode === 'live'
  return await books.recordPayment({ orderId, order, provider, reference, amount, method, by, livemode })
}

/** The buyer does not get the lot, so the invoice must not ask for it. Resolves with whether it voided the purchase. */
export async function voidUndelivered(
  books: OrderAccounting,
  order: Order,
  standing: Standing,
): Promise<boolean> {
  // A lost lot is credited already, and its consignor stays owed.
  if (!('purchaseId' in standing) || standing.status === 'void' || standing.hold === 'lost') return false
  if (standing.payerId !== (standing.amendment ?? order).buyerId) return false

  await books.voidPurchase({
    purchaseId: standing.purchaseId,
    reason: 'Automatic: the order could not be delivered',
  })
  return true
}

async function report(reporter: Reporter, row: OrderRow): Promise<void> {
  const { books } = reporter
  const { facts, orderId, state } = row
  // The order of a command has no purchase, so its money is not in the books.
  if (facts.order?.commandId !== undefined) return
  const standing = await books.readStanding({ orderId, order: facts.order as Order })
  if (standing.status === 'off' || standing.status === 'later')
    throw new Error('the books take no reports yet')
  const payment = await reportPayment(reporter, row, standing)
  if (state !== 'refunded' || payment === undefined || facts.settledOn === 'next_order') return
  await voidUndelivered(books, facts.order as Order, standing)
  if (facts.isMoneyKept === true) return
  // A cashier may have recorded the refund that staff have marked.
  const isMarked = facts.refundId === `staff-${orderId}`
  if (!isMarked && payment.returns.some(({ status }) => status !== 'failed')) return
  const amount = isMarked ? (await reportPayment(reporter, row, standing))?.spare : payment.net
  const reference = facts.refundId || `${orderId}/refunding`
  if (amount) await books.recordRefund({ paymentId: payment.id, status: 'succeeded', amount, reference })
}

/** Reports some payments, and resolves with whether there may be more. */
export async function reportSome(
  reporter: Reporter,
  { partitions, reader: database }: Host,
): Promise<boolean> {
  const read = (share: Host['partitions']) =>
    database.rows<{ readonly id: string }>(
      `select order_id as id from unreported where ${inPartitions('$2')} limit $1`,
      [reportsPerStep, share],
    )
  // Processes start with their own partitions, which divides the work. None may charge before all of it is done.
  let due = await read(partitions)
  if (due.length === 0 && partitions !== null) due = await read(null)
  if (due.length === 0) return false
  const ids = due.map(({ id }) => id)
  const rows = await readOrders(database, ids)
  await Promise.all(rows.map((row) => report(reporter, row)))
  // An order that was refunded meanwhile stays, so that its refund is reported too.
  await database.rows(
    `delete from unreported using orders where unreported.order_id = orders.order_id
       and orders.order_id = any($1) and (state <> 'refunded' or orders.order_id = any($2))`,
    [ids, rows.filter(({ state }) => state === 'refunded').map(({ orderId }) => orderId)],
  )
  return true
}
