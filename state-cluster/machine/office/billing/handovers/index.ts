/**
 * The handovers domain: what the after-sale services report of a shipment, and staff's hold or release of a lot.
 *
 * | command | replies | events |
 * |---|---|---|
 * | record_shipment | done · sale_not_found | shipment_recorded, collection_recorded, prepayment_moved, payment_recorded |
 * | record_packing | done · sale_not_found | packing_recorded |
 * | repeat_shipment | done · sale_not_found · state_changed (the purchase is void, or the lot is lost or handed over) | shipment_repeated |
 * | release_purchase | see release.ts | |
 * | hold_purchase | done · sale_not_found · terms_invalid (no reason) · state_changed (the purchase is void, or the lot has left) | purchase_held |
 * | undo_simulation | see undo-simulation.ts | |
 *
 * Source: docs/internals/spec.md AFTER35, AFTER41 to AFTER43.
 */
import { flag, id, optional, text } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { type ByType, declareCommand } from '../../../core/command.ts'
import { compact } from '../../../core/compact.ts'
import type { Domain } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import { isLive } from '../book.ts'
import { declareBookCommand, withBook, withStaffBook } from '../book-commands.ts'
import { applyPrepayments, movePrepayments } from '../cards/pay.ts'
import { bookId, recordId } from '../ids.ts'
import { writeCollection } from '../invoices/collect.ts'
import { invoicesOf } from '../invoices/invoice.ts'
import { reason } from '../resale/commands.ts'
import {
  addressVersion,
  handoverEvents,
  packingRecorded,
  purchaseHeld,
  shipmentRecorded,
  shipmentRepeated,
  shipmentStatus,
} from './events.ts'
import { releasePurchaseCommand } from './release.ts'
import { undoSimulationCommand } from './undo-simulation.ts'

const done = { ok: true, type: 'done' } as const

/** It records what has happened, so it does not ask whether the lot could leave. A delivery is final, unless it was simulated. */
const recordShipmentCommand = declareCommand('record_shipment', 832, {
  bookId,
  purchaseId: recordId,
  status: shipmentStatus,
}).as({
  mayRepeat: true,
  run(context, command) {
    const { status } = command
    return withBook(context, command, (book) => {
      const { lineages, placements } = invoicesOf(book)
      const purchase = book.purchase(lineages.findLatestId(command.purchaseId))
      if (purchase === undefined) return refuse('sale_not_found')
      const known = lineages.get(purchase.id).shipment?.status
      if (known === status || known === 'delivered') return done
      // A parcel does not come back to the desk because its buyer removes their address.
      if (known === 'with_carrier' && status === 'pick_up_asked') return done

      book.write(context, shipmentRecorded, { purchaseId: purchase.id, status })
      const placed = isLive(purchase) ? placements.get(purchase.id) : undefined
      if (status === 'delivered' && placed?.invoice.collected.has(placed.position) === false)
        writeCollection(context, book, placed.invoice, [placed.position], true, undefined)

      // A merge from before this feature left the lot's prepayment behind.
      if (movePrepayments(context, book, purchase.id)) applyPrepayments(context, book, purchase.payerId)
      return done
    })
  },
})

/** The server has checked the permissions of `by`, who confirms a changed address. */
const recordPackingCommand = declareCommand('record_packing', 836, {
  bookId,
  purchaseId: recordId,
  addressVersion,
  by: optional(id<SubjectId>()),
}).as({
  mayRepeat: true,
  run(context, command) {
    const { addressVersion, by } = command
    return withBook(context, command, (book) => {
      const { lineages } = invoicesOf(book)
      const purchaseId = lineages.findLatestId(command.purchaseId)
      if (book.purchase(purchaseId) === undefined) return refuse('sale_not_found')

      if (lineages.get(purchaseId).packedFor !== addressVersion)
        book.write(context, packingRecorded, compact({ purchaseId, addressVersion, by }))
      return done
    })
  },
})

/** The server has checked the permissions of `by`. Only the order knows that its delivery has failed. */
const repeatShipmentCommand = declareCommand('repeat_shipment', 837, {
  bookId,
  purchaseId: recordId,
  orderId: text(128),
  by: id<SubjectId>(),
}).as({
  mayRepeat: true,
  run(context, command) {
    const { by, orderId } = command
    return withBook(context, command, (book) => {
      const invoices = invoicesOf(book)
      const purchase = book.purchase(invoices.lineages.findLatestId(command.purchaseId))
      if (purchase === undefined) return refuse('sale_not_found')
      const { id: purchaseId } = purchase
      if (invoices.lineages.get(purchaseId).repeats?.some((one) => one.orderId === orderId)) return done
      if (!isLive(purchase) || invoices.lost.has(purchaseId) || invoices.isHandedOver(purchaseId))
        return refuse('state_changed')

      book.write(context, shipmentRepeated, { purchaseId, orderId, by })
      return done
    })
  },
})

/** The carrier is asked only after the books have recorded that, so a hold that succeeds is in time. */
const holdPurchaseCommand = declareBookCommand('hold_purchase', 835, {
  purchaseId: recordId,
  isHeld: flag,
  reason: optional(reason),
}).inBook(withStaffBook, {
  run(context, book, { isHeld, purchaseId, reason, subject: by }) {
    const invoices = invoicesOf(book)
    const purchase = book.purchase(purchaseId)
    if (purchase === undefined) return refuse('sale_not_found')
    if (isHeld && reason === undefined) return refuse('terms_invalid')
    const hasLeft = invoices.isHandedOver(purchaseId) || invoices.lineages.isProviderAsked(purchaseId)
    if (!isLive(purchase) || (isHeld && hasLeft)) return refuse('state_changed')

    const lotId = context.state.group.has('lasting_holds') ? purchase.auctionId : undefined
    const staffHold = lotId ? invoices.staffHolds.find(lotId) : invoices.lineages.get(purchaseId).staffHold
    const isNews = isHeld ? staffHold?.reason !== reason : staffHold !== undefined
    if (isNews) book.write(context, purchaseHeld, compact({ purchaseId, isHeld, by, reason, lotId }))
    return done
  },
})

const commands = [
  recordShipmentCommand,
  releasePurchaseCommand,
  holdPurchaseCommand,
  undoSimulationCommand,
  recordPackingCommand,
  repeatShipmentCommand,
] as const

declare module '../../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
}

export const handovers: Domain = {
  name: 'handovers',
  firstCode: 832,
  commands,
  events: { billing: handoverEvents },
}
