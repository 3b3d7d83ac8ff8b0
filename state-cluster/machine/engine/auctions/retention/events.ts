/**
 * The retention events, by stream. A released code never changes its meaning.
 *
 *   house        history_removed: tells operators of each batch that is removed
 *   ended        auction_ended: one per auction in order of ending, which is the queue for removal
 *   archive/ID   auction_removed: a tombstone that keeps the auction's id taken
 *
 * Source: docs/internals/spec.md ARCHIVE5, ARCHIVE6.
 */

import { count, id, type Variant, type VariantOf, variant } from '../../../../../lib/wire/codec.ts'
import type { AuctionId } from '../../../../../protocol/ids.ts'

export const auctionEnded = variant('auction_ended', 80, { atMs: count, auctionId: id<AuctionId>() })

/** The tombstone that each replica writes in place of the rows. `atMs` is when the auction ended. */
export const auctionRemoved = variant('auction_removed', 81, { atMs: count }) as unknown as Variant<{
  readonly type: 'auction_removed'
  readonly auctionId: AuctionId
  readonly atMs: number
}>

export const historyRemoved = variant('history_removed', 82, {
  atMs: count,
  auctions: count,
  /** The removed auctions ended between `fromMs` (0 for the first batch) and `untilMs`. */
  fromMs: count,
  untilMs: count,
  /** The range of event positions in which they ended. */
  fromPosition: count,
  toPosition: count,
})

declare module '../../../core/domain.ts' {
  interface OperatorEventTypes {
    readonly auction_ended: VariantOf<typeof auctionEnded>
    readonly auction_removed: VariantOf<typeof auctionRemoved>
    readonly history_removed: VariantOf<typeof historyRemoved>
  }
}
