/** How commands print money. The client's public `formatAmount` takes any number, so the linter keeps it out of this folder. */
import { type PricedLot, pricesOf, priceWords } from '../../protocol/auctions/lot-prices.ts'
import type { Total, UnitPrice } from '../../protocol/money.ts'
import { formatAmount as formatAnyAmount } from '../../protocol/values/amounts.ts'

/** As `1,234.50 EUR`. */
export const formatAmount: (amount: Total, currency: string) => string = formatAnyAmount

/** As `5.00 USD each (100.00 USD for 20)`, or only the amount for an ordinary lot. */
export const formatBid = (price: UnitPrice, lot: PricedLot): string =>
  pricesOf(lot, formatAmount, priceWords.en).full(price)
