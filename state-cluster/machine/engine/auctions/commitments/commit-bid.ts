/**
 * commit_bid: places a sealed bid as a hash, so that the server does not learn its amount.
 *
 * Input: bidder, auction, commitment. Replies: bid · terms_invalid (no commitment) · auction_not_found · state_changed · own_auction ·
 * auction_not_open or auction_closed · no_commitments · limit_exceeded, checked in this order. Events and outbox entries: none.
 * A new commitment replaces the bidder's previous one.
 *
 * Invariant: the state has no amount until the bidder reveals it.
 * Source: docs/internals/spec.md COMMIT1.
 */

import { id, text } from '../../../../../lib/wire/codec.ts'
import { isCommitment } from '../../../../../protocol/auctions/commitments.ts'
import type { AuctionId } from '../../../../../protocol/ids.ts'
import { declareCommand } from '../../../core/command.ts'
import { refuse, refuseMissing } from '../../../core/refuse.ts'
import { requested, resent } from '../../../core/requested.ts'
import { refuseUnseen } from '../binding.ts'
import { seen } from '../commands.ts'
import { refuseUnlessBiddable } from '../place-bid.ts'
import { bidderOf, isRemoved, ofBidder } from '../requests.ts'
import { keepSealed } from '../sealed-bids.ts'
import { revealForMsOf } from './terms.ts'

export const commitBidCommand = declareCommand('commit_bid', 128, {
  ...requested,
  auctionId: id<AuctionId>(),
  /** SHA-256 in hexadecimal digits (protocol/auctions/commitments.ts). */
  commitment: text(64),
  ...resent,
  seen,
}).as({
  request: {
    ...ofBidder,
    content: ({ auctionId, commitment }) => [auctionId, commitment],
    wasNeverAccepted: (state, command) =>
      bidderOf(state, command) === undefined && !isRemoved(state, command),
  },
  run(context, command) {
    const { auctionId, commitment, subject } = command
    const { auctions, limits } = context.state
    if (!isCommitment(commitment)) return refuse('terms_invalid')
    const auction = auctions.get(auctionId)
    if (auction === undefined) return refuseMissing(context.state, auctionId)
    const refusal =
      refuseUnseen(context.state, auction, command.seen) ?? refuseUnlessBiddable(context, auction, subject)
    if (refusal !== undefined) return refusal
    if (revealForMsOf(auction) === undefined) return refuse('no_commitments')
    const isNew = auction.bidderOf(subject) === undefined
    if (isNew && auction.bidders.length >= limits.biddersMax) return refuse('limit_exceeded')
    return keepSealed(context, auction, { subject }, { maxBid: 0, commitment })
  },
})
