/** Carries an edit of a sale over to its waiting paddles, expenses and purchases. Source: docs/internals/spec.md RATES1 to RATES3. */
import type { ApplyContext } from '../../../core/domain.ts'
import type { Sale } from '../../../engine/auctions/sales/sales.ts'
import { isCorrectable } from '../../../engine/auctions/sales/whole-sale/follow-edit.ts'
import type { SaleEdit } from '../../../engine/office.ts'
import { headerOfSale } from '../book.ts'
import { approveIfReady } from '../cards/saved-cards.ts'
import { bindLotsOfSale } from '../consignors/bind-lots.ts'
import { tellCollectionChange } from '../letters/sale-wins.ts'
import { retaxExpenses } from '../tax/expense-tax.ts'
import { ratesCorrected } from './agreed-rates.ts'

/** Returns whether the sale's purchases must be repriced. */
export function followSaleEdit(context: ApplyContext, sale: Sale, { before, by, fields }: SaleEdit): boolean {
  const { state } = context
  if (fields.includes('auctioneers')) bindLotsOfSale(context, sale, before)
  if (sale.stage !== undefined) {
    const isRetaxed = before.charges.commissionTaxBasisPoints !== sale.charges.commissionTaxBasisPoints
    const book = isRetaxed && state.books.get(sale.id)
    if (book) retaxExpenses(context, book, by, Number.POSITIVE_INFINITY)
    return false
  }
  if (fields.includes('collection')) tellCollectionChange(context, sale)
  if (fields.includes('requiresCard') || fields.includes('needsApproval'))
    for (const paddle of sale.paddles) approveIfReady(state, paddle)
  if (!fields.includes('charges') || !isCorrectable(state, 'charges')) return false
  const book = state.books.open(sale.id, () => headerOfSale(sale))
  book.write(context, ratesCorrected, {
    conditionsVersion: sale.conditionsVersion - 1,
    before: before.charges,
  })
  return true
}
