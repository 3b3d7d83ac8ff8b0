/** The page frame and small components that the office pages share. */
import type { ComponentChildren, JSX } from 'preact'
import type { SignInLinkBody } from '../../../protocol/office/sign-in.ts'
import { hashOf, type Route } from '../base/route.ts'
import { language, t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { CopyField } from '../base/ui/copy-field.tsx'
import { QrCode } from '../base/ui/qr-code.tsx'
import { momentInWords } from '../base/words.ts'
import { Menu } from './menu.tsx'
import '../office/office.css'
import './lists.css'

export { SelectField } from '../base/ui/select-field.tsx'

const currencyNames = new Intl.DisplayNames(language, { type: 'currency' })

export function useIsOperator(): boolean {
  return useApp().identity?.roles.includes('operator') === true
}

interface Titled {
  readonly title: string
  readonly children: ComponentChildren
}

interface PageHeadProps {
  readonly title: string
  /** The page's one main action. */
  readonly children?: ComponentChildren
  /** Frequent actions: beside the main one on a wide screen, and in the "More" menu on a phone. */
  readonly beside?: ComponentChildren
  /** Rare actions, in the "More" menu. */
  readonly more?: ComponentChildren
}

export function PageHead({ title, children, beside, more }: PageHeadProps): JSX.Element {
  return (
    <div class="page-head office-head">
      <h1>{title}</h1>
      <div class="actions">
        {children}
        {(beside || more) && <Menu beside={beside}>{more}</Menu>}
      </div>
    </div>
  )
}

export function Link({ to, label }: { readonly to: Route; readonly label: string }): JSX.Element {
  return (
    <a class="button" href={hashOf(to)}>
      {label}
    </a>
  )
}

export function Panel({
  title,
  actions,
  children,
}: Titled & { readonly actions?: ComponentChildren }): JSX.Element {
  return (
    <section class="panel form stack" aria-label={title}>
      {actions ? (
        <div class="panel-head">
          <h2>{title}</h2>
          <div class="actions">{actions}</div>
        </div>
      ) : (
        <h2>{title}</h2>
      )}
      {children}
    </section>
  )
}

/** Holds a page's main list. The navigation names the page, so only screen readers get the title. */
export function ListPanel({ title, children }: Titled): JSX.Element {
  return (
    <section class="panel form stack list-panel" aria-label={title}>
      <h2 class="visually-hidden">{title}</h2>
      {children}
    </section>
  )
}

/** Folds away what few people need. A form opens it when a field in it is wrong. */
export function More({ title = t`More options`, children }: Partial<Titled>): JSX.Element {
  return (
    <details class="office-more">
      <summary>{title}</summary>
      <div class="stack">{children}</div>
    </details>
  )
}

/** Returns the options for choosing a time zone. The browser's list lacks UTC and aliases, so `current` is added. */
export function listTimeZones(current: string): readonly (readonly [string, string])[] {
  const zones = new Set([current, 'UTC', ...Intl.supportedValuesOf('timeZone')])
  return [...zones].sort().map((zone) => [zone, zone.replaceAll('_', ' ')])
}

export const nameCurrency = (code: string): string => `${code} · ${currencyNames.of(code)}`

export function listCurrencies(current: string): readonly (readonly [string, string])[] {
  return [...new Set([current, ...Intl.supportedValuesOf('currency')])]
    .sort()
    .map((code) => [code, nameCurrency(code)])
}

export function CappedWarning({ capped }: { readonly capped?: true }): JSX.Element | undefined {
  return (
    capped && (
      <p class="office-warning">{t`Some sums are too large to be exact. Correct or cancel the largest amounts.`}</p>
    )
  )
}

export function LocalLinkWarning({ url }: { readonly url: string }): JSX.Element | false {
  return (
    /^(localhost|127\.[\d.]+|\[::1\])$/.test(new URL(url).hostname) && (
      <p class="office-warning">{t`This link works only on this computer. For phones, start Martillo with --lan.`}</p>
    )
  )
}

/** A one-time sign-in link, as a QR code and as text to copy. */
export function SignInLink({
  link,
  name,
}: {
  readonly link: SignInLinkBody
  readonly name: string
}): JSX.Element {
  return (
    <>
      <p>{t`Ask ${name} to scan this code with their phone’s camera.`}</p>
      <QrCode text={link.url} label={t`Sign-in code for ${name}`} />
      <LocalLinkWarning url={link.url} />
      <CopyField
        label={t`Link`}
        name="sign-in-link"
        hint={t`It works once, until ${momentInWords(link.expiresAt)}. Anyone who has it can sign in as this person.`}
        text={link.url}
      />
    </>
  )
}

/** Isolates a name, so that a right-to-left one does not reorder the text around it. */
export function Name({ name }: { readonly name: string }): JSX.Element {
  return <bdi class="office-name">{name}</bdi>
}

interface ContactProps {
  readonly email?: string | undefined
  readonly phone?: string | undefined
  readonly postalAddress?: string | undefined
}

export function Contact({ email, phone, postalAddress }: ContactProps): JSX.Element | null {
  const lines = [email, phone, postalAddress].filter(Boolean)
  return lines.length === 0 ? null : <span class="office-contact">{lines.join('\n')}</span>
}
