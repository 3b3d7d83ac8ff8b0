/**
 * Sends invoices and statements again after certain kinds of event. Logs from before the feature `one_answer` replay with this;
 * tell-changes.ts has replaced it.
 */
import type { ApplyContext, BookEvent, DomainState } from '../../core/domain.ts'
import { queueMailEntry } from '../../engine/buyers/mail.ts'
import type { Book } from './book.ts'
import { listCorrectedInvoices, mailInvoices, noteStatement, sentOf } from './sent-documents.ts'

const correcting: ReadonlySet<BookEvent['type']> = new Set([
  'credit_note_issued',
  'payment_undone',
  'purchase_voided',
  'commission_set',
  'expense_added',
  'expense_removed',
  'payout_undone',
] as const)

/** A further hammer corrects nothing: a statement from before the end of the sale says that it is provisional. */
const isCorrection = (event: BookEvent): boolean =>
  event.type === 'purchase_recorded' ? event.by !== undefined : correcting.has(event.type)

/** Credit that moved between invoices in this log entry, for payers to whom no receipt or new invoice will show it. */
function listUntoldCredit({ books, group }: DomainState): BookEvent[] {
  const payments = books.written.filter((event) => event.type === 'payment_recorded')
  const moved = payments.filter(({ method }) => method === 'credit')
  if (moved.length === 0 || !group.has('traced_money')) return []
  if (books.written.some(({ type }) => type === 'invoice_issued')) return []
  const withReceipt = new Set(
    payments.flatMap(({ method, payerId }) => (method === 'credit' ? [] : [payerId])),
  )
  return moved.filter(({ payerId }) => !withReceipt.has(payerId))
}

/** Call this at the end of a log entry. The messages are written at delivery, so they have the amounts of that time. */
export function resendCorrected(context: ApplyContext): void {
  const { books, group } = context.state
  if (!group.has('corrections')) return
  const corrections = [...books.written.filter(isCorrection), ...listUntoldCredit(context.state)]
  for (const id of new Set(corrections.map(({ bookId }) => bookId)))
    resendOfBook(
      context,
      books.getAny(id),
      corrections.filter(({ bookId }) => bookId === id),
    )
}

function resendOfBook(context: ApplyContext, book: Book, events: readonly BookEvent[]): void {
  const through = context.state.servers.leastLoaded()?.id
  if (through === undefined) return
  const { statements } = sentOf(book)
  const changed = listCorrectedInvoices(context.state, book, events)
  const told = new Set(changed.values())
  for (const event of events)
    if (event.type === 'payment_recorded' && !told.has(event.payerId))
      changed.set(event.invoiceId, event.payerId)
  mailInvoices(context, book, changed)
  const unpaid = new Set(
    events.flatMap((event) => (event.type === 'payout_undone' ? [event.consignorId] : [])),
  )
  for (const recipient of [...statements.keys()])
    if (noteStatement(context, book, recipient) || unpaid.has(recipient))
      queueMailEntry(context, { kind: 'STATEMENT', recipient, about: book.id, through })
}
