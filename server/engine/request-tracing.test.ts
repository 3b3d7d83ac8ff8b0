import { expect, it } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { passingTraces } from '../../lib/runtime/traces.ts'
import { RequestTracing, tracedPerSecondMax } from './request-tracing.ts'

const context = `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01`

it('TRACE3 clients have so many requests a second followed, and the others are served without', () => {
  const clock = new ManualClock()
  const tracing = new RequestTracing(passingTraces, clock)
  const countOf = (requests: number): number =>
    Array.from({ length: requests }, () => tracing.begin('place_bid', context)).filter(Boolean).length
  expect(countOf(3 * tracedPerSecondMax)).toBe(tracedPerSecondMax)
  clock.advance(1_000)
  expect(tracing.begin('place_bid', 'nonsense')).toBeUndefined()
  expect(countOf(3 * tracedPerSecondMax)).toBe(tracedPerSecondMax)
})
