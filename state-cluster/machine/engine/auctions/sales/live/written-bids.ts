/**
 * enter_written_bid and withdraw_written_bid: a clerk keeps a paddle's written or telephone bid on a lot.
 *
 * Replies: auction · auction_not_found · not_the_seller · not_a_lot · auction_closed · state_changed (the bid has been placed) ·
 * bid_binding (not an English lot), then each command's own rejections. Events: an audit event that names only the paddle.
 * Outbox entries: OUTBID for an outbid bidder whose entry is no longer above the price.
 * The bids wait for the lot to open, when opening-bids.ts or call-book.ts places them. An open lot gets a written bid immediately.
 *
 * Invariant: no reply depends on a maximum that a bidder left online, and no command changes one.
 * Source: docs/internals/spec.md LIVE8, ADVANCE3, ADVANCE6.
 */

import { added, count, mark, number, optional } from '../../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../../protocol/ids.ts'
import { type Amount, isAmount } from '../../../../../../protocol/money.ts'
import type { ApplyContext, CommandOf, DomainState, Rejected, Reply } from '../../../../core/domain.ts'
import { refuse, refuseByTime, refuseMissing } from '../../../../core/refuse.ts'
import { resent } from '../../../../core/requested.ts'
import { publishStaffAct, reason } from '../../../house/acts.ts'
import type { Auction, Bidder } from '../../auction.ts'
import { currentVersions, refuseOtherMultiplier } from '../../binding.ts'
import { hasBid } from '../../last-bid.ts'
import { type LotState, writtenKind } from '../../lot-state.ts'
import { mayManage } from '../../managed.ts'
import { askingBidAt } from '../../price-clock.ts'
import { refuseBid } from '../../visibility.ts'
import { noteClaims, refuseBeyondLimit } from '../bidder-checks.ts'
import { managed } from '../commands.ts'
import { findWrittenRow } from '../party.ts'
import type { Sale } from '../sales.ts'
import { declareStaffCommand } from '../staff-command.ts'
import { takesAdvanceBids } from './advance-bids.ts'
import { dropBookEntry, findRunningAmount, hasWaitingBook, markWaiting } from './book-entries.ts'
import { placesBeforeCall } from './earlier-written-bids.ts'
import { bidFromBook } from './execute-written-bid.ts'
import { findHolder } from './named-buyer.ts'
import { findOrAddBidder } from './names.ts'
import { notifyLoweredEntry, readWrittenAmount } from './passed-book.ts'

type WithdrawWrittenBid = CommandOf<'withdraw_written_bid'>

type EnterWrittenBid = CommandOf<'enter_written_bid'>

/**
 * Runs the steps shared by entering and withdrawing a written bid: checks the caller and the lot, calls `change`,
 * and records an audit event. `change` returns the bidder that it updated, or a rejection.
 */
function changeWritten(
  context: ApplyContext,
  command: EnterWrittenBid | WithdrawWrittenBid,
  change: (auction: Auction, sale: Sale) => Bidder | Rejected,
): Reply {
  const { state } = context
  const { auctionId, paddle } = command
  const auction = state.auctions.get(auctionId)
  if (auction === undefined) return refuseMissing(state, auctionId)
  if (!mayManage(state, auction, command)) return refuse('not_the_seller')
  const sale = state.sales.ofLot(auction)
  if (sale === undefined) return refuse('not_a_lot')
  if (auction.hasEnded) return refuseByTime('auction_closed', auction)
  if (auction.status !== 'scheduled' && !state.group.has('corrections')) return refuse('state_changed')
  if (auction.format.isSealed || auction.format.schedule !== undefined) return refuse('bid_binding')

  const holderId = sale.paddleNumbered(paddle)?.bidderId
  const amountBefore = readWrittenAmount(holderId && findWrittenRow(state, auction, holderId))
  const bidder = change(auction, sale)
  if ('ok' in bidder) return bidder

  notifyLoweredEntry(context, bidder, amountBefore)
  noteClaims(state, auction, bidder)
  state.changes.touchQuietly(auction)
  state.changes.touch(bidder)
  // A lot's own audit events are in the bundles of its bidders, who must not learn of this bid.
  publishStaffAct(context, command, `${sale.id}/${paddle}`)
  return { ok: true, type: 'auction', auctionId, seq: auction.seq }
}

/**
 * Enters or replaces a paddle's written bid. Besides the codes of `changeWritten` and
 * `findHolder`, rejects with amount_invalid, multiplier_mismatch, bid_too_low, would_lower, limit_exceeded or over_limit.
 */
const enterWrittenBidCommand = declareStaffCommand('enter_written_bid', 322, {
  ...managed,
  paddle: count,
  kind: writtenKind,
  amount: optional(number),
  mayLower: optional(mark),
  ...resent,
  reason,
  multiplier: added(count),
}).as({
  identity: ['auctionId', 'paddle', 'kind', 'amount', 'mayLower'],
  run(context, command) {
    const { atMs, state } = context
    const { amount, kind, mayLower, paddle, subject: by } = command
    return changeWritten(context, command, (auction) => {
      const bidderId = findHolder(state, auction, paddle)
      if (typeof bidderId !== 'string') return bidderId
      if (amount === undefined ? kind === 'written' : !isAmount(amount)) return refuse('amount_invalid')
      const unseen =
        amount === undefined ? undefined : refuseOtherMultiplier(auction.terms, command.multiplier)
      if (unseen !== undefined) return unseen
      // Only an auctioneer can start below the opening bid.
      const least =
        auction.terms.isLive && state.group.has('corrections')
          ? Math.min(1, auction.terms.openingBid)
          : auction.terms.openingBid
      if (amount !== undefined && amount < least) return refuseBid('bid_too_low', auction, atMs)
      const row = findWrittenRow(state, auction, bidderId)
      const old = row?.onLot?.written
      const isLower = (amount ?? 0) < (old?.amount ?? 0)
      const waits = hasWaitingBook(state, auction)
      if (isLower && !waits && isLeadingFromBook(auction.bidderOf(bidderId))) return refuse('state_changed')
      // A telephone bid in its place would say that nothing runs yet, and could be withdrawn.
      const placed = findPlacedInAdvance(state, row)
      if (placed !== undefined && (kind !== 'written' || (amount ?? 0) < placed))
        return refuse('state_changed')
      if (isLower && !mayLower) return refuse('would_lower')
      const written = auction.bidders.filter(({ onLot }) => onLot?.written !== undefined)
      const isFull =
        written.length >= state.limits.absenteeBidsMax || auction.bidders.length >= state.limits.biddersMax
      if (old === undefined && isFull) return refuse('limit_exceeded')
      const beyond =
        amount === undefined ? undefined : refuseBeyondLimit(state, auction, bidderId, amount, true)
      if (beyond !== undefined) return beyond
      const isBidding = auction.status !== 'scheduled' || placesBeforeCall(state, auction)
      const refusal =
        isBidding && kind === 'written' ? placeNow(context, auction, bidderId, amount ?? 0) : undefined
      if (refusal !== undefined) return refusal
      const lot = auction.lot as LotState
      // A lot that has a count of `left` places its absentee bids when it is reopened.
      const lastOrder = Math.max(0, ...written.map(({ onLot }) => onLot?.written?.order ?? 0))
      const left = 1 + (waits ? lastOrder : (lot.left ?? (isBidding ? lastOrder : 0)))
      // The opening would replace advance bids by the absentee bids, so a lot that has any gets no count.
      if (auction.status === 'scheduled' && auction.price === undefined && !waits)
        auction.lot = { ...lot, left }
      const bidder = row ?? findOrAddBidder(state, auction, bidderId)
      const order = old !== undefined && old.amount === amount ? old.order : left
      bidder.onLot = {
        ...bidder.onLot,
        written: { kind, ...(amount !== undefined && { amount }), order, by, atMs },
      }
      if (waits) markWaiting(state, bidder, placed)
      // The bidder's own maximum stays bound to the versions that the bidder saw.
      if (bidder.order === 0 && !((isBidding || waits) && hasBid(bidder)))
        bidder.binding = currentVersions(state, auction)
      state.buyers.noteBid(bidderId)
      return bidder
    })
  },
})

/** Whether a bidder leads by a bid that was placed for them. Only removing their bids takes that back. */
function isLeadingFromBook(bidder: Bidder | undefined): boolean {
  return (
    bidder !== undefined && bidder === bidder.auction.highBidder && bidder.auction.lot?.source === 'absentee'
  )
}

/** How much of this row's written bid became an advance bid, before the feature `waiting_book`. */
function findPlacedInAdvance(state: DomainState, row: Bidder | undefined): Amount | undefined {
  return row && takesAdvanceBids(state, row.auction) ? findRunningAmount(state, row) : undefined
}

/** Places a written bid now, unless the auctioneer may still come down to it. */
function placeNow(
  context: ApplyContext,
  auction: Auction,
  bidderId: SubjectId,
  amount: Amount,
): Rejected | undefined {
  const { price, terms } = auction
  if (price !== undefined && amount <= price) return refuseBid('bid_too_low', auction, context.atMs)
  const waits = terms.isLive && price === undefined && amount < askingBidAt(auction, context.atMs)
  return waits ? undefined : bidFromBook(context, auction, bidderId, amount, 'max')
}

/** Removes a paddle's written bid from a lot. Rejects with `no_bid` if there is none. */
const withdrawWrittenBidCommand = declareStaffCommand('withdraw_written_bid', 323, {
  ...managed,
  paddle: count,
  ...resent,
  reason,
}).as({
  identity: ['auctionId', 'paddle'],
  run(context, command) {
    return changeWritten(context, command, (auction, sale) => {
      const paddle = sale.paddleNumbered(command.paddle)
      const bidder = paddle && findWrittenRow(context.state, auction, paddle.bidderId)
      if (bidder?.onLot?.written === undefined) return refuse('no_bid')
      const isLeading = !hasWaitingBook(context.state, auction) && isLeadingFromBook(bidder)
      if (isLeading || findPlacedInAdvance(context.state, bidder) !== undefined)
        return refuse('state_changed')
      dropBookEntry(context.state, bidder)
      return bidder
    })
  },
})

export const writtenBidCommands = [enterWrittenBidCommand, withdrawWrittenBidCommand] as const
