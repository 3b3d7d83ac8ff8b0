/**
 * Experiment: orders on three state nodes, through one server and through twelve. Needs a build.
 *
 * Each server count gets a new cluster. Source: docs/reference/experiments.md, "Twelve replicas".
 */
import { sum } from 'es-toolkit'
import { tradeAt } from '../exchange.ts'
import { LoadedHouse } from '../load/house.ts'
import type { Spread } from '../report.ts'

const serverCounts = [1, 12] as const
/** The light load comes last, so that code that is still cold cannot make it an easy baseline. */
const ordersPerMinute = [10_000, 1_000] as const
/** The warm-up is heavier than either rate, and its checkpoint takes this long. */
const settleSeconds = 8
const traders = 256

export interface ReplicasFigures {
  readonly traders: number
  readonly seconds: number
  readonly runs: readonly ReplicasRun[]
}

interface ReplicasRun {
  readonly servers: number
  readonly ordersPerMinute: number
  readonly waits: Spread
  readonly tradesPerSecond: number
  /** Trades of which one side was not notified within ten seconds, which indicates overload. */
  readonly withoutNotice: number
  readonly refused: number
  /** CPU time per order, over all of the cluster's processes. */
  readonly cpuMicros: number | null
}

/** `seconds` is the time spent at each rate. The default includes one checkpoint. */
export async function replicas(seconds = 30): Promise<ReplicasFigures> {
  const runs: ReplicasRun[] = []
  for (const servers of serverCounts) {
    const house = await LoadedHouse.open('cluster', 0, { servers })
    try {
      await house.openMarket(traders)
      await house.warmUp()
      await tradeAt(house, ordersPerMinute[0], Math.min(seconds, settleSeconds))
      for (const perMinute of ordersPerMinute) {
        const cpuBefore = house.cpuMs
        const report = await tradeAt(house, perMinute, seconds)
        const cpuMs = house.cpuMs
        const cpu = cpuMs === undefined || cpuBefore === undefined ? null : cpuMs - cpuBefore
        runs.push({
          servers,
          ordersPerMinute: perMinute,
          waits: report.waits,
          tradesPerSecond: Math.round(report.trades / report.seconds),
          withoutNotice: report.withoutNotice,
          refused: sum(Object.values(report.refused)),
          cpuMicros: cpu === null ? null : Math.round((1_000 * cpu) / report.orders),
        })
        process.stderr.write(`replicas: ${JSON.stringify(runs.at(-1))}\n`)
      }
    } finally {
      await house.close()
    }
  }
  return { traders, seconds, runs }
}
