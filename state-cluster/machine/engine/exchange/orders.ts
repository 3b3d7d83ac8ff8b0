/**
 * All orders that rest, found by account, session and number.
 *
 * Each account stores its own orders, in one list per session (by-number.ts).
 *
 * Invariant: an order is listed exactly while it has a row. Call `Account.useNumber` before adding an order.
 * Source: docs/internals/spec.md ORDER1.
 */
import type { ByNumber } from './by-number.ts'
import type { Market } from './market.ts'
import type { Account, Order } from './order.ts'

export class Orders {
  size = 0
  private readonly markets: ReadonlyMap<string, Market>

  constructor(markets: ReadonlyMap<string, Market>) {
    this.markets = markets
  }

  find(account: Account, session: number, number: number): Order | undefined {
    return account.ordersOf(session)?.find(number)
  }

  add(order: Order): void {
    const { account, session } = order
    ;(account.ordersOf(session) as ByNumber<Order>).add(order)
    account.orderCount++
    this.size++
  }

  remove(order: Order): void {
    const { account, session } = order
    ;(account.ordersOf(session) as ByNumber<Order>).remove(order)
    account.orderCount--
    this.size--
  }

  /** In order of time. */
  sorted(): Order[] {
    const all: Order[] = []
    for (const { accounts } of this.markets.values())
      for (const account of accounts.values())
        for (const orders of account.allOrders()) all.push(...orders.items())
    return all.sort((x, y) => x.ordinal - y.ordinal)
  }
}
