/**
 * undo_simulation: takes back what a simulated provider reported of a lot.
 *
 * The books know which payments were simulated. Only the lot's order knows that of a delivery, so the sender names that order.
 * Replies: done · sale_not_found · limit_exceeded. Events: delivery_undone, collection_recorded, payment_undone, return_recorded,
 * payment_recorded. Source: docs/internals/spec.md AFTER37.
 */
import { optional, text } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { invoiceTextLengthMax } from '../../../../../protocol/office/billing/invoice-terms.ts'
import type { ApplyContext } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import type { Book } from '../book.ts'
import { declareBookCommand, withStaffBook } from '../book-commands.ts'
import { listLotPayments } from '../cards/cover.ts'
import { writeReturn } from '../cards/give-back.ts'
import { cardsOf, type Payment } from '../cards/records.ts'
import { recordId } from '../ids.ts'
import { writeCollection } from '../invoices/collect.ts'
import { invoicesOf } from '../invoices/invoice.ts'
import { settleAccount } from '../invoices/settle.ts'
import { canUndoPayments, takeBackPayments } from '../invoices/undo.ts'
import { deliveryUndone } from './events.ts'

interface Why {
  readonly by: SubjectId
  readonly reason: string
}

export const undoSimulationCommand = declareBookCommand('undo_simulation', 834, {
  /** Any purchase of the lineage. */
  purchaseId: recordId,
  reason: text(invoiceTextLengthMax),
  /** The order that simulated the lot's delivery. Without it, a delivery stays. */
  deliveredBy: optional(text(128)),
}).inBook(withStaffBook, {
  run(context, book, { deliveredBy, purchaseId, reason, subject: by }) {
    const purchase = book.purchase(invoicesOf(book).lineages.findLatestId(purchaseId))
    if (purchase === undefined) return refuse('sale_not_found')
    const payments = listLotPayments(book, purchase.id).filter(
      ({ net, recorded }) => recorded.provider === 'simulated' && net > 0,
    )
    if (!payments.every(({ recorded }) => canUndoPayments(book, recorded.payerId)))
      return refuse('limit_exceeded')

    if (deliveredBy !== undefined) undoDelivery(context, book, purchase.id, deliveredBy, { by, reason })
    for (const payment of payments) undoPayment(context, book, payment, { by, reason })
    return { ok: true, type: 'done' }
  },
})

function undoDelivery(
  context: ApplyContext,
  book: Book,
  purchaseId: string,
  orderId: string,
  why: Why,
): void {
  const { lineages, placements } = invoicesOf(book)
  const { purchaseIds, undoneDeliveries = [] } = lineages.get(purchaseId)
  // The lot may since have been delivered for real.
  if (undoneDeliveries.some((one) => one.orderId === orderId)) return
  book.write(context, deliveryUndone, { purchaseId, orderId, ...why })

  // A mark that staff made at the desk is real. A mark that was written with its invoice only repeats an earlier one.
  const placed = purchaseIds.flatMap((id) => placements.get(id) ?? [])
  const isCollectedAtDesk = placed.some(({ invoice, position }) => {
    const mark = invoice.collected.get(position)
    return mark?.by !== undefined && mark.atMs !== invoice.issued.atMs
  })
  const latest = placed.at(-1)
  if (latest?.invoice.collected.has(latest.position) && !isCollectedAtDesk)
    writeCollection(context, book, latest.invoice, [latest.position], false, why.by)
}

function undoPayment(context: ApplyContext, book: Book, payment: Payment, why: Why): void {
  const { net, recorded, returns } = payment
  const records = invoicesOf(book).payments.filter(({ source }) => source === recorded.id)

  // Only a whole payment on an invoice can be undone. Otherwise the simulated money leaves as it came.
  if (records.length === 0 || returns.length > 0)
    writeReturn(context, book, payment, undefined, { amount: net, status: 'succeeded', ...why, isUndo: true })
  else {
    takeBackPayments(context, book, records, { ...why, cause: 'mistake', isSimulated: true })
    for (const { payerId } of records) settleAccount(context, book, payerId)
  }
  cardsOf(book)
}
