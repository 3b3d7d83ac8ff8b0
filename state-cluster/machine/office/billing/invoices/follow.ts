/**
 * Keeps invoices in step with purchases, deposits and the removal of a sale.
 *
 * Source: docs/internals/spec.md INVOICE6, INVOICE7.
 */
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { Amount } from '../../../../../protocol/money.ts'
import type { ApplyContext, DomainState } from '../../../core/domain.ts'
import { disclosureOf } from '../../../engine/auctions/sales/joining.ts'
import type { Paddle } from '../../../engine/auctions/sales/sales.ts'
import type { Book, Purchase } from '../book.ts'
import { cancelPosition } from './cancel.ts'
import { depositKept, invoiceLineRemoved } from './events.ts'
import { freeDepositOf, invoicesOf, listByReference } from './invoice.ts'
import { settleAccount } from './settle.ts'

/** Credits a purchase that was voided after it was invoiced, unless a credit note has voided it. Uninvoiced discounts go with their lot. */
export function creditVoided(context: ApplyContext, book: Book, { id, payerId, voided }: Purchase): void {
  for (const discount of invoicesOf(book).lostDiscounts.get(id) ?? [])
    book.write(context, invoiceLineRemoved, {
      id: discount.id,
      payerId,
      ...(voided?.by && { by: voided.by }),
    })
  const placed = invoicesOf(book).placements.get(id)
  if (placed === undefined || voided === undefined || placed.invoice.cancelled.has(placed.position)) return
  cancelPosition(context, book, placed.invoice, placed.position, voided)
}

/** Where a purchase stands at checkout. */
interface Invoicing {
  readonly invoiceId?: string
  readonly collectedAtMs?: number
  readonly collectedBy?: SubjectId
}

/** A corrected lot stays collected while it waits for its new invoice. */
export function findInvoicing(book: Book, { id }: Purchase): Invoicing {
  const invoices = invoicesOf(book)
  const placed = invoices.placements.get(id)
  const line = invoices.lines.get(id)
  const earlier = line?.type === 'purchase_recorded' ? invoices.findEarlierHandOver(line) : undefined
  const collection = placed ? placed.invoice.findHandOver(placed.position) : earlier
  return {
    ...(placed && { invoiceId: placed.invoice.id }),
    ...(collection && { collectedAtMs: collection.atMs }),
    ...(collection?.by && { collectedBy: collection.by }),
  }
}

/** The hammer price, less the credits and discounts on it. */
export function findNetPrice(book: Book, { id, price }: Purchase): number {
  const placed = invoicesOf(book).placements.get(id)
  return placed?.invoice.leftOf(placed.position).price ?? price
}

/** Whether the payer has a balance, a refund due, or an uninvoiced extra charge. An uninvoiced discount does not count. */
export function hasOpenInvoice(_: DomainState, book: Book, payerId: SubjectId): boolean {
  const account = invoicesOf(book).byPayer.get(payerId)
  if (account === undefined) return false
  return (
    account.invoices.some(({ balance }) => balance !== 0) ||
    [...account.lines.values()].some(({ total }) => total > 0)
  )
}

export function keepDeposits(context: ApplyContext, book: Book): void {
  const { byPayer } = invoicesOf(book)
  for (const paddle of book.sale?.paddles ?? []) {
    const { bidderId: payerId, deposit: amount, number } = paddle
    if (amount === 0) continue
    if (book.hasOnePosition)
      book.write(context, depositKept, { payerId, amount, paddle: number, disclosure: disclosureOf(paddle) })
    else if (byPayer.has(payerId)) book.write(context, depositKept, { payerId, amount })
  }
}

const bookOf = ({ books }: DomainState, { sale }: Paddle): Book | undefined =>
  books.isReady ? books.get(sale.id) : undefined

/** The part of a deposit that can still be refunded or forfeited. */
export function refundableDeposit(state: DomainState, paddle: Paddle): Amount {
  const book = bookOf(state, paddle)
  return book === undefined ? paddle.deposit : freeDepositOf(book, paddle.bidderId)
}

/** Whether a payment or a refund of the paddle's holder has this reference. Before `corrections`, anybody's counts. */
export function isPaymentReference(state: DomainState, paddle: Paddle, reference: string): boolean {
  const book = bookOf(state, paddle)
  if (book === undefined) return false
  return state.group.has('corrections')
    ? listByReference(book, paddle.bidderId, reference).length > 0
    : invoicesOf(book).byReference.has(reference)
}

/** Puts a deposit that arrives after an invoice towards that invoice. */
export function applyDeposit(context: ApplyContext, paddle: Paddle): void {
  const book = bookOf(context.state, paddle)
  if (book !== undefined) settleAccount(context, book, paddle.bidderId)
}
