/**
 * The extra state of an auction that is a lot of a sale: the auctioneer's asking bid, and an undo record for
 * the last bid.
 *
 * `last` holds the values that `recordBid` overwrote. sales/auctioneer.ts restores them to retract the bid.
 *
 * Source: docs/reference/spec.md CLERK2, CLERK4.
 */
import { added, count, flag, optional, record, type ValueOf } from '../../../../lib/wire/codec.ts'
import { binding } from './bid-versions.ts'

const lastBid = record('last bid', {
  /** The alias of the bidder who placed the bid. */
  alias: count,
  /** The bidder's previous maximum and its `seq`. A `maxSeq` of 0 means that it had no standing bid. */
  maxBid: count,
  maxSeq: count,
  price: optional(count),
  /** The alias of the previous leader. */
  highBidder: optional(count),
  /** How many lots of the sale had opened by then. */
  opened: added(count),
  /** The lot's `floorLeads` before this bid. */
  floorLeads: added(flag),
  /** The versions of the bidder's previous bid. */
  binding: added(binding),
})

export const lotState = record('lot', {
  /** Set by the auctioneer, until the next bid. */
  askingBid: optional(count),
  /** Counts undone bids and reopenings. Above 0, the rows no longer show every accepted request. */
  retractions: count,
  last: optional(lastBid),
  /** Counts the absentee bids left before the lot opens. */
  left: added(count),
  /** The leading bid is a floor bid, so the leader has no hidden maximum. Needs the feature `first_run_fixes`. */
  floorLeads: added(flag),
})
/** Immutable: every change replaces the whole object. */
export type LotState = ValueOf<typeof lotState>

export const newLot: LotState = { retractions: 0 }
