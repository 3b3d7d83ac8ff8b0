/**
 * block_bidder: the house takes no bids of a bidder in sales, or takes them again.
 *
 * Input: the bidder, and whether it is blocked from now on. Replies: done · limit_exceeded (so many are blocked). Events: an act, in
 * the first group. Each group has the whole list, because each decides about bids on its lots. Leaves the refusal to admission.ts.
 *
 * Invariant: bids that were made before stand, and paddles are as before once the bidder may bid again.
 * Source: docs/reference/spec.md PADDLE5.
 */
import type { ApplyContext, Reply, RequestRules } from '../../../domain.ts'
import { refuse } from '../../../refuse.ts'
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

/** A decision of long ago must not undo a later one. */
export const blockBidderRequest: RequestRules<BlockBidder> = {
  content: ({ bidderId, isBlocked, reason }) => [bidderId, isBlocked, reason ?? null],
  isOwnRow: false,
  lastReply: () => undefined,
  noteLast: () => undefined,
  wasNeverAccepted: () => false,
}
