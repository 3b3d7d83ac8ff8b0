/**
 * Benchmark: behaviour under overload.
 *
 * It measures the peak rate with 256 bids in flight, then offers 0.9, 2, 5, 10 and 20 times that rate, and
 * 0.9 again. Bids are sent on schedule, regardless of responses. It passes only if bids are committed at every
 * rate, every refusal is `overloaded`, twenty ordinary bidders are never refused, no socket is closed below the peak, no
 * rare event occurs, and the cluster's monitor never declares its server dead.
 */
import { omit } from 'es-toolkit'
import { type HouseKind, LoadedHouse, missedZeros, type Rare, roseFrom } from './load/house.ts'
import type { BidReport } from './load/orders.ts'
import { OrdinaryBidders, type OrdinaryCounts } from './load/ordinary-bidders.ts'
import type { BenchOptions, Spread } from './report.ts'

const bidderCount = 512
const auctionCount = 1_000
const inFlight = 256
const calmFactor = 0.9
const factors = [calmFactor, 2, 5, 10, 20, calmFactor]
const warmUpMs = 4_000
const restMs = 2_000

interface Offered {
  readonly factor: number
  readonly offeredPerSecond: number
  readonly committedPerSecond: number
  readonly goodput: number
  readonly committed: Spread
  readonly refused: Readonly<Record<string, number>>
  readonly refusal: Spread
  readonly unanswered: number
  readonly closed: number
  /** The longest delay in sending a bid. If it is large, the load generator was the bottleneck. */
  readonly lateMsMax: number
  /** Older results lack it. */
  readonly ordinary?: OrdinaryCounts
  /** How often the monitor declared the server dead. Older results lack it. */
  readonly declaredDead?: number
}

interface HouseFigures {
  readonly kind: HouseKind
  readonly peakPerSecond: number
  readonly offered: readonly Offered[]
  readonly rare: Rare
}

export interface ExhaustFigures {
  readonly passed: boolean
  readonly houses: readonly HouseFigures[]
  readonly missed: readonly string[]
}

/** `seconds` is the length of each step (default 10). Progress goes to stderr. */
export async function exhaust({ seconds = 10 }: BenchOptions): Promise<ExhaustFigures> {
  const houses: HouseFigures[] = []
  for (const kind of ['one process', 'cluster'] as const) houses.push(await ofHouse(kind, seconds * 1_000))
  const missed = houses.flatMap(({ kind, offered, rare }) =>
    listFailures(offered, rare).map((text) => `${kind}: ${text}`),
  )
  return { passed: missed.length === 0, houses, missed }
}

async function ofHouse(kind: HouseKind, ms: number): Promise<HouseFigures> {
  const house = await LoadedHouse.open(kind, bidderCount, { monitors: 1 })
  try {
    const [ordinaryLot, ...auctionIds] = await house.createAuctions(1 + auctionCount)
    const ordinary = await OrdinaryBidders.connect(house, ordinaryLot as string)
    await house.load.bid({ auctionIds, ms: warmUpMs, pace: { inFlight } })
    const before = await house.rare()
    const peak = await house.load.bid({ auctionIds, ms, pace: { inFlight } })
    const peakPerSecond = Math.round(peak.committed / peak.seconds)
    say(kind, `${peakPerSecond} a second with ${inFlight} in flight, p99 ${peak.waits.p99Ms} ms`)
    const offered: Offered[] = []
    for (const factor of factors) {
      const deadBefore = await house.countDeclaredDead()
      const load = house.load.bid({ auctionIds, ms, pace: { perSecond: factor * peakPerSecond } })
      const counts = await ordinary.bidDuring(load)
      const figures = offeredOf(await load, factor, peakPerSecond)
      const declaredDead = (await house.countDeclaredDead()) - deadBefore
      const step = { ...figures, ordinary: counts, declaredDead }
      say(kind, describeStep(step))
      offered.push(step)
      await new Promise((resolve) => setTimeout(resolve, restMs))
    }
    const rare = roseFrom(before, await house.rare())
    say(kind, `rare events, such as elections: ${JSON.stringify(rare)}`)
    return { kind, peakPerSecond, offered, rare }
  } finally {
    await house.close()
  }
}

const say = (kind: HouseKind, text: string): void => void process.stderr.write(`exhaust: ${kind}: ${text}\n`)

function describeStep(step: Required<Offered>): string {
  const { closed, committed, committedPerSecond, factor, goodput, ordinary, refusal, refused, unanswered } =
    step
  return [
    `${factor} times: ${committedPerSecond} committed a second (${goodput} of the peak)`,
    `p99 ${committed.p99Ms} ms`,
    `median of refusals ${refusal.p50Ms} ms`,
    `${refused['outcome_unknown'] ?? 0} unknown`,
    `${ordinary.failed} of ${ordinary.sent} ordinary bids failed`,
    `${closed} sockets closed`,
    `${unanswered} unanswered`,
    `declared dead ${step.declaredDead} times`,
    `generator up to ${step.lateMsMax} ms late`,
  ].join(', ')
}

function offeredOf(report: BidReport, factor: number, peakPerSecond: number): Offered {
  const committedPerSecond = Math.round(report.committed / report.seconds)
  return {
    factor,
    offeredPerSecond: Math.round(report.sent / report.seconds),
    committedPerSecond,
    goodput: Math.round((100 * committedPerSecond) / peakPerSecond) / 100,
    committed: report.waits,
    refused: report.refused,
    refusal: report.refusalWaits,
    unanswered: report.unanswered,
    closed: report.closed,
    lateMsMax: report.lateMsMax,
  }
}

function listFailures(offered: readonly Offered[], rare: Rare): readonly string[] {
  const missed = [...missedZeros(rare)]
  for (const { closed, declaredDead = 0, factor, goodput, ordinary, refused } of offered) {
    const zeros = {
      ...omit(refused, ['overloaded']),
      'ordinary bids that failed': ordinary?.failed ?? 0,
      'live servers declared dead': declaredDead,
    }
    missed.push(...missedZeros(zeros).map((line) => `${factor} times: ${line}`))
    if (goodput === 0) missed.push(`${factor} times: no bid was committed`)
    if (factor === calmFactor && closed > 0) missed.push(`${factor} times: ${closed} sockets were closed`)
  }
  return missed
}
