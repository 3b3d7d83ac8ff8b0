/**
 * resume_auction: starts the clock of a paused auction again.
 *
 * Input: auction, and the seller or an operator. Replies: auction · auction_not_found · not_the_seller · state_changed ·
 * auction_closed (ended) · not_paused · limit_exceeded (the deadline would pass the last date), checked in this order.
 * Events: auction_resumed, and those of absentee bids that an incident kept from being placed.
 *
 * Invariant: the auction has the time that was left at the pause, and any extension made meanwhile.
 * Source: docs/internals/spec.md PAUSE1–PAUSE3, CLOSE4, LIMIT3.
 */

import { declareCommand } from '../../core/command.ts'
import { refuse, refuseByTime } from '../../core/refuse.ts'
import { conditions, managed } from './commands.ts'
import { resume } from './lifecycle.ts'
import { manage } from './managed.ts'
import { managingRequest } from './requests.ts'
import { placeAbsenteeBids } from './sales/opening-bids.ts'
import { extendsAlone, findTurn, setTurn } from './sales/turns.ts'

/** Starts the clock again, with the time that was left at the pause. */
export const resumeAuctionCommand = declareCommand('resume_auction', 70, { ...managed, ...conditions }).as({
  request: managingRequest,
  run(context, command) {
    return manage(context, command, (auction) => {
      if (auction.hasEnded) return refuseByTime('auction_closed', auction)
      const { pausedAtMs } = auction
      if (pausedAtMs === undefined) return refuseByTime('not_paused', auction)
      const closesAtMs = auction.closesAtMs + (context.atMs - pausedAtMs)
      if (closesAtMs > context.state.limits.closesAtMsMax) return refuse('limit_exceeded')

      const turnMs = findTurn(auction)
      resume(context, auction)
      if (extendsAlone(context.state, auction)) setTurn(context.state, auction, turnMs)
      if (context.state.incidents.defersBidsOf(auction.id, pausedAtMs)) placeAbsenteeBids(context, auction)
      return undefined
    })
  },
})
