/**
 * Measures several systems in alternating rounds, so that noise affects them equally. Figures are medians of
 * the rounds. The order reverses with each round, because a system that has just been under load is still
 * writing a checkpoint, which slows down the next. An unexpected refusal fails the benchmark.
 */
import type { Contender, Run } from './contender.ts'
import type { LoadedHouse } from './load/house.ts'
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

interface Rounds {
  readonly inFlightCounts: readonly number[]
  readonly rounds: number
  /** The length of each run. */
  readonly seconds: number
  readonly say: (text: string) => void
}

export async function inTurn(
  contenders: readonly Contender[],
  { inFlightCounts, rounds, seconds, say }: Rounds,
): Promise<readonly Figure[]> {
  const runs = new Map<string, Run[]>()
  for (let round = 0; round < rounds; round++) {
    for (const inFlight of inFlightCounts)
      for (const contender of round % 2 === 0 ? contenders : contenders.toReversed()) {
        const run = await contender.run(inFlight, seconds * 1_000)
        const key = `${contender.name}\n${inFlight}`
        runs.set(key, [...(runs.get(key) ?? []), run])
      }
    say(`round ${round + 1} of ${rounds}`)
  }
  return [...runs].map(([key, all]) => figureOf(key, all))
}

/**
 * Wraps a running deployment as a contender that bids round-robin on these auctions. The caller must close
 * the deployment.
 */
export function contenderOf(house: LoadedHouse, name: string, auctionIds: readonly string[]): Contender {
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
