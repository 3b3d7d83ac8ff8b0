/**
 * Finds the orders of real lots that have a simulated step.
 *
 * Source: docs/internals/spec.md AFTER37.
 */
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { SimulatedOrder } from '../../../protocol/office/after-sale.ts'
import { demoSellerId, oldDemoSellerId } from '../../../protocol/sales/demo.ts'
import { Database } from '../kit/database.ts'
import { startEmbedded } from '../kit/embedded.ts'
import type { Session } from '../kit/session.ts'
import type { OrderRow } from '../kit/tables.ts'
import { readProviders } from '../providers.ts'
import type { Order } from '../schema/events.ts'

/** It scans all orders. The condition only narrows them down, and `readProviders` decides. */
export async function listSimulatedOrders(database: Pick<Session, 'rows'>): Promise<SimulatedOrder[]> {
  const rows = await database.rows<Pick<OrderRow, 'orderId' | 'facts'>>(
    `select order_id as "orderId", facts from orders
     where (facts->>'paymentId' = 'pay-' || order_id or facts->>'trackingNumber' = 'trk-' || order_id)
       and facts->'order'->>'sellerId' <> $1 and facts->'order'->>'commandId' is null
     order by facts->'order'->>'soldAtMs', order_id`,
    [demoSellerId],
  )

  return rows.flatMap(({ facts, orderId }) => {
    const { delivery, payment } = readProviders(orderId, facts)
    if (payment !== 'simulated' && delivery !== 'simulated') return []
    const {
      auctionId,
      buyerId,
      firstPurchaseId,
      purchaseId = firstPurchaseId,
      sellerId,
    } = facts.order as Order
    return {
      orderId,
      auctionId,
      buyerId,
      purchaseId,
      isDeliverySimulated: delivery === 'simulated',
      mayBeOldDemo: sellerId === oldDemoSellerId,
    }
  })
}

/** For a server that runs without the services: starts the folder's PostgreSQL for this one query. */
export async function readStoredSimulations(folder: string, clock: Clock): Promise<SimulatedOrder[]> {
  const server = await startEmbedded(folder, clock)
  try {
    if (!(await server.hasDatabase('orders'))) return []
    const database = new Database({ url: await server.urlOf('orders') })
    return await listSimulatedOrders(database).finally(() => database.close())
  } finally {
    await server.stop()
  }
}
