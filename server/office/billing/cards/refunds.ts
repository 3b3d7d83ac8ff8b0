/** Returns money through Stripe. The book records a refund first, so reconciliation can finish it after a crash. */
import { findRefundFault } from '../../../../lib/stripe/amounts.ts'
import type { CardRefund } from '../../../../lib/stripe/objects.ts'
import type { RefundResult } from '../../../../lib/stripe/recovery.ts'
import type { PaymentRecordedBody } from '../../../../protocol/billing/invoices.ts'
import type { HttpBodyOf } from '../../../../protocol/http-bodies.ts'
import { jsonAnswer, problemAnswer } from '../../../engine/http/answers.ts'
import { identityOf } from '../../../engine/http/call-parts.ts'
import type { Call } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { findInvoice } from '../invoice-reader.ts'
import {
  beginRefund,
  type ProviderRefund,
  readUndecided,
  recordProviderRefund,
} from '../provider-payments.ts'
import { recordReturns } from './outcomes.ts'
import type { StripeLink } from './stripe-link.ts'

/** Sends a refund that was requested, or reads the status of one that Stripe has. */
export function followRefund(link: StripeLink, { bookId, id }: ProviderRefund): Promise<void> {
  return link.exclusively(id, async () => {
    const refund = (await readUndecided(link.cluster, bookId)).refunds.find((one) => one.id === id)
    if (refund?.provider !== 'stripe') return
    const { amount, currency, key, livemode, metadata, paymentReference: payment } = refund
    const stripe = await link.connect()
    // A live key cannot reach a test payment, and there is no money to return.
    const isTestOver = livemode === false && stripe.isLive
    if (refund.status !== 'requested' && !isTestOver) return await recordReturns(link, bookId, payment)
    const request = { key, metadata, paymentId: payment, part: { amount, currency } }
    const isWanted = (known: CardRefund): boolean => known.metadata['refund_id'] === id
    const result: RefundResult = isTestOver
      ? { status: 'succeeded' }
      : await link.refunds.send(stripe, request, isWanted)
    const outcome = { status: result.status, reference: result.id, reason: result.reason?.message }
    await recordProviderRefund(link.cluster, { bookId, payment, refundId: id, amount, ...outcome })
  })
}

/** Returns `undefined` if this is no refund of a Stripe payment, so that it is only recorded. */
export async function refundThroughStripe(
  link: StripeLink | undefined,
  call: Call,
  { amount, balance, method, paymentId, reason, reference }: HttpBodyOf<'recordRefund'>,
): Promise<HttpAnswer | undefined> {
  const found = method === 'card' ? await findInvoice(call, call.params['id'] ?? '') : undefined
  if (found === undefined) return undefined
  const { bookId, currency, id, payments } = found.invoice
  const named = payments.filter((one) => one.kind === 'payment' && one.id === (paymentId ?? one.id))
  if (paymentId !== undefined && named.length === 0)
    return problemAnswer('terms_invalid', { detail: 'paymentId must be the id of a payment on this invoice' })
  const candidates = named.filter(({ provider }) => provider === 'stripe').reverse()
  if (candidates.length === 0) return undefined
  if (link === undefined)
    return problemAnswer('cards_off', {
      detail: 'Stripe took this payment, so a refund needs MARTILLO_STRIPE_KEY',
    })
  const fault = findRefundFault(amount, currency)
  if (fault !== undefined) return problemAnswer('card_refused', { detail: fault })

  const by = identityOf(call).subject
  const request = { bookId, request: reference ?? call.requestId, amount, balance, reason, by }
  let hasBalanceChanged = false
  for (const { id: payment } of candidates) {
    const { outcome, refund } = await beginRefund(call.cluster, { ...request, payment })
    // A repeat may belong to a later candidate.
    hasBalanceChanged ||= outcome === 'balance_changed'
    if (refund === undefined) continue
    if (refund.amount !== amount)
      return problemAnswer(reference === undefined ? 'duplicate_request_differs' : 'reference_used')
    // If Stripe does not respond, the refund stays pending, and reconciliation sends it.
    await link.forRequest(() => followRefund(link, refund)).catch(() => undefined)
    const again = await beginRefund(call.cluster, { ...request, payment })
    return await describeRefund(call, id, again.refund ?? refund)
  }
  const detail = hasBalanceChanged
    ? 'nothing was refunded, because the balance has changed'
    : 'no Stripe payment on this invoice has that much left: refund a smaller amount, or name another payment with paymentId'
  return problemAnswer(hasBalanceChanged ? 'balance_changed' : 'over_balance', {
    balance: found.invoice.balance,
    detail,
  })
}

async function describeRefund(call: Call, invoiceId: string, refund: ProviderRefund): Promise<HttpAnswer> {
  if (refund.status === 'failed')
    return problemAnswer('card_refused', {
      detail: `Stripe refused the refund: ${refund.reason ?? 'no reason given'}`,
    })
  const invoice = (await findInvoice(call, invoiceId))?.invoice
  const payment = invoice?.payments.findLast(
    ({ amount, at, kind, provider }) =>
      kind === 'refund' && provider === 'stripe' && amount === refund.amount && at === refund.atMs,
  )
  if (invoice === undefined || payment === undefined)
    throw new Error(`invoice ${invoiceId} lacks its new refund`)
  return jsonAnswer(201, { ...invoice, payment } satisfies PaymentRecordedBody)
}
