/**
 * What an auction has as a lot of a sale.
 * The asking bid of the auctioneer, and the last bid, which can be taken back.
 *
 * Leaves the commands of the auctioneer to domains/sales.
 *
 * Invariant: `last` is what recordBid found, so putting it back gives the auction as it was before that bid.
 * Source: docs/reference/spec.md CLERK2, CLERK4.
 */
import { added, count, flag, optional, record, type ValueOf } from '../../../../lib/wire/codec.ts'

const lastBid = record('last bid', {
  /** Of who made it. */
  alias: count,
  /** What this bidder had before; `maxSeq` 0: no bid that stood. */
  maxBid: count,
  maxSeq: count,
  price: optional(count),
  /** Alias of who led before. */
  highBidder: optional(count),
  /** How many lots of the sale had opened by then. */
  opened: added(count),
  /** The lot's `floorLeads` before this bid. */
  floorLeads: added(flag),
})

export const lotState = record('lot', {
  /** Set by the auctioneer, until the next bid. */
  askingBid: optional(count),
  /** How often a bid, or the end of the lot, was taken back: then a request of before may have counted. */
  retractions: count,
  last: optional(lastBid),
  /** Before it opens: how often a maximum was left on it. */
  left: added(count),
  /** The leading bid is a floor bid, so the leader has no hidden maximum. Needs the feature `first_run_fixes`. */
  floorLeads: added(flag),
})
/** Replaced, never changed. */
export type LotState = ValueOf<typeof lotState>

export const newLot: LotState = { retractions: 0 }
