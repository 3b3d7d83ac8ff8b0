import { expect, test } from 'vitest'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { findLiveUntil, findRostrumTime } from './sale-progress.ts'

const hourMs = 3_600_000
const nowMs = 1_000 * hourMs

test('LIVE16 a sale is live while a lot is called, and for 15 minutes from the last call while lots remain', () => {
  expect(findLiveUntil({ uncalled: '1..3' })).toBe(0)
  expect(findLiveUntil({ uncalled: '', current: '3', lastCalledAt: nowMs })).toBe(Infinity)
  expect(findLiveUntil({ uncalled: '3', lastCalledAt: nowMs })).toBe(nowMs + hourMs / 4)
  expect(findLiveUntil(undefined)).toBe(0)
})

test('LIVE17 the rostrum appears with the first call, or 15 minutes before the start of the next lot’s section', () => {
  const sale = {
    opensAt: nowMs,
    sections: [{ id: 'evening', opensAt: nowMs + hourMs }],
  } as unknown as SaleBody
  const waiting = { uncalled: '1..3' }
  expect(findRostrumTime(sale, waiting, undefined)).toBe(nowMs - hourMs / 4)
  expect(findRostrumTime(sale, waiting, 'evening')).toBe(nowMs + (3 * hourMs) / 4)
  expect(findRostrumTime({} as SaleBody, waiting, undefined)).toBe(Infinity)
  expect(findRostrumTime(sale, { ...waiting, current: '4' }, undefined)).toBe(0)
  expect(findRostrumTime(sale, { ...waiting, lastCalledAt: 1 }, undefined)).toBe(0)
})
