/**
 * Counts the sockets that watch an auction, on all servers.
 *
 * Each server reports its most watched auctions to the cluster, and adds what the others reported to its own count.
 * Invariant: counts are advisory. If the cluster does not answer, the count is that of this server.
 * Source: docs/reference/spec.md PAGE12.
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
  /** The subscriptions of this server, by auction. */
  readonly topics: ReadonlyMap<AuctionId, { readonly subscriptions: { readonly size: number } }>
  readonly fault: (error: unknown, where: string) => void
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
    const { presence, topics } = this.#options
    const elsewhere = await presence?.elsewhere(auctionId).catch(this.#failed)
    return (elsewhere ?? 0) + (topics.get(auctionId)?.subscriptions.size ?? 0)
  }

  #report(presence: Presence): void {
    const { topics } = this.#options
    if (topics.size === 0 && !this.#hadWatchers) return
    this.#hadWatchers = topics.size > 0
    // Anonymous clients can subscribe to very many topics. A rising threshold keeps the work linear and the
    // list short.
    let counts: [AuctionId, number][] = []
    let least = 1
    const trim = (): void => {
      counts = counts.sort((a, b) => b[1] - a[1]).slice(0, presenceAuctionsMax)
      least = (counts.at(-1)?.[1] ?? 0) + 1
    }
    for (const [auctionId, { subscriptions }] of topics) {
      if (subscriptions.size >= least) counts.push([auctionId, subscriptions.size])
      if (counts.length === 2 * presenceAuctionsMax) trim()
    }
    trim()
    presence.report(counts).catch(this.#failed)
  }

  readonly #failed = (error: unknown): undefined => {
    if (!(error instanceof ClusterError)) this.#options.fault(error, 'watchers')
  }
}
