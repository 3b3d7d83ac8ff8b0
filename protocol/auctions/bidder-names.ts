/**
 * Reads the public names of bidders, as they appear in `bidder`, `highBidder` and `winner`.
 *
 * In a silent or live sale a bidder is `paddle-214`, and a bid that has no paddle yet comes from `room` or `telephone`.
 * Elsewhere a bidder is `bidder-3`, numbered within one auction.
 * Source: docs/internals/spec.md LIVE3.
 */

export type BidderName =
  { readonly kind: 'bidder' | 'paddle'; readonly number: number } | { readonly kind: 'room' | 'telephone' }

export function readBidderName(name: string): BidderName {
  if (name === 'room' || name === 'telephone') return { kind: name }
  return {
    kind: name.startsWith('paddle-') ? 'paddle' : 'bidder',
    number: Number(name.slice('bidder-'.length)),
  }
}
