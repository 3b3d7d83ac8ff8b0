/** The times of new lots, for a sale that has no closing time of its own. */
import { type Signal, useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { localMoment, zoneName } from '../../base/local-moment.ts'
import { t } from '../../base/text.ts'
import { Field, FieldError } from '../../base/ui/form.tsx'

export type Times = Readonly<Record<'opens' | 'minutes' | 'every' | 'soft', Signal<string>>>

export function useTimes({ closesEveryMs = 30_000 }: SaleBody): Times {
  return {
    opens: useSignal(''),
    minutes: useSignal('1440'),
    every: useSignal(String(Math.ceil(closesEveryMs / 1_000))),
    soft: useSignal('120'),
  }
}

/** The `defaults` of a batch of lots. Throws `FieldError`. */
export function readTimes({ opens, minutes, every, soft }: Times) {
  const moment = opens.value === '' ? undefined : localMoment(opens.value)
  if (moment?.ok === false) throw new FieldError('import-opens', moment.fault)
  if (moment !== undefined && moment.atMs < Date.now())
    throw new FieldError('import-opens', t`Choose a time in the future.`)
  const windowMs = Number(soft.value) * 1_000
  return {
    ...(moment !== undefined && { opensAt: moment.atMs }),
    durationMs: Number(minutes.value) * 60_000,
    everyMs: Number(every.value) * 1_000,
    ...(windowMs > 0 && { softClose: { windowMs, extensionMs: windowMs } }),
  }
}

const bind = (value: Signal<string>) => ({
  value: value.value,
  onInput(event: { readonly currentTarget: HTMLInputElement }): void {
    value.value = event.currentTarget.value
  },
})

export function TimeFields({ times }: { readonly times: Times }): JSX.Element {
  const number = (name: keyof Times, label: string, min: number, max?: number): JSX.Element => (
    <Field label={label} name={`import-${name}`}>
      {(control) => <input {...control} {...bind(times[name])} type="number" required min={min} max={max} />}
    </Field>
  )
  return (
    <>
      <h3>{t`Times for new lots`}</h3>
      <p class="hint">{t`This sale has no closing time of its own. Lots that it already has keep their times.`}</p>
      <div class="field-pair">
        <Field label={t`Bidding opens`} name="import-opens" optional hint={zoneName()}>
          {(control) => <input {...control} {...bind(times.opens)} type="datetime-local" />}
        </Field>
        {number('minutes', t`First lot closes after (minutes)`, 1)}
        {number('every', t`Seconds between lots`, 0, 86_400)}
        {number('soft', t`Soft close (seconds)`, 0, 86_400)}
      </div>
    </>
  )
}
