/** Tells staff why an order waits, and offers what they can do about it. The order's page and the office's list share it. */
import type { JSX } from 'preact'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import type { OrderAction } from '../../../protocol/office/order-actions.ts'
import { type AwaitedMark, findAwaitedMark } from '../../../protocol/office/order-marks.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { money } from '../base/money-text.ts'
import { hashOf, type Route } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton } from '../base/ui/form.tsx'
import { AddressForm } from './address-form.tsx'
import { HoldButton } from './hold-button.tsx'
import { holdTexts } from './hold-texts.ts'
import { FailButton, MarkForm, markLabels, maySendAgain, type OrderActionProps } from './order-marks.tsx'
import { describeDestination, orderInWords } from './order-steps.ts'
import { ReleaseButton } from './release-button.tsx'
import './orders.css'
import { callRoute } from '../../core/api/call.ts'

const cardTexts = {
  pending: t`The payment provider has not confirmed the payment yet.`,
  declined: t`The card was declined.`,
  needs_buyer: t`The buyer must confirm the payment with their bank.`,
  no_card: t`The buyer has no saved card.`,
  no_consent: t`The buyer has not agreed to a charge.`,
  parked: '',
}

export function explainWait(order: SaleOrderBody, withDestination = true): string {
  const { currency, due, hold, parkedReason, reason, state, unpaidReason, waitsFor, waitsForStaff } = order
  if (parkedReason !== undefined) return `${parkedReason.charAt(0).toUpperCase()}${parkedReason.slice(1)}.`
  if (order.holdReason !== undefined) return t`On hold: ${order.holdReason}.`
  if (hold !== undefined && hold !== 'unpaid') return holdTexts[hold]
  if (waitsFor === 'payment' && due === 0)
    return hold
      ? t`Nothing is due. The order goes on when the invoice is issued.`
      : t`The lot is paid. If it has an earlier order, settle that one first.`
  if (waitsFor === 'payment')
    return [
      due && t`${money(due, currency)} is left to pay for this lot.`,
      unpaidReason && cardTexts[unpaidReason],
      (state !== 'created' || order.amountsHidden) && t`It goes on when the invoice is paid.`,
    ]
      .filter(Boolean)
      .join(' ')
  if (waitsFor === 'person')
    return reason === undefined ? t`A manager or an operator must look at this order.` : t`Reason: ${reason}.`
  return [
    !waitsForStaff && orderInWords(order),
    state === 'released' && t`Released unpaid`,
    withDestination && describeDestination(order),
  ]
    .filter(Boolean)
    .join(' · ')
}

export const isAllowed = ({ allowed }: SaleOrderBody, action: OrderAction): boolean =>
  allowed?.includes(action) === true

/** The mark that the reader can make now. Only the order's first payment and its refund are marked, and other money goes on the invoice. */
export function findOpenMark(order: SaleOrderBody): AwaitedMark | undefined {
  const { hold, refundDue, state, waitsForStaff } = order
  const awaited = findAwaitedMark(order)
  if (awaited === undefined || !isAllowed(order, awaited.mark)) return undefined
  if (awaited.mark === 'refunded' && refundDue === 0) return undefined
  if (awaited.mark === 'paid' && order.due === 0) return undefined
  const isFree = hold === undefined || ((hold === 'unpaid' || hold === 'staff') && state === 'created')
  return waitsForStaff && isFree ? awaited : undefined
}

/** Undefined while a provider is at work. */
export function nameNextAction(order: SaleOrderBody): string | undefined {
  if (order.parkedReason !== undefined) return t`Resolve`
  const awaited = findOpenMark(order)
  if (awaited?.mark === 'returned' && maySendAgain(order)) return t`Resolve`
  if (awaited !== undefined) return markLabels[awaited.mark]
  if (order.hold === 'staff' && isAllowed(order, 'hold')) return t`Resolve`
  if (order.hold === 'address') return isAllowed(order, 'packed') ? t`Check the address` : undefined
  if (order.hold === undefined || order.amountsHidden) return undefined
  const isOwed = order.hold === 'shipping' || (order.hold === 'unpaid' && order.due !== 0)
  return isOwed ? t`Collect payment` : t`Resolve`
}

function findBill({ auctionId, hold, invoiceId }: SaleOrderBody): readonly [label: string, to: Route] {
  if (hold === 'unmatched') return [t`Payment problems`, { page: 'office', section: 'payments' }]
  if (invoiceId !== undefined)
    return [t`Open the invoice`, { page: 'manage', id: invoiceId, section: 'invoice' }]
  const saleId = lotOfId(auctionId as AuctionId)?.saleId
  return saleId === undefined
    ? [t`Auction`, { page: 'auction', id: auctionId }]
    : [t`Checkout`, { page: 'manage', id: saleId, section: 'checkout' }]
}

const isInWarehouse = ({ state, withCarrier }: SaleOrderBody): boolean =>
  ['created', 'paid', 'released', 'prepared'].includes(state) && !withCarrier

export function NextAction(props: OrderActionProps): JSX.Element {
  const { order } = props
  const { commandId, hold, parkedReason, purchaseId } = order
  const mark = findOpenMark(order)
  const awaited = findAwaitedMark(order)
  const isStuck =
    parkedReason !== undefined || (hold !== undefined && order.state !== 'created') || hold === 'lost'
  const isCarrierAtWork = order.withCarrier && hold !== 'address'
  const [billLabel, bill] = findBill(order)
  const mayRetry = useApp().identity?.roles.includes('operator') === true

  return (
    <div class="order">
      <p>{explainWait(order)}</p>
      {parkedReason !== undefined && !mayRetry && (
        <p class="hint">{t`Only an operator can retry an order.`}</p>
      )}
      {mark && <MarkForm key={mark.mark} {...props} mark={mark.mark} />}
      {hold === 'address' && isAllowed(order, 'packed') && (
        <AddressForm key={order.addressVersion} orders={[order]} onDone={props.onDone} />
      )}
      <div class="order-actions">
        {commandId === undefined && !order.amountsHidden && (
          <a class="button" href={hashOf(bill)} onClick={props.onDone}>
            {billLabel}
          </a>
        )}
        {parkedReason !== undefined && mayRetry && <RetryButton {...props} />}
        {isAllowed(order, 'release') && <ReleaseButton {...props} />}
        {purchaseId !== undefined && isAllowed(order, 'hold') && isInWarehouse(order) && (
          <HoldButton purchaseId={purchaseId} hold={hold} onDone={props.onDone} />
        )}
        {awaited?.canFail && isAllowed(order, 'failed') && (mark || isStuck) && !isCarrierAtWork && (
          <FailButton {...props} step={awaited.step} />
        )}
      </div>
    </div>
  )
}

function RetryButton({ order, onDone }: OrderActionProps): JSX.Element {
  const app = useApp()
  async function retry(): Promise<void> {
    // A retry can start a refund.
    const about = { person: order.buyerName ?? order.buyerId, amount: money(order.total, order.currency) }
    if (!(await app.ask({ ...about, text: explainWait(order) }, t`Retry`))) return
    await callRoute(app.http, 'POST /after-sale/orders/:id/retry', { id: order.id })
    onDone?.()
  }
  return <ActionButton label={t`Retry`} onPress={retry} />
}
