/**
 * The events of sales.
 * The stream of a lot has what the auctioneer does, that of the sale what all who follow it see.
 *
 * Invariant: what all may read names a bidder by its alias in the lot alone.
 * Source: docs/reference/spec.md SALE5, PADDLE7, CLERK2 to CLERK5.
 */

import {
  count,
  id,
  optional,
  type RecordOf,
  type Shape,
  text,
  type Variant,
  type VariantOf,
  variant,
  word,
} from '../../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../../../protocol/ids.ts'
import { accountEvent, alias, atPrice, auctionStatus, charged, reserveStatus, saleFacts } from '../events.ts'
import { depositKind } from './commands.ts'

const base = { seq: count, epoch: count, atMs: count }

function lotEvent<Type extends string, S extends Shape>(type: Type, code: number, shape: S) {
  return variant(type, code, { ...base, ...shape }) as unknown as Variant<
    { readonly type: Type; readonly auctionId: AuctionId } & RecordOf<typeof base & S>
  >
}

function saleEvent<Type extends string, S extends Shape>(type: Type, code: number, shape: S) {
  return variant(type, code, { atMs: count, ...shape }) as unknown as Variant<
    { readonly type: Type; readonly saleId: SaleId; readonly atMs: number } & RecordOf<S>
  >
}

/** The last bid does not count any more; all is as before it. */
const bidRetracted = lotEvent('bid_retracted', 112, {
  /** Absent: there is no bid now. */
  price: optional(count),
  askingBid: count,
  bidCount: count,
  highBidder: optional(alias),
  /** Whose bid it was. */
  bidder: alias,
  reserve: reserveStatus,
  /** Where it is offered again, or still. */
  buyNow: optional(count),
})
const askingBidSet = lotEvent('asking_bid_set', 113, { askingBid: count })

/** Its end does not count any more: it is open, with the bids that it had. */
const lotReopened = lotEvent('lot_reopened', 116, {
  closesAt: count,
  askingBid: count,
  /** Where it is offered again. */
  buyNow: optional(count),
})
/** In the account of the bidder who leads a lot that is open again. */
const leading = accountEvent('leading', 117, atPrice)
/** For what follows a sale: the `sale_made` of this lot before it does not count. `seq` is that of `lot_reopened`. */
const saleUndone = variant('sale_undone', 118, { ...saleFacts, charged })

const lotChanged = saleEvent('lot_changed', 114, {
  number: text(8),
  /** That of the lot's own event that says so. */
  seq: count,
  status: auctionStatus,
  hammerPrice: optional(count),
})
const announced = saleEvent('announced', 115, {
  number: text(8),
  kind: word({ fair_warning: 1, note: 2 }),
  text: text(),
})

/** For what follows a sale, and collects or pays. */
const depositRecorded = variant('deposit_recorded', 119, {
  saleId: id<SaleId>(),
  atMs: count,
  bidderId: id<SubjectId>(),
  kind: depositKind,
  currency: text(3),
  amount: count,
  reference: text(),
})

export const lotEvents = [bidRetracted, askingBidSet, lotReopened]
export const paddleEvents = [leading]
export const undoneEvents = [saleUndone]
export const saleEvents = [lotChanged, announced]
export const depositEvents = [depositRecorded]

declare module '../../../domain.ts' {
  interface PublicEventTypes {
    readonly bid_retracted: VariantOf<typeof bidRetracted>
    readonly asking_bid_set: VariantOf<typeof askingBidSet>
    readonly lot_reopened: VariantOf<typeof lotReopened>
  }
  interface PrivateEventTypes {
    readonly leading: VariantOf<typeof leading>
  }
  interface OperatorEventTypes {
    readonly sale_undone: VariantOf<typeof saleUndone>
  }
  interface OperatorEventTypes {
    readonly deposit_recorded: VariantOf<typeof depositRecorded>
  }
  interface OpenEventTypes {
    readonly lot_changed: VariantOf<typeof lotChanged>
    readonly announced: VariantOf<typeof announced>
  }
}
