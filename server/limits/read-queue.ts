/**
 * Bounds the reads that clients cause.
 *
 * Anybody may ask for pages of history on thousands of sockets. Sent on at once, they would fill the link that bids take too.
 * So a few are under way at a time, and askers take turns. The server's own duties do not use this queue.
 *
 * Invariant: an asker waits for one read of each other asker, however many those have queued. Source: docs/reference/spec.md LOAD6.
 */
import type { Clock } from '../../lib/runtime/clock.ts'
import { FairQueue } from '../../lib/runtime/fair-queue.ts'
import { KeyedCounts } from '../../lib/runtime/keyed-counts.ts'
import { type Cluster, ClusterError, type Read, reads } from '../../state-cluster/index.ts'

/**
 * For reads that are under way. One takes a slot for so many items that it asks for, and at most `slotsPerReadMax`. An asker
 * gets further ones only while it holds fewer than are free, so those whose reads are slow leave some to the others.
 */
export const readSlotsMax = 128
const slotsPerReadMax = 16
const itemsPerSlot = 64
/** Of a read of one thing. All slots together are half of what a link has in progress. */
const slotsOfOne = 1 / 4
/** With so many waiting, only askers with fewer than `ownQueuedReadsMax` get a place. */
export const queuedReadsMax = 20_000
const ownQueuedReadsMax = 64
export const queuedReadMsMax = 5_000

interface Queued {
  /** Monotonic ms. */
  readonly untilMs: number
  readonly slots: number
  /** The same for all reads of an asker. */
  readonly first: 'newest' | 'oldest'
  readonly run: () => Promise<void>
  readonly reject: (error: ClusterError) => void
}

const tooMany = (): ClusterError => new ClusterError('overloaded', 'too many reads are in progress')

export class ReadQueue {
  readonly #cluster: Cluster
  readonly #clock: Clock
  readonly #queued = new FairQueue<string, Queued>({ total: queuedReadsMax, perKey: ownQueuedReadsMax })
  readonly #slotsHeld = new KeyedCounts()

  constructor(cluster: Cluster, clock: Clock) {
    this.#cluster = cluster
    this.#clock = clock
  }

  /**
   * As `Cluster.read`, for the sockets of a client. Its newest read goes first, so that its followers catch up one at a
   * time: served evenly, all would fall behind together.
   */
  readOf(client: string): Cluster['read'] {
    return this.#reading('newest', `sockets ${client}`)
  }

  /** The cluster for the requests of a client, whose reads keep their order. Without one, each kind of read is an asker. */
  clusterOf(client?: string): Cluster {
    const cluster = this.#cluster
    const { groups, presence } = cluster
    return {
      groups,
      ...(presence && { presence }),
      ...(cluster.readBarrier && { readBarrier: async (groupId) => await cluster.readBarrier?.(groupId) }),
      read: this.#reading('oldest', client && `requests ${client}`),
      groupOf: (auctionId) => cluster.groupOf(auctionId),
      add: (groupId, command, followers, lane) => cluster.add(groupId, command, followers, lane),
      propose: (groupId, command) => cluster.propose(groupId, command),
      subscribe: (groupId, listener, onGap) => cluster.subscribe(groupId, listener, onGap),
      processes: () => cluster.processes(),
      status: () => cluster.status(),
      close: () => cluster.close(),
    }
  }

  #reading(first: Queued['first'], asker: string | undefined): Cluster['read'] {
    return (read, args) =>
      new Promise((resolve, reject) => {
        const untilMs = this.#clock.monotonicMs() + queuedReadMsMax
        const run = async (): Promise<void> => resolve(await this.#cluster.read(read, args))
        this.#add(asker ?? `read ${read.code}`, { untilMs, slots: slotsOf(read, args), first, run, reject })
      })
  }

  #add(asker: string, one: Queued): void {
    if (this.#queued.add(asker, one)) this.#runQueued()
    else one.reject(tooMany())
  }

  #runQueued(): void {
    for (const asker of this.#queued.keys()) {
      const slotsFree = readSlotsMax - this.#slotsHeld.total
      if (slotsFree <= 0) return
      if (this.#slotsHeld.get(asker) >= slotsFree) continue
      this.#rejectExpired(asker)
      const next = this.#queued.take(asker, this.#queued.peek(asker)?.first)
      if (next !== undefined) void this.#run(asker, next)
    }
  }

  #rejectExpired(asker: string): void {
    const nowMs = this.#clock.monotonicMs()
    let error: ClusterError | undefined
    while ((this.#queued.peek(asker)?.untilMs ?? Number.POSITIVE_INFINITY) <= nowMs) {
      error ??= tooMany()
      this.#queued.take(asker)?.reject(error)
    }
  }

  async #run(asker: string, { reject, run, slots }: Queued): Promise<void> {
    this.#slotsHeld.add(asker, slots)
    await run().catch(reject)
    this.#slotsHeld.add(asker, -slots)
    this.#runQueued()
  }
}

/** A read that says how much it wants may want much. */
function isOfPage(args: unknown): args is { readonly limit: number; readonly first?: number } {
  return typeof args === 'object' && args !== null && 'limit' in args
}

function slotsOf<Args>({ code, shrink }: Read<Args, unknown>, args: Args): number {
  // Every bidder of a dead server asks for its own events at once, and few have any.
  if (code === reads.ownSince.code) return 1
  if (!isOfPage(args)) return slotsOfOne
  // Where an answer can be too long, its items are whole auctions or rows of reports.
  const items = (args.first ?? args.limit) * (shrink === undefined ? 1 : 8)
  return Math.min(slotsPerReadMax, Math.ceil(items / itemsPerSlot) || 1)
}
