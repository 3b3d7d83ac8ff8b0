/**
 * Remembers the recent cancel-alls that had a request key. A repeat would cancel the orders that were placed since, if
 * its `upTo` covers their numbers, and would report another count.
 *
 * A market maker sends many, so they have their own rows and their own limit, and never evict the request of a bid.
 *
 * Invariant: a cancel-all is known exactly if it is within the request window, and among the group's latest.
 * Source: docs/internals/spec.md ORDER4.
 */
import { count, type Plain, record, type ValueOf } from '../../../../lib/wire/codec.ts'
import { type Changes, type Row, Stored } from '../../core/changes.ts'
import type { Limits } from '../../core/limits.ts'
import { hashPlain } from '../../core/plain.ts'
import type { CancelOrders } from './commands.ts'
import type { Account } from './order.ts'

export const cancellationKind = 102

/** key: the result of `nameCancellation` */
const cancellationRow = record('cancellation', { number: count, atMs: count, count })

/** More than one, so that the rows of a busy time shrink again. */
const expiredPerCancellationMax = 8

/** The name includes the terms, so a key that is reused for other orders still cancels them. */
export function nameCancellation(account: Account, command: CancelOrders): string | undefined {
  const { bookId = null, isBuy = null, requestKey, session, upTo } = command
  if (requestKey === undefined) return undefined

  const { a, b } = hashPlain(cancellationKind, [requestKey, session, upTo, bookId, isBuy])
  return `${account.rowKey()}.${a}.${b}`
}

class Cancellation extends Stored {
  readonly name: string
  /** Rises in the order of arrival. */
  readonly number: number
  atMs: number
  /** The number of orders that it ended. */
  readonly count: number

  constructor(name: string, { atMs, count, number }: ValueOf<typeof cancellationRow>) {
    super()
    this.name = name
    this.number = number
    this.atMs = atMs
    this.count = count
  }

  reportKeys(): void {
    // No live read shows this row.
  }

  rowKind(): number {
    return cancellationKind
  }

  rowKey(): string {
    return this.name
  }

  rowValue(): readonly Plain[] {
    return [this.number, this.atMs, this.count]
  }
}

export class CancellationMemory {
  private readonly byName = new Map<string, Cancellation>()
  private readonly byNumber = new Map<number, Cancellation>()
  private readonly changes: Changes
  /** No remembered cancel-all has a lower number. */
  private lowest = Number.POSITIVE_INFINITY
  private highest = 0

  constructor(changes: Changes) {
    this.changes = changes
  }

  /** Returns the count of the first attempt, or `undefined` if none is known. */
  findCount(name: string, atMs: number, limits: Limits): number | undefined {
    const known = this.byName.get(name)
    return known === undefined || isExpired(known, atMs, limits) ? undefined : known.count
  }

  /** Remembers a cancel-all that `findCount` did not know, and forgets the oldest. */
  remember(name: string, count: number, atMs: number, limits: Limits): void {
    const expired = this.byName.get(name)
    if (expired !== undefined) this.forget(expired)
    const cancellation = new Cancellation(name, { number: this.highest + 1, atMs, count })
    this.add(cancellation)
    this.changes.touch(cancellation)

    for (let forgotten = 0; forgotten < expiredPerCancellationMax; forgotten++) {
      const oldest = this.findOldest()
      if (this.byName.size <= limits.cancellationsMax && !isExpired(oldest, atMs, limits)) return
      this.forget(oldest)
    }
  }

  /** Lets each cancel-all keep its age when cluster time jumps. */
  shift(byMs: number): void {
    for (const cancellation of this.sorted()) {
      cancellation.atMs = Math.max(0, cancellation.atMs + byMs)
      this.changes.touch(cancellation)
    }
  }

  /** Rows may come in any order. Throws `CodecError`. */
  load({ key, value }: Row): void {
    const cancellation = new Cancellation(key, cancellationRow.decode(value))
    this.add(cancellation)
    this.changes.load(cancellation)
  }

  /** In the order of their rows. */
  sorted(): Cancellation[] {
    return [...this.byName.values()].sort((x, y) => (x.name < y.name ? -1 : 1))
  }

  /** The memory must not be empty. Amortised O(1), because each number is passed once. */
  private findOldest(): Cancellation {
    while (!this.byNumber.has(this.lowest)) this.lowest++
    return this.byNumber.get(this.lowest) as Cancellation
  }

  private add(cancellation: Cancellation): void {
    this.byName.set(cancellation.name, cancellation)
    this.byNumber.set(cancellation.number, cancellation)
    this.lowest = Math.min(this.lowest, cancellation.number)
    this.highest = Math.max(this.highest, cancellation.number)
  }

  private forget(cancellation: Cancellation): void {
    this.byName.delete(cancellation.name)
    this.byNumber.delete(cancellation.number)
    this.changes.drop(cancellation)
  }
}

const isExpired = (cancellation: Cancellation, atMs: number, limits: Limits): boolean =>
  cancellation.atMs < atMs - limits.requestWindowMs
