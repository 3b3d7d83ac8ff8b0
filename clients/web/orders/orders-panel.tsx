/**
 * A live list of recent orders: a bidder's purchases, a seller's sales, or all orders for an operator.
 *
 * The panel is hidden if the deployment has no after-sale services, and for a bidder who has bought nothing.
 */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { Identity } from '../base/identity.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { OrderList, useOrders } from './order-list.tsx'

const linesStep = 20
/** The server's largest page size. */
const linesMax = 1_000

type Side = 'bought' | 'sold' | 'all'

const titles: Readonly<Record<Side, string>> = {
  bought: t`Your purchases`,
  sold: t`Your sold items`,
  all: t`All orders`,
}

export function sidesOf({ roles }: Identity): readonly Side[] {
  if (roles.includes('operator')) return ['all']
  return [
    ...(roles.includes('bidder') ? ['bought' as const] : []),
    ...(roles.includes('seller') ? ['sold' as const] : []),
  ]
}

export function OrdersPanel({ side }: { readonly side: Side }): JSX.Element | null {
  const id = useApp().identity?.id
  const limit = useSignal(linesStep)
  const { orders, error } = useOrders(
    id === undefined
      ? undefined
      : {
          limit: limit.value,
          ...(side === 'bought' && { buyer: id }),
          ...(side === 'sold' && { seller: id }),
        },
  )
  const isHidden = orders === undefined || (side === 'bought' && orders.length === 0)
  if (isHidden && error === undefined) return null
  const empty = orders?.length === 0 && t`Orders will appear here, with their payment and delivery status.`
  return (
    <section class="panel form" aria-label={titles[side]}>
      <h2>{titles[side]}</h2>
      {orders?.[0] && <OrderList orders={orders} label={t`${titles[side]}, newest first`} />}
      {orders?.length === limit.value && limit.value < linesMax && (
        <button
          type="button"
          class="button button-wide"
          onClick={() => {
            limit.value += linesStep
          }}
        >{t`Show more`}</button>
      )}
      {(error ?? empty) && (
        <p class="hint" role="status">
          {error ?? empty}
        </p>
      )}
    </section>
  )
}
