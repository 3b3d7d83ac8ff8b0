/**
 * The conformance scenarios. Each scripts a server's behaviour, and checks how the client reacts.
 *
 * Scenarios wait for the expected event rather than for a fixed time. They sleep only to check that something
 * does not happen, or to let a connection age. Source: docs/internals/spec.md CLIENT1 to CLIENT23, CLIENT45 to CLIENT50.
 */
import { deepEqual, equal, ok } from 'node:assert/strict'
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import { epochsPerTimeline } from '../../protocol/ids.ts'
import type { Driver, Scenario } from './driver.ts'
import { type Line, ScriptedHouse } from './scripted-house.ts'
import { standingScenarios } from './standing-scenarios.ts'

const auctionId = 'k7q2mxa4tzlc5v3w6r1p'

const auctionAt = (seq: number, id = auctionId, epoch = 1) =>
  ({
    id,
    title: 'A clock',
    tags: [],
    item: null,
    format: 'english',
    currency: 'EUR',
    status: 'open',
    openingBid: 100,
    price: null,
    askingBid: 100,
    bidCount: 0,
    highBidder: null,
    reserve: 'none',
    buyNow: 900,
    opensAt: 1_700_000_000_000,
    closesAt: 1_900_000_000_000,
    extensions: 0,
    seq,
    epoch,
    owner: 'server-1',
    sellerId: 'sam',
  }) as unknown as AuctionView

const placeAt = (seq: number) => ({ auctionId, seq, epoch: 1, serverTime: Date.now() })
const bidAt = (seq: number) => ({
  type: 'bid_placed',
  ...placeAt(seq),
  price: 100 * seq,
  askingBid: 100 * seq + 50,
  bidCount: seq,
  highBidder: 'bidder-1',
  bidder: 'bidder-1',
  reserve: 'none',
})

/** Answers a subscription with a snapshot. */
async function show(line: Line, seq: number, epoch = 1): Promise<void> {
  const { auctionId: id, id: replyTo } = await line.next('subscribe')
  line.send({ type: 'subscribed', replyTo, auction: auctionAt(seq, String(id), epoch), epoch, seq })
}

/** Connects the client, and has it watch an auction from a snapshot at `seq`. */
async function watching(house: ScriptedHouse, driver: Driver, seq: number): Promise<Line> {
  driver.tell({ do: 'connect', url: house.url })
  const line = await house.greeted()
  driver.tell({ do: 'watch', auctionId })
  await show(line, seq)
  await driver.hear('snapshot', { seq, missed: false })
  return line
}

const bid = { do: 'bid', auctionId, amount: 500, requestId: 'r-1' } as const
const accepted = (replyTo: number, status = 'winning') => ({
  type: 'bid_accepted',
  replyTo,
  requestId: 'r-1',
  auctionId,
  seq: 1,
  price: 100,
  askingBid: 150,
  you: { status, maxBid: 500 },
})
const moment = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))

const connecting: readonly Scenario[] = [
  {
    title: 'CLIENT1 the subprotocol is offered, and the token as a second one',
    async play(house, driver) {
      driver.tell({ do: 'connect', url: house.url, token: 'a.b.c' })
      deepEqual((await house.line()).offered, ['martillo.v1.json', 'bearer.a.b.c'])
    },
  },
  {
    title: 'CLIENT2 a session is open with the first hello, and not before',
    async play(house, driver) {
      driver.tell({ do: 'connect', url: house.url })
      const line = await house.line()
      await moment(100)
      equal(
        driver.reports.taken().some(({ name }) => name === 'open'),
        false,
      )
      line.hello()
      await driver.hear('state', { name: 'open' })
    },
  },
  {
    title: 'CLIENT3 an overloaded house is left alone for half of the longest pause at least',
    async play(house, driver) {
      driver.tell({ do: 'connect', url: house.url })
      const line = await house.greeted()
      await driver.hear('state', { name: 'open' })
      line.close(1013)
      const { retryInMs } = await driver.hear('state', { name: 'reconnecting', reason: 'overloaded' })
      ok(Number(retryInMs) >= 7_500, `it comes again after ${retryInMs} ms`)
    },
  },
  {
    title: 'CLIENT4 a token that is not valid ends the session',
    async play(house, driver) {
      driver.tell({ do: 'connect', url: house.url, token: 'a.b.c' })
      ;(await house.greeted()).close(4401)
      await driver.hear('state', { name: 'closed', reason: 'token' })
      await moment(500)
      deepEqual(house.lines.taken(), [])
    },
  },
  {
    title: 'CLIENT5 a server that drains is left within half its grace',
    async play(house, driver) {
      driver.tell({ do: 'connect', url: house.url })
      const line = await house.greeted()
      await driver.hear('state', { name: 'open' })
      line.send({ type: 'drain', graceMs: 200 })
      await line.closed
      await house.greeted()
      await driver.hear('state', { name: 'open' })
    },
  },
  {
    title: 'CLIENT6 a house that falls silent is left after a heartbeat',
    async play(house, driver) {
      driver.tell({ do: 'connect', url: house.url })
      const line = await house.greeted(3_000)
      line.isHeard = false
      await driver.hear('state', { name: 'reconnecting', reason: 'heartbeat' })
      ok(performance.now() - line.openedMs >= 2_900)
      await house.greeted()
      await driver.hear('state', { name: 'open' })
    },
  },
  {
    title: 'CLIENT17 after a sound connection the next server is tried at once',
    async play(house, driver) {
      const other = await ScriptedHouse.open()
      try {
        driver.tell({ do: 'connect', url: house.url, otherUrls: [other.url] })
        const line = await house.greeted()
        await driver.hear('state', { name: 'open' })
        await moment(1_100)
        line.drop()
        const { retryInMs } = await driver.hear('state', { name: 'reconnecting' })
        ok(Number(retryInMs) <= 50, `it comes again after ${retryInMs} ms`)
        await other.greeted()
        await driver.hear('state', { name: 'open' })
      } finally {
        other.close()
      }
    },
  },
  {
    title: 'CLIENT45 the clients of a full server spread their return, and a bid does not wait for that',
    async play(house, driver) {
      driver.tell({ do: 'connect', url: house.url })
      // The delay is random, so repeat until it is long enough to test with.
      for (let pauseMs = 0, round = 0; pauseMs < 3_000; round += 1) {
        ok(round < 12, 'it comes again at once')
        const line = await house.line()
        line.spread = { spreadMs: 15_000 }
        line.hello()
        await driver.hear('state', { name: 'open' })
        await moment(1_100)
        line.drop()
        pauseMs = Number((await driver.hear('state', { name: 'reconnecting' })).retryInMs)
      }
      const bidMs = performance.now()
      driver.tell(bid)
      const next = await house.greeted()
      ok(next.openedMs - bidMs < 2_900, 'the bid waited')
      await next.next('place_bid')
    },
  },
  {
    title: 'CLIENT13 the time of the house is known, whatever this machine says',
    async play(house, driver) {
      driver.tell({ do: 'connect', url: house.url })
      const line = await house.line()
      line.aheadMs = 3_600_000
      line.hello()
      await driver.hear('state', { name: 'open' })
      driver.tell({ do: 'time' })
      const { serverMs } = await driver.hear('time')
      const offMs = Number(serverMs) - Date.now() - line.aheadMs
      ok(Math.abs(offMs) < 5_000, `it is off by ${offMs} ms`)
    },
  },
]

const watchingScenarios: readonly Scenario[] = [
  {
    title: 'CLIENT10 a watcher has a snapshot, then events by one; repeats and what is not known are dropped',
    async play(house, driver) {
      const line = await watching(house, driver, 1)
      for (const frame of [bidAt(2), bidAt(2), bidAt(1), { type: 'of_a_later_version', seq: 3 }, bidAt(3)])
        line.send({ ...frame, aLaterField: true })
      for (const seq of [2, 3]) equal((await driver.hear('event')).seq, seq)
    },
  },
  {
    title: 'CLIENT11 after a gap it subscribes again from the last event that it saw',
    async play(house, driver) {
      const line = await watching(house, driver, 1)
      line.send(bidAt(2))
      line.send(bidAt(5))
      const { id: replyTo, since } = await line.next('subscribe')
      deepEqual(since, { epoch: 1, seq: 2 })
      line.send({ type: 'resumed', replyTo, auctionId, epoch: 1, seq: 2 })
      for (const seq of [3, 4, 5]) line.send(bidAt(seq))
      for (const seq of [2, 3, 4, 5]) equal((await driver.hear('event')).seq, seq)
    },
  },
  {
    title: 'CLIENT11 after a resync over more than 500 events it asks for a snapshot',
    async play(house, driver) {
      const line = await watching(house, driver, 1)
      line.send({ type: 'resync', ...placeAt(700), expected: 2, current: 700 })
      const { id: replyTo, since } = await line.next('subscribe')
      equal(since, undefined)
      line.send({ type: 'subscribed', replyTo, auction: auctionAt(700), epoch: 1, seq: 700 })
      await driver.hear('snapshot', { seq: 700, missed: true })
    },
  },
  {
    title: 'CLIENT12 after a lost connection a watch goes on where it was',
    async play(house, driver) {
      const line = await watching(house, driver, 1)
      line.send(bidAt(2))
      await driver.hear('event', { seq: 2 })
      line.drop()
      const next = await house.greeted()
      const { id: replyTo, since } = await next.next('subscribe')
      deepEqual(since, { epoch: 1, seq: 2 })
      next.send({ type: 'resumed', replyTo, auctionId, epoch: 1, seq: 2 })
      next.send(bidAt(3))
      equal((await driver.hear('event')).seq, 3)
    },
  },
  {
    title:
      'CLIENT23 a snapshot of a restored house replaces the view, an older one of the same house does not',
    async play(house, driver) {
      const line = await watching(house, driver, 10)
      line.drop()
      const second = await house.greeted()
      await show(second, 4)
      second.send(bidAt(11))
      await driver.hear('event', { seq: 11 })
      second.drop()
      await show(await house.greeted(), 3, epochsPerTimeline + 1)
      await driver.hear('snapshot', { seq: 3, missed: true })
    },
  },
  {
    title: 'CLIENT22 a private frame is seen once, also where the house repeats it',
    async play(house, driver) {
      const line = await watching(house, driver, 1)
      const outbid = { type: 'outbid', ...placeAt(2), price: 600, you: { status: 'outbid' } }
      line.send(outbid)
      line.send(outbid)
      line.send({ ...outbid, type: 'lost', seq: 3, you: { status: 'lost' } })
      await driver.hear('private', { type: 'outbid', seq: 2 })
      equal((await driver.hear('private')).type, 'lost')
    },
  },
  {
    title: 'CLIENT22 a notice of a correction hides no private frame with the same seq',
    async play(house, driver) {
      const line = await watching(house, driver, 1)
      line.send({ type: 'terms_corrected', ...placeAt(2), what: 'lot' })
      line.send({ type: 'outbid', ...placeAt(2), price: 600, you: { status: 'outbid' } })
      line.send({ type: 'terms_corrected', ...placeAt(2), what: 'conditions' })
      line.send({ type: 'lost', ...placeAt(3), price: 600, you: { status: 'lost' } })
      for (const type of ['terms_corrected', 'outbid', 'terms_corrected', 'lost'])
        equal((await driver.hear('private')).type, type)
    },
  },
  {
    title: 'CLIENT16 events make the same view as a new snapshot',
    async play(house, driver) {
      const line = await watching(house, driver, 1)
      line.send(bidAt(2))
      line.send({
        type: 'auction_extended',
        ...placeAt(3),
        closesAt: 1_900_000_060_000,
        reason: 'soft_close',
      })
      line.send({ type: 'auction_sold', ...placeAt(4), hammerPrice: 200, winner: 'bidder-1' })
      const { auction } = await driver.hear('event', { seq: 4 })
      deepEqual(auction, {
        ...auctionAt(4),
        price: 200,
        askingBid: 250,
        bidCount: 2,
        highBidder: 'bidder-1',
        buyNow: null,
        closesAt: 1_900_000_060_000,
        extensions: 1,
        status: 'sold',
        hammerPrice: 200,
        winner: 'bidder-1',
      })
    },
  },
]

const bidding: readonly Scenario[] = [
  {
    title: 'CLIENT7 a bid has one outcome: a second answer, and one to nothing, change nothing',
    async play(house, driver) {
      driver.tell({ do: 'connect', url: house.url, token: 'a.b.c' })
      const line = await house.greeted()
      driver.tell(bid)
      const { amount, id, requestId } = await line.next('place_bid')
      deepEqual([amount, requestId], [500, 'r-1'])
      line.send(accepted(999))
      line.send(accepted(id))
      line.send(accepted(id))
      line.send({ type: 'bid_rejected', replyTo: id, requestId, auctionId, code: 'bid_too_low' })
      await driver.hear('answer', { requestId: 'r-1', outcome: 'accepted' })
      driver.tell({ ...bid, requestId: 'r-2' })
      const second = await line.next('place_bid')
      line.send({
        type: 'bid_rejected',
        replyTo: second.id,
        requestId: 'r-2',
        auctionId,
        code: 'bid_too_low',
      })
      const { code, outcome, requestId: answered } = await driver.hear('answer')
      deepEqual([answered, outcome, code], ['r-2', 'rejected', 'bid_too_low'])
    },
  },
  {
    title: 'CLIENT45 a bid ends a long backoff, and is then tried every second',
    async play(house, driver) {
      driver.tell({ do: 'connect', url: house.url, token: 'a.b.c' })
      const line = await house.greeted()
      line.close(1013)
      await driver.hear('state', { name: 'reconnecting', reason: 'overloaded' })

      const sinceMs = performance.now()
      driver.tell(bid)
      const early = await house.line()
      ok(performance.now() - sinceMs < 7_000, 'the bid has waited for the backoff')
      early.drop()
      const { retryInMs } = await driver.hear('state', { name: 'reconnecting', reason: 'connection_lost' })
      ok(Number(retryInMs) <= 1_000, `it comes again after ${retryInMs} ms`)
      await (await house.greeted()).next('place_bid')
    },
  },
  {
    title: 'CLIENT8 an unanswered bid is sent again on the next socket, with its id and age',
    async play(house, driver) {
      driver.tell({ do: 'connect', url: house.url, token: 'a.b.c' })
      const line = await house.greeted()
      driver.tell(bid)
      const first = await line.next('place_bid')
      equal(first.ageMs, undefined)
      line.drop()
      const next = await house.greeted()
      const again = await next.next('place_bid')
      deepEqual([again.requestId, again.amount], ['r-1', 500])
      ok(Number(again.ageMs) >= 1)
      next.send(accepted(again.id))
      await driver.hear('answer', { requestId: 'r-1', outcome: 'accepted' })
    },
  },
  {
    title: 'CLIENT8 a bid that the house cannot take now is sent again after the pause that it names',
    async play(house, driver) {
      driver.tell({ do: 'connect', url: house.url, token: 'a.b.c' })
      const line = await house.greeted()
      driver.tell(bid)
      const { id: replyTo } = await line.next('place_bid')
      const refusedMs = performance.now()
      line.send({ type: 'error', replyTo, code: 'overloaded', message: 'too much', retryAfterMs: 300 })
      const again = await line.next('place_bid')
      ok(performance.now() - refusedMs >= 290)
      equal(again.requestId, 'r-1')
      const forgotten = {
        type: 'error',
        replyTo: again.id,
        code: 'outcome_unknown',
        message: 'too old',
        final: true,
      }
      line.send(forgotten)
      await driver.hear('answer', { requestId: 'r-1', outcome: 'failed', code: 'outcome_unknown' })
    },
  },
  {
    title:
      'CLIENT9 a bid without an answer in time ends as outcome_unknown, one that was never sent as unreachable',
    async play(house, driver) {
      driver.tell({ do: 'connect', url: house.url, token: 'a.b.c', bidPatienceMs: 400 })
      const line = await house.line()
      driver.tell(bid)
      await driver.hear('answer', { requestId: 'r-1', outcome: 'failed', code: 'unreachable' })
      line.hello()
      await driver.hear('state', { name: 'open' })
      driver.tell({ ...bid, requestId: 'r-2' })
      await line.next('place_bid')
      await driver.hear('answer', { requestId: 'r-2', outcome: 'failed', code: 'outcome_unknown' })
    },
  },
  {
    title: 'CLIENT4 a token that no request can carry is reported as invalid',
    async play(house, driver) {
      driver.tell({ do: 'connect', url: house.url, token: '“a.b.c”' })
      await driver.hear('state', { name: 'closed', reason: 'token' })
      driver.tell({ do: 'bid_over_http', auctionId, amount: 500 })
      await driver.hear('answer', { outcome: 'rejected', code: 'token_invalid' })
    },
  },
  {
    title: 'CLIENT14 over HTTP a write whose response is lost is sent again under its key',
    async play(house, driver) {
      driver.tell({ do: 'connect', url: house.url, token: 'a.b.c' })
      driver.tell({ do: 'bid_over_http', auctionId, amount: 500 })
      const next = () => house.requests.next(() => true, 'request')
      const first = await next()
      first.drop()
      const second = await next()
      second.answer(502, { message: 'Bad Gateway' })
      const third = await next()
      for (const { body, headers } of [second, third]) {
        deepEqual([body, headers['idempotency-key']], [first.body, first.headers['idempotency-key']])
        ok(Number(headers['idempotency-age']) >= 1)
      }
      third.answer(201, { type: 'bid_accepted' })
      await driver.hear('answer', { outcome: 'accepted' })
    },
  },
  {
    title: 'CLIENT9 a bid that waits while the token is refused ends as closed, not as unreachable',
    async play(house, driver) {
      driver.tell({ do: 'connect', url: house.url, token: 'a.b.c' })
      const line = await house.line()
      driver.tell(bid)
      // The driver takes orders in sequence, so the bid waits by the time that it reports the time.
      driver.tell({ do: 'time' })
      await driver.hear('time', {})
      line.close(4401)
      await driver.hear('answer', { requestId: 'r-1', outcome: 'failed', code: 'closed' })
    },
  },
  {
    title: 'CLIENT14 over HTTP a request has one key and its age through all repeats',
    async play(house, driver) {
      driver.tell({ do: 'connect', url: house.url, token: 'a.b.c' })
      driver.tell({ do: 'bid_over_http', auctionId, amount: 500 })
      const problem = (code: string, status: number) => ({
        type: `/problems/${code}`,
        title: code,
        status,
        code,
      })
      const next = () => house.requests.next(() => true, 'request')
      const first = await next()
      deepEqual(
        [first.method, first.path, JSON.parse(first.body)],
        ['POST', '/bids', { auctionId, amount: 500 }],
      )
      equal(first.headers.authorization, 'Bearer a.b.c')
      equal(first.headers['idempotency-age'], undefined)
      first.answer(503, problem('unavailable', 503), { 'retry-after': '0' })
      const again = await next()
      const key = first.headers['idempotency-key']
      ok(key !== undefined && key === again.headers['idempotency-key'])
      ok(Number(again.headers['idempotency-age']) >= 1)
      again.answer(409, problem('bid_too_low', 409))
      await driver.hear('answer', { outcome: 'rejected', code: 'bid_too_low' })
    },
  },
  {
    title: 'CLIENT18 on a new socket bids come first, then every watch',
    async play(house, driver) {
      const line = await watching(house, driver, 1)
      for (let at = 2; at <= 20; at += 1) driver.tell({ do: 'watch', auctionId: `lot-${at}` })
      for (let at = 2; at <= 20; at += 1) await line.next('subscribe')
      driver.tell(bid)
      await line.next('place_bid')
      line.drop()
      const next = await house.greeted()
      const types: string[] = []
      while (types.length < 21) types.push((await next.frames.next(() => true, 'frame')).type)
      deepEqual(types, ['place_bid', ...Array.from({ length: 20 }, () => 'subscribe')])
    },
  },
]

const failingServers: readonly Scenario[] = [
  {
    title: 'CLIENT47 a bid that a silent server does not answer goes to a new connection, under the same id',
    async play(house, driver) {
      driver.tell({ do: 'connect', url: house.url, token: 'a.b.c' })
      const line = await house.greeted(300_000)
      line.isHeard = false
      driver.tell(bid)
      const next = await house.greeted()
      const again = await next.next('place_bid')
      equal(again.requestId, 'r-1')
      ok(Number(again.ageMs) >= 2_000)
      next.send(accepted(again.id))
      await driver.hear('answer', { requestId: 'r-1', outcome: 'accepted' })
      await line.closed
    },
  },
  {
    title: 'CLIENT47 the response of a server that was only slow still counts',
    async play(house, driver) {
      driver.tell({ do: 'connect', url: house.url, token: 'a.b.c' })
      const line = await house.greeted()
      driver.tell(bid)
      const { id } = await line.next('place_bid')
      await (await house.greeted()).next('place_bid')
      line.send(accepted(id))
      await driver.hear('answer', { requestId: 'r-1', outcome: 'accepted' })
    },
  },
  {
    title: 'CLIENT48 a server that is cut off is left for an announced one that is not, with the HTTP client',
    async play(house, driver) {
      const other = await ScriptedHouse.open()
      try {
        const line = await watching(house, driver, 1)
        line.send({ type: 'server_status', cutOff: true, otherUrls: [other.url] })
        await driver.hear('current', { isCurrent: false })

        const alsoCutOff = await other.line()
        alsoCutOff.hello(15_000, { cutOff: true })
        await alsoCutOff.closed
        ;(await house.line()).drop()
        await show(await other.greeted(), 2)
        await driver.hear('current', { isCurrent: true })
        await line.closed

        driver.tell({ do: 'bid_over_http', auctionId, amount: 500 })
        ;(await other.requests.next(() => true, 'request')).answer(201, { type: 'bid_accepted' })
        await driver.hear('answer', { outcome: 'accepted' })
        deepEqual(house.requests.taken(), [])
      } finally {
        other.close()
      }
    },
  },
  {
    title: 'CLIENT48 a snapshot that no leader confirmed is not current, and is requested again',
    async play(house, driver) {
      driver.tell({ do: 'connect', url: house.url })
      const line = await house.greeted()
      driver.tell({ do: 'watch', auctionId })
      const { id: replyTo } = await line.next('subscribe')
      line.send({ type: 'subscribed', replyTo, auction: auctionAt(1), epoch: 1, seq: 1, possiblyStale: true })
      await driver.hear('current', { isCurrent: false })
      await show(line, 1)
      await driver.hear('current', { isCurrent: true })
    },
  },
  {
    title:
      'CLIENT49 a watcher of a lot that is about to close leaves a silent server before the first heartbeat',
    async play(house, driver) {
      driver.tell({ do: 'connect', url: house.url })
      const line = await house.greeted(300_000)
      driver.tell({ do: 'watch', auctionId })
      const { id: replyTo } = await line.next('subscribe')
      const auction = { ...auctionAt(1), closesAt: Date.now() + 10_000 }
      line.isHeard = false
      line.send({ type: 'subscribed', replyTo, auction, epoch: 1, seq: 1 })
      await driver.hear('current', { isCurrent: false })
      await show(await house.greeted(), 2)
      await driver.hear('current', { isCurrent: true })
    },
  },
  {
    title: 'CLIENT50 over HTTP a bid without a response is sent once more beside the first attempt',
    async play(house, driver) {
      driver.tell({ do: 'connect', url: house.url, token: 'a.b.c' })
      driver.tell({ do: 'bid_over_http', auctionId, amount: 500 })
      const first = await house.requests.next(() => true, 'request')
      const { answer, body, headers } = await house.requests.next(() => true, 'request')
      deepEqual([body, headers['idempotency-key']], [first.body, first.headers['idempotency-key']])
      ok(Number(headers['idempotency-age']) < 30_000, 'it waited for the timeout')
      answer(201, { type: 'bid_accepted' })
      await driver.hear('answer', { outcome: 'accepted' })
    },
  },
]

export const scenarios: readonly Scenario[] = [
  ...connecting,
  ...watchingScenarios,
  ...standingScenarios,
  ...bidding,
  ...failingServers,
]
