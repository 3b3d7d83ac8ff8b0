/** The question before a press that takes money or goods away. It names the person, the amount and the goods. */

import type { App } from '../base/app.ts'
import { type MoneyText, t } from '../base/text.ts'

interface Undoing {
  /** A verb, which begins the question and labels the button that confirms it. */
  readonly deed: string
  /** The lot, pledge, line or expense. */
  readonly goods: string
  readonly person: string
  readonly amount: MoneyText
  /** Sentences about all that the press changes. The ones that are `false` or empty are left out. */
  readonly effects: readonly (string | false)[]
}

export function confirmUndoing(
  ask: App['ask'],
  { amount, deed, effects, goods, person }: Undoing,
): Promise<boolean> {
  const text = [t`${deed} “${goods}”?`, ...effects].filter(Boolean).join(' ')
  return ask({ person, amount, text }, deed)
}
