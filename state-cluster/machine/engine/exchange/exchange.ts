/**
 * The exchange's part of the state: markets, books and resting orders.
 *
 * Invariant: a resting order is in its book's queue, its account's list, `orders`, and the heap or set that
 * expires it. Any other order is in none of them.
 * Source: docs/internals/spec.md BOOK3, ORDER1, HASH1.
 */
import { count, type Plain, record } from '../../../../lib/wire/codec.ts'
import { type Changes, Stored } from '../../core/changes.ts'
import { DueHeap } from '../../core/due.ts'
import { keys, type TouchedKeys } from '../../core/keys.ts'
import type { Book } from './book.ts'
import { CancellationMemory } from './cancellation-memory.ts'
import type { Market } from './market.ts'
import type { Account, Order } from './order.ts'
import { Orders } from './orders.ts'
import { Sessions } from './session.ts'

export const exchangeKind = 96

/** key: exchange */
const row = record('exchange', { made: count })

/** Assigns rising ordinals to markets, accounts, books and orders. */
class Counter extends Stored {
  made = 0

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.exchange)
  }

  rowKind(): number {
    return exchangeKind
  }

  rowKey(): string {
    return 'exchange'
  }

  rowValue(): readonly Plain[] {
    return [this.made]
  }

  /** Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    Object.assign(this, row.decode(value))
  }
}

export class Exchange {
  readonly counter = new Counter()
  readonly markets = new Map<string, Market>()
  readonly books = new Map<string, Book>()
  readonly orders = new Orders(this.markets)
  readonly sessions = new Sessions()
  readonly cancellations: CancellationMemory
  accountCount = 0
  /** Good-till-date orders, by expiry. */
  readonly due = new DueHeap<Order>()
  /** Books that have something to do at the end of an entry (phases.ts). */
  readonly busy = new Set<Book>()
  private readonly changes: Changes

  constructor(changes: Changes) {
    this.changes = changes
    this.cancellations = new CancellationMemory(changes)
  }

  next(): number {
    this.changes.touch(this.counter)
    return ++this.counter.made
  }

  addAccount(market: Market, account: Account): void {
    market.accounts.set(account.id, account)
    this.accountCount++
  }

  /** Indexes a resting order. The book puts it in its price queue. */
  keep(order: Order): void {
    this.orders.add(order)
    if (order.rules.force === 'gtd') this.due.set(order, order.rules.untilMs)
    else if (order.rules.force === 'day') (order.book as Book).dayOrders.add(order)
  }

  /** Removes an order that has ended or is being replaced. */
  drop(order: Order): void {
    this.orders.remove(order)
    if (order.rules.force === 'gtd') this.due.remove(order)
    else if (order.rules.force === 'day') (order.book as Book).dayOrders.delete(order)
    this.changes.drop(order)
  }
}
