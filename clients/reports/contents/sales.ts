/**
 * Sales results: what was sold, to whom and for how much.
 *
 * Rows never change. If a sale is undone, a later `undone` row has the negated price, so that the column can be summed.
 * Source: docs/guides/reports.md.
 */
import { decimalOf } from '../decimals.ts'
import { columnsOf, type Report } from '../report.ts'

export const sales: Report<'sales'> = {
  name: 'sales',
  description: 'what was sold, to whom and for how much',
  table: 'sales',
  columns: columnsOf({
    time: 'time',
    what: 'text',
    auction: 'text',
    seller: 'text',
    buyer: 'text',
    quantity: 'integer',
    currency: 'text',
    hammer_price: 'decimal',
    title: 'text',
  }),
  rowOf: (one) => [
    one.time,
    one.what,
    one.auction,
    one.seller,
    one.buyer,
    one.quantity,
    one.currency,
    decimalOf(one.what === 'undone' ? 0 - one.hammerPrice : one.hammerPrice, one.currency),
    one.title,
  ],
}
