/** The results of reading a book and its purchases. */

import {
  added,
  count,
  flag,
  id,
  list,
  mark,
  message,
  optional,
  text,
  type ValueOf,
} from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { DomainState } from '../../core/domain.ts'
import { listedAs } from '../../engine/auctions/commands.ts'
import { saleStaff } from '../../engine/auctions/sales/commands.ts'
import { type Disclosure, disclosureOf } from '../../engine/auctions/sales/joining.ts'
import type { Book, Purchase } from './book.ts'
import { findPaymentState, hasTestPayment, isPrepaid } from './cards/cover.ts'
import { isMarketplaceBook } from './consignors/platform-fee.ts'
import { headerShape, purchaseShape, purchaseTaxShape, taxesFee } from './events.ts'
import { givingOf } from './giving/giving.ts'
import { bookId, recordId } from './ids.ts'
import { findInvoicing } from './invoices/follow.ts'
import { measureProceeds } from './invoices/forgone.ts'
import { invoicesOf } from './invoices/invoice.ts'
import { paymentState } from './invoices/view.ts'
import { describeSharing, resolveParty } from './shared-bills.ts'

export const bookViewCodec = message('book', {
  id: bookId,
  ...headerShape,
  isDraft: flag,
  /** The book belongs to a sale that was removed. */
  isRemoved: flag,
  staff: saleStaff,
  /** The platform collects the money, and owes it to the seller. */
  isMarketplace: added(mark),
  /** The book has sold without a platform fee, and keeps having none. The owner of a reverse auction has sold nothing. */
  hasSoldWithoutFee: added(mark),
  listedAs,
})
export type BillingBookView = ValueOf<typeof bookViewCodec>

export function bookView(state: DomainState, book: Book): BillingBookView {
  const { header, id, sale } = book
  const { auctioneers, charges, currency, kind, sellerId, staff, title } = header
  const stage = { isDraft: sale?.stage === 'draft', isRemoved: kind === 'sale' && sale === undefined }
  const isMarketplace = isMarketplaceBook(state, book)
  const hasSold = book.purchases[0]?.payeeId === sellerId
  return {
    id,
    kind,
    sellerId,
    auctioneers,
    currency,
    title,
    ...(charges && { charges }),
    ...stage,
    ...(isMarketplace && { isMarketplace: true as const }),
    ...(!isMarketplace && hasSold && { hasSoldWithoutFee: true as const }),
    ...(staff && { staff }),
    ...(header.listedAs && { listedAs: header.listedAs }),
  }
}

export const purchaseViewCodec = message('purchase', {
  ...purchaseShape,
  bookId,
  lot: optional(text()),
  voided: optional(message('void', { atMs: count, by: optional(id<SubjectId>()), reason: text() })),
  invoiceId: optional(recordId),
  prepaid: optional(mark),
  collectedAtMs: optional(count),
  collectedBy: optional(id<SubjectId>()),
  testPayment: added(mark),
  ...purchaseTaxShape,
  sharedWith: added(list(id<SubjectId>())),
  taxesFee,
  payment: added(paymentState),
  /** The price after credits, discounts and write-offs, if they have lowered it. */
  raised: added(count),
  /** What credits and discounts have taken off `total`, if anything. */
  reduction: added(count),
})
export type PurchaseView = ValueOf<typeof purchaseViewCodec>

/** A person's paddle number, and how much the staff may see of them. This also works once the sale is removed. */
export function holderIn(book: Book, personId: SubjectId): { paddle?: number; disclosure: Disclosure } {
  const paddle = book.paddleOf(personId)
  if (paddle !== undefined) return { paddle: paddle.number, disclosure: disclosureOf(paddle) }
  const last =
    book.purchasesOf(personId).at(-1) ??
    givingOf(book)
      .byPayer.get(personId)
      ?.findLast(({ line }) => line.paddle !== undefined)?.line ??
    invoicesOf(book).byPayer.get(personId)?.keptDeposit
  return { ...(last?.paddle !== undefined && { paddle: last.paddle }), disclosure: last?.disclosure ?? 'id' }
}

export function purchaseView(book: Book, purchase: Purchase): PurchaseView {
  const { consignorId, lot, voided, ...facts } = purchase
  const { by, ...why } = voided ?? { atMs: 0, reason: '' }
  const { raised, reduction } = measureProceeds(book, purchase.id)
  return {
    ...facts,
    ...(consignorId !== undefined && { consignorId }),
    ...(lot !== undefined && { lot }),
    ...(voided && { voided: { ...why, ...(by !== undefined && { by }) } }),
    ...holderIn(book, purchase.bidderId),
    ...describeSharing(resolveParty(book, purchase.bidderId)),
    ...(isPrepaid(book, purchase) && { prepaid: true as const }),
    ...(hasTestPayment(book, purchase) && { testPayment: true as const }),
    ...findInvoicing(book, purchase),
    payment: findPaymentState(book, purchase),
    ...(raised < purchase.price && { raised }),
    ...(reduction > 0 && { reduction }),
  }
}
