/**
 * note_bidder: records that another group accepted a bid from a buyer.
 *
 * Replies: done, also for an unknown buyer. Events and outbox entries: none.
 *
 * Buyers are stored in the first group, which records its own bids without this command. A buyer who has bid
 * in any group is never evicted and never expires.
 * Source: docs/reference/spec.md BUYER5, BUYER6.
 */
import type { ApplyContext, Reply } from '../../core/domain.ts'
import type { NoteBidder } from './commands.ts'

export function noteBidder({ state }: ApplyContext, { buyerId }: NoteBidder): Reply {
  state.buyers.noteBid(buyerId)
  return { ok: true, type: 'done' }
}
