/**
 * The English auction: the price rises, and Martillo bids up to hidden maximum bids.
 *
 * The bidding rules are in proxy-bidding.ts. The buy-now price is offered until the first bid or, if there is
 * a reserve, until the reserve is met.
 *
 * Source: docs/internals/spec.md BID3–BID10, BUYNOW2; docs/reference/protocol.md "English auction rules".
 */
import { buyNowFault } from '../../../../../protocol/auctions/formats.ts'
import type { Format } from './format.ts'
import { proxyBidding } from './proxy-bidding.ts'

const bidding = proxyBidding('rising')

export const english: Format = {
  ...bidding,
  name: 'english',
  termsFault: buyNowFault,
  offersBuyNow: (auction) =>
    auction.highBidder === undefined ||
    (auction.terms.reserve !== undefined && bidding.reserveStatus(auction) === 'not_met'),
}
