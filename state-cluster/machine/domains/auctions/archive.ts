/**
 * Archived auctions, read again from the history as they were in memory.
 *
 * Commands and views get one in the place of an auction in memory, so that nothing they answer depends on when it left.
 * The latest that were read stay for a while. Leaves to archive-due.ts when an auction leaves, and to retention/ when
 * its history is removed.
 *
 * Invariant: an archived auction never changes, and is no part of the state: no index, heap or hash has it. Whether it is
 * removed follows from the state, not from what is still on the disk.
 * Source: docs/reference/spec.md ARCHIVE3, ARCHIVE6.
 */
import type { AuctionId, ServerId } from '../../../../protocol/ids.ts'
import type { DomainState } from '../../domain.ts'
import type { Auction, Owner } from './auction.ts'
import { auctionOf, auctionRow, bidderAt, bidderOf, termsOf } from './rows.ts'

/** Of the auctions that stay, so many rows at most: a few megabytes. */
const rowsMax = 20_000

/** Rows that an auction has. */
export const rowCountOf = ({ bidders }: Auction): number => 2 + bidders.length

/** An id under which nothing can be read: of an auction that was removed, with its end, or of none. */
interface Missing {
  readonly id: AuctionId
  readonly endedAtMs: number | undefined
}

export class Archive {
  private readonly state: DomainState
  /** The one that was read last comes last. */
  private readonly recent = new Map<AuctionId, Auction>()
  private rowCount = 0
  /** The last one: a command asks for it several times. */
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

  /** The auction is archived from now on. */
  noteArchived(id: AuctionId): void {
    if (id === this.missing?.id) this.missing = undefined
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

  /** The auction, or when it ended where no more is left. */
  private read(id: AuctionId): Auction | number | undefined {
    const { interned, past } = this.state
    const [head, ...rest] = past.eventsOf('archive', id)
    if (head?.type === 'auction_removed') return head.atMs
    if (head?.type !== 'auction_archived') return undefined
    const terms = termsOf(interned, id, head.terms)
    const row = auctionRow.decode(head.auction)
    const auction = auctionOf(terms, formerOwner(row.ownerId), row)
    for (const event of rest)
      if (event.type === 'bidders_archived')
        for (const value of event.bidders)
          auction.addBidder(bidderOf(interned, auction, auction.bidders.length + 1, value))
    auction.highBidder = bidderAt(auction, row.highBidder)
    auction.winner = bidderAt(auction, row.winner)
    return auction
  }
}

/** Who owned it at its end. */
function formerOwner(id: ServerId): Owner {
  return {
    id,
    isLive: false,
    webhooksOnly: false,
    lastConductedMs: 0,
    pulseTimeoutMs: 0,
    schedule: () => undefined,
  }
}
