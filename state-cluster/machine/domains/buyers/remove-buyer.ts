/**
 * remove_buyer: forgets name, interests and webhook of a buyer.
 *
 * Input: a buyer. Replies: done, also where there is none. Events and outbox entries: none. Leaves to the server who may
 * ask: the buyer itself and operators.
 *
 * Invariant: bids stay as they are; the id of a buyer that has bid is never given to another.
 * Source: docs/reference/spec.md BUYER7.
 */
import type { ApplyContext, Reply } from '../../domain.ts'
import type { RemoveBuyer } from './commands.ts'

export function removeBuyer({ state }: ApplyContext, { buyerId }: RemoveBuyer): Reply {
  const buyer = state.buyers.get(buyerId)
  if (buyer !== undefined && !buyer.isRemoved) state.buyers.remove(buyer)
  return { ok: true, type: 'done' }
}
