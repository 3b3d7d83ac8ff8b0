/**
 * The way of an order after a sale, in words. Pure.
 *
 * The same words are for who bought and for who sold.
 * Invariant: a step that happened has its time; those to come follow from the state alone.
 * Source: docs/guides/after-sale.md, "The way of an order".
 */
import type { SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import {
  awaitsMoney,
  findAwaitedMark,
  hasEvent,
  type OrderStepName,
  orderSteps,
} from '../../../protocol/office/order-marks.ts'
import type { StandingLine } from '../auction/standing.ts'
import { money } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import type { TermRow } from '../base/ui/terms.tsx'

export interface OrderStep {
  readonly text: string
  readonly tone: 'done' | 'failed' | 'now' | 'next'
  /** Only of what happened. */
  readonly atMs?: number
}

const happened: Readonly<Record<string, string>> = {
  SaleMade: t`Sold`,
  SaleReplaced: t`Purchase corrected`,
  PaymentTaken: t`Paid`,
  PaymentDeferred: t`Released unpaid`,
  LotCollected: t`Collected`,
  CollectionUndone: t`Marked as not collected`,
  OrderPrepared: t`Packed`,
  OrderDelivered: t`Delivered`,
  OrderUnprepared: t`Returned to stock`,
  PaymentRefunded: t`Refunded`,
}

const failed: Readonly<Record<string, string>> = {
  SaleUndone: t`Sale cancelled`,
  PaymentRefused: t`Payment declined`,
  PreparationFailed: t`Packing failed`,
  DeliveryFailed: t`Delivery failed`,
}

/** What is under way in a state, then what follows. */
const toCome: Readonly<Record<string, readonly string[]>> = {
  created: [t`Payment`, t`Packing`, t`Delivery`],
  paid: [t`Packing`, t`Delivery`],
  released: [t`Packing`, t`Delivery`],
  prepared: [t`Delivery`],
  returning: [t`Refund`],
}

const stepOfEvent: Readonly<Record<string, OrderStepName>> = {
  PaymentTaken: 'payment',
  PaymentRefunded: 'payment',
  OrderPrepared: 'packing',
  OrderUnprepared: 'packing',
  OrderDelivered: 'delivery',
}

const simulationNotes: Readonly<Record<OrderStepName, string>> = {
  payment: t`The payment is simulated: no money moves.`,
  packing: t`The packing is simulated.`,
  delivery: t`The delivery is simulated: nothing is sent.`,
}

const isSimulated = ({ providers, testPayment }: SaleOrderBody, step: OrderStepName | undefined): boolean =>
  step !== undefined && (providers?.[step] === 'simulated' || (step === 'payment' && testPayment === true))

const flagIf = (isFlagged: boolean, text: string): string => (isFlagged ? t`${text} (simulated)` : text)

/** Those that happened, by their time, then those to come. */
export function stepsOf(order: SaleOrderBody): readonly OrderStep[] {
  const { path, state } = order
  const sorted = path.toSorted((one, other) => one.at - other.at)
  const firstFault = sorted.find(({ event }) => event in failed)
  const past = sorted
    // A failed order voids its purchase. That is a result of the failure, not a step of its own.
    .filter((step) => step.event !== 'SaleUndone' || step === firstFault)
    .map(({ at: atMs, event }): OrderStep => {
      if (event === 'PaymentRefunded' && order.sentAgainAs) return { text: t`Sent again`, tone: 'done', atMs }
      if (event === 'PaymentRefunded' && order.settledOn)
        return { text: t`Settled on the invoice`, tone: 'done', atMs }
      const fault = failed[event]
      return fault === undefined
        ? {
            text: flagIf(isSimulated(order, stepOfEvent[event]), happened[event] ?? event),
            tone: 'done',
            atMs,
          }
        : { text: fault, tone: 'failed', atMs }
    })
  const isTakenBack = state !== 'returning' && path.some(({ event }) => event === 'SaleUndone')
  const paysAgain = awaitsMoney(order.hold) && state !== 'created' ? [t`Payment`] : []
  // Staff have yet to decide between a refund and a second delivery, or have chosen the second.
  if (state === 'returning' && (order.sentAgainAs || findAwaitedMark(order)?.mark === 'returned'))
    return [...past, { text: t`Return`, tone: 'now' }]
  const next =
    isTakenBack && toCome[state] !== undefined ? [t`Return`] : [...paysAgain, ...(toCome[state] ?? [])]
  return [...past, ...next.map((text, at): OrderStep => ({ text, tone: at === 0 ? 'now' : 'next' }))]
}

export const isEnded = ({ state }: SaleOrderBody): boolean => state === 'delivered' || state === 'cancelled'

/** Whether a packed parcel has yet to be taken by the carrier, who may also have refused it. */
const awaitsCarrier = ({ delivery, purchaseId, state, withCarrier }: SaleOrderBody): boolean =>
  state === 'prepared' && purchaseId !== undefined && delivery?.method === 'shipping' && !withCarrier

/** How an order stands, in a few words for a list. */
export function orderInWords(order: SaleOrderBody): string {
  const { collected, delivery, hold, sentAgainAs, simulated, state, waitsForStaff } = order
  if (sentAgainAs !== undefined) return flagIf(simulated === true, t`Sent again`)
  if (waitsForStaff && findAwaitedMark(order)?.mark === 'returned')
    return flagIf(simulated === true, t`Delivery failed`)
  if (hold !== undefined)
    return flagIf(simulated === true, awaitsMoney(hold) ? t`Awaiting payment` : t`On hold`)
  const words: Readonly<Record<string, string>> = {
    created: t`Awaiting payment`,
    paid: t`Being packed`,
    prepared: awaitsCarrier(order) ? t`Awaiting delivery` : t`On its way`,
    released: t`Being packed`,
    delivered: collected ? t`Collected` : t`Delivered`,
    returning: t`Refund in progress`,
    cancelled: t`Cancelled`,
  }
  const waiting: Readonly<Record<string, string>> = {
    paid: t`Awaiting packing`,
    released: t`Awaiting packing`,
    prepared: delivery?.method === 'pick-up' ? t`Ready for pick-up` : t`Awaiting delivery`,
    returning: t`Awaiting refund`,
  }
  return flagIf(simulated === true, (waitsForStaff && waiting[state]) ?? words[state] ?? state)
}

export function orderLine(order: SaleOrderBody): StandingLine {
  const line = describeState(order)
  const notes = orderSteps.filter((step) => isSimulated(order, step)).map((step) => simulationNotes[step])
  return notes.length === 0 ? line : { ...line, tone: 'plain', text: [line.text, ...notes].join(' ') }
}

function describeDue(order: SaleOrderBody): string {
  const { currency, hold, position, state, unpaidReason, waitsForStaff } = order
  if (hold === 'unmatched' || unpaidReason === 'parked')
    return t`This lot may already be paid for. Please do not pay until the organiser has checked.`
  if (hold === 'address')
    return t`The address has changed since packing began. The organiser checks it before the lot is sent.`
  if (hold === 'lost') return t`The lot is lost or broken, and has been credited.`
  if (hold === 'credited')
    return t`The lot has been credited in full. The organiser decides whether it is sent.`
  if (hold === 'written_off') return t`The debt was written off, so the lot is not sent.`
  // Paying would not end these holds, and what is due may be for another lot.
  if (hold === 'staff') return t`The organiser has put this lot on hold.`
  if (hold === 'disputed') return t`The lot is on hold because a payment is disputed.`

  const asked = findAsked(order)
  if (asked === undefined) return t`The invoice shows what is due.`
  if (asked === 0 && position?.waiting)
    return t`${money(position.waiting, currency)} is under review by the organiser, and is not due now.`
  if (asked === 0)
    return hold ? t`Nothing is due. The order goes on when the invoice is issued.` : t`The lot is paid.`

  const due = money(asked, currency)
  if (state !== 'created') return t`${due} is due. The order goes on when the invoice is paid.`
  if (unpaidReason === 'pending') return t`${due} is due. The bank has not confirmed the payment yet.`
  if (unpaidReason !== undefined) return t`${due} is due. No card was charged, so please pay the invoice.`
  return waitsForStaff
    ? t`${due} is due. This page shows the payment once it has been recorded.`
    : t`${due} is due. Payment is being requested.`
}

function describeRefund(order: SaleOrderBody): string {
  if (order.settledOn) return t`The invoice shows any payment and refund.`
  return hasEvent(order, 'PaymentTaken') ? t`The payment was refunded.` : t`No payment was taken.`
}

function describeHandedOver(order: SaleOrderBody): Pick<StandingLine, 'tone' | 'text'> {
  const { collected, due, position, released } = order
  if (hasEvent(order, 'SaleUndone'))
    return { tone: 'bad', text: t`The sale was cancelled after the delivery.` }
  if (due) return { tone: 'plain', text: t`The buyer has the lot, but it is not paid in full.` }
  if (collected) return { tone: 'good', text: t`The lot was collected at the desk.` }

  const mayBeUnpaid = released || position?.toAsk || position?.writtenOff
  return {
    tone: 'good',
    text: mayBeUnpaid ? t`The lot was packed and delivered.` : t`Paid, packed and delivered.`,
  }
}

function describeState(order: SaleOrderBody): StandingLine {
  const { hold, reason, released, state, waitsForStaff } = order
  const title = orderInWords(order)
  const why = reason === undefined ? '' : t`Reason: ${reason}.`
  if (hold !== undefined || state === 'created') return { tone: 'plain', title, text: describeDue(order) }
  if (order.sentAgainAs !== undefined)
    return {
      tone: 'plain',
      title,
      text: `${why} ${t`The purchase stays, and the lot goes out under a new order.`}`.trim(),
    }

  switch (state) {
    case 'paid':
    case 'released':
      return {
        tone: 'good',
        title,
        text: released ? t`The organiser sends this lot without waiting for payment.` : t`The lot is paid.`,
      }
    case 'prepared':
      return {
        tone: 'good',
        title,
        text:
          waitsForStaff || awaitsCarrier(order)
            ? t`The order is packed.`
            : t`The order is with the carrier or is awaiting collection.`,
      }
    case 'delivered':
      return { title, ...describeHandedOver(order) }
    case 'returning':
      return { tone: 'bad', title, text: why }
    case 'cancelled':
      return {
        tone: 'bad',
        title,
        text: `${why} ${describeRefund(order)}`.trim(),
      }
    default:
      return { tone: 'plain', title, text: why }
  }
}

export function describeDestination({ delivery }: SaleOrderBody): string | undefined {
  if (delivery === undefined) return undefined
  return delivery.method === 'pick-up'
    ? t`Pick-up`
    : (delivery.address?.replaceAll('\n', ', ') ?? t`To the buyer's address`)
}

/** The books say what is asked for. Only an order that they do not know has an amount of its own. */
function findAsked({ position, purchaseId, state, total }: SaleOrderBody): number | undefined {
  if (position !== undefined || purchaseId !== undefined) return position?.toAsk
  return state === 'created' ? total : 0
}

/** The lot's charges, and the payer's position. */
export function orderTerms(order: SaleOrderBody): readonly TermRow[] {
  const { currency, fee, hammerPrice, position, premium, quantity, tax, total, trackingNumber } = order
  const asked = findAsked(order)
  const destination = isEnded(order) ? undefined : describeDestination(order)
  const parts = [
    [t`Premium`, premium],
    [t`Tax`, tax],
    [t`Fee`, fee],
  ] as const
  return [
    ...(quantity > 1 ? [[t`Units`, String(quantity)] as const] : []),
    [t`Price`, money(hammerPrice, currency)],
    ...parts.flatMap(([name, amount]) => (amount > 0 ? [[name, money(amount, currency)] as const] : [])),
    [t`Total`, money(total, currency)],
    ...(asked === undefined ? [] : [[t`Amount due`, money(asked, currency)] as const]),
    ...(position?.toRefund ? [[t`Refund due`, money(position.toRefund, currency)] as const] : []),
    ...(destination === undefined ? [] : [[t`Delivery`, destination] as const]),
    ...(trackingNumber === undefined
      ? []
      : [[t`Tracking number`, flagIf(isSimulated(order, 'delivery'), trackingNumber)] as const]),
  ]
}
