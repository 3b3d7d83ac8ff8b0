/**
 * pause_auction: stops the clock of an open auction.
 *
 * Input: auction, and the seller or an operator. Replies: auction · auction_not_found · not_the_seller · state_changed ·
 * auction_closed (ended, or past its deadline) · auction_not_open (scheduled or paused), checked in this order.
 * Events: auction_paused.
 *
 * Invariant: an auction whose deadline has passed cannot be paused, so a pause never postpones a due close.
 * Source: docs/internals/spec.md PAUSE1, PAUSE3, CLOSE4, CLOSE7.
 */

import { declareCommand } from '../../core/command.ts'
import type { ApplyContext, Reply } from '../../core/domain.ts'
import { refuseByTime } from '../../core/refuse.ts'
import { conditions, managed, type PauseAuction } from './commands.ts'
import { isPastClose, pause } from './lifecycle.ts'
import { manage } from './managed.ts'
import { managingRequest } from './requests.ts'

export const pauseAuctionCommand = declareCommand('pause_auction', 69, { ...managed, ...conditions }).as({
  request: managingRequest,
  run: pauseAuction,
})

export function pauseAuction(context: ApplyContext, command: PauseAuction): Reply {
  return manage(context, command, (auction) => {
    if (auction.hasEnded || isPastClose(auction, context.atMs)) return refuseByTime('auction_closed', auction)
    if (auction.status !== 'open') return refuseByTime('auction_not_open', auction)
    pause(context, auction)
    return undefined
  })
}
