/**
 * A short fuzz run of everything that an anonymous client can send. The long version: `npm run attack --
 * fuzz`.
 */
import { expect, test } from 'vitest'
import { testSeed as seed } from '../support/seed.ts'
import { type FuzzSample, fuzz, judged } from './fuzz.ts'
import { lowsOf, slopePerMinute } from './memory.ts'

test(`EDGE20: no process ends, the operator is served, and nothing is kept (seed ${seed})`, async () => {
  const samples: FuzzSample[] = []
  const report = await fuzz({
    minutes: 0.08,
    seed,
    everyMs: 2_000,
    visitors: 1,
    note: (sample) => samples.push(sample),
  })
  expect(report.broken).toEqual([])
  expect(report.growth).toHaveLength(4)
  for (const sort of ['http', 'frames', 'fragments', 'neverReading', 'halfOpen', 'handshake', 'silence'])
    expect(report.visits[sort], sort).toBeGreaterThan(0)
  expect(samples.filter(({ process }) => process === 'house').length).toBeGreaterThan(2)
})

test('EDGE20: growth is found, by slope and by what is kept', () => {
  const line = [0, 1, 2, 3].map((minute) => ({ atMs: minute * 60_000, value: 100 + 2 * minute }))
  expect(slopePerMinute(line)).toBeCloseTo(2)
  // A leak under noise is found, noise alone is not.
  const noisy = (leak: number) =>
    Array.from({ length: 40 }, (_, at) => ({
      atMs: at * 15_000,
      value: 50 + (leak * at) / 4 + (at % 3) * 12 + (at === 37 ? 80 : 0),
    }))
  expect(slopePerMinute(lowsOf(noisy(1.5), 8))).toBeCloseTo(1.5, 0)
  expect(Math.abs(slopePerMinute(lowsOf(noisy(0), 8)))).toBeLessThan(0.1)
  const flat = { process: 'house', keptMiB: 1, livePerMinute: 0.1, privatePerMinute: 0.5 }
  expect(judged(10, [flat], [])).toEqual({ held: true, broken: [] })
  for (const growth of [{ keptMiB: 60 }, { livePerMinute: 2 }, { privatePerMinute: 5 }])
    expect(judged(10, [{ ...flat, ...growth }], []).broken).toHaveLength(1)
  expect(judged(10, [flat], ['it ended']).held).toBe(false)
})
