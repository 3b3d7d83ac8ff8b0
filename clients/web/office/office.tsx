/** The back office's pages. They hide what a role cannot use; the server decides what is allowed. */
import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import type { SaleId } from '../../../protocol/ids.ts'
import type { SaleBody } from '../../../protocol/sale-answers.ts'
import type { App, View } from '../base/app.ts'
import { h } from '../base/dom.ts'
import { type Identity, maySell } from '../base/identity.ts'
import { hashOf, type Route } from '../base/route.ts'
import { t } from '../base/text.ts'
import { Loaded, useLoad } from '../base/ui/load.tsx'
import { Embedded, preactView, useApp } from '../base/ui/mount.tsx'
import { ordersPanel } from '../orders/orders-panel.ts'
import { housePanels } from './house.ts'
import { importPanel } from './import.ts'
import { OrganisationPage } from './organisation-page.tsx'
import { PaddlesPanel } from './paddles.tsx'
import { OfficeTabs, PageHead, useIsOperator } from './parts.tsx'
import { PeoplePage } from './people/people-page.tsx'
import { ResultsPanel } from './results.tsx'
import { lotsPanel } from './sale.ts'
import { newSalePanel, salesPanel } from './sales.ts'
import { StaffPage } from './staff-page.tsx'

const titles: Readonly<Record<string, string>> = {
  people: t`People`,
  staff: t`Staff`,
  organisation: t`Organisation`,
}
const operatorPages: readonly string[] = ['house', 'staff', 'organisation']

const pageName = (route: Route): string => (route.page === 'office' && route.section) || route.page

export function officeView(app: App, route: Route): View {
  return preactView(app, titles[pageName(route)] ?? t`Back office`, <Office route={route} />)
}

function Office({ route }: { readonly route: Route }): JSX.Element {
  const { identity } = useApp()
  const isOperator = useIsOperator()
  if (!(operatorPages.includes(pageName(route)) ? isOperator : maySell(identity)))
    return (
      <section class="page stack">
        <PageHead title={t`Back office`} />
        <div class="empty">
          <p>{t`You do not have access to this page. Ask the operator for a sign-in link.`}</p>
          <Link to={{ page: 'account' }} label={t`Sign in`} />
        </div>
      </section>
    )
  return (
    <section class="page stack">
      <OfficeTabs current={pageName(route)} />
      <Page route={route} />
    </section>
  )
}

function Page({ route }: { readonly route: Route }): JSX.Element {
  if (route.page === 'manage') return <SalePage id={route.id as SaleId} />
  switch (pageName(route)) {
    case 'people':
      return <PeoplePage saleId={(route.page === 'office' && route.saleId) || ''} />
    case 'staff':
      return <StaffPage />
    case 'organisation':
      return <OrganisationPage />
    case 'house':
      return <AdministrationPage />
    default:
      return <SalesPage />
  }
}

function Link({ to, label }: { readonly to: Route; readonly label: string }): JSX.Element {
  return (
    <a class="button" href={hashOf(to)}>
      {label}
    </a>
  )
}

function AdministrationPage(): JSX.Element {
  const app = useApp()
  return (
    <>
      <PageHead title={t`Administration`} />
      <Embedded create={() => h('div', { class: 'stack' }, ...housePanels(app))} />
    </>
  )
}

function SalesPage(): JSX.Element {
  const app = useApp()
  const scope = useIsOperator() ? 'all' : 'sold'
  return (
    <>
      <PageHead title={t`Back office`}>
        <Link to={{ page: 'sell' }} label={t`Sell one item`} />
      </PageHead>
      <Embedded create={() => salesPanel(app)} />
      <Embedded create={() => ordersPanel(app, app.identity as Identity, scope)} />
      <Embedded create={() => newSalePanel(app)} />
    </>
  )
}

function SalePage({ id }: { readonly id: SaleId }): JSX.Element {
  const { http } = useApp()
  // Only the staff of a sale may read its paddles.
  const sale = useLoad(async () => (await Promise.all([http.sale(id), http.paddles(id, { limit: 1 })]))[0])
  return <Loaded from={sale}>{(loaded) => <SalePanels sale={loaded} />}</Loaded>
}

function SalePanels({ sale }: { readonly sale: SaleBody }): JSX.Element {
  const app = useApp()
  const { id } = sale
  const lots = useMemo(() => lotsPanel(app, sale), [id])
  function createImport(): Omit<View, 'title'> {
    const leaving = new AbortController()
    return { element: importPanel(app, sale, leaving.signal, lots.reload), leave: () => leaving.abort() }
  }
  return (
    <>
      <PageHead title={sale.title}>
        <Link to={{ page: 'sale', id }} label={t`Catalogue`} />
        <Link to={{ page: 'desk', id }} label={t`Desk`} />
      </PageHead>
      <Embedded create={createImport} />
      <PaddlesPanel sale={sale} />
      <ResultsPanel sale={sale} />
      <Embedded create={() => lots.element} />
    </>
  )
}
