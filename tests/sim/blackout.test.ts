import { expect, test } from 'vitest'
import { loadSimulator } from './testing/load-simulator.ts'

const { play } = loadSimulator()

test('LONG1 every lot closes in the end, after blackouts of minutes, hours and days', async () => {
  const { counts, violation } = await play({ seed: 2, minutes: 1, hasBlackouts: true })
  expect(violation, 'npm run --silent sim -- --blackouts --seed 2').toBeNull()
  expect(counts['blackout.movedByDays']).toBeGreaterThanOrEqual(6)
}, 300_000)

test.each([
  [7, 'returns'],
  [4, 'mostly stays away'],
  [1, 'stays away'],
  [2, 'goes home'],
  [5, 'has one third back'],
  [6, 'has two thirds back'],
])(
  'FAIR20 no lot sells unseen and every lot closes in the end, with seed %i and a room that %s',
  async (seed, ending) => {
    const { counts, violation } = await play({ seed, minutes: 1, hasLostRoom: true })
    expect(violation, `npm run --silent sim -- --lost-room --seed ${seed}`).toBeNull()
    expect(counts[`lostRoom.${ending}`]).toBe(1)
  },
  300_000,
)
