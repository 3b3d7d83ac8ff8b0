/** The after-sale orders that wait for something, each with its reason and its next action. Sellers see their own. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { AuctionId } from '../../../protocol/ids.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import type { SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import type { OrderWait } from '../../../protocol/office/order-marks.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { money } from '../base/money-text.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Dialog } from '../base/ui/dialog.tsx'
import { ActionButton } from '../base/ui/form.tsx'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { explainWait, NextAction, nameNextAction } from '../orders/next-action.tsx'
import { useOpenDialog } from '../staff/dialog-host.tsx'
import { ListFilter } from '../staff/list-bar.tsx'
import { PageHead, useIsOperator } from '../staff/parts.tsx'
import { Table } from '../staff/table.tsx'

const rowsStep = 100

const waitNames: Readonly<Record<OrderWait, string>> = {
  person: t`Needs attention`,
  packing: t`To pack`,
  delivery: t`To deliver`,
  payment: t`Awaiting payment`,
}
/** In the order of the list, so that many unpaid orders do not bury the day's work. */
const waits = Object.keys(waitNames) as OrderWait[]

function nameLot({ auctionId, item, title = item }: SaleOrderBody): string {
  const number = lotOfId(auctionId as AuctionId)?.number
  return [number && t`Lot ${number}`, title].filter(Boolean).join(' · ') || t`Auction ${auctionId}`
}

function useWaitingOrders(shown: OrderWait | 'anything', limit: number) {
  const { identity } = useApp()
  const own = !useIsOperator() && identity && { seller: identity.id }
  return useLive(
    async (http) => {
      const wanted = shown === 'anything' ? waits : [shown]
      const pages = await Promise.all(wanted.map((waitsFor) => http.saleOrders({ waitsFor, limit, ...own })))
      // An order that moves on can be in two of the responses for a moment.
      const byId = new Map(pages.flatMap(({ orders }) => orders).map((order) => [order.id, order]))
      return {
        orders: [...byId.values()],
        servicesDown: pages[0]?.servicesDown ?? [],
        hasMore: limit < pageLimitMax && pages.some(({ orders }) => orders.length === limit),
      }
    },
    [shown, limit],
  )
}

export function OrdersPage(): JSX.Element {
  const shown = useSignal<OrderWait | 'anything'>('anything')
  const limit = useSignal(rowsStep)
  const list = useWaitingOrders(shown.value, limit.value)
  function loadMore(): void {
    limit.value += rowsStep
  }

  return (
    <>
      <PageHead title={t`Orders`} />
      <div class="list-bar">
        <ListFilter
          label={t`Show`}
          value={shown}
          options={[['anything', t`All orders`], ...waits.map((one) => [one, waitNames[one]] as const)]}
        />
      </div>
      <Loaded from={list}>
        {({ hasMore, orders, servicesDown }) => (
          <>
            {servicesDown.map((service) => (
              <p key={service} class="office-warning" role="status">
                {t`The ${service} service does not respond. Its orders wait, and go on when it is back.`}
              </p>
            ))}
            <Table
              rows={orders}
              keyOf={({ id }) => id}
              empty={t`No orders are waiting.`}
              loadMore={hasMore ? loadMore : undefined}
              columns={[
                [
                  t`Lot`,
                  (order) => (
                    <a dir="auto" href={hashOf({ page: 'order', id: order.id })}>
                      {nameLot(order)}
                    </a>
                  ),
                  'title',
                ],
                [t`Buyer`, ({ buyerId, buyerName }) => <bdi>{buyerName ?? buyerId}</bdi>],
                [
                  t`Status`,
                  ({ waitsFor }) => waitsFor && <span class="pill">{waitNames[waitsFor]}</span>,
                  'status',
                ],
                [t`Total`, ({ currency, total }) => money(total, currency), 'figure'],
                [
                  t`Next step`,
                  (order) => (
                    <div class="order-next">
                      <span>{explainWait(order)}</span>
                      <NextButton order={order} />
                    </div>
                  ),
                  'note',
                ],
              ]}
            />
          </>
        )}
      </Loaded>
    </>
  )
}

function NextButton({ order }: { readonly order: SaleOrderBody }): JSX.Element | null {
  const open = useOpenDialog()
  const label = nameNextAction(order)
  if (label === undefined) return null

  const showDialog = (close: () => void): JSX.Element => (
    <Dialog title={nameLot(order)} onClose={close}>
      <NextAction order={order} onDone={close} />
    </Dialog>
  )
  return (
    <ActionButton
      class="button button-small"
      label={label}
      about={nameLot(order)}
      onPress={() => open(showDialog)}
    />
  )
}
