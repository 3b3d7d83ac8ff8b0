/**
 * Builds auction views and bidder standings from the applied state, without changing it.
 *
 * The types are in view.ts, and visibility.ts decides what may be shown.
 *
 * Source: docs/reference/protocol.md "Auction view".
 */

import { pickMultiplier } from '../../../../protocol/auctions/multiplier.ts'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import type { DomainState } from '../../core/domain.ts'
import { type Auction, aliasOf, type Bidder, isUnnamed } from './auction.ts'
import type { Standing } from './events.ts'
import { showsAdvanceBids } from './sales/live/advance-bids.ts'
import { findOwnRow } from './sales/party.ts'
import type { AuctionView } from './view.ts'
import { offeredBuyNow, standingAt, visibleBids, visibleCount, visibleReserve } from './visibility.ts'

/** The public view of an auction; a price that moves by the clock is that of the last applied entry. */
export function auctionView(state: DomainState, id: AuctionId): AuctionView | undefined {
  const auction = state.auctions.get(id)
  return auction === undefined ? undefined : viewOf(state, auction)
}

export function viewOf(state: DomainState, auction: Auction): AuctionView {
  const view = viewOfBidding(state, auction)
  return auction.hasEnded ? state.office.correctView(state, auction, view) : view
}

function viewOfBidding(state: DomainState, auction: Auction): AuctionView {
  const { format, terms, winner } = auction
  const { item, revision, softClose } = terms
  const { askingBid, highBidder, price } = visibleBids(auction, state.group.lastAtMs)
  const buyNow = offeredBuyNow(auction)
  const { listedAs } = state.sales.ofLot(auction) ?? terms
  // V8 adds each field after the first spread separately, so the required ones come first.
  return {
    id: terms.id,
    title: terms.title,
    tags: terms.tags,
    format: format.name,
    currency: terms.currency,
    status: auction.status,
    openingBid: terms.openingBid,
    askingBid,
    bidCount: visibleCount(auction),
    reserve: visibleReserve(auction),
    increments: terms.increments,
    opensAt: auction.opensAtMs,
    closesAt: auction.closesAtMs,
    extensions: auction.extensions,
    seq: auction.seq,
    epoch: epochOf(state, auction),
    owner: auction.owner.id,
    sellerId: terms.sellerId,
    ...(item === undefined ? {} : { item }),
    ...(price === undefined ? {} : { price }),
    ...(highBidder === undefined ? {} : { highBidder: aliasOf(highBidder) }),
    ...(buyNow === undefined ? {} : { buyNow }),
    ...(terms.bidsOnLadder ? { bidsOnLadder: true as const } : {}),
    ...(softClose === undefined ? {} : { softClose }),
    ...(auction.recoveredMs !== undefined && { extendedByOutage: true }),
    ...(auction.hammerPrice === undefined ? {} : { hammerPrice: auction.hammerPrice }),
    ...(winner === undefined ? {} : { winner: aliasOf(winner) }),
    ...(terms.own === undefined ? {} : { formatTerms: terms.own }),
    ...(auction.allocations === undefined ? {} : { allocations: auction.allocations }),
    ...(auction.clock === undefined ? {} : { schedule: auction.clock.schedule }),
    ...(terms.lotTerms?.fee === undefined ? {} : { lotFee: terms.lotTerms.fee }),
    ...(auction.isRevealing && !auction.hasEnded ? { revealing: true as const } : {}),
    ...(terms.section !== undefined && { section: terms.section }),
    ...(terms.isLive && { live: true }),
    ...(showsAdvanceBids(state, auction) && { showsAdvanceBids: true }),
    ...(terms.chargeClass !== undefined && { chargeClass: terms.chargeClass }),
    ...(terms.closingGroup !== undefined && { closingGroup: terms.closingGroup }),
    ...pickMultiplier(terms),
    ...(listedAs !== undefined && { listedAs }),
    ...(auction.lot?.named?.onPaper && { onPaper: true }),
    ...(revision && { version: revision.version, corrections: revision.corrections }),
    ...(revision?.relistedSeq !== undefined && { relistedSeq: revision.relistedSeq }),
  }
}

/** The epoch to report for an auction. One that ended before a restore gets the current timeline's epoch. */
export function epochOf({ house }: DomainState, auction: Auction): number {
  return Math.max(auction.epoch, house.timelineEpoch)
}

/** A bidder's private standing. The status is also `none` if the auction is unknown. */
export function standingOf(state: DomainState, auctionId: AuctionId, bidderId: SubjectId): Standing {
  const auction = state.auctions.get(auctionId)
  const bidder = auction && findOwnRow(state, auction, bidderId)
  if (auction === undefined) return { status: 'none' }
  return bidder === undefined
    ? state.office.correctStanding(state, auction, bidderId, { status: 'none' })
    : standingAt(state, bidder)
}

/** Bidders of an auction in order of their first bid, those whose alias number is above `after`. `without` lists public names to leave out. */
export function biddersPage(
  state: DomainState,
  auctionId: AuctionId,
  after: number,
  limit: number,
  without: readonly string[] = [],
): readonly SubjectId[] {
  const auction = state.auctions.get(auctionId)
  // The result of a lot does not concern those who bid only on the withdrawn lot that had its number.
  const isRelisted = auction?.hasEnded === true && auction.terms.revision?.relistedSeq !== undefined
  const bidders = isRelisted ? auction.bidders.filter(({ maxBid }) => maxBid > 0) : (auction?.bidders ?? [])
  const people =
    auction?.lot === undefined
      ? bidders
      : bidders.filter((one) => !isUnnamed(one) && (!without.includes(aliasOf(one)) || isNamesake(one)))
  return people.slice(after, after + limit).map((bidder) => bidder.id)
}

/** Whether this bidder lost under a number that the winner's paddle has since been given. */
function isNamesake(bidder: Bidder): boolean {
  const { allocations, winner } = bidder.auction
  return (
    allocations === undefined &&
    winner !== undefined &&
    winner !== bidder &&
    aliasOf(winner) === aliasOf(bidder)
  )
}
