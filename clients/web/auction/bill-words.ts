/**
 * Describes the charges that are added to a lot's winning bid.
 *
 * The amounts come from `protocol/sales/charges.ts`, which the server also uses.
 * Source: spec CHARGE1 to CHARGE3.
 */

import type { Amount } from '../../../protocol/money.ts'
import {
  billOf,
  type ChargeClass,
  formatPercent,
  type LotCharges,
  type PremiumBand,
} from '../../../protocol/sales/charges.ts'
import { money } from '../base/money-text.ts'
import { t } from '../base/text.ts'

export interface BillWords {
  /** As `You would pay at most €1,300.00`. */
  readonly total: string
  /** As `€1,000.00 winning bid + €250.00 premium + €50.00 tax`. */
  readonly parts: string
}

/**
 * `isLimit` means that the lot may sell for less. Returns `undefined` if the total is too large to be an
 * amount.
 */
export function billWords(
  charges: LotCharges,
  hammer: Amount,
  currency: string,
  isLimit: boolean,
): BillWords | undefined {
  const bill = billOf(charges, hammer)
  if (bill === undefined) return undefined
  const added = (
    [
      [bill.premium, t`premium`],
      [bill.tax, t`tax`],
      [charges.feePerLot, t`fee`],
      [bill.levy ?? 0, charges.lotClass?.levy?.name],
    ] as const
  ).filter(([amount]) => amount > 0)
  return {
    total: isLimit
      ? t`You would pay at most ${money(bill.total, currency)}`
      : t`You would pay ${money(bill.total, currency)}`,
    parts:
      added.length === 0
        ? t`Nothing is added to the winning bid.`
        : [
            t`${money(hammer, currency)} winning bid`,
            ...added.map(([amount, name]) => `${money(amount, currency)} ${name}`),
          ].join(' + '),
  }
}

const percent = (basisPoints: number): string => `${formatPercent(basisPoints)}%`

const taxedWords = { hammer: t`the winning bid`, premium: t`the premium`, both: t`both` } as const

const listBands = (bands: readonly PremiumBand[], currency: string): string =>
  bands
    .map(({ basisPoints, from }) =>
      from === 0
        ? percent(basisPoints)
        : t`${percent(basisPoints)} on the amount above ${money(from, currency)}`,
    )
    .join(', ')

function listClassCharges(lotClass: ChargeClass, currency: string): (string | false)[] {
  const { hammerTaxBasisPoints: onHammer, levy, marginScheme, premiumTaxBasisPoints } = lotClass
  const onPremium = marginScheme?.addsTax ? marginScheme.taxBasisPoints : premiumTaxBasisPoints
  return [
    onHammer > 0 && t`${percent(onHammer)} tax on ${taxedWords.hammer}`,
    onPremium > 0 && t`${percent(onPremium)} tax on ${taxedWords.premium}`,
    marginScheme !== undefined && t`margin scheme: the invoice shows no tax`,
    levy !== undefined &&
      [
        `${levy.name} ${listBands(levy.bands, currency)}`,
        levy.threshold && t`if the price reaches ${money(levy.threshold, currency)}`,
        levy.cap !== undefined && t`capped at ${money(levy.cap, currency)}`,
      ]
        .filter(Boolean)
        .join(', '),
  ]
}

/** The charges of a sale, as `Buyer’s premium 25%; 20% tax on the premium; €2.00 for each lot`. */
export function chargesInWords(
  { classes = [], feePerLot, lotClass, premium, taxBasisPoints, taxesFee, taxOn }: LotCharges,
  currency: string,
): string {
  const hasPremium = premium.some(({ basisPoints }) => basisPoints > 0)
  const taxed = hasPremium ? taxedWords[taxOn] : taxedWords.hammer
  const parts = [
    hasPremium && t`Buyer’s premium ${listBands(premium, currency)}`,
    ...(lotClass ? listClassCharges(lotClass, currency) : []),
    !lotClass &&
      taxBasisPoints > 0 &&
      (hasPremium || taxOn !== 'premium') &&
      t`${percent(taxBasisPoints)} tax on ${taxed}`,
    feePerLot > 0 &&
      (taxesFee
        ? t`${money(feePerLot, currency)} per lot, plus tax`
        : t`${money(feePerLot, currency)} per lot`),
    classes.length > 0 && t`some lots have another tax or a levy, which their pages show`,
  ].filter((part) => part !== false)
  return parts.length === 0 ? t`Nothing is added to the winning bid` : parts.join('; ')
}
