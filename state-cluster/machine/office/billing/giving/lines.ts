/**
 * Writes and cancels the lines of pledges, and keeps them in step with merged paddles, tax exemptions and deleted drafts.
 *
 * Source: docs/internals/spec.md GIVE4, GIVE5.
 */

import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { Amount } from '../../../../../protocol/money.ts'
import { billOf, noCharges } from '../../../../../protocol/sales/charges.ts'
import type { ApplyContext, DomainState } from '../../../core/domain.ts'
import { disclosureOf } from '../../../engine/auctions/sales/joining.ts'
import type { Paddle, Sale } from '../../../engine/auctions/sales/sales.ts'
import type { Book } from '../book.ts'
import { cancelPosition } from '../invoices/cancel.ts'
import { type InvoiceLineAdded, invoiceLineAdded, invoiceLineRemoved } from '../invoices/events.ts'
import { invoicesOf } from '../invoices/invoice.ts'
import { givingCleared } from './events.ts'
import { givingOf } from './giving.ts'

export type NewLine = Omit<InvoiceLineAdded, 'type' | 'bookId' | 'atMs' | 'id' | 'payerId'>

type Taxed = Pick<NewLine, 'tax' | 'taxBasisPoints' | 'total'>

interface Why {
  readonly by: SubjectId
  readonly reason: string
}

/** `undefined` if the total is too large. */
export function chargeTax(
  { isTaxExempt, sale }: Paddle,
  isTaxable: boolean,
  price: Amount,
): Taxed | undefined {
  const taxBasisPoints = isTaxable && !isTaxExempt ? sale.charges.taxBasisPoints : 0
  const bill = billOf({ ...noCharges, taxBasisPoints }, price)
  return bill && { tax: bill.tax, taxBasisPoints, total: bill.total }
}

/** Returns the id of the new line. */
export function writeLine(
  context: ApplyContext,
  book: Book,
  giver: Paddle,
  line: NewLine,
  id = context.state.books.newId(book, 'l'),
): string {
  const holder = { payerId: giver.bidderId, paddle: giver.number, disclosure: disclosureOf(giver) }
  book.write(context, invoiceLineAdded, { ...line, ...holder, id })
  return id
}

/** The line must be waiting for an invoice, or be on one that still counts it. */
export function cancelLine(
  context: ApplyContext,
  book: Book,
  { id, payerId }: InvoiceLineAdded,
  why: Why,
): void {
  const placed = invoicesOf(book).placements.get(id)
  if (placed === undefined) book.write(context, invoiceLineRemoved, { id, payerId, by: why.by })
  else cancelPosition(context, book, placed.invoice, placed.position, why)
}

function listLivePledges(book: Book, payerId: SubjectId): InvoiceLineAdded[] {
  const all = givingOf(book).byPayer.get(payerId) ?? []
  return all.filter(({ line, status }) => status === 'live' && line.price > 0).map(({ line }) => line)
}

/** What an order costs this paddle at the sale's rate. `undefined` for a donation. */
export function retax(
  book: Book,
  { offeringId = '', price }: InvoiceLineAdded,
  paddle: Paddle,
): Taxed | undefined {
  const item = givingOf(book).items.get(offeringId)
  return item && chargeTax(paddle, item.taxable, price)
}

/** Cancels a pledge, and puts `changed` on the next invoice of `to`. */
function replaceLine(
  context: ApplyContext,
  book: Book,
  changed: InvoiceLineAdded,
  to: Paddle,
  why: Why,
): void {
  cancelLine(context, book, changed, why)
  const by = changed.by === changed.payerId ? to.bidderId : (changed.by ?? why.by)
  writeLine(context, book, to, { ...changed, by, replaces: changed.id })
}

/** Gives the pledges of a merged paddle to the other one. Like purchases, invoiced ones are credited and invoiced again. */
export function movePledges(context: ApplyContext, book: Book, from: Paddle, into: Paddle, why: Why): void {
  if (!context.state.group.has('sale_day')) return
  for (const line of listLivePledges(book, from.bidderId)) {
    const taxed = book.isTraced || from.isTaxExempt === into.isTaxExempt ? undefined : retax(book, line, into)
    replaceLine(context, book, { ...line, ...taxed }, into, why)
  }
}

/** Call this after the paddle's exemption has changed. */
export function retaxOrders(context: ApplyContext, book: Book, paddle: Paddle, why: Why): void {
  for (const line of listLivePledges(book, paddle.bidderId)) {
    const taxed = retax(book, line, paddle)
    if (taxed !== undefined && taxed.tax !== line.tax)
      replaceLine(context, book, { ...line, ...taxed }, paddle, why)
  }
}

function findBook({ books, group }: DomainState, sale: Sale): Book | undefined {
  return group.has('sale_day') && books.isReady ? books.get(sale.id) : undefined
}

/** Whether anybody has ever had an extra line. The sale's currency can then no longer change. */
export function hasExtraLines(state: DomainState, sale: Sale): boolean {
  return findBook(state, sale)?.events.some(({ type }) => type === 'invoice_line_added') === true
}

/** Call this before a draft is deleted. */
export function clearDraftGiving(context: ApplyContext, sale: Sale): void {
  const book = findBook(context.state, sale)
  if (book !== undefined && book.events.length > 0) book.append(context, givingCleared, {})
}
