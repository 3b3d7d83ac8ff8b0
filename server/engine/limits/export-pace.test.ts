import { expect, test } from 'vitest'
import type { Clock } from '../../../lib/runtime/clock.ts'
import { ExportPace } from './export-pace.ts'

test('REPORT6 exports slow down when the p99 of bids rises, and recover when it falls', async () => {
  let nowMs = 0
  const clock: Clock = {
    nowMs: () => nowMs,
    monotonicMs: () => nowMs,
    setTimer(ms, fire) {
      nowMs += ms
      queueMicrotask(fire)
      return () => undefined
    },
  }
  const pace = new ExportPace(clock)
  const page = () =>
    pace.inTurn(async (limit, waitedMs) => {
      nowMs += 2
      return { limit, waitedMs }
    })
  /** One bid in fifty is slow, so the median never moves. */
  async function afterBids(count: number, slowSeconds: number) {
    for (let bid = 0; bid < count; bid++) pace.observe(bid % 50 === 0 ? slowSeconds : 0.001)
    await page()
    return await page()
  }
  expect(await afterBids(1_000, 0.005)).toEqual({ limit: 128, waitedMs: 18 })
  expect((await afterBids(200, 0.006)).waitedMs).toBe(38)
  expect((await afterBids(10_000, 0.006)).waitedMs).toBe(98)
  expect((await afterBids(10_000, 0.005)).waitedMs).toBe(2)
  nowMs += 5_000
  await expect(pace.inTurn(() => Promise.reject(new Error('no node')))).rejects.toThrow('no node')
  expect(await afterBids(0, 0)).toEqual({ limit: 2_048, waitedMs: 0 })
  const queued = Array.from({ length: 16 }, page)
  expect(pace.isFull).toBe(true)
  await Promise.all(queued)
  expect(pace.isFull).toBe(false)
})
