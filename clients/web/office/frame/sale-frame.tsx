/** The heading and menu around a sale's pages, grouped by stage. They also work after the sale has been removed. */

import type { ComponentChildren, JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { isSaleroom } from '../../base/organisation.ts'
import type { Route, SaleSection } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useLive } from '../../base/ui/use-live.ts'
import { tGuests } from '../../staff/house-words.ts'
import { PageHead } from '../../staff/parts.tsx'
import { permissionOfSection, useMay } from '../../staff/permissions.tsx'
import { hasCheckIn } from '../door/has-check-in.ts'
import { InterruptionNotice } from './interruption-notice.tsx'
import { OfficeBar, type TabGroup } from './office-bar.tsx'
import { type Tab, TabLinks, Views } from './tabs.tsx'

export const stageNames = { prepare: t`Prepare`, run: t`Run`, settle: t`Settle` } as const
export type Stage = keyof typeof stageNames

export type SalePageName = Exclude<SaleSection, 'invoice'> | 'overview'

export const salePageNames: Readonly<Record<SalePageName, string>> = {
  overview: t`Overview`,
  catalogue: t`Catalogue`,
  get guests() {
    return tGuests`Guests`
  },
  print: t`Print`,
  door: t`Check-in`,
  evening: t`Run the sale`,
  giving: t`Giving`,
  checkout: t`Checkout`,
  settlement: t`Totals`,
  results: t`Results`,
  invoices: t`Invoices`,
  letters: t`Letters`,
  history: t`History`,
  jobs: t`Staff`,
}

const pagesOfStage: Readonly<Record<Stage, readonly SalePageName[]>> = {
  prepare: ['catalogue', 'guests', 'print'],
  run: ['door', 'evening', 'giving'],
  settle: ['checkout'],
}

/** The views of the page "Money". */
const moneyViews: readonly SalePageName[] = ['settlement', 'results', 'invoices', 'letters', 'history']

/** The other pages serve a queue of guests, or have nothing to do with closing. */
const pagesWithNotice: readonly SalePageName[] = ['overview', 'catalogue', 'evening', 'results']

export const routeToSalePage = (id: string, name: SalePageName): Route =>
  name === 'overview' ? { page: 'manage', id } : { page: 'manage', id, section: name }

interface SaleFrameProps {
  readonly saleId: string
  readonly current: SalePageName
  /** Spares a request if the page has read the sale. */
  readonly sale?: SaleBody
  /** For a sale that has been removed. */
  readonly title?: string | undefined
  /** Replaces the sale's title, on the page of one record. */
  readonly heading?: string | undefined
  /** Where a phone's back arrow leads. Default: the office's sales. */
  readonly back?: Route | undefined
  /** The page's one main action. `beside` and `more` are as in `PageHead`. */
  readonly actions?: ComponentChildren
  readonly beside?: ComponentChildren
  readonly more?: ComponentChildren
  readonly children: ComponentChildren
}

export function SaleFrame(props: SaleFrameProps): JSX.Element {
  const { saleId, current, sale, title, heading, back, actions, beside, more, children } = props
  const loaded = useLive(async (http) => sale ?? http.sale(saleId as SaleId), [saleId]).data
  const shown = sale ?? loaded
  return (
    <>
      <PageHead
        title={heading ?? shown?.title ?? title ?? salePageNames[current]}
        beside={beside}
        more={more}
      >
        {actions}
      </PageHead>
      <SaleMenu saleId={saleId} current={current} back={back} sale={shown} />
      {shown && pagesWithNotice.includes(current) && <InterruptionNotice sale={shown} />}
      {children}
    </>
  )
}

function SaleMenu({
  saleId,
  current,
  back = { page: 'office' },
  sale,
}: Pick<SaleFrameProps, 'saleId' | 'current' | 'back'> & {
  readonly sale: SaleBody | undefined
}): JSX.Element {
  const may = useMay()
  const unused = [isSaleroom() && 'giving', !hasCheckIn(sale) && 'door']
  const listTabs = (names: readonly SalePageName[]): Tab[] =>
    names
      .filter((name) => may(permissionOfSection(name)) && (name === current || !unused.includes(name)))
      .map((name) => ({
        label: salePageNames[name],
        to: routeToSalePage(saleId, name),
        isCurrent: name === current,
      }))
  const money = listTabs(moneyViews)
  const isInMoney = moneyViews.includes(current)
  const moneyTab = money.slice(0, 1).map(({ to }) => ({ label: t`Money`, to, isCurrent: isInMoney }))
  // A draft has only its first stage, in which its appeals are prepared too.
  const groups: readonly TabGroup[] = sale?.draft
    ? [['', listTabs(['overview', ...pagesOfStage.prepare, 'giving'])]]
    : [
        ['', listTabs(['overview'])],
        [stageNames.prepare, listTabs(pagesOfStage.prepare)],
        [stageNames.run, listTabs(pagesOfStage.run)],
        [stageNames.settle, [...listTabs(pagesOfStage.settle), ...moneyTab]],
      ]
  // A phone's menu has room for the views of Money too.
  const phoneGroups = groups.map(
    ([stage, tabs]): TabGroup => [stage, tabs.flatMap((tab) => (tab === moneyTab[0] ? money : [tab]))],
  )
  return (
    <>
      <OfficeBar name={salePageNames[current]} back={back} groups={phoneGroups}>
        <nav class="sale-menu" aria-label={t`This sale`}>
          {groups.map(
            ([stage, tabs]) =>
              tabs.length > 0 && (
                <div key={stage}>
                  {stage !== '' && <span class="sale-menu-stage">{stage}</span>}
                  <div class="office-tabs">
                    <TabLinks tabs={tabs} />
                  </div>
                </div>
              ),
          )}
        </nav>
      </OfficeBar>
      {isInMoney && <Views label={t`Money`} tabs={money} />}
    </>
  )
}
