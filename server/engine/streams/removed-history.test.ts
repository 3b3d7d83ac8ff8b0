/**
 * Tests the responses for auctions whose history was removed by age.
 */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import type { AuctionId, GroupId, RequestId, ServerId, SubjectId } from '../../../protocol/ids.ts'
import { type Frame, TestHouse } from '../../testing/test-server.ts'

const dayMs = 86_400_000
let aheadMs = 0
let house: TestHouse
let ann: string
let old: string
/** A cursor into Ann's account stream, just after her first event. */
let oldCursor: string

/** Ann and Bob outbid each other: two private events for Ann. */
async function fight(auctionId: string): Promise<void> {
  for (const [at, subject] of ['ann', 'bob', 'ann', 'bob'].entries())
    await house.cluster.propose(0 as GroupId, {
      type: 'place_bid',
      subject: subject as SubjectId,
      requestId: `${auctionId}-${at}` as RequestId,
      auctionId: auctionId as AuctionId,
      amount: 100_000 * (at + 1),
      kind: 'exact',
    })
}

async function liveFor(days: number): Promise<void> {
  for (let day = 0; day < days; day++) {
    aheadMs += dayMs
    await house.cluster.propose(0 as GroupId, { type: 'enlist_server', serverId: 'other' as ServerId })
  }
}

beforeAll(async () => {
  house = await TestHouse.open({ clock: { ...systemClock, nowMs: () => systemClock.nowMs() + aheadMs } })
  const token = house.operatorToken
  const settings = await house.ask('/house', {
    token,
    body: { archiveAfterMs: dayMs, historyForMs: 20 * dayMs },
  })
  expect(settings.body).toMatchObject({ settings: { historyForMs: 20 * dayMs } })
  ann = await house.tokenFor('ann', 'bidder')
  old = await house.createAuction()
  await fight(old)
  await house.ask(`/auctions/${old}/close`, { token, body: {} })
  const account = await house.ask('/streams/account?limit=1', { token: ann })
  oldCursor = String(account.body['next'])
  await liveFor(19)
  expect((await house.ask(`/auctions/${old}`)).status).toBe(200)
  const later = await house.createAuction({ durationMs: 30 * dayMs })
  await fight(later)
  // No queue gets the notifications, which holds it back for a week.
  await liveFor(7)
  expect((await house.ask(`/auctions/${old}`)).status).toBe(200)
  await liveFor(2)
})
afterAll(() => house.close())

describe('history that was removed', () => {
  test('an export that would be incomplete is refused, and a later one is whole', async () => {
    const token = await house.tokenFor('aude', 'auditor')
    expect((await house.ask('/exports/bids', { token })).body).toMatchObject({ code: 'history_removed' })
    expect((await house.ask('/exports/sales', { token })).body['rows']).toHaveLength(1)
    const later = await house.ask(`/exports/bids?from=${Date.now() + 15 * dayMs}`, { token })
    expect(later.text).toContain('"placed"')
    expect(later.text).not.toContain(old)
  })

  test('ARCHIVE6 the auction is gone for good, and each answer says so; the lists are without it', async () => {
    for (const path of [`/auctions/${old}`, `/auctions/${old}/bids`, `/streams/auction/${old}`]) {
      const answer = await house.ask(path)
      expect(answer, path).toMatchObject({ status: 410, body: { code: 'history_removed', status: 410 } })
      expect(String(answer.body['detail'])).toMatch(
        /^the auction ended at \d{4}-.*, and its history was removed/,
      )
    }
    const none = await house.ask('/auctions/none')
    expect(none).toMatchObject({ status: 404, body: { code: 'auction_not_found' } })
    const list = await house.ask('/auctions?limit=100')
    expect(list.body['auctions']).toHaveLength(1)

    const client = await house.client({ token: ann })
    const code = async (frame: Readonly<Record<string, unknown>>) => (await client.ask(frame))['code']
    expect(await code({ type: 'subscribe', topic: 'auction', auctionId: old })).toBe('history_removed')
    expect(await code({ type: 'subscribe_stream', stream: `auction/${old}` })).toBe('history_removed')
    const bid = { type: 'place_bid', auctionId: old, amount: 9_000_000, requestId: 'late' }
    expect(await client.ask(bid)).toMatchObject({ type: 'bid_rejected', code: 'auction_closed' })
    expect(client.faults).toEqual([])
  })

  test('ARCHIVE6 a bidder learns that its account has lost its beginning, once, and goes on from there', async () => {
    const token = ann
    const begin = await house.ask('/streams/account', { token })
    const { events, next, removedUntil } = begin.body as {
      events: { cursor: string; event: object }[]
      next: string
      removedUntil: number
    }
    expect(events.map(({ event }) => event)).toMatchObject([{ type: 'outbid' }, { type: 'outbid' }])
    expect(removedUntil).toBeGreaterThan(systemClock.nowMs() - dayMs)
    expect(removedUntil).toBeLessThan(systemClock.nowMs() + aheadMs - 20 * dayMs)
    const after = await house.ask(`/streams/account?after=${oldCursor}`, { token })
    expect(after.body).toEqual(begin.body)
    expect((await house.ask(`/streams/account?after=${next}`, { token })).body).toEqual({
      events: [],
      next,
      isEnd: true,
    })

    const client = await house.client({ token })
    const subscribed = await client.ask({ type: 'subscribe_stream', stream: 'account', since: oldCursor })
    expect(subscribed).toMatchObject({ type: 'stream_subscribed', removedUntil })
    const got = (): readonly Frame[] => client.all('stream_event')
    await client.until(() => got().length === 2, 'what is left')
    expect(got().map(({ cursor, event }) => ({ cursor, event }))).toEqual(events)
    expect(got().some((frame) => 'removedUntil' in frame)).toBe(false)
    expect(client.faults).toEqual([])
  })

  test('ARCHIVE5, STREAM3 the books stay, and say what went', async () => {
    const token = house.operatorToken
    const sales = await house.ask('/streams/sales', { token })
    expect(sales.body['events']).toMatchObject([{ event: { type: 'sale_made', auctionId: old } }])
    const acts = await house.ask('/streams/house?limit=100', { token })
    const removed = (acts.body['events'] as { event: { type: string } }[]).filter(
      ({ event }) => event.type === 'history_removed',
    )
    expect(removed).toMatchObject([{ event: { auctions: 1, positions: [1, expect.any(Number)] } }])
  })
})
