/** The client inside a framework: lazy sessions, reactive proxies, a patched `fetch` and missing globals. */

import { afterEach, expect, it, vi } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { Demand } from './connection/demand.ts'
import { connect, connectHttp, LiveStore, openBoard, Session, type SessionOptions } from './index.ts'
import { FakeTransport } from './testing/fake-transport.ts'
import { auctionId, subscribed } from './testing/frames.ts'

const url = 'http://127.0.0.1:8080'
const ignore = (): void => undefined

afterEach(() => void vi.unstubAllGlobals())

function render(options: Partial<SessionOptions> = {}) {
  const parts = { url, clock: new ManualClock(), random: () => 0.5, newId: () => 'r1' }
  const transport = new FakeTransport()
  const session = new Session({ ...parts, transport, Demand, ...options })
  const live = new LiveStore({ ...parts, session, fetch: () => new Promise(ignore) })
  function countSocketsAfter(ms: number): number {
    parts.clock.advance(ms)
    return transport.sockets.filter((one) => !one.closedByClient && !one.isClosed).length
  }
  return { countSocketsAfter, live, session, transport }
}

it('CLIENT63 rendering opens no socket and fetches no token', () => {
  const token = vi.fn()
  const { countSocketsAfter, session } = render({ token })
  session.lot(auctionId).getServerSnapshot()
  openBoard(session).lot(auctionId).getSnapshot()
  session.on('state', ignore)
  session.networkChanged(true)
  expect([countSocketsAfter(0), session.state.reason, token.mock.calls]).toEqual([0, 'idle', []])
})

const subscribers: Record<string, (session: Session, live: LiveStore) => () => void> = {
  lot: (session) => session.lot(auctionId).subscribe(ignore),
  watch: (session) => session.watch(auctionId, ignore),
  card: (session) => openBoard(session).lot(auctionId).subscribe(ignore),
  'list of own cards': (session) => openBoard(session).followOwn(ignore),
  stream: (session) => session.follow('account', ignore),
  book: (session) => session.watchBook('m:b', 10, ignore),
  'private listener': (session) => session.on('private', ignore),
  query: (_, live) => live.query((http) => http.ownBids()).subscribe(ignore),
}

it.each(Object.entries(subscribers))(
  'CLIENT63 a %s holds one socket, also through StrictMode',
  (_, subscribe) => {
    const { countSocketsAfter, live, session, transport } = render()
    for (const mounts of [1, 2]) {
      subscribe(session, live)()
      const stop = subscribe(session, live)
      transport.last.hello()
      expect(countSocketsAfter(2_000)).toBe(1)

      stop()
      expect([countSocketsAfter(120_000), transport.sockets.length]).toEqual([0, mounts])
    }
  },
)

it('CLIENT63 a wait and a bid hold the socket until they end', async () => {
  const { countSocketsAfter, session, transport } = render()
  const opening = session.opened()
  expect(countSocketsAfter(1_500)).toBe(1)
  transport.last.hello()
  await opening
  expect(countSocketsAfter(1_500)).toBe(0)

  const bidding = session.placeBid({ auctionId, amount: 100 })
  transport.last.hello()
  expect(countSocketsAfter(1_500)).toBe(1)
  const replyTo = transport.last.sentOf('place_bid')[0]?.id
  transport.last.pushText(JSON.stringify({ type: 'bid_rejected', replyTo, code: 'bid_too_low' }))
  await bidding
  expect(countSocketsAfter(1_500)).toBe(0)
})

it('CLIENT63 retries end with the last subscriber, and the next one gets a live lot', () => {
  const { countSocketsAfter, session, transport } = render()
  const lot = session.lot(auctionId)
  lot.subscribe(ignore)()
  transport.last.drop()
  expect([countSocketsAfter(120_000), session.state.reason]).toEqual([0, 'idle'])

  lot.subscribe(ignore)
  transport.last.hello()
  transport.last.push(subscribed(transport.last.sentOf('subscribe')[0]?.id ?? 0))
  expect(lot.getSnapshot().isLive).toBe(true)
})

it('CLIENT63 a closed session stays closed, and its lots say so', () => {
  const { countSocketsAfter, session } = render()
  session.close()
  session.lot(auctionId).subscribe(ignore)
  expect([countSocketsAfter(0), session.lot(auctionId).getSnapshot().error?.code]).toEqual([0, 'closed'])
})

it('CLIENT64 no object has the tag by which Vue decides on a proxy', () => {
  const { http, live, session } = connect(url, { lazy: true })
  for (const held of [
    http,
    live,
    session,
    session.lot(auctionId),
    openBoard(session),
    live.query(async () => 1),
  ])
    expect(Object.prototype.toString.call(held)).not.toBe('[object Object]')
})

it("CLIENT64 a read opts out of a framework's cache, and lets the framework stop prerendering", async () => {
  const signal = Object.assign(new Error('dynamic'), { digest: 'DYNAMIC_SERVER_USAGE' })
  const fetch = vi.fn().mockRejectedValue(signal)
  vi.stubGlobal('fetch', fetch)
  await expect(connectHttp(url).auction(auctionId)).rejects.toBe(signal)
  expect(fetch.mock.calls).toMatchObject([[expect.any(String), { cache: 'no-store' }]])
})

it('CLIENT64 without crypto, a write names the remedy', async () => {
  vi.stubGlobal('crypto', undefined)
  vi.stubGlobal('fetch', vi.fn())
  await expect(connectHttp(url).placeBid({ auctionId, amount: 100 })).rejects.toThrow(
    'react-native-get-random-values',
  )
})
