/**
 * Decides who may bid on the lots of a sale, and enforces their spending limits.
 *
 * A bidder's exposure is the most that it could owe: the hammer prices that it has won, plus its maximum on
 * each lot where it leads or has a sealed or absentee bid. Auctions outside a sale are not affected.
 *
 * Callers pass bids as they were made. This file multiplies them, so limits and exposure are always totals.
 *
 * What the staff of a sale read and do is measured at public prices instead, because they can set any limit: a refusal that
 * depended on a hidden amount would let them find that amount by trial.
 *
 * Invariant: a bidder's own bid never takes its exposure above its limit, and sums stay safe integers.
 * Source: docs/internals/spec.md PADDLE1, PADDLE3 to PADDLE8, PADDLE10, CHARGE2, CHARGE4.
 */

import { computeBidWithin, computeLotTotal } from '../../../../../protocol/auctions/multiplier.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { type Amount, addCapped, amountMax } from '../../../../../protocol/money.ts'
import { billOf, chargesOn } from '../../../../../protocol/sales/charges.ts'
import { findPlausibleAmount } from '../../../../../protocol/sales/guest-terms.ts'
import type { DomainState, Rejected } from '../../../core/domain.ts'
import { keys, type TouchedKeys } from '../../../core/keys.ts'
import type { Auction, Bidder } from '../auction.ts'
import type { BidderFacts } from '../formats/format.ts'
import { hasBid } from '../last-bid.ts'
import { askingBidAt } from '../price-clock.ts'
import type { Paddle } from './sales.ts'

const notAdmitted: Rejected = { ok: false, code: 'not_admitted' }
const blocked: Rejected = { ok: false, code: 'bidder_blocked' }
const related: Rejected = { ok: false, code: 'related_account' }

/** Rejects a subject that an operator has blocked. */
export function refuseBlocked({ sales }: DomainState, subject: SubjectId): Rejected | undefined {
  return sales.blockOf(subject) === undefined ? undefined : blocked
}

/** Rejects a subject that may not bid on this lot. Outside a sale, only the consignor and blocked or erased people are rejected. */
export function refuseStranger(
  state: DomainState,
  auction: Auction,
  subject: SubjectId,
): Rejected | undefined {
  if (state.office.isErased(state, subject)) return notAdmitted
  if (state.office.isBarredConsignor(state, auction, subject)) return related
  if (auction.lot === undefined)
    return state.group.has('site_users') ? refuseBlocked(state, subject) : undefined
  const sale = state.sales.ofLot(auction)
  if (sale === undefined || sale.sellerId === subject) return notAdmitted
  const paddle = sale.paddleOf(subject)
  for (const id of paddle?.link ? paddle.party.map(({ bidderId }) => bidderId) : [subject]) {
    const refusal = refuseBlocked(state, id)
    if (refusal !== undefined) return refusal
    if (auction.terms.lotTerms?.related.includes(id) === true) return related
    if (id !== subject && state.office.isBarredConsignor(state, auction, id)) return related
  }
  return paddle?.main.status === 'approved' ? undefined : notAdmitted
}

/**
 * Rejects a bid on a lot if it would exceed the bidder's limit, or if its bill would exceed the largest
 * amount. A floor bid is placed by the staff, so it is measured at public prices.
 */
export function refuseBeyondLimit(
  { group, sales }: DomainState,
  auction: Auction,
  subject: SubjectId,
  maxBid: Amount,
  isFloorBid = false,
): Rejected | undefined {
  const sale = sales.ofLot(auction)
  const paddle = sale?.paddleOf(subject)?.main
  if (sale === undefined || paddle === undefined) return undefined

  const { terms } = auction
  const total = computeLotTotal(terms, maxBid)
  const bill = billOf(chargesOn(sale.charges, terms.lotTerms?.fee, terms.chargeClass), total)
  if (bill === undefined || maxBid > computeBidWithin(terms, amountMax))
    return { ok: false, code: 'amount_invalid' }

  const isBeyond = isFloorBid
    ? exceedsLimitInPublic(paddle, auction, maxBid, maxBid)
    : addCapped(exposureOf(paddle, auction), total) > limitOf(paddle) ||
      isImplausible(paddle, auction, maxBid, group.lastAtMs)
  return isBeyond ? { ok: false, code: 'over_limit' } : undefined
}

/** A limit or a deposit says how far staff trust a bidder. Only public amounts of the lot count (GUEST3). */
function isImplausible(
  { limit, sale: { terms } }: Paddle,
  auction: Auction,
  maxBid: Amount,
  atMs: number,
): boolean {
  if (!terms.refusesImplausibleBids || (limit ?? terms.limit ?? terms.deposit) !== undefined) return false
  const { buyNow = 0, openingBid } = auction.terms
  return (
    maxBid >
    Math.max(
      computeBidWithin(auction.terms, findPlausibleAmount(terms)),
      10 * openingBid,
      buyNow,
      askingBidAt(auction, atMs),
    )
  )
}

/** Whether the staff may not give this lot's lead back to a bidder, at this price and with this maximum (CLERK6, CLERK9). */
export function exceedsLimitOnRestore(
  { group }: DomainState,
  paddle: Paddle,
  auction: Auction,
  { maxBid, price }: { readonly maxBid: Amount; readonly price: Amount },
  undone = computeLotTotal(auction.terms, auction.hammerPrice ?? 0),
): boolean {
  if (group.has('first_run_fixes')) return exceedsLimitInPublic(paddle, auction, price, maxBid, undone)
  return exposureOf(paddle, auction) - undone > limitOf(paddle) - computeLotTotal(auction.terms, maxBid)
}

/** `undone` is the part of what the bidder has won that is about to be taken back. */
function exceedsLimitInPublic(
  paddle: Paddle,
  auction: Auction,
  price: Amount,
  maxBid: Amount,
  undone = 0,
): boolean {
  if (exposureOf(paddle, auction) - undone > Number.MAX_SAFE_INTEGER - computeLotTotal(auction.terms, maxBid))
    return true
  return publicExposureOf(paddle, auction) - undone > limitOf(paddle) - computeLotTotal(auction.terms, price)
}

/** A paddle's limit: its own, or else a multiple of its deposit capped at the sale's, or else the sale's. */
export function limitOf({ main: { deposit, limit }, sale }: Paddle, paid = deposit): Amount {
  const { deposit: terms, limit: ofSale = Number.MAX_SAFE_INTEGER } = sale.terms
  if (limit !== undefined || terms === undefined) return limit ?? ofSale
  return paid < terms.least ? 0 : Math.min(ofSale, paid * terms.multiple)
}

/** The most that a bidder's party could owe now, in hammer prices, leaving out the lot `without`. */
export function exposureOf({ party }: Paddle, without?: Auction): Amount {
  let exposure = 0
  for (const { claimed, claims, won } of party)
    exposure = addCapped(addCapped(exposure, won), claimed - ((without && claims.get(without)) ?? 0))
  return exposure
}

/**
 * Like `exposureOf`, but at public prices: what the bidder has won, plus the current price of each lot that it leads. Hidden
 * maxima, sealed bids and absentee bids do not count. Costs O(the bidder's open lots).
 */
export function publicExposureOf(
  { party }: Paddle,
  without?: Auction,
  isLeftOut?: (lot: Auction) => boolean,
): Amount {
  let exposure = 0
  for (const { bidderId, claims, won } of party) {
    exposure = addCapped(exposure, won)
    for (const auction of claims.keys())
      if (auction !== without && auction.highBidder?.id === bidderId && !isLeftOut?.(auction))
        exposure = addCapped(exposure, computeLotTotal(auction.terms, auction.price ?? 0))
  }
  return exposure
}

/**
 * How much of an absentee bid counts when the lot opens. The limit may have been lowered since the bid was left; the bid is
 * then cut to what the limit leaves at public prices. Dropping it instead would tell the staff that it was above the new limit.
 */
export function capToLimit(
  { sales }: DomainState,
  auction: Auction,
  subject: SubjectId,
  maxBid: Amount,
): Amount {
  const paddle = sales.ofLot(auction)?.paddleOf(subject)
  if (
    paddle === undefined ||
    computeLotTotal(auction.terms, maxBid) <= limitOf(paddle) - exposureOf(paddle, auction)
  )
    return maxBid
  return Math.min(
    maxBid,
    computeBidWithin(auction.terms, limitOf(paddle) - publicExposureOf(paddle, auction)),
  )
}

/** What the bidder pays at most if the lot closes now. */
export function claimOn(auction: Auction, bidderId: SubjectId): Amount {
  const bidder = auction.bidderOf(bidderId)
  return bidder !== undefined && mayWin(bidder) ? computeLotTotal(auction.terms, bidder.maxBid) : 0
}

/** Whether the bidder leads a lot that is not over, or has a sealed or absentee bid on it. */
export function mayWin(bidder: Bidder | undefined): boolean {
  if (bidder === undefined || bidder.auction.hasEnded) return false
  const { format, highBidder } = bidder.auction
  return format.isSealed ? hasBid(bidder) : highBidder === bidder || bidder.order > 0
}

/** Recomputes these bidders' exposure on a lot. Call it after every change to the lot's bids. */
export function noteClaims(
  { changes, sales }: DomainState,
  auction: Auction,
  ...bidders: readonly (BidderFacts | undefined)[]
): void {
  if (auction.lot === undefined) return
  const sale = sales.ofLot(auction)
  for (const bidder of bidders) {
    const paddle = bidder && sale?.paddleOf(bidder.id)
    if (paddle === undefined) continue
    const claim = claimOn(auction, paddle.bidderId)
    const change = claim - (paddle.claims.get(auction) ?? 0)
    paddle.claims.set(auction, claim)
    changeClaimed(changes.keys, paddle, change)

    if (auction.bidderOf(paddle.bidderId)?.onLot?.cut !== undefined) sales.noteCut(paddle)
    sales.measureAgain(paddle)
  }
}

/** Removes an ended lot from the paddle's open claims. */
export function dropClaim({ changes, sales }: DomainState, paddle: Paddle, auction: Auction): void {
  const claim = paddle.claims.get(auction) ?? 0
  paddle.claims.delete(auction)
  changeClaimed(changes.keys, paddle, -claim)
  sales.measureAgain(paddle)
}

/** The sum stops at the largest amount. Beyond it, rounding would make a restored replica differ from a running one. */
function changeClaimed(touched: TouchedKeys, paddle: Paddle, change: number): void {
  for (const { bidderId } of paddle.party) touched.add(keys.bidsOf(bidderId))

  const { claimed, claims } = paddle
  paddle.claimed =
    claimed < amountMax ? Math.min(amountMax, claimed + change) : [...claims.values()].reduce(addCapped, 0)
}
