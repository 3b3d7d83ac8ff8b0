/** Components and field readers that the results and settlement pages share. */
import type { ComponentChildren, JSX } from 'preact'
import type { SaleId } from '../../../protocol/ids.ts'
import { reasonLengthMax } from '../../../protocol/limits.ts'
import { t } from '../base/text.ts'
import { ActionButton, type Bound, FieldError, TextField } from '../base/ui/form.tsx'
import { readAmountField } from './typed-values.ts'
import '../office/catalogue/catalogue.css'
import '../office/settlement/settlement.css'
import { callRoute } from '../../core/api/call.ts'
import { useLive } from '../base/ui/use-live.ts'

/** `false` leaves a figure out. */
type Figure = readonly [label: string, value: ComponentChildren] | false

export function Figures({ figures }: { readonly figures: readonly Figure[] }): JSX.Element {
  return (
    <dl class="figures">
      {figures
        .filter((figure) => figure !== false)
        .map(([label, value]) => (
          <div key={label}>
            <dt>{label}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  )
}

export function RowButton(props: {
  readonly label: string
  /** Names the button's row for screen readers. */
  readonly about?: string
  readonly onPress: () => unknown
}): JSX.Element {
  return <ActionButton {...props} class="button button-small" onPress={async () => await props.onPress()} />
}

export function LotName({
  lot,
  title,
}: {
  readonly lot?: string | undefined
  readonly title?: string | undefined
}): JSX.Element {
  return (
    <span class="office-reason">
      <strong>{lot}</strong> <bdi>{title}</bdi>
    </span>
  )
}

export function AmountField(props: {
  readonly label: string
  readonly name: string
  readonly value: Bound<string>
  readonly hint?: string
  readonly optional?: boolean
}): JSX.Element {
  return <TextField {...props} inputMode="decimal" />
}

export function requireAmount(
  name: string,
  typed: Bound<string>,
  currency: string,
  least: 0 | 1 = 1,
): number {
  const amount = readAmountField(name, typed.value, currency)
  if (amount === null) throw new FieldError(name, t`Enter an amount.`)
  if (amount < least) throw new FieldError(name, t`Enter an amount above zero.`)
  return amount
}

export function WhyField({ value }: { readonly value: Bound<string> }): JSX.Element {
  return (
    <TextField
      label={t`Reason`}
      name="reason"
      value={value}
      maxLength={reasonLengthMax}
      hint={t`It is recorded, and appears on any credit note.`}
    />
  )
}

export function requireReason(typed: Bound<string>): string {
  if (typed.value.trim() === '') throw new FieldError('reason', t`Enter a reason.`)
  return typed.value.trim()
}

/** A field for a paddle number, which names the paddle's holder while the user types. */
export function HolderField(props: {
  readonly saleId: SaleId
  readonly label: string
  readonly name: string
  readonly value: Bound<string>
}): JSX.Element {
  const text = props.value.value.normalize('NFKC').trim()
  const holder = useLive(
    async (http) => {
      if (!/^[1-9]\d{0,6}$/.test(text)) return { text }
      const [found] = (
        await callRoute(http, 'GET /sales/:id/paddles', {
          id: props.saleId,
          query: { after: Number(text) - 1, limit: 1 },
        })
      ).paddles
      const name =
        found?.paddle === Number(text) ? (found.name ?? found.bidderId) : t`There is no paddle ${text}.`
      return { text, name }
    },
    [text],
  ).data
  // The no-break space keeps the fields below from moving when the name arrives.
  return (
    <TextField {...props} inputMode="numeric" hint={(holder?.text === text && holder.name) || '\u00a0'} />
  )
}

export function requirePaddle(name: string, typed: Bound<string>): number {
  const text = typed.value.normalize('NFKC').trim()
  if (!/^[1-9]\d{0,6}$/.test(text)) throw new FieldError(name, t`Enter a paddle number.`)
  return Number(text)
}
