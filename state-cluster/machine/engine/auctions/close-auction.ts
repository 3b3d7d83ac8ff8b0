/**
 * close_auction: ends an open or paused auction now, instead of at its deadline.
 *
 * Input: auction, and the seller or an operator. Replies: auction · auction_not_found · not_the_seller · state_changed ·
 * auction_closed (ended, or bids are being revealed) · auction_not_open (scheduled) · paddle_needed, checked in this order. Events: auction_sold or
 * auction_passed, private won and lost. Outbox entries: WON_AUCTION when it is sold, END_OF_AUCTION.
 *
 * Invariant: the result is the one that the close at the deadline would give for the same bids.
 * Source: docs/internals/spec.md CLOSE2–CLOSE4.
 */

import { declareCommand } from '../../core/command.ts'
import type { ApplyContext, Reply } from '../../core/domain.ts'
import { refuse, refuseByTime } from '../../core/refuse.ts'
import { isUnnamed } from './auction.ts'
import { type CloseAuction, conditions, managed } from './commands.ts'
import { close } from './lifecycle.ts'
import { manage } from './managed.ts'
import { managingRequest } from './requests.ts'

/** Ends the auction now, by the rules of a close (sold or passed). */
export const closeAuctionCommand = declareCommand('close_auction', 67, { ...managed, ...conditions }).as({
  request: managingRequest,
  run: closeAuction,
})

export function closeAuction(context: ApplyContext, command: CloseAuction): Reply {
  return manage(context, command, (auction) => {
    if (auction.hasEnded || auction.isRevealing) return refuseByTime('auction_closed', auction)
    if (auction.status === 'scheduled') return refuseByTime('auction_not_open', auction)
    const { format, highBidder } = auction
    if (highBidder && isUnnamed(highBidder) && format.hammer(auction)) return refuse('paddle_needed')
    close(context, auction)
    return undefined
  })
}
