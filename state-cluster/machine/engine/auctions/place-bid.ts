/**
 * place_bid: a bid on an open auction, or an advance bid on a live lot, decided by its format.
 *
 * Input: bidder, auction, amount, kind.
 * Replies, in the order of the checks: amount_invalid · auction_not_found · state_changed · multiplier_mismatch ·
 * room_only · would_lower · own_auction · auction_not_open or auction_closed · not_admitted · commitment_needed ·
 * quantity_invalid · bid_binding · already_leading or bid_too_low · limit_exceeded · over_limit · bid.
 * Events: bid_placed; private outbid to the bidder who lost the lead, or whose bid did not take it; then
 * auction_extended by soft close, or the events of a close if the bid ends the auction.
 * Outbox entries: NEW_BID, OUTBID, MAXIMUM_CUT, MAXIMUM_RESTORED, and those of a close. A sealed bid produces no
 * events or outbox entries (sealed-bids.ts), except in a rank-only auction (ranks/keep-ranked.ts).
 *
 * state-cluster/replica/replica.ts applies a bid once it is committed. The format, such as
 * formats/proxy-bidding.ts, sets the price. The events then go to server/engine/ws/fan-out.ts, and the
 * notifications to machine/outbox.ts.
 *
 * Invariant: a bid at or after the deadline is never accepted, and one accepted public bid makes one bid_placed.
 * Source: docs/internals/spec.md BID1–BID13; docs/internals/design.md "What must never happen".
 */

import type { SubjectId } from '../../../../protocol/ids.ts'
import { type Amount, isAmount } from '../../../../protocol/money.ts'
import { fail } from '../../core/assert.ts'
import type { ApplyContext, Rejected, Reply } from '../../core/domain.ts'
import { refuse, refuseByTime, refuseMissing } from '../../core/refuse.ts'
import { type Auction, aliasOf, Bidder, isUnnamed } from './auction.ts'
import { type BidOrigin, bidOrigins, countsBetweenRungs } from './bid-origins.ts'
import { pickVersions } from './bid-versions.ts'
import { currentVersions, refuseOtherMultiplier, refuseUnseen } from './binding.ts'
import type { Arrival, BidKind, BuyNow, PlaceBid } from './commands.ts'
import { revealForMsOf } from './commitments/terms.ts'
import type { BidPlaced } from './events.ts'
import type { BidDecision, BidFacts } from './formats/format.ts'
import { beforeBid } from './last-bid.ts'
import { close, softClose } from './lifecycle.ts'
import type { LotState } from './lot-state.ts'
import { clockTimeOf } from './price-clock.ts'
import { notify, publishPrivate, stamp } from './publish.ts'
import { keepRanked } from './ranks/keep-ranked.ts'
import type { BidAccepted } from './replies.ts'
import { leaveBid, takesAbsenteeBids } from './sales/absentee-bids.ts'
import { noteClaims, refuseBeyondLimit, refuseStranger } from './sales/bidder-checks.ts'
import { capBeforeRise } from './sales/limit-cuts.ts'
import { takesAdvanceBids } from './sales/live/advance-bids.ts'
import { isUnnamedId, nameBidder } from './sales/live/names.ts'
import { notifyPassedBook } from './sales/live/passed-book.ts'
import { findParty, sendAsParty } from './sales/party.ts'
import { isRoomOnly } from './sales/sections/terms.ts'
import { keepSealed } from './sealed-bids.ts'
import { isBeyond, refuseBid, standingIn, visibleBids, visibleReserve } from './visibility.ts'

type Acceptance = Extract<BidDecision, { isAccepted: true }>

/** Checks a bid, lets the auction's format decide it, and records it. Nothing is recorded before the last check. */
export function placeBid(
  context: ApplyContext,
  sent: PlaceBid,
  from: keyof typeof bidOrigins = 'bidder',
): Reply {
  const { state } = context
  const origin: BidOrigin = bidOrigins[from]
  const command = sendAsParty(state, sent)
  const { amount, kind, quantity, subject } = command
  if (!isAmount(amount)) return refuse('amount_invalid')

  const auction = state.auctions.get(command.auctionId)
  if (auction === undefined) return refuseMissing(state, command.auctionId)

  // These checks apply to absentee bids too, so they come first.
  const unseen =
    refuseUnseen(state, auction, command.seen) ??
    (auction.hasEnded ? undefined : refuseOtherMultiplier(auction.terms, command.seen?.multiplier))
  if (unseen !== undefined) return unseen
  if (!origin.reachesRoom && isRoomOnly(state, auction)) return refuse('room_only')
  if (command.mustNotLower && wouldLower(auction, command)) return refuse('would_lower')

  // An absentee bid waits for its lot to open, so it branches off before the check that the lot is open.
  const mayWait = kind === 'max' && origin.mayWait && (quantity ?? 1) === 1
  if (mayWait && takesAbsenteeBids(state, auction)) return leaveBid(context, auction, command)

  // Admission comes before the amount, so that a bidder who may not bid learns nothing from the refusal.
  // For a bid without a paddle, the caller has checked that the lot is open.
  const isCalled = origin.isCalled(auction.terms.isLive === true, kind)
  const hasNoPaddle = isCalled && isUnnamedId(subject)
  const refuseBidder = kind === 'max' ? refuseUnlessTakesMaximum : refuseUnlessBiddable
  const refusal = hasNoPaddle ? undefined : refuseBidder(context, auction, subject)
  if (refusal !== undefined) return refusal

  return decideBid(context, auction, command, origin, isCalled)
}

/** Decides a bid whose bidder may bid on the auction now. */
function decideBid(
  context: ApplyContext,
  auction: Auction,
  command: PlaceBid,
  origin: BidOrigin,
  isCalled: boolean,
): Reply {
  const { amount, kind, quantity, subject } = command
  const { format } = auction
  if (revealForMsOf(auction) !== undefined) return refuse('commitment_needed')
  // A quantity of 1 is valid in every format.
  if (quantity !== undefined && quantity !== 1 && format.hasUnits !== true) return refuse('quantity_invalid')

  // A sealed format treats a bidder who has no standing bid as a new bidder.
  const known = auction.bidderOf(subject)
  const bidder = format.isSealed && known?.order === 0 ? undefined : known

  // This check comes before the format's decision, which would reveal something about the hidden amount.
  if (origin.hiddenAmount === 'refused') {
    const hidden = refuseOverHiddenAmount(auction, bidder, context.atMs)
    if (hidden !== undefined) return hidden
  }

  const via = origin.via !== undefined && context.state.group.has('corrections') ? origin.via : undefined
  const isInFull = origin.isByStaff && countsBetweenRungs(context.state, auction, amount)
  const bid: BidFacts = {
    bidder,
    amount,
    kind,
    atMs: clockTimeOf(auction, context.atMs),
    quantity,
    isAbsentee: origin.opensLot,
    isCalled,
    isInFull,
    maySplit: isCalled && via !== undefined,
    isFromBook: origin.hiddenAmount === 'ignored',
  }
  const decision = format.decideBid(auction, bid)
  if (!decision.isAccepted) return refuseBid(decision.code, auction, context.atMs, decision.askingBid)

  // The limits come after the decision, because a paddle's limit counts the maximum that the format accepted.
  if (isFull(context, auction, known, amount)) return refuse('limit_exceeded')
  if (origin.limited !== 'nothing') {
    const counted = origin.limited === 'amount' ? amount : decision.maxBid
    const beyond = refuseBeyondLimit(context.state, auction, subject, counted, origin.via !== undefined)
    if (beyond !== undefined) return beyond
  }

  if (format.ranking !== undefined) return keepRanked(context, auction, command, decision)
  if (format.isSealed) return keepSealed(context, auction, command, decision)

  // The leader's maximum is measured last, so that a refused bid changes nothing.
  const hasChanged = bidder !== auction.highBidder && capBeforeRise(context, auction, decision.price)
  const final = hasChanged ? format.decideBid(auction, bid) : decision
  if (!final.isAccepted) fail("the leader's maximum refuses no rival", { id: auction.id })
  return acceptPublicBid(context, auction, command, origin, final, via, isInFull)
}

/** Records a bid that every watcher sees, notifies the bidders, and then extends or closes the auction. */
function acceptPublicBid(
  context: ApplyContext,
  auction: Auction,
  command: PlaceBid,
  origin: BidOrigin,
  { ends, leads, maxBid, price }: Acceptance,
  via: BidPlaced['via'],
  isInFull: boolean,
): BidAccepted {
  const { highBidder: leaderBefore, price: priceBefore } = auction

  // The fields are listed by name, because a spread would cost more than all the checks of a bid.
  const placed = recordBid(context, auction, command, {
    amount: command.amount,
    kind: command.kind,
    leads,
    price,
    maxBid,
    isAbsentee: origin.opensLot,
    isInFull,
    via,
  })
  if (auction.lot !== undefined) noteSource(context, auction, auction.lot, leads ? origin : undefined)

  if (!isUnnamed(placed.bidder)) notify(context, 'NEW_BID', auction, placed.bidder.id, placed.price)
  const outbid = leads ? leaderBefore : placed.bidder
  if (outbid !== undefined && outbid !== auction.highBidder && !isUnnamed(outbid)) {
    publishPrivate(context, 'outbid', outbid, placed.price, placed.askingBid)
    notify(context, 'OUTBID', auction, outbid.id, placed.price)
  }
  if (auction.status === 'scheduled') notifyPassedBook(context, auction, priceBefore, outbid)

  // The reply is built after the close, so that a bidder whose bid ends the auction gets the final standing.
  if (ends) close(context, auction)
  else softClose(context, auction, auction.highBidder !== leaderBefore || auction.price !== priceBefore)
  return acceptedReply(auction, placed)
}

/** Whether the bid would replace a stronger absentee or sealed bid of the same bidder. */
function wouldLower(auction: Auction, { amount, subject }: PlaceBid): boolean {
  const bidder = auction.bidderOf(subject)
  if (bidder === undefined || bidder.order === 0 || auction.hasEnded || auction.format.hasUnits) return false
  return isBeyond(auction, bidder.maxBid, amount)
}

/** Records where the leading bid came from. `origin` is absent if the new bid did not take the lead. */
function noteSource(
  { state }: ApplyContext,
  auction: Auction,
  lot: LotState,
  origin: BidOrigin | undefined,
): void {
  const via = origin?.via
  if (via === 'room' || via === 'telephone') {
    auction.lot = { ...lot, floorLeads: true, ...(via === 'telephone' && { source: via }) }
    return
  }

  const isForAbsent = via === 'book' || (origin?.opensLot === true && state.group.has('sale_day'))
  const source = isForAbsent ? 'absentee' : !origin && lot.last?.source
  if (source) auction.lot = { ...lot, source }
}

/**
 * Refuses a floor bid for a bidder that has a sealed bid on the lot, or leads it and may have a hidden maximum.
 * The refusal is the same at every amount; otherwise the staff could find the hidden amount by trial (CLERK3).
 */
function refuseOverHiddenAmount(
  auction: Auction,
  bidder: Bidder | undefined,
  atMs: number,
): Rejected | undefined {
  if (bidder === undefined) return undefined
  if (auction.format.isSealed) return refuse('bid_binding')

  const mayHaveMaximum = bidder === auction.highBidder && auction.lot?.floorLeads !== true
  return mayHaveMaximum ? refuseBid('already_leading', auction, atMs) : undefined
}

/** Whether a limit forbids another bidder, or another offer from this bidder at a new price. */
function isFull(
  { state }: ApplyContext,
  auction: Auction,
  known: Bidder | undefined,
  amount: Amount,
): boolean {
  const { biddersMax, offersMax, rankedBiddersMax, unitBiddersMax } = state.limits
  if (known !== undefined)
    return known.offers.length >= offersMax && !known.offers.some(({ price }) => price === amount)

  const { hasUnits, ranking } = auction.format
  if (hasUnits === true) return auction.bidders.length >= unitBiddersMax
  return auction.bidders.length >= (ranking === undefined ? biddersMax : rankedBiddersMax)
}

/** `undefined` when the subject may bid on the auction now. */
export function refuseUnlessBiddable(
  context: ApplyContext,
  auction: Auction,
  subject: SubjectId,
): Rejected | undefined {
  if (auction.terms.sellerId === subject) return refuse('own_auction')
  if (auction.status !== 'open')
    return refuseByTime(auction.hasEnded ? 'auction_closed' : 'auction_not_open', auction)

  // The entry's timestamp decides, because the command that closes the auction may arrive after the deadline.
  const isInTime = context.atMs < auction.closesAtMs && !auction.isRevealing
  if (!isInTime) return refuseByTime('auction_closed', auction)

  return refuseStranger(context.state, auction, subject)
}

/** Like `refuseUnlessBiddable`, for a maximum bid, which an uncalled lot may take too (ADVANCE2). */
export function refuseUnlessTakesMaximum(
  context: ApplyContext,
  auction: Auction,
  subject: SubjectId,
): Rejected | undefined {
  const { state } = context
  if (!takesAdvanceBids(state, auction)) return refuseUnlessBiddable(context, auction, subject)
  return auction.terms.sellerId === subject ? refuse('own_auction') : refuseStranger(state, auction, subject)
}

/** The details of an accepted bid that its bidder may see. */
interface PlacedBid {
  readonly bidder: Bidder
  readonly seq: number
  readonly price: Amount
  readonly askingBid: Amount
}

interface BidOutcome {
  readonly amount: Amount
  readonly kind: BidKind
  readonly leads: boolean
  readonly price: Amount
  readonly maxBid: Amount
  readonly isAbsentee?: boolean
  readonly isInFull?: boolean
  readonly via?: BidPlaced['via']
}

/** Records an accepted bid: the bidder's maximum, the high bidder, the price, and the one `bid_placed`. */
export function recordBid(
  context: ApplyContext,
  auction: Auction,
  command: PlaceBid | BuyNow,
  outcome: BidOutcome,
): PlacedBid {
  assertPriceAndTime(context, auction, command.subject, outcome)

  // A lot remembers its state before the bid, so that the bid can be retracted.
  const { lot } = auction
  if (lot !== undefined) {
    const opened = context.state.sales.ofLot(auction)?.opened
    auction.lot = beforeBid(auction, lot, command.subject, opened)
  }

  const { seq } = stamp(context, auction)
  const keepsVersions = outcome.isAbsentee === true || isWithinOwnMaximum(context, auction, command, outcome)
  const bidder = recordMaximum(context, auction, command, outcome.maxBid, seq)
  // An absentee bid keeps the versions under which it was left.
  if (!keepsVersions) bidder.binding = currentVersions(context.state, auction)
  if (outcome.isInFull) bidder.noteBidInFull()
  if (lot !== undefined) nameBidder(context.state, bidder)
  context.state.buyers.noteBid(bidder.id)
  context.state.changes.touch(bidder)

  auction.bidCount++
  auction.price = outcome.price
  const { highBidder: leaderBefore } = auction
  if (outcome.leads) auction.highBidder = bidder
  if (lot !== undefined) noteClaims(context.state, auction, bidder, leaderBefore)
  if (auction.highBidder === undefined || isBeyond(auction, outcome.price, auction.highBidder.maxBid))
    fail('the price is within the maximum of a high bidder', { id: auction.id, seq })

  // The event comes last, because it describes the auction after the bid.
  return publishBid(context, auction, command, outcome, bidder, seq)
}

/** Whether a clerk bids from the book for the leader, and no further than their maximum. That must not change their charges. */
function isWithinOwnMaximum(
  { state }: ApplyContext,
  { highBidder }: Auction,
  { subject }: PlaceBid | BuyNow,
  { maxBid, via }: BidOutcome,
): boolean {
  return (
    via === 'book' &&
    highBidder?.id === subject &&
    highBidder.maxBid === maxBid &&
    state.group.has('waiting_book')
  )
}

/** Sets the bidder's maximum, and returns the bidder. A first bid adds the bidder to the auction. */
function recordMaximum(
  { state }: ApplyContext,
  auction: Auction,
  command: PlaceBid | BuyNow,
  maxBid: Amount,
  seq: number,
): Bidder {
  const known = auction.bidderOf(command.subject)
  if (known === undefined) {
    const id = state.interned.text(command.subject)
    const bidder = new Bidder(auction, { id, alias: auction.bidders.length + 1, maxBid, maxSeq: seq })
    state.auctions.addBidder(auction, bidder)
    return bidder
  }

  // On a ladder, a maximum can exceed the buy-now price while the reserve is not met. A buy-now replaces it,
  // and so does the next bid of a bidder who lost to that buy-now, if the lot is reopened.
  const isBound = command.type === 'place_bid' && known === auction.highBidder
  if (isBound && isBeyond(auction, known.maxBid, maxBid))
    fail('a leader never takes its maximum back', { id: auction.id, seq })

  known.maxBid = maxBid
  known.maxSeq = seq
  return known
}

/** Publishes the `bid_placed` event of a bid that has been recorded. */
function publishBid(
  context: ApplyContext,
  auction: Auction,
  command: PlaceBid | BuyNow,
  { amount, isAbsentee, isInFull, kind, leads, via }: BidOutcome,
  bidder: Bidder,
  seq: number,
): PlacedBid {
  const { askingBid, highBidder, price = auction.terms.openingBid } = visibleBids(auction, context.atMs)

  // The fields are listed by name, because an object spread would cost more than the rest of the bid.
  const event: BidPlaced = {
    type: 'bid_placed',
    auctionId: auction.id,
    seq,
    epoch: auction.epoch,
    atMs: context.atMs,
    price,
    askingBid,
    bidCount: auction.bidCount,
    highBidder: highBidder === undefined ? '' : aliasOf(highBidder),
    bidder: aliasOf(bidder),
    reserve: visibleReserve(auction),
    secret: { bidderId: bidder.id, amount, kind, requestId: command.requestId },
  }
  if (isInFull) event.secret.inFull = true
  if (command.type === 'place_bid' && command.arrival !== undefined)
    event.arrival = arrivalOf(command.arrival, context.atMs)
  if (bidder.binding !== undefined) Object.assign(event, pickVersions(bidder.binding))
  if (via !== undefined) {
    event.via = via
    if (context.state.group.has('advance_bids') && isRoomOnly(context.state, auction)) event.roomOnly = true
  }
  context.publish(event)

  // Only the sender gets the reply, so the other members of a party learn of the lead from an event.
  if (leads && !isAbsentee && findParty(context.state, auction, bidder.id))
    publishPrivate(context, 'leading', bidder, price, askingBid)

  return { bidder, seq, price, askingBid }
}

function arrivalOf({ atMs, serverId, wallMs }: Arrival, stampMs: number): NonNullable<BidPlaced['arrival']> {
  return { serverId, waitMs: bounded(stampMs - atMs), clockErrorMs: bounded(wallMs - atMs) }
}

/** The history stores these values as deltas, which must stay safe integers. */
const bounded = (ms: number): number => Math.max(-(2 ** 48), Math.min(ms, 2 ** 48))

/** Asserts what holds for every format: no late bid, and a price that only moves forward. */
function assertPriceAndTime(
  context: ApplyContext,
  auction: Auction,
  subject: SubjectId,
  { isAbsentee, leads, price, via }: BidOutcome,
): void {
  const { id, highBidder, price: before } = auction
  if (context.atMs >= auction.closesAtMs) fail('late is late: no bid at or after the deadline', { id })
  if (before === undefined) return

  // The price may stay when the leader raises its maximum or gets a paddle, or when an absentee bid ties with
  // the leader's.
  const mayStay = leads ? highBidder?.id === subject || via === 'book' : isAbsentee === true
  const isMonotone = isBeyond(auction, price, before) || (mayStay && price === before)
  if (!isMonotone) fail('price is monotone: a bid moves it forward', { id, seq: auction.seq })
}

/** The reply to the bidder; `you` is its standing after the bid and all that the bid caused. */
export function acceptedReply(auction: Auction, { bidder, seq, price, askingBid }: PlacedBid): BidAccepted {
  const you = standingIn(auction, bidder)
  return { ok: true, type: 'bid', auctionId: auction.id, seq, price, askingBid, you }
}
