/**
 * Gives back the money of an order that will not be delivered, or whose purchase was voided.
 *
 * The provider refunds only what it took for this order. Staff refund anything else from the invoice, and the order is parked
 * until they have. Source: docs/internals/spec.md AFTER25.
 */

import type { KeptPayment, PurchaseState, RefundOutcome } from '../books/books.ts'
import { hasHeard, parkForBooks, unknown, waitFor } from '../books/replies.ts'
import type { Reply } from '../kit/party.ts'
import type { PaymentProvider } from './provider.ts'
import { findProviderName, reportPayment, voidUndelivered } from './reports.ts'
import { parkIfHandedOver, type Task } from './task.ts'

/** Nothing is left for this order to refund. */
const settled: Reply = {
  answer: 'done',
  facts: { isRefundInBooks: true, isMoneyKept: true, settledOn: 'invoice' },
}

const keptForNextOrder: Reply = {
  answer: 'done',
  facts: { isRefundInBooks: true, isMoneyKept: true, settledOn: 'next_order' },
}

export async function refundPayment(task: Task): Promise<Reply> {
  const { books, order, orderId, provider, request } = task
  const { facts } = request
  if (order.commandId !== undefined) return waitFor('refund')
  let standing = await books.readStanding({ orderId, order })
  if (standing.status === 'later') return waitFor('books')
  if (standing.status === 'off') {
    if (provider === undefined) return waitFor('refund')
    return describe(await provider.refund(request, { amount: facts.paidAmount ?? order.total }))
  }
  let payment = await reportPayment(task, { orderId, facts }, standing)
  const hindrance = standing.status === 'missing' ? undefined : findHindrance(task, standing, payment)
  if (hindrance !== undefined) return hindrance
  if (await voidUndelivered(books, order, standing)) {
    standing = await books.readStanding({ orderId, order })
    if (payment !== undefined) payment = await reportPayment(task, { orderId, facts }, standing)
  }
  if (payment !== undefined && provider?.name === findProviderName(orderId, facts))
    return await refundOwn(task, provider, payment)
  const isDue = 'purchaseId' in standing ? standing.isRefundDue === true : (payment?.spare ?? 0) > 0
  if (!isDue) return settled
  return provider === undefined && (payment?.net ?? 0) > 0 ? waitFor('refund') : parkForStaff()
}

/** No money goes back by itself while the buyer has the lot, or will get it under a later order. */
function findHindrance(
  task: Task,
  standing: PurchaseState,
  payment: KeptPayment | undefined,
): Reply | undefined {
  const hasBegun = payment?.returns.some(({ status }) => status === 'requested' || status === 'pending')
  if (standing.isSuperseded && !hasBegun) return settled
  if (standing.status === 'void') return parkIfHandedOver(task, standing)
  if (standing.isSentAgain) return keptForNextOrder
  // A warehouse or a carrier fails an order whose lot has gone from the desk. The sale stands.
  return standing.isHandedOver ? waitFor('clearance') : undefined
}

const parkForStaff = (): Reply =>
  parkForBooks(
    'the buyer has paid, and staff must refund the money from the invoice or under payment problems',
  )

async function refundOwn(task: Task, provider: PaymentProvider, payment: KeptPayment): Promise<Reply> {
  const { books, orderId, request } = task
  const { refundsFailed = 0 } = request.facts
  const begin = (amount: number | undefined) =>
    books.beginRefund({ paymentId: payment.id, request: `${orderId}/${refundsFailed}`, amount })
  // Staff have dealt with a delivered lot, and may have settled part of it. Otherwise the whole payment goes back.
  const hadLot = hasHeard(request, 'OrderRecalled') || request.facts.parkedFor?.includes('collected')
  const isWhole = !hadLot && payment.net > 0
  let decision = isWhole ? await begin(payment.net) : undefined
  if (decision?.refund === undefined) {
    // A generic provider has never been asked for part of a payment.
    if (provider.cards === undefined && payment.spare > 0 && payment.spare < payment.net)
      return parkForStaff()
    decision = await begin(undefined)
  }
  const { outcome, refund } = decision
  if (refund === undefined) return outcome === 'nothing' ? settled : parkForStaff()
  if (refund.status === 'succeeded') return { answer: 'done', facts: { isRefundInBooks: true } }
  const result =
    refund.status === 'failed'
      ? ({ status: 'failed', amount: refund.amount } as const)
      : await provider.refund(request, refund)
  if (result === undefined) return unknown
  await books.recordRefund({ ...result, paymentId: payment.id, refundId: refund.id })
  const reply = describe(result)
  if (reply.answer === 'done') return { ...reply, facts: { ...reply.facts, isRefundInBooks: true } }
  if (reply.answer !== 'refused') return reply
  const facts = { waitsFor: 'retry', refundsFailed: refundsFailed + 1 } as const
  return { answer: 'parked', reason: `refused in state refunding: ${reply.reason}`, facts }
}

function describe(outcome: RefundOutcome | undefined): Reply {
  if (outcome === undefined) return unknown
  const { reason = 'no reason given', reference, status } = outcome
  if (status === 'pending') return waitFor('bank')
  return status === 'failed'
    ? { answer: 'refused', reason }
    : { answer: 'done', facts: reference ? { refundId: reference } : {} }
}
