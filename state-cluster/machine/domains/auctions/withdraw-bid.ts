/**
 * withdraw_bid: withdraws a sealed bid before the close, or an absentee bid before its lot opens.
 *
 * Input: bidder, auction, and a price where it has several bids. Replies: bid · auction_not_found · own_auction · auction_not_open or auction_closed ·
 * bid_binding (others have seen the bid, or its rank) · no_bid, checked in this order. Events and outbox entries: none.
 *
 * Invariant: a bid is binding once others have seen it, or once its bidder has learned a rank from it.
 * Source: docs/reference/spec.md SEALED3, RANK2.
 */
import type { ApplyContext, Reply } from '../../domain.ts'
import { refuse, refuseMissing } from '../../refuse.ts'
import type { WithdrawBid } from './commands.ts'
import { refuseUnlessBiddable } from './place-bid.ts'
import { takesAbsenteeBids, withdrawAbsenteeBid } from './sales/absentee-bids.ts'
import { takeBack } from './sealed-bids.ts'

export function withdrawBid(context: ApplyContext, { amount, auctionId, subject }: WithdrawBid): Reply {
  const auction = context.state.auctions.get(auctionId)
  if (auction === undefined) return refuseMissing(context.state, auctionId)
  if (takesAbsenteeBids(auction)) return withdrawAbsenteeBid(context, auction, auction.bidderOf(subject))
  const refusal = refuseUnlessBiddable(context, auction, subject)
  if (refusal !== undefined) return refusal
  if (!auction.format.isSealed || auction.format.ranking !== undefined) return refuse('bid_binding')
  const bidder = auction.bidderOf(subject)
  return (bidder && takeBack(context, bidder, amount)) ?? refuse('no_bid')
}
