/**
 * Sealed bids, opened at the close: the highest wins.
 *
 * Each bidder has one bid, which it may raise, or withdraw and place again. sealed-bids.ts keeps bids secret
 * until the close. The two formats differ only in the price: with `sealed` the winner pays its own bid, and
 * with `vickrey` the second-highest bid.
 *
 * Invariant: the winner pays no more than its bid and no less than the reserve.
 * Source: docs/internals/spec.md SEALED1–SEALED7, VICKREY1; W. Vickrey, "Counterspeculation, Auctions, and Competitive Sealed Tenders",
 * Journal of Finance 16 (1961).
 */
import type { OwnTermsOf } from '../../../../../protocol/auctions/formats.ts'
import { type Amount, addCapped } from '../../../../../protocol/money.ts'
import type { AuctionTerms } from '../commands.ts'
import type { AuctionFacts, BidderFacts, Format } from './format.ts'

function termsFault({
  bidsOnLadder,
  buyNow,
  formatTerms,
  openingBid,
  reserve,
  softClose,
}: AuctionTerms): string | undefined {
  const { deposit, revealForMs } = (formatTerms ?? {}) as OwnTermsOf<'sealed'>
  if (deposit !== undefined && revealForMs === undefined)
    return 'formatTerms.deposit must be left out unless revealForMs is set'
  for (const [name, value] of Object.entries({ bidsOnLadder, buyNow, softClose }))
    if (value !== undefined) return `${name} must be left out where bids are sealed`
  return reserve !== undefined && reserve < openingBid
    ? `reserve must be at least openingBid (${openingBid}) where bids are sealed`
    : undefined
}

/** Whether a bid comes before another one: it is higher, or as high and earlier. */
function beats(one: BidderFacts, other: BidderFacts): boolean {
  return one.maxBid > other.maxBid || (one.maxBid === other.maxBid && one.order < other.order)
}

/** The two best bids that were not withdrawn. */
function bestOf({ bidders }: AuctionFacts): readonly [BidderFacts | undefined, BidderFacts | undefined] {
  let first: BidderFacts | undefined
  let second: BidderFacts | undefined
  for (const bidder of bidders) {
    if (bidder.order === 0) continue
    if (first === undefined || beats(bidder, first)) {
      second = first
      first = bidder
    } else if (second === undefined || beats(bidder, second)) second = bidder
  }
  return [first, second]
}

/** `priceOf` receives the winning bid and the second bid, raised to the reserve or opening bid if lower. */
function sealedFormat(name: string, priceOf: (first: Amount, second: Amount) => Amount): Format {
  return {
    name,
    direction: 'rising',
    isSealed: true,
    termsFault,
    askingBid: ({ terms }) => terms.openingBid,
    decideBid({ terms }, { amount, bidder }) {
      const least = Math.max(terms.openingBid, bidder === undefined ? 0 : addCapped(bidder.maxBid, 1))
      if (amount < least || amount === bidder?.maxBid)
        return { isAccepted: false, code: 'bid_too_low', askingBid: least }
      return { isAccepted: true, leads: false, price: terms.openingBid, maxBid: amount, ends: false }
    },
    reserveStatus({ price, terms: { reserve = 0 } }) {
      if (reserve === 0) return 'none'
      return price === undefined ? 'not_met' : 'met'
    },
    offersBuyNow: () => false,
    hammer(auction) {
      const [first, second] = bestOf(auction)
      const { openingBid, reserve = openingBid } = auction.terms
      if (first === undefined || first.maxBid < reserve) return undefined
      return { winner: first, price: priceOf(first.maxBid, Math.max(reserve, second?.maxBid ?? 0)) }
    },
  }
}

export const sealed = sealedFormat('sealed', (first) => first)
export const vickrey = sealedFormat('vickrey', (_first, second) => second)
