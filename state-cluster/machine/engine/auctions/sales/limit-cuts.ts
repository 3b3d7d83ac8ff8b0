/**
 * Cuts a maximum that its bidder's spending limit no longer covers, and restores it when the limit covers it again.
 *
 * A bidder's own bids never add up to more than the limit. But staff bid and sell for a paddle at public prices, and can lower
 * its limit. So a maximum is measured again when its paddle wins a lot, and whenever it is about to be used.
 *
 * Invariant: a cut depends on no other hidden amount, and neither a cut nor its end changes a price or the number of events.
 * Source: docs/internals/spec.md PADDLE12, ADVANCE7.
 */
import { computeBidWithin } from '../../../../../protocol/auctions/multiplier.ts'
import { type Amount, rungAtOrBelow } from '../../../../../protocol/money.ts'
import type { ApplyContext, DomainState } from '../../../core/domain.ts'
import { keys } from '../../../core/keys.ts'
import type { Auction, Bidder } from '../auction.ts'
import { hasBid, isCapped } from '../last-bid.ts'
import type { LimitChange } from '../lot-state.ts'
import { notify } from '../publish.ts'
import { restoreMaximum, setMaximum } from '../set-maximum.ts'
import { listAffectedPaddles } from './affected-paddles.ts'
import { capToLimit, limitOf, publicExposureOf } from './bidder-checks.ts'
import { listPartyIds } from './party.ts'
import type { Paddle } from './sales.ts'

/** A lead on the lot that is being called may pass in seconds, so it takes nothing from other lots until the hammer. */
const isBeingCalled = ({ status, terms }: Auction): boolean => terms.isLive === true && status === 'open'

/** The part of `wanted` that the bidder's limit covers. It is negative if the paddle is already beyond its limit. */
function findCovered(state: DomainState, { auction, id }: Bidder, wanted: Amount): Amount {
  const allowed = capToLimit(state, auction, id, wanted)
  if (allowed === wanted || !state.group.has('counted_book')) return allowed

  const paddle = state.sales.ofLot(auction)?.paddleOf(id) as Paddle
  const owed = publicExposureOf(paddle, auction, isBeingCalled)
  return Math.min(wanted, computeBidWithin(auction.terms, limitOf(paddle) - owed))
}

/** The maximum that the leader would have without their limit. A cut is final once their bid has changed in any other way. */
function findUncut({ maxBid, maxSeq, onLot }: Bidder): Amount {
  const cut = onLot?.cut
  return cut?.amount === maxBid && cut.maxSeq === maxSeq ? cut.from : maxBid
}

/** The maximum that the leader's limit allows now. */
function measureLeader(state: DomainState, leader: Bidder): Amount {
  const { price = 0, terms } = leader.auction
  const uncut = findUncut(leader)
  if (uncut === price) return price

  const covered = findCovered(state, leader, uncut)
  if (covered >= uncut) return uncut

  const isRounded = terms.bidsOnLadder && covered > price
  return Math.max(price, isRounded ? rungAtOrBelow(terms.increments, covered) : covered)
}

/** Sets the leader's maximum to what their limit allows, but not below the price. */
export function capLeader(context: ApplyContext, auction: Auction): void {
  const { highBidder: leader } = auction
  if (leader === undefined) return

  const amount = measureLeader(context.state, leader)
  if (context.state.group.has('counted_book')) {
    noteMeasured(context.state, leader)
    changeMaximum(context, leader, amount)
  } else if (amount < leader.maxBid) {
    setMaximum(context.state, leader, amount)
    leader.onLot = { ...leader.onLot, capped: { afterSeq: auction.seq, amount } }
  }
}

/** Call when a paddle has won a lot. */
export function capAfterWin(context: ApplyContext, paddle: Paddle | undefined): void {
  if (paddle === undefined || !context.state.group.has('counted_book')) return

  for (const lot of sortLots(listLedLots(paddle))) capLeader(context, lot)
}

/**
 * Call before a rival's bid or a lower reserve moves the price to `nextPrice`. Returns whether the leader's maximum has changed,
 * in which case the price must be worked out again. A maximum stays while the price is within the limit, because the leader may
 * yet lose their other lots.
 */
export function capBeforeRise(context: ApplyContext, auction: Auction, nextPrice: Amount): boolean {
  const { state } = context
  const { highBidder: leader, lot } = auction
  if (lot === undefined || leader === undefined || !state.group.has('counted_book')) return false
  noteMeasured(state, leader)

  // An earlier command of this entry may have removed the cause of a cut.
  const amount = measureLeader(state, leader)
  return (amount > leader.maxBid || nextPrice > amount) && changeMaximum(context, leader, amount)
}

/** Call at the end of every entry. Restores the cut maximums of each paddle whose limit may leave more than before. */
export function restoreCutMaximums(context: ApplyContext): void {
  const { state } = context
  if (!state.sales.mayHaveCuts) return

  const withCuts = listAffectedPaddles(state).filter(({ party }) =>
    party.some(({ mayHaveCut }) => mayHaveCut),
  )

  for (const lot of sortLots(withCuts.flatMap(listLedLots))) {
    const leader = lot.highBidder as Bidder
    if (findUncut(leader) === leader.maxBid) continue

    const amount = measureLeader(state, leader)
    if (amount > leader.maxBid) changeMaximum(context, leader, amount)
  }
}

/** Call before the sealed bids on a lot are opened. */
export function capSealedBids(context: ApplyContext, auction: Auction): void {
  const { state } = context
  if (auction.lot === undefined || !state.group.has('counted_book')) return

  for (const bidder of auction.bidders.filter(hasBid)) {
    const covered = Math.max(0, findCovered(state, bidder, bidder.maxBid))
    if (covered === bidder.maxBid) continue
    setMaximum(state, bidder, covered)
    noteCappedBid(context, bidder)
  }
}

/** Call when a sealed, absentee or written bid has counted for less than its amount. The ledger gets it only as it counted. */
export function noteCappedBid(context: ApplyContext, bidder: Bidder): void {
  if (!context.state.group.has('counted_book')) return

  bidder.onLot = { ...bidder.onLot, cappedBid: bidder.maxBid }
  context.state.changes.touch(bidder)
  tellBidder(context, bidder)
}

function listLedLots({ party }: Paddle): Auction[] {
  return party.flatMap(({ bidderId, claims }) =>
    [...claims.keys()].filter((lot) => !lot.hasEnded && lot.highBidder?.id === bidderId),
  )
}

/** A restored replica has the claims in another order. */
function sortLots(lots: readonly Auction[]): Auction[] {
  return [...new Set(lots)].sort((one, other) => one.ordinal - other.ordinal)
}

/** Gives a leader who has a limit a list of changes, even if it stays empty, so that the list's existence is no secret. */
function noteMeasured({ changes, sales }: DomainState, leader: Bidder): void {
  const paddle = sales.ofLot(leader.auction)?.paddleOf(leader.id)
  const hasLimit = paddle !== undefined && limitOf(paddle) < Number.MAX_SAFE_INTEGER
  if (!hasLimit || leader.onLot?.limitChanges !== undefined) return

  leader.onLot = { ...leader.onLot, limitChanges: [] }
  changes.touchQuietly(leader)
}

/** Cuts or restores the leader's maximum, and tells them. Returns whether it has changed. */
function changeMaximum(context: ApplyContext, leader: Bidder, amount: Amount): boolean {
  const { maxBid, maxSeq } = leader
  if (amount === maxBid || (amount > maxBid && wouldMeetReserve(leader, amount))) return false

  const from = findUncut(leader)
  const { cut: _, ...onLot } = leader.onLot ?? {}
  leader.onLot = {
    ...onLot,
    limitChanges: addChange(leader, amount),
    ...(amount < from && { cut: { from, amount, maxSeq } }),
  }

  if (amount < maxBid) setMaximum(context.state, leader, amount)
  else restoreMaximum(context.state, leader, amount)
  tellBidder(context, leader)
  return true
}

/** The reserve may have been lowered since the cut. Meeting it moves the price, which takes a new bid. */
function wouldMeetReserve({ auction, hasBidInFull, id, offers, order }: Bidder, maxBid: Amount): boolean {
  const { bidders, clock, format, price, terms } = auction
  const highBidder = { id, maxBid, order, offers, hasBidInFull }
  return (format.priceWithReserve?.({ terms, bidders, clock, price, highBidder }) ?? price) !== price
}

/** The leader's changes, with one to `next`. All changes after the same public event share one entry. */
function addChange({ auction, maxBid, onLot }: Bidder, next: Amount): LimitChange[] {
  const { seq: afterSeq } = auction
  const changes = onLot?.limitChanges ?? []
  const earlier = changes.filter((change) => change.afterSeq < afterSeq)

  const amount = Math.min(changes[earlier.length]?.amount ?? maxBid, maxBid, next)
  return [...earlier, { afterSeq, amount, ...(next > amount && { restoredTo: next }) }]
}

function tellBidder(context: ApplyContext, bidder: Bidder): void {
  const { state } = context
  const { auction } = bidder

  // An event would not do, because the ledger's size is public.
  for (const id of listPartyIds(state, auction, bidder.id)) state.changes.keys.add(keys.cutsOf(id))
  notify(context, isCapped(bidder) ? 'MAXIMUM_CUT' : 'MAXIMUM_RESTORED', auction, bidder.id)
}
