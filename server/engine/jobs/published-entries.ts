/**
 * Tracks the outbox entries that a publisher has read, and acknowledges them so that the cluster deletes
 * them.
 *
 * An acknowledgement is a log entry that a quorum must sync. They are therefore batched and sent one at a
 * time, while the publisher keeps reading. An entry is acknowledged only after the sink has all its messages.
 * A read that started before the acknowledgement may still return the entry, and it is then not treated as
 * new.
 * Source: docs/internals/spec.md PUBLISH2, PUBLISH6.
 */

import { Backoff } from '../../../lib/runtime/backoff.ts'
import { type Clock, sleep } from '../../../lib/runtime/clock.ts'
import type { Logger } from '../../../lib/runtime/logger.ts'
import type { GroupId, ServerId } from '../../../protocol/ids.ts'
import { type Cluster, ClusterError } from '../../../state-cluster/engine.ts'

/** Outbox positions that one command acknowledges. The next command continues. */
const acknowledgedPerCommandMax = 1_000
/** The delay between two acknowledgements, unless a full batch is ready. */
const gatherMs = 100
export const retryLimits = { baseMs: 100, maxMs: 10_000 }
/** The polling interval while this server has no ownership epoch. */
export const idleMs = 100
/** The delay after a refused acknowledgement, during which the conductor registers again. */
const fencedMs = 1_000
/**
 * How long a shutdown waits for the last acknowledgement. Unacknowledged entries are published again with the
 * same ids.
 */
const lastWordMs = 1_000

/** The server and group that own the outbox entries, and the publisher's dependencies. */
export interface OutboxContext {
  readonly cluster: Cluster
  readonly clock: Clock
  /** Returns a number in [0, 1), for jitter. */
  readonly random: () => number
  readonly logger: Logger
  readonly serverId: ServerId
  readonly groupId: GroupId
  /** This server's ownership epoch, or `undefined` while it has none. */
  readonly epoch: () => number | undefined
  /** This server publishes the entries of all servers. */
  readonly ofAll?: true
  readonly fault: (error: unknown, where: string) => void
}

/** Counts the messages of one entry that the sink does not have yet. */
export interface Publication {
  begin(): void
  end(): void
}

export class PublishedEntries {
  readonly #context: OutboxContext
  readonly #onRoom: () => void
  /** The entries that were read but not acknowledged yet. */
  readonly #positions = new Set<number>()
  /** The entries whose messages are all in the sink, and which are ready to be acknowledged. */
  #done: number[] = []
  /** The entries acknowledged since the current read started. That read may still return them. */
  #forgotten = new Set<number>()
  readonly #stopping = new AbortController()
  #isFenced = false
  #onDone: () => void = () => undefined
  #running: Promise<void> = Promise.resolve()

  /** `onRoom` is called after an acknowledgement, when there is capacity for more entries. */
  constructor(context: OutboxContext, onRoom: () => void) {
    this.#context = context
    this.#onRoom = onRoom
  }

  start(): void {
    this.#running = this.#run()
  }

  /** Acknowledges the finished entries. The rest are published again after the next start. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    this.#onDone()
    await this.#running
    const epoch = this.#context.epoch()
    if (epoch === undefined || this.#done.length === 0) return
    const isOver = new AbortController()
    const lastWord = this.#acknowledge(epoch).catch(() => undefined)
    await Promise.race([lastWord, sleep(this.#context.clock, lastWordMs, isOver.signal)])
    isOver.abort()
  }

  get size(): number {
    return this.#positions.size
  }

  /** Whether a later epoch has fenced this server, which must then publish nothing. */
  get isFenced(): boolean {
    return this.#isFenced
  }

  /** Call before each read of the outbox. */
  beginRead(): void {
    this.#forgotten = new Set()
  }

  /** Whether an entry that the current read returned was already read before. */
  has(position: number): boolean {
    return this.#positions.has(position) || this.#forgotten.has(position)
  }

  /**
   * Starts tracking an entry. Call `begin` and `end` around each message, and `end` once more after the last
   * message has begun. The entry is finished when all have ended.
   */
  publish(position: number): Publication {
    let underWay = 1
    this.#positions.add(position)
    return {
      begin: () => {
        underWay += 1
      },
      end: () => {
        underWay -= 1
        if (underWay > 0) return
        this.#done.push(position)
        this.#onDone()
      },
    }
  }

  /** Forgets an entry whose publication failed, so that it is read again. */
  drop(position: number): void {
    this.#positions.delete(position)
  }

  async #run(): Promise<void> {
    const { clock, fault, random } = this.#context
    const { signal } = this.#stopping
    const backoff = new Backoff(retryLimits, random)
    while (!signal.aborted) {
      if (this.#done.length === 0) {
        await new Promise<void>((resolve) => {
          this.#onDone = resolve
        })
        continue
      }
      const epoch = this.#context.epoch()
      if (epoch === undefined) {
        await sleep(clock, idleMs, signal)
        continue
      }
      try {
        await this.#acknowledge(epoch)
        backoff.reset()
        if (this.#done.length < acknowledgedPerCommandMax) await sleep(clock, gatherMs, signal)
      } catch (error) {
        if (!(error instanceof ClusterError)) fault(error, 'publisher')
        await sleep(clock, backoff.nextMs(), signal)
      }
    }
  }

  async #acknowledge(epoch: number): Promise<void> {
    const { clock, cluster, groupId, logger, ofAll, serverId } = this.#context
    const positions = this.#done.slice(0, acknowledgedPerCommandMax).sort((x, y) => x - y)
    const command = {
      type: 'acknowledge_positions',
      serverId,
      epoch,
      positions,
      ...(ofAll && { ofAll }),
    } as const
    const reply = await cluster.propose(groupId, command)
    if (!reply.ok) {
      logger.warn('publisher_fenced', { serverId, groupId, epoch, code: reply.code })
      this.#isFenced = true
      await sleep(clock, fencedMs, this.#stopping.signal)
      this.#isFenced = false
      return
    }
    // Keep the entries that finished during the acknowledgement.
    this.#done = this.#done.slice(positions.length)
    for (const position of positions) {
      this.#positions.delete(position)
      this.#forgotten.add(position)
    }
    this.#onRoom()
  }
}
