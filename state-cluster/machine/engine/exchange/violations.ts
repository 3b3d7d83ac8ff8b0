/**
 * Checks the invariants of the exchange, for the simulator and tests. It is read-only and costs O(state).
 *
 * Source: docs/internals/spec.md FUNDS1, BOOK1; docs/internals/design.md "What must never happen".
 */
import type { DomainState } from '../../core/domain.ts'
import type { Book } from './book.ts'
import type { Ladder } from './ladder.ts'
import type { Market } from './market.ts'
import type { Account, Order } from './order.ts'

type Say = (violation: string) => void

export function violationsOfExchange({ exchange }: DomainState): string[] {
  const violations: string[] = []
  const say: Say = (violation) => violations.push(violation)
  let ofAccounts = 0
  for (const market of exchange.markets.values()) {
    checkTotals(market, say)
    for (const account of market.accounts.values()) {
      checkReservedFunds(account, say)
      ofAccounts += account.orderCount
    }
  }
  let ofBooks = 0
  for (const book of exchange.books.values()) {
    checkBook(book, say)
    for (const ladder of book.ladders()) ofBooks += checkQueues(ladder, say)
  }
  const { size } = exchange.orders
  if (size !== ofAccounts || size !== ofBooks || exchange.orders.sorted().length !== size)
    say(`${size} orders rest, ${ofAccounts} in accounts, ${ofBooks} in books`)
  return violations
}

/** Checks that trading has neither created nor destroyed funds. */
function checkTotals({ accounts, assets, id, totals }: Market, say: Say): void {
  const sums = assets.map(() => 0)
  for (const { balances } of accounts.values())
    for (const { asset, available, held } of balances) sums[asset] = (sums[asset] ?? 0) + available + held
  for (const [at, asset] of assets.entries())
    if (sums[at] !== totals[at]) say(`${id}: accounts have ${sums[at]} ${asset}, and ${totals[at]} came in`)
}

function checkReservedFunds(account: Account, say: Say): void {
  const held = new Map<number, number>()
  let count = 0
  for (const order of account.sortedOrders()) {
    const asset = order.isBuy ? order.book.quote : order.book.base
    held.set(asset, (held.get(asset) ?? 0) + order.held)
    if (order.held !== order.need) say(`order ${order.ordinal} holds ${order.held}, and needs ${order.need}`)
    count++
  }
  if (count !== account.orderCount) say(`${account.id}: ${count} orders, not ${account.orderCount}`)
  for (const balance of account.balances) {
    if (balance.available < 0 || balance.held < 0) say(`${account.id}: a balance is negative`)
    if (balance.held !== (held.get(balance.asset) ?? 0)) say(`${account.id}: holds more than its orders need`)
  }
}

function checkBook({ asks, bids, id, phase }: Book, say: Say): void {
  const ask = asks.best?.price
  const bid = bids.best?.price
  if (phase === 'continuous' && ask !== undefined && bid !== undefined && bid >= ask) say(`${id} is crossed`)
}

function checkQueues(ladder: Ladder<Order>, say: Say): number {
  let count = 0
  for (const level of ladder.levels()) {
    let last = 0
    let quantity = 0
    for (let order = level.first; order !== undefined; order = order.after) {
      if (order.ordinal <= last) say(`order ${order.ordinal} stands behind ${last}`)
      last = order.ordinal
      quantity += order.left
      count++
    }
    if (quantity !== level.quantity)
      say(`a level of ${level.price} has ${quantity} lots, not ${level.quantity}`)
  }
  return count
}
