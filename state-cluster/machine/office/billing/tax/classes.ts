/**
 * Applies a lot's charge class to a purchase, and keeps a class for as long as a lot uses it.
 *
 * Source: docs/internals/spec.md TAX1 to TAX3.
 */

import type { AuctionId } from '../../../../../protocol/ids.ts'
import type { Amount } from '../../../../../protocol/money.ts'
import { billOf, type Charges, findClass, type LotCharges } from '../../../../../protocol/sales/charges.ts'
import type { DomainState } from '../../../core/domain.ts'
import type { AuctionTerms } from '../../../engine/auctions/commands.ts'
import { type AppliedClass, appliedClass } from '../../../engine/auctions/sales/charge-classes.ts'
import type { Sale } from '../../../engine/auctions/sales/sales.ts'
import type { Book } from '../book.ts'
import type { PurchaseFacts } from '../events.ts'

export type PurchaseCharges = Pick<
  PurchaseFacts,
  'premium' | 'tax' | 'fee' | 'taxBasisPoints' | 'chargeClass' | 'premiumBasisPoints' | 'taxesFee'
>

export const exemptRates = { hammerTaxBasisPoints: 0, premiumTaxBasisPoints: 0 } as const

/** Returns `undefined` if the total is too large. */
export function computeCharges(
  charges: LotCharges,
  price: Amount,
  isExempt: boolean,
): PurchaseCharges | undefined {
  const onFee = charges.taxesFee && charges.feePerLot > 0 && { taxesFee: true as const }
  if (charges.lotClass === undefined) {
    const taxBasisPoints = isExempt ? 0 : charges.taxBasisPoints
    const bill = billOf({ ...charges, taxBasisPoints }, price)
    return bill && { premium: bill.premium, tax: bill.tax, fee: bill.fee, taxBasisPoints, ...onFee }
  }
  const lotClass = { ...charges.lotClass, ...(isExempt && exemptRates) }
  const bill = billOf({ ...charges, lotClass }, price)
  if (bill === undefined) return undefined
  const { commissionTaxBasisPoints: _, levy, ...rates } = lotClass
  return {
    premium: bill.premium,
    tax: bill.tax,
    fee: bill.fee,
    ...onFee,
    taxBasisPoints: Math.max(rates.hammerTaxBasisPoints, rates.premiumTaxBasisPoints),
    chargeClass: levy && bill.levy ? { ...rates, levy: { name: levy.name, amount: bill.levy } } : rates,
  }
}

export function isSameClass(one: AppliedClass | undefined, other: AppliedClass | undefined): boolean {
  return (
    JSON.stringify(one && appliedClass.encode(one)) === JSON.stringify(other && appliedClass.encode(other))
  )
}

/** An ended lot cannot be edited, so its last purchase has its corrected class. */
export function withCorrectedClass(
  book: Book | undefined,
  lotId: AuctionId,
  terms: AuctionTerms,
): AuctionTerms {
  if (book === undefined || (terms.chargeClass ?? book.header.charges?.classes) === undefined) return terms
  const last = book.purchasesOfLot(lotId).at(-1)
  if (last === undefined) return terms
  const { chargeClass: _, ...rest } = terms
  return { ...rest, ...(last.chargeClass && { chargeClass: last.chargeClass.name }) }
}

/** Whether new charges lack the class of a live purchase, or of a lot that has not ended. */
export function dropsUsedClass(
  { auctions, books, sales }: DomainState,
  sale: Sale,
  charges: Charges,
): boolean {
  const isDropped = (name: string | undefined): boolean => name !== undefined && !findClass(charges, name)
  if (!sale.charges.classes?.some(({ name }) => isDropped(name))) return false
  const purchases = books.get(sale.id)?.purchases ?? []
  return (
    purchases.some(({ chargeClass, voided }) => !voided && isDropped(chargeClass?.name)) ||
    sale.lotsAfter(undefined, sale.lots.size).some((id) => {
      const lot = auctions.inMemory(id)
      return !lot?.hasEnded && isDropped((lot ?? sales.draftOf(id))?.terms.chargeClass)
    })
  )
}
