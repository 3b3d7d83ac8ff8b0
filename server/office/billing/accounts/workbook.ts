/** A sale's workbook of winners, donors and totals. Source: docs/internals/spec.md GIVE7. */

import { groupBy } from 'es-toolkit'
import type { OutputCell } from '../../../../clients/spreadsheets/tables/write.ts'
import type { LazySheet } from '../../../../clients/spreadsheets/tables/write-workbook.ts'
import { readFairValue } from '../../../../protocol/auctions/lot-value.ts'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import type { SaleTotalsBody } from '../../../../protocol/office/billing/accounts.ts'
import type { PaymentState } from '../../../../protocol/office/billing/invoice-terms.ts'
import { formatPercent } from '../../../../protocol/sales/charges.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import type { PurchaseView } from '../../../../state-cluster/index.ts'
import type { Details } from '../../directory/contacts.ts'
import { findDonorContact } from './donor-contact.ts'
import { toDecimalCell } from './formats.ts'
import { addUp, computeTotals, type SaleRecords } from './totals.ts'

export type Person = Details & { readonly paddle?: number | undefined }

/** What the book says of a purchase or a pledge. */
type LineFacts = Pick<PurchaseView, 'invoiceId' | 'payment' | 'raised' | 'reduction'>

interface WorkbookSources extends SaleRecords {
  readonly people: ReadonlyMap<SubjectId, Person>
  /** The purchases and pledges, by id. */
  readonly lines: ReadonlyMap<string, LineFacts>
}

type Rows = Iterable<readonly OutputCell[]>

const winnerHeadings = [
  'Lot',
  'Title',
  'Paddle',
  'Winner',
  'E-mail',
  'Phone',
  'Address',
  'Hammer price',
  'Premium',
  'Fee',
  'Tax',
  'Total',
  'Value',
  'Invoice',
  'Status',
  'Credits and discounts',
  'Total after credits',
]

const donorHeadings = [
  'Donor',
  'E-mail',
  'Gift',
  'Lot',
  'Description',
  'Value',
  'Raised',
  'Phone',
  'Address',
  'Status',
]

const orderHeadings = [
  'Item',
  'Quantity',
  'Paddle',
  'Buyer',
  'E-mail',
  'Price',
  'Tax',
  'Total',
  'Raised',
  'Status',
]

const paymentNames: Readonly<Record<PaymentState, string>> = {
  unpaid: 'not paid in full',
  paid: 'paid',
  credited: 'credited',
  written_off: 'written off',
  lost: 'lost or broken',
}

export function layOutWorkbook(sources: WorkbookSources): LazySheet[] {
  const hasOrders = [...sources.keeper.lines.values()].some(({ kind }) => kind === 'item')
  return [
    { name: 'Winners', headings: winnerHeadings, rows: listWinners(sources) },
    { name: 'Donors', headings: donorHeadings, rows: listDonors(sources) },
    ...(hasOrders ? [{ name: 'Items', headings: orderHeadings, rows: listOrders(sources) }] : []),
    { name: 'Totals', headings: ['Item', 'Value'], rows: listTotals(computeTotals(sources)) },
  ]
}

const formatIn =
  (currency: string) =>
  (amount: number | undefined): OutputCell =>
    amount === undefined ? undefined : toDecimalCell(amount, currency)

const findNumber = ({ book }: WorkbookSources, id: AuctionId): string | undefined =>
  id === book.id ? undefined : lotOfId(id)?.number

const findRaised = (
  { lines }: WorkbookSources,
  line: { readonly id: string; readonly price: number },
): number => lines.get(line.id)?.raised ?? line.price

function nameStatus({ lines }: WorkbookSources, lineId: string): string {
  const { invoiceId, payment = 'unpaid' } = lines.get(lineId) ?? {}
  return invoiceId === undefined ? 'not invoiced' : paymentNames[payment]
}

function addKnown(amounts: readonly (number | undefined)[]): number | undefined {
  const known = amounts.filter((amount) => amount !== undefined)
  return known.length === 0 ? undefined : addUp(known)
}

function* listWinners(sources: WorkbookSources): Rows {
  const { book, keeper, lines, lots, people } = sources
  const money = formatIn(book.currency)
  const places = new Map(lots.map(({ id }, at) => [id, at]))
  const purchases = [...keeper.live.values()].sort(
    (a, b) => (places.get(a.auctionId) ?? 0) - (places.get(b.auctionId) ?? 0),
  )

  for (const one of purchases) {
    const { email, name = one.bidderId, paddle, phone, postalAddress } = people.get(one.bidderId) ?? {}
    const charges = [one.premium, one.fee, one.tax, one.total].map((amount) =>
      one.hasUnknownCharges ? undefined : money(amount),
    )
    const { invoiceId = '', reduction = 0 } = lines.get(one.id) ?? {}
    yield [
      findNumber(sources, one.auctionId),
      one.title,
      paddle,
      name,
      email,
      phone,
      postalAddress,
      money(one.price),
      ...charges,
      money(one.value),
      keeper.invoices.get(invoiceId)?.number,
      nameStatus(sources, one.id),
      money(0 - reduction),
      money(one.hasUnknownCharges ? undefined : one.total - reduction),
    ]
  }
}

/** Lists the donors of lots (from the private field `donor`), and then the people who gave money. */
function* listDonors(sources: WorkbookSources): Rows {
  const { book, keeper, lots, people } = sources
  const money = formatIn(book.currency)

  const byLot = groupBy([...keeper.live.values()], ({ auctionId }): string => auctionId)
  for (const { id, private: fields, terms } of lots) {
    const donor = fields.find(([heading]) => heading === 'donor')?.[1]
    if (!donor) continue
    const { email, phone, postalAddress } = findDonorContact(fields)
    const sold = byLot[id]
    yield [
      donor,
      email,
      'lot',
      findNumber(sources, id),
      terms.title,
      money(sold ? addKnown(sold.map(({ value }) => value)) : readFairValue(terms.item, book.currency)),
      money(sold && addUp(sold.map((one) => findRaised(sources, one)))),
      phone,
      postalAddress,
    ]
  }

  for (const line of keeper.lines.values()) {
    const { description, id, kind, payerId, price } = line
    if (kind !== 'donation' || price === 0) continue
    const { email, name = payerId, phone, postalAddress } = people.get(payerId) ?? {}
    yield [
      name,
      email,
      'money',
      undefined,
      description,
      undefined,
      money(findRaised(sources, line)),
      phone,
      postalAddress,
      nameStatus(sources, id),
    ]
  }
}

function* listOrders(sources: WorkbookSources): Rows {
  const { book, keeper, people } = sources
  const money = formatIn(book.currency)
  for (const order of keeper.lines.values()) {
    if (order.kind !== 'item') continue
    const { description, id, payerId, price, quantity, tax, total } = order
    const { email, name = payerId, paddle } = people.get(payerId) ?? {}
    yield [
      description,
      quantity,
      paddle,
      name,
      email,
      money(price),
      money(tax),
      money(total),
      money(findRaised(sources, order)),
      nameStatus(sources, id),
    ]
  }
}

function listTotals(totals: SaleTotalsBody): Rows {
  const { currency, debts = totals.outstanding, sellThroughBasisPoints: rate, unsettled } = totals
  const money = formatIn(currency)
  return [
    ['Sale', totals.title],
    ['Currency', totals.currency],
    ...(totals.capped ? [['Warning', 'Some sums are too large to show. Correct the absurd amounts.']] : []),
    ['Lots sold', totals.sold],
    ['Lots unsold', totals.unsold],
    ['Lots still open', totals.open],
    ['Lots withdrawn', totals.withdrawn],
    ['Sell-through rate (%)', rate === undefined ? undefined : { decimal: formatPercent(rate) }],
    ['Buyers', totals.buyers],
    ['Hammer prices', money(totals.hammer)],
    ["Buyer's premium", money(totals.premium)],
    ['Fees', money(totals.fee)],
    ...(totals.levies ? [['Of which levies', money(totals.levies)]] : []),
    ['Tax', money(totals.tax)],
    ['Shipping', money(totals.shipping)],
    ['Donations', money(totals.donations)],
    ...(totals.items === undefined ? [] : [['Fixed-price items', money(totals.items)]]),
    ['Other charges', money(totals.other)],
    ['Discounts', money(0 - totals.discounts)],
    ['Total', money(totals.total)],
    ['Paid', money(totals.paid)],
    ...(totals.simulated ? [['Of which simulated (no money has moved)', money(totals.simulated)]] : []),
    ...(totals.writtenOff ? [['Written off', money(totals.writtenOff)]] : []),
    ['Outstanding', money(debts)],
    ...(totals.testPayments
      ? [['Of which test payments (no money has moved)', money(totals.testPayments)]]
      : []),
    ['Not invoiced yet', money(totals.uninvoiced)],
    ...(unsettled?.toRefund ? [['Refunds due', money(unsettled.toRefund)]] : []),
    ...(unsettled?.withheld ? [['Refunds that wait for a dispute', money(unsettled.withheld)]] : []),
    ['Commission', money(totals.commission)],
    ...(totals.incomplete === 0 ? [] : [['Purchases with unknown charges', totals.incomplete]]),
  ]
}
