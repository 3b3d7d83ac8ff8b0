/**
 * Cuts a maximum that its bidder's spending limit no longer covers.
 *
 * A bidder's own bids never add up to more than the limit. But staff bid and sell for a paddle at public prices, and can lower
 * its limit. So a maximum is measured again when its paddle wins a lot, and whenever it is about to be used.
 *
 * Invariant: a cut depends on no other hidden amount, and publishes nothing while the lot runs.
 * Source: docs/internals/spec.md PADDLE12, ADVANCE7.
 */
import { type Amount, rungAtOrBelow } from '../../../../../protocol/money.ts'
import type { ApplyContext, DomainState } from '../../../core/domain.ts'
import { keys } from '../../../core/keys.ts'
import type { Auction, Bidder } from '../auction.ts'
import { hasBid } from '../last-bid.ts'
import type { Lowering } from '../lot-state.ts'
import { notify } from '../publish.ts'
import { setMaximum } from '../set-maximum.ts'
import { capToLimit } from './bidder-checks.ts'
import { listPartyIds } from './party.ts'
import type { Paddle } from './sales.ts'

/** The amount to which the leader's maximum has to be cut, or `undefined` if it can stay. */
function findLeaderCap(state: DomainState, auction: Auction): Amount | undefined {
  const { highBidder: leader, price = 0, terms } = auction
  if (leader === undefined || leader.maxBid === price) return undefined

  const allowed = capToLimit(state, auction, leader.id, leader.maxBid)
  if (allowed >= leader.maxBid) return undefined

  const isRounded = terms.bidsOnLadder && allowed > price
  return Math.max(price, isRounded ? rungAtOrBelow(terms.increments, allowed) : allowed)
}

/** Cuts the leader's maximum to what their limit leaves, but not below the price. */
export function capLeader(context: ApplyContext, auction: Auction): void {
  const amount = findLeaderCap(context.state, auction)
  if (amount === undefined) return

  const leader = auction.highBidder as Bidder
  setMaximum(context.state, leader, amount)
  noteCut(context, leader)
}

/** Call when a paddle has won a lot. */
export function capAfterWin(context: ApplyContext, paddle: Paddle | undefined): void {
  if (paddle === undefined || !context.state.group.has('counted_book')) return

  const led = paddle.party.flatMap(({ bidderId, claims }) =>
    [...claims.keys()].filter((lot) => !lot.hasEnded && lot.highBidder?.id === bidderId),
  )
  // A restored replica has the claims in another order.
  for (const lot of led.sort((one, other) => one.ordinal - other.ordinal)) capLeader(context, lot)
}

/**
 * Call before a rival's bid or a lower reserve moves the price to `nextPrice`. Returns whether the leader's maximum was cut, in
 * which case the price must be worked out again. A maximum stays while the price is within the limit, because the leader may yet
 * lose their other lots.
 */
export function capBeforeRise(context: ApplyContext, auction: Auction, nextPrice: Amount): boolean {
  const { state } = context
  if (auction.lot === undefined || !state.group.has('counted_book')) return false

  const amount = findLeaderCap(state, auction)
  if (amount === undefined || nextPrice <= amount) return false

  capLeader(context, auction)
  return true
}

/** Call before the sealed bids on a lot are opened. */
export function capSealedBids(context: ApplyContext, auction: Auction): void {
  const { state } = context
  if (auction.lot === undefined || !state.group.has('counted_book')) return

  for (const bidder of auction.bidders.filter(hasBid)) {
    const allowed = Math.max(0, capToLimit(state, auction, bidder.id, bidder.maxBid))
    if (allowed === bidder.maxBid) continue
    setMaximum(state, bidder, allowed)
    noteCut(context, bidder)
  }
}

/** Records that the limit has cut the bidder's maximum to what it is now, and tells the bidder. */
function noteCut(context: ApplyContext, bidder: Bidder): void {
  const { state } = context
  const { auction, maxBid: amount, onLot } = bidder
  const capped: Lowering = { afterSeq: auction.seq, amount }
  if (!state.group.has('counted_book')) {
    bidder.onLot = { ...onLot, capped }
    return
  }

  const earlierCaps = listCaps(bidder).filter(({ afterSeq }) => afterSeq < auction.seq)
  bidder.onLot = { ...onLot, capped, ...(earlierCaps.length > 0 && { earlierCaps }) }

  // An event would not do, because the ledger's size is public.
  for (const id of listPartyIds(state, auction, bidder.id)) state.changes.keys.add(keys.cutsOf(id))
  notify(context, 'MAXIMUM_CUT', auction, bidder.id)
}

/** The cuts that the limit has made to a bidder's maximum on a lot, oldest first. */
export function listCaps({ onLot }: Bidder): Lowering[] {
  return onLot?.capped === undefined ? [] : [...(onLot.earlierCaps ?? []), onLot.capped]
}
