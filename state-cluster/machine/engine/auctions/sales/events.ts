/**
 * The events of sales. The auctioneer's actions go to the lot's stream, and the sale's stream has the events
 * for everybody who follows the sale.
 *
 * Public events identify a bidder only by its alias in the lot.
 *
 * Source: docs/internals/spec.md SALE5, PADDLE7, CLERK2 to CLERK5.
 */

import {
  added,
  count,
  id,
  list,
  mark,
  optional,
  type RecordOf,
  record,
  type Shape,
  text,
  type Variant,
  type VariantOf,
  variant,
  word,
} from '../../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../../../protocol/ids.ts'
import {
  accountEvent,
  alias,
  atPrice,
  auctionStatus,
  charged,
  purchased,
  reserveStatus,
  saleFacts,
} from '../events.ts'
import { depositKind } from './commands.ts'

const base = { seq: count, epoch: count, atMs: count }

function lotEvent<Type extends string, S extends Shape>(type: Type, code: number, shape: S) {
  return variant(type, code, { ...base, ...shape }) as unknown as Variant<
    { readonly type: Type; readonly auctionId: AuctionId } & RecordOf<typeof base & S>
  >
}

export function saleEvent<Type extends string, S extends Shape>(type: Type, code: number, shape: S) {
  return variant(type, code, { atMs: count, ...shape }) as unknown as Variant<
    { readonly type: Type; readonly saleId: SaleId; readonly atMs: number } & RecordOf<S>
  >
}

/** Staff struck out bids. The fields describe the auction without them. */
const bidRetracted = lotEvent('bid_retracted', 112, {
  /** Absent: there is no bid now. */
  price: optional(count),
  askingBid: count,
  bidCount: count,
  highBidder: optional(alias),
  /** The alias of the bidder whose bid was retracted. */
  bidder: alias,
  reserve: reserveStatus,
  /** The buy-now price, if it is on offer after the retraction. */
  buyNow: optional(count),
  /** The `seq` of each bid. Absent: the latest bid that counted. Needs the feature `corrections`. */
  seqs: added(list(count)),
  /** After a link or its undoing: these bids now count for whoever placed the bid `movedTo`. `seqs` is then empty. */
  movedSeqs: added(list(count)),
  movedTo: added(count),
  /** Only the leader's public name has changed. `seqs` is then empty. Needs the feature `waiting_book`. */
  renamed: added(mark),
})
const askingBidSet = lotEvent('asking_bid_set', 113, { askingBid: count })

/** The lot's end was undone. The lot is for sale again with its previous bids. */
const lotReopened = lotEvent('lot_reopened', 116, {
  closesAt: count,
  askingBid: count,
  /** The buy-now price, if it is on offer again. */
  buyNow: optional(count),
  /** The price and the leader, if the buyer had been named at the hammer or on paper. */
  restored: added(record('restored lead', { price: optional(count), highBidder: optional(alias) })),
  /** Set if the lot had never opened, and so is scheduled again. Needs the feature `waiting_book`. */
  opensAt: added(count),
})
/** Tells a bidder that it leads a lot, after the lot reopens or its absentee bids are placed. */
const leading = accountEvent('leading', 117, atPrice)
/** Tells after-sale services that the lot's last `sale_made` is void. `seq` is that of `lot_reopened`. */
const saleUndone = variant('sale_undone', 118, { ...saleFacts, charged, ...purchased })

export const lotChange = {
  number: text(16),
  /** The `seq` of the corresponding event in the lot's own stream. */
  seq: count,
  status: auctionStatus,
}
const lotChanged = saleEvent('lot_changed', 114, { ...lotChange, hammerPrice: optional(count) })
const announced = saleEvent('announced', 115, {
  number: text(16),
  kind: word({ fair_warning: 1, note: 2 }),
  text: text(),
  /** The lot's `seq` at a fair warning. Needs the feature `fair_samples`. */
  seq: added(count),
})

/** Tells after-sale services of a change to a bidder's deposit. */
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

declare module '../../../core/domain.ts' {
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
