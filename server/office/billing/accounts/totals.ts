/** A sale's totals. The amounts are the balances of the sale's accounts. */

import type { SaleId } from '../../../../protocol/ids.ts'
import type { SaleTotalsBody } from '../../../../protocol/office/billing/accounts.ts'
import type { UnsettledBody } from '../../../../protocol/office/billing/position.ts'
import type { BillingBookView, StaffTerms } from '../../../../state-cluster/index.ts'
import { capSum, markCapped } from '../capped-sums.ts'
import { accounts, type Bookkeeper, type Entry } from './entries.ts'

export interface SaleRecords {
  readonly book: BillingBookView
  readonly keeper: Bookkeeper
  readonly entries: readonly Entry[]
  /** Empty for a removed sale and for a standalone auction. */
  readonly lots: readonly StaffTerms[]
  readonly unsettled: UnsettledBody
}

export const addUp = (amounts: Iterable<number>): number =>
  capSum([...amounts].reduce((sum, amount) => sum + BigInt(amount), 0n))

export function computeTotals({ book, entries, keeper, lots, unsettled }: SaleRecords): SaleTotalsBody {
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
    // One buyer's credit pays no other buyer's debt. Nor does a discount that waits for a later purchase.
    debts: Math.max(
      addUp([outstanding, unsettled.toRefund, unsettled.withheld ?? 0]),
      addUp([unsettled.toAsk, unsettled.waiting]),
    ),
    unsettled,
    ...(writtenOff !== 0 && { writtenOff }),
    ...(debit(accounts.simulated) !== 0 && { simulated: debit(accounts.simulated) }),
    ...(testPayments !== 0 && { testPayments }),
    ...markCapped({ ...parts, discounts, total, uninvoiced, outstanding }),
    ...(credit(accounts.levies) !== 0 && { levies: credit(accounts.levies) }),
    commission: credit(accounts.commission),
    incomplete: purchases.filter(({ hasUnknownCharges }) => hasUnknownCharges).length,
  }
}
