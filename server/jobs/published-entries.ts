/**
 * The outbox entries that a publisher has read, until the cluster has forgotten them.
 *
 * An acknowledgement is an entry of the log, which a quorum syncs. So one at a time is under way, a pause follows in which further
 * entries gather, and the publisher reads on meanwhile.
 *
 * Invariant: an entry is acknowledged only after all its messages are handed over. One that was acknowledged is not taken for a new one
 * by a read that began before. Left to others: what the messages are (publisher.ts). Source: docs/reference/spec.md PUBLISH2, PUBLISH6.
 */

import { Backoff } from '../../lib/runtime/backoff.ts'
import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { GroupId, ServerId } from '../../protocol/ids.ts'
import { type Cluster, ClusterError } from '../../state-cluster/index.ts'

/** Positions that one command acknowledges at most. */
const acknowledgedPerCommandMax = 1_000
/** Between two acknowledgements, unless there are enough for a full one. */
const gatherMs = 100
export const retryLimits = { baseMs: 100, maxMs: 10_000 }
/** Between looks for an epoch, while this server has none. */
export const idleMs = 100
/** After a refused acknowledgement: the conductor enlists again meanwhile. */
const fencedMs = 1_000
/** At a stop: for the last acknowledgement. What the cluster does not hear is published again, under the same ids. */
const lastWordMs = 1_000

/** Whose outbox entries they are, and what its parts work with. */
export interface OutboxContext {
  readonly cluster: Cluster
  readonly clock: Clock
  /** 0 to below 1, for jitter. */
  readonly random: () => number
  readonly logger: Logger
  readonly serverId: ServerId
  readonly groupId: GroupId
  /** The epoch that this server acts under; `undefined` while it has none. */
  readonly epoch: () => number | undefined
  readonly fault: (error: unknown, where: string) => void
}

/** Counts the messages of one entry that are not handed over. */
export interface Publication {
  begin(): void
  end(): void
}

export class PublishedEntries {
  readonly #context: OutboxContext
  readonly #onRoom: () => void
  /** Read and not acknowledged. */
  readonly #positions = new Set<number>()
  /** All their messages are handed over. */
  #done: number[] = []
  /** Acknowledged since the current read began, which may still show them. */
  #forgotten = new Set<number>()
  readonly #stopping = new AbortController()
  #isFenced = false
  #onDone: () => void = () => undefined
  #running: Promise<void> = Promise.resolve()

  /** `onRoom`: entries were forgotten, so there is room for others. */
  constructor(context: OutboxContext, onRoom: () => void) {
    this.#context = context
    this.#onRoom = onRoom
  }

  start(): void {
    this.#running = this.#run()
  }

  /** Acknowledges what is done. The rest is published again after the next start. */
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

  /** Another server acts under a later epoch: nothing is to be published. */
  get isFenced(): boolean {
    return this.#isFenced
  }

  /** A read of the outbox begins. */
  beginRead(): void {
    this.#forgotten = new Set()
  }

  /** Whether an entry that the current read shows was read before. */
  has(position: number): boolean {
    return this.#positions.has(position) || this.#forgotten.has(position)
  }

  /**
   * An entry is being published. It is done when `end` was called once more than `begin`: the last time after its last message was
   * begun.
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

  /** An entry whose publication broke off is read again. */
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
    const { clock, cluster, groupId, logger, serverId } = this.#context
    const positions = this.#done.slice(0, acknowledgedPerCommandMax).sort((x, y) => x - y)
    const command = { type: 'acknowledge_positions', serverId, epoch, positions } as const
    const reply = await cluster.propose(groupId, command)
    if (!reply.ok) {
      logger.warn('publisher_fenced', { serverId, groupId, epoch, code: reply.code })
      this.#isFenced = true
      await sleep(clock, fencedMs, this.#stopping.signal)
      this.#isFenced = false
      return
    }
    // Entries that were done meanwhile come after these.
    this.#done = this.#done.slice(positions.length)
    for (const position of positions) {
      this.#positions.delete(position)
      this.#forgotten.add(position)
    }
    this.#onRoom()
  }
}
