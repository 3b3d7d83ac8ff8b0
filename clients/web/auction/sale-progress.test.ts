import { expect, test } from 'vitest'
import { findLiveUntil } from './sale-progress.ts'

const hourMs = 3_600_000
const nowMs = 1_000 * hourMs

test('LIVE16 a sale is live while a lot is called, and for 15 minutes from the last call while lots remain', () => {
  expect(findLiveUntil({ uncalled: '1..3' })).toBe(0)
  expect(findLiveUntil({ uncalled: '', current: '3', lastCalledAt: nowMs })).toBe(Infinity)
  expect(findLiveUntil({ uncalled: '3', lastCalledAt: nowMs })).toBe(nowMs + hourMs / 4)
  expect(findLiveUntil(undefined)).toBe(0)
})
