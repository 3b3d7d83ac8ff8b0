/**
 * The events of auctions in which bidders see ranks, with stable codes.
 *
 * Invariant: what a bidder gets has no amount and names nobody else.
 * Source: docs/reference/spec.md RANK3, RANK4.
 */
import { count, type VariantOf } from '../../../../../lib/wire/codec.ts'
import { accountEvent, alias } from '../events.ts'

/** To a bidder: its bid has this place now, from 1 on. */
export const ranked = accountEvent('ranked', 144, { rank: count })

/** To the seller, who is the buyer here: `bidder` offers to do it at `price`. `bidderId` is the seller. */
export const offerMade = accountEvent('offer_made', 145, { bidder: alias, price: count, rank: count })

declare module '../../../domain.ts' {
  interface PrivateEventTypes {
    readonly ranked: VariantOf<typeof ranked>
    readonly offer_made: VariantOf<typeof offerMade>
  }
}
