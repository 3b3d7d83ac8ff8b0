import { expect, test } from 'vitest'
import { DiskLag } from './disk-lag.ts'

const tickMs = 25

/** A leader that appends one entry after the other. */
class Leader {
  readonly lag = new DiskLag({ electionTicks: 12, tickMs })
  term = 1
  #tick = 0
  #index = 0

  /** Returns the times of the attempts to hand over, in ms from the start of this call. */
  run(
    forMs: number,
    { ownMs, majorityMs, writeMs = ownMs }: { ownMs: number; majorityMs: number; writeMs?: number },
  ) {
    const attempts: number[] = []
    for (let nowMs = 0; nowMs < forMs;) {
      const lastIndex = ++this.#index
      for (let ageMs = 0; ageMs <= Math.max(ownMs, majorityMs) && nowMs < forMs; ageMs += tickMs) {
        const reach = (afterMs: number) => (ageMs >= afterMs ? lastIndex : lastIndex - 1)
        this.lag.advance({ lastIndex, commitIndex: reach(majorityMs), storedIndex: reach(ownMs), writeMs })
        if (this.lag.claimHandover(++this.#tick, this.term)) attempts.push(nowMs)
        nowMs += tickMs
      }
    }
    return attempts
  }
}

const hung = { ownMs: Number.POSITIVE_INFINITY, majorityMs: 0 }
const well = { ownMs: 0, majorityMs: 0 }

test('LINK20 a leader whose disk hangs hands over after three election timeouts, and pauses between attempts', () => {
  expect(new Leader().run(2_000, hung)).toEqual([900, 1_800])
})

test('LINK20 slow writes add up', () => {
  expect(new Leader().run(1_500, { ownMs: 300, majorityMs: 0 })).toEqual([950])
})

test.each([
  ['all disks are slow', { ownMs: 8_000, majorityMs: 4_000 }],
  ['no majority stores the entry', { ...hung, majorityMs: Number.POSITIVE_INFINITY }],
  ['backpressure holds the writes back', { ownMs: 2_000, majorityMs: 0, writeMs: 3 }],
  ['its disk is slower, but quick enough', { ownMs: 75, majorityMs: 0 }],
])('LINK20 a leader stays when %s', (_, disks) => {
  expect(new Leader().run(60_000, disks)).toEqual([])
})

test('LINK20 short stalls between quick writes do not add up', () => {
  const leader = new Leader()
  for (let round = 0; round < 20; round++) {
    expect(leader.run(525, { ownMs: 500, majorityMs: 0 })).toEqual([])
    leader.run(100, well)
  }
})

test('LINK20 a replica that soon leads again bears a longer lag, but not a hung disk', () => {
  const leader = new Leader()
  leader.run(1_000, hung)
  leader.run(1_000, well)
  expect(leader.lag.isLagging).toBe(false)

  leader.term = 3
  expect(leader.run(5_000, hung)).toEqual([4_500])
})
