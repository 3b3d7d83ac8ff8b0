/** A live list of orders, as rows that link to their pages. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect, useMemo } from 'preact/hooks'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import { type AuctionLookup, auctionLookup } from '../base/auction-lookup.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { useLoad } from '../base/ui/load.tsx'
import { Money } from '../base/ui/money.tsx'
import { Picture } from '../base/ui/picture.tsx'
import { momentInWords } from '../base/words.ts'
import { followOrders } from './order-feed.ts'
import { isEnded, orderInWords } from './order-steps.ts'
import './orders.css'

export type OrdersQuery = Parameters<typeof followOrders>[1]

interface OrdersState {
  /** Absent until the server responds, and if the deployment has no after-sale services. */
  readonly orders?: readonly SaleOrderBody[]
  readonly error?: string
}

/** Sends no request without a query. */
export function useOrders(query: OrdersQuery | undefined): OrdersState {
  const app = useApp()
  const state = useSignal<OrdersState>({})
  useLayoutEffect(() => {
    if (query === undefined) return
    return followOrders(app, query, {
      changed(orders) {
        state.value = { orders }
      },
      failed(error) {
        state.value = { ...state.value, error }
      },
    })
  }, [JSON.stringify(query)])
  return query === undefined ? {} : state.value
}

/** Each auction is fetched once, for its title and picture. */
export function OrderList({
  orders,
  label,
}: {
  readonly orders: readonly SaleOrderBody[]
  readonly label: string
}): JSX.Element {
  const app = useApp()
  const lookUp = useMemo(() => auctionLookup(app), [app])
  return (
    <ol class="order-rows" aria-label={label}>
      {orders.map((order) => (
        <OrderRow key={order.id} order={order} lookUp={lookUp} />
      ))}
    </ol>
  )
}

function OrderRow({
  order,
  lookUp,
}: {
  readonly order: SaleOrderBody
  readonly lookUp: AuctionLookup
}): JSX.Element {
  const { auctionId, currency, id, path, state, total } = order
  const auction = useLoad(() => lookUp(auctionId as AuctionId)).data
  const last = momentInWords(Math.max(...path.map(({ at }) => at)))
  return (
    <li>
      <a class="order-row" href={hashOf({ page: 'order', id })}>
        <Picture item={auction?.item} />
        <strong dir="auto">{auction?.title ?? t`An auction`}</strong>
        <Money amount={total} currency={currency} />
        <span class="order-row-note">
          <span data-state={state}>{orderInWords(order)}</span> · {isEnded(order) ? last : t`since ${last}`}
        </span>
      </a>
    </li>
  )
}
