/** The office's menu outside a sale. It lists only what this reader and this organisation use. */
import type { JSX } from 'preact'
import type { Permission } from '../../../../protocol/http/permissions.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import { apiOf } from '../../../core/api/index.ts'
import { mayCreateSales } from '../../base/identity.ts'
import { isCharity } from '../../base/organisation.ts'
import { type OfficeSection, type Route, routeOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { useLive } from '../../base/ui/use-live.ts'
import { loadHeldSales } from '../../staff/held-sales.ts'
import { useIsOperator } from '../../staff/parts.tsx'
import { OfficeBar, publicSite, type TabGroup } from './office-bar.tsx'
import { type Tab, TabLinks, Views } from './tabs.tsx'

export type RecordsPageName = 'reports' | 'audit' | 'logs'
type PageName = OfficeSection | 'office' | 'house' | RecordsPageName

/** An entry leads to the first of its pages that the reader may use. A page without a label is reached from another. */
const entries: readonly (readonly [label: string, pages: readonly (readonly [PageName, string?])[]])[] = [
  [t`Sales`, [['office', t`Sales`], ['new-sale'], ['welcome']]],
  [t`People`, [['people', t`People`]]],
  [
    t`Money`,
    [
      ['balances', t`Balances`],
      ['consignors', t`Consignors`],
      ['exports', t`Exports`],
      ['payments'],
      ['marketplace'],
    ],
  ],
  [t`Orders`, [['orders', t`Orders`]]],
  [t`Staff`, [['staff', t`Staff`]]],
  [
    t`Reports`,
    [
      ['reports', t`Reports`],
      ['audit', t`Audit`],
      ['logs', t`Logs`],
    ],
  ],
  [
    t`Settings`,
    [
      ['organisation', t`Organisation`],
      ['setup', t`E-mail, cards and backup`],
      ['texts', t`Text messages`],
      ['ready', t`Ready for guests?`],
      ['cluster', t`Cluster`],
      ['house', t`Administration`],
    ],
  ],
]

function routeTo(name: PageName): Route {
  // The ledger has all audit events under this id.
  if (name === 'audit') return { page: name, id: 'house' }
  const isOwnPage = name === 'office' || name === 'house' || name === 'reports' || name === 'logs'
  return isOwnPage ? { page: name } : { page: 'office', section: name }
}

function useIsOffered(current: string): (name: PageName) => boolean {
  const app = useApp()
  const { identity } = app
  const isOperator = useIsOperator()
  const sales = useLive(async (http) => (isOperator ? [] : loadHeldSales(http))).data
  // A seller without a sale is about to create one, and will have every job in it.
  const holds = (permission: Permission): boolean =>
    sales?.length === 0
      ? mayCreateSales(identity)
      : sales?.some(({ permissions }) => permissions?.includes(permission)) === true
  const asksForConsignors = isCharity() && ['balances', 'exports'].includes(current)
  const hasConsignors = useLive(
    async (http) => asksForConsignors && (await apiOf(http).listConsignors()).consignors.length > 0,
    [asksForConsignors],
  ).data
  const hasOrders = useLive((http) => http.signInMethods()).data?.orders === true
  const worksOrders = mayCreateSales(identity) || holds('collection.record') || holds('lots.manage')
  const isAuditor = identity?.roles.includes('auditor')
  const offered: Partial<Record<PageName, boolean | undefined>> = {
    office: true,
    people: !identity?.jobsOnly && holds('paddles.admit'),
    balances: holds('money.read'),
    consignors: holds('statements.read'),
    exports: identity?.roles.includes('bookkeeper'),
    staff: holds('sale.staff'),
    reports: isAuditor,
    audit: isAuditor,
    logs: isAuditor,
  }
  return (name) => {
    if (name === 'orders') return hasOrders && (isOperator || worksOrders)
    if (name === 'consignors' && isCharity() && !hasConsignors && name !== current) return false
    return isOperator || offered[name] === true
  }
}

function findWayBack(route: Route, isOffered: (name: PageName) => boolean): Route {
  const saleId = route.page === 'edit' ? lotOfId(route.id)?.saleId : undefined
  if (saleId !== undefined) return { page: 'manage', id: saleId, section: 'catalogue' }
  if (route.page !== 'office') return routeTo('office')
  if (route.personId !== undefined && isOffered('people')) return routeTo('people')
  return route.section === undefined ? publicSite : routeTo('office')
}

export function OfficeMenu({ current }: { readonly current: string }): JSX.Element {
  const isOffered = useIsOffered(current)
  const shown = entries.flatMap(([label, pages]) => {
    const views = pages.flatMap(([name, text]): Tab[] =>
      text !== undefined && isOffered(name)
        ? [{ label: text, to: routeTo(name), isCurrent: name === current }]
        : [],
    )
    const isCurrent = pages.some(([name]) => name === current)
    return views[0] ? [{ label, to: views[0].to, isCurrent, views }] : []
  })
  const entry = shown.find(({ isCurrent }) => isCurrent)
  const groups: readonly TabGroup[] = [
    ['', shown.flatMap(({ views }) => (views.length === 1 ? views : []))],
    ...shown.filter(({ views }) => views.length > 1).map(({ label, views }): TabGroup => [label, views]),
  ]
  return (
    <>
      <OfficeBar name={t`Office`} back={findWayBack(routeOf(location.hash), isOffered)} groups={groups}>
        {shown.length > 1 && (
          <nav class="office-tabs" aria-label={t`Office`}>
            <TabLinks tabs={shown} />
          </nav>
        )}
      </OfficeBar>
      {entry && <Views label={entry.label} tabs={entry.views} />}
    </>
  )
}
