import { expect, test } from 'vitest'
import { drawTrend, listRises } from './trend.ts'

const at = (atMs: number, amount: number) => ({ atMs, amount })

test('FIGURES1: a retracted bid leaves no spike, and a corrected price rises at the purchase', () => {
  const prices = [at(1, 100), at(2, 9_000), at(3, 200)]
  expect(drawTrend(listRises({ amount: 250, soldAtMs: 7 }, prices, 99))).toEqual([
    { at: 1, raised: 100 },
    { at: 2, raised: 200 },
    { at: 7, raised: 250 },
  ])
  expect(listRises({ amount: 0 }, prices, 99)).toEqual([])
  expect(drawTrend([])).toEqual([])
})

test('FIGURES1: any number of rises gives 120 points in order, which end at their sum', () => {
  const trend = drawTrend(Array.from({ length: 12_000 }, (_, place) => at(12_000 - place, 3)))
  expect(trend).toEqual(
    Array.from({ length: 120 }, (_, place) => ({ at: 100 * (place + 1), raised: 300 * (place + 1) })),
  )
})
