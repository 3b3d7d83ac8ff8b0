/**
 * Traces the money on each invoice to the payment with which it came into the book.
 *
 * It is folded from events that every release wrote, so older books are traced too. Money that moves as credit takes its origin
 * with it, the latest payment first.
 *
 * Invariant: the funds of an invoice add up to what it holds. Source: docs/internals/spec.md INVOICE18.
 */

import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { BookEvent } from '../../../core/domain.ts'
import type { Book, BookPart } from '../book.ts'
import type { PaymentRecorded } from './events.ts'

/** A cashier's tender, a provider's payment, a used deposit, or a set-off from another sale. */
export interface Origin {
  readonly first: PaymentRecorded
  /** The id of the provider's payment (cards/records.ts). */
  providerPaymentId: string | undefined
  /** By the id of each invoice that it has ever reached. */
  readonly funds: Map<string, Fund>
  /** How much set-offs have taken to other sales. */
  away: number
}

/** The part of one origin that is on one invoice. */
export interface Fund {
  readonly origin: Origin
  readonly invoiceId: string
  /** Negative if more has left than the origin brought, as after a refund of a cheque that then bounced. */
  held: number
  /** What refunds and set-offs have taken from it. */
  returned: number
}

type Part = readonly [origin: Origin, amount: number]
type Outflow = Pick<PaymentRecorded, 'invoiceId' | 'amount' | 'method' | 'origin' | 'source'>

/** A refund by hand prefers money that came the same way. Any other leaves a provider's money for last, because that can still go back to its card. */
function rankForRefund({ first, providerPaymentId }: Origin, method: Outflow['method']): number {
  if (method === 'credit' || method === 'set_off') return 0
  if (first.method === method) return providerPaymentId === undefined ? 0 : 1
  return providerPaymentId === undefined ? 2 : 3
}

class Funds {
  /** By the ids of its records on invoices, and of the provider's payment, refunds and disputes. */
  readonly origins = new Map<string, Origin>()
  /** In order of arrival. */
  readonly byInvoice = new Map<string, Fund[]>()
  /** What each payment and refund consisted of. */
  readonly parts = new Map<string, readonly Part[]>()
  /** The invoices that the money of each paying partner has reached. */
  readonly byPartner = new Map<SubjectId, Set<string>>()
  private lastParts: readonly Part[] = []

  fold(event: BookEvent): void {
    if (event.type === 'payment_recorded') {
      const parts = this.divide(event)
      this.parts.set(event.id, parts)
      this.lastParts = parts
      const isReturn = event.kind === 'refund' || event.undoes === true || event.origin !== undefined
      this.move(event, parts, event.kind === 'payment' ? 1 : -1, isReturn)
    } else if (event.type === 'payment_undone') {
      const isRefund = event.kind === 'refund'
      this.move(event, this.parts.get(event.paymentId) ?? [], isRefund ? 1 : -1, isRefund)
    } else if (event.type === 'return_recorded') {
      const origin = this.origins.get(event.paymentId)
      if (origin !== undefined) this.origins.set(event.id, origin)
    } else if (event.type === 'provider_payment_recorded' && event.adopts !== undefined) {
      const origin = this.origins.get(event.adopts)
      if (origin === undefined) return
      origin.providerPaymentId = event.id
      this.origins.set(event.id, origin)
    }
  }

  /** The origins from which money would leave an invoice. They add up to less if the invoice holds less. */
  pick({ amount, invoiceId, method, origin, source }: Outflow): Part[] {
    const named = this.origins.get(origin ?? source ?? '')
    if (named !== undefined) return [[named, amount]]
    const funds = [...(this.byInvoice.get(invoiceId) ?? [])]
      .reverse()
      .sort((one, other) => rankForRefund(one.origin, method) - rankForRefund(other.origin, method))
    const parts: Part[] = []
    let rest = amount
    for (const { held, origin } of funds) {
      const taken = Math.min(rest, held)
      if (taken <= 0) continue
      parts.push([origin, taken])
      rest -= taken
    }
    return parts
  }

  private divide(record: PaymentRecorded): readonly Part[] {
    if (record.kind === 'payment')
      // The two halves of moved credit are written one after the other.
      return record.method === 'credit' ? this.lastParts : [[this.open(record), record.amount]]
    const parts = this.pick(record)
    const rest = parts.reduce((left, [, amount]) => left - amount, record.amount)
    return rest === 0 ? parts : [...parts, [this.open(record), rest]]
  }

  private open(first: PaymentRecorded): Origin {
    const { id, origin: originId, partOf, source } = first
    const origin = this.origins.get(originId ?? source ?? partOf ?? '') ?? {
      first,
      providerPaymentId: source,
      funds: new Map(),
      away: 0,
    }
    this.origins.set(id, origin)
    if (source !== undefined) this.origins.set(source, origin)
    return origin
  }

  private findFund(origin: Origin, invoiceId: string): Fund {
    const known = origin.funds.get(invoiceId)
    if (known !== undefined) return known
    const fund = { origin, invoiceId, held: 0, returned: 0 }
    origin.funds.set(invoiceId, fund)
    if (this.byInvoice.get(invoiceId)?.push(fund) === undefined) this.byInvoice.set(invoiceId, [fund])

    const { paidBy } = origin.first
    if (paidBy !== undefined) this.byPartner.getOrInsertComputed(paidBy, () => new Set()).add(invoiceId)
    return fund
  }

  private move(
    { invoiceId, method }: Pick<Outflow, 'invoiceId' | 'method'>,
    parts: readonly Part[],
    sign: 1 | -1,
    isReturn: boolean,
  ): void {
    for (const [origin, amount] of parts) {
      const fund = this.findFund(origin, invoiceId)
      fund.held += sign * amount
      if (isReturn && method !== 'credit') fund.returned -= sign * amount
      if (isReturn && method === 'set_off') origin.away -= sign * amount
    }
    for (const fund of this.byInvoice.get(invoiceId) ?? []) if (fund.held < 0) this.exchange(fund)
  }

  /** Money has left an invoice that had passed it on. The invoices that got it get this invoice's other money instead. */
  private exchange(short: Fund): void {
    for (const elsewhere of short.origin.funds.values())
      for (const other of this.byInvoice.get(short.invoiceId) ?? []) {
        const amount = Math.min(-short.held, elsewhere.held, other.held)
        if (amount <= 0) continue
        short.held += amount
        elsewhere.held -= amount
        other.held -= amount
        this.findFund(other.origin, elsewhere.invoiceId).held += amount
      }
  }
}

const part: BookPart<Funds> = { create: () => new Funds(), fold: (funds, event) => funds.fold(event) }

/** Call it again after `book.write`, because only this call folds the new events in. */
export const fundsOf = (book: Book): Funds => book.part(part)

export const listFunds = (book: Book, invoiceId: string): readonly Fund[] =>
  fundsOf(book).byInvoice.get(invoiceId) ?? []
