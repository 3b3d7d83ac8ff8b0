/**
 * lower_maximum: the leader corrects a maximum that was too high.
 *
 * Input: bidder, auction, the new maximum. Replies, in the order of the checks: amount_invalid · auction_not_found ·
 * own_auction · auction_not_open or auction_closed · not_admitted · bid_binding (`field` says why) · no_bid (not the leader) ·
 * bid_too_low (below the price) · bid_too_high (not below the maximum) · bid.
 * Events: maximum_lowered in the dossier; an audit event without amounts. Outbox entries: none.
 *
 * Invariant: the auction's public view and its `seq` stay as they are.
 * Source: docs/internals/spec.md LOWER1 to LOWER3.
 */

import { id, number } from '../../../../../lib/wire/codec.ts'
import { findLoweringEnd } from '../../../../../protocol/auctions/lowering.ts'
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import { isAmount, rungAtOrBelow } from '../../../../../protocol/money.ts'
import { declareCommand } from '../../../core/command.ts'
import type { ApplyContext, Rejected } from '../../../core/domain.ts'
import { refuse, refuseMissing } from '../../../core/refuse.ts'
import { requested, resent } from '../../../core/requested.ts'
import { publishAct } from '../../house/acts.ts'
import { type Auction, aliasOf } from '../auction.ts'
import { refuseUnlessTakesMaximum } from '../place-bid.ts'
import { bidderOf, isRemoved, ofBidder } from '../requests.ts'
import { findOwnRow, hasPartyLowered } from '../sales/party.ts'
import { cutMaximum } from '../withdraw-bid.ts'

export const lowerMaximumCommand = declareCommand('lower_maximum', 404, {
  ...requested,
  auctionId: id<AuctionId>(),
  amount: number,
  ...resent,
}).as({
  request: {
    ...ofBidder,
    content: ({ amount, auctionId }) => [auctionId, amount],
    wasNeverAccepted: (state, command) =>
      bidderOf(state, command) === undefined && !isRemoved(state, command),
  },
  run(context, { amount: typed, auctionId, requestId, subject, type }) {
    const { atMs, state } = context
    if (!isAmount(typed)) return refuse('amount_invalid')
    const auction = state.auctions.get(auctionId)
    if (auction === undefined) return refuseMissing(state, auctionId)

    const refusal =
      refuseUnlessTakesMaximum(context, auction, subject) ?? refuseIfFinal(context, auction, subject)
    if (refusal !== undefined) return refusal

    // The lead comes before the amount, so that a rival learns nothing about the maximum.
    const { highBidder, price = 0, seq: afterSeq, terms } = auction
    const bidder = findOwnRow(state, auction, subject)
    if (bidder === undefined || bidder !== highBidder) return refuse('no_bid')
    if (typed < price) return refuse('bid_too_low')
    if (typed >= bidder.maxBid) return refuse('bid_too_high')

    const amount = terms.bidsOnLadder ? Math.max(price, rungAtOrBelow(terms.increments, typed)) : typed
    bidder.lowered = { afterSeq, amount }
    context.publish({
      type: 'maximum_lowered',
      auctionId,
      atMs,
      bidder: aliasOf(bidder),
      afterSeq,
      bidderId: bidder.id,
      amount,
    })
    publishAct(context, {
      act: type,
      object: auctionId,
      actor: subject,
      role: 'bidder',
      request: requestId,
      person: subject,
    })
    return cutMaximum(context, bidder, amount)
  },
})

function refuseIfFinal(
  { atMs, state }: ApplyContext,
  auction: Auction,
  subject: SubjectId,
): Rejected | undefined {
  const { closesAtMs: closesAt, extensions, format, terms } = auction
  const refuseFor = (field: string): Rejected => ({ ok: false, code: 'bid_binding', field })

  const isAllowed = state.sales.ofLot(auction)?.terms.allowsLowerMaximum === true
  const isBeingCalled = terms.isLive === true && auction.status !== 'scheduled'
  if (!isAllowed || format.name !== 'english' || isBeingCalled) return refuseFor('allowsLowerMaximum')
  if (hasPartyLowered(state, auction, subject)) return refuseFor('hasLowered')
  if (atMs >= findLoweringEnd({ closesAt, extensions, softClose: terms.softClose }))
    return refuseFor('softClose')
  return undefined
}
