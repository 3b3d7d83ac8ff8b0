/**
 * Gives bidders their public names in a silent or live sale, and finds the row of a paddle on a lot.
 *
 * Source: docs/internals/spec.md LIVE3.
 */
import type { SubjectId } from '../../../../../../protocol/ids.ts'
import type { DomainState } from '../../../../core/domain.ts'
import { type Auction, Bidder } from '../../auction.ts'
import { codeOfPaddle, unnamedCodes } from '../../events.ts'

/** Placeholder bidder ids for room and telephone bids without a paddle. These ids cannot be given a paddle. */
export const unnamedIds = { room: '@room' as SubjectId, telephone: '@telephone' as SubjectId }

export const isUnnamedId = (id: SubjectId): boolean => id === unnamedIds.room || id === unnamedIds.telephone

/** Sets a bidder's public name on a lot from their paddle. Call it at each bid, as paddles can be renumbered. */
export function nameBidder({ sales }: DomainState, bidder: Bidder): void {
  const sale = sales.ofLot(bidder.auction)
  if (sale === undefined || (sale.terms.mode ?? bidder.auction.terms.isLive) === undefined) return
  const paddle = sale.paddleOf(bidder.id)
  const unnamed = bidder.id === unnamedIds.room ? unnamedCodes.room : unnamedCodes.telephone
  bidder.onLot = { ...bidder.onLot, name: paddle === undefined ? unnamed : codeOfPaddle(paddle.number) }
}

/** Returns the bidder's row, adding one without a bid if needed. The caller must check the lot's bidder limit. */
export function findOrAddBidder(
  { auctions, interned }: DomainState,
  auction: Auction,
  id: SubjectId,
): Bidder {
  const known = auction.bidderOf(id)
  if (known !== undefined) return known
  const alias = auction.bidders.length + 1
  const bidder = new Bidder(auction, { id: interned.text(id), alias, maxBid: 0, maxSeq: 0 })
  auctions.addBidder(auction, bidder)
  return bidder
}
