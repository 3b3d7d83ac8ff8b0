/**
 * Writes payments and credit notes, and puts a payer's deposit and credit towards their open invoices.
 *
 * Nothing here refuses. The commands check first, and the hooks of purchases and deposits call it directly.
 * Source: docs/internals/spec.md INVOICE6, INVOICE7.
 */

import type { SubjectId } from '../../../../../protocol/ids.ts'
import { type Amount, amountMax } from '../../../../../protocol/money.ts'
import type { ApplyContext } from '../../../core/domain.ts'
import type { Book } from '../book.ts'
import { measureAsked, measureWaiting } from '../cards/waiting.ts'
import { type CreditNoteIssued, creditNoteIssued, type PaymentRecorded, paymentRecorded } from './events.ts'
import { freeDepositOf, type Invoice, invoicesOf, type Line, listPooledInvoices } from './invoice.ts'
import { listReleased, measureCancellation, type Reduction, writeReductions } from './reductions.ts'
import { formatNumber, takeNumber } from './series.ts'
import { addShares, noShare, sumGross, sumOf, sumShares } from './shares.ts'
import { reviveDebt } from './write-off.ts'

export type NewPayment = Pick<
  PaymentRecorded,
  | 'kind'
  | 'amount'
  | 'method'
  | 'reference'
  | 'reason'
  | 'request'
  | 'by'
  | 'source'
  | 'undoes'
  | 'received'
  | 'partOf'
  | 'origin'
  | 'paidBy'
>

/** A payment may exceed the balance, which then shows as a refund that is due. `paid` must stay a safe integer. */
export function writePayment(
  context: ApplyContext,
  book: Book,
  invoice: Invoice,
  payment: NewPayment,
): PaymentRecorded {
  const { currency, invoiceId, payerId } = invoice.issued
  if (payment.kind === 'payment')
    reviveDebt(context, book, invoice, payment.amount, { reason: 'Paid after all' })
  const id = context.state.books.newId(book, 'm')
  const written = book.write(context, paymentRecorded, { ...payment, id, invoiceId, payerId, currency })
  invoicesOf(book)
  return written
}

/** The largest payment that the invoice needs and can count. */
const roomIn = ({ balance, paid }: Invoice): Amount => Math.max(0, Math.min(balance, amountMax - paid))

/**
 * Pays the payer's open invoices, oldest first: with what other invoices owe the payer, and then with the deposit. A debt that
 * waits for staff gets only the credit that is left, and never the deposit.
 */
export function settleAccount(context: ApplyContext, book: Book, payerId: SubjectId): void {
  const invoices = listPooledInvoices(book, payerId)
  context.searched(invoices.length)
  const overpaid = invoices.filter(({ balance }) => balance < 0)
  const roomAsked = (invoice: Invoice): Amount => Math.min(roomIn(invoice), measureAsked(book, invoice))
  const useCredit = (invoice: Invoice, measureRoom: (invoice: Invoice) => Amount): void => {
    for (const source of overpaid)
      if (source.issued.payeeId === invoice.issued.payeeId)
        moveCredit(context, book, source, invoice, Math.min(-source.balance, measureRoom(invoice)))
  }

  for (const invoice of invoices) {
    if (roomIn(invoice) === 0) continue
    const { payeeId, payerId: holderId } = invoice.issued
    useCredit(invoice, roomAsked)
    const amount = payeeId === undefined ? Math.min(roomAsked(invoice), freeDepositOf(book, holderId)) : 0
    if (amount > 0) writePayment(context, book, invoice, { kind: 'payment', amount, method: 'deposit' })
  }
  if (overpaid.length > 0)
    for (const invoice of invoices) if (measureWaiting(book, invoice) > 0) useCredit(invoice, roomIn)
}

/** Credit does not go to a written-off debt by itself. Call this when the payer has overpaid `source` in order to pay those debts. */
export function payWrittenOff(context: ApplyContext, book: Book, source: Invoice): void {
  for (const invoice of listPooledInvoices(book, source.issued.payerId))
    moveCredit(
      context,
      book,
      source,
      invoice,
      Math.min(-source.balance, invoice.writtenOff, amountMax - invoice.paid),
    )
}

/** Takes back up to `amount` of the credit that an invoice gave to others, because a provider has returned that money. */
export function recallCredit(context: ApplyContext, book: Book, invoice: Invoice, amount: number): void {
  const number = formatNumber(invoice.issued)
  let left = Math.min(amount, amountMax - invoice.paid)
  for (const other of listPooledInvoices(book, invoice.issued.payerId)) {
    let given = 0
    for (const act of other.acts)
      if (
        act.type === 'payment_recorded' &&
        act.method === 'credit' &&
        act.reference === number &&
        !other.undone.has(act.id)
      )
        given += act.kind === 'payment' ? act.amount : -act.amount
    const part = Math.max(0, Math.min(left, given, other.held))
    moveCredit(context, book, other, invoice, part)
    left -= part
  }
}

export function moveCredit(
  context: ApplyContext,
  book: Book,
  from: Invoice,
  to: Invoice,
  amount: Amount,
): void {
  if (amount <= 0) return
  const moved = { amount, method: 'credit' } as const
  writePayment(context, book, from, { ...moved, kind: 'refund', reference: formatNumber(to.issued) })
  writePayment(context, book, to, { ...moved, kind: 'payment', reference: formatNumber(from.issued) })
}

interface NewCreditNote {
  readonly reason: string
  readonly by?: SubjectId | undefined
  /** The lines to cancel. None may be cancelled already. */
  readonly positions: readonly number[]
  /** An amount including tax, instead of lines. */
  readonly amount?: Amount | undefined
  /** How `amount` divides among the lines. */
  readonly reductions?: readonly Reduction[] | undefined
}

/** A discount or an earlier credit can make the lines worth more than is left of the invoice. The note then credits the rest. */
export function writeCreditNote(
  context: ApplyContext,
  book: Book,
  invoice: Invoice,
  { amount, by, positions, reason, reductions = [] }: NewCreditNote,
): CreditNoteIssued {
  const { currency, groupId, invoiceId, payerId } = invoice.issued
  const lines = positions.map((position) => invoice.lines[position] as Line)
  const linesTotal = sumOf(lines, 'total')
  const linesTax = sumOf(lines, 'tax')
  const left = invoice.total - invoice.credited
  const worth = amount === undefined ? measureCancellation(invoice, positions) : sumShares(reductions)
  const total = Math.min(amount ?? sumGross(worth), left)
  const ownTax = context.state.group.has('corrections')
    ? Math.min(worth.tax, Math.max(0, invoice.tax))
    : amount === undefined
      ? linesTax
      : shareOfTax(invoice, amount)
  const tax = total === left ? invoice.tax : ownTax
  for (const one of listReleased(invoice, positions))
    writeReductions(context, book, invoice, one.sourceId, [{ ...one, ...addShares(noShare, one, -1) }])
  reviveDebt(context, book, invoice, total, { reason, ...(positions.length > 0 && { isPassedOn: true }) })
  const isAdjusted = total !== linesTotal || tax !== linesTax
  const written = book.write(context, creditNoteIssued, {
    invoiceId,
    payerId,
    currency,
    reason,
    positions,
    tax,
    total,
    ...takeNumber(context.state, 'creditNotes', groupId, book),
    id: context.state.books.newId(book, 'n'),
    ...(isAdjusted && { adjustment: { price: total - tax - (linesTotal - linesTax), tax: tax - linesTax } }),
    ...(by !== undefined && { by }),
  })
  writeReductions(context, book, invoice, written.id, reductions)
  return written
}

/** The tax in an amount, in proportion to what is left of the invoice, rounded half up. */
function shareOfTax({ credited, tax, total }: Invoice, amount: Amount): Amount {
  const left = BigInt(total - credited)
  return Math.min(amount, Number((2n * BigInt(amount) * BigInt(Math.max(0, tax)) + left) / (2n * left)))
}
