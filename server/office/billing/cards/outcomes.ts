/**
 * Writes what Stripe knows about a payment or a Checkout page into the books.
 *
 * Webhooks, reconciliation and requests all end here. Every function can be called any number of times and in any order.
 */

import type {
  CardDispute,
  CardPayment,
  CardRefund,
  CardReturn,
  CheckoutPage,
  Metadata,
} from '../../../../lib/stripe/objects.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { InvoicePosition } from '../../../../protocol/office/billing/position-terms.ts'
import { type InvoiceView, reads } from '../../../../state-cluster/index.ts'
import { newRequestId } from '../../../engine/http/derived-ids.ts'
import { findUncoveredSetOff } from '../customers/origins.ts'
import { planRecall } from '../customers/transfer.ts'
import {
  type Purpose,
  readPurpose,
  readUndecided,
  recordAttempt,
  recordDispute,
  recordProviderPayment,
  recordProviderRefund,
} from '../provider-payments.ts'
import { readInvoicePosition } from '../read-position.ts'
import type { StripeLink } from './stripe-link.ts'

/** Marks what this deployment creates, because several may share one Stripe account. */
export const mark = ({ parts }: StripeLink, metadata: Metadata): Metadata => ({
  ...metadata,
  deployment: parts.mailLinks.deploymentMark,
})

export async function readInvoice(
  { cluster }: StripeLink,
  { bookId, invoiceId }: Pick<Purpose, 'bookId' | 'invoiceId'>,
): Promise<(InvoiceView & { readonly position: InvoicePosition }) | undefined> {
  const view = invoiceId === undefined ? undefined : await cluster.read(reads.invoice, { bookId, invoiceId })
  return view && { ...view, position: readInvoicePosition(view) }
}

/** Returns what a payment was for, or `undefined` if it is not this deployment's. */
export async function findPurpose(link: StripeLink, metadata: Metadata): Promise<Purpose | undefined> {
  const { cluster, parts } = link
  const purpose = readPurpose(metadata)
  const { deployment } = metadata
  if (purpose === undefined || deployment === parts.mailLinks.deploymentMark) return purpose
  // Our own mark changes with the signing key.
  if (deployment !== undefined)
    return (await readInvoice(link, purpose))?.bidderId === purpose.payerId ? purpose : undefined
  // The payments service sets no mark. A restore may have forgotten the sale or the buyer.
  const known =
    (await cluster.read(reads.billingBook, { bookId: purpose.bookId })).book ??
    (await cluster.read(reads.person, { buyerId: purpose.payerId }))
  return known && purpose
}

/** Records a payment's outcome. `withReturns` also reads its refunds and disputes. */
export async function recordPayment(
  link: StripeLink,
  payment: CardPayment,
  withReturns = false,
): Promise<{ readonly isNew: boolean }> {
  const { amount, currency, id: reference, livemode, metadata, status } = payment
  const purpose = await findPurpose(link, metadata)
  if (purpose === undefined) return { isNew: false }
  if (status !== 'succeeded') {
    await recordUnpaid(link, purpose, payment)
    return { isNew: false }
  }
  const report = { ...purpose, provider: 'stripe', reference, amount, currency, livemode } as const
  const { isNew } = await recordProviderPayment(link.cluster, report)
  if (isNew) link.parts.metrics.cardPayments.add(1)
  if (withReturns) {
    await recordReturns(link, purpose.bookId, reference)
    await recallSetOffs(link, purpose.payerId)
  }
  return { isNew }
}

/** A lost dispute, or a refund in Stripe's dashboard, can take money that a set-off has used in another sale. */
export async function recallSetOffs({ cluster, parts }: StripeLink, payerId: SubjectId): Promise<void> {
  if (await findUncoveredSetOff(cluster, payerId))
    await parts.transfers.run(newRequestId(), planRecall(payerId, 'stripe' as SubjectId))
}

async function recordUnpaid(link: StripeLink, { attemptId, bookId }: Purpose, payment: CardPayment) {
  if (attemptId === undefined) return
  if (payment.status === 'pending' || payment.metadata['via'] !== 'checkout')
    return await recordStatus(link, attemptId, payment)
  // The buyer can try another card for as long as the page is open.
  const { pageId } =
    (await readUndecided(link.cluster, bookId)).attempts.find(({ id }) => id === attemptId) ?? {}
  if (pageId !== undefined) await recordPage(link, await (await link.connect()).readPage(pageId))
}

function recordStatus(
  link: StripeLink,
  attemptId: string,
  { id, reason, status }: CardPayment,
): Promise<void> {
  const outcome = status === 'failed' ? 'declined' : status === 'needs_buyer' ? status : 'pending'
  return recordAttempt(link.cluster, { attemptId, status: outcome, reference: id, reason: reason?.message })
}

/** Records the outcome of a page for a payment. An open page has none yet. */
export async function recordPage(link: StripeLink, page: CheckoutPage): Promise<void> {
  const { attemptId } = (page.status === 'open' ? undefined : await findPurpose(link, page.metadata)) ?? {}
  if (attemptId === undefined) return
  const payment =
    page.paymentId === undefined ? undefined : await (await link.connect()).readPayment(page.paymentId)
  if (payment?.status === 'succeeded') await recordPayment(link, payment)
  else if (page.status === 'expired' && payment?.status !== 'pending')
    await recordAttempt(link.cluster, { attemptId, status: 'cancelled' })
  else if (payment !== undefined)
    // On a finished page, a payment that waits for the buyer, such as a voucher, can still succeed.
    await recordStatus(
      link,
      attemptId,
      payment.status === 'failed' ? payment : { ...payment, status: 'pending' },
    )
}

async function recordRefund(link: StripeLink, bookId: string, payment: string, refund: CardRefund) {
  const { amount, id: reference, metadata, reason, status } = refund
  const report = { bookId, payment, reference, amount, status, reason: reason?.message }
  await recordProviderRefund(link.cluster, { ...report, refundId: metadata['refund_id'] })
}

export async function recordReturns(link: StripeLink, bookId: string, payment: string): Promise<void> {
  const stripe = await link.connect()
  const refunds: CardRefund[] = []
  for await (const refund of stripe.listRefunds(payment)) refunds.unshift(refund)
  for (const refund of refunds) await recordRefund(link, bookId, payment, refund)
  for await (const dispute of stripe.listDisputes(payment))
    await recordCardDispute(link, bookId, payment, dispute)
}

async function recordCardDispute(link: StripeLink, bookId: string, payment: string, dispute: CardDispute) {
  const { amount, dueAtMs, id: reference, reason, status } = dispute
  const report = { bookId, payment, reference, amount, status, dueAtMs, reason: reason?.message }
  await recordDispute(link.cluster, report)
}

/** Records the account's refunds and disputes since a time, oldest first. This finds those whose events have expired. */
export async function recordAllReturns(link: StripeLink, sinceMs: number): Promise<void> {
  const found: CardReturn[] = []
  for await (const one of (await link.connect()).listReturns(sinceMs))
    if ('book_id' in one.payment.metadata) found.push(one)
  for (const one of found.reverse()) {
    const { payment } = one
    const purpose = await findPurpose(link, payment.metadata)
    if (purpose === undefined) continue
    const { bookId, payerId } = purpose
    await recordPayment(link, payment)
    if ('refund' in one) await recordRefund(link, bookId, payment.id, one.refund)
    else await recordCardDispute(link, bookId, payment.id, one.dispute)
    await recallSetOffs(link, payerId)
  }
}
