/**
 * Keeps the latest events of the lots that guests open, so that a snapshot can bring the recent bids without a read.
 *
 * Invariant: a lot's events have no gap. Source: docs/internals/spec.md BOARD5.
 */
import { LRUCache } from 'lru-cache'
import type { RecentActivity } from '../../../protocol/auctions/bid-entry.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { recentLotEventsMax } from '../../../protocol/limits.ts'
import { type AuctionView, type Cluster, type PublicEvent, reads } from '../../../state-cluster/engine.ts'
import { BidList } from '../auctions/bid-list.ts'
import type { Caller } from '../auth/caller.ts'

/** The events of all lots together. */
const keptEvents = 60_000
/** An edit carries the lot's whole description, so it counts as this many events. */
const editWeight = 100

const weigh = (events: readonly PublicEvent[]): number =>
  events.reduce((sum, { type }) => sum + (type === 'auction_edited' ? editWeight : 1), 1)

export class RecentBids {
  readonly #events = new LRUCache<AuctionId, readonly PublicEvent[]>({
    maxSize: keptEvents,
    sizeCalculation: weigh,
  })

  add(event: PublicEvent): void {
    const known = this.#events.peek(event.auctionId)
    if (known === undefined) return

    const lastSeq = known.at(-1)?.seq ?? 0
    if (event.seq === lastSeq + 1)
      this.#events.set(event.auctionId, [...known.slice(1 - recentLotEventsMax), event])
    else if (event.seq > lastSeq) this.#events.delete(event.auctionId)
  }

  /** Call when events may have been missed. */
  clear(): void {
    this.#events.clear()
  }

  /** The latest bids up to the view's `seq`. Rejects with `ClusterError`. */
  async list(
    cluster: Pick<Cluster, 'read'>,
    { id: auctionId, relistedSeq = 0, seq }: AuctionView,
    reader: Caller | undefined,
  ): Promise<RecentActivity> {
    let events = this.#events.get(auctionId)
    if (events === undefined || (events.at(-1)?.seq ?? 0) < seq) {
      const afterSeq = Math.max(0, seq - recentLotEventsMax)
      events =
        seq === 0 ? [] : await cluster.read(reads.events, { auctionId, afterSeq, limit: seq - afterSeq })
      this.#events.set(auctionId, events)
    }

    const list = new BidList()
    list.add(events.filter((event) => event.seq > relistedSeq && event.seq <= seq))
    const after = (events[0]?.seq ?? 1) - 1
    return {
      bids: list.listEntries(reader),
      after: after > relistedSeq ? after : 0,
    }
  }
}
