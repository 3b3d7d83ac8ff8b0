/**
 * Adds tax to a consignor's commission.
 *
 * Source: docs/internals/spec.md TAX5.
 */

import type { Amount } from '../../../../../protocol/money.ts'
import { computeIncludedTax, computeTax, findCommissionTax } from '../../../../../protocol/sales/charges.ts'
import type { DomainState } from '../../../core/domain.ts'
import type { AppliedClass, ChargedTax } from '../../../engine/auctions/sales/charge-classes.ts'
import type { Book } from '../book.ts'
import { isMarketplaceBook } from '../consignors/platform-fee.ts'

interface TaxedCommission {
  readonly commission: Amount
  readonly commissionTax?: ChargedTax
}

/** The commission as the consignor's terms gave it, before a margin scheme added tax to it. */
export const findNetCommission = ({ commission, commissionTax }: TaxedCommission): Amount =>
  commission - (commissionTax?.isIncluded ? commissionTax.amount : 0)

/** A commission is lowered if it would exceed the price together with its tax. */
export function taxCommission(
  state: DomainState,
  book: Book,
  { chargeClass, price }: { readonly price: Amount; readonly chargeClass?: AppliedClass | undefined },
  wanted: Amount,
): TaxedCommission {
  if (wanted === 0) return { commission: 0 }
  const basisPoints = findCommissionTax(book.header.charges, chargeClass?.name)
  // A seller's own rates must not change the platform's fee.
  if (!basisPoints || isMarketplaceBook(state, book)) return { commission: wanted }
  const net = Math.min(wanted, price - Number(computeIncludedTax(BigInt(price), basisPoints)))
  const amount = Math.min(price - net, Number(computeTax(BigInt(net), basisPoints)))
  return chargeClass?.marginScheme
    ? { commission: net + amount, commissionTax: { basisPoints, amount, isIncluded: true } }
    : { commission: net, commissionTax: { basisPoints, amount } }
}
