/** The form fields that describe a person: contact details, sale and paddle number. */
import { type Signal, useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { nameLengthMax, paddleNumberMax } from '../../../../protocol/limits.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { ProblemError } from '../../../core/index.ts'
import { t } from '../../base/text.ts'
import { FieldError, TextField } from '../../base/ui/form.tsx'
import { SelectField, useIsOperator } from '../../staff/parts.tsx'

type DetailName = 'name' | 'email' | 'phone' | 'postalAddress'
export type Details = Readonly<Record<DetailName, Signal<string>>>

export function useDetails(person?: Partial<Record<DetailName, string>>): Details {
  return {
    name: useSignal(person?.name ?? ''),
    email: useSignal(person?.email ?? ''),
    phone: useSignal(person?.phone ?? ''),
    postalAddress: useSignal(person?.postalAddress ?? ''),
  }
}

/** Returns the details that differ from `before`. An emptied detail is an empty string. */
export function readDetails(
  details: Details,
  before?: Partial<Record<DetailName, string>>,
): Partial<Record<DetailName, string>> {
  if (details.name.value.trim() === '') throw new FieldError('name', t`Enter a name.`)
  return Object.fromEntries(
    Object.entries(details)
      .map(([name, typed]) => [name, typed.value.trim()])
      .filter(([name, text]) => text !== (before?.[name as DetailName] ?? '')),
  )
}

export function DetailFields({ details }: { readonly details: Details }): JSX.Element {
  return (
    <>
      <TextField label={t`Name`} name="name" value={details.name} required maxLength={nameLengthMax} />
      <TextField label={t`E-mail`} name="email" value={details.email} inputMode="email" optional />
      <TextField label={t`Phone`} name="phone" value={details.phone} type="tel" optional />
      <TextField
        label={t`Postal address`}
        name="postalAddress"
        value={details.postalAddress}
        rows={2}
        optional
      />
    </>
  )
}

export const saleOptions = (sales: readonly SaleBody[]): (readonly [string, string])[] =>
  sales.map(({ id, title }) => [id, title])

/** The sales on the People page, and the one that its list is filtered by. */
export interface SaleChoice {
  readonly sales: readonly SaleBody[]
  readonly sale: SaleBody | undefined
}

/** The id of the sale in which people get paddles. It starts as the filtered sale, or else the newest. */
export function useSaleId({ sale, sales }: SaleChoice): Signal<string> {
  return useSignal<string>((sale ?? sales[0])?.id ?? '')
}

/** Only an operator can add people outside a sale. */
export function SaleField({
  sales,
  value,
}: Pick<SaleChoice, 'sales'> & { readonly value: Signal<string> }): JSX.Element {
  const none = useIsOperator() ? [['', t`No sale yet`] as const] : []
  return (
    <SelectField label={t`Sale`} name="saleId" value={value} options={[...saleOptions(sales), ...none]} />
  )
}

export function PaddleField({
  value,
  hint,
}: {
  readonly value: Signal<string>
  readonly hint: string
}): JSX.Element {
  return <TextField label={t`Paddle number`} name="paddle" value={value} inputMode="numeric" hint={hint} />
}

/** Returns `undefined` for an empty field. */
export function readPaddle(typed: Signal<string>, field = 'paddle'): number | undefined {
  const text = typed.value.normalize('NFKC').trim()
  if (text === '') return undefined
  if (/^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= paddleNumberMax) return Number(text)
  throw new FieldError(field, t`Enter a whole number from 1 to ${paddleNumberMax}.`)
}

/** Rethrows a refusal, under the field that it concerns if there is one. */
export function blameField(error: unknown): never {
  if (!(error instanceof ProblemError)) throw error
  const { code, detail = '' } = error.problem
  if (code === 'paddle_taken') throw new FieldError('paddle', t`Someone else in this sale has that number.`)
  if (code !== 'field_invalid') throw error
  if (/^(email|to) /.test(detail)) throw new FieldError('email', t`Enter an address such as ana@example.org.`)
  if (detail.startsWith('phone'))
    throw new FieldError('phone', t`Enter a phone number such as +34 600 123 456.`)
  throw error
}
