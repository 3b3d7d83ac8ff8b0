/**
 * Sealed bids until the close: taken, withdrawn, opened.
 *
 * A sealed bid is in the row of its bidder and nowhere else: no event, no `seq`, no outbox entry, no place in the history
 * tells of it, so that nothing that others read changes by it. Leaves to the format what a bid must be, and who wins.
 *
 * Invariant: until `bids_opened`, views and events are what they would be without any bid.
 * Source: docs/reference/spec.md SEALED2–SEALED5.
 */
import type { Amount } from '../../../../protocol/money.ts'
import type { ApplyContext, Reply } from '../../domain.ts'
import { type Auction, Bidder } from './auction.ts'
import type { PlaceBid } from './commands.ts'
import type { Offer } from './formats/format.ts'
import { stamp } from './publish.ts'
import type { BidAccepted } from './replies.ts'
import { noteClaims } from './sales/admission.ts'
import { standingIn } from './visibility.ts'

/** The reply to a bidder, which says nothing of others. */
export function replyTo(bidder: Bidder): BidAccepted {
  const { auction, maxSeq: seq } = bidder
  const { openingBid } = auction.terms
  const { offers: _, ...you } = standingIn(auction, bidder)
  return { ok: true, type: 'bid', auctionId: auction.id, seq, price: openingBid, askingBid: openingBid, you }
}

/** What is kept of a bid: an amount, or a commitment to one and 0 in its place. */
interface Kept {
  readonly maxBid: Amount
  readonly commitment?: string
}

/** Keeps an accepted bid in the place of the bidder's former one, or of that at the same price. */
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
  if (auction.format.hasUnits) {
    const others = bidder.offers.filter(({ price }) => price !== maxBid)
    setOffers(bidder, [...others, { price: maxBid, quantity, order: auction.bidCount }])
  } else bidder.maxBid = maxBid
  bidder.commitment = commitment
  bidder.maxSeq = auction.seq
  bidder.order = auction.bidCount
  state.buyers.noteBid(bidder.id)
  noteClaims(state, auction, bidder)
  state.changes.touch(auction)
  state.changes.touch(bidder)
  return replyTo(bidder)
}

/** Shows the best price as the bidder's maximum. */
function setOffers(bidder: Bidder, offers: readonly Offer[]): void {
  bidder.offers = offers
  bidder.maxBid = offers.reduce((most, { price }) => Math.max(most, price), 0)
}

/** Takes back the bid at this price, or all that the bidder has. `undefined`: it has none. */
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
 * At the close, before its result: how many bids there were, and whether one reached the reserve. `more`: what became of
 * commitments.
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
