/**
 * block_bidder: blocks a bidder from all sales, or lifts the block.
 *
 * Input: the bidder, and whether it is blocked from now on. Replies: done · limit_exceeded (too many bidders
 * are blocked). Events: an audit event, in the first group only.
 *
 * Every group stores the whole list, because each decides the bids on its own lots (admission.ts). Existing
 * bids stand, and the bidder's paddles work as before once the block is lifted.
 *
 * Source: docs/reference/spec.md PADDLE5.
 */
import type { ApplyContext, Reply, RequestRules } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import { publishAct } from '../../house/acts.ts'
import type { BlockBidder } from './commands.ts'

export function blockBidder(context: ApplyContext, command: BlockBidder): Reply {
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
}

/** An old retry is never run again, because it could undo a later decision. */
export const blockBidderRequest: RequestRules<BlockBidder> = {
  content: ({ bidderId, isBlocked, reason }) => [bidderId, isBlocked, reason ?? null],
  isOwnRow: false,
  lastReply: () => undefined,
  noteLast: () => undefined,
  wasNeverAccepted: () => false,
}
