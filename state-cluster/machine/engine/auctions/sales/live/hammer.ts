/**
 * hammer_lot sells a lot to its leading bid, and pass_lot ends it unsold. Unlike close_auction, neither does the other's job.
 *
 * Replies: auction · those of `manageLot` · auction_closed or auction_not_open · bid_binding (not an English lot), then each
 * command's own rejections. Events and outbox entries: those of a close, and audit events.
 *
 * Source: docs/internals/spec.md LIVE5 to LIVE7.
 */

import { count, mark, optional } from '../../../../../../lib/wire/codec.ts'
import type { ApplyContext, Rejected } from '../../../../core/domain.ts'
import { refuse, refuseByTime } from '../../../../core/refuse.ts'
import { type Auction, isUnnamed } from '../../auction.ts'
import { isPastClose, pass, sell } from '../../lifecycle.ts'
import { manageLot } from '../auctioneer.ts'
import { conditions, managed } from '../commands.ts'
import { declareStaffCommand } from '../staff-command.ts'
import { findHolder, isBelowReserve, noteReserve, refusePrice, sellToNamed } from './named-buyer.ts'

export function refuseUnlessRunning({ atMs }: ApplyContext, auction: Auction): Rejected | undefined {
  if (auction.hasEnded || isPastClose(auction, atMs)) return refuseByTime('auction_closed', auction)
  if (auction.status === 'scheduled') return refuseByTime('auction_not_open', auction)
  return auction.format.name === 'english' ? undefined : refuse('bid_binding')
}

/** Sells a lot to its leading bid. `paddle` names the buyer if that bid has no paddle. */
const hammerLotCommand = declareStaffCommand('hammer_lot', 320, {
  ...managed,
  paddle: optional(count),
  belowReserve: optional(mark),
  ...conditions,
}).as({
  identity: ['auctionId', 'paddle', 'belowReserve'],
  /**
   * Sells a running lot to its leading bid. Rejects with no_bid, state_changed (another paddle leads),
   * reserve_not_met, paddle_needed, or a code of `findHolder` or `refusePrice`.
   */
  run(context, command) {
    const { state } = context
    const { belowReserve, paddle } = command
    return manageLot(context, command, (auction) => {
      const refusal = refuseUnlessRunning(context, auction)
      if (refusal !== undefined) return refusal
      const { highBidder, price } = auction
      if (highBidder === undefined || price === undefined) return refuse('no_bid')
      const leading = state.sales.ofLot(auction)?.paddleOf(highBidder.id)?.number
      if (leading !== undefined && (paddle ?? leading) !== leading)
        return { ok: false, code: 'state_changed', field: 'paddle', seq: auction.seq }
      if (isBelowReserve(auction, price) && !belowReserve) return refuse('reserve_not_met')
      if (!isUnnamed(highBidder)) {
        noteReserve(context, auction, price, command)
        sell(context, auction, { winner: highBidder, price })
        return undefined
      }
      const buyerId = paddle === undefined ? refuse('paddle_needed') : findHolder(state, auction, paddle)
      if (typeof buyerId !== 'string') return buyerId
      const beyond = refusePrice(state, auction, buyerId, price)
      if (beyond !== undefined) return beyond
      noteReserve(context, auction, price, command)
      sellToNamed(context, auction, buyerId, price)
      return undefined
    })
  },
})

/** Closes a running lot unsold. Rejects with `bid_binding` if a paddle leads and has met the reserve. */
const passLotCommand = declareStaffCommand('pass_lot', 321, { ...managed, ...conditions }).as({
  identity: ['auctionId'],
  run(context, command) {
    return manageLot(context, command, (auction) => {
      const refusal = refuseUnlessRunning(context, auction)
      if (refusal !== undefined) return refusal
      const { format, highBidder } = auction
      if (highBidder !== undefined && !isUnnamed(highBidder) && format.hammer(auction) !== undefined)
        return refuse('bid_binding')
      pass(context, auction)
      return undefined
    })
  },
})

export const hammerCommands = [hammerLotCommand, passLotCommand] as const
