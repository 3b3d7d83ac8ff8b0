/**
 * note_bidder: a bid of a buyer was accepted in another group.
 *
 * Input: a buyer. Replies: done, also where there is none. Events and outbox entries: none. Buyers live in the first
 * group; its own bids are noted there without a command.
 *
 * Invariant: a buyer that has bid, in whichever group, is neither displaced nor forgotten from then on.
 * Source: docs/reference/spec.md BUYER5, BUYER6.
 */
import type { ApplyContext, Reply } from '../../domain.ts'
import type { NoteBidder } from './commands.ts'

export function noteBidder({ state }: ApplyContext, { buyerId }: NoteBidder): Reply {
  state.buyers.noteBid(buyerId)
  return { ok: true, type: 'done' }
}
