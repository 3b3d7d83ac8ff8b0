/**
 * Shows one order's path through all services, and which service must act next.
 *
 * Invariant: it only reads the events that reporting has recorded, so it answers while the other services are down.
 * Source: docs/internals/spec.md AFTER22.
 */
import type { OrderSagaBody } from '../../../protocol/office/after-sale.ts'
import type { Session } from '../kit/session.ts'
import type { EventType, ServiceName } from '../schema/events.ts'

type Stage = readonly [status: OrderSagaBody['status'], waitsFor?: ServiceName]

/** In causal order, because the clocks of two services may disagree. */
const stages: Readonly<
  Record<Exclude<EventType, 'OrderWithdrawn' | 'OrderAmended' | 'OrderCollected' | 'OrderResumed'>, Stage>
> = {
  OrderCreated: ['running', 'payments'],
  PaymentTaken: ['running', 'distribution'],
  PaymentDeferred: ['running', 'distribution'],
  PaymentRefused: ['compensating', 'orders'],
  OrderPrepared: ['running', 'delivery'],
  PreparationFailed: ['compensating', 'payments'],
  OrderDelivered: ['completed'],
  OrderRecalled: ['compensating', 'payments'],
  DeliveryFailed: ['compensating', 'distribution'],
  OrderUnprepared: ['compensating', 'payments'],
  PaymentRefunded: ['compensating', 'orders'],
  OrderCancelled: ['compensated'],
  OrderRejected: ['compensated'],
}
const causalOrder = Object.keys(stages)

type Row = Omit<OrderSagaBody['steps'][number], 'detail'> & { readonly detail: string | null }

export async function sagaOf(
  reporting: Pick<Session, 'rows'>,
  id: string,
): Promise<OrderSagaBody | undefined> {
  const rows = await reporting.rows<Row>(
    `select type as event, source as "from", at_ms as at, detail from events where order_id = $1
     order by at_ms, array_position($2::text[], type) limit 100`,
    [id, causalOrder],
  )
  if (rows.length === 0) return undefined
  const reached = Object.entries(stages).findLast(([type]) => rows.some(({ event }) => event === type))
  const count = (type: EventType): number => rows.filter(({ event }) => event === type).length
  const isUndone = count('OrderWithdrawn') + count('OrderRecalled') + count('OrderCancelled') > 0
  const isCollected = count('OrderCollected') > count('OrderResumed') && !isUndone
  const [status, waitsFor] = isCollected ? stages.OrderDelivered : (reached?.[1] ?? stages.OrderCreated)
  const steps = rows.map(({ detail, ...step }) => ({ ...step, ...(detail !== null && { detail }) }))
  return { id, status, ...(waitsFor && { waitsFor }), steps }
}
