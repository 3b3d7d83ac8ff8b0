import { expect, it } from 'vitest'
import { factsOf } from './lot-description.ts'

it.each([
  ['200', '$200.00'],
  ['120.5', '$120.50'],
  ['$1,200', '$1,200'],
  ['€90', '€90'],
  ['1.200', '1.200'],
  ['Priceless', 'Priceless'],
])('shows the value %s as %s', (value, shown) => {
  expect(factsOf({ currency: 'USD', item: { value, Seats: '2' } })).toEqual([
    ['Value', shown],
    ['Seats', '2'],
  ])
})
