import { expect, test } from 'vitest'
import { createAmountFormat } from '../values/local-formats.ts'
import type { AuctionView } from './auction-view.ts'
import { asBidOn, pricesOf, priceWords } from './lot-prices.ts'

const format = createAmountFormat('USD', 'en', 'currency')
const chairs = { currency: 'USD', multiplier: 20, askingBid: 9_00 } as AuctionView

test('TIMES7 a price of the bidding can be formatted only with its lot', () => {
  // @ts-expect-error A bare unit price must not compile.
  expect(format(chairs.askingBid)).toBe('$9.00')
  expect(pricesOf(chairs, format, priceWords.en).full(chairs.askingBid)).toBe('$9.00 each ($180.00 for 20)')
  expect(pricesOf({ currency: 'USD' }, format, priceWords.en).full(9_00)).toBe('$9.00')
})

test('TIMES7 bids stay for one unit after a correction to a total that does not divide', () => {
  const corrected = { currency: 'USD', atClose: { multiplier: 20 } }
  expect(pricesOf(asBidOn(corrected), format, priceWords.en).brief(9_00)).toBe('$9.00 each')
})
