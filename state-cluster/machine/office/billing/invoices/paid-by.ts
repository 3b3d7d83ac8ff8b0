/**
 * Whose money is on an invoice. That is fixed when it is paid, so no later link, unlink or correction changes it.
 *
 * Source: docs/internals/spec.md COUPLE8.
 */
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { Book } from '../book.ts'
import type { PaymentRecorded } from './events.ts'
import { fundsOf, listFunds, type Origin } from './funds.ts'

export const findWhoPaid = ({ first }: Origin): SubjectId => first.paidBy ?? first.payerId

/** The people whose money a payment brings, or a refund gives back. */
export function listWhoPaid(book: Book, recordId: string): SubjectId[] {
  const parts = fundsOf(book).parts.get(recordId) ?? []
  return [...new Set(parts.map(([origin]) => findWhoPaid(origin)))]
}

/** The field `paidBy` of a view. It is absent for the billed person's own money, and for that of several people. */
export function viewPaidBy(book: Book, { id, payerId }: PaymentRecorded): { paidBy?: SubjectId } {
  const [paidBy = payerId, ...others] = listWhoPaid(book, id)
  return paidBy === payerId || others.length > 0 ? {} : { paidBy }
}

/** The people who paid as partners, and whose money has reached this invoice. They may have left the bill since. */
export function listPaidPartners(book: Book, invoiceId: string): SubjectId[] {
  return [...new Set(listFunds(book, invoiceId).flatMap(({ origin }) => origin.first.paidBy ?? []))]
}
