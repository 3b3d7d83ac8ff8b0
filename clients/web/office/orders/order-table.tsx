/** The rows of the office's orders, each with its reason and its next action. */
import type { JSX } from 'preact'
import type { AuctionId } from '../../../../protocol/ids.ts'
import type { SaleOrderBody } from '../../../../protocol/office/after-sale.ts'
import type { OrderWait } from '../../../../protocol/office/order-marks.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import { money } from '../../base/money-text.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton } from '../../base/ui/form.tsx'
import { explainWait, NextAction, nameNextAction } from '../../orders/next-action.tsx'
import { orderInWords } from '../../orders/order-steps.ts'
import { useOpenDialog } from '../../staff/dialog-host.tsx'
import { Table } from '../../staff/table.tsx'

const dayMs = 24 * 3_600_000

/** In the order of the page, so that many unpaid orders do not bury the day's work. */
export const waitNames: Readonly<Record<OrderWait, string>> = {
  person: t`Needs attention`,
  packing: t`To pack`,
  delivery: t`To deliver`,
  payment: t`Awaiting payment`,
}

/** The quantity comes before the title, because a phone cuts off the end of a long one. */
export function nameLot({ auctionId, item, quantity, title = item }: SaleOrderBody): string {
  const number = lotOfId(auctionId as AuctionId)?.number
  const what = title ?? (number === undefined && t`Auction ${auctionId}`)
  const counted = [quantity > 1 && `${quantity} ×`, what].filter(Boolean).join(' ')
  return [number && t`Lot ${number}`, counted].filter(Boolean).join(' · ')
}

const nameSale = ({ paddle, saleTitle }: SaleOrderBody): string =>
  [saleTitle, paddle !== undefined && t`Paddle ${paddle}`].filter(Boolean).join(' · ')

/** Counts the reader's calendar days, so that last night's sale is a day old in the morning. */
function describeAge({ path: [first] }: SaleOrderBody): string | undefined {
  if (first === undefined) return undefined
  const days = Math.round((new Date().setHours(0, 0, 0, 0) - new Date(first.at).setHours(0, 0, 0, 0)) / dayMs)
  if (days < 1) return t`Sold today`
  return days === 1 ? t`Sold 1 day ago` : t`Sold ${days} days ago`
}

interface OrderTableProps {
  readonly orders: readonly SaleOrderBody[]
  /** The orders are one buyer's and wait for the same thing, which the headings above them say. */
  readonly isGroup?: boolean
  readonly loadMore?: (() => void) | undefined
}

export function OrderTable({ orders, isGroup, loadMore }: OrderTableProps): JSX.Element {
  return (
    <Table
      rows={orders}
      keyOf={({ id }) => id}
      empty={t`No orders yet.`}
      loadMore={loadMore}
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
        !isGroup && [t`Buyer`, ({ buyerId, buyerName }) => <bdi>{buyerName ?? buyerId}</bdi>],
        [t`Sale and paddle`, (order) => <bdi>{nameSale(order)}</bdi>],
        [t`Age`, describeAge],
        !isGroup && [
          t`Status`,
          (order) => (
            <span class="pill">{order.waitsFor ? waitNames[order.waitsFor] : orderInWords(order)}</span>
          ),
          'status',
        ],
        [
          t`Total`,
          ({ amountsHidden, currency, total }) => !amountsHidden && money(total, currency),
          'figure',
        ],
        [
          t`Next step`,
          (order) =>
            order.waitsFor && (
              <div class="order-next">
                <span>{explainWait(order, !isGroup)}</span>
                <NextButton order={order} />
              </div>
            ),
          'note',
        ],
      ]}
    />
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
