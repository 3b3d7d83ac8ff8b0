/** The office's list of sales, each with its date, stage and total. */

import { useSignal } from '@preact/signals'
import { chunk } from 'es-toolkit'
import type { JSX } from 'preact'
import type { SaleProgress } from '../../../../protocol/office/billing/figures.ts'
import { progressSalesMax } from '../../../../protocol/office/billing/giving-terms.ts'
import { isCalledOff } from '../../../../protocol/sales/called-off.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { closesByClock } from '../../auction/sale-words.ts'
import { organisation } from '../../base/organisation.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Money } from '../../base/ui/money.tsx'
import { momentInWords } from '../../base/words.ts'
import { Menu } from '../../staff/menu.tsx'
import { ListPanel } from '../../staff/parts.tsx'
import { permissionOfSection } from '../../staff/permissions.tsx'
import { Table } from '../../staff/table.tsx'
import type { Stage } from '../frame/sale-frame.tsx'
import { findStage } from './stage.ts'
import './overview.css'
import { findTraits } from '../../../../protocol/sales/sale-kinds.ts'
import type { HouseHttp } from '../../../core/index.ts'
import { useLive } from '../../base/ui/use-live.ts'
import { tGuests } from '../../staff/house-words.ts'

const stageWords: Readonly<Record<Stage, string>> = {
  prepare: t`Not started`,
  run: t`Running`,
  settle: t`Ended`,
}
const stageClasses: Readonly<Record<Stage, string>> = {
  prepare: 'pill pill-draft',
  run: 'pill pill-done',
  settle: 'pill pill-quiet',
}

export function SaleBadge({
  sale,
  isOff,
}: {
  readonly sale: SaleBody
  readonly isOff: boolean
}): JSX.Element {
  if (sale.practice)
    return <span class="pill pill-draft">{sale.draft ? t`Practice draft` : t`Practice`}</span>
  if (isOff) return <span class="pill pill-quiet">{t`Called off`}</span>
  if (sale.hidden) return <span class="pill pill-quiet">{t`Hidden from lists`}</span>
  return <span class={sale.draft ? 'pill pill-draft' : 'pill'}>{sale.draft ? t`Draft` : t`Published`}</span>
}

export async function loadProgress(
  http: HouseHttp,
  sales: readonly SaleBody[],
): Promise<Map<string, SaleProgress>> {
  const ids = sales.filter(({ draft }) => !draft).map(({ id }) => id)
  const progress = new Map<string, SaleProgress>()
  for (const some of chunk(ids, progressSalesMax)) {
    const page = await apiOf(http).listSaleProgress({ query: { sales: some.join(',') } })
    for (const sale of page.sales) progress.set(sale.id, sale)
  }
  return progress
}

/** Only a sale that staff have called off costs a request. */
async function findCalledOff(http: HouseHttp, sales: readonly SaleBody[]): Promise<Set<string>> {
  const calledOff = new Set<string>()
  for (const sale of sales.filter((one) => one.calledOff)) {
    const { summary } = await apiOf(http).searchLots({ id: sale.id })
    if (isCalledOff(sale, summary)) calledOff.add(sale.id)
  }
  return calledOff
}

/** A live sale is dated by its start, and a timed one by its close. */
function describeDate(sale: SaleBody): string | undefined {
  const { closesAt, createdAt, opensAt, timeZone } = sale
  const formatDay = (atMs: number): string =>
    momentInWords(atMs, timeZone ?? organisation.value?.timeZone, 'day')
  const atMs = sale[findTraits(sale).mainTime] ?? closesAt ?? opensAt
  if (atMs !== undefined) return formatDay(atMs)
  return createdAt === undefined ? undefined : t`Created ${formatDay(createdAt)}`
}

function linkCount(sale: SaleBody, section: 'catalogue' | 'guests', count: number): JSX.Element | number {
  if (!sale.permissions?.includes(permissionOfSection(section))) return count
  return (
    <a class="office-count" href={hashOf({ page: 'manage', id: sale.id, section })}>
      {count}
    </a>
  )
}

function offerToRun(sale: SaleBody): JSX.Element | false {
  const { id, draft, permissions, title } = sale
  if (draft || !permissions?.includes('lots.call')) return false
  const href = hashOf(closesByClock(sale) ? { page: 'manage', id, section: 'evening' } : { page: 'desk', id })
  const link = (
    <a class="button button-small" href={href}>
      {closesByClock(sale) ? t`Run the sale` : t`Desk`}
    </a>
  )
  return <Menu about={title} beside={link} />
}

export function SaleList({ sales }: { readonly sales: readonly SaleBody[] }): JSX.Element {
  const app = useApp()
  const count = useSignal(progressSalesMax)
  const shown = sales.slice(0, count.value)
  const { data } = useLive(
    async (http) => {
      const progress = await loadProgress(http, shown)
      return { progress, calledOff: await findCalledOff(http, shown) }
    },
    [sales, count.value],
  )

  function readStage(sale: SaleBody): Stage | undefined {
    const counts = data?.progress.get(sale.id)?.lotCounts
    return counts && findStage(sale, counts, app.session.serverNowMs())
  }

  function showStage(sale: SaleBody): JSX.Element {
    const stage = readStage(sale)
    const isOff = data?.calledOff.has(sale.id) === true
    if (stage === undefined || isOff || sale.practice || sale.hidden)
      return <SaleBadge sale={sale} isOff={isOff} />
    return <span class={stageClasses[stage]}>{stageWords[stage]}</span>
  }

  function showTotal(sale: SaleBody): JSX.Element | undefined {
    const raised = data?.progress.get(sale.id)?.raised
    if (raised === undefined) return undefined
    return <Money amount={raised} currency={sale.currency} short flash />
  }

  function showMore(): void {
    count.value += progressSalesMax
  }

  return (
    <ListPanel title={t`Sales`}>
      <Table
        rows={shown}
        keyOf={({ id }) => id}
        empty=""
        loadMore={shown.length < sales.length ? showMore : undefined}
        columns={[
          [
            t`Sale`,
            ({ id, title }) => (
              <a class="office-name" href={hashOf({ page: 'manage', id })}>
                {title}
              </a>
            ),
            'title',
          ],
          [t`Date`, (sale) => <span class="sale-date">{describeDate(sale)}</span>],
          [t`Stage`, showStage, 'status'],
          [t`Lots`, (sale) => linkCount(sale, 'catalogue', sale.lots), 'wide', 'end'],
          [tGuests`Guests`, (sale) => linkCount(sale, 'guests', sale.paddles), 'wide', 'end'],
          [t`Total`, showTotal, 'figure'],
          [t`Actions`, offerToRun, 'acts'],
        ]}
      />
    </ListPanel>
  )
}
