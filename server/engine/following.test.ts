import { expect, it } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { passingTraces } from '../../lib/runtime/traces.ts'
import { Following, followedPerSecondMax } from './following.ts'

const context = `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01`

it('TRACE3 clients have so many requests a second followed, and the others are served without', () => {
  const clock = new ManualClock()
  const following = new Following(passingTraces, clock)
  const countOf = (requests: number): number =>
    Array.from({ length: requests }, () => following.begin('place_bid', context)).filter(Boolean).length
  expect(countOf(3 * followedPerSecondMax)).toBe(followedPerSecondMax)
  clock.advance(1_000)
  expect(following.begin('place_bid', 'nonsense')).toBeUndefined()
  expect(countOf(3 * followedPerSecondMax)).toBe(followedPerSecondMax)
})
