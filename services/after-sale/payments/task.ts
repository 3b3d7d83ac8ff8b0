/** What taking and refunding share: their context, and the replies that make an order wait. */
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { Reply, Request } from '../kit/party.ts'
import type { OrderRow } from '../kit/tables.ts'
import type { Facts, Order, Wait } from '../schema/events.ts'
import type { OrderAccounting } from './books.ts'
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

export const unknown: Reply = { answer: 'unknown' }

export const hasHeard = ({ path = [] }: Pick<Request, 'path'>, type: string): boolean =>
  path.some(([, , heard]) => heard === type)

/** The order is looked at again when the books change, and otherwise with growing delays. */
export const waitFor = (waitsFor: Wait, facts: Facts = {}): Reply => ({
  answer: 'waiting',
  facts: { ...facts, waitsFor },
})

/** Parks the order until staff have settled something in the books. */
export const parkForBooks = (reason: string): Reply => ({
  answer: 'parked',
  reason,
  facts: { waitsFor: 'staff' },
})

/** Parks the order until an operator retries it. Returns undefined once that has happened. */
export function parkOnce({ request }: Task, cause: string, reason: string): Reply | undefined {
  const { parkedFor = [] } = request.facts
  if (parkedFor.includes(cause)) return undefined
  return { answer: 'parked', reason, facts: { waitsFor: 'retry', parkedFor: [...parkedFor, cause] } }
}
