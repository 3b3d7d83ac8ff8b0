/** The form for money that changes hands: method, amount and reference, with the change for cash. */

import { type Signal, useSignal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import {
  type PaymentMethod,
  paymentMethods,
  paymentReferenceLengthMax,
} from '../../../../protocol/office/billing/invoice-terms.ts'
import type { PaymentBody } from '../../../../protocol/office/billing/invoices.ts'
import type { App } from '../../base/app.ts'
import { InputError } from '../../base/errors.ts'
import { money, plainAmount, typedAmount } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Checkbox, FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { dayInWords } from '../../base/words.ts'
import { methodWords } from '../../invoices/words.ts'
import { readAmountField } from '../../staff/typed-values.ts'
import { useAreCardsOn } from '../cards/state.ts'
import type { Tender } from './take-payment.ts'

interface MoneyFormProps {
  readonly kind: 'payment' | 'refund'
  /** The name of the person who pays or is paid. */
  readonly person: string
  readonly currency: string
  /** The amount that the form starts with. */
  readonly suggested: number
  readonly limit: number
  /** The buyer's payments and refunds, for a warning before one is recorded twice. */
  readonly earlier: readonly PaymentBody[]
  /** An undone payment, whose method and reference the form starts with. */
  readonly like?: PaymentBody | undefined
  /** `change` is the cash to hand back. It is not part of the tender. */
  readonly onSubmit: (tender: Tender, change: number) => Promise<unknown>
  /** For a caller whose own fields depend on the chosen method. */
  readonly method?: Signal<PaymentMethod | undefined>
  readonly children?: ComponentChildren
}

export function readPositiveAmount(text: string, currency: string): number {
  const amount = readAmountField('amount', text, currency)
  if (!amount) throw new FieldError('amount', t`Enter an amount.`)
  return amount
}

/** Resolves with false if the date is over a year ago and staff do not confirm it, because that is usually a mistyped year. */
export const confirmDay = async (app: Pick<App, 'ask'>, day: string): Promise<boolean> =>
  day === '' ||
  Date.now() - Date.parse(day) < 366 * 86_400_000 ||
  (await app.ask(t`${dayInWords(day)} is more than a year ago. Is that the right date?`, t`Record it anyway`))

/** Resolves with false if more money is said to have left than was due, and staff do not confirm it. */
export const confirmExcess = async (
  app: Pick<App, 'ask'>,
  { person, amount }: { readonly person: string; readonly amount: number },
  excess: number,
  currency: string,
): Promise<boolean> =>
  excess <= 0 ||
  (await app.ask(
    {
      person,
      amount: money(amount, currency),
      text: t`This is ${money(excess, currency)} too much. Record it only if the money has already left. This person then owes you the excess.`,
    },
    t`Record it anyway`,
  ))

export function MoneyForm({
  kind,
  person,
  currency,
  suggested,
  limit,
  earlier,
  like,
  onSubmit,
  method: sharedMethod,
  children,
}: MoneyFormProps): JSX.Element {
  // No method is chosen at first, so that a stray Enter cannot record a payment.
  const ownMethod = useSignal<PaymentMethod | undefined>(undefined)
  const method = sharedMethod ?? ownMethod
  const amount = useSignal('')
  const reference = useSignal(like?.reference ?? '')
  const receivedOn = useSignal('')
  const keepsExtra = useSignal(false)
  const app = useApp()
  const hasCards = useAreCardsOn()
  useLayoutEffect(() => {
    amount.value = suggested > 0 ? plainAmount(suggested, currency) : ''
    // Otherwise the second half of a double press could record an amount that the cashier has not seen.
    method.value = paymentMethods.find((one) => one === like?.method)
  }, [suggested])
  const typed = typedAmount(amount.value, currency)
  const extra = kind === 'payment' && typed.ok ? typed.amount - limit : 0
  const keepCredit = extra > 0 && keepsExtra.value
  const givesChange = kind === 'payment' && method.value === 'cash' && !keepCredit

  function describeDifference(): string | undefined {
    if (!typed.ok || kind === 'refund' || typed.amount === limit) return undefined
    if (typed.amount < limit) return t`Part payment: ${money(limit - typed.amount, currency)} will remain.`
    return givesChange ? t`Change: ${money(typed.amount - limit, currency)}` : undefined
  }

  async function submit(): Promise<unknown> {
    if (method.value === undefined) throw new InputError(t`Choose a method first.`)
    const given = readPositiveAmount(amount.value, currency)
    if (given > limit && kind === 'payment' && !givesChange && !keepCredit)
      throw new FieldError('amount', t`Enter at most ${money(limit, currency)}.`)
    if (kind === 'refund' && !(await confirmExcess(app, { person, amount: given }, given - limit, currency)))
      return undefined
    if (!(await confirmDay(app, receivedOn.value))) return undefined
    const named = reference.value.trim()
    const twin = earlier.find(
      (one) => one.kind === kind && one.reference?.toLowerCase() === named.toLowerCase(),
    )
    const text =
      twin &&
      t`${money(twin.tenderAmount ?? twin.amount, currency)} with this reference is already recorded for this buyer. Is this another sum?`
    const tender = {
      amount: keepCredit || kind === 'refund' ? given : Math.min(given, limit),
      ...(keepCredit && { keepCredit }),
      ...(receivedOn.value && { receivedOn: receivedOn.value }),
      method: method.value,
      ...(named && { reference: named }),
    }
    if (text && !(await app.ask({ person, amount: money(given, currency), text }, t`Record it too`)))
      return undefined
    const result = await onSubmit(tender, given - tender.amount)
    method.value = undefined
    reference.value = ''
    receivedOn.value = ''
    return result
  }

  return (
    <Form
      submit={kind === 'payment' ? t`Record payment` : t`Record refund`}
      stake={{ subject: kind, amount: like && suggested }}
      onSubmit={submit}
      isLong
    >
      <MethodField method={method} />
      {hasCards && kind === 'payment' && method.value === 'card' && (
        <p class="hint">{t`This records a payment that you took on your own terminal. It charges no card.`}</p>
      )}
      <TextField
        label={kind === 'payment' ? t`Amount received` : t`Amount`}
        name="amount"
        value={amount}
        inputMode="decimal"
        hint={describeDifference()}
      />
      {extra > 0 && (
        <Checkbox label={t`Keep the extra ${money(extra, currency)} as credit`} checked={keepsExtra} />
      )}
      <TextField
        label={t`Reference`}
        name="reference"
        value={reference}
        maxLength={paymentReferenceLengthMax}
        optional
      />
      <TextField
        label={kind === 'payment' ? t`Date received, if not today` : t`Date paid, if not today`}
        name="receivedOn"
        type="date"
        value={receivedOn}
      />
      {children}
    </Form>
  )
}

function MethodField({ method }: { readonly method: Signal<PaymentMethod | undefined> }): JSX.Element {
  return (
    <fieldset class="checkout-methods">
      <legend class="field-label">{t`Method`}</legend>
      {paymentMethods.map((one) => (
        <label key={one} class="check">
          <input
            type="radio"
            name="method"
            checked={method.value === one}
            onChange={() => {
              method.value = one
            }}
          />
          {methodWords[one]}
        </label>
      ))}
    </fieldset>
  )
}
