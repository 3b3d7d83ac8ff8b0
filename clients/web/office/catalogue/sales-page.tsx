/** The office's first page: the list of sales, and recent orders. */
import type { JSX } from 'preact'
import type { SaleBody } from '../../../../protocol/sale-answers.ts'
import { organisation } from '../../base/organisation.ts'
import { hashOf, type Route } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Loaded } from '../../base/ui/load.tsx'
import { useReloaded } from '../../base/ui/use-pushed.ts'
import { OrdersPanel } from '../../orders/orders-panel.tsx'
import { loadHeldSales } from '../../staff/held-sales.ts'
import { Link, PageHead, useIsOperator } from '../../staff/parts.tsx'
import { Permitted, permissionOfSection, useMay } from '../../staff/permissions.tsx'
import { Table } from '../../staff/table.tsx'

const newSale: Route = { page: 'office', section: 'new-sale' }

export function SaleBadge({ sale }: { readonly sale: SaleBody }): JSX.Element {
  if (sale.practice)
    return <span class="pill pill-draft">{sale.draft ? t`Practice draft` : t`Practice`}</span>
  if (sale.hidden) return <span class="pill pill-quiet">{t`Hidden from lists`}</span>
  return <span class={sale.draft ? 'pill pill-draft' : 'pill'}>{sale.draft ? t`Draft` : t`Published`}</span>
}

export function SalesPage(): JSX.Element {
  const app = useApp()
  const scope = useIsOperator() ? 'all' : 'sold'
  const sales = useReloaded('listings', 'all', () => loadHeldSales(app))
  return (
    <>
      <PageHead title={t`Sales`}>
        {(sales.data?.length ?? 0) > 0 && (
          <Permitted to="sales.create">
            <Link to={{ page: 'sell' }} label={t`Sell one item`} />
            <a class="button button-primary" href={hashOf(newSale)}>{t`New sale`}</a>
          </Permitted>
        )}
      </PageHead>
      <Loaded from={sales}>{(rows) => (rows.length === 0 ? <NoSales /> : <SaleList sales={rows} />)}</Loaded>
      <Permitted to="sales.create">
        <OrdersPanel side={scope} />
      </Permitted>
    </>
  )
}

function NoSales(): JSX.Element {
  const { identity } = useApp()
  const isFirstRun = useIsOperator() && !organisation.value?.name
  if (!useMay()('sales.create'))
    return (
      <p class="empty">
        {identity?.jobsOnly
          ? t`You have no job yet. Ask a manager to give you one.`
          : t`There are no sales yet.`}
      </p>
    )
  return (
    <div class="empty">
      <p class="empty-title">{t`Set up your first sale`}</p>
      <p>{t`It takes a few minutes, and you can change everything later.`}</p>
      <a
        class="button button-primary"
        href={hashOf(isFirstRun ? { page: 'office', section: 'welcome' } : newSale)}
      >
        {isFirstRun ? t`Get started` : t`New sale`}
      </a>
    </div>
  )
}

function SaleList({ sales }: { readonly sales: readonly SaleBody[] }): JSX.Element {
  const linkCount = (sale: SaleBody, section: 'catalogue' | 'guests', count: number): JSX.Element | number =>
    sale.permissions?.includes(permissionOfSection(section)) ? (
      <a class="office-count" href={hashOf({ page: 'manage', id: sale.id, section })}>
        {count}
      </a>
    ) : (
      count
    )
  return (
    <section class="panel" aria-label={t`Sales`}>
      <Table
        rows={sales}
        keyOf={({ id }) => id}
        empty=""
        columns={[
          [
            t`Sale`,
            ({ id, title }) => (
              <a class="office-name" href={hashOf({ page: 'manage', id })}>
                {title}
              </a>
            ),
          ],
          [t`Status`, (sale) => <SaleBadge sale={sale} />],
          [t`Lots`, (sale) => linkCount(sale, 'catalogue', sale.lots), 'end'],
          [t`Guests`, (sale) => linkCount(sale, 'guests', sale.paddles), 'end'],
          [
            t`Actions`,
            ({ id, draft, mode, permissions }) =>
              !draft &&
              permissions?.includes('lots.call') &&
              (mode === 'silent' ? (
                <a
                  class="button button-small"
                  href={hashOf({ page: 'manage', id, section: 'evening' })}
                >{t`Run the sale`}</a>
              ) : (
                <a class="button button-small" href={hashOf({ page: 'desk', id })}>{t`Desk`}</a>
              )),
            'end',
          ],
        ]}
      />
    </section>
  )
}
