/** The packing slip's button, and the form with which packers confirm that packed lots now carry their buyer's changed address. */
import type { JSX } from 'preact'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { buildPath, callRoute } from '../../core/api/call.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Form } from '../base/ui/form.tsx'
import { DownloadButton } from '../documents/download-button.tsx'
import { describeDestination } from './order-steps.ts'

interface ParcelProps {
  readonly orders: readonly SaleOrderBody[]
}

export function SlipButton({ orders, buyer }: ParcelProps & { readonly buyer: string }): JSX.Element | null {
  const { auctionId } = orders.find(({ purchaseId }) => purchaseId !== undefined) ?? {}
  if (auctionId === undefined) return null

  const id = lotOfId(auctionId as AuctionId)?.saleId ?? auctionId
  return (
    <DownloadButton
      label={t`Packing slip`}
      about={buyer}
      path={buildPath('/sales/:id/pick-up-list', { id })}
      // The slip is for the buyer, so it is in their language and not in the page's.
      query={{ orders: orders.map((order) => order.id).join(','), language: undefined }}
    />
  )
}

/** The orders must have the same `addressVersion`. */
export function AddressForm({
  orders,
  onDone,
}: ParcelProps & { readonly onDone?: (() => void) | undefined }): JSX.Element {
  const { http } = useApp()
  const first = orders[0] as SaleOrderBody
  const { addressVersion = '', buyerId, buyerName = buyerId } = first

  async function confirm(): Promise<void> {
    await callRoute(http, 'POST /after-sale/mark', {
      body: { orderIds: orders.map(({ id }) => id), status: 'packed', addressVersion },
    })
    onDone?.()
  }

  return (
    <Form
      submit={t`Confirm the new address`}
      onSubmit={confirm}
      buttons={<SlipButton orders={orders} buyer={buyerName} />}
    >
      <p>
        <strong dir="auto">{describeDestination(first)}</strong>
      </p>
      {orders.some(({ withCarrier }) => withCarrier) && (
        <p>{t`The carrier was asked with the old address, and may have the parcel. Check with them first.`}</p>
      )}
    </Form>
  )
}
