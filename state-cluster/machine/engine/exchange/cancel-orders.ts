/**
 * cancel_order and cancel_orders: cancel resting orders, in any phase.
 *
 * cancel_order. Input: book, session and number. Replies: book_not_found · account_not_found ·
 * order_not_found (also if it has ended) · orders_cancelled.
 * cancel_orders. Input: market, session, the highest number, and optionally a book, a side and a request key. Replies:
 * market_not_found · account_not_found · orders_cancelled.
 * Events: order_ended, order_removed.
 *
 * Both are safe to retry, because later orders have higher numbers. A cancel-all whose `upTo` covers those too needs its key.
 *
 * Source: docs/internals/spec.md ORDER4.
 */
import type { ApplyContext, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import { nameCancellation } from './cancellation-memory.ts'
import type { CancelOrder, CancelOrders } from './commands.ts'
import { type EndReason, end } from './matching.ts'
import type { Account, Order } from './order.ts'
import { Settlement } from './settlement.ts'

export function cancelOrder(context: ApplyContext, command: CancelOrder): Reply {
  const { changes, exchange } = context.state
  const book = exchange.books.get(command.bookId)
  if (book === undefined) return refuse('book_not_found')
  const account = book.market.accounts.get(command.subject)
  if (account === undefined) return refuse('account_not_found')
  const order = exchange.orders.find(account, command.session, command.number)
  if (order === undefined || order.book !== book) return refuse('order_not_found')
  end(new Settlement(context), order, 'cancelled')
  changes.touch(book)
  return { ok: true, type: 'orders_cancelled', count: 1 }
}

export function cancelOrders(context: ApplyContext, command: CancelOrders): Reply {
  const { exchange, limits } = context.state
  const market = exchange.markets.get(command.marketId)
  if (market === undefined) return refuse('market_not_found')
  const account = market.accounts.get(command.subject)
  if (account === undefined) return refuse('account_not_found')

  const name = nameCancellation(account, command)
  const firstCount =
    name === undefined ? undefined : exchange.cancellations.findCount(name, context.atMs, limits)
  if (firstCount !== undefined) return { ok: true, type: 'orders_cancelled', count: firstCount }

  const { bookId, isBuy, session, upTo } = command
  const count = endOrders(
    context,
    account,
    'cancelled',
    (order) =>
      order.session === session &&
      order.number <= upTo &&
      (bookId === undefined || order.book.id === bookId) &&
      (isBuy === undefined || order.isBuy === isBuy),
  )
  if (name !== undefined) exchange.cancellations.remember(name, count, context.atMs, limits)
  return { ok: true, type: 'orders_cancelled', count }
}

/** Ends the account's orders that match `isMeant`, oldest first. Returns how many it ended. */
export function endOrders(
  context: ApplyContext,
  account: Account,
  reason: EndReason,
  isMeant: (order: Order) => boolean,
): number {
  const settlement = new Settlement(context)
  context.searched(account.orderCount)
  const orders = account.sortedOrders(isMeant)
  for (const order of orders) {
    context.state.changes.touch(order.book)
    end(settlement, order, reason)
  }
  return orders.length
}
