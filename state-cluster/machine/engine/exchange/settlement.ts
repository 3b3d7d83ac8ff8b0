/**
 * Settles the results of matching: reserved funds, payments, fees and events.
 *
 * A buy order reserves the most that it could still cost, including fees, and a sell order reserves the goods. Both
 * sides are settled in the same command as the trade.
 *
 * Invariant: no balance is negative, an ended order reserves nothing, and trading only moves funds between
 * accounts.
 * Source: docs/internals/spec.md FUNDS1 to FUNDS3, TRADER1, TRADER2.
 */
import type { ApplyContext } from '../../core/domain.ts'
import type { Book } from './book.ts'
import type { Clearing, EndReason } from './matching.ts'
import { Order } from './order.ts'
import type { Phase } from './phase.ts'
import { partOf, restOf } from './ppm.ts'

export class Settlement implements Clearing {
  readonly atMs: number
  readonly meetingsMax: number
  meetingsLeft: number
  private readonly context: ApplyContext

  constructor(context: ApplyContext) {
    this.atMs = context.atMs
    this.meetingsMax = context.state.limits.meetingsPerCommandMax
    this.meetingsLeft = this.meetingsMax
    this.context = context
  }

  get hasExpired(): boolean {
    return this.context.state.exchange.due.peekDueMs() <= this.atMs
  }

  searched(orders: number): void {
    this.context.searched(orders)
  }

  /** Reserves the funds that the order needs. The caller has checked that they are available. */
  reserveFunds(order: Order): void {
    const { account, book, need } = order
    account.move(order.isBuy ? book.quote : book.base, -need, need)
    order.held = need
  }

  trade(taker: Order, maker: Order, price: number, quantity: number): void {
    const { context } = this
    const { changes, exchange } = context.state
    const book = maker.book as Book
    const { makerPpm, takerPpm } = book.terms
    const cost = price * quantity
    const makerFee = this.settle(maker, cost, quantity, makerPpm)
    // A call auction has no taker, so both sides pay the maker fee.
    const takerFee = this.settle(taker, cost, quantity, book.phase === 'uncrossing' ? makerPpm : takerPpm)
    if (makerFee + takerFee > 0) {
      const { fees } = book.market
      fees.move(book.quote, makerFee + takerFee, 0)
      changes.touch(fees)
    }
    context.publish({
      type: 'trade_made',
      bookId: book.id,
      seq: ++book.seq,
      atMs: this.atMs,
      orderId: maker.ordinal,
      price,
      quantity,
      isBuy: taker.isBuy,
    })
    this.publishFill(maker, price, quantity, makerFee, true)
    this.publishFill(taker, price, quantity, takerFee, false)
    if (maker.left === 0) exchange.drop(maker)
    else changes.touch(maker)
    // In a call auction both orders were resting, but `trade_made` names only the maker.
    if (isKept(taker)) this.noteLess(taker)
  }

  rest(order: Order): void {
    const { changes, exchange } = this.context.state
    exchange.keep(order)
    changes.touch(order)
    if (order.rules.stopPrice !== 0) return
    const { book } = order
    this.context.publish({
      type: 'order_added',
      bookId: book.id,
      seq: ++book.seq,
      atMs: this.atMs,
      orderId: order.ordinal,
      isBuy: order.isBuy,
      price: order.price,
      quantity: order.left,
    })
  }

  end(order: Order, reason: EndReason): void {
    const { account } = order
    this.release(order, 0)
    this.leave(order)
    this.context.publish({
      type: 'order_ended',
      bidderId: account.id,
      seq: ++account.seq,
      atMs: this.atMs,
      bookId: order.book.id,
      session: order.session,
      number: order.number,
      reason,
      left: order.left,
    })
  }

  reduce(order: Order, by: number, replacement = 0): void {
    order.quantity -= by
    this.release(order, order.need)
    if (by > 0 && isKept(order)) this.noteLess(order)
    this.publishChange(order, replacement)
  }

  renew(order: Order): Order {
    const next = this.successor(order, order.price, order.left, 0)
    next.held = order.held
    this.leave(order)
    this.publishChange(next)
    return next
  }

  /** Creates the order that replaces this one, with a new time priority and no funds reserved yet. */
  successor(order: Order, price: number, left: number, stopPrice: number): Order {
    const { isBuy, number, session } = order
    const quantity = order.quantity - order.left + left
    const rules = stopPrice === order.rules.stopPrice ? order.rules : { ...order.rules, stopPrice }
    const terms = { session, number, isBuy, price, quantity, rules }
    const next = new Order(this.context.state.exchange.next(), order.book, order.account, terms)
    next.left = left
    next.feeRest = order.feeRest
    return next
  }

  phase(book: Book, phase: Phase): void {
    const { changes, exchange } = this.context.state
    book.phase = phase
    if (phase === 'volatility_auction') {
      book.reopensAtMs = this.atMs + book.terms.volatilityMs
      exchange.busy.add(book)
    }
    changes.touch(book)
    const { id: bookId, lastPrice: price } = book
    this.context.publish({ type: 'phase_changed', bookId, seq: ++book.seq, atMs: this.atMs, phase, price })
  }

  /** Releases the funds that are reserved for the order beyond `need`. */
  release(order: Order, need: number): void {
    const { account, book } = order
    const freed = order.held - need
    account.move(order.isBuy ? book.quote : book.base, freed, -freed)
    order.held = need
    this.context.state.changes.touch(account)
  }

  /** Publishes `order_changed`. `replacement` is the number of the request that replaced the order, or 0. */
  publishChange(order: Order, replacement = 0): void {
    const { account } = order
    this.context.state.changes.touch(account)
    this.context.publish({
      type: 'order_changed',
      bidderId: account.id,
      seq: ++account.seq,
      atMs: this.atMs,
      bookId: order.book.id,
      session: order.session,
      number: order.number,
      orderId: order.ordinal,
      price: order.price,
      left: order.left,
      replacement,
    })
  }

  /** Records and publishes that a resting order's quantity has fallen. */
  private noteLess(order: Order): void {
    const { book, left, ordinal: orderId, rules } = order
    if (left === 0) {
      this.leave(order)
      return
    }
    this.context.state.changes.touch(order)
    if (rules.stopPrice !== 0) return
    const { atMs } = this
    this.context.publish({ type: 'order_reduced', bookId: book.id, seq: ++book.seq, atMs, orderId, left })
  }

  /** Deletes a resting order's row and publishes its removal. */
  leave(order: Order): void {
    if (!isKept(order)) return
    const { book, ordinal: orderId, rules } = order
    this.context.state.exchange.drop(order)
    if (rules.stopPrice !== 0) return
    this.context.publish({
      type: 'order_removed',
      bookId: book.id,
      seq: ++book.seq,
      atMs: this.atMs,
      orderId,
    })
  }

  /** Settles this order's side of a trade, and returns its fee. */
  private settle(order: Order, cost: number, quantity: number, ppm: number): number {
    const { account, book } = order
    let fee = 0
    if (ppm !== 0) {
      fee = partOf(cost, ppm, order.feeRest)
      order.feeRest = restOf(cost, ppm, order.feeRest)
    }
    const units = quantity * book.terms.lotUnits
    if (order.isBuy) {
      const freed = order.held - order.need
      account.move(book.quote, freed - cost - fee, -freed)
      account.move(book.base, units, 0)
      order.held -= freed
    } else {
      account.move(book.quote, cost - fee, 0)
      account.move(book.base, 0, -units)
      order.held -= units
    }
    this.context.state.changes.touch(account)
    return fee
  }

  private publishFill(order: Order, price: number, quantity: number, fee: number, isMaker: boolean): void {
    const { account } = order
    this.context.publish({
      type: 'order_filled',
      bidderId: account.id,
      seq: ++account.seq,
      atMs: this.atMs,
      bookId: order.book.id,
      session: order.session,
      number: order.number,
      price,
      quantity,
      left: order.left,
      fee,
      isMaker,
    })
  }
}

/** Whether the order has a stored row, because it has rested in the book. */
const isKept = ({ flags }: Order): boolean => flags !== 0
