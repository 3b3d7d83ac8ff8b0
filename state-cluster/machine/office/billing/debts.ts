/**
 * Finds what a person still has to pay or to receive in a book, which is what delays their erasure.
 *
 * Source: docs/internals/spec.md PURCHASE8.
 */

import { id, list, message, type ValueOf } from '../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import { isPractice } from '../../../../protocol/sales/practice.ts'
import type { DomainState } from '../../core/domain.ts'
import { type Book, isLive } from './book.ts'
import { isPrepaid } from './cards/cover.ts'
import { findAccount } from './consignors/accounts.ts'
import { headerShape } from './events.ts'
import { bookId } from './ids.ts'
import { findInvoicing, hasOpenInvoice } from './invoices/follow.ts'
import { freeDepositOf } from './invoices/invoice.ts'

export const debtCodec = message('debt', {
  bookId,
  kind: headerShape.kind,
  /** The lots that may be unpaid. Empty if something else is open, such as a consignor's statement. */
  lots: list(id<AuctionId>()),
})
export type Debt = ValueOf<typeof debtCodec>

export function findDebt(state: DomainState, book: Book, payerId: SubjectId): Debt | undefined {
  if (isPractice(book.id)) return undefined
  if (findAccount(book, payerId).balance !== 0) return { bookId: book.id, kind: book.header.kind, lots: [] }
  const owesInvoice = hasOpenInvoice(state, book, payerId)
  const lots = book
    .purchasesOf(payerId)
    .filter((one) => {
      if (!isLive(one) || one.payerId !== payerId || one.total === 0) return false
      if (findInvoicing(book, one).invoiceId !== undefined) return owesInvoice
      if (isPrepaid(book, one)) return false
      // Earlier releases recorded no payments, so an old purchase counts only while its sale exists, as it did then.
      return one.via !== 'derived' || book.sale !== undefined
    })
    .map(({ auctionId }) => auctionId)
  return owesInvoice || lots.length > 0 ? { bookId: book.id, kind: book.header.kind, lots } : undefined
}

/** No book names somebody who has only paid a deposit, so these come from the index of open accounts. */
export function listHeldDeposits({ books, openAccounts }: DomainState, personId: SubjectId): Debt[] {
  if (!books.hasOnePosition) return []
  return openAccounts
    .list('', Number.POSITIVE_INFINITY, [personId])
    .filter((account) => freeDepositOf(books.getAny(account.bookId), personId) > 0)
    .map((account): Debt => ({ bookId: account.bookId, kind: 'sale', lots: [] }))
}
