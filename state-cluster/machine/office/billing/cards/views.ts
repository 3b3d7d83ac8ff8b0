/** Builds the views of attempts, provider payments and the standing of a purchase, and what they add to an invoice. */

import { compact } from '../../../core/compact.ts'
import { type Book, isLive, type Purchase } from '../book.ts'
import { findLegOfRecord } from '../customers/legs.ts'
import type { PaymentRecorded } from '../invoices/events.ts'
import { fundsOf, listFunds, type Origin } from '../invoices/funds.ts'
import { type Invoice, invoicesOf } from '../invoices/invoice.ts'
import { findWhoPaid } from '../invoices/paid-by.ts'
import { findInvoicePosition } from '../invoices/position.ts'
import type { FundView, InvoiceView, PaymentView } from '../invoices/view.ts'
import { coverOf, dueFor, findParking, invoiceOf, isPrepaid, lotOf, purchasesOn, spareOf } from './cover.ts'
import type { AttemptRecorded } from './events.ts'
import { packLots } from './lots.ts'
import { type Attempt, cardsOf, hasLeft, movesNoMoney, type Payment, type Return } from './records.ts'
import type { AttemptView, ProviderPaymentView, PurchaseStanding, ReturnView } from './view.ts'
import {
  findProviderPayment,
  isFromStripe,
  listHeldPayments,
  listHolders,
  measureRefundable,
} from './whereabouts.ts'

type Target = Pick<AttemptRecorded, 'invoiceId' | 'purchaseId'>
type About = Pick<AttemptView, 'id' | 'bookId' | 'payerId' | 'provider' | 'amount' | 'currency' | 'reference'>

export function viewAbout(event: About & Target, atMs: number) {
  const { amount, bookId, currency, id, invoiceId, payerId, provider, purchaseId, reference } = event
  return compact({ id, bookId, payerId, provider, amount, currency, invoiceId, purchaseId, reference, atMs })
}

/** The invoice that an attempt is for, or that its purchase is on by now. */
export function invoiceFor(book: Book, { invoiceId, purchaseId }: Target): Invoice | undefined {
  return purchaseId === undefined ? invoicesOf(book).byId.get(invoiceId ?? '') : invoiceOf(book, purchaseId)
}

/** The purchases that an attempt is for. Void ones are included, so that the result never changes. */
export function purchasesFor(book: Book, target: Target): Purchase[] {
  const purchase = book.purchase(target.purchaseId ?? '')
  const invoice = invoiceFor(book, target)
  return purchase ? [purchase] : invoice ? purchasesOn(book, invoice) : []
}

export function packLotsFor(book: Book, target: Target): string {
  return packLots(
    book.id,
    purchasesFor(book, target).map(({ auctionId }) => auctionId),
  )
}

export const viewAttempt = (book: Book, attempt: Attempt): AttemptView =>
  viewAttemptWithLots(attempt, packLotsFor(book, attempt.last))

/** For a read about one lot. An attempt for its invoice names no lots there, because listing them costs the whole invoice. */
export const viewAttemptOfLot = (book: Book, attempt: Attempt): AttemptView =>
  attempt.last.purchaseId === undefined ? viewAttemptWithLots(attempt, '') : viewAttempt(book, attempt)

function viewAttemptWithLots({ begunAtMs, last }: Attempt, lots: string): AttemptView {
  const { atMs: changedAtMs, kind, pageId, payByMs, reason, status } = last
  return {
    ...viewAbout(last, begunAtMs),
    ...compact({ kind, status, lots, changedAtMs, pageId, reason, payByMs }),
    ...compact({ isWholeBill: last.isWholeBill, isPart: last.isPart }),
    ...(kind === 'checkout' && compact({ paidBy: last.by })),
  }
}

export function viewReturn({ begunAtMs, last, payment }: Return): ReturnView {
  const { kind, livemode, paymentId, reason, status } = last
  const paymentReference = payment.recorded.reference ?? ''
  return {
    ...viewAbout(last, begunAtMs),
    ...compact({ kind, status, paymentId, paymentReference, reason, livemode }),
  }
}

export function viewProviderPayment(book: Book, payment: Payment): ProviderPaymentView {
  const { invoiceId, isUnmatched, net, recorded, returns } = payment
  return {
    ...viewAbout(recorded, recorded.atMs),
    ...compact({ invoiceId, isUnmatched, net: Math.max(0, net), spare: spareOf(book, payment) }),
    returns: returns.map(viewReturn),
  }
}

export function viewStanding(book: Book, purchase: Purchase): PurchaseStanding {
  const { hasConsent, id, payerId } = purchase
  const { attempts = [], payments = [] } = cardsOf(book).byPayer.get(payerId) ?? {}
  const { id: invoiceId, writtenOff = 0 } = invoiceOf(book, id) ?? {}
  // An after-sale order must not deliver a lot that nobody paid for, or that is gone.
  const isHeldBack = (writtenOff > 0 && !isPrepaid(book, purchase)) || invoicesOf(book).lost.has(id)
  const due = isLive(purchase) ? dueFor(book, purchase) : 0
  const unpaid = findParking(book, [purchase]) === undefined ? 'due' : 'parked'
  const isFor = (target: Target): boolean =>
    target.purchaseId === undefined
      ? invoiceId !== undefined && target.invoiceId === invoiceId
      : target.purchaseId === id
  const attempt = attempts.findLast(({ last }) => isFor(last))
  return compact({
    status: !isLive(purchase) ? 'void' : isHeldBack ? 'parked' : due === 0 ? 'paid' : unpaid,
    due,
    hasConsent,
    invoiceId,
    attempt: attempt && viewAttempt(book, attempt),
    payments: payments
      .filter(
        (one) =>
          one.lots.has(lotOf(purchase)) || listHolders(book, one).some(([holder]) => holder.id === invoiceId),
      )
      .map((one) => viewProviderPayment(book, one)),
  })
}

/** Whether an attempt still says why its invoice or purchase is unpaid. */
export function isStillOwed(book: Book, target: Target): boolean {
  const purchase = book.purchase(target.purchaseId ?? '')
  if (purchase === undefined) return (invoiceFor(book, target)?.balance ?? 0) > 0
  return isLive(purchase) && dueFor(book, purchase) > 0
}

/** The latest attempt for each invoice and purchase. A Checkout page that nobody has paid on says nothing about the card. */
export function latestAttempts(attempts: readonly Attempt[]): Attempt[] {
  const latest = new Map<string | undefined, Attempt>()
  for (const attempt of attempts) {
    const { invoiceId, kind, purchaseId, status } = attempt.last
    if (kind === 'charge' || !['begun', 'open', 'cancelled'].includes(status))
      latest.set(purchaseId ?? invoiceId, attempt)
  }
  return [...latest.values()].filter(({ last }) => last.status !== 'succeeded' && last.status !== 'cancelled')
}

export function cardStatusOf({ status }: AttemptRecorded): NonNullable<InvoiceView['card']>['status'] {
  const isRefusal =
    status === 'declined' || status === 'needs_buyer' || status === 'no_card' || status === 'no_consent'
  return isRefusal ? status : 'pending'
}

/** The payment that made an invoice's refund due, if a provider took more than the invoice now asks for. */
export function findOverpayment(book: Book, invoice: Invoice) {
  const { balance, id, issued } = invoice
  const payment = (book.isTraced ? listHeldPayments(book, id) : cardsOf(book).byInvoice.get(id))?.at(-1)
  if (payment === undefined || balance >= 0) return undefined
  const spare = coverOf(book, issued.payerId).spare.get(id) ?? 0
  // A lot whose charges are unknown has no place in the position yet, but keeps the money that was paid for it.
  const amount = book.hasPositions ? Math.min(spare, findInvoicePosition(book, invoice).toRefund) : spare
  return amount > 0 ? { payment, amount } : undefined
}

export function viewCardsOn(
  book: Book,
  invoice: Invoice,
): Pick<InvoiceView, 'card' | 'disputes' | 'overpaid'> {
  if (!book.hasProviderEvents) return {}
  const { byPayer } = cardsOf(book)
  const isPayingWriteOff = ({ status }: AttemptRecorded): boolean =>
    status === 'pending' && invoice.writtenOff > 0
  const last = latestAttempts(byPayer.get(invoice.issued.payerId)?.attempts ?? []).findLast(
    ({ last }) => invoiceFor(book, last) === invoice && (isStillOwed(book, last) || isPayingWriteOff(last)),
  )?.last
  const disputes = listFunds(book, invoice.id)
    .flatMap(({ origin }) => findProviderPayment(book, origin) ?? [])
    .flatMap(({ returns }) => returns)
    .flatMap(({ begunAtMs: at, last: { amount, dueAtMs: dueBy, id, reason, reference, status } }) =>
      status === 'open' || status === 'won' || status === 'lost'
        ? [compact({ id, amount, status, reference, reason, dueBy, at })]
        : [],
    )
  return compact({
    card: last && compact({ status: cardStatusOf(last), reason: last.reason, payBy: last.payByMs }),
    disputes: disputes.length === 0 ? undefined : disputes,
    overpaid: findOverpayment(book, invoice)?.amount,
  })
}

/** What a provider adds to a payment or a refund on an invoice. */
export function viewSource(book: Book, { id, kind, method, source }: PaymentRecorded): Partial<PaymentView> {
  if (kind === 'refund' && method === 'card' && source === undefined)
    return fundsOf(book)
      .parts.get(id)
      ?.some(([origin]) => isFromStripe(book, origin))
      ? { unsent: true }
      : {}
  const { payments, returns } = cardsOf(book)
  const returned = returns.get(source ?? '')
  const recorded = (returned?.payment ?? payments.get(id))?.recorded
  if (recorded === undefined) return {}
  const { livemode, provider } = recorded
  const simulated = movesNoMoney(recorded) ? true : undefined
  if (returned === undefined || kind === 'payment')
    return compact({ provider, simulated, livemode, status: 'succeeded' })
  const { reference, status: last } = returned.last
  const status =
    last === 'requested' || last === 'pending' ? 'pending' : hasLeft(last) ? 'succeeded' : 'failed'
  const chargeback = returned.last.kind === 'dispute' ? true : undefined
  return compact({ provider, simulated, livemode, status, reference, chargeback })
}

export function viewOrigin(book: Book, origin: Origin): Omit<FundView, 'amount' | 'returned'> {
  const { atMs, id: paymentId, method, received, reference } = origin.first
  const payment = findProviderPayment(book, origin)
  return compact({
    paymentId,
    method,
    at: payment?.recorded.atMs ?? received?.atMs ?? atMs,
    reference,
    transferId: findLegOfRecord(book, paymentId)?.transferId,
    provider: payment?.recorded.provider,
    simulated: payment && movesNoMoney(payment.recorded) ? true : undefined,
    livemode: payment?.recorded.livemode,
    refundable: payment && measureRefundable(book, payment),
  })
}

/** A provider returns nothing of a payment that is disputed. */
function suggestRefund(book: Book, invoice: Invoice, origin: Origin): Pick<FundView, 'suggestedRefund'> {
  const payment = invoice.balance < 0 ? findProviderPayment(book, origin) : undefined
  if (payment === undefined || payment.returns.some(({ last }) => last.status === 'open')) return {}
  const suggestedRefund = Math.min(
    findInvoicePosition(book, invoice).toRefund,
    measureRefundable(book, payment),
  )
  return suggestedRefund > 0 ? { suggestedRefund } : {}
}

const isUndoneSimulation = (payment: Payment | undefined): boolean =>
  payment?.isUndone === true && payment.recorded.provider === 'simulated'

/** A provider's payment stays listed after its money has moved on, because it can still be refunded from here. */
export const viewFunds = (book: Book, invoice: Invoice): FundView[] =>
  listFunds(book, invoice.id)
    .filter(
      ({ held, origin, returned }) => held !== 0 || returned !== 0 || origin.providerPaymentId !== undefined,
    )
    .filter(({ held, origin }) => held !== 0 || !isUndoneSimulation(findProviderPayment(book, origin)))
    .map(({ held, origin, returned }) => ({
      ...viewOrigin(book, origin),
      amount: held,
      returned,
      ...suggestRefund(book, invoice, origin),
      ...(findWhoPaid(origin) !== invoice.issued.payerId && { paidBy: findWhoPaid(origin) }),
    }))
