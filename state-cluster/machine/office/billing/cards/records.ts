/**
 * A book's attempts, provider payments, refunds and disputes, folded from its events.
 *
 * A provider payment is held until it is put on one invoice, whole. While it is held it is a prepayment for its lots, or unmatched.
 * Source: docs/internals/spec.md CARD1 to CARD9.
 */
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { Amount } from '../../../../../protocol/money.ts'
import type { BookEvent } from '../../../core/domain.ts'
import type { Book, BookPart } from '../book.ts'
import type { PaymentRecorded } from '../invoices/events.ts'
import type { AttemptRecorded, ProblemResolved, ProviderPaymentRecorded, ReturnRecorded } from './events.ts'
import { unpackLots } from './lots.ts'

export interface Attempt {
  readonly begunAtMs: number
  last: AttemptRecorded
}

export interface Payment {
  /** Its `payerId` changes when the payment follows its lot to another account. */
  recorded: ProviderPaymentRecorded
  readonly lots: ReadonlySet<string>
  readonly returns: Return[]
  /** The amount less refunds and lost disputes. */
  net: number
  /** The invoice that it is on. */
  invoiceId: string | undefined
  isUnmatched: boolean
  /** Staff marked it on an order, and it has bounced or was a mistake. */
  isUndone?: true
}

/** A refund or a dispute. */
export interface Return {
  readonly payment: Payment
  readonly begunAtMs: number
  last: ReturnRecorded
  /** An invoice counts it as a refund. */
  isOnInvoice: boolean
  /** Staff have said whether the debt that it opened is owed (waiting.ts). */
  isDecided: boolean
}

export interface Payer {
  readonly attempts: Attempt[]
  readonly payments: Payment[]
}

/** The provider may have taken the money, or may still take it. */
export const isUndecided = ({ last: { status } }: Attempt): boolean =>
  status === 'begun' || status === 'open' || status === 'pending'

/** Whether the money has left. A refund counts from its request, so that nobody refunds it twice. */
export const hasLeft = (status: ReturnRecorded['status']): boolean =>
  status !== 'failed' && status !== 'open' && status !== 'won'

/** Whether a payment, or its refund, was simulated or made in Stripe's test mode. */
export const movesNoMoney = ({ livemode, provider }: ProviderPaymentRecorded | ReturnRecorded): boolean =>
  provider === 'simulated' || livemode === false

export const heldOf = ({ invoiceId, net }: Payment): Amount =>
  invoiceId === undefined ? Math.max(0, net) : 0

export class CardRecords {
  readonly attempts = new Map<string, Attempt>()
  /** By their own id, and by the id of their record on an invoice. */
  readonly payments = new Map<string, Payment>()
  readonly returns = new Map<string, Return>()
  readonly byReference = new Map<string, Payment[]>()
  readonly byPayer = new Map<SubjectId, Payer>()
  readonly byInvoice = new Map<string, Payment[]>()
  readonly unmatched = new Set<Payment>()
  readonly openDisputes = new Set<Return>()
  /** The latest dismissal of each problem. */
  readonly dismissals = new Map<string, ProblemResolved>()
  /** The events with which money arrived or left, in order. */
  readonly movements: (ProviderPaymentRecorded | ReturnRecorded)[] = []
  hasOutsideRefunds = false

  fold(event: BookEvent): void {
    if (event.type === 'attempt_recorded') this.addAttempt(event)
    else if (event.type === 'provider_payment_recorded') this.addPayment(event)
    else if (event.type === 'prepayment_moved') this.move(event.paymentId, event.payerId)
    else if (event.type === 'payment_undone') this.undo(event.paymentId, event.amount)
    else if (event.type === 'return_recorded') {
      // News of an open dispute needs another look.
      if (event.status === 'open') this.dismissals.delete(event.id)
      this.addReturn(event)
    } else if (event.type === 'payment_recorded' && event.source !== undefined)
      this.place(event, event.source)
    else if (event.type === 'problem_resolved') {
      if (event.action === 'dismiss') this.dismissals.set(event.id, event)
      const payment = this.payments.get(event.id)
      if (payment !== undefined && event.action === 'apply') this.match(payment)
      const returned = this.returns.get(event.id)
      if (returned !== undefined) returned.isDecided = true
    }
  }

  private open(payerId: SubjectId): Payer {
    return this.byPayer.getOrInsertComputed(payerId, () => ({ attempts: [], payments: [] }))
  }

  private addAttempt(last: AttemptRecorded): void {
    const known = this.attempts.get(last.id)
    const attempt = known ?? { begunAtMs: last.atMs, last }
    attempt.last = last
    if (known !== undefined) return
    this.attempts.set(last.id, attempt)
    this.open(last.payerId).attempts.push(attempt)
  }

  private addPayment(recorded: ProviderPaymentRecorded): void {
    const { adopts, amount: net, id, invoiceId, isUnmatched, payerId, reference = '' } = recorded
    const lots = new Set(unpackLots(recorded.lots))
    const payment: Payment = { recorded, lots, returns: [], net, invoiceId: undefined, isUnmatched }
    this.payments.set(id, payment)
    this.byReference.set(reference, [...(this.byReference.get(reference) ?? []), payment])
    this.open(payerId).payments.push(payment)
    if (isUnmatched) this.unmatched.add(payment)
    if (adopts === undefined) this.movements.push(recorded)
    else this.putOn(payment, invoiceId as string, adopts)
  }

  private move(paymentId: string, payerId: SubjectId): void {
    const payment = this.payments.get(paymentId) as Payment
    const { payments } = this.open(payment.recorded.payerId)
    payments.splice(payments.indexOf(payment), 1)
    payment.recorded = { ...payment.recorded, payerId }
    this.open(payerId).payments.push(payment)
  }

  private undo(recordId: string, amount: Amount): void {
    const payment = this.payments.get(recordId)
    if (payment === undefined) return
    payment.net -= amount
    payment.isUndone = true
  }

  private addReturn(last: ReturnRecorded): void {
    const payment = this.payments.get(last.paymentId) as Payment
    const known = this.returns.get(last.id)
    const returned = known ?? { payment, begunAtMs: last.atMs, last, isOnInvoice: false, isDecided: false }
    if (known === undefined) payment.returns.push(returned)
    if (returned.last.status !== last.status) this.dismissals.delete(last.id)
    returned.last = last
    this.returns.set(last.id, returned)
    if (last.status === 'open') this.openDisputes.add(returned)
    else this.openDisputes.delete(returned)
    this.hasOutsideRefunds ||= last.isOutside === true
    payment.net -= last.moved
    if (last.moved !== 0) this.movements.push(last)
  }

  private place({ id, invoiceId, kind }: PaymentRecorded, source: string): void {
    const returned = this.returns.get(source)
    if (returned === undefined) this.putOn(this.payments.get(source) as Payment, invoiceId, id)
    else returned.isOnInvoice = kind === 'refund'
  }

  private putOn(payment: Payment, invoiceId: string, recordId: string): void {
    payment.invoiceId = invoiceId
    this.payments.set(recordId, payment)
    if (this.byInvoice.get(invoiceId)?.push(payment) === undefined) this.byInvoice.set(invoiceId, [payment])
    this.match(payment)
  }

  private match(payment: Payment): void {
    payment.isUnmatched = false
    this.unmatched.delete(payment)
  }
}

const part: BookPart<CardRecords> = {
  create: () => new CardRecords(),
  fold: (records, event) => records.fold(event),
}
const none = new CardRecords()

/**
 * Returns a book's card records. Call it again after writing to the book. Books without provider payments
 * share one empty value.
 */
export const cardsOf = (book: Book): CardRecords => (book.hasProviderEvents ? book.part(part) : none)
