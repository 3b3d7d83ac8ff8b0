/**
 * Records a lot's state before each bid, so that sales/auctioneer.ts can retract the bid. The record must
 * cover everything that a bid changes.
 *
 * Source: docs/internals/spec.md CLERK4, SEALED3.
 */
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { Auction, Bidder } from './auction.ts'
import type { LotState } from './lot-state.ts'

/** Captures what this subject's next bid will overwrite. `opened` counts the sale's lots opened so far. */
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
      ...(lot.source && { source: lot.source }),
      ...(known?.binding && { binding: known.binding }),
    },
  }
}

/** Whether a bidder has a standing bid, that is, one that was neither retracted nor withdrawn. */
export function hasBid({ auction, maxSeq, order }: Bidder): boolean {
  return auction.format.isSealed ? order > 0 : maxSeq > 0
}

/** Whether the bidder's standing bid is lower than they made it, because of their spending limit. */
export function isCapped(bidder: Bidder): boolean {
  const { maxBid, onLot } = bidder
  if (onLot === undefined || !hasBid(bidder)) return false
  return onLot.cut?.amount === maxBid || onLot.cappedBid === maxBid || onLot.capped?.amount === maxBid
}
