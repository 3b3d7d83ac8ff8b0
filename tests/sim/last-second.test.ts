import { range } from 'es-toolkit'
import { expect, test } from 'vitest'
import { planLastSecond, seedsPerMoment } from './last-second.ts'
import { loadSimulator } from './testing/load-simulator.ts'

const { play } = loadSimulator()

// The first moment is the hardest: the failure comes just before the last bids. `npm run sim -- --last-second` tries the others.
const plans = range(seedsPerMoment).map((seed) => ({ ...planLastSecond(seed), seed }))

test.each(plans)(
  'FAIR3 no bidder loses the lot: $role, $kind (seed $seed)',
  async ({ seed, ...lastSecond }) => {
    const { counts, violation } = await play({ seed, minutes: 1, lastSecond })
    expect(violation, `npm run --silent sim -- --last-second --seed ${seed}`).toBeNull()
    expect(counts['lastSecond.sentInTime']).toBeGreaterThan(10)
  },
)

test('FAIR8 with hard deadlines, the same check finds bids that a frozen server made late', async () => {
  const lastSecond = { role: 'other server', kind: 'freeze', leadMs: 1_150, recoveryMs: 0 } as const
  const { violation } = await play({ seed: 1, minutes: 1, lastSecond })
  expect(violation?.rule).toBe('a failure costs no bidder the lot')
})

test.each([
  ['leader', 'slow disk', 1],
  ['leader', 'hung disk', 1],
  ['follower', 'hung disk', 0],
  ['every node', 'throttled disk', 0],
  ['every node', 'slow disk', 0],
] as const)('LINK20 %s with a %s: %i handovers', async (role, kind, handovers) => {
  const { counts, violation } = await play({ seed: 1, minutes: 1, lastSecond: { role, kind, leadMs: 9_900 } })
  expect(violation).toBeNull()
  expect(counts['rare.handover'] ?? 0).toBe(handovers)
})

test.each([
  ['other server', 'stop', 5_000],
  ['only server', 'starve', 400],
  ['only server', 'overload', 1_150],
  ['only server', 'slow return', 3_000],
] as const)(
  'FAIR10 %s, %s: only the rules of release 0.8.0 cost bidders the lot',
  async (role, kind, leadMs) => {
    const playWith = (hasOldServers: boolean) =>
      play({ seed: 1, minutes: 1, lastSecond: { role, kind, leadMs, hasOldServers } })
    expect((await playWith(false)).violation).toBeNull()
    expect((await playWith(true)).violation?.rule).toBe('a failure costs no bidder the lot')
  },
)

test.each(['owner', 'other server'] as const)(
  'FAIR12 a planned stop moves no close if all bidders move in time: %s',
  async (role) => {
    const lastSecond = { role, kind: 'rolling stop', leadMs: 5_000 } as const
    const { counts, violation } = await play({ seed: 1, minutes: 1, lastSecond })
    expect(violation).toBeNull()
    expect(counts['lastSecond.movedMs']).toBe(0)
  },
)
