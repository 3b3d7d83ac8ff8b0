/**
 * Strikes bids out of a running auction, which then stands as the other bids leave it.
 *
 * Rows hold only each bidder's latest bid, so the earlier ones are read from the auction's history.
 * Source: docs/internals/spec.md UNDO1, CLERK4, CLERK6.
 */

import { correctedEventsMax } from '../../../../../protocol/auctions/retractions.ts'
import type { ApplyContext, DomainState, Rejected } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import { type Auction, aliasOf, type Bidder, isUnnamed } from '../auction.ts'
import { softCloseAfterCorrection } from '../lifecycle.ts'
import { askingBidAt } from '../price-clock.ts'
import { notify, publishPrivate, stamp } from '../publish.ts'
import { exceedsLimitOnRestore, noteClaims } from '../sales/bidder-checks.ts'
import { renameLeader } from '../sales/live/leader-name.ts'
import { offeredBuyNow, visibleReserve } from '../visibility.ts'
import {
  type BidMove,
  joinCuts,
  listStandingBids,
  type MaximumCut,
  type Resolved,
  resolveBids,
  type StandingBid,
} from './standing-bids.ts'

export function listMaximumCuts({ bidders }: Auction): Map<number, MaximumCut> {
  const cuts = new Map<number, MaximumCut>()
  for (const row of bidders) {
    const { id: bidderId, lowered, onLot, withdrawals = [] } = row
    // If several cuts follow the same event, the lowest counts.
    const highestFirst = [onLot?.capped ?? [], lowered ?? []].flat().sort((x, y) => y.amount - x.amount)
    for (const { afterSeq, amount } of highestFirst) cuts.set(afterSeq, { bidderId, amount })
    for (const { afterSeq, ...change } of onLot?.limitChanges ?? [])
      cuts.set(afterSeq, joinCuts({ bidderId, ...change }, cuts.get(afterSeq)?.amount))
    // A withdrawal after the same event goes further, so it replaces the lowering.
    for (const seq of withdrawals) cuts.set(seq, { bidderId })
  }
  return cuts
}

/** Refuses with `limit_exceeded` if the history is too long to read in one entry, or lacks some of the bids. */
export function readBids(context: ApplyContext, auction: Auction): StandingBid[] | Rejected {
  const { id, seq } = auction
  if (seq > correctedEventsMax) return refuse('limit_exceeded')
  context.searched(seq)
  const events = [...context.state.past.eventsOf('auction', id)]
  // The history ends before this entry. Private events repeat a `seq`, and those of purchases may run ahead of it.
  for (const event of context.events)
    if (
      'auctionId' in event &&
      event.auctionId === id &&
      'seq' in event &&
      event.seq === events.length + 1 &&
      !('winnerId' in event || 'bookId' in event)
    )
      events.push(event)
  const bids = listStandingBids(auction, events, listMaximumCuts(auction))
  return bids.length === auction.bidCount ? bids : refuse('limit_exceeded')
}

/** Whether the lead would take its holder over their limit, at public prices. */
export function isLeadOverLimit(
  state: DomainState,
  auction: Auction,
  { highBidder, price = 0 }: Resolved,
): boolean {
  const paddle = highBidder && state.sales.ofLot(auction)?.paddleOf(highBidder.id)
  return (
    paddle !== undefined &&
    exceedsLimitOnRestore(state, paddle, auction, { maxBid: highBidder?.maxBid ?? 0, price })
  )
}

/** Retracts the latest bid that counts. Refused: no_last_bid · limit_exceeded · over_limit. */
export function retractEarlierBid(context: ApplyContext, auction: Auction): Rejected | undefined {
  if (auction.highBidder === undefined) return refuse('no_last_bid')
  const bids = readBids(context, auction)
  if ('ok' in bids) return bids
  const resolved = resolveBids(auction, bids.slice(0, -1))
  if (isLeadOverLimit(context.state, auction, resolved)) return refuse('over_limit')
  const { highBidder: before, price } = auction
  const [bidder] = strikeBids(context, auction, bids.slice(-1), resolved)
  publishRetraction(context, bidder as Bidder, before)
  softCloseAfterCorrection(context, auction, { highBidder: before, price })
  return undefined
}

/** Changes the rows to `resolved`, and returns the bidders of the `struck` bids. Call `publishRetraction` next. */
export function strikeBids(
  { state }: ApplyContext,
  auction: Auction,
  struck: readonly StandingBid[],
  { highBidder, price, standings }: Resolved,
): Bidder[] {
  const { highBidder: before, lot } = auction
  const bidders = [...new Set(struck.map(({ bidderId }) => auction.bidderOf(bidderId) as Bidder))]
  for (const bidder of bidders) {
    const { last, maxBid = 0 } = standings.get(bidder.id) ?? {}
    bidder.maxBid = maxBid
    bidder.maxSeq = last?.seq ?? 0
    bidder.binding = Object.keys(last?.versions ?? {}).length === 0 ? undefined : last?.versions
    // Outside a sale there is no count of retractions, so this keeps an old retry from bringing a bid back.
    if (lot === undefined) bidder.withdrawals ??= []
    forgetLastRequest(state, bidder)
    // The bid that a limit has cut may be gone, or belong to a former partner now.
    const { cut, ...onLot } = bidder.onLot ?? {}
    if (cut !== undefined) bidder.onLot = onLot
  }
  auction.price = price
  auction.highBidder = highBidder && auction.bidderOf(highBidder.id)
  // After a link, the leader's row may hold a bid that a partner placed.
  if (highBidder?.hasBidInFull && auction.highBidder?.hasBidInFull === false) {
    auction.highBidder.noteBidInFull()
    state.changes.touch(auction.highBidder)
  }
  auction.bidCount -= struck.length
  noteClaims(state, auction, ...bidders, before, highBidder)
  const source = highBidder && standings.get(highBidder.id)?.last.source
  if (lot !== undefined)
    auction.lot = {
      retractions: lot.retractions + 1,
      ...((source === 'room' || source === 'telephone') && { floorLeads: true }),
      ...((source === 'absentee' || source === 'telephone') && { source }),
    }
  return bidders
}

/** Stops a bidder's row from replaying its last reply (REQUEST8), because the staff have changed its bid. */
export function forgetLastRequest({ changes }: DomainState, bidder: Bidder): void {
  bidder.requestA = 0
  bidder.requestB = 0
  changes.touch(bidder)
}

/** Publishes the lot as it stands now. `before` had the lead. Without `seqs`, the latest bid was retracted. */
export function publishRetraction(
  context: ApplyContext,
  bidder: Bidder,
  before: Bidder | undefined,
  seqs?: readonly number[],
  move?: BidMove,
): void {
  const { auction } = bidder
  const { bidCount, highBidder, price } = auction
  const askingBid = askingBidAt(auction, context.atMs)
  const buyNow = offeredBuyNow(auction)
  context.publish({
    type: 'bid_retracted',
    ...stamp(context, auction),
    ...(price !== undefined && { price }),
    askingBid,
    bidCount,
    ...(highBidder !== undefined && { highBidder: aliasOf(highBidder) }),
    bidder: aliasOf(bidder),
    reserve: visibleReserve(auction),
    ...(buyNow !== undefined && { buyNow }),
    ...(seqs && { seqs }),
    ...move,
  })
  renameLeader(context, auction)
  if (context.state.group.has('own_records')) notify(context, 'STANDING_CHANGED', auction)
  if (highBidder === before || price === undefined || !context.state.group.has('corrections')) return
  if (highBidder && !isUnnamed(highBidder)) publishPrivate(context, 'leading', highBidder, price, askingBid)
  if (before && before.maxSeq > 0 && !isUnnamed(before))
    publishPrivate(context, 'outbid', before, price, askingBid)
}
