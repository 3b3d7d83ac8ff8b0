/**
 * The fields and replies that the commands which copy sales and move lots share.
 *
 * Most are steps of an intent, which the server authorised when it recorded the intent. They can all be repeated.
 * Source: docs/internals/spec/copies.md.
 */

import { added, count, flag, id, list, mark, optional, record } from '../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../../protocol/ids.ts'
import { requested } from '../../core/requested.ts'
import { paddleStatus } from '../../engine/auctions/sales/commands.ts'

export const saleId = id<SaleId>()
export const lotId = id<AuctionId>()
/** For the audit log. */
export const sender = record('sender', { ...requested, operator: flag })
/** Names one move in both sales' books. */
export const moveId = id()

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
