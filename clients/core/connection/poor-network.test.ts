/** Tests a session on a slow network, behind filters and on a device that sleeps, with in-memory sockets and a manual clock. */
import { describe, expect, it } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import { Session } from '../session.ts'
import type { SessionOptions } from '../session-types.ts'
import { type FakeSocket, FakeTransport } from '../testing/fake-transport.ts'
import { auctionId } from '../testing/frames.ts'

const first = 'https://a.example'
const second = 'https://b.example'

function start(options: Partial<SessionOptions> = {}) {
  const clock = new ManualClock()
  const device = { wallAheadMs: 0 }
  const transport = new FakeTransport()
  const polling = new FakeTransport()
  const session = new Session({
    url: first,
    transport,
    fallback: async () => polling,
    clock: {
      nowMs: () => clock.nowMs() + device.wallAheadMs,
      monotonicMs: () => clock.monotonicMs(),
      setTimer: (delayMs, fire) => clock.setTimer(delayMs, fire),
    },
    random: () => 0,
    newId: () => 'r1',
    ...options,
  })

  /** Lets time pass in small steps, so that promises settle in between. */
  async function pass(ms: number, atEachStep?: () => void): Promise<void> {
    for (let at = 0; at < ms; at += 100) {
      atEachStep?.()
      clock.advance(100)
      await new Promise(setImmediate)
    }
  }

  const bid = (): void => void session.placeBid({ auctionId, amount: 500 }).catch(() => undefined)
  return { bid, clock, device, pass, polling, session, transport }
}

const listOpen = ({ sockets }: FakeTransport): FakeSocket[] =>
  sockets.filter(({ closedByClient, isClosed }) => !closedByClient && !isClosed)

function answerProbe(socket: FakeSocket, serverMs: number): void {
  const replyTo = socket.sentOf('sync_time').at(-1)?.id ?? 0
  socket.push({ type: 'time', replyTo, t0: 0, t1: serverMs, t2: serverMs })
}

describe('CLIENT17 a slow attempt', () => {
  it.each([2_050, 2_400, 9_000])('that takes %i ms still wins, and the later ones are closed', (ms) => {
    const { bid, clock, session, transport } = start({ otherUrls: [second] })
    const slow = transport.last
    bid()
    clock.advance(ms)
    slow.hello()
    clock.advance(400)
    expect([session.isLive, session.url, listOpen(transport)]).toEqual([true, first, [slow]])
    expect(slow.sentOf('place_bid')).toHaveLength(1)
  })

  it('wins as a spare too', () => {
    const { bid, clock, session, transport } = start({ otherUrls: [second] })
    transport.last.hello()
    bid()
    clock.advance(1_500)
    const slow = transport.last
    clock.advance(3_000)
    slow.hello()
    expect([session.url, slow.sentOf('place_bid').length]).toEqual([second, 1])
  })

  it('survives a look at the page, but not the loss of the network', () => {
    const { session, transport } = start()
    session.networkChanged(true)
    expect(listOpen(transport)).toHaveLength(2)
    session.networkChanged(false)
    session.networkChanged(true)
    expect(listOpen(transport)).toEqual([transport.last])
  })

  it('is awaited if it is the last that the caller allows', () => {
    const { clock, session, transport } = start({ isUrgent: true, attemptsMax: 1 })
    clock.advance(2_400)
    transport.last.hello()
    expect(session.isLive).toBe(true)
  })

  it('still reports a refused token, and leaves nothing behind', () => {
    const { clock, session, transport } = start({ isUrgent: true })
    clock.advance(2_400)
    transport.sockets[0]?.drop(4401)
    expect(session.state).toMatchObject({ name: 'closed', reason: 'token' })
    expect([listOpen(transport), clock.timerCount]).toEqual([[], 0])
  })
})

describe('CLIENT54 behind a filter', () => {
  const filters: Record<string, (socket: FakeSocket) => void> = {
    'refuses the handshake': (socket) => socket.drop(),
    'leaves the handshake unanswered': () => undefined,
    'swallows the frames': (socket) => socket.accept(),
    'closes after the handshake': (socket) => {
      socket.accept()
      socket.drop()
    },
  }

  describe.each(Object.entries(filters))('that %s', (_, filter) => {
    it.each(['dies', 'freezes'])(
      'a session polls, and takes its bid elsewhere when its server %s',
      async (fault) => {
        const { bid, clock, pass, polling, session, transport } = start()
        const block = (): void => listOpen(transport).forEach(filter)
        await pass(5_000, block)
        const own = polling.last
        own.hello()
        own.push({ type: 'server_status', otherUrls: [second] })
        await pass(40_000, () => {
          block()
          answerProbe(own, clock.nowMs())
        })
        expect([session.isPolling, polling.sockets.length]).toEqual([true, 1])

        bid()
        if (fault === 'dies') own.drop()
        await pass(fault === 'dies' ? 100 : 2_000, block)
        polling.last.hello()
        expect([session.url, session.isLive]).toEqual([second, true])
        expect(polling.last.sentOf('place_bid')).toMatchObject([{ requestId: 'r1' }])
      },
    )
  })

  it('a socket that was only late takes over from HTTP', async () => {
    const { pass, polling, session, transport } = start()
    const late = transport.last
    await pass(5_000)
    polling.last.hello()
    await pass(1_000)
    late.hello()
    expect([session.isPolling, listOpen(transport), listOpen(polling)]).toEqual([false, [late], []])
  })

  it('a crowd that waits for `hello` does not begin to poll', async () => {
    const { pass, polling, transport } = start()
    transport.last.hello()
    transport.last.push({ type: 'time', replyTo: 0, t0: 0, t1: 0, t2: 0, spreadMs: 4_000 })
    transport.last.drop()
    await pass(15_000, () => listOpen(transport)[0]?.accept())
    expect(polling.sockets).toEqual([])
  })
})

describe('CLIENT13 the time', () => {
  function synchronise() {
    const started = start()
    const socket = started.transport.last
    socket.hello()
    for (let count = 0; count < 4; count += 1) answerProbe(socket, started.clock.nowMs())
    return { ...started, socket }
  }

  it.each([
    ['a sleep', 20_000],
    ['a change of the date', 0],
  ])('is not live after %s until one slow response has set it right', (_, sleptMs) => {
    const { clock, device, session, socket } = synchronise()
    device.wallAheadMs += 20_000
    clock.advance(500)
    socket.push({ type: 'server_status', otherUrls: [] })
    expect(session.isLive).toBe(false)

    session.networkChanged(true)
    clock.advance(800)
    answerProbe(socket, clock.nowMs() + sleptMs - 400)
    expect([session.isLive, session.serverNowMs()]).toEqual([true, clock.nowMs() + sleptMs])
  })

  it('ignores a response that waited throughout the sleep', () => {
    const { clock, device, session, socket } = synchronise()
    session.networkChanged(true)
    device.wallAheadMs += 20_000
    answerProbe(socket, clock.nowMs())
    expect(session.isLive).toBe(false)
  })

  it('follows one sample that contradicts several better ones', () => {
    const { clock, session, socket } = synchronise()
    session.networkChanged(true)
    clock.advance(200)
    answerProbe(socket, clock.nowMs() + 900 - 100)
    expect(session.serverNowMs()).toBe(clock.nowMs() + 900)
  })
})
