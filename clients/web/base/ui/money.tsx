import type { ComponentChildren, JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { PricedLot } from '../../../../protocol/auctions/lot-prices.ts'
import type { Amount, Total, UnitPrice } from '../../../../protocol/money.ts'
import { unitMoney } from '../bid-money.ts'
import { money, shortMoney } from '../money-text.ts'
import type { MoneyText } from '../text.ts'

interface MoneyProps {
  readonly amount: Total
  readonly currency: string
  /** Drops a zero fraction, as in `€1,234`. */
  readonly short?: boolean
  /** Highlights the amount when it changes. */
  readonly flash?: boolean
  readonly class?: string
  readonly children?: ComponentChildren
}

/** An amount in the reader's notation. */
export function Money({
  amount,
  currency,
  short,
  flash,
  class: more = '',
  children,
}: MoneyProps): JSX.Element {
  const element = useRef<HTMLSpanElement>(null)
  const shown = useRef(amount)
  useLayoutEffect(() => {
    if (flash && shown.current !== amount) element.current?.classList.add('flash')
    shown.current = amount
  }, [amount])
  return (
    <span
      class={`money ${more}`}
      translate={false}
      ref={element}
      onAnimationEnd={(event) => event.currentTarget.classList.remove('flash')}
    >
      {(short ? shortMoney : money)(amount, currency)}
      {children}
    </span>
  )
}

interface LotPriceProps extends Pick<MoneyProps, 'class' | 'flash' | 'short'> {
  readonly amount: UnitPrice
  readonly lot: PricedLot
}

/** A price of a lot's bidding as a figure, with a small "each" if it is for one of several units. */
export function LotPrice({ amount, lot, ...look }: LotPriceProps): JSX.Element {
  const each = unitMoney(amount, lot, () => '' as MoneyText)
  return (
    <Money {...look} amount={amount as Amount} currency={lot.currency}>
      {each && <span class="money-each">{each}</span>}
    </Money>
  )
}
