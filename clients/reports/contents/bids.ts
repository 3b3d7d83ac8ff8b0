/**
 * The report of accepted and retracted bids, by auction.
 *
 * `price` is the public price after the bid. Hidden maximums and sealed bids are not exported.
 * Source: docs/guides/reports.md.
 */
import { decimalOf } from '../decimals.ts'
import { columnsOf, type Report } from '../report.ts'

export const bids: Report<'bids'> = {
  name: 'bids',
  description: 'accepted and retracted open bids, with the price after each',
  table: 'bids',
  columns: columnsOf({
    time: 'time',
    what: 'text',
    auction: 'text',
    seq: 'integer',
    bidder: 'text',
    alias: 'text',
    currency: 'text',
    price: 'decimal',
    request: 'text',
    multiplier: 'integer',
  }),
  rowOf: (one) => [
    one.time,
    one.what,
    one.auction,
    one.seq,
    one.bidder,
    one.alias,
    one.currency,
    decimalOf(one.price, one.currency),
    one.request,
    one.multiplier,
  ],
}
