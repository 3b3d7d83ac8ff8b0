/**
 * Who may bid on the lots of a sale, and up to what.
 *
 * A bidder owes at most what it has won, and its maximum in each lot where it leads, has a sealed bid or has left one before it opens. Leaves auctions
 * that are no lots alone.
 *
 * Invariant: no accepted bid brings what a bidder owes above its limit, so that sums stay safe integers.
 * Source: docs/spec.md PADDLE1, PADDLE3 to PADDLE8, CHARGE2, CHARGE4.
 */
import { billOf, chargesOn } from '../../../../protocol/charges.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { type Amount, addCapped } from '../../../../protocol/money.ts'
import type { DomainState, Rejected } from '../../domain.ts'
import type { BidderFacts } from '../../formats/format.ts'
import type { Auction } from '../auctions/auction.ts'
import { hasBid } from '../auctions/last-bid.ts'
import type { Paddle } from './sales.ts'

const notAdmitted: Rejected = { ok: false, code: 'not_admitted' }
const blocked: Rejected = { ok: false, code: 'bidder_blocked' }
const related: Rejected = { ok: false, code: 'related_account' }

/** Whether the house lets this subject bid in no sale. */
export function refuseBlocked({ sales }: DomainState, subject: SubjectId): Rejected | undefined {
  return sales.blockOf(subject) === undefined ? undefined : blocked
}

/** Where the auction is a lot: whether its sale takes no bids of this subject. */
export function refuseStranger(
  state: DomainState,
  auction: Auction,
  subject: SubjectId,
): Rejected | undefined {
  if (auction.lot === undefined) return undefined
  const sale = state.sales.ofLot(auction)
  if (sale === undefined || sale.sellerId === subject) return notAdmitted
  const refusal = refuseBlocked(state, subject)
  if (refusal !== undefined) return refusal
  if (auction.terms.lotTerms?.related.includes(subject) === true) return related
  return sale.paddleOf(subject)?.status === 'approved' ? undefined : notAdmitted
}

/** Where the auction is a lot: whether the bidder could owe more than it may, or more than an amount. */
export function refuseBeyondLimit(
  { sales }: DomainState,
  auction: Auction,
  subject: SubjectId,
  maxBid: Amount,
): Rejected | undefined {
  const sale = sales.ofLot(auction)
  const paddle = sale?.paddleOf(subject)
  if (sale === undefined || paddle === undefined) return undefined
  if (billOf(chargesOn(sale.charges, auction.terms.lotTerms?.fee), maxBid) === undefined)
    return { ok: false, code: 'amount_invalid' }
  const owed = addCapped(exposureOf(paddle, auction), maxBid)
  return owed > limitOf(paddle) ? { ok: false, code: 'over_limit' } : undefined
}

/** Where the sale asks for deposits, the limit follows from what was paid, up to that of the sale. */
export function limitOf({ deposit, limit, sale }: Paddle, paid = deposit): Amount {
  const { deposit: terms, limit: ofSale = Number.MAX_SAFE_INTEGER } = sale.terms
  if (limit !== undefined || terms === undefined) return limit ?? ofSale
  return paid < terms.least ? 0 : Math.min(ofSale, paid * terms.multiple)
}

/** What a bidder may owe at most as things are, as hammer prices; without what it may in one lot. */
export function exposureOf({ claimed, claims, won }: Paddle, without?: Auction): Amount {
  return won + claimed - ((without && claims.get(without)) ?? 0)
}

/**
 * Like `exposureOf`, but at public prices: what the bidder has won, plus the current price of each lot that it leads. Hidden
 * maxima, sealed bids and absentee bids do not count. Costs O(the bidder's open lots).
 */
export function publicExposureOf({ bidderId, claims, won }: Paddle, without?: Auction): Amount {
  let exposure = won
  for (const auction of claims.keys())
    if (auction !== without && auction.highBidder?.id === bidderId) exposure += auction.price ?? 0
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
  if (paddle === undefined || maxBid <= limitOf(paddle) - exposureOf(paddle, auction)) return maxBid
  return Math.min(maxBid, limitOf(paddle) - publicExposureOf(paddle, auction))
}

/** What the bidder pays at most if the lot closes now. */
export function claimOn(auction: Auction, bidderId: SubjectId): Amount {
  const bidder = auction.bidderOf(bidderId)
  if (bidder === undefined || auction.hasEnded) return 0
  const isSealed = auction.format.isSealed
  const mayWin = isSealed ? hasBid(bidder) : auction.highBidder === bidder || bidder.order > 0
  return mayWin ? bidder.maxBid : 0
}

/** After each change of the bids on an open auction, which may be a lot: counts anew what these bidders may owe for it. */
export function noteClaims(
  { sales }: DomainState,
  auction: Auction,
  ...bidders: readonly (BidderFacts | undefined)[]
): void {
  if (auction.lot === undefined) return
  const sale = sales.ofLot(auction)
  for (const bidder of bidders) {
    const paddle = bidder && sale?.paddleOf(bidder.id)
    if (paddle === undefined) continue
    const claim = claimOn(auction, paddle.bidderId)
    paddle.claimed += claim - (paddle.claims.get(auction) ?? 0)
    paddle.claims.set(auction, claim)
  }
}

/** The lot is over. */
export function dropClaim(paddle: Paddle, auction: Auction): void {
  paddle.claimed -= paddle.claims.get(auction) ?? 0
  paddle.claims.delete(auction)
}
