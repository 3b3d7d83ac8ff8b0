/**
 * Benchmark: bids from a WebSocket to three disks, compared with a minimal prototype and other systems. Needs
 * a build.
 *
 * All systems run throughout and are measured in alternating rounds, so that other load on the machine
 * affects them equally. Figures are medians of the rounds. It passes only if the targets are met and no rare
 * event (RARE1) occurred.
 */
import { missedTargets } from './commit-targets.ts'
import { type Contender, findPeers, type Peer, readPeerVersion } from './contender.ts'
import { LoadedHouse, missedZeros, type Rare, roseFrom } from './load/house.ts'
import { etcd } from './peers/etcd.ts'
import { openPrototype } from './prototype/prototype.ts'
import type { BenchOptions } from './report.ts'
import { contenderOf, type Figure, inTurn } from './rounds.ts'

const inFlightCounts = [1, 64, 256]
const bidders = Math.max(...inFlightCounts)
const auctionCount = 1_000
const defaultRounds = 5
const defaultSeconds = 4
const warmUpMs = 3_000
const peers: readonly Peer[] = [etcd]

export interface CommitFigures {
  readonly passed: boolean
  readonly rounds: number
  readonly seconds: number
  readonly samples: readonly Figure[]
  readonly peerVersions: readonly string[]
  readonly leftOut: readonly string[]
  readonly rare: Rare
  readonly missed: readonly string[]
}

/** `seconds` is the length of each run (default 4). Progress goes to stderr. */
export async function commit(options: BenchOptions): Promise<CommitFigures> {
  const { seconds = defaultSeconds, rounds = defaultRounds, peers: chosen = [] } = options
  const contenders: Contender[] = []
  const { installed, leftOut } = findPeers(peers, chosen)
  const house = await LoadedHouse.open('cluster', bidders)
  try {
    contenders.push(...(await houseContenders(house)), await openPrototype(bidders))
    for (const peer of installed) contenders.push(...(await peer.open()))
    for (const text of leftOut) say(text)
    for (const contender of contenders) await contender.run(bidders, warmUpMs)
    const before = await house.rare()
    const samples = await inTurn(contenders, { inFlightCounts, rounds, seconds, say })
    const rare = roseFrom(before, await house.rare())
    const missed = [...missedZeros(rare), ...missedTargets(samples)]
    const peerVersions = installed.map(readPeerVersion)
    return { passed: missed.length === 0, rounds, seconds, samples, peerVersions, leftOut, rare, missed }
  } finally {
    for (const contender of contenders) await contender.close()
    await house.close()
  }
}

const say = (text: string): void => void process.stderr.write(`commit: ${text}\n`)

/** Two workloads on the same cluster: all bids on one auction, and bids spread over many. */
async function houseContenders(house: LoadedHouse): Promise<readonly Contender[]> {
  const auctionIds = await house.createAuctions(auctionCount)
  return [
    contenderOf(house, 'one auction', auctionIds.slice(0, 1)),
    contenderOf(house, `${auctionCount} auctions`, auctionIds),
  ]
}
