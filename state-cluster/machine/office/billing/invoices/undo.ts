/**
 * undo_payment: takes back a tender that was keyed wrongly or has bounced, or moves it to another buyer or invoice.
 *
 * Replies: done · sale_not_found · invoice_not_found · terms_invalid (`paymentId`, `provider`, `transfer`, `kind`, `to`) · state_changed
 * (it is undone already) · over_balance · limit_exceeded. Events: payment_undone, collection_recorded, payment_recorded,
 * invoice_written_off.
 * Source: docs/internals/spec.md INVOICE12, INVOICE13.
 */

import { flag, id, mark, optional, text } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { amountMax } from '../../../../../protocol/money.ts'
import { invoiceTextLengthMax } from '../../../../../protocol/office/billing/invoice-terms.ts'
import { compact } from '../../../core/compact.ts'
import type { ApplyContext, CommandOf, Rejected } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import type { Book } from '../book.ts'
import { declareBookCommand } from '../book-commands.ts'
import { cardsOf } from '../cards/records.ts'
import { findLegOfRecord } from '../customers/legs.ts'
import { recordId } from '../ids.ts'
import { refuseField } from '../resale/purchase-checks.ts'
import { haveSharedBill } from '../shared-bills.ts'
import { writeCollection } from './collect.ts'
import { type PaymentRecorded, type PaymentUndone, paymentUndone, undoCause } from './events.ts'
import { type Invoice, invoicesOf, listPooledInvoices } from './invoice.ts'
import { settleAccount } from './settle.ts'
import { listPayable, splitPayment, sumTender, writeTender } from './tenders.ts'
import { withInvoice } from './with-invoice.ts'
import { reviveDebt } from './write-off.ts'

type UndoPayment = CommandOf<'undo_payment'>

type Why = Pick<PaymentUndone, 'cause' | 'reason' | 'by' | 'isSimulated'>

export const undoPaymentCommand = declareBookCommand('undo_payment', 263, {
  invoiceId: recordId,
  paymentId: recordId,
  cause: undoCause,
  reason: text(invoiceTextLengthMax),
  /** Takes back the collection marks that were made since the payment. */
  uncollects: flag,
  /** A moved payment goes to a payer or to one invoice. */
  toPayerId: optional(id<SubjectId>()),
  toInvoiceId: optional(recordId),
  keepsCredit: optional(mark),
}).as({
  run(context, command) {
    const { cause, reason, subject: by } = command
    return withInvoice(context, command, (book, invoice) => {
      const parts = findTender(context, book, invoice, command)
      if ('ok' in parts) return parts
      const [first] = parts as [PaymentRecorded]
      const pooled = listPooledInvoices(book, first.payerId)
      if (!canUndoPayments(book, first.payerId)) return refuse('limit_exceeded')
      const split = cause === 'moved' ? planMove(book, invoice, parts, command) : undefined
      if (split !== undefined && 'ok' in split) return split

      takeBackPayments(context, book, parts, { cause, reason, by })
      if (split !== undefined) {
        // The money stays in the till of the cashier who took it, on the day that it was taken.
        const { atMs } = cardsOf(book).payments.get(first.id)?.recorded ?? first
        const { kind, method, received = { atMs }, reference } = first
        const paidBy = findMovedPayer(book, first, [...split.keys()])
        writeTender(
          context,
          book,
          split,
          compact({ kind, method, reference, received, paidBy, by: first.by }),
        )
        for (const { issued } of split.keys()) settleAccount(context, book, issued.payerId)
      }
      settleAccount(context, book, first.payerId)
      if (command.uncollects)
        for (const one of pooled.filter(({ balance }) => balance > 0)) {
          const marked = one.listLiveLots().filter((at) => (one.collected.get(at)?.atMs ?? -1) >= first.atMs)
          writeCollection(context, book, one, marked, false, by)
        }
      return { ok: true, type: 'done' }
    })
  },
})

/** A payment that moves within a shared bill keeps its payer. A move to anybody else means that staff entered the wrong buyer. */
function findMovedPayer(
  book: Book,
  payment: PaymentRecorded,
  [target]: readonly Invoice[],
): SubjectId | undefined {
  const { paidBy } = payment
  if (!book.hasOnePosition || paidBy === undefined || target === undefined) return undefined
  return haveSharedBill(book, target.issued.payerId, paidBy) ? paidBy : undefined
}

/** False if a balance could then pass the largest amount. */
export const canUndoPayments = (book: Book, payerId: PaymentRecorded['payerId']): boolean =>
  listPooledInvoices(book, payerId).every(({ refunded, total }) => refunded <= amountMax - total)

export function takeBackPayments(
  context: ApplyContext,
  book: Book,
  payments: readonly PaymentRecorded[],
  why: Why,
): void {
  recallGivenCredit(context, book, writeUndone(context, book, payments, why), why)
}

function findTender(
  { state }: ApplyContext,
  book: Book,
  invoice: Invoice,
  { cause, paymentId }: UndoPayment,
): readonly PaymentRecorded[] | Rejected {
  const payment = invoice.acts
    .filter((act) => act.type === 'payment_recorded')
    .find(({ id }) => id === paymentId)
  if (payment === undefined || payment.method === 'credit' || payment.method === 'deposit')
    return refuseField('paymentId')
  if (findLegOfRecord(book, paymentId) !== undefined) return refuseField('transfer')
  // A payment that staff marked on an order is reported like a provider's, but no provider vouches for it.
  const isMarked =
    state.group.has('lot_handovers') &&
    cardsOf(book).payments.get(payment.source ?? '')?.recorded.provider === 'staff'
  const parts = isMarked ? [payment] : invoicesOf(book).tenders.get(payment.partOf ?? paymentId)
  if (parts === undefined || (!isMarked && parts.some(({ id }) => cardsOf(book).payments.has(id))))
    return refuseField('provider')
  if (invoice.undone.has(paymentId)) return refuse('state_changed')
  const isPossible =
    payment.kind === 'payment' ? cause !== 'bounced' || payment.method !== 'cash' : cause === 'mistake'
  return isPossible ? parts : refuseField('kind')
}

function planMove(
  book: Book,
  from: Invoice,
  parts: readonly PaymentRecorded[],
  { keepsCredit, toInvoiceId = '', toPayerId }: UndoPayment,
): ReturnType<typeof splitPayment> {
  const named = invoicesOf(book).byId.get(toInvoiceId)
  const targets = toPayerId === undefined ? (named ? [named] : []) : listPayable(book, toPayerId)
  if (targets.length === 0 || targets.includes(from)) return refuseField('to')
  return splitPayment(book, targets, sumTender(parts), keepsCredit)
}

/** Returns the invoices of the payments. */
function writeUndone(
  context: ApplyContext,
  book: Book,
  payments: readonly PaymentRecorded[],
  why: Why,
): Invoice[] {
  return payments.map(({ amount, currency, id: paymentId, invoiceId, kind, method, payerId }) => {
    if (kind === 'refund')
      reviveDebt(context, book, invoicesOf(book).byId.get(invoiceId) as Invoice, amount, {
        reason: why.reason,
      })
    book.write(context, paymentUndone, {
      invoiceId,
      payerId,
      currency,
      paymentId,
      kind,
      amount,
      method,
      ...why,
    })
    return invoicesOf(book).byId.get(invoiceId) as Invoice
  })
}

/** An invoice that is open again had no credit to give. Takes that credit back, however far it has been passed on. */
function recallGivenCredit(context: ApplyContext, book: Book, invoices: Invoice[], why: Why): void {
  for (let invoice = invoices.pop(); invoice !== undefined; invoice = invoices.pop()) {
    context.searched(invoice.acts.length)
    for (const given of invoice.acts.filter((act) => act.type === 'payment_recorded').reverse()) {
      const taken = invoicesOf(book).creditTaken.get(given.id)
      if (taken === undefined || invoice.balance <= 0 || invoice.undone.has(given.id)) continue
      invoices.push(...writeUndone(context, book, [given, taken], why))
    }
  }
}
