/** How charge classes are stored: in a sale's terms, and as they applied to one purchase. */
import {
  type Codec,
  count,
  list,
  mark,
  number,
  optional,
  record,
  text,
  type ValueOf,
  word,
} from '../../../../../lib/wire/codec.ts'
import type { ChargeClass } from '../../../../../protocol/sales/charges.ts'

const buyerRates = {
  name: text(),
  hammerTaxBasisPoints: number,
  premiumTaxBasisPoints: number,
  marginScheme: optional(
    record('margin scheme', {
      goods: word({ second_hand: 1, art: 2, antiques: 3 }),
      taxBasisPoints: number,
      addsTax: optional(mark),
    }),
  ),
}

export const chargeClass: Codec<ChargeClass> = record('charge class', {
  ...buyerRates,
  commissionTaxBasisPoints: number,
  levy: optional(
    record('levy', {
      name: text(),
      bands: list(record('band', { from: number, basisPoints: number })),
      threshold: optional(number),
      cap: optional(number),
    }),
  ),
})

/** The rates that a buyer was charged. The levy is part of the purchase's `fee`. */
export const appliedClass = record('applied class', {
  ...buyerRates,
  levy: optional(record('applied levy', { name: text(), amount: count })),
})
export type AppliedClass = ValueOf<typeof appliedClass>

/** The tax on a commission or an expense. `isIncluded`: under a margin scheme, it is part of the commission. */
export const chargedTax = record('charged tax', {
  basisPoints: number,
  amount: count,
  isIncluded: optional(mark),
})
export type ChargedTax = ValueOf<typeof chargedTax>

/** The tax that a statement shows and deducts separately. */
export const countShownTax = (tax: ChargedTax | undefined): number =>
  tax && !tax.isIncluded ? tax.amount : 0
