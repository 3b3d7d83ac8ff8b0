/** HTTP calls with which staff move an after-sale order on. */
import type {
  MarkedOrdersBody,
  OrderMarkRequest,
  OrdersMarkRequest,
  SaleOrderBody,
  SimulatedLotsBody,
  UndoSimulationRequest,
} from '../../../protocol/office/after-sale.ts'
import { callRoute } from '../api/call.ts'
import type { HouseHttp } from '../http/http.ts'

/** Marks a step that has no provider. Repeating a mark changes nothing. */
export const markOrder = (http: HouseHttp, id: string, mark: OrderMarkRequest): Promise<SaleOrderBody> =>
  callRoute(http, 'POST /after-sale/orders/:id/mark', { id, body: mark })

/** Marks one buyer's orders as packed or delivered. `refused` lists those that could not take the mark. */
export const markOrders = (http: HouseHttp, body: OrdersMarkRequest): Promise<MarkedOrdersBody> =>
  callRoute(http, 'POST /after-sale/mark', { body })

/** Takes back the simulated payments and deliveries of real lots. With `dryRun`, it only lists the lots. */
export const undoSimulation = (http: HouseHttp, body: UndoSimulationRequest): Promise<SimulatedLotsBody> =>
  callRoute(http, 'POST /after-sale/undo-simulation', { body })
