/**
 * The way of an order after a sale, in words. Pure.
 *
 * The same words are for who bought and for who sold.
 * Invariant: a step that happened has its time; those to come follow from the state alone.
 * Source: docs/guides/after-sale.md, "The way of an order".
 */
import type { SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import { hasEvent, type OrderStepName, orderSteps } from '../../../protocol/office/order-marks.ts'
import type { StandingLine } from '../auction/standing.ts'
import { money } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import type { TermRow } from '../base/ui/terms.tsx'
import { momentInWords } from '../base/words.ts'

export interface OrderStep {
  readonly text: string
  readonly tone: 'done' | 'failed' | 'now' | 'next'
  /** Only of what happened. */
  readonly atMs?: number
}

const happened: Readonly<Record<string, string>> = {
  SaleMade: t`Sold`,
  PaymentTaken: t`Paid`,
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
  const next = isTakenBack && toCome[state] !== undefined ? [t`Return`] : (toCome[state] ?? [])
  return [...past, ...next.map((text, at): OrderStep => ({ text, tone: at === 0 ? 'now' : 'next' }))]
}

export const isEnded = ({ state }: SaleOrderBody): boolean => state === 'delivered' || state === 'cancelled'

/** How an order stands, in a few words for a list. */
export function orderInWords({ delivery, simulated, state, waitsForStaff }: SaleOrderBody): string {
  const words: Readonly<Record<string, string>> = {
    created: t`Awaiting payment`,
    paid: t`Being packed`,
    prepared: t`On its way`,
    delivered: t`Delivered`,
    returning: t`Refund in progress`,
    cancelled: t`Cancelled`,
  }
  const waiting: Readonly<Record<string, string>> = {
    paid: t`Awaiting packing`,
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

function describeDue({ currency, total, unpaidReason, waitsForStaff }: SaleOrderBody): string {
  const due = money(total, currency)
  if (unpaidReason === 'parked')
    return t`This lot may already be paid for. Please do not pay until the organiser has checked.`
  if (unpaidReason === 'pending') return t`${due} is due. The bank has not confirmed the payment yet.`
  if (unpaidReason !== undefined) return t`${due} is due. No card was charged, so please pay the invoice.`
  return waitsForStaff
    ? t`${due} is due. This page shows the payment once it has been recorded.`
    : t`${due} is due. Payment is being requested.`
}

function describeState(order: SaleOrderBody): StandingLine {
  const { currency, path, reason, state, total, waitsForStaff } = order
  const title = orderInWords(order)
  const why = reason === undefined ? '' : t`Reason: ${reason}.`
  const wasPaid = path.some(({ event }) => event === 'PaymentTaken')
  switch (state) {
    case 'created':
      return { tone: 'plain', title, text: describeDue(order) }
    case 'paid':
      return { tone: 'good', title, text: t`${money(total, currency)} has been paid.` }
    case 'prepared':
      return {
        tone: 'good',
        title,
        text: waitsForStaff
          ? t`The order is packed.`
          : t`The order is with the carrier or is awaiting collection.`,
      }
    case 'delivered':
      if (hasEvent(order, 'SaleUndone'))
        return { tone: 'bad', title, text: t`The sale was cancelled after the delivery.` }
      return { tone: 'good', title, text: t`Paid, packed and delivered.` }
    case 'returning':
      return { tone: 'bad', title, text: why }
    case 'cancelled':
      return {
        tone: 'bad',
        title,
        text: `${why} ${wasPaid ? t`The payment was refunded.` : t`No payment was taken.`}`.trim(),
      }
    default:
      return { tone: 'plain', title, text: why }
  }
}

/** What became of the money, as a sentence for the bill. */
export function paymentInWords(order: SaleOrderBody): string {
  const text = describePayment(order)
  return isSimulated(order, 'payment') ? `${text} ${simulationNotes.payment}` : text
}

function describePayment({ path, state }: SaleOrderBody): string {
  const at = (wanted: string): string | undefined => {
    const found = path.find(({ event }) => event === wanted)
    return found && momentInWords(found.at)
  }
  const paid = at('PaymentTaken')
  const returned = at('PaymentRefunded')
  if (returned !== undefined) return t`Cancelled. Refunded on ${returned}.`
  if (state === 'cancelled') return t`Cancelled. Nothing is owed.`
  return paid === undefined ? t`Not paid yet.` : t`Paid on ${paid}.`
}

/** What it costs, part by part, and what of that is owed. */
export function orderTerms(order: SaleOrderBody): readonly TermRow[] {
  const { currency, fee, hammerPrice, premium, quantity, state, tax, total, trackingNumber } = order
  const { address, method } = order.delivery ?? {}
  const destination =
    method === 'pick-up' ? t`Pick-up` : (address?.replaceAll('\n', ', ') ?? t`To the buyer's address`)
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
    [t`Amount due`, money(state === 'created' ? total : 0, currency)],
    ...(method === undefined ? [] : [[t`Delivery`, destination] as const]),
    ...(trackingNumber === undefined
      ? []
      : [[t`Tracking number`, flagIf(isSimulated(order, 'delivery'), trackingNumber)] as const]),
  ]
}
