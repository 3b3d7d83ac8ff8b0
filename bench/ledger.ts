/**
 * Benchmark: the cost of the ledger, in throughput and in bytes. Needs a build.
 *
 * Two clusters, with and without a ledger, run in pairs of alternating order, and the ratio is the median
 * over the pairs. The same bids then go to two single replicas, to compare their file sizes.
 */
import type { AuctionId, RequestId, SubjectId } from '../protocol/ids.ts'
import { reads } from '../state-cluster/index.ts'
import { until } from '../tests/support/processes.ts'
import { createAuction, groupId, serverId } from './bids.ts'
import type { Contender } from './contender.ts'
import { LoadedHouse } from './load/house.ts'
import { type BenchOptions, median } from './report.ts'
import { contenderOf, type Figure, inTurn } from './rounds.ts'
import { type Sample, Samples } from './samples.ts'
import { onSingleNode } from './single-node.ts'

const inFlight = 64
const auctionCount = 64
const warmUpMs = 8_000
const storedBids = 200_000
const ratioMin = 0.95
const bytesPerEventMax = 40

export async function ledger({ rounds = 15, seconds = 3 }: BenchOptions) {
  const pairs = await inPairs(rounds, seconds)
  const ratios = pairs.map(
    ([without, within]) => Math.round((1_000 * within.perSecond) / without.perSecond) / 1_000,
  )
  const ratio = median(ratios)
  const sideOf = (at: 0 | 1) => ({
    perSecond: median(pairs.map((pair) => pair[at].perSecond)),
    cpuMicros: median(pairs.map((pair) => pair[at].cpuMicros)),
  })
  const plain = await storedBytes(false)
  const proven = await storedBytes(true)
  const bytesPerEvent = Math.round((10 * (proven.bytes - plain.bytes)) / proven.events) / 10
  const missed = [
    ...(ratio < ratioMin
      ? [`bids a second with the ledger: ${ratio} of those without, at least ${ratioMin}`]
      : []),
    ...(bytesPerEvent > bytesPerEventMax
      ? [`bytes an event: ${bytesPerEvent}, at most ${bytesPerEventMax}`]
      : []),
  ]
  return {
    passed: missed.length === 0,
    inFlight,
    without: sideOf(0),
    withLedger: sideOf(1),
    ratio,
    ratios,
    bytesPerEvent,
    missed,
  }
}

async function inPairs(rounds: number, seconds: number): Promise<readonly (readonly [Figure, Figure])[]> {
  const houses: LoadedHouse[] = []
  const contenders: Contender[] = []
  try {
    for (const hasLedger of [false, true]) {
      const house = await LoadedHouse.open('cluster', inFlight, {
        env: { MARTILLO_LEDGER: String(hasLedger) },
      })
      houses.push(house)
      contenders.push(contenderOf(house, String(hasLedger), await house.createAuctions(auctionCount)))
      if ((await fetch(`${house.url}/ledger`)).ok !== hasLedger)
        throw new Error('the setting did not reach the house')
    }
    for (const contender of contenders) await contender.run(inFlight, warmUpMs)
    const pairs: [Figure, Figure][] = []
    for (let round = 1; round <= rounds; round++) {
      const turned = <T>(two: readonly T[]): readonly T[] => (round % 2 === 0 ? two.toReversed() : two)
      const say = () => process.stderr.write(`ledger: round ${round} of ${rounds}\n`)
      pairs.push(
        turned(await inTurn(turned(contenders), { inFlightCounts: [inFlight], rounds: 1, seconds, say })) as [
          Figure,
          Figure,
        ],
      )
    }
    return pairs
  } finally {
    for (const house of houses) await house.close()
  }
}

/** Returns the bytes in use without the log, whose length depends on when it was last compacted. */
function storedBytes(opensLedger: boolean): Promise<{ readonly bytes: number; readonly events: number }> {
  return onSingleNode(
    async ({ cluster, must }) => {
      await must(createAuction(0, { days: 1 }))
      const bid = (number: number) => {
        const atMs = Date.now()
        return must({
          type: 'place_bid',
          subject: `bidder-${number % 50}` as SubjectId,
          requestId: `bid-${number}` as RequestId,
          auctionId: 'auction-0' as AuctionId,
          amount: 1_000_000 * (number + 1),
          kind: 'max',
          ...(opensLedger && { arrival: { serverId, atMs, wallMs: atMs } }),
        })
      }
      for (let from = 0; from < storedBids; from += 250)
        await Promise.all(Array.from({ length: 250 }, (_, at) => bid(from + at)))
      const appliedIndex = cluster.status().groups[0]?.appliedIndex ?? 0
      await until(
        'a checkpoint of all bids',
        () => (cluster.status().groups[0]?.checkpointIndex ?? 0) >= appliedIndex,
      )
      const samples = new Samples(cluster, 'bids')
      await samples.take(storedBids)
      const { logBytes, usedBytes } = samples.taken[0] as Sample
      const stream = await cluster.read(reads.stream, { groupId, kind: 'house', key: '', limit: 1 })
      return { bytes: usedBytes - logBytes, events: stream?.end ?? 0 }
    },
    { opensLedger, checkpointMs: 1_000 },
  )
}
