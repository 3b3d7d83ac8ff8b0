/**
 * Bench: the longest event-loop turns of a cluster, and what filled them.
 *
 * Bids go to 1,000 auctions in turn, with 64 in flight. The house counts by itself only what stood still for 500 ms.
 * Invariant: the profiler runs in all of them and costs them some processor time, so no figure of another bench comes from
 * here. dist/ must be built. Source: docs/reference/spec.md RARE1.
 */
import { LoadedHouse, missedZeros, type Rare, roseFrom } from './load/house.ts'
import type { BenchOptions } from './report.ts'
import { type Turn, TurnsProbe } from './turns/turns.ts'

const auctionCount = 1_000
const inFlight = 64
const warmUpMs = 3_000
const longestCount = 5
const turnMsMax = 50

interface Figure extends Turn {
  readonly process: string
}

export interface StallFigures {
  readonly passed: boolean
  readonly seconds: number
  readonly bidsPerSecond: number
  /** The longest of each process. */
  readonly samples: readonly Figure[]
  readonly rare: Rare
  readonly missed: readonly string[]
}

/** `seconds`: 30 by default, in which each node writes several checkpoints. */
export async function stalls({ seconds = 30 }: BenchOptions): Promise<StallFigures> {
  const probe = new TurnsProbe()
  const house = await LoadedHouse.open('cluster', inFlight, { env: probe.env })
  try {
    const auctionIds = await house.createAuctions(auctionCount)
    await house.load.bid({ auctionIds, ms: warmUpMs, pace: { inFlight } })
    const before = await house.rare()
    for (const { pid } of house.processes) await probe.begin(pid)
    const report = await house.load.bid({ auctionIds, ms: seconds * 1_000, pace: { inFlight } })
    const samples: Figure[] = []
    for (const { name, pid } of house.processes)
      for (const turn of await probe.end(pid, longestCount)) samples.push({ process: name, ...turn })
    const rare = roseFrom(before, await house.rare())
    const missed = [
      ...samples
        .filter(({ ms }) => ms > turnMsMax)
        .map(({ process, ms, filledBy }) => `${process}: ${ms} ms in ${filledBy}, at most ${turnMsMax}`),
      ...missedZeros(rare),
    ]
    const bidsPerSecond = Math.round(report.committed / report.seconds)
    return { passed: missed.length === 0, seconds, bidsPerSecond, samples, rare, missed }
  } finally {
    await house.close()
    probe.close()
  }
}
