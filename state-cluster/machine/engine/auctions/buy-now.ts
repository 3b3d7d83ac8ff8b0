/**
 * buy_now: sells an auction immediately at its fixed price, if that price is still offered.
 *
 * Input: bidder and auction. Replies: bid · auction_not_found · state_changed · own_auction · auction_not_open or auction_closed ·
 * multiplier_mismatch · buy_now_gone · limit_exceeded, checked in this order. Events: bid_placed at the fixed price, auction_sold, private
 * won and lost. Outbox entries: WON_AUCTION, END_OF_AUCTION. The format decides whether the price is still offered.
 *
 * Invariant: an accepted buy_now ends the auction, and its bidder is the winner at the fixed price.
 * Source: docs/internals/spec.md BID2, BUYNOW1–BUYNOW3.
 */

import { id } from '../../../../lib/wire/codec.ts'
import type { AuctionId } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'
import type { ApplyContext, Reply } from '../../core/domain.ts'
import { refuse, refuseMissing } from '../../core/refuse.ts'
import { requested, resent } from '../../core/requested.ts'
import { refuseOtherMultiplier, refuseUnseen } from './binding.ts'
import { type BuyNow, seen } from './commands.ts'
import { sell } from './lifecycle.ts'
import { acceptedReply, recordBid, refuseUnlessBiddable } from './place-bid.ts'
import { buyNowRequest } from './requests.ts'
import { refuseBeyondLimit } from './sales/bidder-checks.ts'
import { notingOwnBid } from './sales/joining.ts'
import { sendAsParty } from './sales/party.ts'
import { isRoomOnly } from './sales/sections/terms.ts'
import { refuseBid } from './visibility.ts'

export const buyNowCommand = declareCommand('buy_now', 66, {
  ...requested,
  auctionId: id<AuctionId>(),
  ...resent,
  seen,
}).as({
  request: buyNowRequest,
  run: notingOwnBid(buyNow),
})

export function buyNow(context: ApplyContext, sent: BuyNow): Reply {
  const command = sendAsParty(context.state, sent)
  const auction = context.state.auctions.get(command.auctionId)
  if (auction === undefined) return refuseMissing(context.state, command.auctionId)
  if (isRoomOnly(context.state, auction)) return refuse('room_only')
  const refusal =
    refuseUnseen(context.state, auction, command.seen) ??
    refuseUnlessBiddable(context, auction, command.subject) ??
    refuseOtherMultiplier(auction.terms, command.seen?.multiplier)
  if (refusal !== undefined) return refusal
  const price = auction.terms.buyNow
  if (price === undefined || !auction.format.offersBuyNow(auction))
    return refuseBid('buy_now_gone', auction, context.atMs)
  if (
    auction.bidderOf(command.subject) === undefined &&
    auction.bidders.length >= context.state.limits.biddersMax
  )
    return refuse('limit_exceeded')

  const beyond = refuseBeyondLimit(context.state, auction, command.subject, price)
  if (beyond !== undefined) return beyond

  const outcome = { amount: price, kind: 'exact', leads: true, price, maxBid: price } as const
  const placed = recordBid(context, auction, command, outcome)
  sell(context, auction, { winner: placed.bidder, price }, true)
  return acceptedReply(auction, placed)
}
