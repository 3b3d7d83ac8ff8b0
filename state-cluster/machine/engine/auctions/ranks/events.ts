/**
 * The events of rank-only auctions, with stable codes.
 *
 * An event sent to a bidder contains no amount and names no other bidder.
 *
 * Source: docs/internals/spec.md RANK3, RANK4.
 */
import { count, type VariantOf } from '../../../../../lib/wire/codec.ts'
import { accountEvent, alias } from '../events.ts'

/** Tells a bidder its new rank, starting at 1. */
export const ranked = accountEvent('ranked', 144, { rank: count })

/** Tells the auction's seller (`bidderId`), who is buying here, that `bidder` has offered `price`. */
export const offerMade = accountEvent('offer_made', 145, { bidder: alias, price: count, rank: count })

declare module '../../../core/domain.ts' {
  interface PrivateEventTypes {
    readonly ranked: VariantOf<typeof ranked>
    readonly offer_made: VariantOf<typeof offerMade>
  }
}
