import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import { staleHeader } from '../../../protocol/http/consistency.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import type { CatchUp } from '../../../state-cluster/engine.ts'
import { openMarket } from '../../testing/market.ts'
import { MemoryCluster } from '../../testing/memory-cluster.ts'
import { TestHouse } from '../../testing/test-server.ts'
import { firstGroup } from '../access/revoked.ts'

let house: TestHouse
let auctionId: string
let bookId: string
let token: string
let confirm = async (): Promise<boolean> => true
const joined: CatchUp[] = []
const cluster = Object.assign(new MemoryCluster(new ManualClock(Date.now())), {
  confirmReads: async () =>
    (await confirm()) && (await Promise.all(joined.map((one) => one()))).every(Boolean),
  joinBarrier(_: unknown, catchUp: CatchUp) {
    joined.push(catchUp)
    return () => undefined
  },
})

beforeAll(async () => {
  // On a running clock, the server's own check for being cut off would pass the barrier too.
  house = await TestHouse.openOn(cluster)
  auctionId = await house.createAuction()
  bookId = await openMarket(house)
  token = await house.tokenFor('ann', 'bidder')
})
beforeEach(() => {
  confirm = async () => true
})
afterAll(() => house.close())

let amount = 1_000_000
const bid = async (bidder: string) => {
  amount *= 2
  return house.ask('/bids', { token: bidder, body: { auctionId, amount, kind: 'exact' } })
}

test('READ1 a read and a snapshot wait for the barrier, and a bid and a probe do not', async () => {
  const client = await house.client()
  const other = await house.tokenFor('bob', 'bidder')
  const bidInBarrier = (bidder: string) => async (): Promise<boolean> => {
    confirm = () => Promise.reject(new Error('only one barrier is expected'))
    expect((await bid(bidder)).status).toBeLessThan(300)
    expect((await house.ask('/readyz')).status).toBe(200)
    return true
  }
  confirm = bidInBarrier(token)
  const read = await house.ask(`/auctions/${auctionId}`)
  expect([read.body['price'], read.headers.has(staleHeader)]).toEqual([amount, false])
  confirm = bidInBarrier(other)
  const snapshot = await client.ask({ type: 'subscribe', auctionId })
  expect(snapshot).toMatchObject({ auction: { price: amount, bidCount: 2 } })
  expect(snapshot).not.toHaveProperty('possiblyStale')
  confirm = async () => true
  expect(await client.ask({ type: 'subscribe_book', bookId })).not.toHaveProperty('possiblyStale')
})

test('READ1 a token that another server has just revoked does not get past the barrier', async () => {
  const own = { token: await house.tokenFor('cat', 'bidder') }
  expect((await house.ask(`/auctions/${auctionId}`, own)).status).toBe(200)

  const reply = await cluster.propose(firstGroup(cluster), {
    type: 'revoke_tokens',
    subject: 'cat' as SubjectId,
  })
  expect(reply).toMatchObject({ ok: true })
  const read = await house.ask(`/auctions/${auctionId}`, own)
  expect([read.status, read.body['code']]).toEqual([401, 'token_invalid'])
})

test('READ3 without a leader, reads and snapshots are marked, and a staff act is refused', async () => {
  const client = await house.client()
  confirm = async () => false
  const read = await house.ask(`/auctions/${auctionId}`)
  expect([read.status, read.headers.get(staleHeader)]).toEqual([200, 'true'])
  expect(await client.ask({ type: 'subscribe', auctionId })).toMatchObject({
    type: 'subscribed',
    possiblyStale: true,
  })
  expect(await client.ask({ type: 'subscribe_book', bookId })).toMatchObject({
    type: 'book_subscribed',
    possiblyStale: true,
  })
  const paused = await house.ask(`/auctions/${auctionId}/pause`, { token: house.operatorToken, body: {} })
  expect([paused.status, paused.body['code']]).toEqual([503, 'unavailable'])
  expect((await house.ask(`/auctions/${auctionId}`)).body['status']).toBe('open')
})

test('READ3 content that is addressed by version is not marked, and any cached copy works for another site', async () => {
  const { id } = await house.call(house.operatorToken, 'createSale', { body: { title: 'A gala' } })
  const { summary } = await house.call(undefined, 'searchLots', { id })
  confirm = async () => false
  const { headers } = await house.ask(`/sales/${id}/index/texts?lots=1&version=${summary.version}`)
  expect(headers.get('cache-control')).toContain('immutable')
  expect([headers.has(staleHeader), headers.get('access-control-allow-origin')]).toEqual([false, '*'])
})
