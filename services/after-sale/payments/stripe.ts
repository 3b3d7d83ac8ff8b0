/**
 * Takes and refunds the payments of orders through Stripe.
 *
 * Without a card saved for the paddle, the buyer is the customer with that `metadata[buyer_id]`, and pays with the default card.
 * Retries and restores follow the same routines as in a server (lib/stripe/recovery.ts and restore-search.ts).
 * Source: docs/guides/integrate.md; docs/internals/spec.md AFTER20.
 */
import { type Clock, systemClock } from '../../../lib/runtime/clock.ts'
import type { StripeAdapter } from '../../../lib/stripe/adapter.ts'
import { StripeCallError } from '../../../lib/stripe/errors.ts'
import type { CardPayment, CardRefund } from '../../../lib/stripe/objects.ts'
import { findCharge, type RefundResult, RefundSender, sendCharge } from '../../../lib/stripe/recovery.ts'
import { type PaymentRecorder, RestoreSearch } from '../../../lib/stripe/restore-search.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import type { OrderAccounting, RefundOutcome } from '../books/books.ts'
import { CallError } from '../kit/http-client.ts'
import type { Order } from '../schema/events.ts'
import type { ChargeOutcome, PaymentProvider } from './provider.ts'

const statuses = {
  succeeded: 'paid',
  pending: 'pending',
  needs_buyer: 'needs_buyer',
  failed: 'declined',
} as const

function describeCharge({ amount, id, livemode, reason, status }: CardPayment): ChargeOutcome {
  return { status: statuses[status], reference: id, amount, livemode, reason: reason?.message }
}

function describeRefund({
  amount,
  id,
  reason,
  status,
}: RefundResult & { readonly amount: number }): RefundOutcome {
  return { status, amount, reference: id, reason: reason?.message }
}

function reportTo(books: OrderAccounting, stripe: StripeAdapter): PaymentRecorder {
  const describe = ({ amount, currency, id: reference, livemode, metadata }: CardPayment) => ({
    reference,
    amount,
    currency,
    metadata,
    livemode,
  })
  return {
    recordPayment: (payment) => books.recordListed({ ...describe(payment), refunds: [] }),
    async recordReturns(payment) {
      const refunds: RefundOutcome[] = []
      const disputes = []
      for await (const refund of stripe.listRefunds(payment.id)) refunds.unshift(describeRefund(refund))
      for await (const { amount, dueAtMs, id, reason, status } of stripe.listDisputes(payment.id))
        disputes.push({ amount, dueAtMs, reference: id, reason: reason?.message, status })
      await books.recordListed({ ...describe(payment), refunds, disputes })
    },
  }
}

export function stripeProvider(stripe: StripeAdapter, clock: Clock = systemClock): PaymentProvider {
  const refunds = new RefundSender(() => clock.monotonicMs())
  let restored: { readonly timeline: string; readonly search: RestoreSearch } | undefined

  return {
    name: 'stripe',
    cards: {
      async findCard({ buyerId }, saved) {
        if (saved !== undefined && (saved.livemode ?? stripe.isLive) === stripe.isLive) return saved
        const [customer, other] = await stripe.findCustomers(buyerId)
        if (customer?.cardId === undefined || other !== undefined) return undefined
        return { customerId: customer.id, cardId: customer.cardId }
      },
      async findCharge({ facts, orderId }, attempt) {
        const { buyerId, soldAtMs } = facts.order as Order
        const [customer, other] = attempt === undefined ? await stripe.findCustomers(buyerId) : []
        const isWanted = ({ metadata }: CardPayment): boolean =>
          metadata['order_id'] === orderId && metadata['attempt_id'] === attempt?.id
        // A deleted customer may have paid, so all payments are listed unless there is exactly one customer.
        const customerId = other === undefined ? customer?.id : undefined
        const payment = await findCharge(stripe, attempt ?? { atMs: soldAtMs }, isWanted, customerId)
        return payment && describeCharge(payment)
      },
      async readAmount(reference) {
        try {
          return (await stripe.readPayment(reference)).amount
        } catch (error) {
          if (error instanceof StripeCallError && !error.retryable) return undefined
          throw error
        }
      },
      searchAfterRestore({ auctionId, buyerId: payerId }, timeline, books) {
        if (restored?.timeline !== timeline)
          restored = { timeline, search: new RestoreSearch(stripe, reportTo(books, stripe), clock.nowMs()) }
        const { number = '=', saleId: bookId = auctionId } = lotOfId(auctionId as AuctionId) ?? {}
        return restored.search.clear({ bookId, payerId, lots: [number] })
      },
    },
    async charge({ facts, key: orderKey, orderId }, { amount, card, key = orderKey, metadata }) {
      if (card === undefined) return { status: 'no_card', reason: 'the buyer has no payment method' }
      const { auctionId, currency } = facts.order as Order
      const about = { description: `Lot ${auctionId}`, metadata: { ...metadata, order_id: orderId } }
      const result = await sendCharge(stripe, { ...card, ...about, amount, currency, key })
      if (result.status === 'created') return describeCharge(result.payment)
      return { status: result.status === 'in_doubt' ? 'in_doubt' : 'declined', reason: result.reason }
    },
    async refund({ facts, key: orderKey, orderId }, { amount, key = orderKey, metadata }) {
      const { order, paymentId, paymentMode } = facts
      if (order === undefined || paymentId === undefined) throw new CallError('the order has no payment')
      // A live key cannot reach a test payment, and there is no money to return.
      if (paymentMode === 'test' && stripe.isLive) return { status: 'succeeded', amount }
      const refundId = metadata?.['refund_id']
      const isWanted = (one: CardRefund): boolean =>
        refundId === undefined ? one.metadata['order_id'] === orderId : one.metadata['refund_id'] === refundId
      // Without a record in the books, the whole payment goes back.
      const part = refundId === undefined ? {} : { part: { amount, currency: order.currency } }
      const request = { paymentId, key, metadata: metadata ?? { order_id: orderId }, ...part }
      return describeRefund({ amount, ...(await refunds.send(stripe, request, isWanted)) })
    },
  }
}
