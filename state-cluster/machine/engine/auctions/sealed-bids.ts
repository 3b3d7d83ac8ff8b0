/**
 * Records, withdraws and opens sealed bids.
 *
 * A sealed bid is stored only in its bidder's row. It produces no event, `seq`, outbox entry or history, so
 * nothing that other clients can read changes. The format validates bids and picks the winner.
 *
 * Invariant: until `bids_opened`, views and events are what they would be without any bid.
 * Source: docs/internals/spec.md SEALED2–SEALED5.
 */
import type { Amount } from '../../../../protocol/money.ts'
import type { ApplyContext, Reply } from '../../core/domain.ts'
import { type Auction, Bidder } from './auction.ts'
import { currentVersions } from './binding.ts'
import type { PlaceBid } from './commands.ts'
import type { Offer } from './formats/format.ts'
import { stamp } from './publish.ts'
import type { BidAccepted } from './replies.ts'
import { noteClaims } from './sales/bidder-checks.ts'
import { nameBidder } from './sales/live/names.ts'
import { standingIn } from './visibility.ts'

/** The reply to a bidder, which says nothing of others. */
export function replyTo(bidder: Bidder): BidAccepted {
  const { auction, maxSeq: seq } = bidder
  const { openingBid } = auction.terms
  const { offers: _, ...you } = standingIn(auction, bidder)
  return { ok: true, type: 'bid', auctionId: auction.id, seq, price: openingBid, askingBid: openingBid, you }
}

/** A sealed bid as stored: an amount, or a commitment with an amount of 0. */
interface Kept {
  readonly maxBid: Amount
  readonly commitment?: string
}

/** Stores an accepted bid. It replaces the bidder's previous bid (multi-unit: the one at the same price). */
export function keepSealed(
  { state }: ApplyContext,
  auction: Auction,
  { subject, quantity = 1 }: Pick<PlaceBid, 'quantity' | 'subject'>,
  { commitment, maxBid }: Kept,
): Reply {
  let bidder = auction.bidderOf(subject)
  if (bidder === undefined) {
    const id = state.interned.text(subject)
    bidder = new Bidder(auction, { id, alias: auction.bidders.length + 1, maxBid, maxSeq: auction.seq })
    state.auctions.addBidder(auction, bidder)
  }
  auction.bidCount++
  const versions = currentVersions(state, auction)
  bidder.binding = versions
  if (auction.format.hasUnits) {
    const others = bidder.offers.filter(({ price }) => price !== maxBid)
    setOffers(bidder, [...others, { price: maxBid, quantity, order: auction.bidCount, ...versions }])
  } else bidder.maxBid = maxBid
  bidder.commitment = commitment
  bidder.maxSeq = auction.seq
  bidder.order = auction.bidCount
  nameBidder(state, bidder)
  state.buyers.noteBid(bidder.id)
  noteClaims(state, auction, bidder)
  state.changes.touchQuietly(auction)
  state.changes.touch(bidder)
  return replyTo(bidder)
}

/** Shows the best price as the bidder's maximum. */
function setOffers(bidder: Bidder, offers: readonly Offer[]): void {
  bidder.offers = offers
  bidder.maxBid = offers.reduce((most, { price }) => Math.max(most, price), 0)
}

/** Withdraws the bid at `price`, or all of the bidder's bids. Returns `undefined` if there is no such bid. */
export function takeBack(
  { state }: ApplyContext,
  bidder: Bidder,
  price: Amount | undefined,
): Reply | undefined {
  const { offers } = bidder
  const kept = offers.filter((offer) => price !== undefined && offer.price !== price)
  const isThere =
    offers.length > 0 ? kept.length < offers.length : price === undefined || price === bidder.maxBid
  if (bidder.order === 0 || !isThere) return undefined
  if (kept.length > 0) setOffers(bidder, kept)
  else {
    bidder.offers = kept
    bidder.order = 0
    bidder.commitment = undefined
  }
  bidder.maxSeq = bidder.auction.seq
  state.changes.touch(bidder)
  noteClaims(state, bidder.auction, bidder)
  return replyTo(bidder)
}

/**
 * Publishes `bids_opened` at the close, before the result: the number of bids and whether the reserve was
 * met. `more` describes unrevealed commitments.
 */
export function openBids(
  context: ApplyContext,
  auction: Auction,
  isSold: boolean,
  more: { readonly unrevealed?: number; readonly forfeited?: Amount },
): void {
  const countOf = ({ offers, order }: Bidder): number => (order === 0 ? 0 : Math.max(1, offers.length))
  auction.bidCount = auction.bidders.reduce((count, bidder) => count + countOf(bidder), 0)
  const { hidesReserve, reserve = 0 } = auction.terms
  context.publish({
    type: 'bids_opened',
    ...stamp(context, auction),
    bidCount: auction.bidCount,
    reserve: reserve === 0 || hidesReserve ? 'none' : isSold ? 'met' : 'not_met',
    ...more,
  })
}
