/** The short form of `room`: the last minute, a restart and the close, in a new house without office pages. */
import { mapValues, round, sortBy, sumBy } from 'es-toolkit'
import { lastRelease } from '../../tests/support/releases.ts'
import { describeCurrentBuild, prepareRelease } from '../baseline.ts'
import { type BenchOptions, median } from '../report.ts'
import { type Ending, hasTls, playEnding, playSlowRestart, type RoomOrder, readRoomSize } from './evening.ts'
import { judgeGenerator } from './room.ts'

function readOrder(options: BenchOptions): RoomOrder {
  const build = describeCurrentBuild()
  const size = readRoomSize({ seconds: 30, pastSales: 0, ...options })
  return { size, build, writer: build, profile: options.profile }
}

export async function roomShort(options: BenchOptions) {
  const { baseline = lastRelease().version, rounds = 1 } = options
  const order = readOrder(options)
  const writer = baseline === 'none' ? order.build : prepareRelease(baseline)
  const current: Ending[] = []
  const released: Ending[] = []
  const sides = [{ build: order.build, endings: current }]
  if (baseline !== 'none') sides.push({ build: writer, endings: released })

  // Waiting times need the whole machine, so the builds alternate.
  while (current.length < rounds) {
    for (const { build, endings } of sides) endings.push(await playEnding({ ...order, writer, build }))
    sides.reverse()

    const { ratios } = compareEndings(current, released)
    if (ratios)
      process.stderr.write(`room: ratios after round ${current.length}: ${JSON.stringify(ratios)}\n`)
  }
  return { ...order.size, hasTls, baseline, rounds, ...compareEndings(current, released) }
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
