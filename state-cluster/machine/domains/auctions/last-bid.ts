/**
 * Whether a bidder has a bid, and what a lot was before its last one.
 *
 * Leaves putting it back to domains/sales/auctioneer.ts.
 *
 * Invariant: what it gives for a lot is all that a bid changes.
 * Source: docs/reference/spec.md CLERK4, SEALED3.
 */
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { Auction, Bidder } from './auction.ts'
import type { LotState } from './lot-state.ts'

/** The state of a lot in which this subject is about to bid; `opened`: how many lots of its sale have opened. */
export function beforeBid(
  auction: Auction,
  lot: LotState,
  subject: SubjectId,
  opened: number | undefined,
): LotState {
  const { bidders, highBidder, price } = auction
  const known = auction.bidderOf(subject)
  return {
    retractions: lot.retractions,
    last: {
      alias: known?.alias ?? bidders.length + 1,
      maxBid: known?.maxBid ?? 0,
      maxSeq: known?.maxSeq ?? 0,
      ...(price !== undefined && { price }),
      ...(highBidder !== undefined && { highBidder: highBidder.alias }),
      ...(opened !== undefined && { opened }),
      ...(lot.floorLeads && { floorLeads: true }),
    },
  }
}

/** Whether a bidder has a bid: none of a lot that was taken back, and no sealed one that was withdrawn. */
export function hasBid({ auction, maxSeq, order }: Bidder): boolean {
  return auction.format.isSealed ? order > 0 : maxSeq > 0
}
