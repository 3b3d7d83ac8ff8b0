/**
 * Experiment: orders on three state nodes, through one server and through twelve. Needs a build.
 *
 * Each server count gets a new cluster. Source: docs/reference/experiments.md, "Twelve replicas".
 */
import { groupBy, sum, sumBy } from 'es-toolkit'
import { LoadedHouse } from '../load/house.ts'
import type { TradeReport } from '../load/orders.ts'
import { type Spread, spreadOf } from '../report.ts'

const serverCounts = [1, 12] as const
const heavyPerMinute = 10_000
const lightPerMinute = 1_000
/** The rates alternate this often, so that a slow minute of the machine cannot fall on one of them alone. */
const turnCount = 5
/** V8 goes on compiling for minutes, because twelve servers each get only a small part of the orders. */
const warmUpSecondsMax = 180
const traders = 256
const ordersPerTrade = 2

export interface ReplicasFigures {
  readonly traders: number
  readonly warmUpSeconds: number
  /** The number of trades at each rate. */
  readonly trades: number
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

interface Turn {
  readonly ordersPerMinute: number
  readonly report: TradeReport
  /** NaN if the OS does not report it. */
  readonly cpuMs: number
}

/** `seconds` is the whole time at the light rate. The default makes 2,500 trades, so that 25 decide the p99. */
export async function replicas(seconds = 300): Promise<ReplicasFigures> {
  const trades = Math.round((seconds * lightPerMinute) / 60 / ordersPerTrade)
  const warmUpSeconds = Math.min(seconds, warmUpSecondsMax)
  const runs: ReplicasRun[] = []
  for (const servers of serverCounts) {
    const turns = await measureCluster(servers, warmUpSeconds, trades)
    const byRate = Object.values(groupBy(turns, ({ ordersPerMinute }) => ordersPerMinute))
    const own = byRate.map((atRate) => addUp(servers, atRate))
    for (const run of own) process.stderr.write(`replicas: ${JSON.stringify(run)}\n`)
    runs.push(...own)
  }
  return { traders, warmUpSeconds, trades, runs }
}

async function measureCluster(servers: number, warmUpSeconds: number, trades: number): Promise<Turn[]> {
  const house = await LoadedHouse.open('cluster', 0, { servers })
  try {
    await house.openMarket(traders)
    await house.warmUp()
    await house.load.trade({ perSecond: heavyPerMinute / 60, ms: warmUpSeconds * 1_000 })

    const turns: Turn[] = []
    for (let turn = 0; turn < turnCount; turn++)
      for (const perMinute of [heavyPerMinute, lightPerMinute])
        turns.push(await takeTurn(house, perMinute, trades / turnCount))
    return turns
  } finally {
    await house.close()
  }
}

async function takeTurn(house: LoadedHouse, ordersPerMinute: number, trades: number): Promise<Turn> {
  await house.load.clear()
  const ms = (60_000 * ordersPerTrade * trades) / ordersPerMinute
  const before = house.cpuMs ?? Number.NaN
  const report = await house.load.trade({ perSecond: ordersPerMinute / 60, ms, listsTrades: true })
  return { ordersPerMinute, report, cpuMs: (house.cpuMs ?? Number.NaN) - before }
}

/** The percentiles are those of all trades of these turns together. */
function addUp(servers: number, turns: readonly Turn[]): ReplicasRun {
  const total = (part: (report: TradeReport) => number): number => sumBy(turns, ({ report }) => part(report))
  const waits = turns.flatMap(({ report }) => report.times?.map(([, waitMs]) => waitMs) ?? [])
  const cpuMicros = (1_000 * sumBy(turns, ({ cpuMs }) => cpuMs)) / total(({ orders }) => orders)
  return {
    servers,
    ordersPerMinute: (turns[0] as Turn).ordersPerMinute,
    waits: spreadOf(waits),
    tradesPerSecond: Math.round(total(({ trades }) => trades) / total(({ seconds }) => seconds)),
    withoutNotice: total(({ withoutNotice }) => withoutNotice),
    refused: total(({ refused }) => sum(Object.values(refused))),
    cpuMicros: Number.isNaN(cpuMicros) ? null : Math.round(cpuMicros),
  }
}
