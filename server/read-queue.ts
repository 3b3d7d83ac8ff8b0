/**
 * Bounds the reads of pages that clients cause.
 *
 * Anybody may ask for pages of history on thousands of sockets. Sent on at once, they would fill the link that bids take too.
 * So a few are under way at a time, and askers take turns. An asker's newest read goes first, so that its followers catch up
 * one at a time: served evenly, all would fall behind together. The server's own duties do not use this queue.
 *
 * Invariant: an asker waits for one read of each other asker, however many those have queued. Source: docs/spec.md LOAD6.
 */
import type { Clock } from '../runtime/clock.ts'
import { type Cluster, ClusterError, type Read, reads } from '../state-cluster/index.ts'

/** For reads that are under way. One takes a slot for so many items that it asks for, and at most a quarter of all. */
export const readSlotsMax = 64
const itemsPerSlot = 64
/** With so many waiting, only askers with fewer than `readSlotsMax` get a place. */
export const queuedReadsMax = 20_000
export const queuedReadMsMax = 5_000

interface Queued {
  /** Monotonic ms. */
  readonly untilMs: number
  readonly slots: number
  readonly run: () => Promise<void>
  readonly reject: (error: ClusterError) => void
}

const tooMany = (): ClusterError => new ClusterError('overloaded', 'too many pages are being read')

export class ReadQueue {
  readonly #cluster: Cluster
  readonly #clock: Clock
  /** By asker; whose turn it is comes first. */
  readonly #queued = new Map<string, Queued[]>()
  #queuedCount = 0
  #slotsTaken = 0

  constructor(cluster: Cluster, clock: Clock) {
    this.#cluster = cluster
    this.#clock = clock
  }

  /** As `Cluster.read`, in the turn of this asker. Without one, each kind of page counts as an asker, and other reads pass by. */
  readOf(asker?: string): Cluster['read'] {
    return (read, args) => {
      if (asker === undefined && !isOfPage(args)) return this.#cluster.read(read, args)
      return new Promise((resolve, reject) => {
        const untilMs = this.#clock.monotonicMs() + queuedReadMsMax
        const run = async (): Promise<void> => resolve(await this.#cluster.read(read, args))
        this.#add(asker ?? `read ${read.code}`, { untilMs, slots: slotsOf(read, args), run, reject })
      })
    }
  }

  /** The cluster, with its reads through this queue. */
  get cluster(): Cluster {
    const cluster = this.#cluster
    const { groups, presence } = cluster
    return {
      groups,
      ...(presence && { presence }),
      ...(cluster.readBarrier && { readBarrier: async (groupId) => await cluster.readBarrier?.(groupId) }),
      read: this.readOf(),
      groupOf: (auctionId) => cluster.groupOf(auctionId),
      add: (groupId, command, followers, lane) => cluster.add(groupId, command, followers, lane),
      propose: (groupId, command) => cluster.propose(groupId, command),
      subscribe: (groupId, listener, onGap) => cluster.subscribe(groupId, listener, onGap),
      processes: () => cluster.processes(),
      status: () => cluster.status(),
      close: () => cluster.close(),
    }
  }

  #add(asker: string, one: Queued): void {
    const own = this.#queued.get(asker) ?? []
    if (this.#queuedCount >= queuedReadsMax && own.length >= readSlotsMax) {
      one.reject(tooMany())
      return
    }
    own.push(one)
    this.#queued.set(asker, own)
    this.#queuedCount += 1
    this.#runQueued()
  }

  #runQueued(): void {
    for (const [asker, own] of this.#queued) {
      if (this.#slotsTaken >= readSlotsMax) return
      const nowMs = this.#clock.monotonicMs()
      const inTime = own.findIndex(({ untilMs }) => untilMs > nowMs)
      const late = own.splice(0, inTime === -1 ? own.length : inTime)
      const newest = own.pop()
      this.#queuedCount -= late.length + (newest === undefined ? 0 : 1)
      // To the end of the map, where this loop meets it again.
      this.#queued.delete(asker)
      if (own.length > 0) this.#queued.set(asker, own)
      if (late.length > 0) {
        const error = tooMany()
        for (const { reject } of late) reject(error)
      }
      if (newest !== undefined) void this.#run(newest)
    }
  }

  async #run({ reject, run, slots }: Queued): Promise<void> {
    this.#slotsTaken += slots
    await run().catch(reject)
    this.#slotsTaken -= slots
    this.#runQueued()
  }
}

/** A read that says how much it wants may want much. */
function isOfPage(args: unknown): args is { readonly limit: number; readonly first?: number } {
  return typeof args === 'object' && args !== null && 'limit' in args
}

function slotsOf<Args>({ code, shrink }: Read<Args, unknown>, args: Args): number {
  // Every bidder of a dead server asks for its own events at once, and few have any.
  if (!isOfPage(args) || code === reads.ownSince.code) return 1
  // Where an answer can be too long, its items are whole auctions or rows of reports.
  const items = (args.first ?? args.limit) * (shrink === undefined ? 1 : 8)
  return Math.min(readSlotsMax / 4, Math.ceil(items / itemsPerSlot) || 1)
}
