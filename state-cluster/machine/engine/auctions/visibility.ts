/**
 * Decides what the public, and each bidder, may see of an auction's bids.
 *
 * While bids are sealed, nobody learns a price, a high bidder or a standing, except for a bidder's own rank.
 * In an open format, only the maximums are hidden.
 *
 * Source: docs/internals/spec.md AUCTION4, RANK1, RESERVE3; formats/format.ts.
 */
import type { Amount } from '../../../../protocol/money.ts'
import type { DomainState, Rejected, RejectionCode } from '../../core/domain.ts'
import { type Auction, aliasOf, type Bidder } from './auction.ts'
import { findCorrected } from './binding.ts'
import type { ReserveStatus, Standing } from './events.ts'
import { hasBid, isCapped } from './last-bid.ts'
import { askingBidAt } from './price-clock.ts'
import { capToLimit } from './sales/bidder-checks.ts'
import { findWrittenRow, hasPartyLowered } from './sales/party.ts'

export interface VisibleBids {
  /** Absent before the first bid, and while bids are sealed. */
  readonly price: Amount | undefined
  readonly askingBid: Amount
  readonly highBidder: Bidder | undefined
}

/** The public price, asking bid and high bidder at `atMs`. */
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

/** A bidder's private standing. The status is `none` in a cancelled auction, and while bids are sealed. */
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

/** Adds the units that a winner got at the close. A server that lacks the feature could not read them. */
function withUnits({ group }: DomainState, bidder: Bidder): Standing {
  const standing = standingIn(bidder.auction, bidder)
  if (standing.status !== 'won' || !group.has('one_answer')) return standing
  const own = bidder.auction.allocations?.find((allocation) => allocation.bidder === aliasOf(bidder))
  return own === undefined ? standing : { ...standing, held: { quantity: own.quantity, total: own.total } }
}

/**
 * Like `standingIn`, plus later corrections and purchases and, in a rank-only auction, the bidder's rank. Other commands change
 * these, so the reply to a bid does not include them.
 */
export function standingAt(state: DomainState, bidder: Bidder): Standing {
  const { auction } = bidder
  const corrected = findCorrected(state, bidder)
  const booked = auction.status === 'scheduled' ? findWrittenRow(state, auction, bidder.id) : undefined
  const writtenBid = booked?.onLot?.written?.amount
  const covered = writtenBid && Math.max(0, capToLimit(state, auction, bidder.id, writtenBid))
  const standing = {
    ...state.office.correctStanding(state, auction, bidder.id, withUnits(state, bidder)),
    ...(corrected && { corrected }),
    ...(hasPartyLowered(state, auction, bidder.id) && { hasLowered: true as const }),
    ...(isCapped(bidder) && { isCapped: true as const }),
    ...(writtenBid !== undefined && { writtenBid }),
    ...(covered !== undefined && covered !== writtenBid && { writtenBidCovered: covered }),
  }
  const rank = auction.status === 'cancelled' ? undefined : rankOf(auction, bidder)
  if (rank === undefined) return standing
  return { ...standing, rank, rankAtMs: auction.hasEnded ? auction.endedAtMs : state.group.lastAtMs }
}

/** A bidder's rank, starting at 1. Returns `undefined` if it has no bid or the auction is not rank-only. */
export function rankOf({ bidders, format }: Auction, bidder: Bidder): number | undefined {
  const place = format.ranking?.(bidders).indexOf(bidder) ?? -1
  return place === -1 ? undefined : place + 1
}

/** Whether the bids of an auction were opened: it is sold, or has passed. */
const isOpened = ({ status }: Auction): boolean => status === 'sold' || status === 'passed'

/** Whether the bidder's participation is public. Unopened sealed bids and waiting absentee bids are not. */
export function isKnownToBid({ auction, maxSeq, order }: Bidder): boolean {
  if (auction.format.isSealed) return isOpened(auction)
  return maxSeq > 0 || (order === 0 && auction.status !== 'scheduled')
}

/** The public bid count, which is 0 until sealed bids are opened. */
export function visibleCount(auction: Auction): number {
  return auction.format.isSealed && !isOpened(auction) ? 0 : auction.bidCount
}

/** The fixed price, as long as it may be taken. */
export function offeredBuyNow(auction: Auction): Amount | undefined {
  return auction.hasEnded || !auction.format.offersBuyNow(auction) ? undefined : auction.terms.buyNow
}

/** The public reserve status, which is `none` if the terms hide the reserve. */
export function visibleReserve(auction: Auction): ReserveStatus {
  return auction.terms.hidesReserve ? 'none' : auction.format.reserveStatus(auction)
}

/** Whether `amount` is a stronger bid than `than`: higher, or lower in an auction with falling prices. */
export function isBeyond(auction: Auction, amount: Amount, than: Amount): boolean {
  return auction.format.direction === 'rising' ? amount > than : amount < than
}

/** Rejects a bid that is too low or changes nothing. Includes the asking bid, by default the public one. */
export function refuseBid(
  code: RejectionCode,
  auction: Auction,
  atMs: number,
  askingBid = askingBidAt(auction, atMs),
): Rejected {
  return { ok: false, code, askingBid, seq: auction.seq }
}
