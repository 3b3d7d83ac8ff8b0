/** Reads a guest's one total in a sale or for a single item, and decides what they do next. Source: docs/internals/spec.md GUEST6, PAY1. */

import { sumBy } from 'es-toolkit'
import { findChargeFault } from '../../../lib/stripe/amounts.ts'
import type { SaleId, SubjectId } from '../../../protocol/ids.ts'
import { awaitsCollection } from '../../../protocol/office/billing/invoice-terms.ts'
import type { IssuerBody } from '../../../protocol/office/billing/invoices.ts'
import type { NextStep } from '../../../protocol/office/billing/next-step.ts'
import { measureBill, toPayerView } from '../../../protocol/office/billing/payer-view.ts'
import { netPosition } from '../../../protocol/office/billing/position-terms.ts'
import type { BillBody } from '../../../protocol/office/door.ts'
import type { MailNotice } from '../../../protocol/office/mail.ts'
import { computeFeeCover, findCardFee } from '../../../protocol/sales/guest-terms.ts'
import { findTraits } from '../../../protocol/sales/sale-kinds.ts'
import {
  type BillingBookView,
  bookIdOfAuction,
  type Cluster,
  type InvoiceView,
  type PayerAccountView,
  reads,
  type SaleView,
} from '../../../state-cluster/index.ts'
import { capSum } from './capped-sums.ts'
import { readIssuer } from './invoice-reader.ts'
import { readSavedCards } from './provider-payments.ts'
import { readInvoicePosition, sumUninvoiced } from './read-position.ts'

export interface BillRequest {
  readonly cluster: Cluster
  readonly book: BillingBookView
  readonly guestId: SubjectId
  /** Whether the site takes cards for this book. */
  readonly takesCards: boolean
}

export interface OwnBill {
  readonly bill: BillBody
  readonly account: PayerAccountView
}

/** What credit notes take off the lines that a bill lists. It leaves out cancelled lines, and so their credits too. */
const measureAllowances = ({ credited, lines }: InvoiceView): number =>
  Math.max(0, credited - sumBy(lines, (line) => (line.credited ? line.total : 0)))

/** Changes nothing. `undefined` if the guest has no part in this book. Rejects with `ClusterError`. */
export async function readBill({
  book,
  cluster,
  guestId,
  takesCards,
}: BillRequest): Promise<OwnBill | undefined> {
  const { currency, id, title } = book
  const [own, sale, { kind, paymentInstructions }] = await Promise.all([
    cluster.read(reads.ownBill, { bookId: id, guestId }),
    book.kind === 'sale' ? cluster.read(reads.sale, { saleId: id as SaleId }) : undefined,
    readIssuer(cluster),
  ])
  if (own === undefined) return undefined
  const { account, asksForGifts, mayWinMore, unpaidCover } = own
  const waiting = [...account.purchases, ...account.lines]
  const lines = [
    ...account.invoices.flatMap((one) => one.lines).filter(({ credited }) => !credited),
    ...waiting,
  ]
  const credited = capSum(account.invoices.reduce((sum, one) => sum + BigInt(measureAllowances(one)), 0n))
  const { depositToRefund } = account
  const inBooks = account.position
  const position = toPayerView(inBooks)
  const balance = measureBill(inBooks) - unpaidCover

  // A card payment would not reach a supplier.
  const isOwedToSupplier =
    book.kind === 'auction' && account.invoices.some(({ payeeId }) => payeeId !== undefined)
  const takesCard = takesCards && !isOwedToSupplier && balance > 0 && !findChargeFault(balance, currency)
  const isPending = account.invoices.some((one) => one.card?.status === 'pending')
  const { cardFee, collection } = sale?.terms ?? {}
  const feeCover =
    takesCard && inBooks.toAsk > 0 && sale && (cardFee || asksForGifts)
      ? computeFeeCover(balance, findCardFee(sale.terms))
      : 0

  const bill: Omit<BillBody, 'next'> = {
    id,
    title,
    currency,
    lines,
    balance,
    unpaidCover,
    mayWinMore,
    ...(own.isShared && { isShared: true }),
    settled: capSum(
      lines.reduce(
        (sum, { total }) => sum + BigInt(total),
        BigInt((position.withheld ?? 0) - netPosition(position) - position.waiting),
      ),
    ),
    position,
    ...(credited > 0 && { credited }),
    ...(depositToRefund !== undefined && { depositToRefund }),
    hasUninvoiced: sumUninvoiced(account) > 0,
    card: isPending ? 'pending' : takesCard ? 'offered' : 'off',
    ...(feeCover > 0 && { feeCover }),
    ...(collection !== undefined && lines.some(awaitsCollection) && { collection }),
    ...(paymentInstructions !== undefined && { paymentInstructions }),
  }

  const billing = findBilling(sale, kind)
  const savedCard = takesCard ? await describeSavedCard(cluster, id, account) : {}
  return { account, bill: { ...bill, next: decideNextStep(bill, billing, savedCard) } }
}

type SavedCard = Pick<NextStep, 'hasFailedCharge' | 'hasSavedCard'>

/** A saved card is not charged for a debt that was written off, or whose card payment was taken back. */
export function isBeyondCharging(invoice: InvoiceView): boolean {
  const { toAsk, writtenOff } = readInvoicePosition(invoice)
  const wasTakenBack = invoice.payments.some(
    ({ kind, provider, status }) => kind === 'refund' && provider !== undefined && status !== 'failed',
  )
  return writtenOff > 0 || (toAsk > 0 && wasTakenBack)
}

/** After a failed charge, the guest must not be told that doing nothing is enough. */
async function describeSavedCard(
  cluster: Cluster,
  bookId: string,
  { bidderId, invoices }: PayerAccountView,
): Promise<SavedCard> {
  const hasFailedCharge = invoices.some(
    ({ balance, card }) => balance > 0 && (card?.status === 'declined' || card?.status === 'needs_buyer'),
  )
  if (hasFailedCharge) return { hasFailedCharge }
  if (invoices.some(isBeyondCharging)) return {}
  return (await readSavedCards(cluster, bookId, [bidderId])).size > 0 ? { hasSavedCard: true } : {}
}

type Billing = 'at_desk' | 'by_later_invoice' | 'by_automatic_invoice'

/** A charity's guests pay on the night, and an auction house invoices after the sale. A single item needs no staff for its invoice. */
function findBilling(sale: SaleView | undefined, kind: IssuerBody['kind']): Billing {
  if (sale === undefined) return 'by_automatic_invoice'
  const isCharity = kind === undefined ? findTraits(sale.terms).isFundraiser : kind === 'charity'
  return isCharity ? 'at_desk' : 'by_later_invoice'
}

function decideNextStep(bill: Omit<BillBody, 'next'>, billing: Billing, savedCard: SavedCard): NextStep {
  const { balance, card, hasUninvoiced, paymentInstructions: instructions, position } = bill
  if (card === 'pending') return { type: 'await_bank' }
  if (card === 'offered') return { type: 'pay_by_card', ...savedCard }

  if (balance <= 0) return { type: position.waiting > 0 ? 'await_review' : 'nothing_due' }

  return {
    type: billing === 'by_later_invoice' && hasUninvoiced ? 'await_invoice' : 'pay_directly',
    ...(instructions !== undefined && { instructions }),
    ...(billing === 'at_desk' && { hasDesk: true }),
  }
}

/** Finds the book of a sale, a lot or a single item, if guests can have a bill in it. */
export async function findBilledBook(cluster: Cluster, about: string): Promise<BillingBookView | undefined> {
  const { book } = await cluster.read(reads.billingBook, { bookId: bookIdOfAuction(about) })
  return book?.isDraft ? undefined : book
}

/** For a message about a win. `undefined` if the winner has no bill, as a supplier has none. Rejects with `ClusterError`. */
export async function readNextStep(
  cluster: Cluster,
  { about, payUrl, recipient }: Pick<MailNotice, 'about' | 'payUrl' | 'recipient'>,
): Promise<NextStep | undefined> {
  const book = about === undefined ? undefined : await findBilledBook(cluster, about)
  const found =
    book && (await readBill({ cluster, book, guestId: recipient, takesCards: payUrl !== undefined }))
  if (found === undefined) return undefined

  const { collection: place, lines, next } = found.bill
  return lines.some(awaitsCollection) ? { ...next, toCollect: { place } } : next
}
