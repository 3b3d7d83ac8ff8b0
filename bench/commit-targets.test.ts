import { expect, test } from 'vitest'
import { missedTargets } from './commit-targets.ts'
import type { Figure } from './rounds.ts'

const figure = (name: string, inFlight: number, more: Partial<Figure>): Figure => ({
  ...{ name, inFlight, perSecond: 1_000, p50Ms: 1, p99Ms: 10, cpuMicros: 60 },
  ...{ leastPerSecond: 0, mostPerSecond: 0, ...more },
})

test('targets are judged by their ratios, and not without their peer', () => {
  const own = [
    figure('one auction', 64, { perSecond: 2_500, p99Ms: 6 }),
    figure('one auction', 256, { cpuMicros: 61 }),
  ]
  expect(
    missedTargets([...own, figure('etcd', 64, {}), figure('prototype', 256, { perSecond: 2_000 })]),
  ).toEqual([
    'one auction, 64 in flight: 0.60 times the p99 of etcd, at most 0.5',
    'one auction, 256 in flight: 0.50 times the rate of prototype, at least 0.6',
    'one auction, 256 in flight: 61 µs a bid, at most 60',
  ])
})
