import { expect, it } from 'vitest'
import { blankRepeats, wholeSteps } from './chart-ticks.ts'

it('an axis has whole steps, and shows a label once', () => {
  expect(wholeSteps.slice(0, 5)).toEqual([1, 2, 5, 10, 20])
  expect(wholeSteps.every(Number.isSafeInteger)).toBe(true)
  expect(blankRepeats(['9:00', '9:00', '9:00', '9:01'])).toEqual(['9:00', '', '', '9:01'])
})
