/**
 * Shows an auction's orders on its page, to the buyer, the seller and operators.
 *
 * Other readers send no request. The panel is hidden if the deployment has no after-sale services.
 */
import type { JSX } from 'preact'
import type { AuctionView, Standing } from '../../../protocol/auctions/auction-view.ts'
import type { Identity } from '../base/identity.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { OrderList, type OrdersQuery, useOrders } from './order-list.tsx'
import { OrderView } from './order-view.tsx'
import './orders.css'

/** A multi-unit auction has one order per buyer. */
const rowsMax = 20

/** Returns `undefined` if none of the auction's orders can concern the reader. */
function buildQuery(
  { id: auction, sellerId, status }: AuctionView,
  you: Standing,
  identity: Identity | undefined,
  isStaff: boolean,
): OrdersQuery | undefined {
  if (status !== 'sold' || identity === undefined) return undefined
  if (identity.roles.includes('operator')) return { auction, limit: rowsMax }
  if (sellerId === identity.id) return { auction, seller: identity.id, limit: rowsMax }
  if (you.status === 'won') return { auction, buyer: identity.id, limit: 1 }
  // The server returns only the orders that the reader's jobs cover.
  return isStaff ? { auction, view: 'office', limit: rowsMax } : undefined
}

export function LotOrders({
  auction,
  you,
  isStaff,
}: {
  readonly auction: AuctionView
  readonly you: Standing
  readonly isStaff: boolean
}): JSX.Element | null {
  const { orders = [] } = useOrders(buildQuery(auction, you, useApp().identity, isStaff))
  const [first] = orders
  if (first === undefined) return null
  return (
    <section class="panel" aria-label={t`After the sale`}>
      <h2>{t`After the sale`}</h2>
      {orders.length > 1 ? (
        <OrderList orders={orders} label={t`Orders for this auction`} />
      ) : (
        <div class="order">
          <OrderView order={first} />
          <a class="button button-wide" href={hashOf({ page: 'order', id: first.id })}>{t`View order`}</a>
        </div>
      )}
    </section>
  )
}
