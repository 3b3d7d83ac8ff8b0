/** A session behind a proxy that refuses WebSockets. */
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { WebSocket } from 'ws'
import { type AuctionId, connect, type RequestId, type WebSocketClass } from '../../clients/core/index.ts'
import { systemClock } from '../../lib/runtime/clock.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { startSocketBlocker } from '../support/socket-blocker.ts'

let house: TestHouse
beforeAll(async () => {
  house = await TestHouse.open({ clock: systemClock })
})
afterAll(() => house.close())

const patient = { timeout: 60_000 }

async function connectBlocked(token?: string) {
  const proxy = await startSocketBlocker(house.server.url)
  const { session } = connect(proxy.url, {
    ...(token && { token }),
    WebSocket: WebSocket as unknown as WebSocketClass,
  })
  onTestFinished(() => {
    session.close()
    proxy.close()
  })
  return { proxy, session }
}

async function bidAsRival(auctionId: string, amount: number): Promise<void> {
  const token = await house.tokenFor('bo', 'bidder')
  expect((await house.ask('/bids', { method: 'POST', token, body: { auctionId, amount } })).status).toBe(201)
}

test('CLIENT54 shows a lot, follows it and takes bids over HTTP, and returns to the socket', async () => {
  const auctionId = await house.createAuction()
  const { proxy, session } = await connectBlocked(await house.tokenFor('ana', 'bidder'))
  const lot = session.lot(auctionId)
  const heard = { private: [] as string[], stream: [] as string[], watchers: undefined as unknown }
  lot.subscribe(() => undefined)
  session.on('private', ({ type }) => heard.private.push(type))
  session.follow('account', (one) => heard.stream.push(one.type === 'event' ? one.event.type : one.type))
  session.listen('watchers', auctionId, (value) => Object.assign(heard, { watchers: value }))
  await expect.poll(lot.getSnapshot, patient).toMatchObject({ standing: 'none', isLive: true })
  await expect.poll(() => heard.stream, patient).toEqual(['following'])
  expect([session.isPolling, session.subject]).toEqual([true, 'ana'])

  const bid = { auctionId, amount: 500, requestId: 'first' as RequestId }
  const accepted = await session.placeBid(bid)
  expect(lot.getSnapshot().standing).toBe('leading')
  await bidAsRival(auctionId, 900)
  await expect.poll(lot.getSnapshot, patient).toMatchObject({ standing: 'outbid', auction: { bidCount: 2 } })
  await expect
    .poll(() => heard, patient)
    .toEqual({
      private: ['outbid'],
      stream: ['following', 'outbid'],
      watchers: expect.any(Object),
    })
  expect(await session.placeBid({ auctionId, amount: 100 })).toMatchObject({
    type: 'bid_rejected',
    code: 'bid_too_low',
    askingBid: lot.getSnapshot().auction?.askingBid,
  })

  proxy.unblock()
  await expect.poll(() => session.isPolling, patient).toBe(false)
  // The same request gets its first response, so it has counted once.
  expect(await session.placeBid(bid)).toEqual({ ...accepted, replyTo: expect.any(Number) })
  await session.placeBid({ auctionId, amount: 2_000 })
  await expect
    .poll(lot.getSnapshot, patient)
    .toMatchObject({ standing: 'leading', isLive: true, auction: { bidCount: 3 } })
  expect(heard.stream).toEqual(['following', 'outbid'])
})

test('CLIENT54 refuses over HTTP what a socket refuses, and is not live once HTTP fails too', async () => {
  const auctionId = (await house.createAuction()) as AuctionId
  const { proxy, session } = await connectBlocked()
  const lot = session.lot(auctionId)
  const missing = session.lot('missing')
  for (const one of [lot, missing]) one.subscribe(() => undefined)
  await expect.poll(() => missing.getSnapshot().refusal?.code, patient).toBe('auction_not_found')
  expect(await session.buyNow({ auctionId })).toMatchObject({ type: 'bid_rejected', code: 'not_a_bidder' })

  await expect.poll(() => lot.getSnapshot().isLive, patient).toBe(true)
  proxy.close()
  await expect.poll(() => lot.getSnapshot().isLive, patient).toBe(false)
})

test('CLIENT54 a token that is not valid closes the session', async () => {
  const { session } = await connectBlocked('a.b.c')
  await expect.poll(() => session.state, patient).toEqual({ name: 'closed', reason: 'token' })
})
