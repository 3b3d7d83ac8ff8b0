/** The office's first page: the list of sales, recent orders, and the form for a new sale. */
import type { JSX } from 'preact'
import type { SaleBody } from '../../../../protocol/sale-answers.ts'
import type { App } from '../../base/app.ts'
import { zoneName } from '../../base/local-moment.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Loaded, useLoad } from '../../base/ui/load.tsx'
import { useReloaded } from '../../base/ui/use-pushed.ts'
import { OrdersPanel } from '../../orders/orders-panel.tsx'
import { loadHeldSales } from '../../staff/held-sales.ts'
import { Link, PageHead, Panel, useIsOperator } from '../../staff/parts.tsx'
import { Permitted } from '../../staff/permissions.tsx'
import { Table } from '../../staff/table.tsx'
import { FirstRunInvitation } from '../site/first-run-invitation.tsx'
import { NewSaleForm } from './sale-form.tsx'

/** Returns the organisation's time zone, or the browser's if none was chosen. */
export async function loadDefaultZone({ http, identity }: App): Promise<string> {
  if (identity?.roles.includes('operator')) return (await http.house()).settings.timeZone ?? zoneName()
  // Other staff cannot read the settings, and this route reports UTC for a zone that is not set.
  const { timeZone } = (await http.signInMethods()).organisation
  return timeZone === 'UTC' ? zoneName() : timeZone
}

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
  const zone = useLoad(() => loadDefaultZone(app))
  return (
    <>
      <PageHead title={t`Back office`}>
        <Permitted to="sales.create">
          <Link to={{ page: 'sell' }} label={t`Sell one item`} />
        </Permitted>
      </PageHead>
      {sales.data && <FirstRunInvitation sales={sales.data} />}
      <Panel title={t`Sales`}>
        <Loaded from={sales}>
          {(rows) => (
            <Table
              rows={rows}
              keyOf={({ id }) => id}
              empty={
                app.identity?.jobsOnly
                  ? t`You have no job yet. Ask a manager to give you one.`
                  : t`You have no sales yet. Create one below.`
              }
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
                [t`Lots`, ({ lots }) => lots, 'end'],
                [t`Paddles`, ({ paddles }) => paddles, 'end'],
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
          )}
        </Loaded>
      </Panel>
      <Permitted to="sales.create">
        <OrdersPanel side={scope} />
        <Panel title={t`New sale`}>
          <Loaded from={zone}>{(name) => <NewSaleForm zone={name} />}</Loaded>
        </Panel>
      </Permitted>
    </>
  )
}
