/**
 * note_sent: records which invoices and statements went out by e-mail, so that each goes out again when it stops being true.
 *
 * Replies: done · sale_not_found. Events: document_sent. tell-changes.ts compares these records with the books.
 * Source: docs/internals/spec.md INVOICE17.
 */

import { id, list, optional } from '../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'
import type { ApplyContext, BookEvent, CommandOf, DomainState, Reply } from '../../core/domain.ts'
import { queueMailEntry } from '../../engine/buyers/mail.ts'
import type { Book, BookPart } from './book.ts'
import { withBook } from './book-commands.ts'
import { findAccount } from './consignors/accounts.ts'
import { bookId, recordId } from './ids.ts'
import { payersPerIssue } from './invoices/commands.ts'
import { documentSent } from './invoices/events.ts'
import { listPredecessors } from './invoices/inherit.ts'
import { type Invoice, invoicesOf, listPooledInvoices } from './invoices/invoice.ts'
import { listPaidPartners } from './invoices/paid-by.ts'
import { resolveParty } from './shared-bills.ts'

type NoteSent = CommandOf<'note_sent'>

interface Sent {
  readonly invoices: Set<string>
  /** The balance that the payer was last told, for each invoice on which that has ever differed from the plain balance. */
  readonly balances: Map<string, number>
  /** The net proceeds that each consignor was last told. */
  readonly statements: Map<SubjectId, number>
}

const sent: BookPart<Sent> = {
  create: () => ({ invoices: new Set(), balances: new Map(), statements: new Map() }),
  fold({ balances, invoices, statements }, event) {
    if (event.type === 'invoice_issued' && invoices.has(event.replaces ?? '')) invoices.add(event.invoiceId)
    if (event.type !== 'document_sent') return
    for (const id of event.invoiceIds) invoices.add(id)
    for (const { balance, invoiceId } of event.balances ?? []) balances.set(invoiceId, balance)
    if (event.consignorId !== undefined) statements.set(event.consignorId, event.due ?? 0)
  },
}

export const sentOf = (book: Book): Sent => book.part(sent)

/** Whether the payer was e-mailed the invoice, or holds a receipt for it. */
export const isWithPayer = ({ group }: DomainState, book: Book, { acts, id }: Invoice): boolean =>
  book.part(sent).invoices.has(id) ||
  (group.has('whole_gala') && acts.some(({ type }) => type === 'payment_recorded'))

function noteInvoices(context: ApplyContext, book: Book, ids: readonly string[]): void {
  const unsent = ids.filter((id) => invoicesOf(book).byId.has(id) && !book.part(sent).invoices.has(id))
  for (let from = 0; from < unsent.length; from += payersPerIssue)
    book.write(context, documentSent, { invoiceIds: unsent.slice(from, from + payersPerIssue) })
}

/** The payer's partners who paid towards the invoice. Their receipts have told them its balance. */
export function listPayingPartners(book: Book, invoiceId: string, payerId: SubjectId): SubjectId[] {
  const party = resolveParty(book, payerId)
  return listPaidPartners(book, invoiceId).filter((one) => party.hasPartner(one))
}

/**
 * Queues an e-mail for each invoice, and marks them as sent, so that a later reissue mails their replacements too. `invoices` maps
 * ids to payers. A partner who has paid towards an invoice gets it too.
 */
export function mailInvoices(
  context: ApplyContext,
  book: Book,
  invoices: ReadonlyMap<string, SubjectId>,
): void {
  const { group, servers } = context.state
  const through = servers.leastLoaded()?.id
  if (through !== undefined)
    for (const [about, payerId] of invoices)
      for (const recipient of [payerId, ...listPayingPartners(book, about, payerId)])
        queueMailEntry(context, { kind: 'INVOICE', recipient, about, through })
  if (group.has('traced_money')) noteInvoices(context, book, [...invoices.keys()])
}

const listLotIds = ({ lines }: Invoice): AuctionId[] =>
  lines.flatMap((line) => (line.type === 'invoice_line_added' ? [] : line.auctionId))

/** A lot that staff give to another buyer and back is a new debt, but the payer was last told that it is cancelled. */
function listInvoicesOfSameLots(book: Book, invoice: Invoice): Invoice[] {
  const lotIds = new Set(listLotIds(invoice))
  return listPooledInvoices(book, invoice.issued.payerId).filter(
    (one) => one !== invoice && listLotIds(one).some((lotId) => lotIds.has(lotId)),
  )
}

/**
 * E-mails a new invoice if it continues the charges or uses the credit of one that its payer holds, because the last message about
 * that one has sent them here. Returns whether it did.
 */
export function mailSuccessor(context: ApplyContext, book: Book, invoice: Invoice): boolean {
  const { state } = context
  if (!state.group.has('one_answer')) return false

  const usesCredit = invoice.acts.some((act) => act.type === 'payment_recorded' && act.method === 'credit')
  const predecessors = [...listPredecessors(book, invoice.lines).keys()]
  if (state.group.has('lasting_holds')) predecessors.push(...listInvoicesOfSameLots(book, invoice))
  if (!usesCredit && !predecessors.some((one) => isWithPayer(state, book, one))) return false

  mailInvoices(context, book, new Map([[invoice.id, invoice.issued.payerId]]))
  return true
}

/** Returns whether the consignor was last told other amounts, or none. */
export function noteStatement(context: ApplyContext, book: Book, consignorId: SubjectId): boolean {
  const { due, paidOut, toldPaidOut } = findAccount(book, consignorId)
  const knowsPayouts = toldPaidOut === paidOut || !context.state.group.has('one_answer')
  if (book.part(sent).statements.get(consignorId) === due && knowsPayouts) return false
  book.write(context, documentSent, { invoiceIds: [], consignorId, due })
  return true
}

export const noteSentCommand = declareCommand('note_sent', 265, {
  bookId,
  invoiceIds: list(recordId, payersPerIssue),
  consignorId: optional(id<SubjectId>()),
}).as({
  mayRepeat: true,
  run: noteSent,
})

export function noteSent(context: ApplyContext, command: NoteSent): Reply {
  return withBook(context, command, (book) => {
    noteInvoices(context, book, command.invoiceIds)
    // Logs from before `timed_sales` record no statement in an empty book.
    const mayWrite = book.hasHeader || book.hasTimedSales
    if (command.consignorId !== undefined && mayWrite) noteStatement(context, book, command.consignorId)
    return { ok: true, type: 'done' }
  })
}

/** The invoices that these events gave a credit note or an undone payment, and that go out again for it. Maps ids to recipients. */
export function listCorrectedInvoices(
  state: DomainState,
  book: Book,
  events: readonly BookEvent[],
): Map<string, SubjectId> {
  const changed = new Map<string, SubjectId>()
  for (const event of events) {
    if (event.type !== 'credit_note_issued' && event.type !== 'payment_undone') continue
    const hasBounced = event.type === 'payment_undone' && event.cause === 'bounced'
    const corrected = invoicesOf(book).byId.get(event.invoiceId)
    if (corrected === undefined) continue

    const latest = corrected.findLatest()
    // A reissue carries no payment over if the money has left again, but the payer still holds the old receipt.
    const holdsEarlier = state.group.has('one_position') && isWithPayer(state, book, corrected)
    if (hasBounced || holdsEarlier || isWithPayer(state, book, latest)) changed.set(latest.id, event.payerId)
  }
  return changed
}
