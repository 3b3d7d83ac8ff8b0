import { expect, test } from 'vitest'
import { missedTargets } from './commit-targets.ts'
import type { Figure } from './rounds.ts'

const figure = (name: string, inFlight: number, more: Partial<Figure>): Figure => ({
  name,
  inFlight,
  perSecond: 1_000,
  p50Ms: 1,
  p99Ms: 10,
  cpuMicros: 60,
  leastPerSecond: 0,
  mostPerSecond: 0,
  ...more,
})

test('targets are judged by their ratios, and not without their peer', () => {
  const own = [
    figure('one auction', 64, { perSecond: 1_500, p99Ms: 12 }),
    figure('one auction', 256, {}),
    figure('one auction', 1, { p50Ms: 99 }),
  ]
  expect(missedTargets([...own, figure('etcd', 64, {}), figure('etcd', 256, { perSecond: 2_000 })])).toEqual([
    'one auction, 64 in flight: 1.20 times the p99 of etcd, at most 1',
    'one auction, 256 in flight: 0.50 times the rate of etcd, at least 1.3',
  ])
})
