/**
 * place_order: buys or sells in a book.
 *
 * Input: book, session and number, side, limit (none: up to the book's protection), lots, force, stop price, epoch.
 * Replies, in this order: book_not_found · account_not_found · terms_invalid (session or number) · order_known · stale_epoch ·
 * account_suspended · terms_invalid · price_invalid · quantity_invalid · price_outside_band · book_not_open · would_take ·
 * not_filled · limit_exceeded · funds_insufficient · order. From account_suspended on the number is used.
 * Events: order_accepted or order_refused; order_added, trade_made, order_filled, order_ended, phase_changed.
 *
 * Invariant: a refused order changes nothing but the last number of its session.
 * Source: docs/internals/spec.md ORDER1, ORDER2, BOOK1 to BOOK7, FUNDS2.
 */
import type { ApplyContext, RejectionCode, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import type { Book } from './book.ts'
import type { PlaceOrder } from './commands.ts'
import { enter, refusalOf } from './matching.ts'
import { refuseOrder, useNumber } from './numbered.ts'
import { type Account, commonRules, Order, type OrderRules } from './order.ts'
import { partOf } from './ppm.ts'
import { Settlement } from './settlement.ts'

export function placeOrder(context: ApplyContext, command: PlaceOrder): Reply {
  const { changes, exchange } = context.state
  const book = exchange.books.get(command.bookId)
  if (book === undefined) return refuse('book_not_found')
  const account = book.market.accounts.get(command.subject)
  if (account === undefined) return refuse('account_not_found')
  const answered = useNumber(context, book, account, command)
  if (answered !== undefined) return answered
  if (account.isSuspended) return refuseOrder(context, account, command, 'account_suspended')
  const price = command.price === 0 ? protectedPrice(book, command) : command.price
  const fault = termsFault(context, book, command) ?? limitFault(book, price, command.quantity)
  if (fault !== undefined) return refuseOrder(context, account, command, fault)

  const settlement = new Settlement(context)
  const order = orderOf(exchange.next(), book, account, command, price)
  const code = refusalOf(book, order, settlement) ?? refusalByAccount(context, order, 0)
  if (code !== undefined) return refuseOrder(context, account, command, code)

  settlement.reserveFunds(order)
  changes.touch(book)
  const { isBuy, number, ordinal: orderId, quantity, session } = order
  context.publish({
    type: 'order_accepted',
    bidderId: account.id,
    seq: ++account.seq,
    atMs: context.atMs,
    bookId: book.id,
    session,
    number,
    orderId,
    isBuy,
    price,
    quantity,
  })
  enter(settlement, book, order)
  return { ok: true, type: 'order', orderId, left: order.left }
}

function orderOf(ordinal: number, book: Book, account: Account, command: PlaceOrder, price: number): Order {
  const { isBuy, number, quantity, session } = command
  return new Order(ordinal, book, account, {
    session,
    number,
    isBuy,
    price,
    quantity,
    rules: rulesOf(book, command),
  })
}

function rulesOf(book: Book, command: PlaceOrder): OrderRules {
  const { epoch = 0, force, isBuy, isPostOnly = false, stopPrice: wanted = 0, untilMs = 0 } = command
  const { selfTrade = 'cancel_newest' } = command
  const stopPrice = wanted !== 0 && book.isPast(wanted, isBuy) ? 0 : wanted
  const isCommon = untilMs === 0 && stopPrice === 0 && epoch === 0 && !isPostOnly
  if (isCommon && selfTrade === 'cancel_newest') return commonRules[force]
  return { force, selfTrade, untilMs, stopPrice, epoch, isPostOnly }
}

/** Rejects terms that contradict each other or that the book does not allow. */
function termsFault({ atMs }: ApplyContext, book: Book, command: PlaceOrder): RejectionCode | undefined {
  const { force, isPostOnly, price, stopPrice = 0, untilMs = 0 } = command
  const isAtOnce = force === 'ioc' || force === 'fok'
  if ((force === 'gtd') !== (untilMs !== 0) || (untilMs !== 0 && untilMs <= atMs)) return 'terms_invalid'
  if (isPostOnly === true && (isAtOnce || stopPrice !== 0)) return 'terms_invalid'
  if (price === 0 && !isAtOnce) return 'terms_invalid'
  if (stopPrice % book.terms.tick !== 0) return 'price_invalid'
  return price === 0 && protectedPrice(book, command) === 0 ? 'not_filled' : undefined
}

/** Whether the book takes orders of this price and size. */
export function limitFault(book: Book, price: number, quantity: number): RejectionCode | undefined {
  const { lotUnits, staticBandPpm, tick } = book.terms
  if (price === 0 || price % tick !== 0) return 'price_invalid'
  if (quantity === 0 || quantity * lotUnits > Number.MAX_SAFE_INTEGER) return 'quantity_invalid'
  const cost = price * quantity
  // Add one unit for the remainder that earlier fills may have carried over.
  const fee = book.feePpmMax === 0 ? 0 : partOf(cost, book.feePpmMax) + 1
  if (cost > Number.MAX_SAFE_INTEGER || fee > Number.MAX_SAFE_INTEGER - cost) return 'quantity_invalid'
  if (staticBandPpm === 0 || book.reference === 0) return undefined
  const width = partOf(book.reference, staticBandPpm)
  return Math.abs(price - book.reference) > width ? 'price_outside_band' : undefined
}

/** Checks the account's order limit and funds. `held` is what the order being replaced has reserved. */
export function refusalByAccount(
  { state: { exchange, limits } }: ApplyContext,
  order: Order,
  held: number,
): RejectionCode | undefined {
  const { account, book } = order
  const { force, stopPrice } = order.rules
  const mayRest = stopPrice !== 0 || (force !== 'ioc' && force !== 'fok')
  const isFull = account.orderCount >= limits.ordersPerAccountMax || exchange.orders.size >= limits.ordersMax
  if (held === 0 && mayRest && isFull) return 'limit_exceeded'
  const available = account.availableOf(order.isBuy ? book.quote : book.base)
  return order.need > available + held ? 'funds_insufficient' : undefined
}

/** A market order's limit, derived from its stop price or else the best price; 0 if there is neither. */
function protectedPrice(book: Book, { isBuy, stopPrice = 0 }: PlaceOrder): number {
  const { protectionPpm, tick } = book.terms
  const from = stopPrice !== 0 ? stopPrice : ((isBuy ? book.asks : book.bids).best?.price ?? 0)
  const width = partOf(from, protectionPpm)
  if (isBuy) return Math.floor((from + width) / tick) * tick
  return Math.ceil(Math.max(0, from - width) / tick) * tick
}
