/**
 * Sealed bids, as they stood when they were opened.
 *
 * A bid is reported in the period in which its auction closed. Until then it appears in no report.
 * Source: docs/guides/reports.md.
 */
import { decimalOf } from '../decimals.ts'
import { columnsOf, type Report } from '../report.ts'

export const sealedBids: Report<'sealed-bids'> = {
  name: 'sealed-bids',
  description: 'sealed bids, once they are opened',
  table: 'sealed-bids',
  columns: columnsOf({
    time: 'time',
    auction: 'text',
    order: 'integer',
    bidder: 'text',
    alias: 'text',
    currency: 'text',
    amount: 'decimal',
    offers: 'text',
    multiplier: 'integer',
  }),
  rowOf({ alias, amount, auction, bidder, currency, multiplier, offers, order, time }) {
    const inUnits = offers?.replace(/@(\d+)/g, (_, price) => `@${decimalOf(Number(price), currency)}`)
    return [time, auction, order, bidder, alias, currency, decimalOf(amount, currency), inUnits, multiplier]
  },
}
