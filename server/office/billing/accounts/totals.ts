/** A sale's totals, and its workbook of winners, donors and totals. The amounts are the balances of the sale's accounts. */

import { groupBy } from 'es-toolkit'
import type { OutputCell } from '../../../../clients/spreadsheets/tables/write.ts'
import type { LazySheet } from '../../../../clients/spreadsheets/tables/write-workbook.ts'
import { readFairValue } from '../../../../protocol/auctions/lot-value.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../../protocol/ids.ts'
import type { SaleTotalsBody } from '../../../../protocol/office/billing/accounts.ts'
import type { PaymentState } from '../../../../protocol/office/billing/invoice-terms.ts'
import { formatPercent } from '../../../../protocol/sales/charges.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import type { BillingBookView, PurchaseView, StaffTerms } from '../../../../state-cluster/index.ts'
import type { Details } from '../../directory/contacts.ts'
import { capSum, markCapped } from '../capped-sums.ts'
import { findDonorContact } from './donor-contact.ts'
import { accounts, type Bookkeeper, type Entry } from './entries.ts'
import { toDecimalCell } from './formats.ts'

export interface SaleRecords {
  readonly book: BillingBookView
  readonly keeper: Bookkeeper
  readonly entries: readonly Entry[]
  /** Empty for a removed sale and for a standalone auction. */
  readonly lots: readonly StaffTerms[]
}

export type Person = Details & { readonly paddle?: number | undefined }

const addUp = (amounts: Iterable<number>): number =>
  capSum([...amounts].reduce((sum, amount) => sum + BigInt(amount), 0n))

export function computeTotals({ book, entries, keeper, lots }: SaleRecords): SaleTotalsBody {
  const balances = new Map<string, bigint>()
  for (const { postings } of entries)
    for (const { amount, kind } of postings) balances.set(kind, (balances.get(kind) ?? 0n) + BigInt(amount))
  const debit = (kind: string): number => capSum(balances.get(kind) ?? 0n)
  const credit = (kind: string): number => 0 - debit(kind)
  const purchases = [...keeper.live.values()]
  const soldIds = new Set(purchases.map(({ auctionId }) => auctionId))
  const statuses = lots
    .filter(({ id }) => !soldIds.has(id) && !keeper.relisted.has(id))
    .map(({ status }) => status)
  const withdrawn = statuses.filter((status) => status === 'cancelled').length
  const unsold = statuses.filter((status) => status === 'sold' || status === 'passed').length
  const open = statuses.length - withdrawn - unsold
  const sold = soldIds.size
  const uninvoiced = addUp([debit(accounts.uninvoiced), credit(accounts.uninvoicedSupplies)])
  const prepaid = keeper.prepaid.get(book.currency) ?? 0
  const testPayments = addUp(
    entries
      .flatMap(({ currency, postings }) => (currency === book.currency ? postings : []))
      .flatMap(({ amount, kind }) => (kind === accounts.test ? amount : [])),
  )
  const outstanding = addUp([
    uninvoiced,
    -prepaid,
    testPayments,
    debit(accounts.receivable),
    credit(accounts.suppliers),
  ])
  const writtenOff = debit(accounts.badDebts)
  const items = credit(accounts.item)
  const parts = {
    hammer: addUp(purchases.map(({ price }) => price)),
    premium: credit(accounts.premium),
    fee: addUp([credit(accounts.fees), credit(accounts.levies)]),
    tax: credit(accounts.tax),
    shipping: credit(accounts.shipping),
    donations: credit(accounts.donation),
    ...(items !== 0 && { items }),
    other: credit(accounts.other),
  }
  const discounts = addUp([debit(accounts.discount), credit(accounts.supplierDiscount)])
  const total = addUp([...Object.values(parts), -discounts])
  return {
    saleId: book.id as SaleId,
    title: book.title,
    currency: book.currency,
    lots: sold + unsold + open,
    sold,
    unsold,
    open,
    withdrawn,
    ...(lots.length > 0 &&
      sold + unsold > 0 && { sellThroughBasisPoints: Math.round((10_000 * sold) / (sold + unsold)) }),
    buyers: new Set(purchases.map(({ payerId }) => payerId)).size,
    ...parts,
    discounts,
    total,
    uninvoiced,
    paid: addUp([total, -outstanding, -writtenOff]),
    outstanding,
    ...(writtenOff !== 0 && { writtenOff }),
    ...(debit(accounts.simulated) !== 0 && { simulated: debit(accounts.simulated) }),
    ...(testPayments !== 0 && { testPayments }),
    ...markCapped({ ...parts, discounts, total, uninvoiced, outstanding }),
    ...(credit(accounts.levies) !== 0 && { levies: credit(accounts.levies) }),
    commission: credit(accounts.commission),
    incomplete: purchases.filter(({ hasUnknownCharges }) => hasUnknownCharges).length,
  }
}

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
]

function addKnown(amounts: readonly (number | undefined)[]): number | undefined {
  const known = amounts.filter((amount) => amount !== undefined)
  return known.length === 0 ? undefined : addUp(known)
}

type Rows = Iterable<readonly OutputCell[]>

const paymentNames: Readonly<Record<PaymentState, string>> = {
  unpaid: 'not paid in full',
  paid: 'paid',
  credited: 'credited',
  written_off: 'written off',
  lost: 'lost or broken',
}

/** `invoiced` has each purchase that is on an invoice. */
export function layOutWorkbook(
  records: SaleRecords,
  people: ReadonlyMap<SubjectId, Person>,
  invoiced: ReadonlyMap<string, Pick<PurchaseView, 'invoiceId' | 'payment' | 'netPrice'>>,
): LazySheet[] {
  const { book, keeper, lots } = records
  const money = (amount: number | undefined): OutputCell =>
    amount === undefined ? undefined : toDecimalCell(amount, book.currency)
  const places = new Map(lots.map(({ id }, at) => [id, at]))
  const purchases = [...keeper.live.values()].sort(
    (a, b) => (places.get(a.auctionId) ?? 0) - (places.get(b.auctionId) ?? 0),
  )
  const findNumber = (id: AuctionId): string | undefined => (id === book.id ? undefined : lotOfId(id)?.number)

  function* listWinners(): Rows {
    for (const one of purchases) {
      const { email, name = one.bidderId, paddle, phone, postalAddress } = people.get(one.bidderId) ?? {}
      const charges = [one.premium, one.fee, one.tax, one.total].map((amount) =>
        one.hasUnknownCharges ? undefined : money(amount),
      )
      const { invoiceId = '', payment = 'unpaid' } = invoiced.get(one.id) ?? {}
      const invoice = keeper.invoices.get(invoiceId)
      const status = invoice === undefined ? 'not invoiced' : paymentNames[payment]
      yield [
        findNumber(one.auctionId),
        one.title,
        paddle,
        name,
        email,
        phone,
        postalAddress,
        money(one.price),
        ...charges,
        money(one.value),
        invoice?.number,
        status,
      ]
    }
  }

  /** Lists the donors of lots (from the private field `donor`), and then the people who gave money. */
  function* listDonors(): Rows {
    const byLot = groupBy(purchases, ({ auctionId }): string => auctionId)
    for (const { id, private: fields, terms } of lots) {
      const donor = fields.find(([heading]) => heading === 'donor')?.[1]
      if (!donor) continue
      const { email, phone, postalAddress } = findDonorContact(fields)
      const sold = byLot[id]
      yield [
        donor,
        email,
        'lot',
        findNumber(id),
        terms.title,
        money(sold ? addKnown(sold.map(({ value }) => value)) : readFairValue(terms.item, book.currency)),
        money(sold && addUp(sold.map((one) => invoiced.get(one.id)?.netPrice ?? one.price))),
        phone,
        postalAddress,
      ]
    }
    for (const { description, kind, payerId, price } of keeper.lines.values()) {
      if (kind !== 'donation' || price === 0) continue
      const { email, name = payerId, phone, postalAddress } = people.get(payerId) ?? {}
      yield [name, email, 'money', undefined, description, undefined, money(price), phone, postalAddress]
    }
  }

  const orders = [...keeper.lines.values()].filter(({ kind }) => kind === 'item')
  function* listOrders(): Rows {
    for (const { description, payerId, price, quantity, tax, total } of orders) {
      const { email, name = payerId, paddle } = people.get(payerId) ?? {}
      yield [description, quantity, paddle, name, email, money(price), money(tax), money(total)]
    }
  }
  const orderHeadings = ['Item', 'Quantity', 'Paddle', 'Buyer', 'E-mail', 'Price', 'Tax', 'Total']

  return [
    { name: 'Winners', headings: winnerHeadings, rows: listWinners() },
    {
      name: 'Donors',
      headings: ['Donor', 'E-mail', 'Gift', 'Lot', 'Description', 'Value', 'Raised', 'Phone', 'Address'],
      rows: listDonors(),
    },
    ...(orders.length === 0 ? [] : [{ name: 'Items', headings: orderHeadings, rows: listOrders() }]),
    { name: 'Totals', headings: ['Item', 'Value'], rows: listTotals(computeTotals(records)) },
  ]
}

function listTotals(totals: SaleTotalsBody): Rows {
  const { currency, sellThroughBasisPoints: rate } = totals
  const money = (amount: number): OutputCell => toDecimalCell(amount, currency)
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
    ['Outstanding', money(totals.outstanding)],
    ...(totals.testPayments
      ? [['Of which test payments (no money has moved)', money(totals.testPayments)]]
      : []),
    ['Not invoiced yet', money(totals.uninvoiced)],
    ['Commission', money(totals.commission)],
    ...(totals.incomplete === 0 ? [] : [['Purchases with unknown charges', totals.incomplete]]),
  ]
}
