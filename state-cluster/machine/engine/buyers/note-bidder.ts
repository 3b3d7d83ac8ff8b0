/**
 * note_bidder: records that another group accepted a bid from a buyer.
 *
 * Replies: done, also for an unknown buyer. Events and outbox entries: none.
 *
 * Buyers are stored in the first group, which records its own bids without this command. A buyer who has bid
 * in any group is never evicted and never expires.
 * Source: docs/internals/spec.md BUYER5, BUYER6.
 */
import { id } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'

/** Tells the first group that another group accepted a bid from this buyer. Idempotent. */
export const noteBidderCommand = declareCommand('note_bidder', 34, { buyerId: id<SubjectId>() }).as({
  mayRepeat: true,
  run({ state }, { buyerId }) {
    state.buyers.noteBid(buyerId)
    return { ok: true, type: 'done' }
  },
})
