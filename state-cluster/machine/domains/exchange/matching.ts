/**
 * Matches an order that comes in with those that rest.
 *
 * The price of a trade is that of the order that rested. Whatever can be refused is found before anything changes
 * (`refusalOf`). Leaves money, events and rows to its caller, through the port `Clearing`, and auctions to uncross.ts.
 *
 * Invariant: after a command in continuous trading no buyer offers what a seller asks, and nobody trades with itself.
 * Source: docs/reference/spec.md BOOK1, BOOK3 to BOOK7, STOP1, STOP2, BAND1.
 */
import type { Book } from './book.ts'
import type { Ladder } from './ladder.ts'
import type { Account, Order } from './order.ts'
import type { Phase } from './phase.ts'

/** Why an order is over with something left of it. */
export type EndReason =
  | 'cancelled'
  | 'expired'
  | 'day_over'
  | 'not_filled'
  | 'self_trade'
  | 'disconnected'
  | 'suspended'

/** What follows from matching, as it happens. */
export interface Clearing {
  readonly atMs: number
  /** Orders that one order may meet, whether it trades with them or they end; and as many again with the stops that follow. */
  readonly meetingsMax: number
  meetingsLeft: number
  /** Whether orders may be there whose time is over. */
  readonly hasExpired: boolean
  /** So many orders were looked at without a change. */
  searched(orders: number): void
  /** Neither order has the quantity any more. One that is filled is in no queue. */
  trade(taker: Order, maker: Order, price: number, quantity: number): void
  /** The order rests from now on: in the book, or until its stop price. */
  rest(order: Order): void
  /** It is in no queue any more; `left` is what is given up. */
  end(order: Order, reason: EndReason): void
  /** It has lost this quantity without a trade, and keeps its place. */
  reduce(order: Order, by: number): void
  /** The same order with the next place in time; the old one is no more. */
  renew(order: Order): Order
  phase(book: Book, phase: Phase): void
}

/** Why an order cannot come in as it is. */
export type MatchingRefusal = 'book_not_open' | 'would_take' | 'not_filled' | 'limit_exceeded'

/** What speaks against an order, before anything has changed. The first thing that a command asks of a book. */
export function refusalOf(book: Book, order: Order, clearing: Clearing): MatchingRefusal | undefined {
  const { phase } = book
  book.setBand()
  if (phase === 'halted' || phase === 'closed' || phase === 'uncrossing') return 'book_not_open'
  if (order.rules.stopPrice !== 0) return undefined
  if (phase === 'continuous') return refusalOfTaker(book, order, clearing)
  return order.rules.force === 'ioc' || order.rules.force === 'fok' ? 'book_not_open' : undefined
}

function refusalOfTaker(book: Book, order: Order, clearing: Clearing): MatchingRefusal | undefined {
  const against = book.against(order)
  const { best } = against
  const isTaking = best !== undefined && !against.isBetter(order.price, best.price)
  if (isTaking && order.rules.isPostOnly) return 'would_take'
  if (order.rules.force !== 'fok') {
    if (!isTaking || against.count <= clearing.meetingsLeft || meetsFew(order, clearing)) return undefined
  } else if (!isTaking) return 'not_filled'
  const { isWhole, meetings } = survey(book, order, clearing)
  clearing.searched(meetings)
  if (meetings > clearing.meetingsLeft) return 'limit_exceeded'
  return order.rules.force === 'fok' && !isWhole ? 'not_filled' : undefined
}

/** Whether that is certain at once: a trade is of one lot at least, and what else it meets are orders of its own account. */
function meetsFew({ account, left }: Order, { hasExpired, meetingsLeft }: Clearing): boolean {
  return !hasExpired && account.group === 0 && left + account.orderCount <= meetingsLeft
}

/** How many orders an order would meet, one more than it may at most, and whether they fill it. */
function survey(
  book: Book,
  taker: Order,
  { atMs, meetingsLeft }: Clearing,
): { readonly meetings: number; readonly isWhole: boolean } {
  const against = book.against(taker)
  let { left } = taker
  let meetings = 0
  let isWhole = true
  for (const level of against.levels()) {
    if (against.isBetter(taker.price, level.price) || !book.isInBand(level.price)) break
    for (let maker = level.first; maker !== undefined; maker = maker.after) {
      if (++meetings > meetingsLeft) return { meetings, isWhole: false }
      if (isExpired(maker, atMs)) continue
      if (isOneParty(maker.account, taker.account)) {
        if (taker.rules.selfTrade === 'cancel_oldest') continue
        if (taker.rules.selfTrade !== 'decrement') return { meetings, isWhole: false }
        isWhole = false
      }
      left -= Math.min(left, maker.left)
      if (left === 0) return { meetings, isWhole }
    }
  }
  return { meetings, isWhole: false }
}

/** Takes an order in, and then those whose stop price is reached by that. */
export function enter(clearing: Clearing, book: Book, order: Order): void {
  if (order.rules.stopPrice !== 0) {
    book.stops(order).add(order, order.rules.stopPrice)
    clearing.rest(order)
    return
  }
  take(clearing, book, order)
  releaseStops(clearing, book)
}

/** Trades what can be traded now; the rest finds its place, or ends. */
function take(clearing: Clearing, book: Book, order: Order): void {
  if (book.phase === 'continuous') trade(clearing, book, order)
  if (order.left === 0) return
  if (order.rules.force === 'ioc' || order.rules.force === 'fok') {
    end(clearing, order, 'not_filled')
    return
  }
  book.side(order).add(order, order.price)
  clearing.rest(order)
}

function trade(clearing: Clearing, book: Book, taker: Order): void {
  const against = book.against(taker)
  while (taker.left > 0) {
    const level = against.best
    if (level === undefined || against.isBetter(taker.price, level.price)) return
    const { price } = level
    if (!book.isInBand(price)) {
      clearing.phase(book, 'volatility_auction')
      return
    }
    if (clearing.meetingsLeft === 0) {
      clearing.phase(book, 'halted')
      return
    }
    clearing.meetingsLeft--
    const maker = level.first as Order
    if (isExpired(maker, clearing.atMs)) end(clearing, maker, 'expired')
    else if (isOneParty(maker.account, taker.account)) preventSelfTrade(clearing, taker, maker)
    else {
      const quantity = Math.min(taker.left, maker.left)
      taker.left -= quantity
      fill(against, maker, quantity)
      book.noteTrade(price)
      clearing.trade(taker, maker, price, quantity)
    }
  }
}

/** Takes a quantity off an order that rests. */
export function fill(ladder: Ladder<Order>, order: Order, quantity: number): void {
  if (order.left === quantity) ladder.remove(order)
  else if (order.level !== undefined) order.level.quantity -= quantity
  order.left -= quantity
}

/** Orders whose stop price was reached come in, in order of price and time. */
export function releaseStops(clearing: Clearing, book: Book): void {
  clearing.meetingsLeft = clearing.meetingsMax
  while (book.phase === 'continuous') {
    const stop = book.reachedStop()
    if (stop === undefined) {
      book.forgetRange()
      return
    }
    if (clearing.meetingsLeft === 0) {
      clearing.phase(book, 'halted')
      return
    }
    clearing.meetingsLeft--
    if (isExpired(stop, clearing.atMs)) {
      end(clearing, stop, 'expired')
      continue
    }
    book.stops(stop).remove(stop)
    const order = clearing.renew(stop)
    if (order.rules.force === 'fok' && refusalOfTaker(book, order, clearing) !== undefined)
      end(clearing, order, 'not_filled')
    else take(clearing, book, order)
  }
}

/** Ends an order, wherever it stands. */
export function end(clearing: Clearing, order: Order, reason: EndReason): void {
  if (order.level !== undefined) order.book.ladderOf(order).remove(order)
  clearing.end(order, reason)
  order.left = 0
}

export function isExpired({ rules: { untilMs } }: Order, atMs: number): boolean {
  return untilMs !== 0 && untilMs <= atMs
}

export function isOneParty(one: Account, other: Account): boolean {
  return one === other || (one.group !== 0 && one.group === other.group)
}

/** In the place of a trade between two orders of one party. The newer one decides. */
export function preventSelfTrade(clearing: Clearing, newer: Order, older: Order): void {
  const { selfTrade } = newer.rules
  if (selfTrade === 'decrement') {
    const by = Math.min(newer.left, older.left)
    for (const order of [older, newer])
      if (order.left === by) end(clearing, order, 'self_trade')
      else {
        if (order.level !== undefined) order.level.quantity -= by
        order.left -= by
        clearing.reduce(order, by)
      }
    return
  }
  if (selfTrade !== 'cancel_newest') end(clearing, older, 'self_trade')
  if (selfTrade !== 'cancel_oldest') end(clearing, newer, 'self_trade')
}
