/**
 * What a replacement keeps of the record that it replaces. carry.ts does the same for discounts and credits.
 *
 * Source: docs/internals/spec.md INVOICE19.
 */
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import type { ApplyContext } from '../../../core/domain.ts'
import type { Book, BookPart, Purchase } from '../book.ts'
import { isTaxExempt } from '../resale/offers.ts'
import { buyerPremiumSet, findOwnPremium } from '../tax/own-premium.ts'
import { type InvoiceIssued, purchaseMoved } from './events.ts'
import { type Invoice, invoicesOf, type Line } from './invoice.ts'
import { sumOf } from './shares.ts'
import { findWriteOff, writeOff } from './write-off.ts'

interface Moves {
  readonly purchaseIds: Set<string>
  /** By payer and lot. Staff's next decision on the payer's exemption ends them. */
  readonly exemptions: Map<SubjectId, Map<AuctionId, boolean>>
}

const moves: BookPart<Moves> = {
  create: () => ({ purchaseIds: new Set(), exemptions: new Map() }),
  fold({ exemptions, purchaseIds }, event) {
    if (event.type === 'tax_exemption_set') exemptions.delete(event.bidderId)
    if (event.type !== 'purchase_moved') return
    const { auctionId, bidderId, isExempt, purchaseId } = event
    purchaseIds.add(purchaseId)
    exemptions.getOrInsertComputed(bidderId, () => new Map()).set(auctionId, isExempt)
  },
}

/** A lot that came from another bill keeps the exemption under which it was bought. */
export const isExemptOn = (book: Book, auctionId: AuctionId, bidderId: SubjectId): boolean =>
  book.part(moves).exemptions.get(bidderId)?.get(auctionId) ?? isTaxExempt(book, bidderId)

/** Whether a merge or a link brought this purchase from another bill. */
export const wasMoved = (book: Book, { id }: Pick<Purchase, 'id'>): boolean =>
  book.part(moves).purchaseIds.has(id)

export const hasOtherExemption = (book: Book, bidderId: SubjectId, isExempt: boolean): boolean =>
  [...(book.part(moves).exemptions.get(bidderId)?.values() ?? [])].includes(!isExempt)

/** Call this when a merge or a link has given a purchase to another payer, so that later corrections keep its terms too. */
export function inheritTerms(
  context: ApplyContext,
  book: Book,
  old: Purchase,
  purchase: Purchase,
  by: SubjectId,
): void {
  const { auctionId, bidderId, id: purchaseId } = purchase
  if (!book.isTraced || bidderId === old.bidderId) return
  const isExempt = old.tax === 0 && isExemptOn(book, auctionId, old.bidderId)
  book.write(context, purchaseMoved, { purchaseId, auctionId, bidderId, isExempt })
  const basisPoints = old.premiumBasisPoints
  if (basisPoints !== findOwnPremium(book, auctionId, bidderId))
    book.write(context, buyerPremiumSet, {
      auctionId,
      bidderId,
      by,
      ...(basisPoints !== undefined && { basisPoints }),
    })
}

/** The invoice that last had this debt. A lot that staff gave to another buyer is a new debt. */
function findPredecessor(book: Book, line: Line): Invoice | undefined {
  const { lines, placements } = invoicesOf(book)
  for (let later = line; ;) {
    const earlier = lines.get(later.replaces ?? '')
    if (earlier === undefined) return undefined
    const isSameDebt =
      later.type === 'invoice_line_added' ||
      (later.via !== 'relisting' && earlier.payerId === later.payerId) ||
      wasMoved(book, later)
    if (!isSameDebt) return undefined
    const invoice = placements.get(earlier.id)?.invoice
    if (invoice !== undefined) return invoice
    later = earlier
  }
}

/** The earlier invoices whose debts these lines continue, each with the total of those lines. */
export function listPredecessors(book: Book, lines: readonly Line[]): Map<Invoice, number> {
  const found = new Map<Invoice, number>()
  for (const line of book.isTraced ? lines : []) {
    const invoice = findPredecessor(book, line)
    if (invoice !== undefined) found.set(invoice, (found.get(invoice) ?? 0) + line.total)
  }
  return found
}

/** An invoice without a due date was due when it was issued. Reissuing it does not make the debt younger. */
export function findDueDate(book: Book, issued: InvoiceIssued): number {
  let first = issued
  while (first.replaces !== undefined)
    first = invoicesOf(book).byId.get(first.replaces)?.issued as InvoiceIssued
  return first.dueAtMs ?? first.atMs
}

/** The earliest due date of the debts that the lines continue. One that is paid does not make new charges overdue. */
export function inheritDueDate(
  book: Book,
  predecessors: ReadonlyMap<Invoice, number>,
  lines: readonly Line[],
): number | undefined {
  const hasNewCharges =
    sumOf(lines, 'total') > [...predecessors.values()].reduce((sum, total) => sum + total, 0)
  const dates = [...predecessors]
    .filter(([{ balance }, total]) => !hasNewCharges || -balance < total)
    .map(([{ issued }]) => findDueDate(book, issued))
  return dates.length === 0 ? undefined : Math.min(...dates)
}

/** Call this once the new invoice has its money. */
export function inheritWriteOffs(
  context: ApplyContext,
  book: Book,
  predecessors: ReadonlyMap<Invoice, number>,
  invoice: Invoice,
): void {
  for (const [old, total] of predecessors) {
    const amount = Math.min(old.passedOn, total, invoice.balance)
    const { by, reason = '' } = findWriteOff(old.acts) ?? {}
    if (amount > 0) writeOff(context, book, invoice, { amount, reason, from: old.id, ...(by && { by }) })
  }
}
