/**
 * The commands of the desk. All need the feature `sale_day`.
 *
 * Source: docs/reference/spec.md LIVE5 to LIVE10.
 */
import {
  added,
  count,
  flag,
  id,
  mark,
  number,
  optional,
  type VariantOf,
  variant,
} from '../../../../../../lib/wire/codec.ts'
import type { AuctionId } from '../../../../../../protocol/ids.ts'
import { requested, resent } from '../../../../core/requested.ts'
import { reason } from '../../../house/acts.ts'
import { writtenKind } from '../../lot-state.ts'
import { conditions } from '../commands.ts'

const managed = { ...requested, operator: flag, auctionId: id<AuctionId>() }

/** Sells a lot to its leading bid. `paddle` names the buyer if that bid has no paddle. */
export const hammerLot = variant('hammer_lot', 320, {
  ...managed,
  paddle: optional(count),
  belowReserve: optional(mark),
  ...conditions,
})
export const passLot = variant('pass_lot', 321, { ...managed, ...conditions })
export const enterWrittenBid = variant('enter_written_bid', 322, {
  ...managed,
  paddle: count,
  kind: writtenKind,
  amount: optional(number),
  mayLower: optional(mark),
  ...resent,
  reason,
})
export const withdrawWrittenBid = variant('withdraw_written_bid', 323, {
  ...managed,
  paddle: count,
  ...resent,
  reason,
})
export const enterPaperResult = variant('enter_paper_result', 324, {
  ...managed,
  paddle: count,
  amount: number,
  belowReserve: optional(mark),
  overrides: optional(mark),
  ...resent,
  reason,
  /** A new buyer is told only when the same result is entered without this. Needs the feature `outside_checks`. */
  holdsWin: added(mark),
})

export type HammerLot = VariantOf<typeof hammerLot>
export type PassLot = VariantOf<typeof passLot>
export type EnterWrittenBid = VariantOf<typeof enterWrittenBid>
export type WithdrawWrittenBid = VariantOf<typeof withdrawWrittenBid>
export type EnterPaperResult = VariantOf<typeof enterPaperResult>

declare module '../../../../core/domain.ts' {
  interface CommandTypes {
    readonly hammer_lot: HammerLot
    readonly pass_lot: PassLot
    readonly enter_written_bid: EnterWrittenBid
    readonly withdraw_written_bid: WithdrawWrittenBid
    readonly enter_paper_result: EnterPaperResult
  }
}
