/** Finds the deposits that are due back. Source: docs/internals/spec.md INVOICE23. */
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { Amount } from '../../../../../protocol/money.ts'
import type { DomainState } from '../../../core/domain.ts'
import type { Book } from '../book.ts'
import { invoicesOf } from '../invoices/invoice.ts'
import { findSpareDeposit } from '../invoices/position.ts'

interface DueDepositView {
  readonly bidderId: SubjectId
  readonly amount: Amount
}

/** A deposit stays while a lot is still to be sold. */
export function areDepositsDue({ auctions }: DomainState, { sale }: Book): boolean {
  if (sale === undefined) return true
  if (sale.deposits.length === 0 || sale.lots.size === 0 || sale.drafts.size > 0) return false
  return sale.lotsAfter(undefined, sale.lots.size).every((id) => auctions.inMemory(id)?.hasEnded !== false)
}

export function findDepositToRefund(state: DomainState, book: Book, payerId: SubjectId): Amount {
  const spare = findSpareDeposit(book, payerId)
  return spare > 0 && areDepositsDue(state, book) ? spare : 0
}

export function listDueDeposits(state: DomainState, book: Book): DueDepositView[] {
  if (!areDepositsDue(state, book)) return []
  const bidderIds =
    book.sale?.paddles.map(({ bidderId }) => bidderId) ??
    invoicesOf(book).accounts.map(({ payerId }) => payerId)
  return bidderIds
    .map((bidderId) => ({ bidderId, amount: findSpareDeposit(book, bidderId) }))
    .filter(({ amount }) => amount > 0)
}
