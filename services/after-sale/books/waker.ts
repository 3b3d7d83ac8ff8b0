/**
 * Wakes a service's waiting orders when the books change.
 *
 * It runs in the loop of the tasks, so no change slips past an order that is about to wait. Each process wakes only the orders of
 * its own partitions, and all of them after a start, a restore or a takeover. Source: docs/internals/spec.md AFTER24, AFTER34.
 */
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { Migration } from '../kit/migrations.ts'
import { inPartitions } from '../kit/partitions.ts'
import type { Host } from '../kit/party.ts'
import type { Wait } from '../schema/events.ts'
import { type Changes, nameEra, type OrderAccounting } from './books.ts'

export const waitingLotsIndex: Migration = `
  drop index if exists orders_waiting;
  create index orders_waiting on orders ((facts->'order'->>'auctionId')) where attempts > 0 or parked is not null`

const lookEveryMs = 250
const wakesPerTransaction = 2_000

interface Hooks {
  /** Runs first after a start, a restore or an upgrade of the books. */
  onNewStart?(changes: Changes, previous: Changes | undefined): Promise<void>
  /** Orders with these waits are woken whatever their lot. */
  listWaits?(changes: Changes): readonly Wait[]
  /** Gets the lots that have changed, or undefined if any lot may have. */
  onLots?(lotIds: readonly string[] | undefined): Promise<void>
}

export class Waker {
  readonly #books: OrderAccounting
  readonly #clock: Clock
  #seen: Changes | undefined
  #term = 0
  #lookedMs = Number.NEGATIVE_INFINITY

  constructor(books: OrderAccounting, clock: Clock) {
    this.#books = books
    this.#clock = clock
  }

  get seen(): Changes | undefined {
    return this.#seen
  }

  /** Resolves with false if it is too soon to look again. */
  async look(host: Host, hooks: Hooks = {}): Promise<boolean> {
    const hasGained = host.term !== this.#term
    if (!hasGained && this.#clock.monotonicMs() - this.#lookedMs < lookEveryMs) return false

    const seen = this.#seen
    const changes = await this.#books.readChanges({ cursor: seen?.cursor })
    const isNewStart = seen === undefined || nameEra(seen) !== nameEra(changes)
    if (isNewStart) await hooks.onNewStart?.(changes, seen)
    const wakesAll = isNewStart || hasGained
    await wake(host, changes.lotIds, hooks.listWaits?.(changes) ?? [], wakesAll)
    await hooks.onLots?.(wakesAll ? undefined : changes.lotIds)

    this.#term = host.term
    this.#seen = changes
    this.#lookedMs = this.#clock.monotonicMs()
    return true
  }
}

async function wake(
  host: Host,
  lotIds: readonly string[],
  waits: readonly Wait[],
  wakesAll: boolean,
): Promise<void> {
  if (!wakesAll && waits.length + lotIds.length === 0) return
  const rows = await host.reader.rows<{ readonly id: string }>(
    `select order_id as id from orders
     where (attempts > 0 or parked is not null) and (parked is null or facts->>'waitsFor' = 'staff')
       and ($1 or facts->'order'->>'auctionId' = any($2) or ($4 and facts->>'waitsFor' = any($3)))
       and ($1 or facts->>'isAsked' is null or facts->>'waitsFor' = 'address') and ${inPartitions('$5')}`,
    [wakesAll, lotIds, waits, waits.length > 0, host.partitions],
  )
  for (let at = 0; at < rows.length; at += wakesPerTransaction)
    await host.wake(rows.slice(at, at + wakesPerTransaction).map(({ id }) => id))
}
