/** The name and contact fields that registration and the account page share. */
import { type Signal, useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SignInMethodsBody } from '../../../protocol/http/page-answers.ts'
import { nameLengthMax } from '../../../protocol/limits.ts'
import type { ContactField } from '../../../protocol/office/organisation.ts'
import {
  type Normalised,
  normaliseEmail,
  normalisePhone,
  normalisePostalAddress,
} from '../../../protocol/values/contact.ts'
import { promiseMail } from '../base/mail-promise.ts'
import { t } from '../base/text.ts'
import { type Bound, FieldError, TextField } from '../base/ui/form.tsx'

type Details = Readonly<Record<'name' | ContactField, string>>
type ContactForm = Readonly<Record<keyof Details, Signal<string>>>

const checks: Readonly<
  Record<ContactField, readonly [normalise: (text: string) => Normalised, advice: string]>
> = {
  email: [normaliseEmail, t`Enter an e-mail address such as name@example.com.`],
  phone: [normalisePhone, t`Enter a phone number such as +1 202 555 0143.`],
  postalAddress: [normalisePostalAddress, t`Enter a postal address of up to 500 characters.`],
}

/** Returns the normalised value, or `''` for an optional field that is empty. Throws `FieldError`. */
export function readContactField(field: ContactField, text: string, isRequired: boolean): string {
  if (text.trim() === '' && !isRequired) return ''
  const [normalise, advice] = checks[field]
  const result = normalise(text)
  if (!result.ok) throw new FieldError(field, advice)
  return result.value
}

export function useContactForm(initial: Partial<Details> = {}): ContactForm {
  return {
    name: useSignal(initial.name ?? ''),
    email: useSignal(initial.email ?? ''),
    phone: useSignal(initial.phone ?? ''),
    postalAddress: useSignal(initial.postalAddress ?? ''),
  }
}

/** Returns the name, and the contact details that differ from `before`. Throws `FieldError`. */
export function readContactForm(
  form: ContactForm,
  required: readonly ContactField[],
  before?: Partial<Details>,
): { readonly name: string } & Partial<Details> {
  const name = form.name.value.trim()
  if (name === '') throw new FieldError('name', t`Please enter a name.`)
  // Someone who registered before a detail became required can still change the others.
  const isRequired = (field: ContactField): boolean =>
    required.includes(field) && (before === undefined || before[field] !== undefined)
  const changes = (Object.keys(checks) as ContactField[])
    .map((field) => [field, readContactField(field, form[field].value, isRequired(field))] as const)
    .filter(([field, value]) => value !== (before?.[field] ?? ''))
  return { name, ...Object.fromEntries(changes) }
}

/** The type is `text`, because browsers refuse `type=email` addresses that have other scripts before the @. */
export function EmailField(props: {
  readonly value: Signal<string>
  readonly optional?: boolean
  readonly hint?: string | undefined
}): JSX.Element {
  return <TextField {...props} label={t`E-mail`} name="email" inputMode="email" autocomplete="email" />
}

export function MobileField(props: { readonly value: Bound<string>; readonly hint: string }): JSX.Element {
  return <TextField {...props} label={t`Mobile number`} name="phone" type="tel" autocomplete="tel" />
}

interface ContactFieldsProps {
  readonly form: ContactForm
  readonly methods: SignInMethodsBody
  /** Also shows the phone and the postal address when they are optional. */
  readonly showsAll?: boolean
}

export function ContactFields({ form, methods, showsAll = false }: ContactFieldsProps): JSX.Element {
  const isOptional = (field: ContactField): boolean => !methods.required.includes(field)
  return (
    <>
      <TextField
        label={t`Your name`}
        name="name"
        value={form.name}
        autocomplete="name"
        maxLength={nameLengthMax}
        hint={t`Only the organisers see your name and contact details. Other bidders see a number.`}
      />
      <EmailField
        value={form.email}
        optional={isOptional('email')}
        hint={
          promiseMail(
            t`Once confirmed, it signs you in on another device, and tells you when you are outbid or win.`,
          ) || undefined
        }
      />
      {(showsAll || !isOptional('phone')) && (
        <TextField
          label={t`Phone`}
          name="phone"
          value={form.phone}
          type="tel"
          autocomplete="tel"
          optional={isOptional('phone')}
        />
      )}
      {(showsAll || !isOptional('postalAddress')) && (
        <TextField
          label={t`Postal address`}
          name="postalAddress"
          value={form.postalAddress}
          rows={3}
          autocomplete="street-address"
          optional={isOptional('postalAddress')}
        />
      )}
    </>
  )
}
