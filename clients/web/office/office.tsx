/** The back office's pages. They hide what a role cannot use; the server decides what is allowed. */

import type { JSX } from 'preact'
import type { AuctionId, SaleId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import { organisation } from '../base/organisation.ts'
import type { Route, SaleSection } from '../base/route.ts'
import { t } from '../base/text.ts'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { useTitle } from '../base/ui/use-title.ts'
import { DialogHost } from '../staff/dialog-host.tsx'
import { useIsOperator } from '../staff/parts.tsx'
import { ProblemsNotice, ProblemsPage } from './cards/problems.tsx'
import { CardsOn } from './cards/state.ts'
import { CataloguePage } from './catalogue/catalogue-page.tsx'
import { EditPage } from './catalogue/lot-editor.tsx'
import { UnsentNotice } from './catalogue/new-lot-dialog.tsx'
import { SalesPage } from './catalogue/sales-page.tsx'
import { CheckoutPage } from './checkout/checkout-page.tsx'
import { InvoicesPage } from './checkout/invoices-page.tsx'
import { StaffInvoicePage } from './checkout/staff-invoice.tsx'
import { BalancesPage } from './customers/balances-page.tsx'
import { DoorPage } from './door/door-page.tsx'
import { DrillNotice } from './drill-notice.tsx'
import { EveningPage } from './evening/evening-page.tsx'
import { OfficeMenu } from './frame/office-menu.tsx'
import { salePageNames } from './frame/sale-frame.tsx'
import { GivingPage } from './giving/giving-page.tsx'
import { PrintPage } from './giving/print-page.tsx'
import { AdministrationPage } from './house/administration-page.tsx'
import { ClusterPage } from './house/cluster-page.tsx'
import { IncidentsNotice } from './incidents-notice.tsx'
import { HistoryPage } from './jobs/history-page.tsx'
import { OfficeAccess } from './jobs/office-access.tsx'
import { SaleAccess } from './jobs/sale-access.tsx'
import { SaleStaffPage, StaffPage } from './jobs/staff-page.tsx'
import { LettersPage } from './letters/letters-page.tsx'
import { LimitsNotice } from './limits-notice.tsx'
import { MarketplacePage } from './marketplace/marketplace-page.tsx'
import { EarlierSellersNotice } from './marketplace/vouching.tsx'
import { OrdersPage } from './orders-page.tsx'
import { OrganisationPage } from './organisation-page.tsx'
import { OverviewPage } from './overview/overview-page.tsx'
import { GuestsPage } from './people/guests-page.tsx'
import { PeoplePage } from './people/people-page.tsx'
import { PersonPage } from './person/person-page.tsx'
import { ExportsPage } from './settlement/accounts.tsx'
import { ConsignorsPage } from './settlement/consignors-page.tsx'
import { ResultsPage } from './settlement/results-page.tsx'
import { SettlementPage } from './settlement/settlement-page.tsx'
import { ReadinessNotice, ReadyPage } from './setup/readiness.tsx'
import { SetupPage } from './setup/setup-page.tsx'
import { TextsPage } from './setup/texts-page.tsx'
import { UpgradeNotice } from './setup/upgrade-notice.tsx'
import { NewSalePage, WelcomePage } from './site/first-run.tsx'
import { UnfinishedWorkNotice } from './unfinished-work-notice.tsx'

const listTitles = (): Readonly<Record<string, string>> => ({
  ...salePageNames,
  manage: salePageNames.overview,
  people: t`People`,
  staff: t`Staff`,
  setup: t`E-mail, cards and backup`,
  texts: t`Text messages`,
  ready: t`Ready for guests?`,
  cluster: t`Cluster`,
  organisation: t`Organisation`,
  consignors: t`Consignors`,
  marketplace: t`Marketplace`,
  balances: t`Balances`,
  orders: t`Orders`,
  exports: t`Exports`,
  invoice: t`Invoice`,
  payments: t`Payment problems`,
})

const pageName = (route: Route): string => ('section' in route && route.section) || route.page
const menuName = (route: Route): string => (pageName(route) === 'person' ? 'people' : pageName(route))

export function Office({ route }: { readonly route: Route }): JSX.Element {
  useTitle(listTitles()[menuName(route)] ?? t`Office`)
  const methods = useLive((http) => http.signInMethods())
  const isOperator = useIsOperator()

  // Forms choose their starting values by the organisation, so no page opens before that is known.
  if (organisation.value === undefined) return <Loaded from={methods}>{() => null}</Loaded>
  return (
    <section class="page stack">
      {(route.page !== 'manage' || route.section === 'invoice') && <OfficeMenu current={menuName(route)} />}
      {methods.data?.drill === true && <DrillNotice isReplaced={methods.data.replaced === true} />}
      <IncidentsNotice />
      {isOperator && <UnfinishedWorkNotice />}
      <LimitsNotice />
      {isOperator && pageName(route) === 'office' && <EarlierSellersNotice />}
      {isOperator && pageName(route) !== 'ready' && !methods.data?.replaced && <ReadinessNotice />}
      {isOperator && methods.data?.upgradeWaits && <UpgradeNotice />}
      {pageName(route) !== 'payments' && <ProblemsNotice />}
      <CardsOn.Provider value={methods.data?.cards === true && !('id' in route && isPractice(route.id))}>
        <DialogHost>
          <UnsentNotice />
          <Page route={route} />
        </DialogHost>
      </CardsOn.Provider>
    </section>
  )
}

function Page({ route }: { readonly route: Route }): JSX.Element {
  // Every job may open a person, so this comes before the check of a sale's section.
  if ('personId' in route && route.personId !== undefined)
    return <PersonPage personId={route.personId} saleId={route.page === 'manage' ? route.id : undefined} />
  if (route.page === 'manage')
    return (
      <SaleAccess id={route.id} section={route.section}>
        {(id, section) => <ManagePage id={id as SaleId} section={section} show={route.show} />}
      </SaleAccess>
    )
  if (route.page === 'edit') return <LotEditPage id={route.id as AuctionId} />
  return (
    <OfficeAccess page={pageName(route)}>
      <OfficePage name={pageName(route)} />
    </OfficeAccess>
  )
}

/** Editing a lot is part of the work on its sale's catalogue. */
function LotEditPage({ id }: { readonly id: AuctionId }): JSX.Element {
  const saleId = lotOfId(id)?.saleId
  if (saleId === undefined) return <EditPage id={id} />
  return (
    <SaleAccess id={saleId} section="catalogue">
      {(_, section) => section === 'catalogue' && <EditPage id={id} />}
    </SaleAccess>
  )
}

function OfficePage({ name }: { readonly name: string }): JSX.Element {
  switch (name) {
    case 'people':
      return <PeoplePage />
    case 'welcome':
      return <WelcomePage />
    case 'new-sale':
      return <NewSalePage />
    case 'exports':
      return <ExportsPage />
    case 'consignors':
      return <ConsignorsPage />
    case 'marketplace':
      return <MarketplacePage />
    case 'balances':
      return <BalancesPage />
    case 'orders':
      return <OrdersPage />
    case 'payments':
      return <ProblemsPage />
    case 'setup':
      return <SetupPage />
    case 'texts':
      return <TextsPage />
    case 'ready':
      return <ReadyPage />
    case 'cluster':
      return <ClusterPage />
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

function ManagePage({
  id,
  section,
  show,
}: {
  readonly id: SaleId
  readonly section: SaleSection | undefined
  readonly show: string | undefined
}): JSX.Element {
  switch (section) {
    case 'jobs':
      return <SaleStaffPage saleId={id} />
    case 'catalogue':
      return <CataloguePage saleId={id} show={show} />
    case 'guests':
      return <GuestsPage saleId={id} show={show} />
    case 'results':
      return <ResultsPage saleId={id} show={show} />
    case 'history':
      return <HistoryPage saleId={id} />
    case 'door':
      return <DoorPage saleId={id} />
    case 'evening':
      return <EveningPage saleId={id} />
    case 'giving':
      return <GivingPage saleId={id} />
    case 'print':
      return <PrintPage saleId={id} />
    case 'checkout':
      return <CheckoutPage saleId={id} />
    case 'invoices':
      return <InvoicesPage saleId={id} show={show} />
    case 'letters':
      return <LettersPage saleId={id} />
    case 'settlement':
      return <SettlementPage id={id} />
    case 'invoice':
      return <StaffInvoicePage id={id} />
    default:
      return <OverviewPage saleId={id} />
  }
}
