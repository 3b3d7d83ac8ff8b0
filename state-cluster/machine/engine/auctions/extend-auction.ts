/**
 * extend_auction: moves the deadline of an open or paused auction later by a given time.
 *
 * Input: auction, the seller or an operator, and `byMs`. Replies: auction · terms_invalid (`byMs` is not 1 ms to
 * 366 days) · auction_not_found · not_the_seller · state_changed · auction_closed (ended, or past its deadline) · auction_not_open
 * (scheduled) · limit_exceeded (the deadline would pass the last date), checked in this order.
 * Events: auction_extended, reason operator.
 *
 * Invariant: a deadline that has passed is not moved here.
 * Source: docs/internals/spec.md CLOSE4, CLOSE6, CLOSE7, LIMIT3.
 */

import { number } from '../../../../lib/wire/codec.ts'
import { declareCommand } from '../../core/command.ts'
import { isWithin } from '../../core/limits.ts'
import { refuse, refuseByTime } from '../../core/refuse.ts'
import { conditions, managed } from './commands.ts'
import { extend, isPastClose } from './lifecycle.ts'
import { manage } from './managed.ts'
import { managingRequest } from './requests.ts'
import { leaveSchedule } from './sales/schedule.ts'

export const extendAuctionCommand = declareCommand('extend_auction', 71, {
  ...managed,
  /** 1 ms to 366 days. */
  byMs: number,
  ...conditions,
}).as({
  request: managingRequest,
  run(context, command) {
    const { limits } = context.state
    if (!isWithin(command.byMs, 1, limits.extendMsMax)) return refuse('terms_invalid')
    return manage(context, command, (auction) => {
      if (auction.hasEnded || isPastClose(auction, context.atMs))
        return refuseByTime('auction_closed', auction)
      if (auction.status === 'scheduled') return refuseByTime('auction_not_open', auction)
      if (auction.terms.isLive) return { ok: false, code: 'terms_invalid', field: 'live' }
      const closesAtMs = auction.closesAtMs + command.byMs
      if (closesAtMs > limits.closesAtMsMax) return refuse('limit_exceeded')
      extend(context, auction, closesAtMs, 'operator')
      leaveSchedule(context, auction)
      return undefined
    })
  },
})
