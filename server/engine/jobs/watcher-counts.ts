/**
 * Counts the sockets that watch an auction or show its card, on all servers.
 *
 * Each server reports its most watched auctions to the cluster, and adds what the others reported to its own count.
 * Invariant: counts are advisory. If the cluster does not answer, the count is that of this server.
 * Source: docs/internals/spec.md PAGE12.
 */

import type { CancelTimer, Clock } from '../../../lib/runtime/clock.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import {
  ClusterError,
  type Presence,
  presenceAuctionsMax,
  presenceReportMs,
} from '../../../state-cluster/engine.ts'

export interface WatcherCountsOptions {
  readonly presence: Presence | undefined
  readonly clock: Clock
  /** The auctions that have watchers on this server, each once. */
  readonly listWatched: () => Iterable<AuctionId>
  readonly countHere: (auctionId: AuctionId) => number
  readonly fault: (error: unknown, where: string) => void
}

/** In sealed, Dutch and reverse auctions, the number of rivals changes what one should bid. */
export const showsWatchers = ({ format }: { readonly format: string }): boolean => format === 'english'

/** Counts a socket once, even if it has both the lot's card and its watch. */
export function countLocally(
  topics: ReadonlyMap<AuctionId, { readonly subscriptions: ReadonlySet<{ readonly session: object }> }>,
  cards: ReadonlyMap<AuctionId, { readonly shownBy: ReadonlySet<object> }>,
): Pick<WatcherCountsOptions, 'countHere' | 'listWatched'> {
  return {
    *listWatched() {
      yield* topics.keys()
      for (const id of cards.keys()) if (!topics.has(id)) yield id
    },
    countHere(id) {
      const subscriptions = topics.get(id)?.subscriptions
      const shownBy = cards.get(id)?.shownBy
      if (shownBy === undefined) return subscriptions?.size ?? 0

      let count = shownBy.size
      for (const { session } of subscriptions ?? []) if (!shownBy.has(session)) count += 1
      return count
    },
  }
}

export class WatcherCounts {
  readonly #options: WatcherCountsOptions
  #cancelReport: CancelTimer | undefined
  #hadWatchers = false

  constructor(options: WatcherCountsOptions) {
    this.#options = options
  }

  start(): void {
    const { clock, presence } = this.#options
    if (presence === undefined) return
    this.#cancelReport = clock.setTimer(presenceReportMs, () => {
      this.start()
      this.#report(presence)
    })
  }

  stop(): void {
    this.#cancelReport?.()
  }

  /** Never rejects. */
  async of(auctionId: AuctionId): Promise<number> {
    const { countHere, presence } = this.#options
    const elsewhere = await presence?.elsewhere(auctionId).catch(this.#failed)
    return (elsewhere ?? 0) + countHere(auctionId)
  }

  #report(presence: Presence): void {
    const { countHere, listWatched } = this.#options
    // Anonymous clients can subscribe to very many topics. A rising threshold keeps the work linear and the
    // list short.
    let counts: [AuctionId, number][] = []
    let least = 1
    const trim = (): void => {
      counts = counts.sort((a, b) => b[1] - a[1]).slice(0, presenceAuctionsMax)
      least = (counts.at(-1)?.[1] ?? 0) + 1
    }
    for (const auctionId of listWatched()) {
      const count = countHere(auctionId)
      if (count >= least) counts.push([auctionId, count])
      if (counts.length === 2 * presenceAuctionsMax) trim()
    }
    trim()

    if (counts.length > 0 || this.#hadWatchers) presence.report(counts).catch(this.#failed)
    this.#hadWatchers = counts.length > 0
  }

  readonly #failed = (error: unknown): undefined => {
    if (!(error instanceof ClusterError)) this.#options.fault(error, 'watchers')
  }
}
