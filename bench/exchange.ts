/**
 * Benchmark: the time until both sides of a trade are notified. Needs a build.
 *
 * It runs three state nodes and two servers, with the two traders of a trade on different servers. Orders are
 * sent on schedule at 1,000 to 1,000,000 per minute. Latency counts from when an order was due, so
 * a stall shows in every trade that it delays.
 *
 * It passes only if both sides are notified of every trade and no rare event occurred (docs/internals/spec.md
 * RARE1).
 */
import { omit } from 'es-toolkit'
import { LoadedHouse, missedZeros, type Rare, roseFrom } from './load/house.ts'
import type { TradeReport } from './load/orders.ts'
import type { BenchOptions } from './report.ts'

const traders = 256
const servers = 2
const ordersPerMinute = [1_000, 10_000, 60_000, 1_000_000] as const

export interface AtRate extends TradeReport {
  readonly ordersPerMinute: number
  readonly rare: Rare
}

export interface ExchangeFigures {
  readonly passed: boolean
  readonly traders: number
  readonly servers: number
  readonly rates: readonly AtRate[]
  readonly missed: readonly string[]
}

/** `seconds`: 60 by default, at each rate. */
export async function exchange({ seconds = 60 }: BenchOptions): Promise<ExchangeFigures> {
  const house = await LoadedHouse.open('cluster', 0, { servers })
  try {
    await house.openMarket(traders)
    await house.warmUp()
    const rates: AtRate[] = []
    for (const perMinute of ordersPerMinute) {
      rates.push(await tradeAt(house, perMinute, seconds))
      process.stderr.write(`exchange: ${perMinute} orders a minute, p99 ${rates.at(-1)?.waits.p99Ms} ms\n`)
    }
    const missed = rates.flatMap(missedAt)
    return { passed: missed.length === 0, traders, servers, rates, missed }
  } finally {
    await house.close()
  }
}

async function tradeAt(house: LoadedHouse, perMinute: number, seconds: number): Promise<AtRate> {
  const perSecond = perMinute / 60
  await house.load.clear()
  const before = await house.rare()
  const report = await house.load.trade({ perSecond, ms: seconds * 1_000 })
  return { ordersPerMinute: perMinute, ...report, rare: roseFrom(before, await house.rare()) }
}

function missedAt({ closed, ordersPerMinute: perMinute, rare, refused, withoutNotice }: AtRate): string[] {
  // The highest rate is beyond a small machine, which is right to refuse some of it.
  const failed = perMinute === Math.max(...ordersPerMinute) ? omit(refused, ['overloaded']) : refused
  const zeros = { ...rare, ...failed, 'trades without a notice': withoutNotice, 'sockets closed': closed }
  return missedZeros(zeros).map((line) => `at ${perMinute} a minute, ${line}`)
}
