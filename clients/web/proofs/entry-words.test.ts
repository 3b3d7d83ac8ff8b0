import { expect, it } from 'vitest'
import { describeFact, describeValue, nameField, readPricing } from './entry-words.ts'

const event = { type: 'bid_placed', atMs: 0 }
const describe = (name: string, value: unknown, terms?: object): string =>
  describeValue(name, value, { event, lot: readPricing(terms && { ...event, ...terms }) })

it('shows an amount in the currency and units of the proven terms, or else as minor units', () => {
  expect(describe('amount', 150_000, { currency: 'USD' })).toBe('$1,500.00')
  expect(describe('amount', 1_500, { currency: 'JPY' })).toBe('¥1,500')
  expect(describe('amount', 500, { currency: 'USD', multiplier: 20 })).toBe('$5.00 each ($100.00 for 20)')
  expect(describe('amount', 150_000)).toBe('150000 minor units')
})

it('writes nested terms and unknown names as words', () => {
  const charges = { premium: [{ from: 0, basisPoints: 1_250 }], taxOn: 'both', classes: [] }
  expect(describe('charges', charges, { currency: 'USD' })).toBe(
    'Buyer’s premium: From: $0.00, Rate: 12.5%, Tax applies to: Hammer price and premium',
  )
  expect(describe('softClose', { windowMs: 120_000 })).toBe('Within the last: 2 minutes')
  expect(nameField('fallEveryMs')).toBe('Fall every')
})

it('quotes the facts that a seller names, and takes only the estimate for money', () => {
  const source = { event, lot: readPricing({ ...event, currency: 'USD' }) }
  expect(describeFact('made', { from: 1850, to: 1860 }, source)).toBe('made: from: 1850, to: 1860')
  expect(describeFact('sizes', [{ low: 4, high: 6 }, 'XL'], source)).toBe('sizes: low: 4, high: 6; XL')
  expect(describeFact('estimate', { low: 20_000, high: 30_000 }, source)).toBe(
    'estimate: Low: $200.00, High: $300.00',
  )
})
