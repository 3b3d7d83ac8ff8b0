/**
 * Bench: the house when far too much comes.
 *
 * It takes the peak with 256 bids in flight, then offers 0.9 of it, 2, 5, 10 and 20 times as much, and 0.9 again: bids
 * leave when they are due, whatever was answered.
 * Invariant: it passes only where committed bids stay near the peak and quick, and refusals come at once.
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

/** Shares of the peak, and times of the waits at 0.9 of it. */
const goodputMin = 0.85
const waitTimesMax = 3
const refusalMsMax = 50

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
  /** How late a bid left the load, at most: with much of it, the load was the limit. */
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

/** `seconds`: of each step; 10 by default. Progress goes to stderr. */
export async function exhaust({ seconds = 10 }: BenchOptions): Promise<ExhaustFigures> {
  const houses: HouseFigures[] = []
  for (const kind of ['one process', 'cluster'] as const) houses.push(await ofHouse(kind, seconds * 1_000))
  const missed = houses.flatMap(({ kind, offered, rare }) =>
    missedOf(offered, rare).map((text) => `${kind}: ${text}`),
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

/** What was not as it must be. */
function missedOf(offered: readonly Offered[], rare: Rare): readonly string[] {
  const [calm] = offered as readonly [Offered]
  const missed = [...missedZeros(rare)]
  for (const [at, { closed, factor, goodput, committed, refusal }] of offered.entries()) {
    const where = at > 0 && factor === calmFactor ? `${factor} times, afterwards` : `${factor} times`
    if (goodput < goodputMin) missed.push(`${where}: ${goodput} of the peak, at least ${goodputMin}`)
    if (closed > 0) missed.push(`${where}: ${closed} sockets were closed instead of being answered`)
    const waitMsMax = waitTimesMax * calm.committed.p99Ms
    if (committed.p99Ms > waitMsMax)
      missed.push(
        `${where}: committed bids waited ${committed.p99Ms} ms at p99, at most ${Math.round(waitMsMax)}`,
      )
    if (refusal.p99Ms > refusalMsMax)
      missed.push(`${where}: refusals took ${refusal.p99Ms} ms at p99, at most ${refusalMsMax}`)
  }
  return missed
}
