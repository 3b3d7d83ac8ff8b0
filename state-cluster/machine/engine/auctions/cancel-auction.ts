/**
 * cancel_auction: cancels an auction that has not ended and is not past its deadline.
 *
 * Input: auction, and the seller or an operator. Replies: auction · auction_not_found · not_the_seller · state_changed ·
 * auction_closed, checked in this order. Events: auction_cancelled. Outbox entries: CANCELED_AUCTION.
 *
 * Invariant: a cancelled auction has no winner, and nobody gets won or lost.
 * Source: docs/internals/spec.md CLOSE4, CLOSE5, CLOSE7.
 */

import { declareCommand } from '../../core/command.ts'
import type { ApplyContext, CommandOf, Reply } from '../../core/domain.ts'
import { refuseByTime } from '../../core/refuse.ts'
import { conditions, managed } from './commands.ts'
import { cancel, isPastClose } from './lifecycle.ts'
import { manage } from './managed.ts'
import { managingRequest } from './requests.ts'

export const cancelAuctionCommand = declareCommand('cancel_auction', 68, { ...managed, ...conditions }).as({
  request: managingRequest,
  run: cancelAuction,
})

export function cancelAuction(context: ApplyContext, command: CommandOf<'cancel_auction'>): Reply {
  return manage(context, command, (auction) => {
    if (auction.hasEnded || isPastClose(auction, context.atMs)) return refuseByTime('auction_closed', auction)
    cancel(context, auction)
    return undefined
  })
}
