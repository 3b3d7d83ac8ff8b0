/** A sale's conditions and charges inside a form, with the box that accepts them. */
import type { Signal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { InputError } from '../base/errors.ts'
import { t } from '../base/text.ts'
import { Checkbox } from '../base/ui/form.tsx'
import { chargesInWords } from './bill-words.ts'
import { hasCharges } from './paddle-words.ts'
import '../sale/join.css'

/** Throws `InputError` unless the reader has accepted the current version of the conditions. */
export function requireAcceptance(sale: SaleBody, accepted: number | undefined): void {
  if (sale.conditions !== undefined && accepted !== sale.conditionsVersion)
    throw new InputError(t`Please accept the conditions of sale to continue.`)
}

interface AcceptConditionsProps {
  readonly sale: SaleBody
  /** The version that the reader accepted, so that a change while the form is open clears the box. */
  readonly accepted: Signal<number | undefined>
}

export function AcceptConditions({ sale, accepted }: AcceptConditionsProps): JSX.Element | null {
  const { charges, conditions, conditionsVersion, currency } = sale
  if (conditions === undefined) return null
  const checked = {
    get value(): boolean {
      return accepted.value === conditionsVersion
    },
    set value(isChecked: boolean) {
      accepted.value = isChecked ? conditionsVersion : undefined
    },
  }
  return (
    <div class="join-conditions">
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: long conditions scroll, also by keyboard */}
      <section tabIndex={0} aria-label={t`Conditions of sale`}>
        <strong>{t`Conditions of sale`}</strong>
        <p dir="auto">{conditions}</p>
        {hasCharges(sale) && <p>{`${t`Additional charges`}: ${chargesInWords(charges, currency)}`}</p>}
      </section>
      <Checkbox label={t`I accept the conditions of sale`} checked={checked} />
    </div>
  )
}
