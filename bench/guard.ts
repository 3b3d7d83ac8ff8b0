/**
 * Benchmark: the CPU time and rate of bids, beside the last release on the same Node. Needs a build.
 *
 * Both clusters run throughout and take load in turn, so the result does not depend on the machine. It fails if a bid
 * costs much more CPU than in that release, or if a rare event (RARE1) occurs. The release workflow runs it.
 */
import { removeFolder, temporaryFolder } from '../tests/support/processes.ts'
import { lastRelease, unpackRelease } from '../tests/support/releases.ts'
import { type Contender, findPeers } from './contender.ts'
import { type HouseOptions, LoadedHouse, missedZeros, type Rare, roseFrom } from './load/house.ts'
import { etcd } from './peers/etcd.ts'
import type { BenchOptions } from './report.ts'
import { contenderOf, type Figure, inTurn } from './rounds.ts'

const inFlight = 256
const auctionCount = 1_000
const warmUpMs = 15_000
/** Identical builds can differ by more than a tenth. */
const cpuRatioMax = 1.2

export interface GuardFigures {
  readonly passed: boolean
  readonly baseline: string
  readonly rounds: number
  readonly seconds: number
  /** In order: the last release, the current build, and etcd if it was requested. */
  readonly samples: readonly Figure[]
  readonly leftOut: readonly string[]
  /** The current build's figures divided by the baseline's. */
  readonly ratios: { readonly cpu: number; readonly rate: number }
  readonly rare: Rare
  readonly missed: readonly string[]
}

export async function guard({ peers = [], rounds = 7, seconds = 10 }: BenchOptions): Promise<GuardFigures> {
  const release = lastRelease()
  const folder = temporaryFolder()
  const houses: LoadedHouse[] = []
  const { installed, leftOut } = findPeers([etcd], peers)
  const others: Contender[] = []
  async function open(name: string, options?: HouseOptions): Promise<[Contender, LoadedHouse]> {
    const house = await LoadedHouse.open('cluster', inFlight, options)
    houses.push(house)
    const contender = contenderOf(house, name, await house.createAuctions(auctionCount))
    await contender.run(inFlight, warmUpMs)
    return [contender, house]
  }
  try {
    const oldMain = unpackRelease(release, folder)
    const [old] = await open(release.version, { mainOf: () => oldMain })
    const [current, house] = await open('current')
    for (const peer of installed) others.push(...(await peer.open()))
    const before = await house.rare()
    const say = (text: string): void => void process.stderr.write(`guard: ${text}\n`)
    const samples = await inTurn([old, current, ...others], {
      inFlightCounts: [inFlight],
      rounds,
      seconds,
      say,
    })
    const rare = roseFrom(before, await house.rare())
    const ratios = compareBuilds(samples)
    const missed = [
      ...missedZeros(rare),
      ...(ratios.cpu > cpuRatioMax
        ? [`${ratios.cpu} times the CPU of ${release.version}, at most ${cpuRatioMax}`]
        : []),
    ]
    return {
      passed: missed.length === 0,
      baseline: release.version,
      rounds,
      seconds,
      samples,
      leftOut,
      ratios,
      rare,
      missed,
    }
  } finally {
    for (const one of [...others, ...houses]) await one.close()
    removeFolder(folder)
  }
}

function compareBuilds([old, current]: readonly Figure[]): GuardFigures['ratios'] {
  if (!old?.cpuMicros || !current?.cpuMicros)
    throw new Error('this system does not report the CPU time of processes')
  const divide = (name: 'cpuMicros' | 'perSecond'): number =>
    Math.round((100 * current[name]) / old[name]) / 100
  return { cpu: divide('cpuMicros'), rate: divide('perSecond') }
}
