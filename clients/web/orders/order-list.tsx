/** A live list of orders, as rows that link to their pages. */

import type { JSX } from 'preact'
import type { SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import type { HouseHttp } from '../../core/index.ts'
import { findAuction } from '../base/auction-lookup.ts'
import { ifMissing } from '../base/buyer-panels.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { Money } from '../base/ui/money.tsx'
import { Picture } from '../base/ui/picture.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { momentInWords } from '../base/words.ts'
import { isEnded, orderInWords } from './order-steps.ts'
import './orders.css'

export type OrdersQuery = Parameters<HouseHttp['saleOrders']>[0]

interface OrdersState {
  /** Absent until the server responds, and if the deployment has no after-sale services. */
  readonly orders: readonly SaleOrderBody[] | undefined
  readonly error: string | undefined
}

/** Sends no request without a query. */
export function useOrders(query: OrdersQuery | undefined): OrdersState {
  const { data, error } = useLive(
    async (http) => query && http.saleOrders(query).catch(ifMissing),
    [JSON.stringify(query)],
  )
  return { orders: data?.orders, error }
}

export function OrderList({
  orders,
  label,
}: {
  readonly orders: readonly SaleOrderBody[]
  readonly label: string
}): JSX.Element {
  return (
    <ol class="order-rows" aria-label={label}>
      {orders.map((order) => (
        <OrderRow key={order.id} order={order} />
      ))}
    </ol>
  )
}

function OrderRow({ order }: { readonly order: SaleOrderBody }): JSX.Element {
  const { auctionId, currency, id, path, state, total } = order
  const auction = useLive((http) => findAuction(http, auctionId), [auctionId]).data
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
