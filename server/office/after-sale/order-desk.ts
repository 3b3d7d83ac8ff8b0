/** What the server asks the after-sale services, and how it responds while they cannot answer. */
import type {
  MarkOutcome,
  OfferBody,
  OrderRetriedBody,
  OrderSagaBody,
  OrderTotalsBody,
  ParkedOrdersBody,
  SaleOrderBody,
  SaleOrdersBody,
  SimulatedOrder,
  StaffMark,
  WantedOrders,
} from '../../../protocol/office/after-sale.ts'
import { problemAnswer } from '../../engine/http/answers.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import type { OrderRecordSource } from '../reports/order-export.ts'
import type { OrderHealthSource } from './health.ts'
import { noOrderAnswer } from './policy.ts'

export interface Survey {
  /** Why each parked order needs a person, by id. */
  readonly reasons: ReadonlyMap<string, string>
  readonly servicesDown: readonly string[]
}

/** The queries that the after-sale services answer. */
export interface OrderDesk extends OrderHealthSource, OrderRecordSource {
  order(id: string): Promise<SaleOrderBody | undefined>
  orders(wanted: WantedOrders): Promise<readonly SaleOrderBody[]>
  orderPage(wanted: WantedOrders): Promise<Omit<SaleOrdersBody, 'servicesDown'>>
  parked(limit: number): Promise<ParkedOrdersBody['parked']>
  survey(): Promise<Survey>
  saga(id: string): Promise<OrderSagaBody | undefined>
  totals(range: { readonly from?: number; readonly to?: number }): Promise<OrderTotalsBody | undefined>
  offers(wanted: { readonly bidder: string; readonly limit: number }): Promise<readonly OfferBody[]>
  answerOffer(answer: {
    readonly id: string
    readonly bidder: string
    readonly accept: boolean
  }): Promise<OfferBody | undefined>
  mark(mark: StaffMark): Promise<MarkOutcome | undefined>
  retry(id: string): Promise<OrderRetriedBody | undefined>
  /** Undefined while the operator has all orders simulated. */
  simulated(): Promise<readonly SimulatedOrder[] | undefined>
}

/** Returns `undefined` until the services have started. It is itself undefined if after-sale is disabled. */
export type FindOrderDesk = (() => OrderDesk | undefined) | undefined

export const orderIdShape = /^[ -~]{1,128}$/

export async function askOrderDesk(
  findDesk: FindOrderDesk,
  ask: (desk: OrderDesk) => Promise<HttpAnswer>,
): Promise<HttpAnswer> {
  if (findDesk === undefined)
    return noOrderAnswer('orders are not enabled: start the server with `--after-sale`')

  const desk = findDesk()
  try {
    if (desk !== undefined) return await ask(desk)
  } catch (error) {
    if ((error as { readonly retryable?: boolean }).retryable !== true) throw error
  }
  return problemAnswer('unavailable', {
    detail: 'orders cannot be read right now; auctions are not affected',
  })
}

/** The orders with these ids, in the same sequence. `undefined` if one does not exist. */
export async function readNamedOrders(
  desk: OrderDesk,
  ids: readonly string[],
): Promise<SaleOrderBody[] | undefined> {
  if (!ids.every((id) => orderIdShape.test(id))) return undefined
  const orders = await Promise.all(ids.map((id) => desk.order(id)))
  return orders.every((order) => order !== undefined) ? orders : undefined
}
