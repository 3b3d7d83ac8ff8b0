/**
 * The commands that copy and hide sales, move their lots, and sell a second one of a lot.
 *
 * Most are steps of an intent, which the server authorised when it recorded the intent. They can all be repeated.
 * Source: docs/reference/spec/copies.md.
 */

import {
  added,
  count,
  flag,
  id,
  list,
  mark,
  optional,
  record,
  text,
  type VariantOf,
  variant,
} from '../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, ServerId, SubjectId } from '../../../../protocol/ids.ts'
import { requested } from '../../core/requested.ts'
import { auctionTerms, privateFields } from '../../engine/auctions/commands.ts'
import { paddleStatus, saleTerms } from '../../engine/auctions/sales/commands.ts'
import { bookCommand } from '../billing/book-commands.ts'
import { appealShape, itemShape, settingsShape } from '../billing/giving/events.ts'
import { letterKind, wording } from '../billing/letters/records.ts'

const saleId = id<SaleId>()
const lotId = id<AuctionId>()
/** For the audit log. */
const sender = record('sender', { ...requested, operator: flag })
/** Names one move in both sales' books. */
const moveId = id()

export const beginCopy = variant('begin_copy', 672, {
  saleId,
  sender,
  from: saleId,
  sellerId: id<SubjectId>(),
  terms: saleTerms,
  letters: list(record('letter', { kind: letterKind, wording })),
  giving: record('giving', {
    ...settingsShape,
    appeals: list(record('appeal', appealShape)),
    items: list(record('item', itemShape)),
  }),
})

export const copiedPaddles = list(
  record('copied paddle', {
    bidderId: id<SubjectId>(),
    number: count,
    status: paddleStatus,
    limit: optional(count),
    hasJoined: flag,
    isTaxExempt: optional(mark),
    /** Shares the paddle of an earlier row with this number. */
    isPartner: added(mark),
  }),
  1_000,
)
export const copyPaddles = variant('copy_paddles', 673, { saleId, paddles: copiedPaddles })

/** Without `to`, the lot has gone back to its owner. */
export const releaseLot = variant('release_lot', 674, {
  auctionId: lotId,
  sender,
  moveId,
  to: optional(saleId),
})

export const receiveLot = variant('receive_lot', 675, {
  saleId,
  sender,
  moveId,
  from: lotId,
  serverId: id<ServerId>(),
  /** The lot gets the first free number from this one. Absent: it keeps its number if that is free. */
  firstLot: optional(count),
  terms: auctionTerms,
  private: privateFields,
})

export const recallLot = variant('recall_lot', 676, { saleId, sender, moveId, from: lotId })
export const restoreLot = variant('restore_lot', 677, { lotId, sender, moveId })
export const endPractice = variant('end_practice', 678, { saleId })
export const hideSale = bookCommand('hide_sale', 679, { isHidden: flag })

export const offerSecond = bookCommand('offer_second', 680, {
  auctionId: lotId,
  /** Default: the underbidder. */
  paddle: optional(count),
  /** Default: the buyer's highest bid, or else the winning bid. */
  price: optional(count),
  expiresInMs: count,
  isAccepted: optional(mark),
  reason: optional(text(512)),
})

export type BeginCopy = VariantOf<typeof beginCopy>
export type CopyPaddles = VariantOf<typeof copyPaddles>
export type ReleaseLot = VariantOf<typeof releaseLot>
export type ReceiveLot = VariantOf<typeof receiveLot>
export type RecallLot = VariantOf<typeof recallLot>
export type RestoreLot = VariantOf<typeof restoreLot>
export type EndPractice = VariantOf<typeof endPractice>
export type HideSale = VariantOf<typeof hideSale>
export type OfferSecond = VariantOf<typeof offerSecond>

declare module '../../core/domain.ts' {
  interface CommandTypes {
    readonly begin_copy: BeginCopy
    readonly copy_paddles: CopyPaddles
    readonly release_lot: ReleaseLot
    readonly receive_lot: ReceiveLot
    readonly recall_lot: RecallLot
    readonly restore_lot: RestoreLot
    readonly end_practice: EndPractice
    readonly hide_sale: HideSale
    readonly offer_second: OfferSecond
  }
}
