/**
 * record_payment, issue_credit_note and write_off_invoice: the commands that change an invoice's balance.
 *
 * | command | replies, in the order of the checks | events |
 * |---|---|---|
 * | record_payment | invoice_record · sale_not_found · invoice_not_found · reference_used · balance_changed · over_balance · limit_exceeded | payment_recorded |
 * | issue_credit_note | invoice_record · sale_not_found · invoice_not_found · terms_invalid · balance_changed · state_changed (a line is credited already) · over_balance · limit_exceeded | credit_note_issued, line_reduced, purchase_voided, sale_undone, payment_recorded |
 * | write_off_invoice | done · sale_not_found · invoice_not_found · terms_invalid (it is owed to a supplier) · balance_changed · state_changed (nothing is owed, or nothing is written off) · limit_exceeded | invoice_written_off |
 *
 * Source: docs/internals/spec.md INVOICE4 to INVOICE6, INVOICE20, INVOICE21.
 */

import { added, count, flag, id, mark, optional, text } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { amountMax } from '../../../../../protocol/money.ts'
import {
  invoiceTextLengthMax,
  paymentReferenceLengthMax,
} from '../../../../../protocol/office/billing/invoice-terms.ts'
import type { Rejected, Reply } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import type { Book } from '../book.ts'
import { declareBookCommand } from '../book-commands.ts'
import { cardsOf } from '../cards/records.ts'
import { isMarketplaceBook } from '../consignors/platform-fee.ts'
import { recordId } from '../ids.ts'
import { voidPurchase } from '../purchases.ts'
import { refuseField } from '../resale/purchase-checks.ts'
import { haveSharedBill } from '../shared-bills.ts'
import { ids, onLine, positive, type RecordPayment, tenderOptions } from './commands.ts'
import {
  type InvoiceAct,
  lotLost,
  type PaymentRecorded,
  paymentKind,
  paymentMethod,
  signed,
} from './events.ts'
import { type Invoice, invoicesOf, type Line } from './invoice.ts'
import { measureCancellation, planCredit } from './reductions.ts'
import { settleAccount, writeCreditNote, writePayment } from './settle.ts'
import { sumGross } from './shares.ts'
import { takeTender } from './tenders.ts'
import { findPositions, refuseFull, withInvoice } from './with-invoice.ts'
import { writeOff } from './write-off.ts'

const created = ({ id }: { readonly id: string }): Reply => ({ ok: true, type: 'invoice_record', id })

const recordPaymentCommand = declareBookCommand(
  'record_payment',
  259,
  {
    invoiceId: recordId,
    kind: paymentKind,
    amount: positive,
    method: paymentMethod,
    reference: optional(text(paymentReferenceLengthMax)),
    reason: optional(text(invoiceTextLengthMax)),
    /** The balance that the cashier saw. */
    balance: optional(signed),
  },
  {
    ...tenderOptions,
    /** For a refund: the payment whose money it gives back. */
    origin: added(recordId),
    /** A refund counts even if it is more than was paid. */
    overpays: added(mark),
    /** The partner on a shared bill who pays. */
    paidBy: added(id<SubjectId>()),
  },
).as({
  run(context, command) {
    const { amount, balance, kind, method, reason, reference, requestId: request, subject: by } = command
    return withInvoice(context, command, (book, invoice) => {
      const { paidBy } = command
      if (paidBy !== undefined && !haveSharedBill(book, invoice.issued.payerId, paidBy))
        return refuseField('paidBy')
      if (context.state.group.has('corrections')) return takeTender(context, book, [invoice], command)
      const repeat = answerRepeat(book, invoice, command)
      if (repeat !== undefined) return repeat
      if (balance !== undefined && balance !== invoice.balance) return refuse('balance_changed')
      if (amount > (kind === 'payment' ? invoice.balance : invoice.held)) return refuse('over_balance')
      if (kind === 'payment' && amount > amountMax - invoice.paid) return refuse('limit_exceeded')
      const texts = { ...(reference !== undefined && { reference }), ...(reason !== undefined && { reason }) }
      return (
        refuseFull(invoice) ??
        created(writePayment(context, book, invoice, { kind, amount, method, request, by, ...texts }))
      )
    })
  },
})

/** Before the feature `corrections`: detects a repeated payment by its reference or, if it has none, by its sender and request id. */
function answerRepeat(book: Book, invoice: Invoice, command: RecordPayment): Reply | undefined {
  const { amount, invoiceId, kind, method, reference, requestId, subject } = command
  const isSame = (act: InvoiceAct): act is PaymentRecorded =>
    act.type === 'payment_recorded' &&
    act.invoiceId === invoiceId &&
    act.kind === kind &&
    act.amount === amount &&
    act.method === method &&
    act.reference === reference
  if (reference === undefined) {
    const known = invoice.acts
      .filter(isSame)
      .find(({ by, request }) => by === subject && request === requestId)
    return known && created(known)
  }
  const known = invoicesOf(book).byReference.get(reference)
  if (known !== undefined) return isSame(known) ? created(known) : refuse('reference_used')
  if (cardsOf(book).byReference.has(reference)) return refuse('reference_used')
  // The deposit already counts towards the invoice.
  return book.sale?.depositOf(reference) === undefined ? undefined : refuse('reference_used')
}

const issueCreditNoteCommand = declareBookCommand(
  'issue_credit_note',
  260,
  {
    invoiceId: recordId,
    reason: text(invoiceTextLengthMax),
    lineIds: ids,
    amount: optional(positive),
  },
  {
    ...onLine,
    /** The sum of the credit notes that the sender saw. */
    credited: added(count),
    /** The lot `lineId` is lost or broken. All that is left of its line is credited, and its purchase stays. */
    isLost: added(mark),
  },
).as({
  run(context, command) {
    const { credited, isLost, lineId, lineIds, part, reason, subject: by } = command
    return withInvoice(context, command, (book, invoice) => {
      const amount = isLost ? measureLoss(book, invoice, lineId) : command.amount
      if (typeof amount === 'object') return amount
      const positions = findPositions(book, invoice, lineIds ?? [])
      if (positions === undefined || (positions.length === 0) === (amount === undefined))
        return refuse('terms_invalid')
      const named = findPositions(book, invoice, lineId === undefined ? [] : [lineId])
      if (named === undefined) return refuse('terms_invalid')
      if ((credited ?? invoice.credited) !== invoice.credited) return refuse('balance_changed')
      if ([...positions, ...named].some((position) => invoice.cancelled.has(position)))
        return refuse('state_changed')
      const lines = positions.map((position) => invoice.lines[position] as Line)
      // Cancelling a discount alone would raise what the buyer owes.
      if (sumGross(measureCancellation(invoice, positions)) < 0) return refuse('terms_invalid')
      if ((amount ?? 0) > invoice.total - invoice.credited) return refuse('over_balance')
      const isDivided = amount !== undefined && context.state.group.has('corrections')
      const reductions = isDivided ? planCredit(invoice, amount, named[0], part) : []
      if (reductions === undefined) return refuse('over_balance')
      // The platform would still owe the seller the whole price.
      const lowersLot = reductions.some(
        ({ position, price }) => price > 0 && book.purchase(invoice.lines[position]?.id ?? '') !== undefined,
      )
      if (lowersLot && !isLost && isMarketplaceBook(context.state, book))
        return { ...refuse('terms_invalid'), field: 'sellersPrice' }
      const refusal = refuseFull(invoice)
      if (refusal !== undefined) return refusal
      const note = writeCreditNote(context, book, invoice, { reason, by, positions, amount, reductions })
      if (isLost)
        book.write(context, lotLost, { purchaseId: lineId as string, payerId: invoice.issued.payerId, by })
      for (const { id } of lines) {
        const purchase = book.purchase(id)
        if (purchase !== undefined) voidPurchase(context, book, purchase, { by, reason })
      }
      settleAccount(context, book, invoice.issued.payerId)
      return created(note)
    })
  },
})

/** What the buyer of a lost lot gets back. */
function measureLoss(book: Book, invoice: Invoice, lineId = ''): number | Rejected {
  const [position] = findPositions(book, invoice, [lineId]) ?? []
  if (position === undefined || book.purchase(lineId) === undefined || invoice.issued.payeeId !== undefined)
    return refuseField('lost')
  return (
    Math.min(sumGross(invoice.leftOf(position)), invoice.total - invoice.credited) || refuse('state_changed')
  )
}

const writeOffInvoiceCommand = declareBookCommand('write_off_invoice', 266, {
  invoiceId: recordId,
  /** False makes it a debt again. */
  isWrittenOff: flag,
  reason: text(invoiceTextLengthMax),
  /** The balance that the sender saw. */
  balance: optional(signed),
}).as({
  run(context, command) {
    const { isWrittenOff, reason, subject: by } = command
    return withInvoice(context, command, (book, invoice) => {
      const { balance, issued, writtenOff } = invoice
      if (issued.payeeId !== undefined) return refuse('terms_invalid')
      if ((command.balance ?? balance) !== balance) return refuse('balance_changed')
      if ((isWrittenOff ? balance : writtenOff) <= 0) return refuse('state_changed')
      const refusal = refuseFull(invoice)
      if (refusal !== undefined) return refusal
      writeOff(context, book, invoice, { amount: isWrittenOff ? balance : -writtenOff, reason, by })
      settleAccount(context, book, issued.payerId)
      return { ok: true, type: 'done' }
    })
  },
})

export const payCommands = [recordPaymentCommand, issueCreditNoteCommand, writeOffInvoiceCommand] as const
