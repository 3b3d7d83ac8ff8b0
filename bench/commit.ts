/**
 * Benchmark: bids from a WebSocket to three disks, compared with a minimal prototype and other systems. Needs
 * a build.
 *
 * The systems are measured in alternating rounds, each freshly started, warmed up and alone on the
 * machine. Figures are medians of the rounds. It passes only if no rare
 * event (RARE1) occurred.
 */
import { type Contender, findPeers, type Peer } from './contender.ts'
import { missedZeros, type Rare } from './load/house.ts'
import { etcd } from './peers/etcd.ts'
import { openPrototype } from './prototype/prototype.ts'
import type { BenchOptions } from './report.ts'
import { type Figure, measureAlone, type OpenSystem, openCluster } from './rounds.ts'

const inFlightCounts = [1, 64, 256]
const bidders = Math.max(...inFlightCounts)
const auctionCount = 1_000
const defaultRounds = 5
const defaultSeconds = 4
/** A shorter run under full load can miss every checkpoint, which would flatter Martillo. */
const defaultBids = 100_000
const warmUpMs = 4_000
const peers: readonly Peer[] = [etcd]

export interface CommitFigures {
  readonly passed: boolean
  readonly rounds: number
  readonly seconds: number
  /** The fewest commits of each run under full load. */
  readonly bids: number
  readonly samples: readonly Figure[]
  readonly peerVersions: readonly string[]
  readonly leftOut: readonly string[]
  readonly rare: Rare
  readonly missed: readonly string[]
}

/** `seconds` is the least length of each run (default 4). Progress goes to stderr. */
export async function commit(options: BenchOptions): Promise<CommitFigures> {
  const { bids = defaultBids, seconds = defaultSeconds, rounds = defaultRounds, peers: chosen = [] } = options
  const { installed, leftOut } = findPeers(peers, chosen)
  for (const text of leftOut) say(text)
  const peerVersions = installed.map((peer) => `${peer.name} ${peer.readVersion()}`)

  const rare: Record<string, number> = {}
  const systems: readonly OpenSystem[] = [
    () => openCluster({ 'one auction': 1, [`${auctionCount} auctions`]: auctionCount }, bidders, rare),
    async () => [await openPrototype(bidders)],
    ...installed.map(({ open }) => open),
  ]
  const samples = await measureAlone(systems, warmUp, {
    inFlightCounts,
    rounds,
    seconds,
    say,
    fullLoadCommitsMin: bids,
  })

  const missed = missedZeros(rare)
  return { passed: missed.length === 0, rounds, seconds, bids, samples, peerVersions, leftOut, rare, missed }
}

const say = (text: string): void => void process.stderr.write(`commit: ${text}\n`)

/** Ends with a light load, so that the work which a heavy one leaves behind does not delay the first measurement. */
async function warmUp(contender: Contender): Promise<void> {
  await contender.run(bidders, warmUpMs)
  await contender.run(1, warmUpMs / 2)
}
