/**
 * Loads archived auctions from the history, and caches the most recently read ones.
 *
 * Commands and views use the result like an auction in memory, so their responses do not depend on when it
 * was archived. An archived auction is immutable and is not in any index, heap or hash of the state. The
 * state, not the contents of the disk, decides whether its history counts as removed (retention/).
 *
 * Source: docs/internals/spec.md ARCHIVE3, ARCHIVE6.
 */
import type { AuctionId, ServerId } from '../../../../protocol/ids.ts'
import type { DomainState } from '../../core/domain.ts'
import { attachBidders } from './archived-bidders.ts'
import type { Auction, Owner } from './auction.ts'
import { auctionOf, auctionRow, termsOf } from './rows.ts'

/** The cache's capacity in rows, which amounts to a few megabytes. */
const rowsMax = 20_000

/** Counts an auction's rows: its terms, its state and one for each bidder. */
export const rowCountOf = ({ bidderCount }: Auction): number => 2 + bidderCount

/** An id that has no readable auction. `endedAtMs` is set if the auction existed and was removed. */
interface Missing {
  readonly id: AuctionId
  readonly endedAtMs: number | undefined
}

export class Archive {
  private readonly state: DomainState
  /** The cache, least recently used first. */
  private readonly recent = new Map<AuctionId, Auction>()
  private rowCount = 0
  /** The last miss, cached because one command looks up the same id several times. */
  private missing: Missing | undefined = undefined

  constructor(state: DomainState) {
    this.state = state
  }

  get(id: AuctionId): Auction | undefined {
    if (id === this.missing?.id) return undefined
    const found = this.recent.get(id) ?? this.read(id)
    if (typeof found !== 'object') this.missing = { id, endedAtMs: found }
    else if (found.endedPosition <= this.state.retention.removed.position)
      this.missing = { id, endedAtMs: found.endedAtMs }
    else {
      this.keep(found)
      return found
    }
    return undefined
  }

  endOfRemoved(id: AuctionId): number | undefined {
    return this.get(id) === undefined ? this.missing?.endedAtMs : undefined
  }

  /** Forgets what is cached about an auction that has just entered or left the archive. */
  forget(id: AuctionId): void {
    if (id === this.missing?.id) this.missing = undefined
    const cached = this.recent.get(id)
    if (cached !== undefined) this.rowCount -= rowCountOf(cached)
    this.recent.delete(id)
  }

  private keep(auction: Auction): void {
    if (!this.recent.delete(auction.id)) this.rowCount += rowCountOf(auction)
    this.recent.set(auction.id, auction)
    for (const [id, oldest] of this.recent) {
      if (this.rowCount <= rowsMax || oldest === auction) return
      this.recent.delete(id)
      this.rowCount -= rowCountOf(oldest)
    }
  }

  /** Returns the archived auction, or only its end time if its history was removed. */
  private read(id: AuctionId): Auction | number | undefined {
    const { interned, past } = this.state
    const events = past.eventsOf('archive', id)
    // A lot that took the number of a withdrawn one may have been archived before.
    const [head, ...rest] = events.slice(events.findLastIndex(({ type }) => type !== 'bidders_archived'))
    if (head?.type === 'auction_removed') return head.atMs
    if (head?.type !== 'auction_archived') return undefined
    const terms = termsOf(interned, id, head.terms)
    const row = auctionRow.decode(head.auction)
    const auction = auctionOf(terms, placeholderOwner(row.ownerId), row)

    const bidders = rest.flatMap((event) => (event.type === 'bidders_archived' ? event.bidders : []))
    const findBidder = attachBidders(interned, auction, bidders)
    if (row.highBidder !== undefined) auction.highBidder = findBidder(row.highBidder)
    if (row.winner !== undefined) auction.winner = findBidder(row.winner)
    return auction
  }
}

/** The owner of an auction that no server conducts: an archived one, or a preview. */
export function placeholderOwner(id: ServerId): Owner {
  return {
    id,
    isLive: false,
    webhooksOnly: false,
    lastConductedMs: 0,
    pulseTimeoutMs: 0,
    schedule: () => undefined,
  }
}
