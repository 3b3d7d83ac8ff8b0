/**
 * Benchmark: a thousand auctions end within one second, while bidding continues in others. Needs a build.
 *
 * Lateness is measured from the deadline to the closing event's timestamp, and to its arrival at a watcher.
 * All processes share one clock.
 */
import { lastRelease } from '../tests/support/releases.ts'
import { withServer } from './baseline.ts'
import { type HouseOptions, LoadedHouse, missedZeros, type Rare, roseFrom } from './load/house.ts'
import type { BenchOptions, Spread } from './report.ts'

const bidders = 256
const endingCount = 1_000
const otherCount = 100
const bidsPerSecond = 1_000
/**
 * Time allowed for creating and watching the auctions: at least this, or `aheadTimes` the time that creating
 * the others took.
 */
const aheadMsMin = 20_000
const aheadTimes = 3
const withinMs = 1_000
const laterMsMax = 300

export interface CloseFigures {
  readonly passed: boolean
  readonly auctions: number
  readonly decidedLate: Spread
  readonly seenLate: Spread
  readonly bids: Spread
  /** Auctions that were extended because of an outage near their end. */
  readonly extended: number
  readonly rare: Rare
  readonly missed: readonly string[]
}

/** Also compares with the last release on two servers, where each close waits for the other server's heartbeat. */
export async function close({ auctions = endingCount }: BenchOptions) {
  const figures = await measure(auctions, {})
  const baseline = lastRelease().version
  const old = await withServer(baseline, (main) => measure(auctions, { servers: 2, mainOf: () => main }))
  const current = await measure(auctions, { servers: 2 })
  const twoServers = {
    release: baseline,
    releaseLatestMs: old.seenLate.maxMs,
    latestMs: current.seenLate.maxMs,
    extended: current.extended,
  }

  const missed = [...figures.missed, ...missedZeros({ 'extended with two servers': twoServers.extended })]
  if (twoServers.latestMs > twoServers.releaseLatestMs + laterMsMax)
    missed.push(`results at most ${laterMsMax} ms later than in ${baseline}`)
  return { ...figures, twoServers, missed, passed: missed.length === 0 }
}

async function measure(auctions: number, options: HouseOptions): Promise<CloseFigures> {
  const house = await LoadedHouse.open('cluster', bidders, options)
  try {
    const beganMs = Date.now()
    const others = await house.createAuctions(otherCount)
    const eachMs = (Date.now() - beganMs) / otherCount
    const aheadMs = Math.round(Math.max(aheadMsMin, aheadTimes * eachMs * auctions))
    const firstEnd = Date.now() + aheadMs
    const leftMs = (): number => {
      const ms = firstEnd - Date.now()
      if (ms <= 0) throw new Error(`${auctions} auctions took longer than ${aheadMs} ms to create`)
      return ms
    }
    const ending = await house.createAuctions(
      auctions,
      (at) => Date.now() + leftMs() + (withinMs * at) / auctions,
    )
    await house.watch(ending)
    const before = await house.rare()
    const ms = leftMs() + 2 * withinMs
    const bids = await house.load.bid({ auctionIds: others, ms, pace: { perSecond: bidsPerSecond } })
    const { decided, seen, extended } = await house.load.ends(auctions)
    const rare = roseFrom(before, await house.rare())
    const missed = missedZeros({ extended, ...rare })
    return {
      passed: missed.length === 0,
      auctions,
      decidedLate: decided,
      seenLate: seen,
      bids: bids.waits,
      extended,
      rare,
      missed,
    }
  } finally {
    await house.close()
  }
}
