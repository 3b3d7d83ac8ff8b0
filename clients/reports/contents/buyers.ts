/**
 * Buyers' statements: hammer price, premium, tax and fee of each lot.
 *
 * The charges are those recorded when the lot was sold. Allowances and undone sales appear as credits, so
 * amounts can be summed.
 * Source: docs/guides/reports.md.
 */
import { decimalOf } from '../decimals.ts'
import { columnsOf, type Report } from '../report.ts'

export const buyers: Report<'charges'> = {
  name: 'buyers',
  description: "buyers' statements: hammer price, premium, tax and fee",
  table: 'charges',
  terms: ['party', 'issuer'],
  // This is a statement rather than an invoice. Only the server issues invoices, because their numbers must
  // have no gaps.
  statement: { title: 'Purchase statement', party: 'buyer' },
  columns: columnsOf({
    time: 'time',
    what: 'text',
    buyer: 'text',
    auction: 'text',
    title: 'text',
    quantity: 'integer',
    currency: 'text',
    hammer_price: 'decimal',
    premium: 'decimal',
    tax: 'decimal',
    fee: 'decimal',
    total: 'decimal',
  }),
  printed: { columns: columnsOf({ tax_rate: 'text' }), cellsOf: ({ taxPercent }) => [taxPercent] },
  rowOf(
    { auction, buyer, currency, fee, hammerPrice, premium, quantity, tax, time, title, what },
    { party = buyer },
  ) {
    if (party !== buyer) return undefined
    // A bill whose total exceeds the largest valid amount has no breakdown.
    const total = premium === undefined ? undefined : hammerPrice + premium + (tax ?? 0) + (fee ?? 0)
    const sign = what === 'undone' ? -1 : 1
    const amounts = [hammerPrice, premium, tax, fee, total].map((one) =>
      decimalOf(one && sign * one, currency),
    )
    return [time, what, buyer, auction, title, quantity, currency, ...amounts]
  },
}
