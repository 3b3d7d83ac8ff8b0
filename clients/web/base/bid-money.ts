/** A lot's prices in the page's language. protocol/auctions/lot-prices.ts describes each form. */
import { type PricedLot, type PriceWords, pricesOf } from '../../../protocol/auctions/lot-prices.ts'
import type { MultipliedLot } from '../../../protocol/auctions/multiplier.ts'
import type { UnitPrice } from '../../../protocol/money.ts'
import { money, shortMoney } from './money-text.ts'
import { type MoneyText, t } from './text.ts'

const words: PriceWords<MoneyText> = {
  each: (price) => t`${price} each`,
  forAll: (total, units) => t`${total} for ${units}`,
}

export const bidMoney = (bid: UnitPrice, lot: PricedLot, format = money): MoneyText =>
  pricesOf(lot, format, words).full(bid)

export const shortBidMoney = (bid: UnitPrice, lot: PricedLot): MoneyText => bidMoney(bid, lot, shortMoney)

export const unitMoney = (bid: UnitPrice, lot: PricedLot, format = money): MoneyText =>
  pricesOf(lot, format, words).brief(bid)

export const describeLotTotal = (bid: UnitPrice, lot: PricedLot): MoneyText | undefined =>
  pricesOf(lot, shortMoney, words).total(bid)

/** Adds the number of units to the label of a price. */
export const labelBid = (label: string, { multiplier = 1 }: MultipliedLot): string =>
  multiplier === 1 ? label : t`${label} (each of ${multiplier})`
