import type { JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { Amount } from '../../../../protocol/money.ts'
import { money, shortMoney } from '../money-text.ts'

interface MoneyProps {
  readonly amount: Amount
  readonly currency: string
  /** Drops a zero fraction, as in `€1,234`. */
  readonly short?: boolean
  /** Highlights the amount when it changes. */
  readonly flash?: boolean
  readonly class?: string
}

/** An amount in the reader's notation. */
export function Money({ amount, currency, short, flash, class: more = '' }: MoneyProps): JSX.Element {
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
    </span>
  )
}
