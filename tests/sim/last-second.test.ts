import { range } from 'es-toolkit'
import { expect, test } from 'vitest'
import { planLastSecond, seedsPerMoment } from './last-second.ts'
import { play } from './testing/play.ts'

test.each([0, 1])('FAIR3 no failure of any role costs a bidder the lot, at moment %d', async (moment) => {
  for (const seed of range(moment * seedsPerMoment, (moment + 1) * seedsPerMoment)) {
    const { counts, violation } = await play({ seed, minutes: 1, lastSecond: planLastSecond(seed) })
    expect(violation, `npm run --silent sim -- --last-second --seed ${seed}`).toBeNull()
    expect(counts['lastSecond.sentInTime']).toBeGreaterThan(10)
  }
})

test('FAIR8 with hard deadlines, the same check finds bids that a frozen server made late', async () => {
  const lastSecond = { role: 'other server', kind: 'freeze', leadMs: 1_150, recoveryMs: 0 } as const
  const { violation } = await play({ seed: 1, minutes: 1, lastSecond })
  expect(violation?.rule).toBe('a failure costs no bidder the lot')
})
