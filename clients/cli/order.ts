/**
 * `martillo order …` and `martillo book`: trade in an order book, and show it.
 *
 * The exit code is 0 if the server accepted the order, and 1 if it refused it. Retries keep the same order
 * number, so an order cannot be placed twice. Source: docs/guides/exchange.md.
 */
import type { Command } from 'commander'
import { clientSessions } from '../../protocol/exchange/client-sessions.ts'
import { type bookDepths, type Side, sides } from '../../protocol/exchange/exchange.ts'
import { apiOf } from '../core/api/index.ts'
import { readExecutions } from '../core/exchange/executions.ts'
import { type BookWatchEvent, placeOrder } from '../core/index.ts'
import { describePlaced, isUnconfirmed, quantityText, readQuantityOf } from './exchange-text.ts'
import { CliFailure, exitCodes, usageFailure } from './failure.ts'
import { type Io, printJson, printLine } from './io.ts'
import { sendBatch } from './order-batch.ts'
import {
  chooseSession,
  describeSession,
  findSessionOfOrder,
  readWholeAccount,
  type SessionOption,
} from './order-sessions.ts'
import { table } from './table.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { readInteger } from './values.ts'
import { noteStates } from './watch.ts'

interface TraderOptions extends TargetOptions, SessionOption {
  readonly as?: string
}

interface PlaceOptions extends TraderOptions {
  readonly price?: string
  readonly stop?: string
  readonly force?: string
  readonly postOnly?: true
  readonly number?: string
}

const ownSessionHelp = `trading session; default: ${clientSessions.commandLine}, the command line's own`

export function registerOrderVerbs(program: Command, io: Io): void {
  const order = program.command('order').description('buy and sell in a book')
  const withTrader = (command: Command): Command =>
    withTargetOptions(command.option('--as <name>', 'trade as this named bidder'))
  for (const side of sides)
    withTrader(
      order
        .command(side)
        .description(`${side} with a limit order, or with a market order if no price is given`)
        .argument('<book>', 'book id, e.g. nyx:gold')
        .argument('<lots>')
        .option('--price <price>', 'limit price, e.g. 12.50; omit it for a market order')
        .option('--stop <price>', 'stop price: wait until there is a trade at this price')
        .option('--force <time>', 'time in force: gtc, day, ioc or fok')
        .option('--post-only', 'reject the order if it would trade immediately')
        .option('--number <number>', 'order number, higher than all previous ones; default: the next number')
        .option('--session <number>', ownSessionHelp),
    )
      .addHelpText('after', `\nExample:\n  $ martillo order ${side} nyx:gold 10 --price 12.50 --as ana`)
      .action((book: string, lots: string, options: PlaceOptions) => place(side, book, lots, options, io))
  withTrader(
    order
      .command('cancel')
      .description('cancel a resting order')
      .argument('<book>')
      .argument('<number>')
      .option('--session <number>', 'trading session; default: the one that has an order with this number'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo order cancel nyx:gold 7')
    .action(async (bookId: string, number: string, options: TraderOptions) => {
      const target = new Target(options, io)
      const http = target.http(await tokenOf(target, options))
      const named = { bookId, number: readInteger('number', number, 1, Number.MAX_SAFE_INTEGER) }
      const session = await findSessionOfOrder(http, named, options, io)
      const answer = await apiOf(http).cancelOrder({ body: { ...named, session } })
      if (target.isJson) printJson(io, answer)
      else printLine(io, answer.count === 1 ? 'cancelled' : `cancelled ${answer.count}`)
    })
  withTrader(
    order
      .command('batch')
      .description('send up to 100 orders from a file, all or none')
      .argument('<book>', 'book id, e.g. nyx:gold')
      .argument('<file>', 'one order per line: buy 10 12.50 · sell 5 · replace 7 5 12.45 · cancel 7')
      .option('--number <number>', 'number of the first order; default: the next number')
      .option('--session <number>', ownSessionHelp),
  )
    .addHelpText(
      'after',
      '\nAfter lots and price a line may have gtc, day, ioc or fok, and post-only.\n\nExample:\n  $ martillo order batch nyx:gold quotes.txt --as ana',
    )
    .action(async (bookId: string, file: string, options: TraderOptions & { readonly number?: string }) => {
      const target = new Target(options, io)
      const http = target.http(await tokenOf(target, options))
      await sendBatch(http, bookId, file, { ...options, isJson: target.isJson }, io)
    })
  withTrader(
    order.command('list').description("show an account's balances and open orders").argument('<market>'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo order list nyx --as ana')
    .action((market: string, options: TraderOptions) => list(market, options, io))

  withTargetOptions(
    program
      .command('book')
      .description('show the best prices of a book, until Ctrl-C')
      .argument('<id>', 'book id, e.g. nyx:gold')
      .option('--depth <count>', 'price levels per side: 1, 10 or 100', '10'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo book nyx:gold')
    .action((id: string, options: TargetOptions & { readonly depth: string }) => watch(id, options, io))
}

async function tokenOf(target: Target, { as }: TraderOptions): Promise<string> {
  return (as === undefined ? target.givenToken : undefined) ?? (await target.bidder(as)).token
}

async function place(side: Side, bookId: string, lots: string, options: PlaceOptions, io: Io): Promise<void> {
  const target = new Target(options, io)
  const { force, postOnly, price, stop } = options
  const timeInForce = (['gtc', 'day', 'ioc', 'fok'] as const).find((one) => one === force)
  if (force !== undefined && timeInForce === undefined)
    throw usageFailure(`invalid time in force: ${force} (gtc, day, ioc or fok)`)
  const { quote } = await target.http(target.givenToken).book(bookId, 0)
  const http = target.http(await tokenOf(target, options))
  const terms = {
    bookId,
    side,
    quantity: readInteger('lots', lots, 1, Number.MAX_SAFE_INTEGER),
    ...(price !== undefined && { price: readQuantityOf(price, quote) }),
    ...(stop !== undefined && { stopPrice: readQuantityOf(stop, quote) }),
    ...(timeInForce !== undefined && { timeInForce }),
    ...(postOnly && { postOnly }),
  }
  const chosen =
    options.number === undefined
      ? undefined
      : readInteger('--number', options.number, 1, Number.MAX_SAFE_INTEGER)
  const numbered = chosen === undefined ? [] : [{ type: 'place_order', ...terms, number: chosen } as const]
  const order = { ...terms, session: (await chooseSession(http, bookId, options, numbered)).session }
  const { answer, number } =
    chosen === undefined
      ? await placeOrder(http, order)
      : { number: chosen, answer: await apiOf(http).placeOrder({ body: { ...order, number: chosen } }) }

  const execution = (await readExecutions(http, order, [number])).get(number)
  if (target.isJson) printJson(io, { number, ...answer, execution })
  else if ('left' in answer) printLine(io, `order ${number}: ${describePlaced(answer, execution, quote)}`)

  // A retry exits as its first attempt did.
  const outcome = 'outcome' in answer ? answer.outcome : undefined
  if (isUnconfirmed(answer))
    throw new CliFailure(exitCodes.unreachable, `order ${number} may not have been placed`, {
      code: 'outcome_unknown',
    })
  if (outcome?.status === 'refused')
    throw new CliFailure(exitCodes.refused, `refused: order ${number}, when it was first sent`, {
      ...(outcome.code !== undefined && { code: outcome.code }),
    })
}

async function list(marketId: string, options: TraderOptions, io: Io): Promise<void> {
  const target = new Target(options, io)
  const http = target.http(await tokenOf(target, options))
  const account = await readWholeAccount(http, marketId)
  if (target.isJson) {
    printJson(io, account)
    return
  }
  const assets = account.balances.map(({ asset, available, held }) => {
    return [asset, quantityText(available, asset), quantityText(held, asset)]
  })
  const balances = [
    { title: 'ASSET' },
    { title: 'AVAILABLE', isRight: true },
    { title: 'HELD', isRight: true },
  ]
  printLine(io, table(balances, assets))
  if (account.orders.length === 0) return
  const quotes = new Map(
    (await http.markets()).markets.flatMap(({ books }) => books.map((one) => [one.id, one.quote])),
  )
  const columns = [
    { title: 'ORDER' },
    { title: 'SESSION' },
    { title: 'BOOK' },
    { title: 'SIDE' },
    { title: 'LEFT', isRight: true },
  ]
  const rows = account.orders.map(({ bookId, left, number, price, session, side }) => {
    return [
      String(number),
      describeSession(session),
      bookId,
      side,
      String(left),
      quantityText(price, quotes.get(bookId) ?? ''),
    ]
  })
  printLine(io, `\n${table([...columns, { title: 'PRICE', isRight: true }], rows)}`)
}

async function watch(
  bookId: string,
  options: TargetOptions & { readonly depth: string },
  io: Io,
): Promise<void> {
  const depth = ([1, 10, 100] satisfies (typeof bookDepths)[number][]).find(
    (one) => String(one) === options.depth,
  )
  if (depth === undefined) throw usageFailure(`not a depth: ${options.depth} (1, 10 or 100)`)
  const target = new Target(options, io)
  const { quote } = await target.http(target.givenToken).book(bookId, 0)
  const session = target.session(target.givenToken)
  try {
    await new Promise<void>((resolve, reject) => {
      session.on('state', noteStates(session, io))
      session.on('state', (state) => state.name === 'closed' && session.opened().catch(reject))
      session.watchBook(bookId, depth, (event) => {
        if (event.type === 'refused')
          reject(new CliFailure(exitCodes.refused, `refused: ${event.message}`, { code: event.code }))
        else printBook(target, event, quote, io)
      })
      io.signal.addEventListener('abort', () => resolve(), { once: true })
    })
  } finally {
    session.close()
  }
}

function printBook(
  target: Target,
  { book, trades }: Extract<BookWatchEvent, { readonly type: 'book' }>,
  quote: string,
  io: Io,
): void {
  const { asks, bids, phase, seq } = book
  if (target.isJson) {
    printJson(io, { seq, phase, bids, asks, trades })
    return
  }
  for (const [price, lots, side] of trades) printLine(io, `${side} ${lots} at ${quantityText(price, quote)}`)
  const best = (levels: typeof bids): string => {
    const [level] = levels
    return level === undefined ? '-' : `${level[1]} at ${quantityText(level[0], quote)}`
  }
  printLine(io, `${phase}  buyers ${best(bids)}  sellers ${best(asks)}`)
}
