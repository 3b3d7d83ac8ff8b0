/**
 * Decides what may be seen of an auction's bids.
 *
 * There is one answer for everybody, and one for a bidder about itself. Leaves the shapes of events and views to
 * events.ts and view.ts.
 *
 * Invariant: while bids are sealed, nobody learns a price, a high bidder or a standing, but for its own rank. In an open format only maxima
 * are hidden.
 * Source: docs/reference/spec.md AUCTION4, RANK1, RESERVE3; formats/format.ts.
 */
import type { Amount } from '../../../../protocol/money.ts'
import { type Auction, aliasOf, type Bidder } from './auction.ts'
import type { ReserveStatus, Standing } from './events.ts'
import { hasBid } from './last-bid.ts'
import { clockTimeOf } from './price-clock.ts'

export interface VisibleBids {
  /** Absent before the first bid, and while bids are sealed. */
  readonly price: Amount | undefined
  readonly askingBid: Amount
  readonly highBidder: Bidder | undefined
}

/** The amount that a bid must reach at `atMs` (epoch ms). */
export function askingBidAt(auction: Auction, atMs: number): Amount {
  return auction.format.askingBid(auction, clockTimeOf(auction, atMs))
}

/** What all may see at `atMs`. */
export function visibleBids(auction: Auction, atMs: number): VisibleBids {
  const { highBidder, price } = auction
  const askingBid = askingBidAt(auction, atMs)
  return { price, askingBid, highBidder }
}

const offersOf = ({ offers }: Bidder): Pick<Standing, 'offers'> => (offers.length === 0 ? {} : { offers })

function hasWon({ allocations, winner }: Auction, bidder: Bidder): boolean {
  return allocations === undefined
    ? winner === bidder
    : allocations.some((allocation) => allocation.bidder === aliasOf(bidder))
}

/** A bidder's standing, for this bidder alone. In a cancelled auction, and while bids are sealed: `none`. */
export function standingIn(auction: Auction, bidder: Bidder): Standing {
  const { commitment, maxBid } = bidder
  if (commitment !== undefined) return { status: isOpened(auction) ? 'lost' : 'none', commitment }
  if (auction.status === 'scheduled' && bidder.order > 0) return { status: 'none', maxBid }
  if (!hasBid(bidder)) return { status: 'none' }
  if (auction.status === 'cancelled') return { status: 'none', maxBid }
  if (auction.hasEnded)
    return { status: hasWon(auction, bidder) ? 'won' : 'lost', maxBid, ...offersOf(bidder) }
  if (auction.format.isSealed) return { status: 'none', maxBid, ...offersOf(bidder) }
  return { status: auction.highBidder === bidder ? 'winning' : 'outbid', maxBid }
}

/**
 * The same as its bidder reads it at `atMs`: with its rank, where bidders see nothing else of each other. A rank changes by the
 * bids of others, so it is no part of an answer to a bid.
 */
export function standingAt(auction: Auction, bidder: Bidder, atMs: number): Standing {
  const standing = standingIn(auction, bidder)
  const rank = auction.status === 'cancelled' ? undefined : rankOf(auction, bidder)
  if (rank === undefined) return standing
  return { ...standing, rank, rankAtMs: auction.hasEnded ? auction.endedAtMs : atMs }
}

/** A bidder's place among all bids, from 1 on; `undefined` where it has none, or others are seen. */
export function rankOf({ bidders, format }: Auction, bidder: Bidder): number | undefined {
  const place = format.ranking?.(bidders).indexOf(bidder) ?? -1
  return place === -1 ? undefined : place + 1
}

/** Whether the bids of an auction were opened: it is sold, or has passed. */
const isOpened = ({ status }: Auction): boolean => status === 'sold' || status === 'passed'

/** Whether others may know that this bidder has bid: not of a sealed bid until it is opened, nor of a waiting absentee bid. */
export function isKnownToBid({ auction, maxSeq, order }: Bidder): boolean {
  if (auction.format.isSealed) return isOpened(auction)
  return maxSeq > 0 || (order === 0 && auction.status !== 'scheduled')
}

/** How many bids all may know of: none until sealed ones are opened. */
export function visibleCount(auction: Auction): number {
  return auction.format.isSealed && !isOpened(auction) ? 0 : auction.bidCount
}

/** The fixed price, as long as it may be taken. */
export function offeredBuyNow(auction: Auction): Amount | undefined {
  return auction.hasEnded || !auction.format.offersBuyNow(auction) ? undefined : auction.terms.buyNow
}

/** Whether the reserve is met, as all may know it. */
export function visibleReserve(auction: Auction): ReserveStatus {
  return auction.terms.hidesReserve ? 'none' : auction.format.reserveStatus(auction)
}

/** Whether a price that moves on from `than` can reach `amount`: it is higher, or lower where prices fall. */
export function isBeyond(auction: Auction, amount: Amount, than: Amount): boolean {
  return auction.format.direction === 'rising' ? amount > than : amount < than
}
