/**
 * The commands that correct bids. All need the feature `corrections`.
 *
 * Source: docs/reference/spec.md UNDO2 to UNDO5, LIVE14.
 */
import { count, flag, id, number, optional, type VariantOf, variant } from '../../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../../../protocol/ids.ts'
import { requested, resent } from '../../../core/requested.ts'
import { reason } from '../../house/acts.ts'
import { conditions } from '../sales/commands.ts'

const managed = { ...requested, operator: flag, auctionId: id<AuctionId>() }

export const removeBids = variant('remove_bids', 400, {
  ...managed,
  bidderId: id<SubjectId>(),
  ...conditions,
})
export const removeSaleBids = variant('remove_sale_bids', 401, {
  ...requested,
  operator: flag,
  saleId: id<SaleId>(),
  bidderId: id<SubjectId>(),
  ...resent,
  reason,
})
export const restartLot = variant('restart_lot', 402, { ...managed, ...conditions })
export const executeWrittenBid = variant('execute_written_bid', 403, {
  ...managed,
  paddle: count,
  /** How far to bid against the reserve. */
  amount: optional(number),
  /** Whether the leading telephone bid, which has no paddle, is this bidder's. */
  holdsBid: optional(flag),
  ...conditions,
})

export type RemoveBids = VariantOf<typeof removeBids>
export type RemoveSaleBids = VariantOf<typeof removeSaleBids>
export type RestartLot = VariantOf<typeof restartLot>
export type ExecuteWrittenBid = VariantOf<typeof executeWrittenBid>

declare module '../../../core/domain.ts' {
  interface CommandTypes {
    readonly remove_bids: RemoveBids
    readonly remove_sale_bids: RemoveSaleBids
    readonly restart_lot: RestartLot
    readonly execute_written_bid: ExecuteWrittenBid
  }
}
