/** The events that say where a sold lot is, apart from its collection at the desk. */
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
  type ValueOf,
  type VariantOf,
  word,
} from '../../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import type { ByType } from '../../../core/command.ts'
import { bookEvent } from '../events.ts'
import { recordId } from '../ids.ts'

/** `pick_up_asked`: the delivery provider has been asked for a lot that stays at the desk. It needs `lasting_holds`. */
export const shipmentStatus = word({ with_carrier: 1, delivered: 2, failed: 3, pick_up_asked: 4 })

export const moneyHold = word({
  unpaid: 1,
  written_off: 2,
  credited: 3,
  unmatched: 5,
  disputed: 8,
  shipping: 9,
})

const measuredHold = record('hold and amount', { hold: moneyHold, amount: count })
export type MeasuredHold = ValueOf<typeof measuredHold>

/** A person's id and a count. It is never made from the address's text. */
export const addressVersion = text(160)

export const shipmentRecorded = bookEvent('shipment_recorded', 832, {
  purchaseId: recordId,
  status: shipmentStatus,
}).concerns({ records: ['purchaseId'] })

/** Staff let the lot leave although money holds it, or take that back. */
export const purchaseReleased = bookEvent('purchase_released', 833, {
  purchaseId: recordId,
  isReleased: flag,
  by: id<SubjectId>(),
  reason: optional(text()),
  /** Only its shipping held the lot, so the release covers nothing else. */
  isForShipping: added(mark),
  /** With `lasting_holds`: all that the release lifts. */
  covers: added(list(measuredHold)),
  /** The keys of the disputes in other sales that it covers. */
  farDisputes: added(list(text())),
}).concerns({ records: ['purchaseId'] })

/** The delivery that an order had only simulated no longer counts. */
export const deliveryUndone = bookEvent('delivery_undone', 834, {
  purchaseId: recordId,
  orderId: text(128),
  by: id<SubjectId>(),
  reason: text(),
}).concerns({ records: ['purchaseId'] })

/** Staff keep the lot back, whether or not it is paid, or lift that hold. */
export const purchaseHeld = bookEvent('purchase_held', 835, {
  purchaseId: recordId,
  isHeld: flag,
  by: id<SubjectId>(),
  reason: optional(text()),
  /** With `lasting_holds`: the event replaces every hold of this lot, whoever has bought it. */
  lotId: added(id<AuctionId>()),
}).concerns({ records: ['purchaseId'] })

/** The lot was packed for this address, or `by` has confirmed the address since. */
export const packingRecorded = bookEvent('packing_recorded', 836, {
  purchaseId: recordId,
  addressVersion,
  by: optional(id<SubjectId>()),
}).concerns({ records: ['purchaseId'] })

/** The order's delivery failed, and the purchase goes on under a new order. */
export const shipmentRepeated = bookEvent('shipment_repeated', 837, {
  purchaseId: recordId,
  orderId: text(128),
  by: id<SubjectId>(),
}).concerns({ records: ['purchaseId'] })

export type PurchaseReleased = VariantOf<typeof purchaseReleased>
export type ShipmentRepeated = VariantOf<typeof shipmentRepeated>
export type PurchaseHeld = VariantOf<typeof purchaseHeld>
export type DeliveryUndone = VariantOf<typeof deliveryUndone>
export type ShipmentRecorded = VariantOf<typeof shipmentRecorded>

export const handoverEvents = [
  shipmentRecorded,
  purchaseReleased,
  deliveryUndone,
  purchaseHeld,
  packingRecorded,
  shipmentRepeated,
] as const

declare module '../../../core/domain.ts' {
  interface BookEventTypes extends ByType<typeof handoverEvents> {}
}
