/** Puts the search's results into words, each with the page on which staff act on it. */
import type { InvoiceBody } from '../../../../protocol/office/billing/invoices.ts'
import type {
  FoundLot,
  FoundPerson,
  OfficeSearchBody,
  SingleItemsBody,
} from '../../../../protocol/office/office-search.ts'
import { statusInWords } from '../../auction/auction-card.ts'
import { money } from '../../base/money-text.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { describeStatus } from '../../invoices/words.ts'
import { routeToPerson } from '../../staff/person-link.tsx'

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
  return {
    key: `${id} ${sale?.id}`,
    href: hashOf(routeToPerson(id, sale?.id)),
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

const describeItem = ({ id, status, title }: SingleItemsBody['items'][number]): Result => ({
  key: id,
  href: hashOf({ page: 'auction', id }),
  name: title,
  detail: join(t`Single item`, statusInWords(status, false)),
})

/** A number names few invoices, but a paddle and a lot in every sale. Those alternate, so that the best of each is in view. */
export const listResults = ({ invoices, lots, people, singleItems = [] }: OfficeSearchBody): Result[] => [
  ...invoices.map(describeInvoice),
  ...[people.map(describePerson), lots.map(describeLot), singleItems.map(describeItem)]
    .flatMap((results) => results.map((result, rank) => ({ result, rank })))
    .sort((one, other) => one.rank - other.rank)
    .map(({ result }) => result),
]
