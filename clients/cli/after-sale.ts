/**
 * `martillo after-sale …`: orders of what was sold, and those that do not go on.
 *
 * Invariant: with `--json` the output is the answer of the house, as it came.
 * Source: docs/guides/after-sale.md.
 */
import type { Command } from 'commander'
import type { SaleOrderBody } from '../../protocol/after-sale.ts'
import { formatAmount } from '../core/index.ts'
import { type Io, printJson, printLine } from './io.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { bidderText, facts, momentText, plain, table } from './text.ts'

interface OrdersOptions extends TargetOptions {
  readonly buyer?: string
  readonly seller?: string
  readonly auction?: string
}

export function registerAfterSaleVerbs(program: Command, io: Io): void {
  const verb = program
    .command('after-sale')
    .description('inspect orders for sold lots (the server must run with --after-sale)')
  withTargetOptions(
    verb
      .command('orders [id]')
      .description('list the latest orders, or show the progress of one order')
      .option('--buyer <id>', "only this buyer's orders")
      .option('--seller <id>', "only this seller's orders; sellers pass their own id to see what they sold")
      .option('--auction <id>', 'only orders from this auction'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo after-sale orders --buyer ada')
    .action((id: string | undefined, options: OrdersOptions) =>
      id === undefined
        ? listOrders(new Target(options, io), options, io)
        : showOrder(new Target(options, io), id, io),
    )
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
      const retried = await target.http(await target.requireManagingToken()).retryOrder(id)
      if (target.isJson) printJson(io, retried)
      else printLine(io, `retrying ${plain(retried.id)} in ${retried.services.join(', ')}`)
    })
}

function buyerText({ buyerId, buyerName }: Pick<SaleOrderBody, 'buyerId' | 'buyerName'>): string {
  return bidderText({ bidderId: plain(buyerId), ...(buyerName !== undefined && { name: buyerName }) })
}

async function showOrder(target: Target, id: string, io: Io): Promise<void> {
  const order = await target.http(await target.requireManagingToken()).saleOrder(id)
  if (target.isJson) return printJson(io, order)
  const { auctionId, currency, path, reason, state, total, trackingNumber } = order
  printLine(
    io,
    facts([
      ['order', plain(order.id)],
      ['state', state],
      ['auction', plain(auctionId)],
      ['buyer', buyerText(order)],
      ['total', formatAmount(total, currency)],
      ...(trackingNumber === undefined ? [] : [['tracking', plain(trackingNumber)] as const]),
      ...(reason === undefined ? [] : [['reason', plain(reason)] as const]),
    ]),
  )
  for (const { at, event, from } of path) printLine(io, `${momentText(at)}  ${from}  ${event}`)
}

async function listOrders(target: Target, { auction, buyer, seller }: OrdersOptions, io: Io): Promise<void> {
  const http = target.http(await target.requireManagingToken())
  const { orders } = await http.saleOrders({
    ...(buyer !== undefined && { buyer }),
    ...(seller !== undefined && { seller }),
    ...(auction !== undefined && { auction }),
  })
  if (target.isJson) return printJson(io, { orders })
  const cells = ({ auctionId, currency, id, state, total, ...buyer }: SaleOrderBody): string[] => [
    plain(id),
    state,
    formatAmount(total, currency),
    buyerText(buyer),
    plain(auctionId),
  ]
  const columns = ['order', 'state', 'total', 'buyer', 'auction'].map((title) => ({ title }))
  printLine(io, orders.length === 0 ? 'no orders yet' : table(columns, orders.map(cells)))
}

async function listParked(target: Target, io: Io): Promise<void> {
  const { parked } = await target.http(await target.requireManagingToken()).parkedOrders()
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
  const saga = await target.http(await target.requireManagingToken()).orderSaga(id)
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
}

async function showTotals(target: Target, io: Io): Promise<void> {
  const report = await target.http(await target.requireManagingToken()).orderTotals()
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
}
