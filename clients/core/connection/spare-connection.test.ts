/** Tests how a session leaves a server that is silent, slow or cut off, with in-memory sockets and a manual clock. */
import { describe, expect, it } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { RequestId } from '../../../protocol/ids.ts'
import type { ServerFrameOf } from '../../../protocol/socket/server-frames.ts'
import { HouseHttp } from '../http/http.ts'
import type { HttpRequest, HttpResponse } from '../ports.ts'
import { Session } from '../session.ts'
import { type FakeSocket, FakeTransport } from '../testing/fake-transport.ts'
import { auctionId, subscribed, view } from '../testing/frames.ts'

const serverTime = 1_700_000_000_000
const first = 'https://a.example'
const second = 'https://b.example'
const third = 'https://c.example'

type Greeting = Pick<ServerFrameOf<'hello'>, 'cutOff' | 'otherUrls'>

function greet(socket: FakeSocket, greeting: Greeting = {}): FakeSocket {
  socket.accept()
  socket.push({ type: 'hello', version: 1, sessionId: 's', serverTime, heartbeatMs: 15_000, ...greeting })
  return socket
}

function open(greeting: Greeting = {}) {
  const clock = new ManualClock()
  const transport = new FakeTransport()
  let ids = 0
  const ports = { url: first, clock, random: () => 0, newId: () => `r${++ids}` }
  const session = new Session({ ...ports, transport })
  const own = greet(transport.last, greeting)

  /** Lets time pass while the first server keeps sending frames. */
  function talk(ms: number): void {
    for (let at = 0; at < ms; at += 100) {
      clock.advance(100)
      own.push({ type: 'time', replyTo: 0, t0: 0, t1: 0, t2: 0 })
    }
  }

  /** Returns the list of all calls of `onCurrent`. */
  function watch(lot: Partial<AuctionView> = {}, mark: { possiblyStale?: true } = {}): boolean[] {
    const currents: boolean[] = []
    session.watch(
      auctionId,
      () => undefined,
      (isCurrent) => currents.push(isCurrent),
    )
    const auction = view({ closesAt: serverTime + 3_600_000, ...lot })
    own.push({ ...subscribed(own.sentOf('subscribe').at(-1)?.id ?? 0), auction, ...mark })
    return currents
  }

  const bid = () => session.placeBid({ auctionId, amount: 500 })
  return { bid, clock, own, ports, session, talk, transport, watch }
}

function acceptBid(socket: FakeSocket): void {
  const { id: replyTo = 0, requestId = '' as RequestId } = socket.sentOf('place_bid')[0] ?? {}
  const you = { status: 'winning' } as const
  socket.push({
    type: 'bid_accepted',
    replyTo,
    requestId,
    auctionId,
    seq: 2,
    price: 100,
    askingBid: 105,
    you,
  })
}

describe('CLIENT46 addresses', () => {
  it('are learned from the server, and replaced when it names others', () => {
    const { own, session } = open({ otherUrls: [second] })
    expect(session.otherUrls).toEqual([second])
    own.push({ type: 'server_status', otherUrls: [third] })
    expect(session.otherUrls).toEqual([third])
  })

  it('never lead from HTTPS to anything else', () => {
    const { session } = open({ otherUrls: ['http://b.example', 'ws://b.example', 'file:///b', third] })
    expect(session.otherUrls).toEqual([third])
  })

  it('that lead to something else than a server are passed over', () => {
    const { clock, own, session, transport } = open({ otherUrls: [second] })
    own.drop()
    clock.advance(200)
    expect(transport.last.url).toBe('wss://b.example/ws')
    transport.last.accept('chat')
    clock.advance(500)
    greet(transport.last)
    expect([session.state.name, session.url]).toEqual(['open', first])
  })
})

describe('CLIENT47 a bid without a response', () => {
  it('goes once more over a new connection after two seconds, even with one address', async () => {
    const { bid, clock, own, transport } = open()
    const outcome = bid()
    clock.advance(1_999)
    expect(transport.sockets).toHaveLength(1)
    clock.advance(1)
    const spare = greet(transport.last)
    expect(spare.sentOf('place_bid')).toEqual([{ ...own.sentOf('place_bid')[0], ageMs: 2_000 }])

    acceptBid(spare)
    expect(await outcome).toMatchObject({ type: 'bid_accepted' })
    expect([own.closedByClient?.code, spare.closedByClient]).toEqual([4000, undefined])
  })

  it('is still answered by a server that was only slow, which keeps the watches', async () => {
    const { bid, own, session, talk, transport, watch } = open({ otherUrls: [second] })
    const currents = watch()
    const outcome = bid()
    talk(2_000)
    const spare = greet(transport.last)
    talk(20_000)
    expect(transport.sockets).toHaveLength(2)
    expect(spare.sent.map(({ type }) => type)).toEqual(['place_bid'])

    acceptBid(own)
    talk(500)
    expect(await outcome).toMatchObject({ type: 'bid_accepted' })
    expect([spare.closedByClient?.code, session.url, currents]).toEqual([1000, first, []])
  })

  it('is still answered by a server that the session has left', async () => {
    const { bid, clock, own, session, transport } = open({ otherUrls: [second] })
    const outcome = bid()
    clock.advance(1_500)
    greet(transport.last)
    expect(session.url).toBe(second)

    acceptBid(own)
    expect(await outcome).toMatchObject({ type: 'bid_accepted' })
    clock.advance(500)
    expect([own.closedByClient?.code, session.url]).toEqual([1000, second])
  })

  it('tries the next server beside an attempt that hangs on a frozen one', () => {
    const { bid, clock, transport } = open({ otherUrls: [second, third] })
    void bid()
    clock.advance(1_500)
    const hanging = transport.last
    clock.advance(2_500)
    expect([hanging.closedByClient?.code, transport.last.url]).toEqual([undefined, 'wss://c.example/ws'])
    expect(greet(transport.last).sentOf('place_bid')).toHaveLength(1)
    expect(hanging.closedByClient?.code).toBe(1000)
  })

  it('races a first attempt that has been hanging', () => {
    const { bid, clock, own, transport } = open()
    own.drop()
    clock.advance(5_000)
    expect(transport.sockets).toHaveLength(2)
    void bid()
    clock.advance(1_000)
    expect(transport.sockets).toHaveLength(3)
  })

  it.each(['overloaded', 'rate_limited'] as const)('is not copied after the error %s', (code) => {
    const { bid, own, talk, transport } = open({ otherUrls: [second] })
    void bid()
    own.push({ type: 'error', replyTo: own.sentOf('place_bid')[0]?.id ?? 0, code, message: '' })
    talk(10_000)
    expect(transport.sockets).toHaveLength(1)
  })

  it('is copied with at most 15 others, and an overloaded server is left alone', () => {
    const { bid, talk, transport } = open()
    for (let count = 0; count < 100; count += 1) void bid()
    talk(2_000)
    transport.last.drop(1013)
    talk(7_400)
    expect(transport.sockets).toHaveLength(2)
    talk(100)
    const spare = greet(transport.last)
    talk(5_000)
    expect(spare.sentOf('place_bid')).toHaveLength(16)
  })
})

describe('CLIENT48 a server that is cut off', () => {
  const cutOff = { type: 'server_status', cutOff: true, otherUrls: [second] as string[] } as const

  it('makes views stale immediately, and is left for one that is not', () => {
    const { own, session, transport, watch } = open()
    const currents = watch()
    own.push(cutOff)
    expect([session.isLive, currents]).toEqual([false, [false]])

    const spare = greet(transport.last)
    expect([session.url, session.isLive, own.closedByClient?.reason]).toEqual([second, true, 'cut_off'])
    spare.push(subscribed(spare.sentOf('subscribe')[0]?.id ?? 0))
    expect(currents).toEqual([false, true])
  })

  it('keeps its clients while all others are cut off too, and they ask less and less often', () => {
    const { own, session, talk, transport, watch } = open()
    const currents = watch()
    own.push(cutOff)
    own.push({ type: 'drain', graceMs: 1_000 })
    for (let at = 0; at < 30_000; at += 100) {
      if (transport.last.closedByClient === undefined) greet(transport.last, { cutOff: true })
      talk(100)
    }
    expect([own.closedByClient, session.isLive]).toEqual([undefined, false])
    expect(transport.sockets.length).toBeLessThan(10)

    own.push({ type: 'server_status', otherUrls: [second] })
    expect(currents).toEqual([false, true])
    expect(own.sentOf('subscribe')).toHaveLength(1)
  })

  it('a snapshot that no leader confirmed is stale until another is confirmed', () => {
    const { own, talk, watch } = open()
    const currents = watch({}, { possiblyStale: true })
    expect(currents).toEqual([false])
    talk(500)
    const again = own.sentOf('subscribe')[1]
    expect([again?.since, currents]).toEqual([undefined, [false]])
    own.push(subscribed(again?.id ?? 0))
    expect(currents).toEqual([false, true])
  })
})

describe('CLIENT49 a watcher', () => {
  it.each([
    ['about to close', { closesAt: serverTime + 20_000 }],
    ['on the block', { live: true }],
  ] as const)('of a lot that is %s notices silence within five seconds', (_, lot) => {
    const { clock, session, talk, transport, watch } = open()
    const currents = watch(lot)
    talk(1_100)
    clock.advance(4_000)
    expect(currents).toEqual([false])
    expect(greet(transport.last).sentOf('subscribe')).toHaveLength(1)
    expect(session.isLive).toBe(true)
  })

  it('of a lot with time left sends no extra probes', () => {
    const { clock, own, watch } = open()
    const currents = watch()
    clock.advance(4_999)
    expect([own.sentOf('sync_time').length, currents]).toEqual([1, []])
  })

  it('of a lot with time left moves as soon as its view is stale, if it knows another server', () => {
    const { clock, session, transport, watch } = open({ otherUrls: [second] })
    const currents = watch()
    clock.advance(8_000)
    greet(transport.last)
    expect([currents, session.url]).toEqual([[false], second])
  })

  it('near a close tries a server that is down at least every four seconds', () => {
    const { clock, session, transport, watch } = open()
    watch({ closesAt: serverTime + 20_000 })
    for (let attempt = 0; attempt < 10; attempt += 1) {
      transport.last.drop()
      clock.advance(session.state.retryInMs ?? 0)
    }
    expect(session.state.retryInMs).toBe(2_000)
  })
})

describe('CLIENT50 HTTP requests', () => {
  function openWithHttp() {
    const opened = open({ otherUrls: [second] })
    const calls: { url: string; request: HttpRequest; answer(status: number): void }[] = []
    const fetch = (url: string, request: HttpRequest) =>
      new Promise<HttpResponse>((resolve) => {
        const text = async () => JSON.stringify({ from: url })
        calls.push({
          url,
          request,
          answer: (status) => resolve({ status, headers: { get: () => null }, text }),
        })
      })
    return { ...opened, calls, http: new HouseHttp({ ...opened.ports, session: opened.session, fetch }) }
  }

  it('move with the session, also those in flight, unless a repeat could count twice', async () => {
    const { calls, http, own, transport } = openWithHttp()
    const read = http.get('/house')
    void http.send('POST', '/mail/test')
    own.push({ type: 'server_status', cutOff: true, otherUrls: [second] })
    greet(transport.last)
    void http.get('/sales')
    expect(calls.slice(2).map(({ url }) => url)).toEqual([`${second}/house`, `${second}/sales`])
    calls[2]?.answer(200)
    expect(await read).toEqual({ from: `${second}/house` })
  })

  it('copy one overdue bid at a time, whose original may still answer', async () => {
    const { calls, http, talk } = openWithHttp()
    const outcome = http.send('POST', '/bids')
    void http.send('POST', '/bids')
    talk(2_000)
    await expect
      .poll(() => calls.slice(2))
      .toMatchObject([
        {
          url: `${second}/bids`,
          request: { headers: { 'idempotency-key': 'r1', 'idempotency-age': '2000' } },
        },
      ])
    calls[2]?.answer(503)
    calls[0]?.answer(201)
    expect(await outcome).toEqual({ from: `${first}/bids` })
  })
})
