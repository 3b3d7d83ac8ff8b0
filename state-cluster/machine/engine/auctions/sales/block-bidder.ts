/**
 * block_bidder: blocks a bidder from all sales, or lifts the block.
 *
 * Input: the bidder, and whether it is blocked from now on. Replies: done · limit_exceeded (too many bidders
 * are blocked). Events: an audit event, in the first group only.
 *
 * Every group stores the whole list, because each decides the bids on its own lots (bidder-checks.ts). Existing
 * bids stand, and the bidder's paddles work as before once the block is lifted.
 *
 * Source: docs/internals/spec.md PADDLE5.
 */

import { flag, id } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { declareCommand, runOnce } from '../../../core/command.ts'
import { refuse } from '../../../core/refuse.ts'
import { requested, resent } from '../../../core/requested.ts'
import { publishAct, reason } from '../../house/acts.ts'

/**
 * An operator blocks a bidder from all sales, or lifts the block. The command is sent to every group with the
 * same request id.
 */
export const blockBidderCommand = declareCommand('block_bidder', 122, {
  ...requested,
  bidderId: id<SubjectId>(),
  isBlocked: flag,
  /** Set only for the first group, so that exactly one audit event is published. */
  isAct: flag,
  ...resent,
  reason,
}).as({
  /** An old retry is never run again, because it could undo a later decision. */
  request: runOnce(({ bidderId, isBlocked, reason }) => [bidderId, isBlocked, reason ?? null]),
  run(context, command) {
    const { bidderId, isAct, isBlocked, reason, requestId: request, subject: actor } = command
    const { limits, sales } = context.state
    const known = sales.blockOf(bidderId)
    if (isBlocked && known === undefined && sales.blockedCount >= limits.blockedBiddersMax)
      return refuse('limit_exceeded')
    const given = reason === undefined ? {} : { reason }
    if (isBlocked) sales.block(bidderId, { sinceMs: known?.sinceMs ?? context.atMs, ...given })
    else sales.unblock(bidderId)
    if (isAct) {
      const act = isBlocked ? 'block_bidder' : 'unblock_bidder'
      publishAct(context, { act, object: bidderId, actor, role: 'operator', request, ...given })
    }
    return { ok: true, type: 'done' }
  },
})
