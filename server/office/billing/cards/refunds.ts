/** Returns money through Stripe. The book records a refund first, so reconciliation can finish it after a crash. */

import { findRefundFault } from '../../../../lib/stripe/amounts.ts'
import type { CardRefund } from '../../../../lib/stripe/objects.ts'
import type { RefundResult } from '../../../../lib/stripe/recovery.ts'
import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import type {
  FundBody,
  InvoiceBody,
  PaymentBody,
  PaymentRecordedBody,
} from '../../../../protocol/office/billing/invoices.ts'
import { formatMoney } from '../../../../protocol/values/local-formats.ts'
import { may } from '../../../engine/access/policy.ts'
import { subjectOf } from '../../../engine/auth/caller.ts'
import { jsonAnswer, problemAnswer } from '../../../engine/http/answers.ts'
import { identityOf, invalid } from '../../../engine/http/call-parts.ts'
import { newRequestId } from '../../../engine/http/derived-ids.ts'
import type { Call, Resources } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { deriveIntentId, type IntentJob } from '../../intents.ts'
import { type FarFund, traceSetOff } from '../customers/origins.ts'
import type { Transfer } from '../customers/transfer.ts'
import { readChanged } from '../invoice-commands.ts'
import {
  beginRefund,
  type NewRefund,
  type ProviderRefund,
  type RefundDecision,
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

interface Refunder {
  /** Undefined without a Stripe key. */
  readonly link: StripeLink | undefined
  readonly transfers: IntentJob<Transfer>
}

type Wanted = HttpBodyOf<'recordRefund'>
type Target = NonNullable<Transfer['refunds']>
/** `setOffId` is the record with which the money came to this sale. */
type FarCard = FarFund & { readonly setOffId: string }

/** The ids by which a refund can name a payment. */
export const listPaymentIds = ({ funds = [], payments }: InvoiceBody): string[] => [
  ...funds.map(({ paymentId }) => paymentId),
  ...payments.filter(({ kind, method }) => kind === 'payment' && method !== 'credit').map(({ id }) => id),
]

const isFromStripe = ({ provider }: FundBody): boolean => provider === 'stripe'

/** The Stripe payments that the refund can mean, in this sale and in others, the likeliest first. */
async function findCards(call: Call, invoice: InvoiceBody, { amount, paymentId }: Wanted) {
  const isNamed = paymentId !== undefined && listPaymentIds(invoice).includes(paymentId)
  const funds = (invoice.funds ?? []).filter((fund) => !isNamed || fund.paymentId === paymentId).reverse()
  const far: FarCard[] = []
  for (const fund of funds)
    for (const one of (await traceSetOff(call.cluster, invoice.bidderId, fund)).filter(isFromStripe))
      far.push({ ...one, setOffId: fund.paymentId })
  const near = funds
    .filter(isFromStripe)
    .sort((one, other) => Number(other.amount >= amount) - Number(one.amount >= amount))
  const isOwnTerminal =
    [...near, ...far].every((fund) => fund.amount <= 0) &&
    funds.some((fund) => fund.method === 'card' && fund.amount >= amount)
  return isOwnTerminal ? { near: [], far: [] } : { near, far }
}

/** Returns `undefined` if the money did not come through Stripe, so that the refund is only recorded. */
export async function refundThroughStripe(
  { link, transfers }: Refunder,
  call: Call,
  wanted: Wanted,
  { invoice }: Resources['invoice'],
): Promise<HttpAnswer | undefined> {
  const { amount, balance, method, paidOn, paymentId } = wanted
  const { bookId, currency, payments } = invoice
  if (method !== 'card') return undefined
  const ids = [
    ...listPaymentIds(invoice),
    ...payments.filter(({ kind }) => kind === 'payment').map(({ id }) => id),
  ]
  if (paymentId !== undefined && !ids.includes(paymentId))
    return problemAnswer('terms_invalid', { detail: 'paymentId must be the id of a payment on this invoice' })
  const intentId = deriveIntentId('transfer', subjectOf(identityOf(call)), call.requestId)
  const begun = payments.some((one) => one.method === 'set_off')
    ? (await transfers.read(intentId))?.state
    : undefined
  const { far, near } = await findCards(call, invoice, wanted)
  if (near.length + far.length === 0 && begun?.refunds === undefined) return undefined
  if (link === undefined)
    return problemAnswer('cards_off', {
      detail: 'Stripe took this payment, so a refund needs MARTILLO_STRIPE_KEY',
    })
  if (paidOn !== undefined) return invalid('Stripe makes this refund now, so leave out paidOn')
  const fault = findRefundFault(amount, currency)
  if (fault !== undefined) return problemAnswer('card_refused', { detail: fault })

  let hasBalanceChanged = false
  for (const { paymentId } of begun?.refunds ? [] : near) {
    const seen = { balance, invoiceId: invoice.id }
    const result = await sendRefund(link, call, invoice, wanted, { bookId, paymentId, ...seen })
    if (typeof result !== 'string') return result
    // A repeat may belong to a later payment.
    hasBalanceChanged ||= result === 'balance_changed'
  }
  const refuse = (code: 'balance_changed' | 'over_balance', detail: string): HttpAnswer =>
    problemAnswer(code, { balance: invoice.balance, detail })
  if (hasBalanceChanged || (!begun && (balance ?? invoice.balance) !== invoice.balance))
    return refuse('balance_changed', 'nothing was refunded, because the balance has changed')
  const card = far.find((one) => one.amount >= amount)
  const transfer = begun?.refunds ? begun : card && planReturn(call, invoice, card, amount)
  if (transfer === undefined) {
    const amounts = [...near.map((one) => one.refundable ?? one.amount), ...far.map((one) => one.amount)]
    const left = amounts.map((most) => formatMoney(most, currency, 'en')).join(' and ')
    return refuse(
      'over_balance',
      `no Stripe payment has that much left, only ${left}: refund each payment by itself`,
    )
  }
  if ('status' in transfer) return transfer
  const done = await transfers.run(intentId, transfer)
  if (done.amount !== amount) return problemAnswer('duplicate_request_differs')
  if (done.refusal !== undefined)
    return refuse('balance_changed', 'nothing was refunded, because the balance has changed')
  const result = await sendRefund(link, call, invoice, wanted, done.refunds as Target)
  return typeof result === 'string'
    ? refuse(
        'over_balance',
        'Stripe cannot return that much: the money is now credit in the sale in which the card paid',
      )
    : result
}

/** Plans the transfer that takes credit back to the sale in which the card paid, because only that book can refund it. */
function planReturn(call: Call, invoice: InvoiceBody, card: FarCard, amount: number): Transfer | HttpAnswer {
  const { balance, bidderId: personId, bookId } = invoice
  const { book, payerId, paymentId, setOffId } = card
  if (!may(call.identity, 'refunds.record', book))
    return problemAnswer('terms_invalid', {
      detail: 'this card paid in another sale: ask somebody who may refund in both',
    })
  if (amount > -balance)
    return problemAnswer('over_balance', {
      balance,
      detail: 'this card paid in another sale, so only credit can go back to it: issue a credit note first',
    })
  const leg = { side: 'invoices', amount, isSilent: true } as const
  return {
    transferId: newRequestId(),
    personId,
    by: subjectOf(identityOf(call)),
    amount,
    digest: paymentId,
    tender: { method: 'set_off' },
    waiting: [
      { ...leg, bookId, personId, direction: 'draw', origin: setOffId },
      { ...leg, bookId: book.id, personId: payerId, direction: 'pay', origin: paymentId },
    ],
    posted: [],
    refunds: { bookId: book.id, paymentId },
  }
}

/** Resolves with the response, or with the reason why this payment cannot give the refund. */
async function sendRefund(
  link: StripeLink,
  call: Call,
  { id: invoiceId }: InvoiceBody,
  { amount, reason, reference }: Wanted,
  { paymentId: payment, ...place }: Target & Pick<NewRefund, 'balance' | 'invoiceId'>,
): Promise<HttpAnswer | RefundDecision['outcome']> {
  const by = subjectOf(identityOf(call))
  const request = { ...place, payment, request: reference ?? call.requestId, amount, reason, by }
  const { outcome, refund: begun } = await beginRefund(call.cluster, request)
  if (begun === undefined) return outcome
  if (begun.amount !== amount)
    return problemAnswer(reference === undefined ? 'duplicate_request_differs' : 'reference_used')
  // If Stripe does not respond, the refund stays pending, and reconciliation sends it.
  await link.forRequest(() => followRefund(link, begun)).catch(() => undefined)
  const refund = (await beginRefund(call.cluster, request)).refund ?? begun
  if (refund.status === 'failed')
    return problemAnswer('card_refused', {
      detail: `Stripe refused the refund: ${refund.reason ?? 'no reason given'}`,
    })
  const invoice = await readChanged(call, invoiceId)
  return jsonAnswer(201, {
    ...invoice,
    payment: describeRefund(invoice, refund),
  } satisfies PaymentRecordedBody)
}

/** The refund's record is on whichever invoices held the money. */
function describeRefund(
  { payments }: InvoiceBody,
  { amount, atMs: at, id, status }: ProviderRefund,
): PaymentBody {
  const whole = { kind: 'refund', amount, method: 'card', at, provider: 'stripe' } as const
  return (
    payments.findLast(
      (one) => one.kind === 'refund' && one.provider === 'stripe' && one.amount === amount && one.at === at,
    ) ?? { ...whole, id, status: status === 'succeeded' ? status : 'pending' }
  )
}
