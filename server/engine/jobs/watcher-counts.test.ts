import { expect, it } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import {
  ClusterError,
  type Presence,
  presenceAuctionsMax,
  presenceReportMs,
} from '../../../state-cluster/index.ts'
import { WatcherCounts } from './watcher-counts.ts'

function open(sizes: readonly number[], elsewhere: Presence['elsewhere']) {
  const topics = new Map(sizes.map((size, at) => [`a${at}` as AuctionId, size]))
  const reports: (readonly number[])[] = []
  const report: Presence['report'] = async (counts) => void reports.push(counts.map(([, size]) => size))
  const clock = new ManualClock()
  const fault = (error: unknown): never => expect.unreachable(String(error))
  const counts = new WatcherCounts({
    presence: { report, elsewhere },
    clock,
    listWatched: () => topics.keys(),
    countHere: (id) => topics.get(id) ?? 0,
    fault,
  })
  return { clock, counts, reports, topics }
}

it('PAGE12 a server reports its most watched auctions, and then once that nobody watches', async () => {
  const sizes = Array.from({ length: 5 * presenceAuctionsMax }, (_, at) => 1 + ((at * 7_919) % 3_001))
  const { clock, counts, reports, topics } = open(sizes, async () => 0)
  counts.start()
  await clock.advance(presenceReportMs)
  topics.clear()
  await clock.advance(3 * presenceReportMs)
  counts.stop()
  expect(reports).toEqual([sizes.sort((a, b) => b - a).slice(0, presenceAuctionsMax), []])
})

it('PAGE12 the count is that of all servers, or of this one while the cluster does not answer', async () => {
  const id = 'a0' as AuctionId
  expect(await open([2], async () => 40).counts.of(id)).toBe(42)
  expect(await open([2], () => Promise.reject(new ClusterError('unsupported', ''))).counts.of(id)).toBe(2)
})
