/**
 * Absentee bids: maximums that bidders leave on a lot before it opens.
 *
 * A bidder has at most one per lot. It is stored in the bidder's row with its arrival order, is hidden from
 * everybody else, and counts towards the bidder's limit. opening-bids.ts turns them all into bids when the
 * lot opens.
 *
 * Source: docs/internals/spec.md ABSENT1, ABSENT2.
 */

import type { RequestId } from '../../../../../protocol/ids.ts'
import type { ApplyContext, DomainState, Reply } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import { type Auction, Bidder } from '../auction.ts'
import { currentVersions } from '../binding.ts'
import type { PlaceBid } from '../commands.ts'
import { replyTo } from '../sealed-bids.ts'
import { refuseBid } from '../visibility.ts'
import { noteClaims, refuseBeyondLimit, refuseStranger } from './bidder-checks.ts'
import { showsAdvanceBids } from './live/advance-bids.ts'

/** Whether bidders may leave a secret maximum: it is an English lot that will open, and does not show its bids before. */
export function takesAbsenteeBids(state: DomainState, auction: Auction): boolean {
  const { format, lot, status } = auction
  if (status !== 'scheduled' || lot === undefined) return false
  return !format.isSealed && format.schedule === undefined && !showsAdvanceBids(state, auction)
}

/** The request id that an absentee bid has in the history. `alias`: the number in its bidder's alias. */
export const absenteeRequestId = (alias: number): RequestId => `absentee-${alias}` as RequestId

/** Refused: own_auction · not_admitted · bid_too_low · limit_exceeded · over_limit, checked in this order. */
export function leaveBid(
  context: ApplyContext,
  auction: Auction,
  { amount, subject }: Pick<PlaceBid, 'amount' | 'subject'>,
): Reply {
  const { state } = context
  const { bidders, lot, terms } = auction
  if (terms.sellerId === subject) return refuse('own_auction')
  const stranger = refuseStranger(state, auction, subject)
  if (stranger !== undefined) return stranger
  if (amount < terms.openingBid) return refuseBid('bid_too_low', auction, context.atMs)
  const known = auction.bidderOf(subject)
  if (known === undefined && bidders.length >= state.limits.absenteeBidsMax) return refuse('limit_exceeded')
  const beyond = refuseBeyondLimit(state, auction, subject, amount)
  if (beyond !== undefined) return beyond
  const id = state.interned.text(subject)
  const bidder = known ?? new Bidder(auction, { id, alias: bidders.length + 1, maxBid: amount, maxSeq: 0 })
  if (known === undefined) state.auctions.addBidder(auction, bidder)
  const left = (lot?.left ?? 0) + 1
  // Replacing a bid counts as a retraction, because the row no longer shows the earlier request.
  const retractions = (lot?.retractions ?? 0) + (known === undefined ? 0 : 1)
  auction.lot = { ...lot, retractions, left }
  const keepsItsTime = bidder.order > 0 && bidder.maxBid === amount && state.group.has('first_run_fixes')
  bidder.maxBid = amount
  bidder.binding = currentVersions(state, auction)
  if (!keepsItsTime) bidder.order = left
  state.buyers.noteBid(bidder.id)
  return changed(context, bidder)
}

/** Refused: no_bid. */
export function withdrawAbsenteeBid(context: ApplyContext, auction: Auction, bidder?: Bidder): Reply {
  if (bidder === undefined || bidder.order === 0) return refuse('no_bid')
  const { lot } = auction
  auction.lot = { ...lot, retractions: (lot?.retractions ?? 0) + 1 }
  bidder.maxBid = 0
  bidder.order = 0
  return changed(context, bidder)
}

function changed({ state }: ApplyContext, bidder: Bidder): Reply {
  noteClaims(state, bidder.auction, bidder)
  state.changes.touchQuietly(bidder.auction)
  state.changes.touch(bidder)
  return replyTo(bidder)
}
