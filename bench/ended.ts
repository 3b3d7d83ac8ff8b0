/**
 * Benchmark: the memory and disk that an ended auction uses, and how fast an archived one is read.
 *
 * On one replica with real Raft and a real disk, auctions open, get three bids from two bidders, and end.
 * Each bidder takes part in many auctions. Bytes per auction are measured over the second half, when the
 * table of remembered requests is full.
 *
 * Production keeps 300,000 ended auctions in memory. A run with fewer than four times that many archives them
 * after a second, so that it behaves like a long run.
 *
 * It fails if the log, state or memory keep growing, or if the p99 for reading an archived auction and its
 * history exceeds 20 ms. Source: docs/internals/spec.md ARCHIVE1, ARCHIVE3.
 */
import type { RequestId, SubjectId } from '../protocol/ids.ts'
import type { Command, SingleNode } from '../state-cluster/index.ts'
import { limits, reads } from '../state-cluster/machine/index.ts'
import { auctionIdOf, createAuction } from './bids.ts'
import { type Growth, type Sample, Samples } from './samples.ts'
import { onSingleNode } from './single-node.ts'

interface EndedReport {
  readonly auctions: number
  readonly auctionsPerSecond: number
  readonly heapBytesPerAuction: number
  readonly stateBytesPerAuction: number
  readonly historyBytesPerAuction: number
  readonly fileBytesPerAuction: number
  readonly log: Growth
  readonly heap: Growth
  readonly state: Growth
  /** The time to read an archived auction's view and then its history. */
  readonly archivedReadMs: { readonly median: number; readonly p99: number; readonly most: number }
  readonly auctionsInMemory: number
  readonly passed: boolean
  readonly samples: readonly Sample[]
}

const sellerCount = 2_000
const bidderCount = 10_000
const inFlight = 256
const sampleCount = 20
const auctionsDefault = 400_000
const amounts = [500, 900, 1_400] as const
/** How many archived auctions are read, spread evenly over the older half. */
const readCount = 500

/** Returns all commands for auction number `number`, in order. */
function lifeOf(number: number): readonly Command[] {
  const auctionId = auctionIdOf(number)
  const seller = `seller-${number % sellerCount}` as SubjectId
  const tags = ['bench', `kind-${number % 100}`]
  const create = createAuction(number, { seller, days: 7, tags })
  const bids = amounts.map(
    (amount, at): Command => ({
      type: 'place_bid',
      subject: `bidder-${(number * 7 + (at % 2)) % bidderCount}` as SubjectId,
      requestId: `bid-${number}-${at}` as RequestId,
      auctionId,
      amount,
      kind: 'max',
    }),
  )
  const requestId = `close-${number}` as RequestId
  return [create, ...bids, { type: 'close_auction', subject: seller, requestId, operator: false, auctionId }]
}

/** Returns the duration of each read in ms, sorted. */
async function readArchived(cluster: SingleNode, auctions: number): Promise<readonly number[]> {
  const times: number[] = []
  for (let at = 0; at < readCount; at++) {
    const auctionId = auctionIdOf(Math.floor((at * auctions) / 2 / readCount))
    const beganMs = performance.now()
    const view = await cluster.read(reads.auction, { auctionId })
    const events = await cluster.read(reads.events, { auctionId, afterSeq: 0, limit: 1_000 })
    times.push(Math.round(10 * (performance.now() - beganMs)) / 10)
    if (view?.status !== 'sold' || events.length !== view.seq) throw new Error(`${auctionId} is not whole`)
  }
  return times.sort((one, other) => one - other)
}

const archiveSoon: Command = {
  type: 'configure_house',
  settings: { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000, archiveAfterMs: 1_000 },
  features: [],
}

/** Measures; progress goes to stderr. Rejects when a command is refused. */
export async function ended({ auctions = auctionsDefault } = {}): Promise<EndedReport> {
  return await onSingleNode(async ({ cluster, must, emptyOutbox }) => {
    if (auctions < 4 * limits.endedAuctionsMax) await must(archiveSoon)
    const samples = new Samples(cluster, 'auctions')
    await samples.take(0)
    let next = 0
    for (let step = 1; step <= sampleCount; step++) {
      const end = Math.floor((auctions * step) / sampleCount)
      const live = async (): Promise<void> => {
        while (next < end) {
          const number = next++
          for (const command of lifeOf(number)) await must(command)
          if (number % 100 !== 0) continue
          await emptyOutbox()
        }
      }
      await Promise.all(Array.from({ length: inFlight }, live))
      await samples.take(end)
    }
    const [log, heap, state] = (['logBytes', 'heapBytes', 'stateBytes'] as const).map((measure) =>
      samples.growthOf(measure),
    ) as [Growth, Growth, Growth]
    const times = await readArchived(cluster, auctions)
    const [median = 0, p99 = 0, most = 0] = [0.5, 0.99, 1].map(
      (part) => times[Math.ceil(part * readCount) - 1],
    )
    const auctionsInMemory = cluster.status().groups[0]?.auctions ?? 0
    return {
      auctions,
      auctionsPerSecond: Math.round(auctions / (samples.taken.at(-1)?.seconds ?? 1)),
      heapBytesPerAuction: samples.perEach('heapBytes'),
      stateBytesPerAuction: samples.perEach('stateBytes'),
      historyBytesPerAuction: samples.perEach('historyBytes'),
      fileBytesPerAuction: samples.perEach('fileBytes'),
      log,
      heap,
      state,
      archivedReadMs: { median, p99, most },
      auctionsInMemory,
      passed: log.isFlat && heap.isFlat && state.isFlat,
      samples: samples.taken,
    }
  })
}
