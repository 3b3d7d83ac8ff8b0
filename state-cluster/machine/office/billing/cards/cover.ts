/**
 * Works out what is still owed for a purchase, what is parked, and which money nobody needs.
 *
 * Money follows its payer and its lot, not its purchase. So a payment for a purchase that was voided covers the same buyer's next
 * purchase of that lot. Source: docs/internals/spec.md CARD4, CARD5, CARD8.
 */

import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { Amount } from '../../../../../protocol/money.ts'
import { judgePayment, type PaymentState } from '../../../../../protocol/office/billing/invoice-terms.ts'
import { type Book, isLive, type Purchase } from '../book.ts'
import { type Invoice, invoicesOf } from '../invoices/invoice.ts'
import { sumGross } from '../invoices/shares.ts'
import { nameLot } from './lots.ts'
import { cardsOf, heldOf, type Payer, type Payment } from './records.ts'
import { listHeldPayments, listHolders } from './whereabouts.ts'

export const lotOf = ({ auctionId, bookId }: Pick<Purchase, 'auctionId' | 'bookId'>): string =>
  nameLot(bookId, auctionId)

export const livePurchasesOf = (book: Book, payerId: SubjectId): Purchase[] =>
  book.purchasesOf(payerId).filter((one) => isLive(one) && one.payerId === payerId)

export const invoiceOf = (book: Book, purchaseId: string): Invoice | undefined =>
  invoicesOf(book).placements.get(purchaseId)?.invoice

/** The purchases on an invoice, including void ones. */
export const purchasesOn = (book: Book, { lines }: Invoice): Purchase[] =>
  lines.flatMap(({ id }) => book.purchase(id) ?? [])

/** The card records of everybody who has been billed for these purchases. */
export function listPayers(book: Book, purchaseIds: readonly string[]): Payer[] {
  const payerIds = new Set(purchaseIds.flatMap((id) => book.purchase(id)?.payerId ?? []))
  return [...payerIds].flatMap((payerId) => cardsOf(book).byPayer.get(payerId) ?? [])
}

/** The providers' payments for a purchase by itself, and for the others of its lineage. */
export function listLotPayments(book: Book, purchaseId: string): Payment[] {
  const { purchaseIds } = invoicesOf(book).lineages.get(purchaseId)
  return listPayers(book, purchaseIds).flatMap(({ payments }) =>
    payments.filter(({ recorded }) => purchaseIds.includes(recorded.purchaseId ?? '')),
  )
}

interface Cover {
  /** The amount paid towards each purchase, invoiced or not, by purchase id. */
  readonly covered: Map<string, Amount>
  /** By the id of a held payment or of an overpaid invoice: the money that no purchase needs. */
  readonly spare: Map<string, Amount>
}

/** Results stay valid until the book gets another event. */
const remembered = new WeakMap<Book, { readonly events: number; readonly covers: Map<SubjectId, Cover> }>()

export function coverOf(book: Book, payerId: SubjectId): Cover {
  const events = book.events.length
  const known = remembered.get(book)
  const covers = known?.events === events ? known.covers : new Map<SubjectId, Cover>()
  if (covers !== known?.covers) remembered.set(book, { events, covers })
  return covers.getOrInsertComputed(payerId, () => computeCover(book, payerId))
}

function computeCover(book: Book, payerId: SubjectId): Cover {
  const { byInvoice, byPayer } = cardsOf(book)
  const cover: Cover = { covered: new Map(), spare: new Map() }
  const sources = new Map<string, string[]>()
  const offer = (id: string, amount: Amount, lots: Iterable<string>): void => {
    cover.spare.set(id, amount)
    for (const lot of lots) sources.set(lot, [...(sources.get(lot) ?? []), id])
  }
  const onInvoices = new Map<string, Amount>()
  for (const payment of byPayer.get(payerId)?.payments ?? []) {
    const { invoiceId, isUnmatched, lots, net, recorded } = payment
    if (heldOf(payment) > 0) offer(recorded.id, net, isUnmatched ? [] : lots)
    else if (invoiceId !== undefined && lots.size === 1)
      onInvoices.set(recorded.lots, (onInvoices.get(recorded.lots) ?? 0) + Math.max(0, net))
  }
  for (const invoice of invoicesOf(book).byPayer.get(payerId)?.invoices ?? []) {
    if (invoice.balance >= 0) continue
    const paidLots = byInvoice.get(invoice.id)?.flatMap(({ lots }) => [...lots]) ?? []
    offer(invoice.id, -invoice.balance, [...purchasesOn(book, invoice).map(lotOf), ...paidLots])
  }
  if (sources.size + onInvoices.size === 0) return cover
  for (const purchase of livePurchasesOf(book, payerId)) {
    const { hasUnknownCharges, id, total } = purchase
    const lot = lotOf(purchase)
    const invoice = invoiceOf(book, id)
    if (invoice !== undefined) {
      const taken = Math.max(0, Math.min(total, onInvoices.get(lot) ?? 0, invoice.held))
      onInvoices.set(lot, (onInvoices.get(lot) ?? 0) - taken)
      cover.covered.set(id, taken)
      continue
    }
    let taken = 0
    for (const source of sources.get(lot) ?? []) {
      const spare = cover.spare.get(source) as Amount
      // Without its charges, the total is too low to call the rest an overpayment.
      const part = hasUnknownCharges ? spare : Math.min(spare, total - taken)
      cover.spare.set(source, spare - part)
      taken += part
    }
    cover.covered.set(id, taken)
  }
  return cover
}

/** What is left to pay for a live purchase. It is never more than the balance of its invoice. */
export function dueFor(book: Book, { id, payerId, total }: Purchase): Amount {
  const left = total - (coverOf(book, payerId).covered.get(id) ?? 0)
  return Math.max(0, Math.min(left, invoiceOf(book, id)?.balance ?? left))
}

/** Whether a purchase is paid, on its invoice or ahead of it, or why nothing is owed for it. */
export function findPaymentState(book: Book, purchase: Purchase): PaymentState {
  const { lost, placements } = invoicesOf(book)
  if (lost.has(purchase.id)) return 'lost'
  const placed = placements.get(purchase.id)
  const state =
    placed && judgePayment(placed.invoice, purchase.total, sumGross(placed.invoice.leftOf(placed.position)))
  return state !== 'credited' && isPrepaid(book, purchase) ? 'paid' : (state ?? 'unpaid')
}

/** Whether a provider has paid for this purchase by itself, so that its invoice may be missing or still open. */
export function isPrepaid(book: Book, purchase: Purchase): boolean {
  const { id, payerId, total } = purchase
  return book.hasProviderEvents && total > 0 && (coverOf(book, payerId).covered.get(id) ?? 0) >= total
}

/** Whether a test payment counts towards a purchase, by itself or on its invoice. */
export function hasTestPayment(book: Book, purchase: Purchase): boolean {
  if (!book.hasProviderEvents) return false
  const ahead = cardsOf(book).byPayer.get(purchase.payerId)?.payments ?? []
  return [
    ...ahead.filter((one) => heldOf(one) > 0 && one.lots.has(lotOf(purchase))),
    ...listHeldPayments(book, invoiceOf(book, purchase.id)?.id ?? ''),
  ].some(({ recorded }) => recorded.livemode === false)
}

/** The prepayments that will go on the payer's next invoice. */
export function listPrepaid(book: Book, payerId: SubjectId): Payment[] {
  const held = cardsOf(book).byPayer.get(payerId)?.payments.filter(isPrepayment) ?? []
  if (held.length === 0) return held
  const lots = new Set(
    livePurchasesOf(book, payerId)
      .filter((one) => !one.hasUnknownCharges)
      .map(lotOf),
  )
  return held.filter((one) => !one.lots.isDisjointFrom(lots))
}

/** The prepayments for lots that the payer no longer has. No invoice takes them unless staff apply them, or the lot is bought again. */
export function listUnapplied(book: Book, payerId: SubjectId): Payment[] {
  const held = cardsOf(book).byPayer.get(payerId)?.payments.filter(isPrepayment) ?? []
  if (held.length === 0) return held
  const lots = new Set(livePurchasesOf(book, payerId).map(lotOf))
  return held.filter((one) => one.lots.isDisjointFrom(lots))
}

export const sumPayments = (payments: readonly Payment[]): Amount =>
  payments.reduce((sum, { net }) => Math.min(Number.MAX_SAFE_INTEGER, sum + net), 0)

export const prepaidBy = (book: Book, payerId: SubjectId): Amount => sumPayments(listPrepaid(book, payerId))

export const isPrepayment = (payment: Payment): boolean => !payment.isUnmatched && heldOf(payment) > 0

/** The part of a payment that can go back without leaving anything unpaid. */
export function spareOf(book: Book, payment: Payment): Amount {
  const { invoiceId, net, recorded } = payment
  if (book.isTraced && invoiceId !== undefined) {
    const spare = listHolders(book, payment).reduce(
      (sum, [{ id, issued }, held]) => sum + Math.min(held, coverOf(book, issued.payerId).spare.get(id) ?? 0),
      0,
    )
    return Math.max(0, Math.min(net, spare))
  }
  const invoice = invoiceId === undefined ? undefined : invoicesOf(book).byId.get(invoiceId)
  const { spare } = coverOf(book, invoice?.issued.payerId ?? recorded.payerId)
  return Math.max(0, Math.min(net, spare.get(invoiceId ?? recorded.id) ?? 0))
}

/**
 * Whether an unmatched payment may be for this purchase. If its list of lots is incomplete, it may be for any
 * purchase of its payer.
 */
export function mayBeFor({ lots, recorded }: Payment, purchase: Purchase): boolean {
  const isVague = lots.size === 0 || lots.has('*')
  return lots.has(lotOf(purchase)) || (isVague && recorded.payerId === purchase.payerId)
}

/** The unmatched payment that keeps these purchases from being charged, whoever made it. */
export function findParking(book: Book, purchases: readonly Purchase[]): Payment | undefined {
  const { dismissals, unmatched } = cardsOf(book)
  for (const payment of unmatched)
    if (payment.net > 0 && !dismissals.has(payment.recorded.id))
      if (purchases.some((one) => mayBeFor(payment, one))) return payment
  return undefined
}
