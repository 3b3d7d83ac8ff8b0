/** Puts the search's results into words, each with the page on which staff act on it. */
import type { InvoiceBody } from '../../../../protocol/billing/invoices.ts'
import type { FoundLot, FoundPerson, OfficeSearchBody } from '../../../../protocol/office-search.ts'
import { money } from '../../base/money-text.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { describeStatus } from '../../invoices/words.ts'

export interface Result {
  readonly key: string
  readonly href: string
  readonly name: string
  readonly detail: string
}

const join = (...parts: readonly (string | false | undefined)[]): string => parts.filter(Boolean).join(' · ')

function describeInvoice(invoice: InvoiceBody): Result {
  const { currency, id, name, number, position, replacedBy, title } = invoice
  const state = replacedBy ? t`Replaced by ${replacedBy.number}` : describeStatus(invoice)
  return {
    key: id,
    href: hashOf({ page: 'manage', id, section: 'invoice' }),
    name: join(number, name),
    detail: join(state, position.toAsk > 0 && t`${money(position.toAsk, currency)} to pay`, title),
  }
}

function describePerson({ email, id, name, paddle, sale }: FoundPerson): Result {
  const query = new URLSearchParams({ q: String(paddle ?? email ?? name) })
  // A cashier has no list of guests, and serves them at the checkout.
  const section = sale?.permissions.includes('paddles.admit') ? 'guests' : 'checkout'
  const page = sale
    ? `${hashOf({ page: 'manage', id: sale.id })}/${section}`
    : hashOf({ page: 'office', section: 'people' })
  return {
    key: `${id} ${sale?.id}`,
    href: `${page}?${query}`,
    name,
    detail: join(paddle !== undefined && t`Paddle ${paddle}`, sale?.title, email),
  }
}

const describeLot = ({ id, lot, sale, title }: FoundLot): Result => ({
  key: id,
  href: hashOf({ page: 'auction', id }),
  name: join(t`Lot ${lot}`, title),
  detail: sale.title,
})

/** A number names few invoices, but a paddle and a lot in every sale. Those alternate, so that the best of each is in view. */
export const listResults = ({ invoices, lots, people }: OfficeSearchBody): Result[] => [
  ...invoices.map(describeInvoice),
  ...[people.map(describePerson), lots.map(describeLot)]
    .flatMap((results) => results.map((result, rank) => ({ result, rank })))
    .sort((one, other) => one.rank - other.rank)
    .map(({ result }) => result),
]
