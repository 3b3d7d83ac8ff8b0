/**
 * Sellers' statements: hammer price, commission and proceeds of each lot.
 *
 * A consigned lot has its consignor as the seller, and the recorded commission. For other lots the commission is
 * `--commission`, rounded half up.
 * The row for an undone sale has exactly the negated amounts of the sale.
 * Source: docs/guides/reports.md.
 */
import { decimalOf } from '../decimals.ts'
import { columnsOf, type Report } from '../report.ts'

export const sellers: Report<'bills'> = {
  name: 'sellers',
  description: "sellers' statements: hammer price, commission and net proceeds",
  table: 'bills',
  terms: ['party', 'issuer', 'commissionBasisPoints'],
  statement: { title: 'Statement', party: 'seller' },
  columns: columnsOf({
    time: 'time',
    what: 'text',
    seller: 'text',
    auction: 'text',
    title: 'text',
    quantity: 'integer',
    currency: 'text',
    hammer_price: 'decimal',
    commission: 'decimal',
    net: 'decimal',
  }),
  rowOf(
    { auction, commission: recorded, consignor, currency, hammerPrice, quantity, seller, time, title, what },
    { commissionBasisPoints = 0, party = seller },
  ) {
    if (party !== seller && party !== consignor) return undefined
    const hammer = BigInt(hammerPrice)
    const commission = BigInt(recorded ?? (hammer * BigInt(commissionBasisPoints) + 5_000n) / 10_000n)
    const sign = what === 'undone' ? -1n : 1n
    const amounts = [hammer, commission, hammer - commission].map((one) => decimalOf(sign * one, currency))
    return [time, what, consignor ?? seller, auction, title, quantity, currency, ...amounts]
  },
}
