/**
 * Up to release 0.9.0, each correction ended an order and began another. Only the last of those orders follows the purchase, and
 * it does not send a lot that an earlier one has delivered.
 *
 * Source: docs/internals/spec.md AFTER33.
 */
import type { NamedOrder, OrderAccounting, PurchaseState } from '../books/books.ts'
import type { Session } from '../kit/session.ts'

interface OtherOrder {
  /** Null for a sale from before invoices were switched on. */
  readonly purchaseId: string | null
  readonly isDelivered: boolean
}

/** The books as all services see them. `database` is that of orders, which alone knows every order of a lot. */
export function withEarlierCorrections(
  books: OrderAccounting,
  database: Pick<Session, 'rows'>,
): OrderAccounting {
  return {
    ...books,
    async readStanding(named) {
      const standing = await books.readStanding(named)
      if (!('purchaseId' in standing) || standing.earlierIds.length + standing.laterIds.length === 0)
        return standing

      const others = await database.rows<OtherOrder>(
        `select purchase_id as "purchaseId", position('"OrderDelivered"' in coalesce(path::text, '')) > 0
           and position('"DeliveryUndone"' in path::text) = 0 as "isDelivered"
         from purchases left join orders using (order_id) where auction_id = $1 and order_id <> $2`,
        [named.order.auctionId, named.orderId],
      )
      if (others.some(({ purchaseId }) => standing.laterIds.includes(purchaseId ?? '')))
        return supersede(named, standing)

      const hasLeft = others.some(
        (one) => one.isDelivered && standing.earlierIds.includes(one.purchaseId ?? ''),
      )
      return hasLeft ? { ...standing, mayLeave: false, isHandedOver: true, wasPaidEarlier: true } : standing
    },
  }
}

function supersede({ order }: NamedOrder, { attempt, ...standing }: PurchaseState): PurchaseState {
  return {
    ...standing,
    ...(attempt && !standing.laterIds.includes(attempt.purchaseId ?? '') && { attempt }),
    status: 'void',
    isSuperseded: standing.status !== 'void',
    payerId: order.buyerId,
    due: 0,
    mayLeave: false,
    keptFor: undefined,
    hold: undefined,
    amendment: undefined,
  }
}
