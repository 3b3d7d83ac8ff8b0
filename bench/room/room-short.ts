/** The short form of `room`: the last minute, a restart and the close, in a new house without office pages. */
import { mapValues, round, sumBy } from 'es-toolkit'
import { describeCurrentBuild, prepareRelease } from '../baseline.ts'
import type { BenchOptions } from '../report.ts'
import { type Ending, hasTls, playEnding, playSlowRestart, type RoomOrder, readRoomSize } from './evening.ts'
import { judgeGenerator, release } from './room.ts'

/** The highest ratio to the release that meets each target. */
const targets = {
  biddingCpuMs: 0.6,
  socketWrites: 0.45,
  bidP99Ms: 1,
  outbidP99Ms: 1,
  currentMs: 0.25,
  closeCpuMs: 0.4,
  ownBytes: 0.8,
}

type EndingCosts = Readonly<Record<keyof typeof targets, number>>

function readOrder(options: BenchOptions): RoomOrder {
  const build = describeCurrentBuild()
  const size = readRoomSize({ seconds: 30, pastSales: 0, ...options })
  return { size, build, writer: build, profile: options.profile }
}

export async function roomShort(options: BenchOptions) {
  const { baseline = release } = options
  const order = readOrder(options)
  const writer = baseline === 'none' ? order.build : prepareRelease(baseline)

  const now = await playEnding({ ...order, writer })
  const before = baseline === 'none' ? undefined : await playEnding({ ...order, writer, build: writer })
  return { ...order.size, hasTls, baseline, ...compareEndings(now, before) }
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
  const { close, lastMinute, restart } = ending.phases
  const all = Object.values(ending.phases)
  const costs: EndingCosts = {
    biddingCpuMs: lastMinute.cpuMs,
    socketWrites: lastMinute.socketWrites,
    bidP99Ms: lastMinute.bidP99Ms,
    outbidP99Ms: lastMinute.outbidP99Ms,
    currentMs: restart.recovery?.current.p99Ms ?? Number.NaN,
    closeCpuMs: close.cpuMs,
    ownBytes: Math.max(...all.map(({ ownBytes }) => ownBytes)),
  }
  const failed = sumBy(all, ({ failedReads, failedSteps }) => failedReads + failedSteps)
  return { costs, failed, generator: judgeGenerator([lastMinute, restart]), ...ending }
}

export function compareEndings(current: Ending, released: Ending | undefined) {
  const now = summarise(current)
  const before = released && summarise(released)
  const ratios = before && mapValues(now.costs, (cost, name) => round(cost / before.costs[name], 2))

  const missed = [
    ...(Object.keys(targets) as (keyof EndingCosts)[]).map(
      (name) =>
        before !== undefined &&
        !(now.costs[name] <= targets[name] * before.costs[name]) &&
        `${targets[name]} of the release's ${name}`,
    ),
    now.failed > 0 && 'no bid, read or page that fails',
    now.movedLots > 0 && 'no close that moves without a failure',
    [now, before].some((one) => one?.generator.isOverloaded) && 'a load generator that keeps up',
  ].filter((target) => target !== false)
  return { passed: missed.length === 0, missed, now, ...(before && { before, ratios }) }
}
