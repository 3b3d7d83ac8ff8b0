/**
 * Turns the absentee bids on a lot into bids when the lot opens.
 *
 * The bids are resolved together: they are placed from the lowest to the highest, and none has to reach the asking bid that
 * the others produce. Each one therefore appears in the history, and the highest leads at the price that the second sets.
 * Without the feature `first_run_fixes` they are ordinary bids, placed in the order in which they were left.
 *
 * Invariant: every absentee bidder is told whether it leads.
 * Source: docs/internals/spec.md ABSENT3.
 */

import { pickMultiplier } from '../../../../../protocol/auctions/multiplier.ts'
import { type Amount, rungAtOrBelow } from '../../../../../protocol/money.ts'
import type { ApplyContext, DomainState } from '../../../core/domain.ts'
import type { Auction, Bidder } from '../auction.ts'
import { countsBetweenRungs } from '../bid-origins.ts'
import type { AuctionFacts } from '../formats/format.ts'
import { placeBid } from '../place-bid.ts'
import { askingBidAt } from '../price-clock.ts'
import { publishPrivate } from '../publish.ts'
import { absenteeRequestId } from './absentee-bids.ts'
import { capToLimit, noteClaims } from './bidder-checks.ts'
import { noteCappedBid } from './limit-cuts.ts'
import { findOwnRow } from './party.ts'

export interface AbsenteeBid {
  readonly bidder: Bidder
  readonly amount: Amount
  /** `written`: from the book. `absentee`: the bidder's own maximum. */
  readonly origin: 'absentee' | 'written'
  /** The bidder's limit leaves only `amount` of the bid. */
  readonly isCut?: boolean
}

/**
 * The higher of the bidder's own maximum and its written bid, or the earlier if they are equal. With `corrections`, a cover
 * bid and a written bid below the opening bid wait for the clerk (live/execute-written-bid.ts).
 */
function pickAbsenteeBid(state: DomainState, bidder: Bidder): (AbsenteeBid & { readonly order: number })[] {
  const { auction, maxBid } = bidder
  const { increments, openingBid } = auction.terms
  const own = { bidder, amount: maxBid, origin: 'absentee', order: bidder.order } as const

  const { amount, kind, order = 0 } = bidder.onLot?.written ?? {}
  const waits = state.group.has('corrections') && (kind === 'telephone' || (amount ?? 0) < openingBid)
  if (amount === undefined || order === 0 || waits) return own.order > 0 ? [own] : []

  // The bidder's own maximum will be rounded down, so a lower written bid can count for more.
  const ownAmount = countsBetweenRungs(state, auction, amount)
    ? Math.max(Math.min(maxBid, openingBid), rungAtOrBelow(increments, maxBid))
    : maxBid
  const prefersOwn = own.order > 0 && (ownAmount > amount || (ownAmount === amount && own.order <= order))
  return [prefersOwn ? own : { bidder, amount, origin: 'written', order }]
}

/** Call after `auction_opened` or `lot_reopened`. */
export function placeAbsenteeBids(context: ApplyContext, auction: Auction): void {
  const { lot } = auction
  if (lot?.left === undefined) return
  const { state } = context
  const bids = auction.bidders
    .flatMap((bidder) => pickAbsenteeBid(state, bidder))
    .sort((x, y) => x.order - y.order)
  const bidders = bids.map(({ bidder }) => bidder)
  // Count a retraction, because the rows will no longer show every accepted request.
  auction.lot = { retractions: lot.retractions + 1 }
  state.changes.touch(auction)
  for (const bidder of auction.bidders) {
    bidder.maxBid = 0
    bidder.order = 0
    bidder.requestA = 0
    bidder.requestB = 0
    state.changes.touch(bidder)
  }
  noteClaims(state, auction, ...bidders)
  const isTogether = state.group.has('first_run_fixes')
  for (const { amount, bidder, isCut, origin } of isTogether ? arrangeBids(context, auction, bids) : bids)
    placeAbsenteeBid(context, bidder, amount, isTogether ? origin : 'bidder', isCut)
  tellLeader(context, auction)
}

/** A bidder whose bid is refused is told that they do not lead. */
export function placeAbsenteeBid(
  context: ApplyContext,
  bidder: Bidder,
  amount: Amount,
  origin: AbsenteeBid['origin'] | 'bidder',
  isCut = false,
): void {
  const { auction } = bidder
  const { id: auctionId, terms } = auction
  const requestId = absenteeRequestId(bidder.alias)
  const bid = { type: 'place_bid', subject: bidder.id, requestId, auctionId, amount, kind: 'max' } as const
  const isPlaced = placeBid(context, { ...bid, seen: pickMultiplier(terms) }, origin).ok
  if (isPlaced && isCut) noteCappedBid(context, findOwnRow(context.state, auction, bidder.id) ?? bidder)

  const keepsLead = bidder === auction.highBidder && context.state.group.has('waiting_book')
  if (isPlaced || keepsLead) return
  publishPrivate(
    context,
    'outbid',
    bidder,
    auction.price ?? terms.openingBid,
    askingBidAt(auction, context.atMs),
  )
}

export function tellLeader(context: ApplyContext, auction: Auction): void {
  const { highBidder, price } = auction
  if (highBidder !== undefined && price !== undefined)
    publishPrivate(context, 'leading', highBidder, price, askingBidAt(auction, context.atMs))
}

/**
 * Caps each bid at its bidder's limit and sorts the bids, lowest first. Among bids that count as the same amount, the one
 * placed first keeps the lead. On a ladder, different amounts can count as the same rung, so the higher amount goes first.
 * The sort is stable, which keeps equal amounts in the order in which they were left.
 */
export function arrangeBids(
  { atMs, state }: ApplyContext,
  auction: Auction,
  bids: readonly AbsenteeBid[],
  withoutBids: AuctionFacts = auction,
): readonly (AbsenteeBid & { readonly counted: Amount })[] {
  return bids
    .map(({ amount: maximum, bidder, origin }) => {
      const amount = capToLimit(state, auction, bidder.id, maximum)
      const isInFull = origin === 'written' && countsBetweenRungs(state, auction, amount)
      const alone = auction.format.decideBid(withoutBids, { bidder, amount, kind: 'max', atMs, isInFull })
      return { bidder, amount, origin, isCut: amount < maximum, counted: alone.isAccepted ? alone.maxBid : 0 }
    })
    .sort((x, y) => x.counted - y.counted || y.amount - x.amount)
}
