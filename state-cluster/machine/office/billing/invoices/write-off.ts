/**
 * Writes off what is owed on an invoice. No tax, purchase or collection mark changes.
 *
 * Source: docs/internals/spec.md INVOICE20.
 */
import type { Amount } from '../../../../../protocol/money.ts'
import type { ApplyContext } from '../../../core/domain.ts'
import type { Book } from '../book.ts'
import { type InvoiceAct, type InvoiceWrittenOff, invoiceWrittenOff } from './events.ts'
import { type Invoice, invoicesOf } from './invoice.ts'

type WriteOff = Pick<InvoiceWrittenOff, 'amount' | 'reason' | 'by' | 'isPassedOn' | 'from'>

export function writeOff(context: ApplyContext, book: Book, { issued }: Invoice, fields: WriteOff): void {
  const { currency, invoiceId, payerId } = issued
  book.write(context, invoiceWrittenOff, { ...fields, invoiceId, payerId, currency })
  invoicesOf(book)
}

/** The latest decision to write off. */
export const findWriteOff = (acts: readonly InvoiceAct[]): InvoiceWrittenOff | undefined =>
  acts.findLast((act): act is InvoiceWrittenOff => act.type === 'invoice_written_off' && act.amount > 0)

/** Call this before a payment, a credit or an undone refund lowers the balance by `amount`, so that a written-off debt never turns into a refund. */
export function reviveDebt(
  context: ApplyContext,
  book: Book,
  invoice: Invoice,
  amount: Amount,
  why: Pick<WriteOff, 'reason' | 'isPassedOn'>,
): void {
  const revived = Math.min(invoice.writtenOff, amount - invoice.balance)
  if (revived > 0) writeOff(context, book, invoice, { ...why, amount: -revived })
}
