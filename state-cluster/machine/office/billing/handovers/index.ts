/**
 * The handovers domain: what the after-sale services report of a shipment, and staff's hold or release of a lot.
 *
 * | command | replies | events |
 * |---|---|---|
 * | record_shipment | done · sale_not_found | shipment_recorded, collection_recorded, prepayment_moved, payment_recorded |
 * | release_purchase | done · sale_not_found · state_changed (the purchase is void, or the lot is lost) | purchase_released |
 * | hold_purchase | done · sale_not_found · terms_invalid (no reason) · state_changed (the purchase is void, or the lot has left) | purchase_held |
 * | undo_simulation | see undo-simulation.ts | |
 *
 * Source: docs/internals/spec.md AFTER34, AFTER35, AFTER39.
 */
import { flag, optional } from '../../../../../lib/wire/codec.ts'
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
import { Clearances } from './clearance.ts'
import { handoverEvents, purchaseHeld, purchaseReleased, shipmentRecorded, shipmentStatus } from './events.ts'
import { undoSimulationCommand } from './undo-simulation.ts'

const done = { ok: true, type: 'done' } as const

/** It records what has happened, so it does not ask whether the lot could leave. A delivery is final, unless it was simulated. */
const recordShipmentCommand = declareCommand('record_shipment', 832, {
  bookId,
  purchaseId: recordId,
  status: shipmentStatus,
}).as({
  feature: 'lot_handovers',
  mayRepeat: true,
  run(context, command) {
    const { status } = command
    return withBook(context, command, (book) => {
      const { lineages, placements } = invoicesOf(book)
      const purchase = book.purchase(lineages.findLatestId(command.purchaseId))
      if (purchase === undefined) return refuse('sale_not_found')
      const known = lineages.get(purchase.id).shipment?.status
      if (known === status || known === 'delivered') return done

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

const releasePurchaseCommand = declareBookCommand('release_purchase', 833, {
  purchaseId: recordId,
  isReleased: flag,
  reason: optional(reason),
}).inBook(withStaffBook, {
  feature: 'lot_handovers',
  run(context, book, { isReleased, purchaseId, reason, subject: by }) {
    const { lineages, lost } = invoicesOf(book)
    const purchase = book.purchase(purchaseId)
    if (purchase === undefined) return refuse('sale_not_found')
    if (!isLive(purchase) || (isReleased && lost.has(purchaseId))) return refuse('state_changed')

    // A graver hold can overtake a release, which staff may then renew.
    const clearances = new Clearances(context.state, book)
    const isNews = isReleased ? !clearances.find(purchase).isReleased : lineages.get(purchaseId).isReleased
    if (!isNews) return done

    const isForShipping = (isReleased && clearances.owesOnlyShipping(purchase)) || undefined
    book.write(context, purchaseReleased, compact({ purchaseId, isReleased, by, reason, isForShipping }))
    return done
  },
})

/** The carrier is asked only after the books have recorded that, so a hold that succeeds is in time. */
const holdPurchaseCommand = declareBookCommand('hold_purchase', 835, {
  purchaseId: recordId,
  isHeld: flag,
  reason: optional(reason),
}).inBook(withStaffBook, {
  feature: 'held_lots',
  run(context, book, { isHeld, purchaseId, reason, subject: by }) {
    const invoices = invoicesOf(book)
    const purchase = book.purchase(purchaseId)
    if (purchase === undefined) return refuse('sale_not_found')
    if (isHeld && reason === undefined) return refuse('terms_invalid')
    const hasLeft =
      invoices.isHandedOver(purchaseId) || invoices.lineages.describe(purchaseId) === 'with_carrier'
    if (!isLive(purchase) || (isHeld && hasLeft)) return refuse('state_changed')

    const { staffHold } = invoices.lineages.get(purchaseId)
    const isNews = isHeld ? staffHold?.reason !== reason : staffHold !== undefined
    if (isNews) book.write(context, purchaseHeld, compact({ purchaseId, isHeld, by, reason }))
    return done
  },
})

const commands = [
  recordShipmentCommand,
  releasePurchaseCommand,
  holdPurchaseCommand,
  undoSimulationCommand,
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
