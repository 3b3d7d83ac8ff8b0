/** A session and the application around it: stores, tokens that fail, listeners that throw, and many listeners of one thing. */
import { describe, expect, it, vi } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import type { Levels } from '../../protocol/exchange/exchange.ts'
import { checksumOf } from '../../protocol/exchange/order-book.ts'
import type { StreamEventBody } from '../../protocol/socket/server-frames.ts'
import { HouseHttp } from './http/http.ts'
import type { Fetch } from './ports.ts'
import { Session } from './session.ts'
import type { SessionOptions } from './session-types.ts'
import { FakeTransport } from './testing/fake-transport.ts'
import { auctionId, bidPlaced, subscribed, view } from './testing/frames.ts'

const url = 'http://127.0.0.1:8080'
const flush = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

function start(options: Partial<SessionOptions> = {}) {
  const clock = new ManualClock()
  const transport = new FakeTransport()
  const session = new Session({ url, transport, clock, random: () => 0.5, newId: () => 'r1', ...options })
  const lastId = (): number => transport.last.sent.findLast(({ type }) => type !== 'sync_time')?.id as number
  async function retry(): Promise<void> {
    await flush()
    clock.advance(session.state.retryInMs ?? 0)
    await flush()
  }
  return { clock, lastId, retry, session, transport }
}

function open(options: Partial<SessionOptions> = {}) {
  const started = start(options)
  started.transport.last.hello()
  return { ...started, socket: started.transport.last }
}

describe('CLIENT52 a lot as a store', () => {
  it('is one object that does nothing until it has a subscriber, and serves many with one subscription', () => {
    const { lastId, session, socket } = open()
    const { getSnapshot, subscribe } = session.lot(auctionId)
    expect(session.lot(auctionId).subscribe).toBe(subscribe)
    expect(socket.sentOf('subscribe')).toEqual([])

    const onChange = vi.fn()
    const stops = [subscribe(onChange), subscribe(onChange)]
    socket.push({ ...subscribed(lastId()), auction: view({ you: { status: 'winning', maxBid: 500 } }) })
    const first = getSnapshot()
    expect(first).toMatchObject({ standing: 'leading', isLive: true })
    expect([getSnapshot() === first, onChange.mock.calls.length]).toEqual([true, 2])

    stops[0]?.()
    socket.push(bidPlaced(2))
    expect([first.standing, getSnapshot().standing, onChange.mock.calls.length]).toEqual([
      'leading',
      'outbid',
      3,
    ])
    stops[1]?.()
    expect([socket.sentOf('subscribe').length, socket.sentOf('unsubscribe').length]).toEqual([1, 1])
  })

  it('is not live while loading, after a lost connection, or once the session has closed', async () => {
    const { lastId, retry, session, socket, transport } = open()
    const lot = session.lot(auctionId)
    const lives = [lot.getSnapshot().isLive]
    lot.subscribe(() => lives.push(lot.getSnapshot().isLive))
    socket.push(subscribed(lastId()))
    socket.drop()
    await retry()
    transport.last.hello()
    transport.last.push({ type: 'resumed', replyTo: lastId(), auctionId, epoch: 1, seq: 1 })
    session.close()
    expect(lives).toEqual([false, true, false, true, false])
  })

  it('RANK3 keeps the later of two ranks', () => {
    const { lastId, session, socket } = open()
    const lot = session.lot(auctionId)
    lot.subscribe(() => undefined)
    const you = { status: 'none', maxBid: 900, rank: 1, rankAt: 500 } as const
    socket.push({ ...subscribed(lastId()), auction: view({ you }) })
    for (const [rank, rankAt] of [
      [3, 700],
      [2, 600],
    ] as const)
      socket.push({
        type: 'ranked',
        auctionId,
        seq: 1,
        epoch: 1,
        serverTime: rankAt,
        you: { status: 'none', rank, rankAt },
      })
    expect(lot.getSnapshot().auction?.you).toEqual({ ...you, rank: 3, rankAt: 700 })
  })

  it('CLIENT22 keeps a lead that another device has won since a replayed `outbid`', async () => {
    const { lastId, retry, session, socket, transport } = open()
    const lot = session.lot(auctionId)
    lot.subscribe(() => undefined)
    socket.push({ ...subscribed(lastId()), auction: view({ you: { status: 'winning', maxBid: 150 } }) })
    socket.drop()
    await retry()
    const next = transport.last
    next.hello()
    const you = { status: 'winning', maxBid: 900 } as const
    next.push({ type: 'resumed', replyTo: lastId(), auctionId, epoch: 1, seq: 1, you, youSeq: 3 })
    next.push(bidPlaced(2))
    next.push({
      type: 'outbid',
      auctionId,
      seq: 2,
      epoch: 1,
      serverTime: 2,
      price: 200,
      you: { status: 'outbid' },
    })
    next.push({ ...bidPlaced(3), highBidder: 'bidder-2' })
    expect(lot.getSnapshot()).toMatchObject({ standing: 'leading', isLive: true, auction: { you } })
  })
})

describe('CLIENT53 tokens', () => {
  const failure = new TypeError('Failed to fetch')

  it('retries a fetch that fails or hangs, and keeps the token for reconnects', async () => {
    const token = vi.fn<() => Promise<string>>().mockRejectedValueOnce(failure)
    token.mockReturnValueOnce(new Promise(() => undefined)).mockResolvedValue('one')
    const { clock, retry, session, transport } = start({ token })
    await flush()
    expect(session.state).toMatchObject({ name: 'connecting', reason: 'token_unavailable', error: failure })
    await retry()
    clock.advance(10_000)
    await retry()
    transport.last.hello()
    transport.last.drop()
    await retry()
    expect(transport.sockets.map(({ subprotocols }) => subprotocols[1])).toEqual(['bearer.one', 'bearer.one'])
    expect(token).toHaveBeenCalledTimes(3)
  })

  it.each([['two'], [undefined]])(
    'fetches again after a refusal, and closes if it then gets %s',
    async (last) => {
      const token = vi.fn<() => Promise<string | undefined>>().mockResolvedValueOnce('one')
      token.mockRejectedValueOnce(failure).mockResolvedValueOnce('two').mockResolvedValue(last)
      const { retry, session, transport } = start({ token })
      await flush()
      transport.last.drop(4401)
      await retry()
      await retry()
      expect(transport.last.subprotocols[1]).toBe('bearer.two')
      transport.last.drop(4401)
      await retry()
      expect(session.state).toEqual({ name: 'closed', reason: 'token' })
    },
  )

  it('retries a renewal that rejects', async () => {
    const renewToken = vi.fn<() => Promise<boolean>>().mockRejectedValueOnce(failure).mockResolvedValue(true)
    const { retry, session, transport } = open({ token: () => 'one', renewToken })
    for (const _ of [1, 2]) {
      transport.last.drop(4401)
      await retry()
    }
    transport.last.hello()
    expect([session.state.name, renewToken.mock.calls.length]).toEqual(['open', 2])
  })

  it('sends a refused request again with a new token, under the same key', async () => {
    const sent: unknown[] = []
    const fetch: Fetch = async (_, { headers }) => {
      sent.push([headers['authorization'], headers['idempotency-key']])
      const status = headers['authorization'] === 'Bearer one' ? 401 : 200
      return new Response(JSON.stringify({ code: 'token_invalid', title: 'Expired', status }), { status })
    }
    const token = vi.fn<() => Promise<string>>().mockResolvedValueOnce('one').mockResolvedValue('two')
    let keys = 0
    const http = new HouseHttp({
      url,
      token,
      fetch,
      clock: new ManualClock(),
      random: () => 0,
      newId: () => `k${++keys}`,
    })
    for (const amount of [100, 200]) await http.placeBid({ auctionId, amount })
    expect(sent).toEqual([
      ['Bearer one', 'k1'],
      ['Bearer two', 'k1'],
      ['Bearer two', 'k2'],
    ])
    expect(token).toHaveBeenCalledTimes(2)
  })
})

describe('CLIENT53 listeners', () => {
  const bookId = 'm:gold'
  const pushBook = (socket: FakeTransport['last'], replyTo: number, bids: Levels): void => {
    socket.push({ type: 'book_subscribed', replyTo, bookId, depth: 10 })
    const book = { bookId, depth: 10, seq: 1, serverTime: 1, phase: 'continuous', lastPrice: 0 } as const
    socket.push({ type: 'book_snapshot', ...book, bids, asks: [], checksum: checksumOf(bids, []) })
  }
  const pushEvent = (socket: FakeTransport['last'], cursor: string): void =>
    socket.push({ type: 'stream_event', stream: 'account', cursor, event: {} as StreamEventBody })

  it('reports one that throws or rejects, and calls the others', async () => {
    const errors: unknown[] = []
    const { lastId, session, transport } = start({ onListenerError: (error) => errors.push(error) })
    const socket = transport.last
    const heard: string[] = []
    const listenTwice = (kind: string, listen: (listener: () => void) => unknown): void => {
      listen(() => {
        throw kind
      })
      listen(() => heard.push(kind))
    }

    session.on('hello', () => Promise.reject('async'))
    listenTwice('state', (listener) => session.on('state', listener))
    socket.hello()
    listenTwice('watch', (listener) => session.watch(auctionId, listener))
    listenTwice('lot', session.lot(auctionId).subscribe)
    socket.push(subscribed(lastId()))
    listenTwice('stream', (listener) => session.follow('account', listener))
    socket.push({ type: 'stream_subscribed', replyTo: lastId(), stream: 'account', cursor: '0-1' })
    listenTwice('book', (listener) => session.watchBook(bookId, 10, listener))
    pushBook(socket, lastId(), [])
    listenTwice('topic', (listener) => session.listen('bids', 'ana', listener))
    socket.push({ type: 'pushed', topic: 'bids/ana', value: 1 })

    await flush()
    expect(heard).toEqual(['state', 'watch', 'lot', 'stream', 'book', 'topic'])
    expect(errors).toEqual([...heard, 'async'])
  })

  it('gives each follower of a stream the events after its own cursor, once', () => {
    const { lastId, session, socket } = open()
    const follow = (since?: string): string[] => {
      const cursors: string[] = []
      session.follow('account', (one) => one.type === 'event' && cursors.push(one.cursor), since)
      return cursors
    }
    const confirm = (cursor: string): void =>
      socket.push({ type: 'stream_subscribed', replyTo: lastId(), stream: 'account', cursor })

    const first = follow('0-5.0-2')
    confirm('0-5.0-2')
    const second = follow('0-3.0-3')
    const newcomer = follow()
    confirm('0-5.0-3')
    confirm('0-3.0-2')
    for (const cursor of ['0-4.0-2', '0-4.0-3', '0-5.0-3', '0-6.0-3']) pushEvent(socket, cursor)

    expect(socket.sentOf('subscribe_stream').map(({ since }) => since)).toEqual([
      '0-5.0-2',
      '0-3.0-2',
      undefined,
      '0-3.0-2',
    ])
    expect(first).toEqual(['0-5.0-3', '0-6.0-3'])
    expect(second).toEqual(['0-4.0-3', '0-5.0-3', '0-6.0-3'])
    expect(newcomer).toEqual(['0-6.0-3'])
  })

  it('refuses only the follower whose cursor is unknown', () => {
    const { lastId, session, socket } = open()
    const heard: string[] = []
    const confirm = (): void =>
      socket.push({ type: 'stream_subscribed', replyTo: lastId(), stream: 'account', cursor: '0-5' })
    session.follow('account', ({ type }) => heard.push(`first ${type}`))
    confirm()
    session.follow('account', ({ type }) => heard.push(`second ${type}`), '9-1')
    socket.push({ type: 'error', replyTo: lastId(), code: 'cursor_unknown', message: '' })
    confirm()
    pushEvent(socket, '0-6')
    expect(heard).toEqual(['first following', 'second refused', 'first event'])
  })

  it('gives each watcher of a book its own depth, and keeps the book until the last has left', () => {
    const { lastId, session, socket } = open()
    const levels: number[] = []
    const watch = (depth: 1 | 10) =>
      session.watchBook(
        bookId,
        depth,
        (event) => event.type === 'book' && levels.push(event.book.bids.length),
      )
    const stops = [watch(1), watch(10)]
    pushBook(socket, lastId(), [
      [101, 1],
      [100, 2],
    ])
    stops.push(watch(1))
    expect(levels).toEqual([1, 2, 1])

    const unsubscribed = stops.map((stop) => {
      stop()
      return socket.sentOf('unsubscribe_book').length
    })
    expect(unsubscribed).toEqual([0, 0, 1])
  })
})

it('CLIENT54 falls back only when a socket fails at a server that had already answered over HTTP', async () => {
  const polling = new FakeTransport()
  const fallback = vi.fn().mockRejectedValueOnce(new Error('down')).mockResolvedValue(polling)
  const { retry, session, transport } = start({ fallback })
  const attempts: number[] = []
  for (const _ of [1, 2, 3]) {
    transport.last.drop()
    await retry()
    attempts.push(polling.sockets.length)
  }
  polling.last.hello()
  expect([attempts, session.isPolling]).toEqual([[0, 0, 1], true])
})
