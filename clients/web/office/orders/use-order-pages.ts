/** Follows as many pages of a list of orders as the reader has asked for. */
import { useSignal } from '@preact/signals'
import { pageLimitMax } from '../../../../protocol/limits.ts'
import type { SaleOrderBody } from '../../../../protocol/office/after-sale.ts'
import type { HouseHttp } from '../../../core/index.ts'
import { type Live, useLive } from '../../base/ui/use-live.ts'
import type { OrdersQuery } from '../../orders/order-list.tsx'

const rowsPerPage = 50

interface OrderRows {
  readonly orders: readonly SaleOrderBody[]
  readonly hasMore: boolean
}

async function readPages(http: HouseHttp, query: OrdersQuery, pageCount: number): Promise<OrderRows> {
  const orders: SaleOrderBody[] = []
  let after: string | undefined
  for (let at = 0; at < pageCount && (at === 0 || after !== undefined); at++) {
    const page = await http.saleOrders({ ...query, limit: rowsPerPage, ...(after && { after }) })
    orders.push(...page.orders)
    after = page.next
  }

  // A page can end within a buyer's lots, and the group's action and slip must cover them all.
  const buyer = orders.at(-1)?.buyerId
  if (after !== undefined && buyer !== undefined && query?.waitsFor !== undefined)
    orders.push(...(await http.saleOrders({ ...query, buyer, after, limit: pageLimitMax })).orders)

  // While the list changes, an order can be in two of the responses for a moment.
  const byId = new Map(orders.map((order) => [order.id, order]))
  return { orders: [...byId.values()], hasMore: after !== undefined }
}

/** `loadMore` is undefined after the last page. */
export function useOrderPages(query: OrdersQuery): {
  readonly list: Live<OrderRows>
  readonly loadMore: (() => void) | undefined
} {
  const rowsWanted = useSignal(rowsPerPage)
  const pageCount = Math.ceil(rowsWanted.value / rowsPerPage)
  const list = useLive((http) => readPages(http, query, pageCount), [JSON.stringify(query), pageCount])

  function loadMore(): void {
    rowsWanted.value = (list.data?.orders.length ?? 0) + rowsPerPage
  }
  return { list, loadMore: list.data?.hasMore ? loadMore : undefined }
}
