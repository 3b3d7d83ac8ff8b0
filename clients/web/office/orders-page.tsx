/** The after-sale orders of the sales that the reader works: those that wait, by buyer, and all of them, newest first. */
import { type Signal, useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { OrderCounts } from '../../../protocol/office/after-sale.ts'
import type { OrderWait } from '../../../protocol/office/order-marks.ts'
import { t } from '../base/text.ts'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import type { OrdersQuery } from '../orders/order-list.tsx'
import { PageHead } from '../staff/parts.tsx'
import { BuyerGroup, groupByBuyer } from './orders/buyer-group.tsx'
import { OrderTable, waitNames } from './orders/order-table.tsx'
import { useOrderPages } from './orders/use-order-pages.ts'
import './orders/order-groups.css'

type Tab = OrderWait | 'waiting' | 'all'

const waits = Object.keys(waitNames) as OrderWait[]
const tabNames: Readonly<Record<Tab, string>> = { waiting: t`All waiting`, ...waitNames, all: t`All orders` }

const countTab = (counts: OrderCounts, tab: Tab): number =>
  tab === 'waiting' ? waits.reduce((sum, wait) => sum + counts[wait], 0) : counts[tab]

export function OrdersPage(): JSX.Element {
  const summary = useLive((http) => http.saleOrders({ view: 'office', counts: 'true', limit: 1 }))
  return (
    <>
      <PageHead title={t`Orders`} />
      <Loaded from={summary}>
        {({ counts, servicesDown = [] }) => (
          <>
            {servicesDown.map((service) => (
              <p key={service} class="office-warning" role="status">
                {t`The ${service} service does not respond. Its orders wait, and go on when it is back.`}
              </p>
            ))}
            <TabbedOrders counts={counts} />
          </>
        )}
      </Loaded>
    </>
  )
}

function TabbedOrders({ counts }: { readonly counts: OrderCounts | undefined }): JSX.Element {
  const query: OrdersQuery = { view: 'office' }
  const tab = useSignal<Tab>('waiting')
  const shownWaits = waits.filter((wait) => [wait, 'waiting'].includes(tab.value) && counts?.[wait] !== 0)

  return (
    <>
      <Tabs current={tab} counts={counts} />
      {tab.value === 'all' && <AllOrders query={query} />}
      {tab.value !== 'all' && shownWaits.length === 0 && <p class="hint">{t`No orders are waiting.`}</p>}
      {shownWaits.map((wait) => (
        <WaitingOrders key={wait} query={query} wait={wait} />
      ))}
    </>
  )
}

interface TabsProps {
  readonly current: Signal<Tab>
  readonly counts: OrderCounts | undefined
}

function Tabs({ current, counts }: TabsProps): JSX.Element {
  return (
    <nav class="order-tabs" aria-label={t`Show`}>
      {(Object.keys(tabNames) as Tab[]).map((tab) => (
        <button
          key={tab}
          type="button"
          aria-pressed={tab === current.value}
          onClick={() => {
            current.value = tab
          }}
        >
          {tabNames[tab]} {counts && <span class="order-count">{countTab(counts, tab)}</span>}
        </button>
      ))}
    </nav>
  )
}

function AllOrders({ query }: { readonly query: OrdersQuery }): JSX.Element {
  const { list, loadMore } = useOrderPages(query)
  return <Loaded from={list}>{({ orders }) => <OrderTable orders={orders} loadMore={loadMore} />}</Loaded>
}

function WaitingOrders({
  query,
  wait,
}: {
  readonly query: OrdersQuery
  readonly wait: OrderWait
}): JSX.Element {
  const { list, loadMore } = useOrderPages({ ...query, waitsFor: wait })
  return (
    <section class="order-groups" aria-label={waitNames[wait]}>
      <h2>{waitNames[wait]}</h2>
      <Loaded from={list}>
        {({ orders }) => (
          <>
            {groupByBuyer(orders).map(({ key, ...group }) => (
              <BuyerGroup key={key} {...group} wait={wait} />
            ))}
            {loadMore && (
              <button
                type="button"
                class="button button-quiet button-wide"
                onClick={loadMore}
              >{t`Show more`}</button>
            )}
          </>
        )}
      </Loaded>
    </section>
  )
}
