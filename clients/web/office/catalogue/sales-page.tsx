/** The office's first page: the sales, the single items, and recent orders. */

import type { JSX } from 'preact'
import { maySell } from '../../base/identity.ts'
import { organisation } from '../../base/organisation.ts'
import { hashOf, type Route } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { OrdersPanel } from '../../orders/orders-panel.tsx'
import { loadHeldSales } from '../../staff/held-sales.ts'
import { Link, PageHead, useIsOperator } from '../../staff/parts.tsx'
import { useMay } from '../../staff/permissions.tsx'
import { InterruptionNotice } from '../frame/interruption-notice.tsx'
import { PhoneButton } from '../frame/phone-code.tsx'
import { SaleList } from '../overview/sale-list.tsx'
import { SingleItemList, useSingleItems } from '../overview/single-items.tsx'

const newSale: Route = { page: 'office', section: 'new-sale' }

export function SalesPage(): JSX.Element {
  const { identity } = useApp()
  const scope = useIsOperator() ? 'all' : 'sold'
  const mayCreate = useMay()('sales.create')
  const sales = useLive((http) => loadHeldSales(http))
  const singles = useSingleItems()
  const hasItems = (singles.data?.items.length ?? 0) > 0
  const hasSales = (sales.data?.length ?? 0) > 0

  return (
    <>
      <PageHead
        title={t`Sales`}
        beside={
          sales.data &&
          maySell(identity) && (
            <>
              <PhoneButton />
              {mayCreate && <Link to={{ page: 'sell' }} label={t`Sell one item`} />}
            </>
          )
        }
      >
        {mayCreate && (hasSales || hasItems) && (
          <a class="button button-primary" href={hashOf(newSale)}>{t`New sale`}</a>
        )}
      </PageHead>
      {sales.data?.map((sale) => (
        <InterruptionNotice key={sale.id} sale={sale} namesSale />
      ))}
      <Loaded from={sales}>
        {(rows) => (hasSales ? <SaleList sales={rows} /> : !hasItems && <NoSales />)}
      </Loaded>
      {singles.error !== undefined && <Loaded from={singles}>{() => null}</Loaded>}
      {singles.data && hasItems && <SingleItemList list={singles.data} onMore={singles.showMore} />}
      {mayCreate && <OrdersPanel side={scope} />}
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
