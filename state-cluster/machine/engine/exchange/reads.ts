/**
 * The exchange reads: markets, books, resting orders and accounts. Public reads name no trader.
 *
 * Each page of orders is read at a different moment and carries the book's `seq`. A reader that has the
 * events since the first page can combine them (protocol/exchange/order-book.ts).
 *
 * Source: docs/internals/spec.md TRADER2, TRADER3, LINK1.
 */

import {
  added,
  type Codec,
  count,
  flag,
  id,
  list,
  message,
  optional,
  pair,
  record,
  text,
  type ValueOf,
  word,
} from '../../../../lib/wire/codec.ts'
import { type AuctionId, type GroupId, type SubjectId, timelineOf } from '../../../../protocol/ids.ts'
import { keys } from '../../core/keys.ts'
import { readLimit, readOfGroup } from '../../core/read.ts'
import type { Book } from './book.ts'
import { bookTerms, type Force, forceCodes, phasePlan, phaseWord } from './commands.ts'
import { traderHistoryReads } from './history-reads.ts'
import type { Ladder } from './ladder.ts'
import type { Market } from './market.ts'
import type { Order } from './order.ts'

const bookView = message('view of a book', {
  id: id(),
  terms: bookTerms,
  phase: phaseWord,
  seq: count,
  lastPrice: count,
  reference: count,
  /** 0: no volatility auction. */
  reopensAtMs: count,
  plan: phasePlan,
})
export type BookView = ValueOf<typeof bookView>

const marketView = message('view of a market', {
  id: id(),
  feesTo: id<SubjectId>(),
  assets: list(text()),
  books: list(bookView),
})
export type MarketView = ValueOf<typeof marketView>

const sideWord = word({ buy: 1, sell: 2 })
/** A cursor: the last order of the previous page. */
const orderPlace = record('place of an order', { side: sideWord, price: count, orderId: count })
export type OrderPlace = ValueOf<typeof orderPlace>

const restingOrder = message('resting order', {
  orderId: count,
  isBuy: flag,
  price: count,
  quantity: count,
})
export type RestingOrder = ValueOf<typeof restingOrder>

const ownOrder = message('own order', {
  orderId: count,
  bookId: id(),
  session: count,
  number: count,
  isBuy: flag,
  price: count,
  quantity: count,
  left: count,
  force: word<Force>(forceCodes),
  untilMs: count,
  stopPrice: count,
})
export type OwnOrder = ValueOf<typeof ownOrder>

const accountView = message('view of an account', {
  group: count,
  isSuspended: flag,
  /** The sequence number of the account's last event. */
  seq: count,
  /** The highest number that was used, by session. */
  numbers: list(count),
  balances: list(message('balance', { asset: text(), available: count, held: count })),
  /** In order of time. */
  orders: list(ownOrder),
  /** The `after` value for the next page, which is an order id. Absent on the last page. */
  next: optional(count),
  /** Fallback for release 0.13.0, whose servers and clients ask whether the feature `client_sessions` is on. */
  hasClientSessions: added(flag),
})
export type AccountView = ValueOf<typeof accountView>

/** A market and its books are assigned to a group by name, in the same way as an auction. */
const ofMarket = (name: string) => ({ auctionId: name as AuctionId })

const viewOfBook = (book: Book): BookView => {
  const { id: bookId, lastPrice, phase, plan, reference, reopensAtMs, seq, terms } = book
  return { id: bookId, lastPrice, phase, plan, reference, reopensAtMs, seq, terms }
}

const viewOf = ({ assets, feesTo, id: marketId }: Market, books: Iterable<Book>): MarketView => ({
  id: marketId,
  feesTo,
  assets,
  books: [...books].filter((book) => book.market.id === marketId).map(viewOfBook),
})

/** The markets of a group, in order of time. */
const markets = readOfGroup({
  code: 96,
  args: record('markets', { groupId: count as Codec<GroupId> }),
  answer: list(marketView),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => [keys.exchange],
  run: ({ state: { exchange } }) =>
    [...exchange.markets.values()].map((market) => viewOf(market, exchange.books.values())),
})

const levels = list(pair(count, count))

/** A book with its best `depth` levels: price and lots. */
const book = readOfGroup({
  code: 97,
  args: record('book', { bookId: id(), depth: readLimit }),
  answer: optional(message('book', { view: bookView, bids: levels, asks: levels })),
  scope: ({ bookId }) => ofMarket(bookId),
  dependsOn: () => [keys.exchange],
  run({ state: { exchange } }, { bookId, depth }) {
    const found = exchange.books.get(bookId)
    if (found === undefined) return undefined
    return { view: viewOfBook(found), bids: best(found.bids, depth), asks: best(found.asks, depth) }
  },
})

function best(side: Ladder<Order>, depth: number): [number, number][] {
  const found: [number, number][] = []
  for (const { price, quantity } of side.levels()) {
    if (found.length >= depth) break
    found.push([price, quantity])
  }
  return found
}

/**
 * A book's public resting orders: bids from the best price, then asks, oldest first at each price. `seq` is
 * the book's last event that the page reflects, and `position` is the group's last event.
 */
const orders = readOfGroup({
  code: 98,
  args: record('orders', { bookId: id(), after: optional(orderPlace), limit: readLimit }),
  answer: optional(
    message('orders of a book', {
      seq: count,
      phase: phaseWord,
      lastPrice: count,
      position: count,
      timeline: count,
      orders: list(restingOrder),
      isEnd: flag,
    }),
  ),
  scope: ({ bookId }) => ofMarket(bookId),
  dependsOn: () => [keys.exchange, keys.moment],
  run({ state }, { after, bookId, limit }) {
    const found = state.exchange.books.get(bookId)
    if (found === undefined) return undefined
    const page: RestingOrder[] = []
    const isEnd =
      (after?.side === 'sell' || take(page, limit, found.bids, after)) &&
      take(page, limit, found.asks, after?.side === 'sell' ? after : undefined)
    const timeline = timelineOf(state.house.timelineEpoch)
    const { lastPrice, phase, seq } = found
    return { seq, phase, lastPrice, position: state.group.eventsMade, timeline, orders: page, isEnd }
  },
})

/** Appends one side's orders to `page`, up to `limit`. Returns whether all of them fitted. */
function take(page: RestingOrder[], limit: number, side: Ladder<Order>, after?: OrderPlace): boolean {
  for (const level of side.levels(after?.price))
    for (let order = level.first; order !== undefined; order = order.after) {
      const { isBuy, left: quantity, ordinal: orderId, price } = order
      if (price === after?.price && orderId <= after.orderId) continue
      if (page.length >= limit) return false
      page.push({ orderId, isBuy, price, quantity })
    }
  return true
}

/** A trader's account in a market, for that trader and operators. `after` is an order id. */
const account = readOfGroup({
  code: 99,
  args: record('account', {
    marketId: id(),
    subject: id<SubjectId>(),
    after: optional(count),
    limit: readLimit,
  }),
  answer: optional(accountView),
  scope: ({ marketId }) => ofMarket(marketId),
  dependsOn: () => [keys.exchange],
  run({ state }, { after = 0, limit, marketId, subject }) {
    const market = state.exchange.markets.get(marketId)
    const found = market?.accounts.get(subject)
    if (market === undefined || found === undefined) return undefined
    const later = found.sortedOrders().filter(({ ordinal }) => ordinal > after)
    const own = later.slice(0, limit).map(ownOrderOf)
    const { group, isSuspended, numbers, seq } = found
    const balances = found.balances.map(({ asset, available, held }) => {
      return { asset: market.assets[asset] as string, available, held }
    })
    const last = own.at(-1)
    const next = later.length === own.length || last === undefined ? {} : { next: last.orderId }
    const hasClientSessions = state.group.has('client_sessions')
    return { group, isSuspended, seq, numbers, balances, orders: own, hasClientSessions, ...next }
  },
})

function ownOrderOf(order: Order): OwnOrder {
  const { isBuy, left, number, ordinal: orderId, price, quantity, session } = order
  const { force, stopPrice, untilMs } = order.rules
  const terms = { session, number, isBuy, price, quantity, left, force, untilMs, stopPrice }
  return { orderId, bookId: order.book.id, ...terms }
}

export const exchangeReads = { account, book, markets, orders, ...traderHistoryReads }
