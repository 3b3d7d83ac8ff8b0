/**
 * The interface of an auction format: the decisions that differ from format to format.
 *
 * Leaves all else to the trunk: de-duplication, status, deadlines, events, outbox entries, standings, the clock of a price.
 * `lifecycle.ts` and `place-bid.ts` carry a decision out. Own terms are described in protocol/formats.ts.
 *
 * Invariant: a format reads an auction and never changes it; a price that moves by the clock is a function of `atMs`.
 * Source: docs/internals/style.md "Adding things"; formats/contract.ts, which every format passes.
 */
import type { OwnTerms } from '../../../../../protocol/formats.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { Amount, IncrementTable } from '../../../../../protocol/money.ts'
import type { PriceSchedule } from '../../../../../protocol/price-schedule.ts'
import type { RejectionCode } from '../../../domain.ts'
import type { AuctionTerms, BidKind } from '../commands.ts'
import type { ReserveStatus } from '../events.ts'

/** A sealed bid for some of many units. */
export interface Offer {
  /** Of one unit. */
  readonly price: Amount
  readonly quantity: number
  /** Its place among all bids of the auction, in order of time. */
  readonly order: number
}

/** What a format may know of a bidder. */
export interface BidderFacts {
  readonly id: SubjectId
  /** Hidden maximum; of a plain or sealed bid, its amount. */
  readonly maxBid: Amount
  /** Of a sealed bid: its place among all of the auction, in order of time; 0 where it was withdrawn. */
  readonly order: number
  /** Where many units are sold: its bids, each at another price. */
  readonly offers: readonly Offer[]
}

/** What a format may know of an auction; all of it is read-only. */
export interface AuctionFacts {
  readonly terms: {
    readonly openingBid: Amount
    readonly reserve: Amount | undefined
    readonly increments: IncrementTable
    readonly bidsOnLadder: boolean
    /** Those of the format alone, checked and complete. */
    readonly own: OwnTerms | undefined
  }
  readonly clock: { readonly schedule: PriceSchedule } | undefined
  /** Of a lot of a sale: what the auctioneer asks for. */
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
  /** Where many units are sold: how many; 1 unless given. */
  readonly quantity?: number | undefined
  /** An absentee bid, placed as its lot opens. It has to reach only the opening bid, because no asking bid was known. */
  readonly isAbsentee?: boolean
  /** The time of the auction's clock, which may stand still. */
  readonly atMs: number
}

export type BidDecision =
  | {
      readonly isAccepted: false
      readonly code: RejectionCode
      /** Where it is another one for this bidder than for all. */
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

/** What one of several winners gets. */
export interface Allocation {
  readonly bidder: BidderFacts
  readonly quantity: number
  /** What it pays for all of them. */
  readonly total: Amount
}

/** The result of a sale: the winner and the price, no worse than the reserve. */
export interface Hammer {
  /** One of the auction's bidders; of several, that with the best bid. */
  readonly winner: BidderFacts
  /** Of one unit. */
  readonly price: Amount
  /** Where many units are sold: each winner once, that with the best bid first. */
  readonly allocations?: readonly Allocation[]
}

export interface Format {
  /** As in `AuctionTerms.format`. Rows contain it, so it never changes. */
  readonly name: string
  /** Which way bids move the price: up, or down (a reverse auction, where the seller of a service bids). */
  readonly direction: 'rising' | 'falling'
  /** Nothing tells of a bid until the close (sealed-bids.ts). */
  readonly isSealed: boolean
  /** Own terms under which other rules hold: those, or `undefined`. Their name and direction are the same. */
  under?(own: OwnTerms): Format | undefined
  /**
   * All bids, the best first, where each bidder sees its own place among them and nothing else. Only where bids are sealed;
   * they bind their bidders.
   */
  ranking?<Bidder extends BidderFacts>(bidders: readonly Bidder[]): readonly Bidder[]
  /** Bids have a quantity, and a bidder may have several. Only where bids are sealed. */
  readonly hasUnits?: true
  /** Why terms, each of them valid, make no sense in this format: field and what it must be; or `undefined`. */
  termsFault(terms: AuctionTerms): string | undefined
  /** How the price falls by itself from the opening at `atMs` on; absent: bids alone move it. */
  schedule?(auction: AuctionFacts, atMs: number): PriceSchedule
  /** The amount that a bid must reach at `atMs` of the auction's clock. */
  askingBid(auction: AuctionFacts, atMs: number): Amount
  /**
   * Decides a bid on an open auction before its deadline. Where bids are sealed, `maxBid` alone counts.
   */
  decideBid(auction: AuctionFacts, bid: BidFacts): BidDecision
  /** At any time: whether the reserve would be met if the auction closed now. */
  reserveStatus(auction: AuctionFacts): ReserveStatus
  /** Whether `buyNow`, where the terms have one, may still be taken. */
  offersBuyNow(auction: AuctionFacts): boolean
  /** The result of a close now; `undefined`: it passes. */
  hammer(auction: AuctionFacts): Hammer | undefined
}
