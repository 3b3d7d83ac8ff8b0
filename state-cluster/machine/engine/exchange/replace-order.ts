/**
 * replace_order: changes the price or size of a resting order.
 *
 * Input: book, session, the next number, and the number of the order, which keeps it; price, and lots in all. Replies, in this
 * order: book_not_found · account_not_found · terms_invalid (session or number) · order_known · account_suspended ·
 * order_not_found · price_invalid · quantity_invalid (also: not more than is filled) · price_outside_band · book_not_open ·
 * not_filled · limit_exceeded · funds_insufficient · order. From account_suspended on the number is used.
 * Events: order_changed or order_refused; those of an order that comes in.
 *
 * Only a reduction at the same price keeps time priority. A rejected replacement leaves the order unchanged.
 * Source: docs/internals/spec.md ORDER3.
 */
import type { ApplyContext, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import type { ReplaceOrder } from './commands.ts'
import { enter, isExpired, refusalOf } from './matching.ts'
import { refuseOrder, useNumber } from './numbered.ts'
import type { Order } from './order.ts'
import { limitFault, refusalByAccount } from './place-order.ts'
import { Settlement } from './settlement.ts'

export function replaceOrder(context: ApplyContext, command: ReplaceOrder): Reply {
  const { changes, exchange } = context.state
  const { price, quantity, session } = command
  const book = exchange.books.get(command.bookId)
  if (book === undefined) return refuse('book_not_found')
  const account = book.market.accounts.get(command.subject)
  if (account === undefined) return refuse('account_not_found')
  const answered = useNumber(context, book, account, command)
  if (answered !== undefined) return answered
  if (account.isSuspended) return refuseOrder(context, account, command, 'account_suspended')
  const order = exchange.orders.find(account, session, command.order)
  if (order === undefined || order.book !== book || isExpired(order, context.atMs))
    return refuseOrder(context, account, command, 'order_not_found')
  const left = quantity - (order.quantity - order.left)
  const fault = limitFault(book, price, quantity) ?? (left <= 0 ? 'quantity_invalid' : undefined)
  if (fault !== undefined) return refuseOrder(context, account, command, fault)

  changes.touch(book)
  const settlement = new Settlement(context)
  if (price === order.price && left <= order.left) {
    reduceTo(settlement, order, left, command.number)
    return { ok: true, type: 'order', orderId: order.ordinal, left }
  }
  const next = settlement.successor(order, price, left, order.rules.stopPrice)
  const code = refusalOf(book, next, settlement) ?? refusalByAccount(context, next, order.held)
  if (code !== undefined) return refuseOrder(context, account, command, code)
  book.ladderOf(order).remove(order)
  settlement.release(order, 0)
  settlement.leave(order)
  settlement.reserveFunds(next)
  settlement.publishChange(next, command.number)
  enter(settlement, book, next)
  return { ok: true, type: 'order', orderId: next.ordinal, left: next.left }
}

/** Reduces an order in place. An unchanged size also publishes an event, so that the request has a result. */
function reduceTo(settlement: Settlement, order: Order, left: number, number: number): void {
  const by = order.left - left
  if (order.level !== undefined) order.level.quantity -= by
  order.left = left
  settlement.reduce(order, by, number)
}
