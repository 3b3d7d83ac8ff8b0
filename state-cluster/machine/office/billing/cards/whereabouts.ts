/** Finds where a provider's money is now, and whose money an invoice holds. Source: docs/reference/spec.md INVOICE18, CARD6. */
import type { Amount } from '../../../../../protocol/money.ts'
import type { Book } from '../book.ts'
import { fundsOf, listFunds, type Origin } from '../invoices/funds.ts'
import { type Invoice, invoicesOf } from '../invoices/invoice.ts'
import { cardsOf, type Payment } from './records.ts'

export const findProviderPayment = (book: Book, { providerPaymentId }: Origin): Payment | undefined =>
  cardsOf(book).payments.get(providerPaymentId ?? '')

export const isFromStripe = (book: Book, origin: Origin): boolean =>
  findProviderPayment(book, origin)?.recorded.provider === 'stripe'

/** Every invoice that the payment has reached, the latest first, with what it still holds of it. */
export function listHolders(book: Book, { recorded }: Payment): (readonly [Invoice, Amount])[] {
  const funds = fundsOf(book).origins.get(recorded.id)?.funds.values() ?? []
  return [...funds].reverse().map(({ held, invoiceId }) => {
    const invoice = invoicesOf(book).byId.get(invoiceId) as Invoice
    return [invoice, Math.max(0, Math.min(held, invoice.held))]
  })
}

/** The most that can go back through the provider. Money that was given back in another way, or set off, cannot. */
export function measureRefundable(book: Book, payment: Payment): Amount {
  const { invoiceId, net } = payment
  const held = listHolders(book, payment).reduce((sum, [, amount]) => sum + amount, 0)
  return Math.max(0, invoiceId === undefined ? net : Math.min(net, held))
}

/** The providers' payments of which an invoice holds money, in order of arrival. */
export const listHeldPayments = (book: Book, invoiceId: string): Payment[] =>
  listFunds(book, invoiceId).flatMap(({ held, origin }) =>
    held > 0 ? (findProviderPayment(book, origin) ?? []) : [],
  )
