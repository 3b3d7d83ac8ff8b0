import { expect, it } from 'vitest'
import { median } from './report.ts'

it('the median of an even number of ratios is not rounded to a whole number', () => {
  expect([median([1, 0.5, 0.75, 0.25]), median([3, 1, 2]), median([])]).toEqual([0.625, 2, 0])
})
