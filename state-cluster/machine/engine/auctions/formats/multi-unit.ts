/**
 * The multi-unit auction: identical units are sold together, for sealed bids of a price and a quantity.
 *
 * Bids are filled from the highest price down until the supply runs out, so the last one may be partly
 * filled. The terms choose the pricing rule, the tie-break, and what happens if demand falls short of supply.
 *
 * Invariant: no more than the supply is sold, nobody pays more than it bid, and no bid below the reserve counts.
 * Source: docs/internals/spec.md UNITS1–UNITS6; Regulation (EU) 1031/2010 article 7; UK SI 2021/484 regulations 6 and 7.
 */
import type { OwnTermsOf } from '../../../../../protocol/auctions/formats.ts'
import { type Amount, amountMax } from '../../../../../protocol/money.ts'
import { hashPlain } from '../../../core/plain.ts'
import type { AuctionTerms } from '../commands.ts'
import type { Allocation, AuctionFacts, BidDecision, BidderFacts, BidFacts, Format, Offer } from './format.ts'

type Own = OwnTermsOf<'multi_unit'>

/** An offer with its bidder and its tie-break rank among offers at the same price. */
interface Ranked extends Offer {
  readonly bidder: BidderFacts
  readonly rank: number
}

/** An offer that is filled, in whole or in part. */
interface Filled {
  readonly offer: Ranked
  readonly quantity: number
}

function termsFault({ bidsOnLadder, buyNow, softClose, ...terms }: AuctionTerms): string | undefined {
  for (const [name, value] of Object.entries({ bidsOnLadder, buyNow, softClose }))
    if (value !== undefined) return `${name} must be left out where bids are sealed`
  const { formatTerms, openingBid, reserve } = terms
  if (reserve !== undefined && reserve < openingBid)
    return `reserve must be at least openingBid (${openingBid}) where bids are sealed`
  const most = Math.floor(amountMax / (formatTerms as Own).quantity)
  return Math.max(openingBid, reserve ?? 0) > most
    ? `openingBid and reserve must be at most ${most}, so that the total for all units stays in range`
    : undefined
}

function decideBid({ terms }: AuctionFacts, { amount, bidder, quantity = 1 }: BidFacts): BidDecision {
  const own = terms.own as Own
  if (quantity < 1 || quantity > own.quantity || !Number.isSafeInteger(quantity))
    return { isAccepted: false, code: 'quantity_invalid' }
  // This limit keeps every winner's total within the range of an amount.
  if (amount > Math.floor(amountMax / own.quantity)) return { isAccepted: false, code: 'amount_invalid' }
  if (amount < terms.openingBid) return { isAccepted: false, code: 'bid_too_low' }
  const known = bidder?.offers.find(({ price }) => price === amount)
  if (known !== undefined && quantity <= known.quantity)
    return { isAccepted: false, code: 'quantity_invalid' }
  return { isAccepted: true, leads: false, price: terms.openingBid, maxBid: amount, ends: false }
}

/**
 * Returns the eligible offers, best first. A random tie-break is seeded with all the offers, so nobody can
 * predict it before the close, and anybody who has the offers can reproduce it.
 */
function sorted({ bidders, terms }: AuctionFacts, least: Amount): Ranked[] {
  const offers = bidders.flatMap((bidder) =>
    bidder.offers
      .filter(({ price }) => price >= least)
      .map((offer) => ({ ...offer, bidder, rank: offer.order })),
  )
  if ((terms.own as Own).ties === 'drawn') {
    const seed = hashPlain(
      0,
      offers.map(({ bidder, order, price, quantity }) => [bidder.id, price, quantity, order]),
    )
    for (const offer of offers) offer.rank = hashPlain(seed.a, [seed.b, offer.bidder.id, offer.price]).a
  }
  return offers.sort(
    (one, other) => other.price - one.price || one.rank - other.rank || one.order - other.order,
  )
}

/** Fills offers until the supply runs out. `losing` is the price of the best offer not filled in full. */
function fill(
  offers: readonly Ranked[],
  supply: number,
): { filled: Filled[]; left: number; losing?: Amount } {
  const filled: Filled[] = []
  let left = supply
  for (const offer of offers) {
    if (left === 0) return { filled, left, losing: offer.price }
    const quantity = Math.min(left, offer.quantity)
    filled.push({ offer, quantity })
    left -= quantity
    if (quantity < offer.quantity) return { filled, left, losing: offer.price }
  }
  return { filled, left }
}

function allocationsOf(filled: readonly Filled[], priceOf: (offer: Offer) => Amount): Allocation[] {
  const byBidder = new Map<BidderFacts, { bidder: BidderFacts; quantity: number; total: Amount }>()
  for (const { offer, quantity } of filled) {
    const { bidder } = offer
    const own = byBidder.getOrInsertComputed(bidder, () => ({ bidder, quantity: 0, total: 0 }))
    own.quantity += quantity
    own.total += quantity * priceOf(offer)
  }
  return [...byBidder.values()]
}

export const multiUnit: Format = {
  name: 'multi_unit',
  direction: 'rising',
  isSealed: true,
  hasUnits: true,
  termsFault,
  askingBid: ({ terms }) => terms.openingBid,
  decideBid,
  reserveStatus({ price, terms: { reserve = 0 } }) {
    if (reserve === 0) return 'none'
    return price === undefined ? 'not_met' : 'met'
  },
  offersBuyNow: () => false,
  hammer(auction) {
    const { openingBid, own, reserve = openingBid } = auction.terms
    const { pricing, quantity, whenShort } = own as Own
    const { filled, left, losing = reserve } = fill(sorted(auction, reserve), quantity)
    const [best] = filled
    const last = filled.at(-1)
    if (best === undefined || last === undefined || (left > 0 && whenShort === 'pass')) return undefined
    const price = pricing === 'highest_losing' ? losing : last.offer.price
    const allocations = allocationsOf(filled, (offer) => (pricing === 'pay_as_bid' ? offer.price : price))
    return { winner: best.offer.bidder, price, allocations }
  },
}
