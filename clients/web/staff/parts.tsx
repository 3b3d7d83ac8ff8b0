/** The page frame and small components that the office pages share. */
import type { ComponentChildren, JSX } from 'preact'
import type { SignInLinkBody } from '../../../protocol/sign-in.ts'
import { mayCreateSales } from '../base/identity.ts'
import { hashOf, type Route } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { CopyField } from '../base/ui/copy-field.tsx'
import { useLoad } from '../base/ui/load.tsx'
import { QrCode } from '../base/ui/qr-code.tsx'
import { momentInWords } from '../base/words.ts'
import { loadHeldSales } from './held-sales.ts'
import { permissionOfSection, useMay } from './permissions.tsx'
import '../office/office.css'

export { SelectField } from '../base/ui/select-field.tsx'

export function useIsOperator(): boolean {
  return useApp().identity?.roles.includes('operator') === true
}

type Tab = readonly [name: string, route: Route, label: string]

interface TabsProps {
  readonly label: string
  readonly tabs: readonly Tab[]
  readonly current: string
}

function Tabs({ label, tabs, current }: TabsProps): JSX.Element {
  return (
    <nav class="office-tabs" aria-label={label}>
      {tabs.map(([name, route, text]) => (
        <a key={name} href={hashOf(route)} aria-current={name === current ? 'page' : undefined}>
          {text}
        </a>
      ))}
    </nav>
  )
}

/** Links between the office pages that the reader may use. */
export function OfficeTabs({ current }: { readonly current: string }): JSX.Element {
  const tabs: readonly Tab[] = [
    ['office', { page: 'office' }, t`Sales`],
    ['people', { page: 'office', section: 'people' }, t`People`],
    ['consignors', { page: 'office', section: 'consignors' }, t`Consignors`],
    ['balances', { page: 'office', section: 'balances' }, t`Balances`],
    ['staff', { page: 'office', section: 'staff' }, t`Staff`],
    ['organisation', { page: 'office', section: 'organisation' }, t`Organisation`],
    ['setup', { page: 'office', section: 'setup' }, t`Setup`],
    ['ready', { page: 'office', section: 'ready' }, t`Ready for guests?`],
    ['cluster', { page: 'office', section: 'cluster' }, t`Cluster`],
    ['house', { page: 'house' }, t`Administration`],
  ]
  const app = useApp()
  const isOperator = useIsOperator()
  const sales = useLoad(async () => (isOperator ? [] : loadHeldSales(app))).data
  // A seller without a sale is about to create one, and will have every job in it.
  const holds = (permission: string): boolean =>
    sales?.length === 0
      ? mayCreateSales(app.identity)
      : sales?.some(({ permissions }) => permissions?.includes(permission)) === true
  const shown: Readonly<Record<string, boolean>> = {
    office: true,
    people: holds('paddles.admit'),
    balances: holds('money.read'),
    consignors: holds('statements.read'),
  }
  return (
    <Tabs
      label={t`Back office`}
      tabs={tabs.filter(([name]) => isOperator || shown[name])}
      current={current}
    />
  )
}

/** Links between the office pages of one sale. */
export function SaleTabs({ id, current }: { readonly id: string; readonly current: string }): JSX.Element {
  const tabs: readonly Tab[] = [
    ['manage', { page: 'manage', id }, t`Catalogue`],
    ['evening', { page: 'manage', id, section: 'evening' }, t`Run the sale`],
    ['print', { page: 'manage', id, section: 'print' }, t`Print`],
    ['door', { page: 'manage', id, section: 'door' }, t`Check-in`],
    ['giving', { page: 'manage', id, section: 'giving' }, t`Giving`],
    ['checkout', { page: 'manage', id, section: 'checkout' }, t`Checkout`],
    ['invoices', { page: 'manage', id, section: 'invoices' }, t`Invoices`],
    ['letters', { page: 'manage', id, section: 'letters' }, t`Letters`],
    ['settlement', { page: 'manage', id, section: 'settlement' }, t`Settlement`],
    ['jobs', { page: 'manage', id, section: 'jobs' }, t`Jobs`],
    ['history', { page: 'manage', id, section: 'history' }, t`History`],
  ]
  const may = useMay()
  const shown = tabs.filter(([name]) => may(permissionOfSection(name)))
  // Readers without Checkout have the till on the sale's first page.
  if (may('money.read') && !may('payments.record')) shown.unshift(['till', { page: 'manage', id }, t`Till`])
  return <Tabs label={t`This sale`} tabs={shown} current={current} />
}

interface Titled {
  readonly title: string
  readonly children: ComponentChildren
}

export function PageHead({ title, children }: Partial<Titled>): JSX.Element {
  return (
    <div class="page-head">
      <h1>{title}</h1>
      <div class="actions">{children}</div>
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

export function Panel({ title, children }: Titled): JSX.Element {
  return (
    <section class="panel form stack" aria-label={title}>
      <h2>{title}</h2>
      {children}
    </section>
  )
}

/** Returns the options for choosing a time zone. The browser's list lacks UTC and aliases, so `current` is added. */
export function listTimeZones(current: string): readonly (readonly [string, string])[] {
  const zones = new Set([current, 'UTC', ...Intl.supportedValuesOf('timeZone')])
  return [...zones].sort().map((zone) => [zone, zone.replaceAll('_', ' ')])
}

export function listCurrencies(current: string): readonly (readonly [string, string])[] {
  return [...new Set([current, ...Intl.supportedValuesOf('currency')])].sort().map((code) => [code, code])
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
