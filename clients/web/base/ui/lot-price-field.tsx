/** The field for any price of a lot. With several units, it says whether it means one or all, and shows the other figure. */
import type { JSX } from 'preact'
import type { PricedLot } from '../../../../protocol/auctions/lot-prices.ts'
import { computeLotTotal } from '../../../../protocol/auctions/multiplier.ts'
import type { UnitPrice } from '../../../../protocol/money.ts'
import { bidMoney, labelBid, unitMoney } from '../bid-money.ts'
import { typedAmount } from '../money-text.ts'
import { t } from '../text.ts'
import { TextField } from './form.tsx'

type Meaning = 'each' | 'all'

export interface LotPriceFieldProps extends Omit<Parameters<typeof TextField>[0], 'inputMode'> {
  readonly lot: PricedLot
  readonly means: Meaning
  /** The field warns of a price below it. */
  readonly reserve?: UnitPrice | undefined
}

/** Both figures of a typed price. Returns `undefined` for an ordinary lot, or if the text is no amount. */
export function describeTypedPrice(text: string, lot: PricedLot, means: Meaning): string | undefined {
  const { currency, multiplier = 1 } = lot
  const typed = typedAmount(text, currency)
  if (multiplier === 1 || !typed.ok) return undefined

  const each = means === 'each' ? typed.amount : typed.amount / multiplier
  return Number.isInteger(each) ? bidMoney(each, lot) : t`About ${unitMoney(Math.round(each), lot)}`
}

export function LotPriceField({
  hint,
  label,
  lot,
  means,
  reserve = 0,
  ...field
}: LotPriceFieldProps): JSX.Element {
  const { currency, multiplier = 1 } = lot
  const typed = typedAmount(field.value.value, currency)
  const isBelowReserve =
    typed.ok && typed.amount < (means === 'each' ? reserve : computeLotTotal(lot, reserve))
  const hints = [describeTypedPrice(field.value.value, lot, means), hint].filter(Boolean)

  return (
    <>
      <TextField
        {...field}
        label={means === 'all' && multiplier > 1 ? t`${label} for all ${multiplier}` : labelBid(label, lot)}
        inputMode="decimal"
        hint={hints.join('. ') || undefined}
      />
      {isBelowReserve && (
        <p class="fault" role="status">{t`This is below the reserve of ${bidMoney(reserve, lot)}.`}</p>
      )}
    </>
  )
}
