/** The price in the correction of a purchase. A lot with a multiplier also has its quantity, which the price follows. */
import type { JSX } from 'preact'
import { splitLotTotal } from '../../../../protocol/auctions/multiplier.ts'
import { isAmount } from '../../../../protocol/money.ts'
import { bidMoney } from '../../base/bid-money.ts'
import { typedAmount } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { type Bound, TextField } from '../../base/ui/form.tsx'
import type { Purchase } from '../../staff/results.ts'
import { AmountField } from '../../staff/settlement-parts.tsx'
import { formatAmountField } from '../../staff/typed-values.ts'

interface UnitPriceProps {
  readonly purchase: Purchase
  readonly currency: string
  readonly quantity: Bound<string>
  /** For all units together. */
  readonly price: Bound<string>
}

export function UnitPriceFields({ currency, price, purchase, quantity }: UnitPriceProps): JSX.Element {
  const repricing: Bound<string> = {
    get value() {
      return quantity.value
    },
    set value(text) {
      quantity.value = text
      const total = Math.floor((purchase.hammerPrice * Number(text)) / (purchase.quantity ?? 1))
      if (isAmount(total)) price.value = formatAmountField(total, currency)
    },
  }
  const typed = typedAmount(price.value, currency)
  const unit =
    typed.ok && /^\d+$/.test(quantity.value) ? splitLotTotal(typed.amount, Number(quantity.value)) : undefined

  return (
    <>
      <TextField label={t`Quantity`} name="quantity" value={repricing} inputMode="numeric" />
      <AmountField
        label={t`Hammer price for all ${quantity.value}`}
        name="price"
        value={price}
        hint={unit?.multiplier === undefined ? '' : bidMoney(unit.price, { ...unit, currency })}
      />
    </>
  )
}
