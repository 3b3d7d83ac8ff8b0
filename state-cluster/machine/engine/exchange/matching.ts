/**
 * Matches an incoming order against resting orders in continuous trading.
 *
 * A trade is made at the resting order's price. `refusalOf` finds every reason to reject an order before
 * anything changes. The caller's `Clearing` handles funds, events and rows, and uncross.ts runs call
 * auctions.
 *
 * Invariant: after a command in continuous trading the book is not crossed, and nobody trades with itself.
 * Source: docs/internals/spec.md BOOK1, BOOK3 to BOOK7, STOP1, STOP2, BAND1.
 */
import type { Book } from './book.ts'
import type { Ladder } from './ladder.ts'
import type { Account, Order } from './order.ts'
import type { Phase } from './phase.ts'

/** Why an order ended without being filled completely. */
export type EndReason =
  'cancelled' | 'expired' | 'day_over' | 'not_filled' | 'self_trade' | 'disconnected' | 'suspended'

/** The callbacks through which matching reports its results. */
export interface Clearing {
  readonly atMs: number
  /** The most resting orders that one order may trade with or remove. Triggered stops get as many again. */
  readonly meetingsMax: number
  meetingsLeft: number
  /** Whether the book may still hold expired orders. */
  readonly hasExpired: boolean
  /** Counts orders that were examined but not changed. */
  searched(orders: number): void
  /** Reports a trade. Both quantities are already reduced, and a filled order is out of its queue. */
  trade(taker: Order, maker: Order, price: number, quantity: number): void
  /** The order now rests in the book, or waits for its stop price. */
  rest(order: Order): void
  /** The order has left its queue. Its `left` is the unfilled quantity. */
  end(order: Order, reason: EndReason): void
  /** The order was reduced without a trade, and keeps its time priority. */
  reduce(order: Order, by: number): void
  /** Replaces the order with a copy that has a new time priority. */
  renew(order: Order): Order
  phase(book: Book, phase: Phase): void
}

/** The reasons for which matching can reject an order. */
export type MatchingRefusal = 'book_not_open' | 'would_take' | 'not_filled' | 'limit_exceeded'

/** Finds a reason to reject an order. Call it first in a command, because it also sets the price band. */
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

/** A cheap check that the order stays within the matching work limit: each match fills at least one lot or is a self-trade. */
function meetsFew({ account, left }: Order, { hasExpired, meetingsLeft }: Clearing): boolean {
  return !hasExpired && account.group === 0 && left + account.orderCount <= meetingsLeft
}

/**
 * A dry run that counts the orders a taker would meet (up to the limit plus one), and whether they fill it.
 */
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

/** Enters an order, and then any stop orders that its trades trigger. */
export function enter(clearing: Clearing, book: Book, order: Order): void {
  if (order.rules.stopPrice !== 0) {
    book.stops(order).add(order, order.rules.stopPrice)
    clearing.rest(order)
    return
  }
  take(clearing, book, order)
  releaseStops(clearing, book)
}

/** Matches an order, then rests or cancels the remainder. */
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

/** Enters the triggered stop orders, in order of price and time. */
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

/** Ends an order and removes it from its queue, if it is in one. */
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

/** Prevents a trade between two orders of one party, using the newer order's mode. */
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
