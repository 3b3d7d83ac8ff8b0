/** What taking and refunding share. */
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { OrderAccounting, PurchaseState } from '../books/books.ts'
import { hasHeard, parkOnce } from '../books/replies.ts'
import type { Reply, Request } from '../kit/party.ts'
import type { OrderRow } from '../kit/tables.ts'
import type { Order } from '../schema/events.ts'
import type { PaymentProvider } from './provider.ts'

export interface Task {
  readonly books: OrderAccounting
  /** Undefined if staff mark payments by hand. */
  readonly provider: PaymentProvider | undefined
  readonly clock: Clock
  /** Empty if the cluster was never restored. */
  readonly timeline: string
  readonly request: Request
  readonly orderId: string
  readonly order: Order
  readOrders(ids: readonly string[]): Promise<readonly OrderRow[]>
}

/** Parks an order whose sale was undone while its buyer has the lot. Returns undefined once an operator has retried it. */
export function parkIfHandedOver(task: Task, standing: PurchaseState): Reply | undefined {
  // OrderRecalled has parked the order already.
  if (!standing.isHandedOver || standing.isSuperseded || hasHeard(task.request, 'OrderRecalled'))
    return undefined
  return parkOnce(
    task,
    'collected',
    'the sale was undone, but the lot was collected. Get the lot back or settle with the buyer, then retry to refund what is due',
  )
}
