/**
 * The domain of the exchange: orders, matched and settled in one command.
 *
 * Invariant: a market is in one group, with its books, accounts and money.
 * Source: docs/internals/spec/exchange.md "The exchange".
 */
import type { Domain } from '../../core/domain.ts'
import { configureAccount, moveFunds } from './accounts.ts'
import { bookKind } from './book.ts'
import { cancelOrder, cancelOrders } from './cancel-orders.ts'
import { cancellationKind } from './cancellation-memory.ts'
import * as commands from './commands.ts'
import { createBook, createMarket } from './create-market.ts'
import { bookEvents, traderEvents, transferEvents } from './events.ts'
import { Exchange, exchangeKind } from './exchange.ts'
import { ExchangeLoader } from './loader.ts'
import { marketKind } from './market.ts'
import { accountKind, orderKind } from './order.ts'
import { beginEntry, changePhase, endOfEntry, planPhases } from './phases.ts'
import { placeOrder } from './place-order.ts'
import { replaceOrder } from './replace-order.ts'
import { sessionKind } from './session.ts'
import { endSession, openSession } from './sessions.ts'
import { violationsOfExchange } from './violations.ts'

declare module '../../core/domain.ts' {
  interface StateParts {
    readonly exchange: Exchange
  }
  interface StreamKinds {
    /** A book's public orders and trades. */
    readonly book: true
    /** Deposits and withdrawals, so that each counts once. */
    readonly transfer: true
  }
  interface RejectionTypes {
    readonly market_not_found: true
    readonly book_not_found: true
    readonly account_not_found: true
    readonly asset_not_found: true
    readonly order_not_found: true
    readonly exists_already: true
    readonly account_suspended: true
    readonly book_not_open: true
    readonly price_invalid: true
    readonly price_outside_band: true
    readonly would_take: true
    readonly not_filled: true
    readonly funds_insufficient: true
  }
}

/** The lane of every exchange command. */
const ofExchange = { lane: 1 } as const
const mayRepeat = { ...ofExchange, mayRepeat: true } as const
// No command here has a request id, so no rejection is remembered. The auction domain defines
// `quantity_invalid`.
const mayTurn = false

function inOrder<T extends { readonly ordinal: number }>(all: Iterable<T>): T[] {
  return [...all].sort((x, y) => x.ordinal - y.ordinal)
}

export const exchange: Domain = {
  name: 'exchange',
  firstCode: 96,
  commands: [
    { ...commands.createMarket, run: createMarket, ...mayRepeat },
    { ...commands.createBook, run: createBook, ...mayRepeat },
    { ...commands.changePhase, run: changePhase, ...ofExchange },
    { ...commands.configureAccount, run: configureAccount, ...ofExchange },
    { ...commands.moveFunds, run: moveFunds, ...mayRepeat },
    { ...commands.placeOrder, run: placeOrder, ...mayRepeat },
    { ...commands.replaceOrder, run: replaceOrder, ...mayRepeat },
    { ...commands.cancelOrder, run: cancelOrder, ...mayRepeat },
    {
      ...commands.cancelOrders,
      run: cancelOrders,
      ...mayRepeat,
      feature: ({ requestKey }: commands.CancelOrders) =>
        requestKey === undefined ? undefined : 'keyed_cancels',
    },
    { ...commands.openSession, run: openSession, ...ofExchange },
    { ...commands.endSession, run: endSession, ...mayRepeat },
    { ...commands.planPhases, run: planPhases, ...ofExchange },
  ],
  replies: [commands.orderTaken, commands.orderKnown, commands.sessionOpened, commands.ordersCancelled],
  streams: {
    book: { code: 96, key: 'bookId', audience: 'all' },
    transfer: { code: 97, key: 'transferId', audience: 'operators' },
  },
  events: { book: bookEvents, account: traderEvents, transfer: transferEvents },
  rejections: {
    market_not_found: { code: 96, mayTurn },
    book_not_found: { code: 97, mayTurn },
    account_not_found: { code: 98, mayTurn },
    asset_not_found: { code: 99, mayTurn },
    order_not_found: { code: 100, mayTurn },
    exists_already: { code: 101, mayTurn },
    account_suspended: { code: 102, mayTurn },
    book_not_open: { code: 103, mayTurn },
    price_invalid: { code: 104, mayTurn },
    price_outside_band: { code: 105, mayTurn },
    would_take: { code: 106, mayTurn },
    not_filled: { code: 107, mayTurn },
    funds_insufficient: { code: 108, mayTurn },
  },
  parts: ({ changes }) => ({ exchange: new Exchange(changes) }),
  rowKinds: [exchangeKind, marketKind, accountKind, bookKind, orderKind, sessionKind, cancellationKind],
  *rows({ exchange }) {
    if (exchange.counter.made > 0) yield exchange.counter
    const markets = inOrder(exchange.markets.values())
    yield* markets
    yield* inOrder(markets.flatMap((market) => [...market.accounts.values()]))
    yield* exchange.books.values()
    yield* exchange.orders.sorted()
    yield* exchange.sessions.sorted()
    yield* exchange.cancellations.sorted()
  },
  loader: (state) => new ExchangeLoader(state),
  beginEntry,
  endEntry: endOfEntry,
  /** A volatility auction keeps its remaining time. Order expiry dates and phase plans are unchanged. */
  shiftClock({ atMs, state }, fromMs) {
    state.exchange.cancellations.shift(atMs - fromMs)
    for (const book of state.exchange.books.values()) {
      if (book.reopensAtMs === 0) continue
      book.reopensAtMs = Math.max(1, book.reopensAtMs + atMs - fromMs)
      state.changes.touch(book)
    }
  },
  highestEpoch({ exchange }) {
    return exchange.sessions.sorted().reduce((highest, { epoch }) => Math.max(highest, epoch), 0)
  },
  violations: violationsOfExchange,
}
