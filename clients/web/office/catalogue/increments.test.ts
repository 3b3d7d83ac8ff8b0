import { expect, test } from 'vitest'
import { incrementsForMode } from '../../../../protocol/sales/sale-modes.ts'
import { formatIncrements, readIncrements } from './increments.ts'

test.each(['USD', 'JPY', 'KWD'])('a table in %s reads back as it was shown', (currency) => {
  const table = [
    ...incrementsForMode('live', currency),
    { from: 10 ** 11, step: 1, stepBasisPoints: 250 },
    { from: 10 ** 12, step: 5_000, stepBasisPoints: 1_000 },
  ]
  expect(readIncrements(formatIncrements(table, currency), currency)).toEqual(table)
})

test('rows are sorted, and empty rows are skipped', () => {
  expect(
    readIncrements(
      [
        ['$200', '20'],
        ['', ' '],
        ['0', '10'],
      ],
      'USD',
    ),
  ).toEqual([
    { from: 0, step: 1_000 },
    { from: 20_000, step: 2_000 },
  ])
  expect(readIncrements([['', '']], 'USD')).toBeNull()
})

test.each([
  ['50', '5', 'increments-0', 'The lowest row must start at 0.'],
  ['100', '5', 'increments-1', 'Another row starts at this price.'],
  ['', '5', 'increments-0', 'Enter an amount.'],
  ['0', '0', 'increments-0-text', 'Enter an increment above zero.'],
  ['0', '0%', 'increments-0-text', 'Enter an increment above zero.'],
  ['0', '', 'increments-0-text', 'Enter an increment above zero.'],
])('the row "%s", "%s" is refused at %s', (from, step, fieldName, message) => {
  expect(() =>
    readIncrements(
      [
        [from, step],
        ['100', '10'],
      ],
      'USD',
    ),
  ).toThrow(expect.objectContaining({ fieldName, message }))
})
