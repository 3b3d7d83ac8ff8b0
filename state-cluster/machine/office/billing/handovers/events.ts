/** The events that say where a sold lot is, apart from its collection at the desk. */
import { added, flag, id, mark, optional, text, type VariantOf, word } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { ByType } from '../../../core/command.ts'
import { bookEvent } from '../events.ts'
import { recordId } from '../ids.ts'

export const shipmentStatus = word({ with_carrier: 1, delivered: 2, failed: 3 })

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
}).concerns({ records: ['purchaseId'] })

export type PurchaseHeld = VariantOf<typeof purchaseHeld>
export type DeliveryUndone = VariantOf<typeof deliveryUndone>
export type ShipmentRecorded = VariantOf<typeof shipmentRecorded>

export const handoverEvents = [shipmentRecorded, purchaseReleased, deliveryUndone, purchaseHeld] as const

declare module '../../../core/domain.ts' {
  interface BookEventTypes extends ByType<typeof handoverEvents> {}
}
