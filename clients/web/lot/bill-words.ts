/**
 * Describes the charges that are added to a lot's winning bid.
 *
 * The amounts come from `protocol/charges.ts`, which the server also uses.
 * Source: spec CHARGE1 to CHARGE3.
 */
import { billOf, type Charges, formatPercent } from '../../../protocol/charges.ts'
import type { Amount } from '../../../protocol/money.ts'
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
  charges: Charges,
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
      [bill.fee, t`fee`],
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

/** The charges of a sale, as `Buyer’s premium 25%; 20% tax on the premium; €2.00 for each lot`. */
export function chargesInWords(
  { feePerLot, premium, taxBasisPoints, taxOn }: Charges,
  currency: string,
): string {
  const bands = premium.map(({ basisPoints, from }) =>
    from === 0
      ? percent(basisPoints)
      : t`${percent(basisPoints)} on the amount above ${money(from, currency)}`,
  )
  const hasPremium = premium.some(({ basisPoints }) => basisPoints > 0)
  const taxed = hasPremium ? taxedWords[taxOn] : taxedWords.hammer
  const parts = [
    hasPremium && t`Buyer’s premium ${bands.join(', ')}`,
    taxBasisPoints > 0 &&
      (hasPremium || taxOn !== 'premium') &&
      t`${percent(taxBasisPoints)} tax on ${taxed}`,
    feePerLot > 0 && t`${money(feePerLot, currency)} per lot`,
  ].filter((part) => part !== false)
  return parts.length === 0 ? t`Nothing is added to the winning bid` : parts.join('; ')
}
