/** What the watchers of a live sale learn, and what they cost. */
import { range } from 'es-toolkit'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { CatalogueIndex } from '../../../protocol/sales/browsing.ts'
import { unpackBurst } from '../../../protocol/socket/bursts.ts'
import type { ServerFrameOf } from '../../../protocol/socket/server-frames.ts'
import { ann, bob, client, house, openOneHouse, seller } from '../../testing/one-house.ts'
import type { Frame, TestClient } from '../../testing/test-server.ts'

openOneHouse()

type Bid = Readonly<Record<string, unknown>>

async function post(path: string, body = {}, token = seller) {
  const answer = await house.ask(path, { token, body })
  expect(answer.status, answer.text).toBeLessThan(300)
  return answer.body
}

/** Ann has paddle 1, Bob 2, and three bidders who are not online have 3 to 5. */
async function createSale(terms: object = {}, defaults: object = {}) {
  const id = String((await post('/sales', { title: 'Clocks', mode: 'live', ...terms }))['id'])
  const lots = range(1, 7).map((lot) => ({ lot: `${lot}`, title: 'Clock', openingBid: 10_000, ...defaults }))
  await post(`/sales/${id}/lots/batch`, { lots })
  for (const [at, bidderId] of ['ann', 'bob', 'cy', 'di', 'eve'].entries())
    await post(`/sales/${id}/paddles`, { bidderId, status: 'approved', number: at + 1 })
  return { id, auctionId: `${id}:1`, lot: `/auctions/${id}:1` }
}

const listBids = (watcher: TestClient): Bid[] =>
  [
    ...watcher.all('bid_placed'),
    ...watcher.all('burst').flatMap((burst) => unpackBurst(burst as ServerFrameOf<'burst'>) as Frame[]),
  ].sort((a, b) => Number(a['seq']) - Number(b['seq']))

/** Starts to watch. The result reads the lot's bids by every route that has their frames or entries. */
async function watchEveryRoute(auctionId: string): Promise<() => Promise<Record<string, Bid[]>>> {
  const plain = await client()
  const packed = await client({ token: bob, binary: true })
  const { auction } = await plain.ask({ type: 'subscribe', auctionId })
  await packed.ask({ type: 'subscribe', auctionId, acceptsBursts: true })
  const { epoch, seq } = auction as { epoch: number; seq: number }

  return async () => {
    const get = async (path: string, token?: string) => (await house.ask(path, { token })).body
    const listed = (await get(`/auctions/${auctionId}/bids`))['bids'] as Bid[]
    const late = await client()
    const { recent } = await late.ask({ type: 'subscribe', auctionId, wantsRecent: true })
    const resumed = await client()
    await resumed.ask({ type: 'subscribe', auctionId, since: { epoch, seq } })
    for (const watcher of [plain, packed, resumed])
      await watcher.until(() => listBids(watcher).length === listed.length, 'every bid')

    const { events } = await get(`/streams/auction/${auctionId}?type=bid_placed`, house.operatorToken)
    return {
      listed,
      listedForRival: (await get(`/auctions/${auctionId}/bids`, bob))['bids'] as Bid[],
      snapshot: (recent as { bids: Bid[] }).bids,
      json: listBids(plain),
      msgpack: listBids(packed),
      resumed: listBids(resumed),
      stream: (events as { event: Bid }[]).map(({ event }) => event),
    }
  }
}

const describeBid = ({ bidder, source = 'unmarked' }: Bid): string => `${bidder} ${source}`

test.each([false, true])(
  'LIVE15 only floor bids are marked, and no route shows a written bid or a maximum (advance bids: %s)',
  async (showsAdvanceBids) => {
    const { auctionId, lot } = await createSale({ showsAdvanceBids })
    const readRoutes = await watchEveryRoute(auctionId)
    await post(`${lot}/written-bid`, { paddle: 3, amount: 12_000 })
    await post('/bids', { auctionId, amount: 15_000 }, ann)
    await post(`${lot}/written-bid`, { paddle: 4, amount: 70_000, kind: 'telephone' })
    await post(`${lot}/open`)
    await post(`${lot}/floor-bid`, { amount: 20_000 })
    await post(`${lot}/floor-bid`, { amount: 22_000, paddle: 3 })
    await post(`${lot}/floor-bid`, { amount: 24_000, paddle: 4, source: 'telephone' })
    await post('/bids', { auctionId, amount: 26_000 }, ann)
    await post(`${lot}/execute-written-bid`, { paddle: 4 })
    await post(`${lot}/floor-bid`, { amount: 30_000, source: 'telephone' })
    await post(`${lot}/written-bid`, { paddle: 5, amount: 900_000 })

    // An advance bid is placed when it arrives, and a written bid at the call.
    const online = 'paddle-1 unmarked'
    const written = 'paddle-3 unmarked'
    for (const [route, bids] of Object.entries(await readRoutes())) {
      expect(bids.map(describeBid), route).toEqual([
        ...(showsAdvanceBids ? [online, written] : [written, online]),
        'room room',
        'paddle-3 room',
        'paddle-4 telephone',
        'paddle-1 unmarked',
        'paddle-4 unmarked',
        'telephone telephone',
        'paddle-5 unmarked',
      ])
      const unmarked = bids.filter(({ source }) => source === undefined)
      expect(new Set(unmarked.map((bid) => Object.keys(bid).join())).size, route).toBe(1)
      expect(bids.flatMap(Object.values), route).not.toContain(900_000)
    }
  },
)

test('LIVE15 a room-only lot marks no bid, because the unmarked ones would be the written ones', async () => {
  const sections = [{ id: 'stage', title: 'Stage', mode: 'live', roomOnly: true }]
  const { auctionId, lot } = await createSale({ sections }, { section: 'stage' })
  const readRoutes = await watchEveryRoute(auctionId)
  await post(`${lot}/open`)
  await post(`${lot}/floor-bid`, { amount: 20_000, paddle: 3 })
  await post(`${lot}/written-bid`, { paddle: 5, amount: 900_000 })

  for (const [route, bids] of Object.entries(await readRoutes())) {
    expect(bids.map(describeBid), route).toEqual(['paddle-3 unmarked', 'paddle-5 unmarked'])
    expect(Object.keys(bids[0] as Bid), route).toEqual(Object.keys(bids[1] as Bid))
  }
})

const readLive = async (id: string) =>
  ((await house.ask(`/sales/${id}/index`)).body as CatalogueIndex).summary.live

test('LIVE16 the summary follows the auctioneer, and leaves out withdrawn lots and results on paper', async () => {
  const { id } = await createSale()
  await post(`/auctions/${id}:4/cancel`)
  await post(`/auctions/${id}:6/paper-result`, { paddle: 3, amount: 20_000 })
  expect(await readLive(id)).toEqual({ uncalled: '1..3,5' })

  const { opensAt: lastCalledAt } = await post(`/auctions/${id}:2/open`)
  expect(await readLive(id)).toEqual({ uncalled: '1,3,5', current: '2', lastCalled: '2', lastCalledAt })
  await post(`/auctions/${id}:2/pass`)
  expect(await readLive(id)).toEqual({ uncalled: '1,3,5', lastCalled: '2', lastCalledAt })

  for (const lot of [1, 3, 5]) await post(`/auctions/${id}:${lot}/cancel`)
  expect(await readLive(id)).toBeUndefined()
})

test('LIVE16 between two lots, the next one follows the last call, and skipped lots come last', async () => {
  const { id } = await createSale()
  const readFront = async () => ((await house.ask(`/sales/${id}/index`)).body as CatalogueIndex).summary.front
  await post(`/auctions/${id}:5/paper-result`, { paddle: 3, amount: 20_000 })
  expect(await readFront()).toBe('1')

  for (const [called, next] of ['3 4', '4 6', '6 1', '1 2'].map((pair) => pair.split(' '))) {
    await post(`/auctions/${id}:${called}/open`)
    await post(`/auctions/${id}:${called}/pass`)
    expect(await readFront()).toBe(next)
  }
})

/** Follows what a sale's page follows, and counts the server's reads while bids arrive. */
async function countReadsOfBids(watcherCount: number): Promise<number> {
  const { auctionId, id, lot } = await createSale()
  await post(`${lot}/open`)
  const watchers = await Promise.all(range(watcherCount).map(() => client()))
  for (const watcher of watchers) {
    await watcher.ask({ type: 'read', path: `/sales/${id}/index`, live: true })
    await watcher.ask({ type: 'board', lots: [2, 3, 4].map((next) => `${id}:${next}`) })
    await watcher.ask({ type: 'subscribe', auctionId, wantsRecent: true })
  }

  const read = vi.spyOn(house.cluster, 'read')
  onTestFinished(() => read.mockRestore())
  read.mockClear()
  for (const step of range(1, 6)) {
    await post(`${lot}/floor-bid`, { amount: 20_000 * step, paddle: 3 + (step % 2) })
    for (const watcher of watchers) expect(await watcher.next('bid_placed')).toMatchObject({ source: 'room' })
    await readLive(id)
  }
  return read.mock.calls.length
}

test('LIVE16 bids cost the server no more reads with twenty watchers than with one', async () => {
  const alone = await countReadsOfBids(1)
  expect(alone).toBeGreaterThan(0)
  // Timers decide whether a shared read runs once or twice, but one read for each watcher would add 19.
  expect(await countReadsOfBids(20)).toBeLessThan(alone + 19)
})
