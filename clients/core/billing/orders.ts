/** HTTP calls with which staff move an after-sale order on. */
import type { OrderMarkRequest, SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import { callRoute } from '../api/call.ts'
import type { HouseHttp } from '../http/http.ts'

/** Marks a step that has no provider. Repeating a mark changes nothing. */
export const markOrder = (http: HouseHttp, id: string, mark: OrderMarkRequest): Promise<SaleOrderBody> =>
  callRoute(http, 'POST /after-sale/orders/:id/mark', { id, body: mark })
