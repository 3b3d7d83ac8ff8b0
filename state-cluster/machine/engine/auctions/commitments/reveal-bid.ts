/**
 * reveal_bid: discloses the amount and the nonce of a commitment, after bidding has closed.
 *
 * Input: bidder, auction, amount, nonce. Replies: bid · amount_invalid · auction_not_found · no_commitments ·
 * reveal_late (ended, or past the end of the phase) · reveal_early (bids are not closed) · auction_not_open (paused) · no_bid · reveal_mismatch ·
 * bid_too_low, checked in this order. Events and outbox entries: none.
 *
 * Invariant: an amount counts only if it matches what the bidder committed to before the close.
 * Source: docs/internals/spec.md COMMIT4.
 */

import { id, number, text } from '../../../../../lib/wire/codec.ts'
import { commitmentOf, isNonce } from '../../../../../protocol/auctions/commitments.ts'
import type { AuctionId } from '../../../../../protocol/ids.ts'
import { isAmount } from '../../../../../protocol/money.ts'
import { declareCommand } from '../../../core/command.ts'
import type { ApplyContext, Rejected } from '../../../core/domain.ts'
import { refuse, refuseByTime, refuseMissing } from '../../../core/refuse.ts'
import { requested, resent } from '../../../core/requested.ts'
import type { Auction } from '../auction.ts'
import { isPastClose } from '../lifecycle.ts'
import { bidderOf, isRemoved, ofBidder } from '../requests.ts'
import { replyTo } from '../sealed-bids.ts'
import { refuseBid } from '../visibility.ts'
import { revealForMsOf } from './terms.ts'

export const revealBidCommand = declareCommand('reveal_bid', 129, {
  ...requested,
  auctionId: id<AuctionId>(),
  amount: number,
  nonce: text(64),
  ...resent,
}).as({
  request: {
    ...ofBidder,
    content: ({ amount, auctionId, nonce }) => [auctionId, amount, nonce],
    wasNeverAccepted(state, command) {
      const bidder = bidderOf(state, command)
      // Revealing a bid clears its commitment.
      return (bidder === undefined || bidder.commitment !== undefined) && !isRemoved(state, command)
    },
  },
  run(context, command) {
    const { amount, auctionId, nonce, subject } = command
    const { auctions, changes } = context.state
    if (!isAmount(amount)) return refuse('amount_invalid')
    const auction = auctions.get(auctionId)
    if (auction === undefined) return refuseMissing(context.state, auctionId)
    if (revealForMsOf(auction) === undefined) return refuse('no_commitments')
    const refusal = refuseUnlessRevealing(context, auction)
    if (refusal !== undefined) return refusal
    const bidder = auction.bidderOf(subject)
    if (bidder === undefined || bidder.order === 0) return refuse('no_bid')
    const { commitment } = bidder
    const isBound =
      commitment === undefined
        ? // It is revealed already, and says so again.
          amount === bidder.maxBid
        : isNonce(nonce) && commitment === commitmentOf({ auctionId, bidder: subject, amount, nonce })
    if (!isBound) return refuse('reveal_mismatch')
    if (amount < auction.terms.openingBid) return refuseBid('bid_too_low', auction, context.atMs)
    bidder.maxBid = amount
    bidder.maxSeq = auction.seq
    bidder.commitment = undefined
    changes.touch(bidder)
    return replyTo(bidder)
  },
})

function refuseUnlessRevealing({ atMs }: ApplyContext, auction: Auction): Rejected | undefined {
  if (!auction.isRevealing) return refuseByTime(auction.hasEnded ? 'reveal_late' : 'reveal_early', auction)
  if (auction.hasEnded || isPastClose(auction, atMs)) return refuseByTime('reveal_late', auction)
  return auction.status === 'open' ? undefined : refuseByTime('auction_not_open', auction)
}
