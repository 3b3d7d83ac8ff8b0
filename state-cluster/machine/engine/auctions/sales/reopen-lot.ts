/**
 * reopen_lot: undoes the end of a lot, which opens again with its previous bids. A lot that had never opened waits
 * for its call or its opening time again.
 *
 * Input: the lot, and the seller, an auctioneer of its sale or an operator. Replies: auction ·
 * auction_not_found · not_the_seller · not_a_lot · state_changed (it has not ended, was relisted, or has later work that `override` omits) ·
 * bid_binding (sealed and Dutch formats) ·
 * sale_moved_on (it is archived or, without the feature `corrections`, not the last to end) ·
 * over_limit (for the bidder who would lead again) · limit_exceeded, checked in this order.
 * Events: lot_reopened, lot_changed; private leading and outbid; sale_undone if it was sold; an audit event.
 * Outbox entries: REOPENED_AUCTION.
 *
 * Invariant: everybody who was told of the end is told that it is void, and the hammer price is no longer
 * owed.
 * Source: docs/internals/spec.md CLERK7 to CLERK9, RESALE11.
 */

import { added, list, text } from '../../../../../lib/wire/codec.ts'
import { computeLotTotal } from '../../../../../protocol/auctions/multiplier.ts'
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import { lotOfId } from '../../../../../protocol/sales/lots.ts'
import { declareCommand } from '../../../core/command.ts'
import type { ApplyContext, Rejected, Reply } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import { type Auction, aliasOf } from '../auction.ts'
import { standingBidders } from '../lifecycle.ts'
import { askingBidAt } from '../price-clock.ts'
import { chargedOn, notify, publishPrivate, stamp } from '../publish.ts'
import { offeredBuyNow } from '../visibility.ts'
import { manageLot, openLotRequest } from './auctioneer.ts'
import { exceedsLimitOnRestore, noteClaims } from './bidder-checks.ts'
import { conditions, managed, type ReopenLot } from './commands.ts'
import { tellSale } from './follow-lot.ts'
import { renameLeader } from './live/leader-name.ts'
import { findRestoredLead, restoreBidding } from './live/named-buyer.ts'
import { placeAbsenteeBids } from './opening-bids.ts'
import type { Sale } from './sales.ts'
import { closeAfterRestart, findClose, followsSchedule, makeRoom } from './schedule.ts'
import { termsOfLot } from './sections/terms.ts'
import { extendsAlone, findTurn, setTurn } from './turns.ts'

/** Undoes the end of a lot. */
export const reopenLotCommand = declareCommand('reopen_lot', 121, {
  ...managed,
  ...conditions,
  /** The later work on the result that staff have seen, and want undone. */
  override: added(list(text(32), 32)),
}).as({
  request: openLotRequest,
  run: reopenLot,
})

/** `closesAtMs` is set when a whole sale reopens. It replaces the close that the lot would get from its terms. */
export function reopenLot(context: ApplyContext, command: ReopenLot, closesAtMs?: number): Reply {
  return manageLot(context, command, (auction) => {
    const { atMs, state } = context
    const sale = state.sales.ofLot(auction) as Sale
    const refusal = refuseToReopen(context, auction, sale, closesAtMs !== undefined, command.override)
    if (refusal !== undefined) return refusal
    // The previous owner may have left the cluster since.
    const owner = state.servers.ownerFor(auction.owner.id, atMs)
    if (owner === undefined) return refuse('limit_exceeded')
    const isMoved = owner.id !== auction.owner.id
    auction.epoch = Math.max(auction.epoch + (isMoved ? 1 : 0), state.house.timelineEpoch)
    auction.owner = owner
    if (isMoved) context.gain(owner.id)
    takeBackEnd(context, auction, sale, command.subject, closesAtMs)
    state.office.followReopening(context, auction, command)
    return undefined
  })
}

/** Whether no lot of the sale has ended or opened since this one ended. */
export const isLastToEnd = ({ lastOver }: Sale, id: AuctionId): boolean =>
  lastOver !== undefined && lastOver === lotOfId(id)?.number

function refuseToReopen(
  { state }: ApplyContext,
  auction: Auction,
  sale: Sale,
  isOneOfMany: boolean,
  override: readonly string[] = [],
): Rejected | undefined {
  const { format, id } = auction
  if (!auction.hasEnded) return refuse('state_changed')
  if (format.isSealed || format.schedule !== undefined) return refuse('bid_binding')
  const isLast = isLastToEnd(sale, id)
  const isAnyLot = state.group.has('corrections')
  if (!(isLast || isAnyLot) || state.auctions.inMemory(id) === undefined) return refuse('sale_moved_on')
  const refusal = state.office.refuseReopening(state, auction, { isLatest: isLast && !isOneOfMany, override })
  if (refusal !== undefined) return refusal
  const { leader, maxBid, price = 0 } = findRestoredLead(auction)
  const paddle = leader && sale.paddleOf(leader.id)
  if (paddle === undefined) return undefined
  const lead = { maxBid, price }
  const undone = state.office.findChangedPrice(state, auction, paddle.bidderId)
  return exceedsLimitOnRestore(state, paddle, auction, lead, undone) ? refuse('over_limit') : undefined
}

function takeBackEnd(
  context: ApplyContext,
  auction: Auction,
  sale: Sale,
  by: SubjectId,
  closesAtMs: number | undefined,
): void {
  const { atMs, state } = context
  const waiting = closesAtMs === undefined ? findWaitingTimes(context, auction) : undefined
  const wasNamed = restoreBidding(state, auction)
  const { bidders, endedPosition, hammerPrice, highBidder, lot, price, terms, winner } = auction
  state.retention.reopened(endedPosition)
  state.changes.touch(state.retention)
  auction.hammerPrice = undefined
  auction.winner = undefined
  if (waiting) Object.assign(auction, waiting)
  else restartTimes(context, auction, closesAtMs)
  makeRoom(context, auction)
  auction.lot = { ...lot, retractions: (lot?.retractions ?? 0) + 1 }
  state.auctions.reopen(auction)
  if (waiting) state.auctions.setStatus(auction, 'scheduled')
  if (!waiting || sale.lastOver === lotOfId(auction.id)?.number) sale.lastOver = undefined
  state.changes.touch(sale)
  noteClaims(state, auction, ...bidders)

  const askingBid = askingBidAt(auction, atMs)
  const buyNow = offeredBuyNow(auction)
  context.publish({
    type: 'lot_reopened',
    ...stamp(context, auction),
    closesAt: auction.closesAtMs,
    askingBid,
    ...(buyNow !== undefined && { buyNow }),
    ...(wasNamed && {
      restored: {
        ...(price !== undefined && { price }),
        ...(highBidder && { highBidder: aliasOf(highBidder) }),
      },
    }),
    ...(waiting && { opensAt: waiting.opensAtMs }),
  })
  renameLeader(context, auction)
  tellSale(context, auction, sale)
  for (const bidder of standingBidders(auction))
    publishPrivate(context, bidder === highBidder ? 'leading' : 'outbid', bidder, price ?? 0, askingBid)
  if (!state.office.voidReopened(context, auction, by) && winner !== undefined && hammerPrice !== undefined) {
    const total = computeLotTotal(terms, hammerPrice)
    const paddle = sale.paddleOf(winner.id)
    if (paddle !== undefined) {
      paddle.won -= total
      state.changes.touch(paddle)
    }
    const { epoch, id: auctionId, seq } = auction
    const { currency, sellerId } = terms
    const of = { auctionId, seq, epoch, atMs, sellerId, winnerId: winner.id, currency }
    context.publish({ type: 'sale_undone', ...of, hammerPrice: total, ...chargedOn(context, auction, total) })
  }
  notify(context, 'REOPENED_AUCTION', auction)
  // A lot that was cancelled just before it opened still has its absentee bids.
  if (!waiting) placeAbsenteeBids(context, auction)
}

type Times = Pick<Auction, 'closesAtMs' | 'opensAtMs'>

/** The times of a lot that never opened, if its opening is still ahead. They follow a sale that has a new date. */
function findWaitingTimes({ atMs, state }: ApplyContext, auction: Auction): Times | undefined {
  const { closesAtMs, endedAtMs, lot } = auction
  const ownMs = lot?.named?.opensAtMs ?? auction.opensAtMs
  if (!state.group.has('waiting_book') || ownMs <= endedAtMs) return undefined

  const { opensAtMs: saleOpensMs = 0, closesAtMs: saleClosesMs = Infinity } = termsOfLot(state, auction) ?? {}
  const missesSale = followsSchedule(auction) && ownMs >= saleClosesMs
  const opensAtMs = missesSale ? saleOpensMs : Math.max(ownMs, saleOpensMs)
  if (opensAtMs <= atMs) return undefined
  if (opensAtMs === ownMs) return { opensAtMs, closesAtMs }

  const newCloseMs = findClose(state, auction.id, auction.terms.asRequested(), opensAtMs)
  return { opensAtMs, closesAtMs: Math.min(newCloseMs, state.limits.closesAtMsMax) }
}

/** Sets the times of a lot that opens now. */
function restartTimes(context: ApplyContext, auction: Auction, closesAtMs: number | undefined): void {
  const { atMs, state } = context
  // The lot may have been withdrawn before it opened.
  if (state.group.has('corrections')) auction.opensAtMs = Math.min(auction.opensAtMs, atMs)
  const turnMs = findTurn(auction)
  auction.closesAtMs = closesAtMs ?? closeAfterRestart(context, auction)
  if (extendsAlone(state, auction)) setTurn(state, auction, turnMs)
}
