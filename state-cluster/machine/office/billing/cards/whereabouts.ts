/** Finds where a provider's money is now, and whose money an invoice holds. Source: docs/internals/spec.md INVOICE18, CARD6. */
import { type Amount, addCapped } from '../../../../../protocol/money.ts'
import type { Book } from '../book.ts'
import { fundsOf, listFunds, type Origin } from '../invoices/funds.ts'
import { type Invoice, invoicesOf } from '../invoices/invoice.ts'
import { cardsOf, type Payment, type Return } from './records.ts'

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

/** Takes credit first, so that no paid invoice opens needlessly. What no invoice holds any more is owed on `fallback`. */
export function splitReturn(
  book: Book,
  { last, payment }: Return,
  fallback: Invoice,
  preferred?: Invoice,
): Map<Invoice, number> {
  const holders = listHolders(book, payment).sort(
    ([one], [other]) => Number(other === preferred) - Number(one === preferred),
  )
  const split = new Map<Invoice, number>()
  let rest = last.amount
  const take = (invoice: Invoice, most: number): void => {
    const taken = split.get(invoice) ?? 0
    const amount = Math.min(rest, most - taken)
    if (amount <= 0) return
    split.set(invoice, taken + amount)
    rest -= amount
  }
  for (const [invoice, held] of holders) take(invoice, Math.min(held, -invoice.balance))
  for (const [invoice, held] of holders) take(invoice, held)
  take(holders[0]?.[0] ?? fallback, last.amount)
  return split
}

/** What the bank will take if every open dispute is lost: by the id of an invoice, or of a payment that is on none yet. */
export function locateDisputes(book: Book): ReadonlyMap<string, Amount> {
  const located = new Map<string, Amount>()
  const add = (id: string, amount: Amount): void =>
    void located.set(id, addCapped(located.get(id) ?? 0, amount))

  for (const dispute of book.hasOnePosition ? cardsOf(book).openDisputes : []) {
    const { invoiceId = '', recorded } = dispute.payment
    const first = invoicesOf(book).byId.get(invoiceId)
    if (first === undefined) add(recorded.id, dispute.last.amount)
    else for (const [{ id }, amount] of splitReturn(book, dispute, first)) add(id, amount)
  }
  return located
}
