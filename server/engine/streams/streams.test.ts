/**
 * Streams as clients read them: over HTTP and WebSockets, by those who may, through slow reading and new sockets.
 */

import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import type { AuctionId, GroupId, RequestId, SubjectId } from '../../../protocol/ids.ts'
import { streamsPerSocketMax } from '../../../protocol/limits.ts'
import { amountsAct } from '../../../protocol/operations/history-lines.ts'
import { ann, bob, client, house, openOneHouse } from '../../testing/one-house.ts'
import { StandingClock } from '../../testing/standing-clock.ts'
import { eventually, type Frame, type TestClient, TestHouse } from '../../testing/test-server.ts'

const clock = new StandingClock()
openOneHouse({ clock })

/** Ann and Bob outbid each other `times` times: as many private events for each of them. */
async function fight(auctionId: string, times: number, from = 1): Promise<void> {
  for (let at = 0; at < times; at++)
    await Promise.all(
      (['ann', 'bob'] as const).map((subject, side) =>
        house.cluster.propose(0 as GroupId, {
          type: 'place_bid',
          subject: subject as SubjectId,
          requestId: `${auctionId}-${subject}-${from + at}` as RequestId,
          auctionId: auctionId as AuctionId,
          amount: 100_000 * (2 * (from + at) + side),
          kind: 'exact',
        }),
      ),
    )
}

const eventsOf = (one: TestClient): readonly Frame[] => one.all('stream_event')
const seqsOf = (frames: readonly unknown[]): number[] =>
  (frames as readonly { event: { seq: number } }[]).map(({ event }) => event.seq)

/** A whole stream over HTTP, page by page. */
async function pages(name: string, token: string | undefined, after = '0', limit = 7) {
  const events: { cursor: string; event: Record<string, unknown> }[] = []
  for (let next = after; ;) {
    const answer = await house.ask(`/streams/${name}?after=${next}&limit=${limit}`, { token })
    expect(answer.status, answer.text).toBe(200)
    const body = answer.body as { events: typeof events; next: string; isEnd: boolean }
    expect(body.events.length).toBeLessThanOrEqual(limit)
    events.push(...body.events)
    next = body.next
    if (body.isEnd) return { events, next }
  }
}

describe('reading', () => {
  test('STREAM4 a bidder reads what is private to it, an operator that of anybody, nobody else', async () => {
    const auctionId = await house.createAuction()
    await fight(auctionId, 5)
    const { events } = await pages('account', ann)
    const ours = events.filter(({ event }) => event['auctionId'] === auctionId)
    expect(ours.map(({ event }) => event['type'])).toEqual(Array(5).fill('outbid'))
    expect(ours[0]?.event).toMatchObject({ you: { status: 'outbid' } })
    expect(await pages('account/ann', ann)).toEqual(await pages('account', ann))
    expect(await pages('account/ann', house.operatorToken)).toEqual(await pages('account', ann))
    expect((await house.ask('/streams/account/ann', { token: bob })).body['code']).toBe('role_missing')
    for (const name of ['sales', 'house'])
      expect((await house.ask(`/streams/${name}`, { token: ann })).body['code']).toBe('role_missing')
    for (const name of ['account', 'account/ann', 'sales', 'house'])
      expect((await house.ask(`/streams/${name}`)).status).toBe(401)
  })

  test('STREAM6 an account is read from a time, whether it is short or long', async () => {
    for (const times of [4, 70]) {
      clock.advance(1_000)
      const from = clock.nowMs()
      const auctionId = await house.createAuction()
      await fight(auctionId, times)
      const ours = (await pages('account', ann)).events.slice(-times)

      const read = async (limit: number) =>
        (await house.ask(`/streams/account?from=${from}&limit=${limit}`, { token: ann })).body
      expect(await read(100)).toMatchObject({ events: ours, isEnd: true })
      expect(await read(2)).toEqual({ events: ours.slice(0, 2), next: ours[1]?.cursor, isEnd: false })
    }
  })

  test('STREAM6 a part of a stream by time, in pages of any size, also after house time was shifted', async () => {
    const auctionId = await house.createAuction()
    const timeOf = ({ event }: { readonly event: Record<string, unknown> }) => event['serverTime'] as number
    const read = async (from: number, to: number, limit: number) => {
      const found: unknown[] = []
      for (let after = ''; ;) {
        const answer = await house.ask(
          `/streams/auction/${auctionId}?from=${from}&to=${to}&limit=${limit}${after}`,
        )
        const body = answer.body as { events: unknown[]; next: string; isEnd: boolean }
        found.push(...body.events)
        after = `&after=${body.next}`
        if (body.isEnd) return found
      }
    }
    for (const hasShifted of [false, true]) {
      for (let at = 0; at < 8; at++) {
        await fight(auctionId, 1, at + (hasShifted ? 9 : 1))
        clock.advance(2)
      }
      const { events } = await pages(`auction/${auctionId}`, undefined)
      const times = events.map(timeOf)
      expect(times.every((time, at) => at === 0 || time >= (times[at - 1] as number))).toBe(!hasShifted)
      const moments = [...new Set(times)].sort((a, b) => a - b).flatMap((time) => [time, time + 1])
      const first = moments[0] as number
      const last = moments.at(-1) as number
      for (const from of [0, first, moments[7] as number, moments[8] as number, last])
        for (const to of [first, moments[11] as number, moments[12] as number, last, last + 1])
          for (const limit of [1, 3, 100])
            expect(await read(from, to, limit)).toEqual(
              events.filter((one) => timeOf(one) >= from && timeOf(one) < to),
            )
      const by = { subject: 'operator' as SubjectId }
      // Only a shift to before the opening moves the close, and so adds an event with an earlier time.
      const toMs = first - 1
      if (!hasShifted) await house.cluster.propose(0 as GroupId, { type: 'shift_clock', toMs, by })
    }
  })

  test('STREAM4 the stream of an auction is for all, without anything secret', async () => {
    const auctionId = await house.createAuction({ reserve: 777_777 })
    await fight(auctionId, 3)
    const { events } = await pages(`auction/${auctionId}`, undefined)
    expect(seqsOf(events)).toEqual([1, 2, 3, 4, 5, 6, 7])
    expect(JSON.stringify(events)).not.toMatch(/ann|bob|777777|secret/)
  })

  test('STREAM3 sales and acts are there for operators: who did what, and why', async () => {
    const auctionId = await house.createAuction()
    await fight(auctionId, 1)
    const reason = 'the lot was described wrongly'
    await house.ask(`/auctions/${auctionId}/pause`, { token: house.operatorToken, body: { reason } })
    await house.ask(`/auctions/${auctionId}/resume`, { token: house.operatorToken, body: {} })
    await house.ask(`/auctions/${auctionId}/close`, { token: house.operatorToken, key: 'k-1', body: {} })
    const sales = (await pages('sales', house.operatorToken)).events.map(({ event }) => event)
    expect(sales.at(-1)).toMatchObject({ type: 'sale_made', auctionId, winnerId: 'bob', currency: 'USD' })
    await house.ask('/house', {
      token: house.operatorToken,
      body: { outageThresholdMs: 2_000, reason: 'calm' },
    })
    const acts = (await pages('house', house.operatorToken)).events.map(({ event }) => event)
    const operator = { actor: 'operator', role: 'operator' }
    expect(acts.slice(-5)).toMatchObject([
      { act: 'pause_auction', object: auctionId, reason, ...operator },
      { act: 'resume_auction', object: auctionId, ...operator },
      { act: 'close_auction', object: auctionId, ...operator },
      { act: amountsAct, object: auctionId, ...operator },
      { act: 'configure_house', reason: 'calm', ...operator },
    ])
    expect(acts.find(({ act, object }) => act === 'issue_token' && object === 'ann')).toMatchObject(operator)
  })

  test('STREAM4 an auction that does not exist has no stream; one that has no event yet, or is archived, has', async () => {
    for (const query of ['', '?after=0-99999999']) {
      const none = await house.ask(`/streams/auction/none${query}`)
      expect(none).toMatchObject({ status: 404, body: { code: 'auction_not_found', status: 404 } })
      expect(none.headers.get('content-type')).toContain('application/problem+json')
    }
    const later = await house.createAuction({ opensAt: Date.now() + 3_600_000 })
    expect((await pages(`auction/${later}`, undefined)).events).toEqual([])
    const unheard = await pages('account/nobody', house.operatorToken)
    expect(unheard.events, 'every subject has an account').toEqual([])

    const own = await TestHouse.open({ clock: systemClock })
    try {
      const ended = await own.createAuction()
      await own.ask(`/auctions/${ended}/cancel`, { token: own.operatorToken, body: {} })
      await own.ask('/house', { token: own.operatorToken, body: { archiveAfterMs: 1 } })
      await eventually(() => own.cluster.state.auctions.size === 0)
      const answer = await own.ask(`/streams/auction/${ended}`)
      expect(answer).toMatchObject({ status: 200, body: { events: [{}, {}], isEnd: true } })
      const follower = await own.client()
      const followed = await follower.ask({ type: 'subscribe_stream', stream: `auction/${ended}` })
      expect(followed['type']).toBe('stream_subscribed')
    } finally {
      await own.close()
    }
  })

  test('STREAM4 what is no stream, no cursor, or a cursor of another house is refused', async () => {
    const ask = async (path: string) => (await house.ask(path, { token: house.operatorToken })).body['code']
    for (const name of ['nothing', 'sales/2', 'auction', 'auction/a%20b', 'toString'])
      expect(await ask(`/streams/${name}`), name).toBe('not_found')
    for (const after of ['x', '1', '-1', '1-2-3', '1-2.', `${'1-1.'.repeat(2000)}1-1`])
      expect(await ask(`/streams/sales?after=${after}`), after.slice(0, 20)).toBe('field_invalid')
    for (const after of ['0-99999999', '7-1', '0-1.0-1']) {
      const answer = await house.ask(`/streams/sales?after=${after}`, { token: house.operatorToken })
      expect(answer).toMatchObject({ status: 410, body: { code: 'cursor_unknown' } })
    }
    expect(await ask('/streams/sales?limit=0')).toBe('field_invalid')
  })
})

describe.each([
  ['json', false],
  ['msgpack', true],
] as const)('following with %s', (_, binary) => {
  test('STREAM5 from now on, then after a cursor: each event once, in order, on any socket', async () => {
    const auctionId = await house.createAuction()
    await fight(auctionId, 2)
    const first = await client({ token: ann, binary })
    const begun = await first.ask({ type: 'subscribe_stream', stream: 'account' })
    expect(begun).toMatchObject({ type: 'stream_subscribed', stream: 'account' })
    await fight(auctionId, 3, 10)
    await first.until(() => eventsOf(first).length === 3, 'three events')
    const cursor = String(eventsOf(first)[1]?.['cursor'])
    first.terminate()
    await fight(auctionId, 40, 20)
    const second = await client({ token: ann, binary })
    await second.ask({ type: 'subscribe_stream', stream: 'account', since: cursor })
    await fight(auctionId, 2, 70)
    await second.until(() => eventsOf(second).length === 43, 'what was missed, and what follows')
    const { events } = await pages('account', ann, String(begun['cursor']))
    expect(seqsOf(eventsOf(second))).toEqual(seqsOf(events).slice(2))
    expect(eventsOf(second).map((frame) => frame['cursor'])).toEqual(events.map((one) => one.cursor).slice(2))
    const ended = await second.ask({ type: 'unsubscribe_stream', stream: 'account' })
    expect(ended['type']).toBe('stream_unsubscribed')
    expect(await second.ask({ type: 'unsubscribe_stream', stream: 'account' })).toMatchObject({
      code: 'not_subscribed',
    })
  })
})

test('STREAM4 frames for streams that are not for the session, or not there, are refused', async () => {
  const stranger = await client()
  const bidder = await client({ token: bob })
  const code = async (one: TestClient, stream: string, more = {}) =>
    (await one.ask({ type: 'subscribe_stream', stream, ...more }))['code']
  expect(await code(stranger, 'account')).toBe('role_missing')
  expect(await code(bidder, 'account/ann')).toBe('role_missing')
  expect(await code(bidder, 'sales')).toBe('role_missing')
  expect(await code(bidder, 'nothing')).toBe('field_invalid')
  expect(await code(bidder, 'account', { since: 'x' })).toBe('field_invalid')
  expect(await code(bidder, 'account', { since: '0-99999999' })).toBe('cursor_unknown')
  expect(await code(bidder, 'account', { since: '0-1.0-1' })).toBe('cursor_unknown')
  expect(await code(stranger, 'auction/none')).toBe('auction_not_found')
  expect(await code(stranger, 'auction/none', { since: '0-99999999' })).toBe('auction_not_found')
  const streams: string[] = []
  for (let at = 0; at < streamsPerSocketMax; at++) streams.push(`auction/${await house.createAuction()}`)
  for (const stream of streams) expect(await code(bidder, stream)).toBeUndefined()
  expect(await code(bidder, 'account')).toBe('limit_exceeded')
  expect(await code(bidder, String(streams[1]))).toBeUndefined()
  house.cluster.readFailure = new Error('made on purpose')
  expect(await code(stranger, String(streams[1]))).toBe('internal')
})

test('STREAM5 whatever the feed and the reads do, each event comes once and in order', async () => {
  const auctionId = await house.createAuction({ durationMs: 3_600_000 })
  let from = 1
  await fc.assert(
    fc.property(
      fc.array(fc.constantFrom('fight', 'hold', 'release', 'follow', 'turn'), { maxLength: 12 }),
      async (moves) => {
        const one = await client({ token: ann })
        const { next } = await pages(`auction/${auctionId}`, undefined, '0', 1000)
        let isFollowing = false
        for (const move of [...moves, 'follow', 'release', 'fight'] as const) {
          if (move === 'fight') await fight(auctionId, 1, from++)
          if (move === 'hold') house.cluster.holdFeed()
          if (move === 'release') house.cluster.releaseFeed()
          if (move === 'turn') await new Promise((resolve) => setImmediate(resolve))
          if (move === 'follow' && !isFollowing) {
            isFollowing = true
            one.send({ type: 'subscribe_stream', id: 'f', stream: `auction/${auctionId}`, since: next })
          }
        }
        const { events } = await pages(`auction/${auctionId}`, undefined, next, 1000)
        await eventually(() => eventsOf(one).length >= events.length)
        expect(seqsOf(eventsOf(one))).toEqual(seqsOf(events))
        one.terminate()
      },
    ),
    { numRuns: 40 },
  )
})
