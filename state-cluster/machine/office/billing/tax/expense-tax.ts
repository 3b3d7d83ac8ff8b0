/**
 * Adds tax to a consignor's expenses, and keeps it at the sale's rate.
 *
 * Source: docs/internals/spec.md TAX5.
 */

import type { SubjectId } from '../../../../../protocol/ids.ts'
import { type Amount, amountMax } from '../../../../../protocol/money.ts'
import { computeTax } from '../../../../../protocol/sales/charges.ts'
import type { ApplyContext } from '../../../core/domain.ts'
import { type ChargedTax, countShownTax } from '../../../engine/auctions/sales/charge-classes.ts'
import type { Book } from '../book.ts'
import {
  type ConsignorAccount,
  expenseAdded,
  expenseRemoved,
  findAccount,
  listAccounts,
} from '../consignors/accounts.ts'

export function taxExpense(book: Book, amount: Amount, ownRate?: number): ChargedTax | undefined {
  const basisPoints = ownRate ?? book.header.charges?.commissionTaxBasisPoints
  return basisPoints ? { basisPoints, amount: Number(computeTax(BigInt(amount), basisPoints)) } : undefined
}

/** How much more can be charged, such that the balance stays an exact number even if every lot is returned. */
export const measureExpenseCapacity = ({ expenseTotal, paidOut, tax }: ConsignorAccount): number =>
  amountMax - expenseTotal - tax - Math.max(0, paidOut)

/** Replaces up to `limit` expenses whose tax is not at the sale's rate. Returns whether more are left. */
export function retaxExpenses(context: ApplyContext, book: Book, by: SubjectId, limit: number): boolean {
  let left = limit
  for (const old of [...listAccounts(book)].flatMap(({ expenses }) => [...expenses.values()])) {
    const { amount, consignorId, description } = old
    const tax = taxExpense(book, amount)
    if (old.hasOwnRate || tax?.basisPoints === old.tax?.basisPoints) continue
    if (countShownTax(tax) - countShownTax(old.tax) > measureExpenseCapacity(findAccount(book, consignorId)))
      continue
    if (left-- === 0) return true
    book.write(context, expenseRemoved, { ...old, by })
    const id = context.state.books.newId(book, 'e')
    book.write(context, expenseAdded, { id, consignorId, by, description, amount, ...(tax && { tax }) })
  }
  return false
}
