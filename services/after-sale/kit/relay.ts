/**
 * Publishes a service's outbox on the bus.
 *
 * New rows are offered by the writer or by change data capture (cdc.ts). Anything not offered is polled from the table.
 * Each channel keeps its position in memory, so a restart publishes the remaining rows again and consumers drop duplicates.
 * Invariant: a row is deleted only after every channel has carried it. A channel that is down delays only itself.
 */
import type { Activity } from '../../../lib/runtime/activity.ts'
import type { Clock } from '../../../lib/runtime/clock.ts'
import { Loop } from '../../../lib/runtime/loop.ts'
import { type Bus, type Channel, ConsumerAway } from '../bus/bus.ts'
import type { ServiceName } from '../schema/events.ts'
import type { Database } from './database.ts'
import { clearOutbox, type OutboxRow, readOutbox } from './tables.ts'

const eventsPerBatch = 2_000
/** Rows kept in memory for channels that lag. */
const offeredMax = 32
const pollMs = 1_000

export interface RelayOptions {
  readonly source: ServiceName
  readonly bus: Bus
  /** A separate connection from the one that writes the orders. */
  readonly database: Database
  readonly clock: Clock
  readonly random: () => number
  readonly activity?: Activity | undefined
  /** Whether this process publishes. While that duty moves, two processes may publish the same rows, which is harmless. */
  readonly isLeader: () => boolean
  readonly onFault: (channel: string, error: unknown) => void
}

export class Relay {
  readonly #options: RelayOptions
  /** The position of the last row that each channel has carried. */
  readonly #carried = new Map<Channel, number>()
  readonly #loops: readonly Loop[]
  readonly #offered = new Map<number, OutboxRow>()
  /** Why each channel's last attempt failed. */
  readonly #failures = new Map<Channel, string>()
  #lastOffered = 0
  #cleared = 0

  constructor(options: RelayOptions) {
    this.#options = options
    const { activity, bus, clock, onFault, random } = options
    for (const channel of bus.channels) this.#carried.set(channel, 0)
    this.#loops = bus.channels.map(
      (channel) =>
        new Loop({
          clock,
          random,
          activity,
          idleMs: pollMs,
          turn: () => this.#carry(channel),
          onFault: (error) => onFault(channel.name, error),
        }),
    )
  }

  /** Why events wait for a broker, if they do. */
  get problem(): string | undefined {
    const [first] = this.#failures
    return first && `${first[0].name}: ${first[1]}`
  }

  /** Hands over a committed row. Gaps and duplicates are harmless. */
  offer(row: OutboxRow): void {
    this.#offered.set(row.position, row)
    this.#lastOffered = row.position
    this.#forget(row.position - offeredMax)
    this.wake()
  }

  /** Signals that the table has new rows. */
  wake(): void {
    for (const loop of this.#loops) loop.wake()
  }

  async stop(): Promise<void> {
    await Promise.all(this.#loops.map((loop) => loop.stop()))
  }

  #forget(upTo: number): void {
    for (const position of this.#offered.keys()) if (position <= upTo) this.#offered.delete(position)
  }

  async #carry(channel: Channel): Promise<boolean> {
    if (!this.#options.isLeader()) {
      this.#failures.delete(channel)
      return false
    }
    const rows = await this.#after(this.#carried.get(channel) ?? 0)
    const last = rows.at(-1)
    if (last !== undefined) {
      await channel
        .carry(rows.length === 1 ? last.events : rows.flatMap(({ events }) => events))
        .catch((error: Error) => {
          // A service that is down has its own report.
          if (!(error instanceof ConsumerAway)) this.#failures.set(channel, error.message)
          throw error
        })
      this.#carried.set(channel, last.position)
    }
    this.#failures.delete(channel)
    const byAll = Math.min(...this.#carried.values())
    if (byAll > this.#cleared) {
      this.#forget(byAll)
      await clearOutbox(this.#options.database, this.#cleared, byAll)
      this.#cleared = byAll
    }
    return last !== undefined && last.position !== this.#lastOffered
  }

  async #after(position: number): Promise<readonly OutboxRow[]> {
    const { database, source } = this.#options
    const rows: OutboxRow[] = []
    for (let count = 0; count < eventsPerBatch;) {
      const row = this.#offered.get(position + rows.length + 1)
      if (row === undefined) break
      rows.push(row)
      count += row.events.length
    }
    return rows.length > 0 ? rows : await readOutbox(database, source, position, eventsPerBatch)
  }
}
