/**
 * note_sent: records which invoices and statements went out by e-mail, so that each goes out again when it stops being true.
 *
 * Replies: done · sale_not_found. Events: document_sent. Outbox entries, at the end of any log entry: INVOICE, STATEMENT.
 * Source: docs/reference/spec.md INVOICE17.
 */

import { id, list, optional } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'
import type { ApplyContext, BookEvent, CommandOf, DomainState, Reply } from '../../core/domain.ts'
import { queueMailEntry } from '../../engine/buyers/mail.ts'
import type { Book, BookPart } from './book.ts'
import { withBook } from './book-commands.ts'
import { findAccount } from './consignors/accounts.ts'
import { bookId, recordId } from './ids.ts'
import { payersPerIssue } from './invoices/commands.ts'
import { documentSent } from './invoices/events.ts'
import { type Invoice, invoicesOf } from './invoices/invoice.ts'

type NoteSent = CommandOf<'note_sent'>

interface Sent {
  readonly invoices: Set<string>
  /** The net proceeds that each consignor was last told. */
  readonly statements: Map<SubjectId, number>
}

const sent: BookPart<Sent> = {
  create: () => ({ invoices: new Set(), statements: new Map() }),
  fold({ invoices, statements }, event) {
    if (event.type === 'invoice_issued' && invoices.has(event.replaces ?? '')) invoices.add(event.invoiceId)
    if (event.type !== 'document_sent') return
    for (const id of event.invoiceIds) invoices.add(id)
    if (event.consignorId !== undefined) statements.set(event.consignorId, event.due ?? 0)
  },
}

/** Whether the payer was e-mailed the invoice, or holds a receipt for it. */
export const isWithPayer = ({ group }: DomainState, book: Book, { acts, id }: Invoice): boolean =>
  book.part(sent).invoices.has(id) ||
  (group.has('whole_gala') && acts.some(({ type }) => type === 'payment_recorded'))

function noteInvoices(context: ApplyContext, book: Book, ids: readonly string[]): void {
  const unsent = ids.filter((id) => invoicesOf(book).byId.has(id) && !book.part(sent).invoices.has(id))
  for (let from = 0; from < unsent.length; from += payersPerIssue)
    book.write(context, documentSent, { invoiceIds: unsent.slice(from, from + payersPerIssue) })
}

/**
 * Queues an e-mail for each invoice, and marks them as sent, so that a later reissue mails their replacements too. `invoices` maps
 * ids to recipients.
 */
export function mailInvoices(
  context: ApplyContext,
  book: Book,
  invoices: ReadonlyMap<string, SubjectId>,
): void {
  const { group, servers } = context.state
  const through = servers.leastLoaded()?.id
  if (through !== undefined)
    for (const [about, recipient] of invoices)
      queueMailEntry(context, { kind: 'INVOICE', recipient, about, through })
  if (group.has('traced_money')) noteInvoices(context, book, [...invoices.keys()])
}

/** Returns whether the consignor was last told another amount, or none. */
function noteStatement(context: ApplyContext, book: Book, consignorId: SubjectId): boolean {
  const { due } = findAccount(book, consignorId)
  if (book.part(sent).statements.get(consignorId) === due) return false
  book.write(context, documentSent, { invoiceIds: [], consignorId, due })
  return true
}

export const noteSentCommand = declareCommand('note_sent', 265, {
  bookId,
  invoiceIds: list(recordId, payersPerIssue),
  consignorId: optional(id<SubjectId>()),
}).as({
  feature: 'corrections',
  mayRepeat: true,
  run: noteSent,
})

export function noteSent(context: ApplyContext, command: NoteSent): Reply {
  return withBook(context, command, (book) => {
    noteInvoices(context, book, command.invoiceIds)
    // Writing to an empty book would fix the currency of a draft.
    if (command.consignorId !== undefined && book.hasHeader) noteStatement(context, book, command.consignorId)
    return { ok: true, type: 'done' }
  })
}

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
  const { statements } = book.part(sent)
  const changed = new Map<string, SubjectId>()
  for (const event of events) {
    if (event.type !== 'credit_note_issued' && event.type !== 'payment_undone') continue
    const hasBounced = event.type === 'payment_undone' && event.cause === 'bounced'
    const invoice = invoicesOf(book).byId.get(event.invoiceId)?.findLatest()
    if (invoice !== undefined && (hasBounced || isWithPayer(context.state, book, invoice)))
      changed.set(invoice.id, event.payerId)
  }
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
