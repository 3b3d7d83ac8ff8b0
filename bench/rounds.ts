/**
 * Measures several systems in alternating rounds, so that noise affects them equally. Figures are medians of
 * the rounds. The order reverses with each round, because a system that has just been under load is still
 * writing a checkpoint, which slows down the next. An unexpected refusal fails the benchmark.
 */

import { once } from 'es-toolkit'
import type { Contender, Run } from './contender.ts'
import { LoadedHouse, roseFrom } from './load/house.ts'
import { median } from './report.ts'

export interface Figure {
  readonly name: string
  readonly inFlight: number
  readonly perSecond: number
  readonly p50Ms: number
  readonly p99Ms: number
  /** CPU time of all the system's processes per commit. 0 if the OS does not report it. */
  readonly cpuMicros: number
  /** The lowest and highest rate of any round. */
  readonly leastPerSecond: number
  readonly mostPerSecond: number
}

/** A longer run is a little slower, because checkpoints fall into it. */
const lengthMargin = 1.25

interface Rounds {
  readonly inFlightCounts: readonly number[]
  readonly rounds: number
  /** The length of each run. */
  readonly seconds: number
  /** The fewest commits of a run under the highest load. */
  readonly fullLoadCommitsMin: number
  readonly say: (text: string) => void
}

/** Starts a system, and returns a contender for each of its workloads. */
export type OpenSystem = () => Promise<readonly Contender[]>

/**
 * Each system is started and warmed up for each round, and has the machine to itself. An idle cluster uses CPU too, which
 * would count against its peer.
 */
export async function measureAlone(
  systems: readonly OpenSystem[],
  warmUp: (contender: Contender) => Promise<unknown>,
  { fullLoadCommitsMin, inFlightCounts, rounds, say, seconds }: Rounds,
): Promise<readonly Figure[]> {
  const runs = new Map<string, Run[]>()
  const measure = async (contenders: readonly Contender[]): Promise<void> => {
    for (const contender of contenders) await warmUp(contender)
    for (const inFlight of inFlightCounts)
      for (const contender of contenders) {
        const key = `${contender.name}\n${inFlight}`
        const commitsMin = inFlight === Math.max(...inFlightCounts) ? fullLoadCommitsMin : 0
        const run = await runAtLeast(contender, inFlight, seconds * 1_000, commitsMin)
        runs.getOrInsert(key, []).push(run)
      }
  }

  for (let round = 0; round < rounds; round++) {
    for (const open of round % 2 === 0 ? systems : systems.toReversed()) {
      const contenders = await open()
      await measure(contenders).finally(() => Promise.all(contenders.map((one) => one.close())))
    }
    say(`round ${round + 1} of ${rounds}`)
  }
  return [...runs].map(([key, all]) => figureOf(key, all))
}

/** A run that commits too little is dropped, and its rate gives the length of the next. */
async function runAtLeast(
  contender: Contender,
  inFlight: number,
  ms: number,
  commitsMin: number,
): Promise<Run> {
  const run = await contender.run(inFlight, ms)
  if (run.committed >= commitsMin) return run
  if (run.committed === 0) throw new Error(`${contender.name} committed nothing`)

  const longerMs = Math.ceil((lengthMargin * ms * commitsMin) / run.committed)
  return await runAtLeast(contender, inFlight, longerMs, commitsMin)
}

/**
 * Starts a cluster for `measureAlone`. `workloads` gives the number of auctions that each contender bids on, by its name.
 * Rare events under load are added to `rare`.
 */
export async function openCluster(
  workloads: Readonly<Record<string, number>>,
  bidders: number,
  rare: Record<string, number>,
): Promise<readonly Contender[]> {
  const house = await LoadedHouse.open('cluster', bidders)
  const close = once(() => house.close())
  const createAuctions = once(() => house.createAuctions(Math.max(...Object.values(workloads))))

  return Object.entries(workloads).map(([name, auctionCount]) => ({
    name,
    async run(inFlight, ms) {
      const auctionIds = (await createAuctions()).slice(0, auctionCount)
      const before = await house.rare()
      const run = await contenderOf(house, name, auctionIds).run(inFlight, ms)
      for (const [event, rise] of Object.entries(roseFrom(before, await house.rare())))
        rare[event] = (rare[event] ?? 0) + rise
      return run
    },
    close,
  }))
}

/**
 * Wraps a running deployment as a contender that bids round-robin on these auctions. The caller must close
 * the deployment.
 */
function contenderOf(house: LoadedHouse, name: string, auctionIds: readonly string[]): Contender {
  return {
    name,
    async run(inFlight, ms) {
      const before = house.cpuMs
      const report = await house.load.bid({ auctionIds, ms, pace: { inFlight } })
      const after = house.cpuMs
      const strange = Object.keys(report.refused)
      if (strange.length > 0) throw new Error(`bids were refused: ${strange.join(', ')}`)
      return { ...report, cpuMs: before === undefined || after === undefined ? undefined : after - before }
    },
    close: async () => undefined,
  }
}

function figureOf(key: string, runs: readonly Run[]): Figure {
  const [name = '', inFlight] = key.split('\n')
  const rates = runs.map(({ committed, seconds }) => Math.round(committed / seconds))
  const medianOf = (value: (run: Run) => number): number => median(runs.map(value))
  return {
    name,
    inFlight: Number(inFlight),
    perSecond: median(rates),
    p50Ms: medianOf(({ waits }) => waits.p50Ms),
    p99Ms: medianOf(({ waits }) => waits.p99Ms),
    cpuMicros: Math.round(medianOf(({ cpuMs = 0, committed }) => (1_000 * cpuMs) / committed)),
    leastPerSecond: Math.min(...rates),
    mostPerSecond: Math.max(...rates),
  }
}
