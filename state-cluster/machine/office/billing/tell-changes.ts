/**
 * Tells by difference. At the end of a log entry, it compares what payers and consignors were last told with what is true now, and
 * queues one message for each difference, whichever command caused it.
 *
 * Only the accounts that the entry changed are compared, so switching the feature on tells nobody about old sales.
 * Events: document_sent. Outbox entries: INVOICE, STATEMENT. Source: docs/internals/spec.md INVOICE17.
 */
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { ApplyContext, BookEvent } from '../../core/domain.ts'
import { queueMailEntry } from '../../engine/buyers/mail.ts'
import type { Book } from './book.ts'
import { findAccount } from './consignors/accounts.ts'
import { payersPerIssue } from './invoices/commands.ts'
import { documentSent, type PaymentRecorded } from './invoices/events.ts'
import { type Invoice, invoicesOf, listPooledInvoices, Standing } from './invoices/invoice.ts'
import { listPaidPartners, listWhoPaid } from './invoices/paid-by.ts'
import { findInvoicePosition } from './invoices/position.ts'
import { listReceiptHolders } from './letters/send.ts'
import { tellWithdrawals } from './resale/tell-withdrawals.ts'
import {
  isWithPayer,
  listCorrectedInvoices,
  listPayingPartners,
  mailInvoices,
  noteStatement,
  sentOf,
} from './sent-documents.ts'
import { resolveParty } from './shared-bills.ts'

/** What one log entry wrote in one book, in order. */
type Written = ReadonlySet<BookEvent>

/** Balances as the payer's documents state them: positive if asked for, and negative if a refund is due. */
interface Difference {
  readonly invoice: Invoice
  readonly told: number
  readonly now: number
}

/** Call this at the end of a log entry. The messages are written at delivery, so they have the amounts of that time. */
export function tellChanges(context: ApplyContext): void {
  const { books } = context.state
  const byBook = new Map<BookEvent['bookId'], Set<BookEvent>>()
  for (const event of books.written) byBook.getOrInsertComputed(event.bookId, () => new Set()).add(event)

  for (const [bookId, written] of byBook) {
    const book = books.getAny(bookId)
    tellPayers(context, book, written)
    if (book.hasOnePosition) tellFormerPartners(context, book, written)
    tellConsignors(context, book, written)
    tellWithdrawals(context, book, written)
  }
}

/** A write-off releases nobody, so documents still show that debt. */
const findPlainBalance = ({ balance, writtenOff }: Standing): number => balance + writtenOff

function findStatedBalance(book: Book, invoice: Invoice): number {
  const { toAsk, toRefund, writtenOff } = findInvoicePosition(book, invoice)
  return toAsk + writtenOff - toRefund
}

/** Every earlier change has had its message. So unless a record says otherwise, the payer knows the balance from before this entry. */
function findToldBalance(book: Book, invoice: Invoice, written: Written): number {
  const recorded = sentOf(book).balances.get(invoice.id)
  if (recorded !== undefined) return recorded
  if (!invoice.acts.some((act) => written.has(act))) return findPlainBalance(invoice)

  const before = new Standing(invoice.total, invoice.lines)
  for (const act of invoice.acts) if (!written.has(act)) before.apply(act)
  return findPlainBalance(before)
}

/** The invoices of everybody whom the entry names. Credit moves between merged accounts, so theirs count too. */
function listNamedInvoices(book: Book, written: Written): Set<Invoice> {
  const payerIds = new Set<SubjectId>()
  for (const event of written) if ('payerId' in event) payerIds.add(event.payerId)
  return new Set([...payerIds].flatMap((payerId) => listPooledInvoices(book, payerId)))
}

function tellPayers(context: ApplyContext, book: Book, written: Written): void {
  if (invoicesOf(book).all.length === 0) return
  const compared = [...listNamedInvoices(book, written)].map(
    (invoice): Difference => ({
      invoice,
      told: findToldBalance(book, invoice, written),
      now: findStatedBalance(book, invoice),
    }),
  )
  context.searched(compared.length)

  // A credit note or an undone payment changes the document itself, even if its balance stays the same.
  const corrected = listCorrectedInvoices(context.state, book, [...written])
  const untold = [
    ...listUntold(context, book, written, compared, corrected),
    ...listFreedCredit(context, book, written),
  ]
  const mailed = new Map([...corrected, ...untold.map(({ id, issued }) => [id, issued.payerId] as const)])
  mailInvoices(context, book, mailed)
  for (const { invoice, now, told } of compared)
    if (now !== told && !mailed.has(invoice.id)) tellPartners(context, book, written, invoice)
  recordBalances(context, book, compared)
}

/**
 * The invoices whose credit an open dispute may have withheld, if that dispute is won now. Where the credit goes on to another
 * purchase, the stated balance stays the same, so no difference would tell the payer.
 */
function listFreedCredit({ state }: ApplyContext, book: Book, written: Written): Invoice[] {
  if (!state.group.has('held_lots')) return []

  // A dispute that was lost first moves money when it is won, and so sends a receipt.
  const payerIds = [...written].flatMap((event) =>
    event.type === 'return_recorded' && event.status === 'won' && event.moved === 0 ? [event.payerId] : [],
  )
  return payerIds
    .flatMap((payerId) => listPooledInvoices(book, payerId))
    .filter((invoice) => invoice.balance < 0 && isWithPayer(state, book, invoice))
}

/** A receipt for somebody else's money does not reach a partner who paid earlier, so that partner gets the invoice. */
function tellPartners(context: ApplyContext, book: Book, written: Written, invoice: Invoice): void {
  const { acts, id: about, issued } = invoice
  const withReceipt = acts.flatMap((act) =>
    act.type === 'payment_recorded' && act.method !== 'credit' && written.has(act)
      ? listReceiptHolders(book, act)
      : [],
  )
  if (withReceipt.length === 0) return

  const through = context.state.servers.leastLoaded()?.id
  if (through === undefined) return
  for (const recipient of listPayingPartners(book, about, issued.payerId))
    if (!withReceipt.includes(recipient))
      queueMailEntry(context, { kind: 'INVOICE', recipient, about, through })
}

/** The paying partners whose receipt this event changes, unless it sends a receipt itself. */
function listAffectedPartners(book: Book, event: BookEvent): SubjectId[] {
  if (event.type === 'credit_note_issued') return listPaidPartners(book, event.invoiceId)
  if (event.type === 'payment_undone') return listWhoPaid(book, event.paymentId)
  if (event.type !== 'payment_recorded') return []

  const isMoved = event.method === (event.kind === 'payment' ? 'credit' : 'set_off')
  return isMoved ? listWhoPaid(book, event.id) : []
}

/** Somebody who has left a bill hears no more of its balance, but does hear what becomes of their own money. */
function tellFormerPartners(context: ApplyContext, book: Book, written: Written): void {
  const latest = new Map<SubjectId, string>()
  for (const event of written)
    for (const id of listAffectedPartners(book, event)) {
      const { invoiceId, payerId } = event as Pick<PaymentRecorded, 'invoiceId' | 'payerId'>
      const hasLeft = !resolveParty(book, payerId).has(id)
      if (hasLeft && listPaidPartners(book, invoiceId).includes(id)) latest.set(id, invoiceId)
    }

  for (const [recipient, about] of latest) {
    const through = context.state.servers.leastLoaded()?.id
    if (through !== undefined) queueMailEntry(context, { kind: 'INVOICE', recipient, about, through })
  }
}

/** The invoices whose payers hold them, and learn of the new balance from no other message. */
function listUntold(
  { state }: ApplyContext,
  book: Book,
  written: Written,
  compared: readonly Difference[],
  corrected: ReadonlyMap<string, SubjectId>,
): Invoice[] {
  const withReceipt = new Set<SubjectId>()
  const withOtherMail = new Set(corrected.values())
  for (const event of written) {
    if (event.type !== 'payment_recorded') continue
    const { kind, method, payerId } = event
    const isCreditTaken = method === 'credit' && kind === 'payment'
    // The invoice that gets credit goes out, and the receipt of a set-off is about the other sale.
    if (isCreditTaken || (method === 'set_off' && kind === 'refund')) withOtherMail.add(payerId)
    else if (method !== 'credit') withReceipt.add(payerId)
  }

  return compared
    .filter(({ invoice, now, told }) => {
      const { acts, issued } = invoice
      // A new invoice goes out by the rules of its issue.
      if (now === told || written.has(issued) || !isWithPayer(state, book, invoice)) return false
      if (corrected.has(invoice.findLatest().id) || withReceipt.has(issued.payerId)) return false

      // The payer's other message says where the credit went.
      if (told < 0 && now === 0 && withOtherMail.has(issued.payerId)) return false
      const news = acts.filter((act) => written.has(act))
      return news.length === 0 || news.some(({ type }) => type !== 'invoice_written_off')
    })
    .map(({ invoice }) => invoice)
}

/** An ordinary invoice needs no record, because its own events give the balance. */
function recordBalances(context: ApplyContext, book: Book, compared: readonly Difference[]): void {
  const known = sentOf(book).balances
  const balances = compared
    .filter(({ invoice, now }) => now !== (known.get(invoice.id) ?? findPlainBalance(invoice)))
    .map(({ invoice, now }) => ({ invoiceId: invoice.id, balance: now }))
  for (let from = 0; from < balances.length; from += payersPerIssue)
    book.write(context, documentSent, {
      invoiceIds: [],
      balances: balances.slice(from, from + payersPerIssue),
    })
}

function tellConsignors(context: ApplyContext, book: Book, written: Written): void {
  const through = context.state.servers.leastLoaded()?.id
  if (through === undefined) return

  for (const recipient of [...sentOf(book).statements.keys()]) {
    const { lastChange } = findAccount(book, recipient)
    if (lastChange === undefined || !written.has(lastChange)) continue
    if (noteStatement(context, book, recipient))
      queueMailEntry(context, { kind: 'STATEMENT', recipient, about: book.id, through })
  }
}
