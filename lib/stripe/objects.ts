/**
 * Stripe's objects as the rest of Martillo sees them: amounts in minor units, times in milliseconds, currencies in capitals, and
 * few statuses. This file imports only types from the `stripe` package.
 */
import type Stripe from 'stripe'
import type { Amount } from '../../protocol/money.ts'
import { fromStripeAmount } from './amounts.ts'

export type Metadata = Readonly<Record<string, string>>

/** Why Stripe refused something. The message is Stripe's own, and is meant for staff. */
export interface StripeReason {
  readonly code: string
  readonly message: string
}

interface Transfer {
  readonly id: string
  readonly amount: Amount
  readonly currency: string
  readonly createdAtMs: number
  readonly metadata: Metadata
  readonly reason: StripeReason | undefined
}

export interface CardPayment extends Transfer {
  /**
   * - `pending`: the bank has not decided. It may still succeed, so it is never a refusal.
   * - `needs_buyer`: the buyer must enter a card or pass 3-D Secure.
   * - `failed`: the last attempt was declined, or the payment was cancelled. On an open Checkout page, another card may follow.
   */
  readonly status: 'succeeded' | 'pending' | 'needs_buyer' | 'failed'
  readonly customerId: string | undefined
  /** False for a test payment, which moves no money. */
  readonly livemode: boolean
}

export interface CardRefund extends Transfer {
  /** A refund that has succeeded can still fail, up to 30 days later. */
  readonly status: 'succeeded' | 'pending' | 'failed'
  readonly paymentId: string | undefined
}

export interface CardDispute extends Transfer {
  readonly status: 'open' | 'won' | 'lost'
  readonly paymentId: string | undefined
  /** The deadline for evidence. */
  readonly dueAtMs: number | undefined
}

export interface CheckoutPage {
  readonly id: string
  /** `complete` does not mean paid: read the payment. */
  readonly status: 'open' | 'complete' | 'expired'
  readonly url: string | undefined
  readonly successUrl: string | undefined
  readonly metadata: Metadata
  readonly customerId: string | undefined
  /** Set once the buyer has tried to pay. */
  readonly paymentId: string | undefined
  /** Set on a page that saves a card. */
  readonly setupId: string | undefined
}

export interface SavedCard {
  readonly id: string
  readonly brand: string
  readonly last4: string
  readonly livemode: boolean
}

/** A refund or a dispute, with its payment. */
export type CardReturn = { readonly payment: CardPayment } & (
  | { readonly refund: CardRefund }
  | { readonly dispute: CardDispute }
)

/** What a webhook is about. Webhooks repeat and arrive out of order, so read the object again instead of trusting their copy. */
export interface StripeNotice {
  readonly eventId: string
  readonly atMs: number
  /** `return` is a refund or a dispute, and its `id` is the payment's. */
  readonly kind: 'checkout' | 'payment' | 'return'
  readonly id: string
  /** The object as it was at the time. Only listed events have it. */
  readonly page?: CheckoutPage
  readonly payment?: CardPayment
}

type Reference = string | { readonly id: string } | null | undefined

export const readId = (reference: Reference): string | undefined =>
  typeof reference === 'string' ? reference : reference?.id

function readTransfer(
  object: Stripe.PaymentIntent | Stripe.Refund | Stripe.Dispute,
  reason: StripeReason | undefined,
): Transfer {
  const currency = object.currency.toUpperCase()
  return {
    id: object.id,
    amount: fromStripeAmount(object.amount, currency),
    currency,
    createdAtMs: object.created * 1_000,
    metadata: object.metadata ?? {},
    reason,
  }
}

const describeCode = (code: string): StripeReason => ({ code, message: code.replaceAll('_', ' ') })

export function readReason(error: {
  readonly type: string
  readonly code?: string | undefined
  readonly decline_code?: string | undefined
  readonly message?: string | undefined
}): StripeReason {
  const code = error.decline_code || error.code || error.type
  return { code, message: error.message || describeCode(code).message }
}

export function readPayment(intent: Stripe.PaymentIntent): CardPayment {
  const error = intent.last_payment_error
  const reason = error ? readReason(error) : undefined
  const status = readPaymentStatus(intent)
  return {
    ...readTransfer(intent, reason),
    status,
    customerId: readId(intent.customer),
    livemode: intent.livemode,
  }
}

export function readCard({ card, id, livemode, type }: Stripe.PaymentMethod): SavedCard {
  return { id, brand: card?.brand ?? type, last4: card?.last4 ?? '', livemode }
}

function readPaymentStatus({
  last_payment_error: error,
  status,
}: Stripe.PaymentIntent): CardPayment['status'] {
  if (status === 'succeeded') return 'succeeded'
  if (status === 'canceled') return 'failed'
  if (status === 'requires_action') return 'needs_buyer'
  if (status !== 'requires_payment_method') return 'pending'
  return !error || [error.code, error.decline_code].includes('authentication_required')
    ? 'needs_buyer'
    : 'failed'
}

export function readRefund(refund: Stripe.Refund): CardRefund {
  const hasFailed = refund.status === 'failed' || refund.status === 'canceled'
  const reason = hasFailed ? describeCode(refund.failure_reason ?? String(refund.status)) : undefined
  const otherwise = refund.status === 'succeeded' ? 'succeeded' : 'pending'
  const status = hasFailed ? 'failed' : otherwise
  return { ...readTransfer(refund, reason), status, paymentId: readId(refund.payment_intent) }
}

/** `prevented` is not here, because Stripe may have prevented the dispute by refunding the buyer. */
const knownDisputes: Readonly<Record<string, CardDispute['status']>> = {
  needs_response: 'open',
  under_review: 'open',
  warning_needs_response: 'open',
  warning_under_review: 'open',
  appeal_needs_response: 'open',
  appeal_under_review: 'open',
  lost: 'lost',
  won: 'won',
  warning_closed: 'won',
}

/** A dispute with any other status stays open, so that staff decide. */
export function readDispute(dispute: Stripe.Dispute): CardDispute {
  const dueBy = dispute.evidence_details?.due_by
  const status = knownDisputes[dispute.status]
  const unknown = {
    code: 'outcome_unknown',
    message: `Stripe reports this dispute as “${dispute.status}”. Check in its dashboard whether the buyer got the money back.`,
  }
  return {
    ...readTransfer(dispute, status === undefined ? unknown : describeCode(dispute.reason)),
    status: status ?? 'open',
    paymentId: readId(dispute.payment_intent),
    dueAtMs: dueBy && status !== undefined ? dueBy * 1_000 : undefined,
  }
}

export function readCheckoutPage(session: Stripe.Checkout.Session): CheckoutPage {
  const { status } = session
  return {
    id: session.id,
    status: status === 'complete' ? 'complete' : status === 'expired' ? 'expired' : 'open',
    url: session.url ?? undefined,
    successUrl: session.success_url ?? undefined,
    metadata: session.metadata ?? {},
    customerId: readId(session.customer),
    paymentId: readId(session.payment_intent),
    setupId: readId(session.setup_intent),
  }
}

/** The events that Martillo uses. A webhook endpoint at Stripe should send these. */
export const noticeTypes = [
  'checkout.session.completed',
  'checkout.session.expired',
  'payment_intent.succeeded',
  'payment_intent.processing',
  'payment_intent.payment_failed',
  'payment_intent.canceled',
  'charge.refunded',
  'refund.created',
  'refund.updated',
  'refund.failed',
  'charge.dispute.created',
  'charge.dispute.updated',
  'charge.dispute.closed',
] as const

/** An event about a charge, a refund or a dispute becomes a notice about its payment. Other events give `undefined`. */
export function readNotice({ created, data, id: eventId, type }: Stripe.Event): StripeNotice | undefined {
  const object = (data?.object ?? {}) as { readonly id?: string; readonly payment_intent?: Reference }
  const kind = /^checkout\.session\./.test(type)
    ? 'checkout'
    : /^payment_intent\./.test(type)
      ? 'payment'
      : 'return'
  const id = kind === 'return' ? readId(object.payment_intent) : object.id
  return typeof id === 'string' ? { eventId, atMs: created * 1_000, kind, id } : undefined
}

export function readListedNotice(event: Stripe.Event): StripeNotice | undefined {
  const notice = readNotice(event)
  const { object } = event.data
  if (notice?.kind === 'checkout')
    return { ...notice, page: readCheckoutPage(object as Stripe.Checkout.Session) }
  return notice?.kind === 'payment'
    ? { ...notice, payment: readPayment(object as Stripe.PaymentIntent) }
    : notice
}
