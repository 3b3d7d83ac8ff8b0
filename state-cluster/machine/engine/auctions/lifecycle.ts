/**
 * The state transitions of an auction, each with its events and outbox entries.
 *
 * Commands, deadlines and outages (outage.ts) trigger the transitions. The format decides the result of a
 * close.
 *
 * Invariant: an auction ends once and its result is final, unless it is a lot that is reopened. It is never
 * sold at a price worse than its reserve, unless the auctioneer says so.
 * Source: docs/internals/spec.md OPEN1, SOFT1, SOFT2, PAUSE1–PAUSE3, CLOSE1–CLOSE6, RESERVE2.
 */

import { computeLotTotal } from '../../../../protocol/auctions/multiplier.ts'
import { type Amount, addCapped } from '../../../../protocol/money.ts'
import { fail } from '../../core/assert.ts'
import type { ApplyContext } from '../../core/domain.ts'
import { findAnnouncedClose } from './announced-close.ts'
import { type Auction, aliasOf, type Bidder, isUnnamed } from './auction.ts'
import { beginReveal, dropUnrevealed, forfeitsOf, publishForfeit } from './commitments/reveal-phase.ts'
import type { AuctionExtended, AuctionStatus } from './events.ts'
import type { Allocation, BidderFacts, Hammer } from './formats/format.ts'
import { hasBid } from './last-bid.ts'
import { clockTimeOf, continueClock, startClock, stopClock } from './price-clock.ts'
import { notify, publishPrivate, publishSale, stamp } from './publish.ts'
import { followLot } from './sales/follow-lot.ts'
import { isNextInSchedule, laterLots } from './sales/later-lots.ts'
import { capSealedBids } from './sales/limit-cuts.ts'
import { followsSchedule, keepPlace, makeRoom } from './sales/schedule.ts'
import { listExtendedTogether } from './sales/sections/extend-together.ts'
import { extendsAlone, findTurn, setTurn } from './sales/turns.ts'
import { reportNewLotClose } from './sales/whole-sale/sale-edited.ts'
import { openBids } from './sealed-bids.ts'
import { isBeyond } from './visibility.ts'

/*
 * scheduled ──► open ◄──► paused        sold, passed, cancelled are final, but for a lot that the auctioneer reopens
 *     │          │ │        │ │
 *     └──────────┴─┼────────┘ │──► cancelled
 *                  └──────────┘──► sold | passed
 *
 * With commit-reveal bidding, the first close starts the reveal phase and the second ends the auction.
 */

/** Whether the deadline of an open auction has passed. From then on it accepts no bid. */
export function isPastClose(auction: Auction, atMs: number): boolean {
  return auction.status === 'open' && atMs >= auction.closesAtMs
}

/** Opens a new auction, or a scheduled one that is due. */
export function open(context: ApplyContext, auction: Auction): void {
  if (auction.status !== 'open') context.state.auctions.setStatus(auction, 'open')
  const clocked = startClock(context, auction)
  const closesAt = auction.closesAtMs
  context.publish({ type: 'auction_opened', ...stamp(context, auction), closesAt, ...clocked })
  followLot(context, auction)
}

/**
 * Extends the deadline of an open or paused auction. `clocked` carries the new schedule if the price clock
 * moved too.
 */
export function extend(
  context: ApplyContext,
  auction: Auction,
  closesAtMs: number,
  reason: AuctionExtended['reason'],
  clocked: Pick<AuctionExtended, 'schedule'> = {},
): void {
  if (closesAtMs <= auction.closesAtMs) fail('an extension moves the deadline forward', { id: auction.id })
  const { justExtended } = context.state.auctions
  if (auction.lot !== undefined && !justExtended.has(auction)) justExtended.set(auction, auction.closesAtMs)

  auction.extensions++
  if (reason === 'outage' && context.state.group.has('fair_closes')) auction.recoveredMs ??= 0
  const fromMs = auction.closesAtMs
  context.state.auctions.moveClose(auction, closesAtMs)
  // A long interruption has its own message.
  if (reason === 'operator') reportNewLotClose(context, auction, fromMs)
  const closesAt = closesAtMs
  context.publish({ type: 'auction_extended', ...stamp(context, auction), closesAt, reason, ...clocked })
}

export function pause(context: ApplyContext, auction: Auction): void {
  const clocked = continueClock(context, auction, clockTimeOf(auction, context.atMs))
  auction.pausedAtMs = context.atMs
  context.state.auctions.setStatus(auction, 'paused')
  context.publish({ type: 'auction_paused', ...stamp(context, auction), ...clocked })
}

/** Gives back the time that was left when the pause began. A lot in its sale's schedule keeps its place if it can. */
export function resume(context: ApplyContext, auction: Auction, closesAtMs?: number): void {
  if (auction.pausedAtMs === undefined) fail('a paused auction has the time of its pause', { id: auction.id })
  const { closesAtMs: fromMs, pausedAtMs } = auction
  const leftMs = fromMs - pausedAtMs
  if (!auction.terms.isLive)
    auction.closesAtMs =
      closesAtMs ?? (followsSchedule(auction) ? keepPlace(context, auction, leftMs) : context.atMs + leftMs)
  reportNewLotClose(context, auction, fromMs)
  makeRoom(context, auction)
  auction.pausedAtMs = undefined
  context.state.auctions.setStatus(auction, 'open')
  const clocked = continueClock(context, auction, pausedAtMs)
  const closesAt = auction.closesAtMs
  context.publish({ type: 'auction_resumed', ...stamp(context, auction), closesAt, ...clocked })
}

/** Ends an auction: sold or passed, by the rules of the format. Where bids are commitments they are revealed first. */
export function close(context: ApplyContext, auction: Auction): void {
  if (beginReveal(context, auction)) return
  const unrevealed = dropUnrevealed(context, auction)
  if (auction.format.isSealed) capSealedBids(context, auction)
  const hammer = auction.format.hammer(auction)
  if (auction.format.isSealed)
    openBids(context, auction, hammer !== undefined, forfeitsOf(auction, unrevealed))
  if (hammer === undefined) pass(context, auction)
  else sell(context, auction, hammer)
  for (const bidder of unrevealed) publishForfeit(context, bidder)
}

function bidderIn(auction: Auction, { id }: BidderFacts): Bidder {
  return auction.bidderOf(id) ?? fail('a winner is one of the bidders', { id: auction.id })
}

export function sell(
  context: ApplyContext,
  auction: Auction,
  { winner: first, price, allocations, holdsWin }: Hammer & { readonly holdsWin?: boolean },
  isBuyNow = false,
): void {
  const { reserve } = auction.terms
  if (reserve !== undefined && isBeyond(auction, reserve, price) && !auction.lot?.soldBelowReserve)
    fail('reserve: sold at no worse than it', { id: auction.id })
  const winner = bidderIn(auction, first)
  end(context, auction, 'sold')
  auction.hammerPrice = price
  auction.winner = winner
  auction.price = price
  auction.highBidder = winner
  if (allocations !== undefined) {
    sellUnits(context, auction, price, allocations)
    return
  }
  context.publish({
    type: 'auction_sold',
    ...stamp(context, auction),
    hammerPrice: price,
    winner: aliasOf(winner),
    ...(auction.lot?.named?.onPaper && { onPaper: true }),
  })
  followLot(context, auction)

  const { multiplier: quantity } = auction.terms
  const total = computeLotTotal(auction.terms, price)
  publishPrivate(context, 'won', winner, price, undefined, quantity === undefined ? {} : { quantity, total })
  for (const bidder of standingBidders(auction))
    if (bidder !== winner) publishPrivate(context, 'lost', bidder, price)
  publishSale(context, auction, winner, { price: total, quantity, isBuyNow })
  if (!holdsWin) notify(context, 'WON_AUCTION', auction, winner.id, total)
  notify(context, 'END_OF_AUCTION', auction, undefined, price)
}

/** Completes a multi-unit sale, and tells each winner its quantity and total. */
function sellUnits(
  context: ApplyContext,
  auction: Auction,
  hammerPrice: Amount,
  allocations: readonly Allocation[],
): void {
  const sold = allocations.map(({ bidder, ...rest }) => ({ bidder: bidderIn(auction, bidder), ...rest }))
  const shown = sold.map(({ bidder, ...rest }) => ({ bidder: aliasOf(bidder), ...rest }))
  auction.allocations = shown
  const winner = aliasOf(auction.highBidder as Bidder)
  context.publish({
    type: 'auction_sold',
    ...stamp(context, auction),
    hammerPrice,
    winner,
    allocations: shown,
  })
  const winners = new Set(sold.map(({ bidder }) => bidder))
  for (const { bidder, quantity, total } of sold) {
    publishPrivate(context, 'won', bidder, hammerPrice, undefined, { quantity, total })
    publishSale(context, auction, bidder, { price: total, quantity })
    notify(context, 'WON_AUCTION', auction, bidder.id, total)
  }
  for (const bidder of standingBidders(auction))
    if (!winners.has(bidder)) publishPrivate(context, 'lost', bidder, hammerPrice)
  notify(context, 'END_OF_AUCTION', auction, undefined, hammerPrice)
}

/** The people whose bids have not been withdrawn or retracted. */
export function standingBidders({ bidders, format, lot, terms }: Auction): readonly Bidder[] {
  return format.isSealed || lot !== undefined || terms.version > 1
    ? bidders.filter((one) => hasBid(one) && !isUnnamed(one))
    : bidders.filter((one) => one.withdrawals === undefined || hasBid(one))
}

/** Ends an auction without a winner. */
export function pass(context: ApplyContext, auction: Auction): void {
  end(context, auction, 'passed')
  context.publish({ type: 'auction_passed', ...stamp(context, auction) })
  followLot(context, auction)
  for (const bidder of standingBidders(auction)) publishPrivate(context, 'lost', bidder, auction.price ?? 0)
  notify(context, 'END_OF_AUCTION', auction)
}

export function cancel(context: ApplyContext, auction: Auction): void {
  end(context, auction, 'cancelled')
  context.publish({ type: 'auction_cancelled', ...stamp(context, auction) })
  followLot(context, auction)
  notify(context, 'CANCELED_AUCTION', auction)
}

/**
 * Extends the auction after an accepted bid near the close, so that others have time to bid (SOFT1, SOFT2).
 * `isNews` means that the bid changed the price or the high bidder. Other bids give rivals nothing to respond
 * to, so they extend the auction only with `anyBid` (SOFT3).
 */
export function softClose(context: ApplyContext, auction: Auction, isNews: boolean): void {
  const terms = auction.terms.softClose
  // Staff can remove bids from a paused auction, whose time stands still.
  const atMs = auction.pausedAtMs ?? context.atMs
  if (terms === undefined || auction.closesAtMs - atMs > terms.windowMs) return
  if (!isNews && terms.anyBid !== true) return
  if (terms.limit !== undefined && auction.softExtensions >= terms.limit) return
  const closesAtMs = addCapped(atMs, terms.extensionMs)
  if (closesAtMs <= auction.closesAtMs || closesAtMs > context.state.limits.closesAtMsMax) return

  const turnMs = findTurn(auction)
  auction.softExtensions++
  extend(context, auction, closesAtMs, 'soft_close')
  if (auction.lot !== undefined) extendOtherLots(context, auction, turnMs)
}

/** Applies the closing rule of a sale to the extension of one lot, whose turn was `turnMs`. */
function extendOtherLots(context: ApplyContext, auction: Auction, turnMs: number): void {
  const isPaused = auction.status === 'paused'
  const together = isPaused ? undefined : listExtendedTogether(context, auction)
  if (together === undefined && extendsAlone(context.state, auction)) {
    setTurn(context.state, auction, turnMs)
    alignGroup(context, auction, 'soft_close')
    return
  }
  if (isPaused) {
    makeRoom(context, auction)
    return
  }

  const later = together ?? laterLots(context, auction)
  for (const [lot, laterMs] of later) extend(context, lot, laterMs, 'soft_close')
  const last = later.findLast(([lot]) => followsSchedule(lot))
  if (last !== undefined) makeRoom(context, last[0])
  if (followsSchedule(auction) && !isNextInSchedule(context, auction)) makeRoom(context, auction)
}

/** Gives the running lots of this lot's closing group the latest close among them (TURN3). */
export function alignGroup(
  context: ApplyContext,
  { id, terms }: Auction,
  reason: AuctionExtended['reason'],
): void {
  if (terms.closingGroup === undefined) return
  const lots = context.state.auctions.byClosingGroup.listUnder(id, terms.closingGroup)

  // A paused lot's clock stands still. It returns to its group when it resumes.
  const running = lots.filter(
    (lot) => !lot.hasEnded && lot.status !== 'paused' && !lot.terms.isLive && !isPastClose(lot, context.atMs),
  )
  const closesAtMs = Math.max(...running.map((lot) => lot.closesAtMs))

  for (const lot of running) {
    if (lot.closesAtMs === closesAtMs) continue
    const turnMs = findTurn(lot)
    extend(context, lot, closesAtMs, reason)
    setTurn(context.state, lot, turnMs)
  }
}

/** Gives bidders time to respond when a correction has changed the price or the high bidder near the close (SOFT4). */
export function softCloseAfterCorrection(
  context: ApplyContext,
  auction: Auction,
  before: Pick<Auction, 'highBidder' | 'price'>,
): void {
  if (!context.state.group.has('fair_closes') || isPastClose(auction, context.atMs)) return
  const isRunning = auction.status === 'open' || auction.status === 'paused'
  const isNews = auction.highBidder !== before.highBidder || auction.price !== before.price
  if (isRunning && isNews) softClose(context, auction, true)
}

/**
 * Adjusts the deadline after cluster time has jumped from `fromMs`. An open auction keeps its remaining time,
 * or its announced close if that is later.
 * One that was already due gets at least `outageExtensionMinMs` from now, so a clock shift never ends an
 * auction.
 */
export function shiftClose(context: ApplyContext, auction: Auction, fromMs: number): void {
  const { limits, house } = context.state
  const leftMs = auction.closesAtMs - fromMs
  const leastMs = context.atMs + house.settings.outageExtensionMinMs
  const wantedMs = leftMs > 0 ? context.atMs + leftMs : Math.max(auction.closesAtMs, leastMs)
  const closesAtMs = Math.min(
    Math.max(wantedMs, findAnnouncedClose(context, auction, fromMs)),
    limits.closesAtMsMax,
  )
  if (closesAtMs === auction.closesAtMs) return
  auction.extensions++
  context.state.auctions.moveClose(auction, closesAtMs)
  if (context.state.group.has('lost_time')) makeRoom(context, auction)
  const clocked = continueClock(context, auction, fromMs)
  const closesAt = closesAtMs
  const reason = 'operator'
  context.publish({ type: 'auction_extended', ...stamp(context, auction), closesAt, reason, ...clocked })
}

function end(context: ApplyContext, auction: Auction, status: AuctionStatus): void {
  if (auction.hasEnded) fail('one hammer: an auction ends once', { id: auction.id, status: auction.status })
  stopClock(context, auction)
  auction.pausedAtMs = undefined
  context.state.auctions.end(auction, status, context.atMs)
  recordCuts(context, auction)
}

/**
 * Call when an auction ends. The ledger's size is public, so only now may it show that a maximum was withdrawn or capped. A lot
 * that is reopened lists the earlier cuts again at its next end.
 */
function recordCuts(context: ApplyContext, { bidders, id: auctionId }: Auction): void {
  const { atMs, state } = context
  if (!state.ledger.isOpen) return

  for (const row of bidders) {
    const { id: bidderId, withdrawals = [] } = row
    for (const afterSeq of withdrawals)
      context.publish({ type: 'maximum_withdrawn', auctionId, atMs, bidder: aliasOf(row), afterSeq })

    const cap = row.onLot?.capped
    if (cap !== undefined)
      context.publish({
        type: 'maximum_lowered',
        auctionId,
        atMs,
        bidder: aliasOf(row),
        bidderId,
        ...cap,
      })
  }

  // The event comes even with an empty list, so it does not show whether a limit has cut anything.
  if (bidders.every(({ onLot }) => onLot?.limitChanges === undefined)) return
  const changes = bidders.flatMap(({ id: bidderId, onLot }) =>
    (onLot?.limitChanges ?? []).map((change) => ({ bidderId, ...change })),
  )
  context.publish({ type: 'limits_applied', auctionId, atMs, changes })
}
