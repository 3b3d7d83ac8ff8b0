/**
 * The reverse English auction: suppliers bid, the price falls, and the lowest bid wins.
 *
 * The opening bid is the ceiling, and a reserve is the highest price that the buyer will pay.
 * proxy-bidding.ts bids down to hidden minimums. With `visibility: rank`, bids are sealed instead and each
 * bidder sees only its own rank. That variant has no proxy bidding, which would reveal what others have bid.
 *
 * Invariant: an auction is never sold above its reserve.
 * Source: docs/internals/spec.md REVERSE1–REVERSE4, RANK1–RANK6.
 */
import type { OwnTermsOf } from '../../../../../protocol/auctions/formats.ts'
import { stepDown } from '../../../../../protocol/money.ts'
import type { AuctionTerms } from '../commands.ts'
import type { BidderFacts, Format } from './format.ts'
import { proxyBidding } from './proxy-bidding.ts'

const name = 'reverse'

function termsFault({ buyNow, formatTerms, openingBid, reserve }: AuctionTerms): string | undefined {
  const { afterClose, visibility } = (formatTerms ?? {}) as Partial<OwnTermsOf<'reverse'>>
  if (buyNow !== undefined) return 'buyNow must be left out where the price falls'
  if (afterClose === 'ranking' && visibility !== 'rank')
    return 'formatTerms.afterClose must be result unless visibility is rank'
  if (openingBid < 1) return 'openingBid must be at least 1 where the price falls: bids begin there'
  return reserve !== undefined && (reserve < 1 || reserve > openingBid)
    ? `reserve must be from 1 to openingBid (${openingBid}) where the price falls`
    : undefined
}

/** Sorts bids lowest first. The earlier bid wins a tie. */
const ranking = <Bidder extends BidderFacts>(bidders: readonly Bidder[]): readonly Bidder[] =>
  bidders.filter(({ order }) => order > 0).sort((a, b) => a.maxBid - b.maxBid || a.order - b.order)

const byRank: Format = {
  name,
  direction: 'falling',
  isSealed: true,
  ranking,
  termsFault(terms) {
    return terms.bidsOnLadder === undefined
      ? termsFault(terms)
      : 'bidsOnLadder must be left out where bidders see ranks'
  },
  askingBid: ({ terms }) => terms.openingBid,
  decideBid({ terms }, { amount, bidder }) {
    const most =
      bidder === undefined ? terms.openingBid : Math.min(terms.openingBid, stepDown(terms, bidder.maxBid))
    if (amount > most || amount === bidder?.maxBid)
      return { isAccepted: false, code: 'bid_too_high', askingBid: most }
    return { isAccepted: true, leads: false, price: terms.openingBid, maxBid: amount, ends: false }
  },
  reserveStatus({ price, terms: { reserve } }) {
    if (reserve === undefined) return 'none'
    return price === undefined ? 'not_met' : 'met'
  },
  offersBuyNow: () => false,
  hammer({ bidders, terms: { openingBid, reserve = openingBid } }) {
    const [first] = ranking(bidders)
    return first === undefined || first.maxBid > reserve ? undefined : { winner: first, price: first.maxBid }
  },
}

export const reverse: Format = {
  ...proxyBidding('falling'),
  name,
  termsFault,
  under: ({ visibility }) => (visibility === 'rank' ? byRank : undefined),
  offersBuyNow: () => false,
}
