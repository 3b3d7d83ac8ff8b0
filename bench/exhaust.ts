/**
 * Benchmark: behaviour under overload.
 *
 * It measures the peak rate with 256 bids in flight, then offers 0.9, 2, 5, 10 and 20 times that rate, and
 * 0.9 again. Bids are sent on schedule, regardless of responses. It passes only if bids are committed at every
 * rate, no socket is closed below the peak, and no rare event occurs.
 */
import { type HouseKind, LoadedHouse, missedZeros, type Rare, roseFrom } from './load/house.ts'
import type { BidReport } from './load/orders.ts'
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
  const house = await LoadedHouse.open(kind, bidderCount)
  try {
    const auctionIds = await house.createAuctions(auctionCount)
    await house.load.bid({ auctionIds, ms: warmUpMs, pace: { inFlight } })
    const before = await house.rare()
    const peak = await house.load.bid({ auctionIds, ms, pace: { inFlight } })
    const peakPerSecond = Math.round(peak.committed / peak.seconds)
    say(kind, `${peakPerSecond} a second with ${inFlight} in flight`)
    const offered: Offered[] = []
    for (const factor of factors) {
      const report = await house.load.bid({ auctionIds, ms, pace: { perSecond: factor * peakPerSecond } })
      const step = offeredOf(report, factor, peakPerSecond)
      say(
        kind,
        `${factor} times: ${step.committedPerSecond} committed a second, p99 ${step.committed.p99Ms} ms`,
      )
      offered.push(step)
      await new Promise((resolve) => setTimeout(resolve, restMs))
    }
    const rare = roseFrom(before, await house.rare())
    return { kind, peakPerSecond, offered, rare }
  } finally {
    await house.close()
  }
}

const say = (kind: HouseKind, text: string): void => void process.stderr.write(`exhaust: ${kind}: ${text}\n`)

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
  for (const { closed, factor, goodput } of offered) {
    if (goodput === 0) missed.push(`${factor} times: no bid was committed`)
    if (factor === calmFactor && closed > 0) missed.push(`${factor} times: ${closed} sockets were closed`)
  }
  return missed
}
