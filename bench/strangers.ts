/**
 * Benchmark: bid latency while anonymous clients request as much as one address is allowed to. Needs a build.
 *
 * Different crowds of such clients connect, one after another, to the server that takes the bids. It passes
 * only if no bid fails or takes over a second, no close moved, and
 * no rare event occurred (docs/internals/spec.md RARE1).
 */
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { type AuctionId, connectHttp } from '../clients/core/index.ts'
import { removeFolder, temporaryFolder } from '../tests/support/processes.ts'
import { largeLots, seedArchive, smallLots } from './load/archive.ts'
import { type HouseKind, LoadedHouse, missedZeros, type Rare, roseFrom } from './load/house.ts'
import { LoadProcess } from './load/load.ts'
import { bookOf } from './load/market.ts'
import type { StrangersOrder } from './load/orders.ts'
import type { BenchOptions, Spread } from './report.ts'

const bidders = 64
const bidsPerSecond = 500
const ordersPerSecond = 200
const auctionCount = 2_000
const warmUpMs = 8_000
const waitMsMax = 1_000
/** Bids go on for so long after a crowd has dropped its connections. */
const leavingMs = 1_000

type Crowd = Omit<StrangersOrder, 'order' | 'url'>

/** `busy` has the bids; `long` has nearly as many events as a subscription may resume. */
function crowdsOf([busy, long, ...others]: readonly string[]): Readonly<Record<string, Crowd>> {
  const frame = (type: string, fields: object): string => JSON.stringify({ type, id: 1, ...fields })
  const stream = `auction/${busy}`
  const book = frame('subscribe_book', { bookId: bookOf(0), depth: 100 })
  const resume = frame('subscribe', { auctionId: long, since: { epoch: 0, seq: 0 } })
  const readLive = (path: string, id = 0): string => frame('read', { id, path, live: true })
  const bidsOn = (lots: readonly string[]): Crowd => {
    const bid = (at: number) => ({ auctionId: lots[at % lots.length], amount: 1, requestId: `late-${at}` })
    const frames = Array.from({ length: 1_500 }, (_, at) => frame('place_bid', bid(at)))
    return { count: 1, frames, isRegistered: true, isRepeated: true }
  }
  return {
    nobody: { count: 0 },
    '10,000 follow a stream': { count: 10_000, frames: [frame('subscribe_stream', { stream })] },
    '10,000 follow it from its beginning': {
      count: 10_000,
      frames: [frame('subscribe_stream', { stream, since: '0' })],
    },
    '10,000 watch a book': { count: 10_000, frames: [book] },
    '1,000 ask for a book again and again': { count: 1_000, frames: [book], isRepeated: true },
    '1,000 resume an auction from its beginning': { count: 1_000, frames: [resume], isRepeated: true },
    '200 watch 2,000 auctions each': {
      count: 200,
      frames: others.map((auctionId) => frame('subscribe', { auctionId })),
    },
    '1,000 keep changing their boards': {
      count: 1_000,
      frames: [0, 100, 200].map((from) => frame('board', { lots: [busy, ...others.slice(from, from + 99)] })),
      isRepeated: true,
    },
    '200 ask for the time 20,000 times each': {
      count: 200,
      frames: Array(20_000).fill(frame('sync_time', { t0: 1 })),
    },
    '10,000 read an auction live': { count: 10_000, frames: [readLive(`/auctions/${busy}`)] },
    '50 hold 500 different live reads each': {
      count: 50,
      frames: Array.from({ length: 500 }, (_, at) => readLive(`/auctions/${busy}/bids?limit=${at + 1}`, at)),
    },
    '1,000 sync a live catalogue again and again': {
      count: 1_000,
      frames: [readLive('/auctions?limit=1000'), frame('sync_reads', {})],
      isRepeated: true,
    },
    '1,000 read pages of a stream': { count: 1_000, paths: [`/streams/auction/${long}?limit=1000`] },
    '1,000 read pages of bids': { count: 1_000, paths: [`/auctions/${long}/bids?limit=1000`] },
    '2,000 read an auction': { count: 2_000, paths: [`/auctions/${busy}`] },
    '2,000 ask for one that is not there': { count: 2_000, paths: ['/auctions/nothing'] },
    '1,000 read the catalogue': { count: 1_000, paths: ['/auctions?limit=1000'] },
    '1,000 search it': { count: 1_000, paths: ['/auctions?q=nothing'] },
    '1,000 read candles': { count: 1_000, paths: [`/books/${bookOf(0)}/candles`] },
    '2,000 read large archived auctions': { count: 2_000, paths: largeLots.map((id) => `/auctions/${id}`) },
    '1,000 list those that were sold': { count: 1_000, paths: ['/auctions?status=sold&limit=4'] },
    '1,000 list them by a tag that none has': { count: 1_000, paths: ['/auctions?tag=nothing&limit=1'] },
    'one registers, and bids on large archived auctions': bidsOn(largeLots),
    'one registers, and bids on small ones': bidsOn(smallLots),
  }
}

export interface BesideCrowd {
  readonly strangers: string
  readonly bids: Spread
  /** Bids that were refused or not answered. */
  readonly failed: number
  readonly rare: Rare
}

export interface StrangersFigures {
  readonly passed: boolean
  readonly bidsPerSecond: number
  readonly kind: HouseKind
  readonly crowds: readonly BesideCrowd[]
  readonly missed: readonly string[]
}

/** `seconds` is the time spent with each crowd (default 4). */
export async function strangers({
  crowds = '',
  seconds = 4,
  single,
}: BenchOptions): Promise<StrangersFigures> {
  const kind = single ? 'one process' : 'cluster'
  const folder = temporaryFolder()
  try {
    await seedArchive(folder, single ? [1] : [1, 2, 3])
    return await beside(kind, folder, seconds, new RegExp(crowds))
  } finally {
    removeFolder(folder)
  }
}

async function beside(
  kind: HouseKind,
  folder: string,
  seconds: number,
  chosen: RegExp,
): Promise<StrangersFigures> {
  const dataDirOf = (name: string) => (name.startsWith('node-') ? join(folder, name) : undefined)
  const house = await LoadedHouse.open(kind, 0, { dataDirOf })
  const bidding = await LoadProcess.start()
  try {
    const { operatorToken, url, urls } = house
    const ids = await house.createAuctions(auctionCount + 2)
    await bidding.connect({ urls, operatorToken, bidders })
    await bidding.bid({ auctionIds: ids.slice(0, 2), ms: 9_000, pace: { perSecond: 2_000 } })
    await house.openMarket(2)
    // Warm up first. Otherwise the baseline without a crowd would be slow.
    await Promise.all([
      bidding.bid({ auctionIds: ids.slice(0, 1), ms: warmUpMs, pace: { perSecond: bidsPerSecond } }),
      house.load.trade({ ms: warmUpMs, perSecond: 2 * ordersPerSecond }),
    ])

    const crowds: BesideCrowd[] = []
    const moves: string[] = []
    for (const [name, crowd] of Object.entries(crowdsOf(ids))) {
      if (crowd.count > 0 && !chosen.test(name)) continue
      await house.load.clear()
      const before = await house.rare()
      const load = await LoadProcess.start()
      const ms = 1_000 * seconds + leavingMs
      const closing = await house.createAuctions(Math.ceil(seconds), (at) => Date.now() + 1_000 * (at + 1.5))
      const [{ committed, refused, unanswered, waits }] = await Promise.all([
        bidding.bid({ auctionIds: ids.slice(0, 1), ms, pace: { perSecond: bidsPerSecond } }),
        house.load.trade({ ms, perSecond: ordersPerSecond }),
        Promise.all([load.beginStrangers({ url, ...crowd }), setTimeout(1_000 * seconds)]).finally(() =>
          load.stop(),
        ),
      ])
      const failed = Object.values(refused).reduce((sum, count) => sum + count, unanswered)
      crowds.push({ strangers: name, bids: waits, failed, rare: roseFrom(before, await house.rare()) })
      const moved = await countMovedCloses(house, closing)
      moves.push(...missedZeros({ 'closes that moved': moved }).map((line) => `${name}: ${line}`))
      process.stderr.write(
        `strangers: ${name}: ${committed} bids, ${failed} failed, ${moved} closes moved, p50 ${waits.p50Ms} ms, p99 ${waits.p99Ms} ms\n`,
      )
    }
    const missed = [...crowds.flatMap(missedBeside), ...moves]
    return { passed: missed.length === 0, bidsPerSecond, kind, crowds, missed }
  } finally {
    bidding.stop()
    await house.close()
  }
}

async function countMovedCloses(house: LoadedHouse, ids: readonly string[]): Promise<number> {
  const http = connectHttp(house.url, house.operatorToken)
  const lots = await Promise.all(ids.map((id) => http.auction(id as AuctionId)))
  return lots.filter(({ extendedByOutage }) => extendedByOutage).length
}

function missedBeside({ bids, failed, rare, strangers: name }: BesideCrowd): readonly string[] {
  const late = bids.maxMs > waitMsMax ? [`a bid waited ${bids.maxMs} ms, at most ${waitMsMax}`] : []
  return [...missedZeros({ ...rare, 'bids that failed': failed }), ...late].map((line) => `${name}: ${line}`)
}
