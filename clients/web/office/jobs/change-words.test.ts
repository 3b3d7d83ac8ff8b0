import { expect, test } from 'vitest'
import { describeAmount } from './change-words.ts'

test('AUDIT9 a change says what the value was, also if it was not set', () => {
  expect(describeAmount({ name: 'paymentDays', after: 14 }, 'USD')).toBe(
    'Days until an invoice is due: not set → 14',
  )
  expect(describeAmount({ name: 'openingBid', before: 150, after: 250 }, 'USD')).toBe(
    'Opening bid: $1.50 → $2.50',
  )
  expect(describeAmount({ name: 'buyNowRemoved', before: 150, after: 0 }, 'USD')).toBe(
    'Buy-now price: $1.50 → not set',
  )
})
