/**
 * withdraw_bid: withdraws a sealed bid before the close, or an absentee bid before its lot opens. After a correction, the
 * leader may also withdraw the part of its maximum that is beyond the price.
 *
 * Input: bidder, auction, and a price where it has several bids. Replies: bid · auction_not_found · own_auction · auction_not_open or auction_closed ·
 * bid_binding (others have seen the bid, or its rank) · no_bid, checked in this order. Events and outbox entries: none.
 *
 * Invariant: a bid is binding once others have seen it, or once its bidder has learned a rank from it.
 * Source: docs/internals/spec.md SEALED3, RANK2, PROOF4.
 */

import { added, id, number } from '../../../../lib/wire/codec.ts'
import type { AuctionId } from '../../../../protocol/ids.ts'
import type { Amount } from '../../../../protocol/money.ts'
import { declareCommand } from '../../core/command.ts'
import type { ApplyContext, DomainState, Reply } from '../../core/domain.ts'
import { refuse, refuseMissing } from '../../core/refuse.ts'
import { requested, resent } from '../../core/requested.ts'
import type { Bidder } from './auction.ts'
import { findCorrected } from './binding.ts'
import { isPastClose } from './lifecycle.ts'
import { acceptedReply, refuseUnlessTakesMaximum } from './place-bid.ts'
import { askingBidAt } from './price-clock.ts'
import { withdrawBidRequest } from './requests.ts'
import { takesAbsenteeBids, withdrawAbsenteeBid } from './sales/absentee-bids.ts'
import { dropBookEntry, findRunningAmount, hasWaitingBook } from './sales/live/book-entries.ts'
import { findOwnRow, findWrittenRow } from './sales/party.ts'
import { takeBack } from './sealed-bids.ts'
import { setMaximum } from './set-maximum.ts'

export const withdrawBidCommand = declareCommand('withdraw_bid', 72, {
  ...requested,
  auctionId: id<AuctionId>(),
  ...resent,
  /** Withdraws only the bid at this price. If absent, all of the bidder's bids are withdrawn. */
  amount: added(number),
}).as({
  request: withdrawBidRequest,
  run(context, { amount, auctionId, subject }) {
    const auction = context.state.auctions.get(auctionId)
    if (auction === undefined) return refuseMissing(context.state, auctionId)
    const bidder = findOwnRow(context.state, auction, subject)
    if (takesAbsenteeBids(context.state, auction)) return withdrawAbsenteeBid(context, auction, bidder)
    // Neither a pause nor the loss of a paddle takes away the right that a correction gives.
    const isReleased =
      bidder !== undefined &&
      findCorrected(context.state, bidder)?.mayWithdraw === true &&
      !isPastClose(auction, context.atMs)
    if (isReleased && !auction.format.isSealed)
      return amount === undefined || amount === bidder.maxBid
        ? withdrawMaximum(context, bidder)
        : refuse('no_bid')
    const refusal = isReleased ? undefined : refuseUnlessTakesMaximum(context, auction, subject)
    if (refusal !== undefined) return refusal
    if (!auction.format.isSealed || auction.format.ranking !== undefined) return refuse('bid_binding')
    return (bidder && takeBack(context, bidder, amount)) ?? refuse('no_bid')
  },
})

function withdrawMaximum(context: ApplyContext, bidder: Bidder): Reply {
  const { price, seq } = bidder.auction
  bidder.withdrawals = [...(bidder.withdrawals ?? []), seq]
  return cutMaximum(context, bidder, price as Amount)
}

/**
 * Takes a written bid off the book, or the clerk would be asked to place it again. It goes whatever its amount, so that the
 * book says nothing about the new maximum. A bid that waits for the call is no part of the maximum, and stays.
 */
function dropWrittenBid(state: DomainState, { auction, id }: Bidder): void {
  const row = findWrittenRow(state, auction, id)
  if (row?.onLot?.written?.kind !== 'written') return
  if (hasWaitingBook(state, auction) && findRunningAmount(state, row) === undefined) return

  dropBookEntry(state, row)
  state.changes.touchQuietly(auction)
}

/** Cuts the leader's maximum at their own wish, and replies to them. */
export function cutMaximum({ atMs, state }: ApplyContext, bidder: Bidder, maxBid: Amount): Reply {
  const { auction } = bidder
  const price = auction.price as Amount
  setMaximum(state, bidder, maxBid)
  if (state.group.has('advance_bids')) dropWrittenBid(state, bidder)
  return acceptedReply(auction, { bidder, seq: bidder.maxSeq, price, askingBid: askingBidAt(auction, atMs) })
}
