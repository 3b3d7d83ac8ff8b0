import { expect, test } from 'vitest'
import { loadSimulator } from './testing/bundled.ts'

const { play } = await loadSimulator()

test('LONG1 every lot closes in the end, after blackouts of minutes, hours and days', async () => {
  const { counts, violation } = await play({ seed: 2, minutes: 1, hasBlackouts: true })
  expect(violation, 'npm run --silent sim -- --blackouts --seed 2').toBeNull()
  expect(counts['blackout.movedByDays']).toBeGreaterThanOrEqual(6)
}, 300_000)
