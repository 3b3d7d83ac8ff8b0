/** Lets each of the people on a shared bill pay a part with their own card. Source: docs/internals/spec.md COUPLE9. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { money, typedAmount } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { ActionButton, FieldError, Form, TextField } from '../base/ui/form.tsx'

interface PayPartProps {
  readonly owed: number
  readonly currency: string
  readonly onPay: (amount: number) => Promise<void>
}

export function PayPart({ currency, onPay, owed }: PayPartProps): JSX.Element {
  const isOpen = useSignal(false)
  const typed = useSignal('')

  async function open(): Promise<void> {
    isOpen.value = true
  }

  async function pay(): Promise<void> {
    const read = typedAmount(typed.value, currency)
    if (read.ok && read.amount > 0 && read.amount <= owed) return await onPay(read.amount)

    const doubt = read.ok ? undefined : read.doubt
    throw new FieldError('part', doubt ?? t`Enter an amount of up to ${money(owed, currency)}.`)
  }

  if (!isOpen.value) return <ActionButton label={t`Split the bill`} onPress={open} />
  return (
    <Form submit={t`Pay my part`} stake={{ subject: 'part', isChosen: true }} onSubmit={pay}>
      <TextField
        label={t`Your part`}
        name="part"
        value={typed}
        inputMode="decimal"
        hint={t`The receipt shows what each of you has paid.`}
      />
    </Form>
  )
}
