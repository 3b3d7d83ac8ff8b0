/**
 * The events of commit-reveal bidding, with stable codes. No event contains a bid amount.
 *
 * Source: docs/internals/spec.md COMMIT3, COMMIT6, COMMIT10.
 */

import { count, id, text, type VariantOf, variant } from '../../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import { accountEvent, auctionEvent } from '../events.ts'

/** Bids are closed; bidders reveal theirs until `closesAt`. */
export const revealStarted = auctionEvent('reveal_started', 128, { closesAt: count })

/** Tells a bidder to reveal its bid before `closesAt`. */
export const revealDue = accountEvent('reveal_due', 130, { closesAt: count })

/** Tells after-sale services that a bidder failed to reveal. `seq` is that of the auction's last event. */
export const depositForfeited = variant('deposit_forfeited', 129, {
  auctionId: id<AuctionId>(),
  seq: count,
  epoch: count,
  atMs: count,
  sellerId: id<SubjectId>(),
  /** The bidder who forfeits the deposit. */
  payerId: id<SubjectId>(),
  currency: text(3),
  deposit: count,
})

declare module '../../../core/domain.ts' {
  interface PublicEventTypes {
    readonly reveal_started: VariantOf<typeof revealStarted>
  }
  interface PrivateEventTypes {
    readonly reveal_due: VariantOf<typeof revealDue>
  }
  interface OperatorEventTypes {
    readonly deposit_forfeited: VariantOf<typeof depositForfeited>
  }
}
