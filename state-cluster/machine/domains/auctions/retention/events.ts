/**
 * The events of removal: what went, what will go, and what stays.
 *
 *   house        history_removed: for operators, one for all that goes together
 *   ended        auction_ended for each auction, in order of their end: by age, what is to go
 *   archive/ID   auction_removed: all that is left of an auction, so that its id stays taken
 *
 * Invariant: a released code keeps its meaning.
 * Source: docs/reference/spec.md ARCHIVE5, ARCHIVE6.
 */

import { count, id, type Variant, type VariantOf, variant } from '../../../../../lib/wire/codec.ts'
import type { AuctionId } from '../../../../../protocol/ids.ts'

export const auctionEnded = variant('auction_ended', 80, { atMs: count, auctionId: id<AuctionId>() })

/** Written by the replicas in the place of the rows. `atMs`: when the auction ended. */
export const auctionRemoved = variant('auction_removed', 81, { atMs: count }) as unknown as Variant<{
  readonly type: 'auction_removed'
  readonly auctionId: AuctionId
  readonly atMs: number
}>

export const historyRemoved = variant('history_removed', 82, {
  atMs: count,
  auctions: count,
  /** They ended at `fromMs` at the earliest (0: since the beginning) and at `untilMs` at the latest … */
  fromMs: count,
  untilMs: count,
  /** … by events at these positions. */
  fromPosition: count,
  toPosition: count,
})

declare module '../../../domain.ts' {
  interface OperatorEventTypes {
    readonly auction_ended: VariantOf<typeof auctionEnded>
    readonly auction_removed: VariantOf<typeof auctionRemoved>
    readonly history_removed: VariantOf<typeof historyRemoved>
  }
}
