/**
 * Benchmark: the CPU time of durable bids and of a returning room, beside the last release. Needs a build, and Linux.
 *
 * Both builds do the same work at the same time, so whatever else slows the machine slows them alike. It fails if the
 * current build needs over a tenth more CPU, or if a request fails. The release workflow runs it.
 */
import { mapValues, round, sumBy } from 'es-toolkit'
import { builtMain } from '../../tests/support/processes.ts'
import { lastRelease } from '../../tests/support/releases.ts'
import { withServer } from '../baseline.ts'
import { missedZeros } from '../load/house.ts'
import type { BenchOptions } from '../report.ts'
import { measureDurableBids } from './durable-bids.ts'
import type { Cost, Pair } from './pair.ts'
import { measureReturns } from './returning-room.ts'

/** Halfway between identical builds and the slowdown of a fifth that must be found. */
const cpuRatioMax = 1.1

export async function guard(options: BenchOptions) {
  const { baseline = lastRelease().version, guests = 2_000, rounds = 3, seconds = 15 } = options
  return await withServer(baseline, async (oldMain) => {
    const mains = { before: oldMain, now: builtMain() }
    const { costs, rare } = await measureDurableBids(mains, rounds, seconds)
    const returns = await measureReturns(mains, rounds, guests)

    const samples = [compareCosts('a durable bid', costs), compareCosts('a returning guest', returns)]
    const missed = [
      ...samples
        .filter(({ ratio }) => !(ratio <= cpuRatioMax))
        .map(({ ratio, work }) => `${work}: ${ratio} times the CPU of ${baseline}, at most ${cpuRatioMax}`),
      ...missedZeros(rare),
    ]
    return { passed: missed.length === 0, baseline, rounds, seconds, guests, samples, missed }
  })
}

/** Adds the rounds up, because a checkpoint can fall into different rounds for the two builds. */
function compareCosts(work: string, rounds: readonly Pair<Cost>[]) {
  const sides = { before: rounds.map(({ before }) => before), now: rounds.map(({ now }) => now) }
  const { before, now } = mapValues(
    sides,
    (costs) => (1_000 * sumBy(costs, ({ cpuMs }) => cpuMs)) / sumBy(costs, ({ count }) => count),
  )
  return { work, beforeMicros: round(before), nowMicros: round(now), ratio: round(now / before, 2) }
}
