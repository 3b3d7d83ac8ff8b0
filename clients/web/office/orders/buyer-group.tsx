/** One buyer's lots that wait for the same thing, with one action and one packing slip for them all. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleOrderBody } from '../../../../protocol/office/after-sale.ts'
import { groupedOrdersMax } from '../../../../protocol/office/order-actions.ts'
import { isMoneyHold, type OrderWait } from '../../../../protocol/office/order-marks.ts'
import { apiOf } from '../../../core/api/index.ts'
import { InputError } from '../../base/errors.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, Form, TextField } from '../../base/ui/form.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { AddressForm, SlipButton } from '../../orders/address-form.tsx'
import { findOpenMark, isAllowed } from '../../orders/next-action.tsx'
import { describeDestination } from '../../orders/order-steps.ts'
import { ReleaseDialog } from '../../orders/release-dialog.tsx'
import { useOpenDialog } from '../../staff/dialog-host.tsx'
import { nameLot, OrderTable } from './order-table.tsx'

type GroupMark = 'packed' | 'delivered'

const markByWait: Partial<Record<OrderWait, GroupMark>> = { packing: 'packed', delivery: 'delivered' }

interface Group {
  readonly key: string
  readonly orders: [SaleOrderBody, ...SaleOrderBody[]]
}

/** A buyer with more lots than one request takes has several groups. */
export function groupByBuyer(orders: readonly SaleOrderBody[]): Group[] {
  const groups: Group[] = []
  const latestByBuyer = new Map<string, Group>()
  for (const order of orders) {
    const latest = latestByBuyer.get(order.buyerId)
    if (latest !== undefined && latest.orders.length < groupedOrdersMax) latest.orders.push(order)
    else {
      const group: Group = { key: latest ? `${latest.key} more` : order.buyerId, orders: [order] }
      latestByBuyer.set(order.buyerId, group)
      groups.push(group)
    }
  }
  return groups
}

const countLots = (count: number): string => (count === 1 ? t`1 lot` : t`${count} lots`)

function nameGroupMark(mark: GroupMark, count: number): string {
  return mark === 'packed' ? t`Mark ${countLots(count)} as packed` : t`Mark ${countLots(count)} as delivered`
}

export function BuyerGroup({
  orders,
  wait,
}: Pick<Group, 'orders'> & { readonly wait: OrderWait }): JSX.Element {
  const [first] = orders
  const buyer = first.buyerName ?? first.buyerId
  const mark = markByWait[wait]

  return (
    <section class="panel order-group" aria-label={buyer}>
      <div class="order-group-head">
        <div>
          <h3 dir="auto">{buyer}</h3>
          <p class="hint">
            {[countLots(orders.length), describeDestination(first)].filter(Boolean).join(' · ')}
          </p>
        </div>
        {mark && (
          <div class="order-actions">
            <SlipButton orders={orders} buyer={buyer} />
            <GroupButton orders={orders} buyer={buyer} mark={mark} />
          </div>
        )}
        <HeldLotsButtons orders={orders} buyer={buyer} />
      </div>
      <OrderTable orders={orders} isGroup />
    </section>
  )
}

interface GroupProps {
  readonly orders: readonly SaleOrderBody[]
  readonly buyer: string
}

/** One action for all of the buyer's lots that money holds, or whose address has changed. */
function HeldLotsButtons({ orders, buyer }: GroupProps): JSX.Element | null {
  const open = useOpenDialog()
  const held = orders.filter((order) => isMoneyHold(order.hold) && isAllowed(order, 'release'))
  const moved = orders.filter((order) => order.hold === 'address' && isAllowed(order, 'packed'))
  if (Math.max(held.length, moved.length) < 2) return null

  const releaseLabel = t`Release ${countLots(held.length)}`
  const showRelease = (close: () => void): JSX.Element => (
    <ReleaseDialog orders={held as Group['orders']} label={releaseLabel} onClose={close} />
  )
  const showAddress = (close: () => void): JSX.Element => (
    <Dialog title={buyer} onClose={close}>
      <AddressForm orders={moved} onDone={close} />
    </Dialog>
  )
  return (
    <div class="order-actions">
      {held.length > 1 && (
        <ActionButton label={releaseLabel} about={buyer} onPress={() => open(showRelease)} />
      )}
      {moved.length > 1 && (
        <ActionButton
          label={t`Check the address of ${countLots(moved.length)}`}
          about={buyer}
          onPress={() => open(showAddress)}
        />
      )}
    </div>
  )
}

function GroupButton({ orders, buyer, mark }: GroupProps & { readonly mark: GroupMark }): JSX.Element | null {
  const open = useOpenDialog()
  const ready = orders.filter((order) => findOpenMark(order)?.mark === mark)
  if (ready.length < 2) return null

  const showDialog = (close: () => void): JSX.Element => (
    <Dialog title={buyer} onClose={close}>
      <GroupForm orders={ready} mark={mark} onDone={close} />
    </Dialog>
  )
  return (
    <ActionButton
      class="button button-primary"
      label={nameGroupMark(mark, ready.length)}
      about={buyer}
      onPress={() => open(showDialog)}
    />
  )
}

interface GroupFormProps {
  readonly orders: readonly SaleOrderBody[]
  readonly mark: GroupMark
  readonly onDone: () => void
}

function GroupForm({ orders, mark, onDone }: GroupFormProps): JSX.Element {
  const app = useApp()
  const tracking = useSignal('')
  const [{ buyerId: buyer, delivery }] = orders as [SaleOrderBody]
  const waiting = useLive((http) => http.saleOrders({ view: 'office', waitsFor: 'anything', buyer }), [buyer])
  const notReady = waiting.data?.orders.filter(({ waitsFor }) => waitsFor && !markByWait[waitsFor]) ?? []

  async function markAll(): Promise<void> {
    const trackingNumber = tracking.value.trim()
    const { refused } = await apiOf(app.http).markOrders({
      body: {
        orderIds: orders.map(({ id }) => id),
        status: mark,
        ...(trackingNumber && { trackingNumber }),
      },
    })
    if (refused.length === 0) return onDone()

    const lots = orders.filter(({ id }) => refused.some((one) => one.id === id)).map(nameLot)
    throw new InputError(
      t`These lots were not marked, so keep them back: ${lots.join(', ')}. The others are marked.`,
    )
  }

  return (
    <Form submit={nameGroupMark(mark, orders.length)} onSubmit={markAll}>
      <ul class="order-group-lots">
        {orders.map((order) => (
          <li key={order.id} dir="auto">
            {nameLot(order)} <span class="hint">{order.saleTitle}</span>
          </li>
        ))}
      </ul>
      {mark === 'delivered' && delivery?.method !== 'pick-up' && (
        <TextField label={t`Tracking number`} name="tracking" value={tracking} maxLength={200} optional />
      )}
      <p>{t`A mark cannot be taken back.`}</p>
      {notReady.length > 0 && (
        <p class="office-warning">{t`Other lots of this buyer that are not ready: ${notReady.map(nameLot).join(', ')}.`}</p>
      )}
    </Form>
  )
}
