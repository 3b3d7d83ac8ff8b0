/**
 * reissue_invoice: cancels an invoice with a credit note, and issues the same charges to a corrected recipient.
 *
 * The purchases stay as they are. Payments, credits, discounts and collection marks follow them.
 * Replies: invoice_record · sale_not_found · invoice_not_found · state_changed (nothing is left of it) · limit_exceeded.
 * Events: credit_note_issued, invoice_line_added, invoice_issued, line_reduced, collection_recorded, payment_recorded.
 * Source: docs/internals/spec.md INVOICE16.
 */

import { integer, optional, text } from '../../../../../lib/wire/codec.ts'
import {
  invoiceTextLengthMax,
  waitingLinesMax,
} from '../../../../../protocol/office/billing/invoice-terms.ts'
import { refuse } from '../../../core/refuse.ts'
import { declareBookCommand } from '../book-commands.ts'
import { recordId } from '../ids.ts'
import { listGranted } from './carry.ts'
import { writeCollection } from './collect.ts'
import { invoiceLineAdded, issuer } from './events.ts'
import { type Invoice, isDiscount, type LotLine } from './invoice.ts'
import { writeInvoice } from './issue.ts'
import { recipient } from './recipients.ts'
import { describeDiscount, type NewDiscount } from './reductions.ts'
import { writeCreditNote } from './settle.ts'
import { sumGross, sumOf } from './shares.ts'
import { withInvoice } from './with-invoice.ts'

export const reissueInvoiceCommand = declareBookCommand('reissue_invoice', 264, {
  invoiceId: recordId,
  reason: text(invoiceTextLengthMax),
  recipient,
  keepMs: integer(0, 2 ** 43),
  issuer: optional(issuer),
}).as({
  ignored: ['keepMs', 'issuer'],
  run(context, command) {
    const { keepMs, reason, recipient, subject: by } = command
    const { books, recipients } = context.state
    return withInvoice(context, command, (book, old) => {
      const { groupId, payeeId, payerId } = old.issued
      if (old.credited === old.total) return refuse('state_changed')
      const lots = old.listLiveLots()
      const purchases = lots.map((position) => old.lines[position] as LotLine)
      const copies = copyExtraLines(old, purchases)
      // The invoices of a reverse auction have no extra lines.
      if (copies.length > (payeeId === undefined ? 2 * waitingLinesMax : 0)) return refuse('limit_exceeded')

      const positions = [...old.lines.keys()].filter((position) => !old.cancelled.has(position))
      writeCreditNote(context, book, old, { reason, by, positions })
      const extras = copies.map((line) =>
        book.write(context, invoiceLineAdded, { ...line, id: books.newId(book, 'l') }),
      )
      const issuer = command.issuer ?? old.issued.issuer
      const supplier = payeeId && recipients.get(payeeId, old.issued.supplier)
      const parties = {
        ...(issuer && { issuer }),
        ...(supplier && { suppliers: [{ payeeId, recipient: supplier }] }),
      }
      const draft = { payeeId, purchases, extras, replaces: old }
      const invoice = writeInvoice(
        context,
        book,
        { by, groupId, keepMs, ...parties },
        { payerId, recipient },
        draft,
      )
      const collected = lots.flatMap((position, at) => (old.collected.has(position) ? [at] : []))
      writeCollection(context, book, invoice, collected, true, by)
      return { ok: true, type: 'invoice_record', id: invoice.id }
    })
  },
})

/** The extra lines that bring the purchases to exactly what is left of the invoice. */
function copyExtraLines(old: Invoice, purchases: readonly LotLine[]): NewDiscount[] {
  const copies = old.lines.flatMap((line, position): NewDiscount[] => {
    if (old.cancelled.has(position) || isDiscount(line)) return []
    const left = old.leftOf(position)
    const total = sumGross(left)
    if (line.type === 'invoice_line_added')
      return [{ ...line, price: left.price, tax: left.tax, total, replaces: line.id }]
    if (total === line.total) return []
    return listGranted(old, position).map((share) => describeDiscount(line, share, share.isTaxed))
  })
  // Credits and discounts from before the feature `corrections` belong to no line.
  const lines = [...purchases, ...copies]
  const total = old.total - old.credited - sumOf(lines, 'total')
  const tax = old.tax - sumOf(lines, 'tax')
  if (total === 0 && tax === 0) return copies
  const rest = { price: total - tax, tax, total, taxBasisPoints: 0 }
  return [...copies, { payerId: old.issued.payerId, kind: 'discount', description: 'discount', ...rest }]
}
