/**
 * issue_invoices, add_invoice_line and remove_invoice_line: what happens up to the issue of an invoice.
 *
 * | command | replies | events |
 * |---|---|---|
 * | issue_invoices | invoices_issued · sale_not_found | invoice_issued, payment_recorded, collection_recorded |
 * | add_invoice_line | invoice_record · sale_not_found · not_admitted · terms_invalid · limit_exceeded · over_balance | invoice_line_added |
 * | remove_invoice_line | done · sale_not_found · state_changed (it is invoiced) | invoice_line_removed |
 *
 * The server decides who may issue. A repeat finds nothing to invoice, so it needs no request id.
 * Source: docs/internals/spec.md INVOICE1 to INVOICE3, INVOICE9.
 */

import {
  added,
  count,
  flag,
  id,
  integer,
  list,
  optional,
  record,
  text,
  word,
} from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import {
  invoiceTextLengthMax,
  waitingLinesMax,
} from '../../../../../protocol/office/billing/invoice-terms.ts'
import { billOf, noCharges } from '../../../../../protocol/sales/charges.ts'
import { declareCommand } from '../../../core/command.ts'
import type { ApplyContext, CommandOf, Reply } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import type { Book } from '../book.ts'
import { declareBookCommand, withBook, withStaffBook } from '../book-commands.ts'
import { applyPrepayments } from '../cards/pay.ts'
import { bookId, recordId } from '../ids.ts'
import { refuseField } from '../resale/purchase-checks.ts'
import { mailSuccessor } from '../sent-documents.ts'
import { resolveParty } from '../shared-bills.ts'
import { holderIn } from '../view.ts'
import { writeCollection } from './collect.ts'
import { onLine, payersPerIssue, positive } from './commands.ts'
import { type Draft, draftOf } from './draft.ts'
import { followErasure } from './erased-recipients.ts'
import { extraLineCodes, invoiceIssued, invoiceLineAdded, invoiceLineRemoved, issuer } from './events.ts'
import { inheritDueDate, inheritWriteOffs, listPredecessors } from './inherit.ts'
import { type Account, type Invoice, invoicesOf, type Line } from './invoice.ts'
import { recipient } from './recipients.ts'
import { assignDiscounts, describeDiscount, measureDiscount } from './reductions.ts'
import { takeNumber } from './series.ts'
import { moveCredit } from './settle.ts'
import { addShares, addTax, pickPart, sumNet, sumOf, sumShares, takeFromLine, toShare } from './shares.ts'

type AddInvoiceLine = CommandOf<'add_invoice_line'>

type IssueInvoices = CommandOf<'issue_invoices'>

/** A command starts no further invoice after this many lines, so that its entry stays short. */
const linesPerCommand = 1_000
/** The fixed cost of issuing one invoice, counted as this many lines towards `linesPerCommand`. */
const linesPerInvoice = 8

const issueInvoicesCommand = declareCommand('issue_invoices', 256, {
  bookId,
  /** The group of the book, which the state does not know. */
  groupId: count,
  /** How long the recipients' details are kept. */
  keepMs: integer(0, 2 ** 43),
  payers: list(record('payer', { payerId: id<SubjectId>(), recipient: optional(recipient) }), payersPerIssue),
  by: optional(id<SubjectId>()),
  issuer: added(issuer),
  /** The suppliers whom the payers owe for reverse auctions. */
  suppliers: added(list(record('supplier', { payeeId: id<SubjectId>(), recipient }), payersPerIssue)),
}).as({
  mayRepeat: true,
  run: issueInvoices,
})

export function issueInvoices(context: ApplyContext, command: IssueInvoices): Reply {
  return withBook(context, command, (book) => {
    const invoices: { id: string; payerId: SubjectId; isMailed?: true }[] = []
    let work = 0
    for (const [payersDone, payer] of command.payers.entries()) {
      const account = invoicesOf(book).byPayer.get(payer.payerId)
      for (let draft = account && draftOf(account); account && draft; draft = draftOf(account)) {
        if (work >= linesPerCommand) return { ok: true, type: 'invoices_issued', invoices, payersDone }
        const invoice = writeInvoice(context, book, command, payer, draft)
        const { id, lines } = invoice
        const isMailed = mailSuccessor(context, book, invoice)
        invoices.push({ id, payerId: payer.payerId, ...(isMailed && { isMailed }) })
        work += linesPerInvoice + lines.length
        context.searched(4 * lines.length)
      }
    }
    return { ok: true, type: 'invoices_issued', invoices, payersDone: command.payers.length }
  })
}

export function writeInvoice(
  context: ApplyContext,
  book: Book,
  { by, groupId, issuer, keepMs, suppliers }: Omit<IssueInvoices, 'type' | 'bookId' | 'payers'>,
  { payerId, recipient }: IssueInvoices['payers'][number],
  { extras, payeeId, purchases, replaces }: Draft,
): Invoice {
  const { atMs, state } = context
  const lines: Line[] = [...purchases, ...extras]
  const { paddle } = holderIn(book, payerId)
  const billTo = replaces ? undefined : invoicesOf(book).byPayer.get(payerId)?.billTo
  const details = state.recipients.get(payerId, billTo) ?? recipient
  // This also marks the row of the series as changed, which has the counter of recipients.
  const number = takeNumber(state, 'invoices', groupId, book)
  const nextVersion = (): number => ++state.invoiceSeries.recipients
  const supplier = suppliers?.find((one) => one.payeeId === payeeId)
  const { paymentDays } = state.house.settings
  const predecessors = replaces ? new Map([[replaces, sumOf(lines, 'total')]]) : listPredecessors(book, lines)
  const dueAtMs = replaces
    ? replaces.issued.dueAtMs
    : (inheritDueDate(book, predecessors, lines) ??
      (paymentDays && atMs + Math.min(paymentDays, 365) * 86_400_000))
  const handedOver = purchases.map(
    ({ id }) => state.group.has('lot_handovers') && invoicesOf(book).isHandedOver(id),
  )
  const { invoiceId } = book.write(context, invoiceIssued, {
    ...number,
    groupId,
    payerId,
    currency: book.header.currency,
    invoiceId: state.books.newId(book, 'i'),
    purchaseCount: purchases.length,
    lineIds: extras.map(({ id }) => id),
    tax: sumOf(lines, 'tax'),
    total: sumOf(lines, 'total'),
    ...(by !== undefined && { by }),
    ...(payeeId !== undefined && { payeeId }),
    ...(payeeId === undefined && paddle !== undefined && { paddle }),
    ...(details && { recipient: state.recipients.keep(payerId, details, atMs + keepMs, nextVersion) }),
    ...(issuer && { issuer }),
    ...(dueAtMs ? { dueAtMs } : {}),
    ...(replaces && { replaces: replaces.id }),
    ...(supplier && {
      supplier: state.recipients.keep(supplier.payeeId, supplier.recipient, atMs + keepMs, nextVersion),
    }),
  })
  // An erased person who still owes money is invoiced with the details that were set aside.
  followErasure(state, payerId)
  if (supplier) followErasure(state, supplier.payeeId)

  const invoices = invoicesOf(book)
  const invoice = invoices.byId.get(invoiceId) as Invoice
  const taken = purchases.flatMap((purchase, position) =>
    handedOver[position] || invoices.findEarlierHandOver(purchase) ? [position] : [],
  )
  if (state.group.has('corrections')) assignDiscounts(context, book, invoice)
  if (replaces === undefined) writeCollection(context, book, invoice, taken, true, by)
  else moveCredit(context, book, replaces, invoice, replaces.held)
  applyPrepayments(context, book, payerId)
  inheritWriteOffs(context, book, predecessors, invoice)
  return invoice
}

const addInvoiceLineCommand = declareBookCommand(
  'add_invoice_line',
  257,
  {
    payerId: id<SubjectId>(),
    kind: word(extraLineCodes),
    description: text(invoiceTextLengthMax),
    amount: positive,
    isTaxable: flag,
  },
  onLine,
).as({
  run(context, command) {
    const { amount, description, isTaxable, kind, subject: by } = command
    return withStaffBook(context, command, (book) => {
      const payerId = resolveParty(book, command.payerId).billedId
      const account = invoicesOf(book).byPayer.get(payerId)
      if (account === undefined && book.paddleOf(payerId) === undefined) return refuse('not_admitted')
      if (command.lineId !== undefined) return discountLot(context, book, account, command)
      // Lots of different classes have no common rate.
      if (kind === 'discount' && isTaxable && account?.waiting().some((line) => 'chargeClass' in line))
        return refuseField('chargeClass')
      const rate = isTaxable && !book.paddleOf(payerId)?.isTaxExempt ? book.header.charges?.taxBasisPoints : 0
      const bill = rate === undefined ? undefined : billOf({ ...noCharges, taxBasisPoints: rate }, amount)
      // A line would fix the currency of a draft.
      if (rate === undefined || bill === undefined || book.sale?.stage === 'draft')
        return refuse('terms_invalid')
      if ((account?.lines.size ?? 0) >= waitingLinesMax) return refuse('limit_exceeded')
      if (kind === 'discount' && bill.total > sumOf(account?.waiting() ?? [], 'total'))
        return refuse('over_balance')
      if (
        kind === 'discount' &&
        context.state.group.has('corrections') &&
        bill.tax > Math.max(0, sumOf(account?.waiting() ?? [], 'tax'))
      )
        return { ok: false, code: 'over_balance', field: 'tax' }
      const sign = (value: number): number => (kind === 'discount' ? 0 - value : value)
      const { id } = book.write(context, invoiceLineAdded, {
        id: context.state.books.newId(book, 'l'),
        payerId,
        kind,
        description,
        by,
        price: sign(amount),
        tax: sign(bill.tax),
        total: sign(bill.total),
        taxBasisPoints: rate,
      })
      return { ok: true, type: 'invoice_record', id }
    })
  },
})

/** Adds a discount that belongs to one uninvoiced lot. The lot's tax falls with it. */
function discountLot(
  context: ApplyContext,
  book: Book,
  account: Account | undefined,
  command: AddInvoiceLine,
): Reply {
  const { amount, description, kind, lineId = '', part, subject: by } = command
  const lot = account?.purchases.get(undefined)?.get(lineId)
  if (account === undefined || lot === undefined || kind !== 'discount') return refuseField('lineId')
  if (account.lines.size >= waitingLinesMax) return refuse('limit_exceeded')
  const left = addShares(toShare(lot), sumShares(account.listDiscounts(lineId).map(measureDiscount)), -1)
  const share = addTax(lot, left, takeFromLine(lot, pickPart(left, part), amount))
  const line = describeDiscount(lot, share, true)
  if (sumNet(share) < amount || sumOf([...account.waiting(), line], 'total') < 0)
    return refuse('over_balance')
  const id = context.state.books.newId(book, 'l')
  book.write(context, invoiceLineAdded, { ...line, id, description, by })
  return { ok: true, type: 'invoice_record', id }
}

/** Removes an extra line. Does nothing if the line is unknown or already removed. */
const removeInvoiceLineCommand = declareBookCommand('remove_invoice_line', 258, { lineId: recordId }).as({
  run(context, command) {
    const { lineId: id, subject: by } = command
    return withStaffBook(context, command, (book) => {
      const { byPayer, lines, placements } = invoicesOf(book)
      const line = lines.get(id)
      if (placements.has(id) || line?.type === 'purchase_recorded') return refuse('state_changed')
      if (line && byPayer.get(line.payerId)?.lines.has(id))
        book.write(context, invoiceLineRemoved, { id, payerId: line.payerId, by })
      return { ok: true, type: 'done' }
    })
  },
})

export const issueCommands = [issueInvoicesCommand, addInvoiceLineCommand, removeInvoiceLineCommand] as const
