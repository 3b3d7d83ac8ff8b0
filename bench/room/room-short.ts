/** The short form of `room`: the last minute, a restart and the close, in a new house without office pages. */
import { mapValues, pick, round, sortBy, sumBy, uniq } from 'es-toolkit'
import { lastRelease } from '../../tests/support/releases.ts'
import { type Build, describeCurrentBuild, prepareRelease } from '../baseline.ts'
import { type BenchOptions, median } from '../report.ts'
import { type Ending, hasTls, playEnding, playSlowRestart, type RoomOrder, readRoomSize } from './evening.ts'
import { judgeGenerator } from './room.ts'

function readOrder(options: BenchOptions): RoomOrder {
  const build = describeCurrentBuild()
  const size = readRoomSize({ seconds: 30, pastSales: 0, ...options })
  return { size, build, writer: build, profile: options.profile }
}

/**
 * The release whose room cost least. A comparison with only the last release would let each one lose a little.
 * Replace it when a release has no ratio above 1 against it.
 */
const bestRelease = '0.11.0'

interface Side {
  readonly version: string
  readonly build: Build
  readonly endings: Ending[]
}

function chooseBaselines({ baseline }: BenchOptions): string[] {
  if (baseline === undefined) return uniq([lastRelease().version, bestRelease])
  return baseline === 'none' ? [] : [baseline]
}

export async function roomShort(options: BenchOptions) {
  const { rounds = 1 } = options
  const order = readOrder(options)
  const current: Side = { version: 'current', build: order.build, endings: [] }
  const baselines = chooseBaselines(options).map(
    (version): Side => ({ version, build: prepareRelease(version), endings: [] }),
  )
  // Every build can open the data of the oldest.
  const writer = (baselines.at(-1) ?? current).build
  const compareWith = (side: Side | undefined) => compareEndings(current.endings, side?.endings ?? [])

  // Waiting times need the whole machine, so the builds take turns, and another one begins each round.
  const sides = [current, ...baselines]
  for (let finished = 1; finished <= rounds; finished++) {
    for (const { build, endings } of sides) endings.push(await playEnding({ ...order, writer, build }))
    sides.push(sides.shift() as Side)

    for (const side of baselines) {
      const ratios = JSON.stringify(compareWith(side).ratios)
      process.stderr.write(`room: ratios to ${side.version} after round ${finished}: ${ratios}\n`)
    }
  }

  const [first, best] = baselines
  const missed = uniq([first, best].flatMap((side) => compareWith(side).missed))
  return {
    ...order.size,
    hasTls,
    baseline: first?.version ?? 'none',
    rounds,
    ...compareWith(first),
    ...(best && { best: { version: best.version, ...pick(compareWith(best), ['before', 'ratios']) } }),
    passed: missed.length === 0,
    missed,
  }
}

/** Checks that no lot closes before a room is back, when the restarted server has only a quarter of a core. */
export async function roomSlow(options: BenchOptions) {
  const order = readOrder(options)
  const { firstCloseMs, movedLots, restart } = await playSlowRestart(order)
  const currentMs = restart.recovery?.current.p99Ms ?? Number.NaN
  const missed = [
    !(firstCloseMs > currentMs) && 'no close before 99% of the pages are current',
    movedLots > 0 && 'no close that moves without a failure',
  ].filter((target) => target !== false)
  return { ...order.size, passed: missed.length === 0, missed, currentMs, firstCloseMs, movedLots, restart }
}

function summarise(ending: Ending) {
  const { arrival, close, lastMinute, restart } = ending.phases
  const all = Object.values(ending.phases)
  const costs = {
    arrivalMs: arrival.ms,
    arrivalCpuMs: arrival.cpuMs,
    biddingCpuMs: lastMinute.cpuMs,
    socketWrites: lastMinute.socketWrites,
    bidP99Ms: lastMinute.bidP99Ms,
    outbidP99Ms: lastMinute.outbidP99Ms,
    visitP99Ms: restart.recovery?.visits.p99Ms ?? Number.NaN,
    recoveryBidP99Ms: restart.bidP99Ms,
    currentMs: restart.recovery?.current.p99Ms ?? Number.NaN,
    closeCpuMs: close.cpuMs,
    ownBytes: Math.max(...all.map(({ ownBytes }) => ownBytes)),
  }
  const failed = sumBy(all, ({ failedReads, failedSteps }) => failedReads + failedSteps)
  return { costs, failed, generator: judgeGenerator([lastMinute, restart]), ...ending }
}

type Summary = ReturnType<typeof summarise>

/** The run with the median time until the pages were current. */
const pickMiddle = (runs: readonly Summary[]): Summary | undefined =>
  sortBy(runs, [({ costs }) => costs.currentMs])[runs.length >> 1]

/** Gives the ratios of the medians. Runs in turn differ too much to fail on those, which is the job of `guard`. */
export function compareEndings(current: readonly Ending[], released: readonly Ending[]) {
  const own = current.map(summarise)
  const others = released.map(summarise)
  const before = pickMiddle(others)
  const findMedian = (runs: readonly Summary[], name: keyof Summary['costs']): number =>
    median(runs.map(({ costs }) => costs[name]))
  const ratios =
    before && mapValues(before.costs, (_, name) => round(findMedian(own, name) / findMedian(others, name), 2))

  const movedLots = sumBy(own, (run) => run.movedLots)
  const missed = [
    own.some(({ failed }) => failed > 0) && 'no bid, read or page that fails',
    movedLots > 0 && 'no close that moves without a failure',
    [...own, ...others].some(({ generator }) => generator.isOverloaded) && 'a load generator that keeps up',
  ].filter((target) => target !== false)
  return { passed: missed.length === 0, missed, movedLots, now: pickMiddle(own), before, ratios }
}
