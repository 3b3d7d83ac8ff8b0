/**
 * The interface of an auction format: the decisions that differ from format to format.
 *
 * The core handles everything else: deduplication, status, deadlines, events, outbox entries, standings and
 * the price clock. lifecycle.ts and place-bid.ts apply a format's decisions. Format-specific ("own") terms
 * are described in protocol/auctions/formats.ts.
 *
 * Invariant: a format only reads an auction. A price that moves by the clock is a function of `atMs`.
 * Source: CONTRIBUTING.md; formats/contract.ts, which every format passes.
 */
import type { OwnTerms } from '../../../../../protocol/auctions/formats.ts'
import type { PriceSchedule } from '../../../../../protocol/auctions/price-schedule.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { Amount, IncrementTable } from '../../../../../protocol/money.ts'
import type { RejectionCode } from '../../../core/domain.ts'
import type { Versions } from '../bid-versions.ts'
import type { AuctionTerms, BidKind } from '../commands.ts'
import type { ReserveStatus } from '../events.ts'

/** A sealed bid in a multi-unit auction. */
export interface Offer extends Versions {
  /** The price per unit. */
  readonly price: Amount
  readonly quantity: number
  /** The bid's arrival order within the auction. */
  readonly order: number
}

/** The part of a bidder that a format can read. */
export interface BidderFacts {
  readonly id: SubjectId
  /** The bidder's hidden maximum, or the amount of a plain or sealed bid. */
  readonly maxBid: Amount
  /** The arrival order of a sealed bid within the auction; 0 if it was withdrawn. */
  readonly order: number
  /** The bidder's bids in a multi-unit auction, each at a different price. */
  readonly offers: readonly Offer[]
  /** A bid of theirs has counted in full between two rungs, so their limit meets a reserve there too. */
  readonly hasBidInFull?: boolean
}

/** The part of an auction that a format can read. */
export interface AuctionFacts {
  readonly terms: {
    readonly openingBid: Amount
    readonly reserve: Amount | undefined
    readonly increments: IncrementTable
    readonly bidsOnLadder: boolean
    /** The format-specific terms, validated and with defaults filled in. */
    readonly own: OwnTerms | undefined
  }
  readonly clock: { readonly schedule: PriceSchedule } | undefined
  /** For a lot of a sale: the asking bid that the auctioneer has set, if any. */
  readonly lot?: { readonly askingBid?: Amount } | undefined
  readonly price: Amount | undefined
  readonly highBidder: BidderFacts | undefined
  readonly bidders: readonly BidderFacts[]
}

/** A bid of a valid amount. */
export interface BidFacts {
  /** The bidder's standing so far; absent at its first bid. */
  readonly bidder: BidderFacts | undefined
  readonly amount: Amount
  readonly kind: BidKind
  /** The number of units, in a multi-unit auction. Default: 1. */
  readonly quantity?: number | undefined
  /** An absentee bid, placed as its lot opens. It has to reach only the opening bid, because no asking bid was known. */
  readonly isAbsentee?: boolean
  /** A floor bid on a live lot. The auctioneer has taken this very amount, so it is not rounded to the ladder. */
  readonly isCalled?: boolean
  /** Staff entered this amount between two rungs. It is not rounded, and meets any reserve that it reaches. */
  readonly isInFull?: boolean | undefined
  /** The auctioneer splits the increment, so the bid has to beat only the price. */
  readonly maySplit?: boolean
  /** A clerk executes a written bid. It never fails on the bidder's own maximum, which the clerk must not learn. */
  readonly isFromBook?: boolean
  /** The time of the auction's clock, which may stand still. */
  readonly atMs: number
}

export type BidDecision =
  | {
      readonly isAccepted: false
      readonly code: RejectionCode
      /** Set if this bidder's asking bid differs from the public one. */
      readonly askingBid?: Amount
    }
  | {
      readonly isAccepted: true
      /** Whether the bidder leads after this bid; otherwise the high bidder stays. */
      readonly leads: boolean
      /** The price after this bid. */
      readonly price: Amount
      /** The bidder's hidden limit after this bid: its maximum, or its minimum in a falling auction. */
      readonly maxBid: Amount
      /** The bid ends the auction at once (an accepted Dutch price, a buy-out). */
      readonly ends: boolean
    }

/** One winner's share of a multi-unit auction. */
export interface Allocation {
  readonly bidder: BidderFacts
  readonly quantity: number
  /** The total price of these units. */
  readonly total: Amount
}

/** The result of a sale: the winner and the price, no worse than the reserve. */
export interface Hammer {
  /** One of the auction's bidders. With several winners, this is the one with the best bid. */
  readonly winner: BidderFacts
  /** The price per unit. */
  readonly price: Amount
  /** For a multi-unit auction: one entry per winner, best bid first. */
  readonly allocations?: readonly Allocation[]
}

export interface Format {
  /** As in `AuctionTerms.format`. Rows contain it, so it never changes. */
  readonly name: string
  /** Which way bids move the price: up, or down (a reverse auction, where the seller of a service bids). */
  readonly direction: 'rising' | 'falling'
  /** Whether bids stay hidden until the close (sealed-bids.ts). */
  readonly isSealed: boolean
  /** Returns a variant of the format (same name and direction) if these terms select different rules. */
  under?(own: OwnTerms): Format | undefined
  /**
   * Sorts all bids, best first. Defined only by sealed formats in which each bidder sees just its own rank.
   * Such bids cannot be withdrawn.
   */
  ranking?<Bidder extends BidderFacts>(bidders: readonly Bidder[]): readonly Bidder[]
  /** Bids have a quantity, and a bidder may have several. Only sealed formats may set this. */
  readonly hasUnits?: true
  /** Returns a validation error (the field and what it must be) if the terms do not suit this format. */
  termsFault(terms: AuctionTerms): string | undefined
  /** The schedule by which the price falls after an opening at `atMs`. Absent if only bids move the price. */
  schedule?(
    auction: { readonly terms: Pick<AuctionFacts['terms'], 'openingBid' | 'own'> },
    atMs: number,
  ): PriceSchedule
  /** The amount that a bid must reach at `atMs` of the auction's clock. */
  askingBid(auction: AuctionFacts, atMs: number): Amount
  /**
   * Decides a bid on an open auction before its deadline. Where bids are sealed, `maxBid` alone counts.
   */
  decideBid(auction: AuctionFacts, bid: BidFacts): BidDecision
  /** At any time: whether the reserve would be met if the auction closed now. */
  reserveStatus(auction: AuctionFacts): ReserveStatus
  /** The price, moved to the reserve if the leader's hidden limit reaches it. Defined by formats with proxy bidding. */
  priceWithReserve?(auction: AuctionFacts): Amount | undefined
  /** Whether `buyNow`, where the terms have one, may still be taken. */
  offersBuyNow(auction: AuctionFacts): boolean
  /** The result if the auction closed now, or `undefined` if it would end unsold. */
  hammer(auction: AuctionFacts): Hammer | undefined
}
