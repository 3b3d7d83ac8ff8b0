/**
 * `martillo after-sale …`: lists, marks and retries the orders for sold lots.
 *
 * With `--json`, each command prints the server's response unchanged.
 * Source: docs/guides/after-sale.md.
 */
import { Argument, type Command, Option } from 'commander'
import type { OrderMarkRequest, SaleOrderBody } from '../../protocol/office/after-sale.ts'
import { type PaymentMethod, paymentMethods } from '../../protocol/office/billing/invoice-terms.ts'
import {
  findAwaitedMark,
  holdReasons,
  type OrderMark,
  type OrderWait,
  orderMarks,
  orderSteps,
  orderWaits,
} from '../../protocol/office/order-marks.ts'
import { apiOf } from '../core/api/index.ts'
import { formatAmount } from './amounts.ts'
import { usageFailure } from './failure.ts'
import { type Io, printJson, printLine } from './io.ts'
import { table } from './table.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { bidderText, facts, momentText, plain } from './text.ts'
import { readAmount } from './values.ts'

interface OrdersOptions extends TargetOptions {
  readonly buyer?: string
  readonly seller?: string
  readonly auction?: string
  readonly waitsFor?: OrderWait | 'anything'
  readonly after?: string
}

interface MarkOptions extends TargetOptions {
  readonly amount?: string
  readonly method?: PaymentMethod
  readonly tracking?: string
  readonly reason?: string
  readonly sendAgain?: true
  readonly newAddress?: true
}

interface UndoOptions extends TargetOptions {
  readonly dryRun?: true
}

export function registerAfterSaleVerbs(program: Command, io: Io): void {
  const verb = program
    .command('after-sale')
    .description('inspect and mark orders for sold lots (the server must run with --after-sale)')
  withTargetOptions(
    verb
      .command('orders [id]')
      .description('list the latest orders, or show the progress of one order')
      .option('--buyer <id>', "only this buyer's orders")
      .option('--seller <id>', "only this seller's orders; sellers pass their own id to see what they sold")
      .option('--auction <id>', 'only orders from this auction')
      .option('--after <cursor>', 'continue a list; the previous page prints the cursor')
      .addOption(
        new Option('--waits-for <what>', 'only orders that wait for this, oldest first').choices([
          'anything',
          ...orderWaits,
        ]),
      ),
  )
    .addHelpText('after', '\nExample:\n  $ martillo after-sale orders --buyer ada')
    .action((id: string | undefined, options: OrdersOptions) =>
      id === undefined
        ? listOrders(new Target(options, io), options, io)
        : showOrder(new Target(options, io), id, io),
    )
  withTargetOptions(
    verb
      .command('mark')
      .description('mark the next step of an order, if it has no provider or the order is parked')
      .argument('<id>', 'the id of the order')
      .addArgument(new Argument('<status>', 'what has happened').choices(orderMarks))
      .addOption(
        new Option('--method <method>', 'how it was paid (default: transfer)').choices(paymentMethods),
      )
      .option('--amount <amount>', 'with paid or refunded: refuse the mark unless it records this amount')
      .option('--tracking <number>', 'the tracking number of a delivery')
      .option('--reason <text>', 'why the step failed; the buyer sees this')
      .option(
        '--send-again',
        'with returned or failed: keep the purchase, and send the lot under a new order',
      )
      .option('--new-address', "with packed: confirm that the parcel now has the buyer's changed address"),
  )
    .addHelpText(
      'after',
      '\nExample:\n  $ martillo after-sale mark 73a6e3640744e0bb07fcc5d2 paid --method cash --amount 130',
    )
    .action((id: string, status: OrderMark, options: MarkOptions) => mark(id, status, options, io))
  withTargetOptions(verb.command('parked').description('list stuck (parked) orders, with the reason'))
    .addHelpText('after', '\nExample:\n  $ martillo after-sale parked')
    .action((options: TargetOptions) => listParked(new Target(options, io), io))
  withTargetOptions(verb.command('saga <id>').description("show an order's events in all services"))
    .addHelpText('after', '\nExample:\n  $ martillo after-sale saga 73a6e3640744e0bb07fcc5d2')
    .action((id: string, options: TargetOptions) => showSaga(new Target(options, io), id, io))
  withTargetOptions(verb.command('totals').description('summarize the orders of the last 24 hours'))
    .addHelpText('after', '\nExample:\n  $ martillo after-sale totals')
    .action((options: TargetOptions) => showTotals(new Target(options, io), io))
  withTargetOptions(verb.command('retry <id>').description('retry a parked order'))
    .addHelpText('after', '\nExample:\n  $ martillo after-sale retry 73a6e3640744e0bb07fcc5d2')
    .action(async (id: string, options: TargetOptions) => {
      const target = new Target(options, io)
      const retried = await apiOf(target.http(await target.requireManagingToken())).retryOrder({ id })
      if (target.isJson) printJson(io, retried)
      else printLine(io, `retrying ${plain(retried.id)} in ${retried.services.join(', ')}`)
    })
  withTargetOptions(
    verb
      .command('undo-simulation')
      .description(
        'take back the simulated payments and deliveries of real lots, for good; also without --after-sale',
      )
      .argument('[id]', 'a sale, lot, invoice or order (default: all real lots)')
      .option('--dry-run', 'only list the lots'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo after-sale undo-simulation --dry-run')
    .action((of: string | undefined, options: UndoOptions) => undoSimulated(of, options, io))
}

/** The money that this mark would record now. Undefined if the order does not wait for it, as when the mark is repeated. */
function measureMark(order: SaleOrderBody, status: OrderMark): number | undefined {
  if (findAwaitedMark(order)?.mark !== status) return undefined
  return (status === 'paid' ? order.due : order.refundDue) ?? order.total
}

async function mark(id: string, status: OrderMark, options: MarkOptions, io: Io): Promise<void> {
  const { amount, method, newAddress, reason, sendAgain, tracking: trackingNumber } = options
  const movesMoney = status === 'paid' || status === 'refunded'
  if (amount !== undefined && !movesMoney) throw usageFailure('--amount goes only with paid or refunded')

  // The amount is always sent, so that the one printed below is the one recorded.
  const target = new Target(options, io)
  const http = target.http(await target.requireManagingToken())
  const before = movesMoney ? await http.saleOrder(id) : undefined
  const open = before && measureMark(before, status)
  const given = before && amount !== undefined ? readAmount(amount, before.currency) : undefined
  if (before && open !== undefined && given !== undefined && given !== open && !before.amountsHidden)
    throw usageFailure(`nothing was recorded: the mark would record ${formatAmount(open, before.currency)}`)

  const { addressVersion } = newAddress ? await http.saleOrder(id) : {}
  if (newAddress && addressVersion === undefined)
    throw usageFailure('the address has not changed since packing began')

  const expectedAmount = given ?? open
  const request: OrderMarkRequest = {
    status,
    ...(expectedAmount && { expectedAmount }),
    ...(method !== undefined && { method }),
    ...(reason !== undefined && { reason }),
    ...(trackingNumber !== undefined && { trackingNumber }),
    ...(addressVersion !== undefined && { addressVersion }),
    ...(sendAgain && { sendAgain }),
  }
  const order = await apiOf(http).markOrder({ id, body: request })

  printOrder(target, order, io)
  if (target.isJson || !movesMoney) return
  const what = status === 'paid' ? 'payment' : 'refund'
  printLine(
    io,
    open ? `recorded a ${what} of ${formatAmount(open, order.currency)}` : `no new ${what} was recorded`,
  )
}

async function undoSimulated(of: string | undefined, options: UndoOptions, io: Io): Promise<void> {
  const { dryRun = false } = options
  const target = new Target(options, io)
  const http = target.http(await target.requireManagingToken())
  const { lots } = await apiOf(http).undoSimulation({ body: { ...(of !== undefined && { of }), dryRun } })
  if (target.isJson) return printJson(io, { lots })
  if (lots.length === 0)
    return printLine(io, `no real lot${of ? ` of ${plain(of)}` : ''} has a simulated payment or delivery`)

  const columns = ['lot', 'title', 'payment', 'delivery'].map((title) => ({ title }))
  const rows = lots.map(({ amount, auctionId, currency, delivery, title }) => [
    plain(auctionId),
    plain(title),
    amount > 0 ? formatAmount(amount, currency) : '-',
    delivery ? 'simulated' : '-',
  ])
  printLine(io, table(columns, rows))
  printLine(io, dryRun ? 'nothing was changed' : 'these payments and deliveries are undone')
}

function buyerText({ buyerId, buyerName }: Pick<SaleOrderBody, 'buyerId' | 'buyerName'>): string {
  return bidderText({ bidderId: plain(buyerId), ...(buyerName !== undefined && { name: buyerName }) })
}

const simulationNote = 'simulated: the simulated steps moved neither money nor goods'

/** Every new order is unpaid, which its state already says. */
const findUnusualHold = ({ hold, state }: SaleOrderBody): SaleOrderBody['hold'] =>
  state === 'created' && hold === 'unpaid' ? undefined : hold

const formatTotal = ({ amountsHidden, currency, total }: SaleOrderBody): string =>
  amountsHidden ? '-' : formatAmount(total, currency)

function formatState(order: SaleOrderBody): string {
  const { collected, simulated, state } = order
  const hold = findUnusualHold(order)
  const text = hold === undefined ? (collected ? 'collected' : state) : `held: ${hold.replace('_', ' ')}`
  return simulated ? `${text} (simulated)` : text
}

function listHandling(order: SaleOrderBody): (readonly [string, string])[] {
  const { delivery, providers, simulated, waitsForStaff } = order
  const rows: (readonly [string, string])[] = []
  if (delivery !== undefined)
    rows.push(['delivery', plain(delivery.address?.replaceAll('\n', ', ') ?? delivery.method)])
  if (order.due) rows.push(['due', formatAmount(order.due, order.currency)])
  if (order.parkedReason) rows.push(['parked', plain(order.parkedReason)])
  const hold = findUnusualHold(order)
  if (hold !== undefined) rows.push(['held', plain(order.holdReason ?? holdReasons[hold])])
  else if (waitsForStaff) rows.push(['next', `staff mark it ${findAwaitedMark(order)?.mark}`])
  if (order.testPayment) rows.push(['test payment', 'no money has moved'])
  if (simulated && Object.values(providers ?? {}).includes('simulated'))
    rows.push(['simulated', orderSteps.filter((step) => providers?.[step] === 'simulated').join(', ')])
  return rows
}

async function showOrder(target: Target, id: string, io: Io): Promise<void> {
  printOrder(target, await target.http(await target.requireManagingToken()).saleOrder(id), io)
}

function printOrder(target: Target, order: SaleOrderBody, io: Io): void {
  if (target.isJson) {
    printJson(io, order)
    return
  }
  const { auctionId, path, reason, trackingNumber } = order
  printLine(
    io,
    facts([
      ['order', plain(order.id)],
      ['state', formatState(order)],
      order.item === undefined ? ['auction', plain(auctionId)] : ['item', plain(order.item)],
      ['buyer', buyerText(order)],
      ['total', formatTotal(order)],
      ...listHandling(order),
      ...(trackingNumber === undefined ? [] : [['tracking', plain(trackingNumber)] as const]),
      ...(reason === undefined ? [] : [['reason', plain(reason)] as const]),
    ]),
  )
  for (const { at, event, from } of path) printLine(io, `${momentText(at)}  ${from}  ${event}`)
}

async function listOrders(
  target: Target,
  { after, auction, buyer, seller, waitsFor }: OrdersOptions,
  io: Io,
): Promise<void> {
  const http = target.http(await target.requireManagingToken())
  const { next, orders } = await http.saleOrders({
    ...(after !== undefined && { after }),
    ...(buyer !== undefined && { buyer }),
    ...(seller !== undefined && { seller }),
    ...(auction !== undefined && { auction }),
    ...(waitsFor !== undefined && { waitsFor }),
  })
  if (target.isJson) return printJson(io, { orders, next })
  const cells = (order: SaleOrderBody): string[] => [
    plain(order.id),
    formatState(order),
    formatTotal(order),
    buyerText(order),
    plain(order.item ?? order.auctionId),
  ]
  const columns = ['order', 'state', 'total', 'buyer', 'auction'].map((title) => ({ title }))
  printLine(
    io,
    orders.length === 0
      ? waitsFor
        ? 'no such orders are waiting'
        : 'no orders yet'
      : table(columns, orders.map(cells)),
  )
  if (next !== undefined) printLine(io, `there are more orders: add --after=${plain(next)}`)
}

async function listParked(target: Target, io: Io): Promise<void> {
  const { parked } = await apiOf(target.http(await target.requireManagingToken())).listParkedOrders()
  if (target.isJson) return printJson(io, { parked })
  const columns = ['order', 'in', 'state', 'since', 'why'].map((title) => ({ title }))
  const rows = parked.map(({ id, reason = 'waiting for an earlier event', service, since, state }) => [
    plain(id),
    service,
    state,
    momentText(since),
    plain(reason),
  ])
  printLine(io, rows.length === 0 ? 'no parked orders' : table(columns, rows))
}

async function showSaga(target: Target, id: string, io: Io): Promise<void> {
  const saga = await apiOf(target.http(await target.requireManagingToken())).showOrderSaga({ id })
  if (target.isJson) return printJson(io, saga)
  const columns = ['time', 'service', 'event', 'detail'].map((title) => ({ title }))
  const rows = saga.steps.map(({ at, detail = '', event, from }) => [
    momentText(at),
    from,
    plain(event),
    plain(detail),
  ])
  printLine(io, table(columns, rows))
  printLine(io, saga.waitsFor === undefined ? saga.status : `${saga.status}, waiting for ${saga.waitsFor}`)
  if (saga.simulated) printLine(io, simulationNote)
}

async function showTotals(target: Target, io: Io): Promise<void> {
  const report = await apiOf(target.http(await target.requireManagingToken())).showOrderTotals()
  if (target.isJson) return printJson(io, report)
  const columns = ['event', 'orders', 'total'].map((title) => ({ title }))
  const rows = report.totals.map(({ currency, event, orders, total }) => [
    plain(event),
    String(orders),
    Number.isSafeInteger(Number(total))
      ? formatAmount(Number(total), currency)
      : `${total} minor units of ${currency}`,
  ])
  printLine(io, rows.length === 0 ? 'no orders in the last 24 hours' : table(columns, rows))
  if (report.simulated) printLine(io, simulationNote)
}
