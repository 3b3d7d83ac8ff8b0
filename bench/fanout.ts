/**
 * Benchmark: one auction with 1,000 and 10,000 watchers, compared with uWebSockets.js and Socket.IO. Needs a
 * build.
 *
 * The systems are measured in alternating rounds, each in two parts. Bursts of 64 bids measure how many
 * events reach the watchers. Sequential bids measure how long a bid waits behind the previous bid's events.
 * Only events that a watcher received count.
 */
import { type Hall, openHouse, openSocketIo, openUws } from './halls.ts'
import { measureDelivery } from './load/delivery.ts'
import { missedZeros, type Rare, roseFrom } from './load/house.ts'
import type { BidReport, Pace } from './load/orders.ts'
import { type BenchOptions, median } from './report.ts'

const watcherCounts = [0, 1_000, 10_000]
const mostWatchers = Math.max(...watcherCounts)
/**
 * Bids come in bursts. Otherwise a fast server would send each event alone, while a slow one would batch
 * them.
 */
const atOnce = 64
const defaultRounds = 5
const defaultSeconds = 4
const warmUpMs = 1_000

interface Figure {
  readonly name: string
  readonly watchers: number
  readonly deliveriesPerSecond: number
  /** The p99 from sending a bid of a burst until a watcher has its event. */
  readonly deliveryP99Ms: number
  /** Accepted bids per second. */
  readonly eventsPerSecond: number
  /**
   * CPU time of all the system's processes per delivery. 0 if the OS does not report it or there are no
   * watchers.
   */
  readonly cpuMicrosPerDelivery: number
  /** CPU use of the watchers' process. Near 1, that process was the bottleneck. */
  readonly watchersCpuShare: number
  /** Latency of sequential bids. `null` if no bid got a response during the run. */
  readonly bidP50Ms: number | null
  readonly bidP99Ms: number | null
}

type Run = Omit<Figure, 'name' | 'watchers'>

export interface FanoutFigures {
  readonly passed: boolean
  readonly rounds: number
  readonly seconds: number
  readonly samples: readonly Figure[]
  readonly leftOut: readonly string[]
  readonly rare: Rare
  readonly missed: readonly string[]
}

/** `seconds` is the length of each part (default 4). Progress goes to stderr. */
export async function fanout(options: BenchOptions): Promise<FanoutFigures> {
  const { seconds = defaultSeconds, rounds = defaultRounds, peers = [] } = options
  const sizes = { bidders: atOnce, watcherCounts }
  const house = await openHouse(sizes)
  const halls = [house]
  const leftOut: string[] = []
  try {
    for (const open of [openUws, ...(peers.includes('socket.io') ? [openSocketIo] : [])]) {
      const hall = await open(sizes)
      if (typeof hall === 'string') leftOut.push(hall)
      else halls.push(hall)
    }
    for (const text of leftOut) say(text)
    for (const hall of halls) await runOn(hall, mostWatchers, warmUpMs)
    const before = await house.rare()
    const runs = new Map<string, { readonly hall: Hall; readonly watchers: number; readonly all: Run[] }>()
    for (let round = 0; round < rounds; round++) {
      for (const watchers of watcherCounts)
        for (const hall of halls) {
          const key = `${hall.name} ${watchers}`
          const { all } = runs.get(key) ?? { all: [] }
          runs.set(key, { hall, watchers, all: [...all, await runOn(hall, watchers, seconds * 1_000)] })
        }
      say(`round ${round + 1} of ${rounds}`)
    }
    const rare = roseFrom(before, await house.rare())
    const samples = [...runs.values()].map(({ hall, watchers, all }) => figureOf(hall.name, watchers, all))
    const missed = listFailures(samples, rare)
    return { passed: missed.length === 0, rounds, seconds, samples, leftOut, rare, missed }
  } finally {
    for (const hall of halls) await hall.close()
  }
}

const say = (text: string): void => void process.stderr.write(`fanout: ${text}\n`)

async function runOn(hall: Hall, watchers: number, ms: number): Promise<Run> {
  const auctionIds = [hall.auctionIds.get(watchers) as string]
  const bid = async (pace: Pace): Promise<BidReport> => {
    const report = await hall.bidders.bid({ auctionIds, ms, pace, listsBids: watchers > 0 })
    const strange = Object.keys(report.refused)
    if (strange.length > 0) throw new Error(`${hall.name}: bids were refused: ${strange.join(', ')}`)
    if (report.closed > 0) throw new Error(`${hall.name} closed ${report.closed} bidders`)
    return report
  }
  const [{ full, cpuMs }, counted] = await hall.crowd.countDuring(async () => {
    const before = hall.cpuMs() ?? 0
    const full = await bid({ inFlight: atOnce, isTogether: true })
    return { full, cpuMs: (hall.cpuMs() ?? 0) - before }
  })
  const delivery = measureDelivery(full.sentBids, await hall.crowd.settle())

  const { committed, waits } = await bid({ inFlight: 1 })
  // Events that are still on their way must not slow the next system.
  await hall.crowd.settle()
  return {
    deliveryP99Ms: delivery.p99Ms,
    deliveriesPerSecond: Math.round(counted.received / counted.seconds),
    eventsPerSecond: Math.round(full.accepted / full.seconds),
    cpuMicrosPerDelivery: counted.received === 0 ? 0 : (1_000 * cpuMs) / counted.received,
    watchersCpuShare: counted.cpuMs / (1_000 * counted.seconds),
    bidP50Ms: committed === 0 ? null : waits.p50Ms,
    bidP99Ms: committed === 0 ? null : waits.p99Ms,
  }
}

function figureOf(name: string, watchers: number, runs: readonly Run[]): Figure {
  /** Rounded to hundredths. A run without any response counts as the slowest. */
  const middle = (figure: keyof Run): number =>
    median(runs.map((run) => Math.round(100 * (run[figure] ?? Number.POSITIVE_INFINITY)))) / 100
  const wait = (figure: keyof Run): number | null => {
    const ms = middle(figure)
    return Number.isFinite(ms) ? ms : null
  }
  return {
    name,
    watchers,
    deliveriesPerSecond: middle('deliveriesPerSecond'),
    deliveryP99Ms: middle('deliveryP99Ms'),
    eventsPerSecond: middle('eventsPerSecond'),
    cpuMicrosPerDelivery: middle('cpuMicrosPerDelivery'),
    watchersCpuShare: middle('watchersCpuShare'),
    bidP50Ms: wait('bidP50Ms'),
    bidP99Ms: wait('bidP99Ms'),
  }
}

function listFailures(samples: readonly Figure[], rare: Rare): readonly string[] {
  const missed = [...missedZeros(rare)]
  for (const { bidP99Ms, deliveriesPerSecond, watchers } of samples.filter(
    ({ name }) => name === 'martillo',
  )) {
    if (watchers > 0 && deliveriesPerSecond === 0) missed.push(`${watchers} watchers got nothing`)
    if (bidP99Ms === null) missed.push(`no bid got a response beside ${watchers} watchers`)
  }
  return missed
}
