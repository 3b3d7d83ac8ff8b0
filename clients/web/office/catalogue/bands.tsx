/** Edits rates that change with the price: a tiered buyer's premium, or a consignor's sliding commission. */
import type { JSX } from 'preact'
import { type PremiumBand, premiumBandsMax } from '../../../../protocol/sales/charges.ts'
import { t } from '../../base/text.ts'
import { type Bound, FieldError } from '../../base/ui/form.tsx'
import { formatAmountField, readAmountField, readPercent } from '../../staff/typed-values.ts'
import type { Pair } from './lot-values.ts'
import { PairList } from './pair-list.tsx'

interface TypedBands {
  /** The percentage of the first band, which starts at zero. */
  readonly rate: string
  /** The starting price and the percentage of each further band. */
  readonly tiers: readonly Pair[]
}

export function formatBands([first, ...others]: readonly PremiumBand[], currency: string): TypedBands {
  return {
    rate: String((first?.basisPoints ?? 0) / 100),
    tiers: others.map(({ from, basisPoints }) => [
      formatAmountField(from, currency),
      String(basisPoints / 100),
    ]),
  }
}

/** Skips empty rows, and returns no bands for a flat rate of zero. Throws a `FieldError` for the first wrong field. */
export function readBands(
  name: string,
  rate: string,
  tiers: readonly Pair[],
  currency: string,
): PremiumBand[] {
  const bands = [{ from: 0, basisPoints: readPercent(name, rate) }]
  for (const [at, [price, percent]] of tiers.entries()) {
    if (price.trim() === '' && percent.trim() === '') continue
    const field = `${name}-${at}`
    if (bands.length === premiumBandsMax) throw new FieldError(field, t`Use up to ${premiumBandsMax} tiers.`)
    const from = readAmountField(field, price, currency)
    if (from === null || bands.some((band) => band.from >= from))
      throw new FieldError(field, t`Enter a price above the start of the previous tier.`)
    if (percent.trim() === '') throw new FieldError(`${field}-text`, t`Enter a percentage.`)
    bands.push({ from, basisPoints: readPercent(`${field}-text`, percent) })
  }
  return bands.some(({ basisPoints }) => basisPoints > 0) ? bands : []
}

interface TierListProps {
  /** The name of the first rate's field, as passed to `readBands`. */
  readonly name: string
  readonly tiers: Bound<readonly Pair[]>
  readonly add: string
}

export function TierList({ name, tiers, add }: TierListProps): JSX.Element {
  return (
    <>
      {tiers.value.length > 0 && (
        <p class="hint">{t`Each rate applies only to the part of a lot’s price that falls in its tier.`}</p>
      )}
      <PairList
        name={name}
        pairs={tiers}
        add={add}
        label={(number) => t`Tier ${number + 1}`}
        sides={(tier) => [t`${tier}: above`, t`${tier}: rate (%)`]}
        options={{ inputMode: 'decimal' }}
      />
    </>
  )
}
