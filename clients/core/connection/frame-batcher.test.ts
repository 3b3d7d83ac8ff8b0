/** How a session gathers its subscriptions and reads into batches. */
import { expect, it } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import { frameBytesMax } from '../../../protocol/limits.ts'
import type { Amount } from '../../../protocol/money.ts'
import { Session } from '../session.ts'
import { FakeTransport } from '../testing/fake-transport.ts'
import { subscribed } from '../testing/frames.ts'

const ignore = () => undefined

function open(options: { batches?: boolean } = { batches: true }) {
  const clock = new ManualClock()
  const transport = new FakeTransport()
  const session = new Session({
    url: 'http://127.0.0.1:8080',
    transport,
    clock,
    random: () => 0.5,
    newId: () => 'r',
    ...options,
  })

  function greet(): void {
    const hello = { type: 'hello', version: 1, sessionId: 's', serverTime: 1, heartbeatMs: 30_000 } as const
    transport.last.accept()
    transport.last.push({ ...hello, canResume: true, canBatch: true })
  }
  function drop(): void {
    transport.last.drop()
    clock.advance(1_000)
  }
  function listBatches() {
    clock.advance(1)
    return transport.last.sentOf('batch')
  }

  greet()
  return { clock, transport, session, greet, drop, listBatches }
}

it('ROOM9 a screen of lots is one frame, and so is everything that a new socket restores', () => {
  const { drop, greet, listBatches, session, transport } = open()
  for (let lot = 1; lot <= 24; lot++) session.watch(`a${lot}`, ignore)
  expect(listBatches().map(({ frames }) => frames.length)).toEqual([24])

  for (const { id } of listBatches()[0]?.frames ?? []) transport.last.push(subscribed(id))
  session.listen('raised', 'spring', ignore)
  session.follow('sale/spring', ignore)
  drop()
  greet()
  void session.read('/bids')

  expect(listBatches().map(({ frames }) => frames.map(({ type }) => type))).toEqual([
    ['resume', 'subscribe_stream', 'listen', 'read'],
  ])
})

it('ROOM9 a session that was not asked to batch subscribes while its clock stands still', () => {
  const { session, transport } = open({})
  session.watch('a1', ignore)
  expect(transport.last.sentOf('subscribe')).toHaveLength(1)
})

it('ROOM9 a bid waits for no batch, and does not overtake a watch', () => {
  const { session, transport } = open()
  session.watch('a1', ignore)
  void session.placeBid({ auctionId: 'a1', amount: 100 as Amount })
  expect(transport.last.sent.map(({ type }) => type)).toEqual(['sync_time', 'subscribe', 'place_bid'])
})

it('ROOM9 batches fit into frames', () => {
  const { listBatches, session } = open()
  for (let at = 0; at < 100; at++) session.listen('raised', `${'ü'.repeat(190)}${at}`, ignore)

  expect(listBatches().flatMap(({ frames }) => frames)).toHaveLength(100)
  for (const batch of listBatches())
    expect(Buffer.byteLength(JSON.stringify(batch))).toBeLessThan(frameBytesMax)
})

it('ROOM9 the frames of a refused batch are retried', async () => {
  const { clock, listBatches, session, transport } = open()
  session.watch('a1', ignore)
  session.listen('raised', 'spring', ignore)
  const read = session.read('/bids')

  const replyTo = listBatches()[0]?.id ?? 0
  transport.last.push({
    type: 'error',
    replyTo,
    code: 'rate_limited',
    message: 'slow down',
    retryAfterMs: 50,
  })
  clock.advance(50)

  expect(listBatches()[1]?.frames).toMatchObject([{ auctionId: 'a1' }, { topic: 'raised/spring' }])
  expect(await read).toBeUndefined()
})

it('ROOM10 a read names the version that it has, and gets its kept body back', async () => {
  const { clock, drop, greet, session, transport } = open()
  async function read(result: { body?: string; possiblyStale?: true }) {
    const response = session.read('/bids')
    clock.advance(1)
    const replyTo = transport.last.sentOf('read')[0]?.id ?? 0
    transport.last.push({ type: 'read_result', replyTo, status: 200, version: 'v1', ...result })
    return await response
  }

  await read({ body: '{"auctions":[]}' })
  drop()
  greet()
  const response = await read({ possiblyStale: true })

  expect(transport.last.sentOf('read')).toMatchObject([{ version: 'v1' }])
  expect(await response?.text()).toBe('{"auctions":[]}')
  expect(response?.headers.get('Possibly-Stale')).toBe('true')
})

it('ROOM10 a lost socket, an older server and any other route are left to HTTP', async () => {
  const { drop, session, transport } = open()
  expect(await session.read('/sales')).toBeUndefined()

  const lost = session.read('/bids')
  drop()
  expect(await lost).toBeUndefined()

  transport.last.hello()
  expect(await session.read('/bids')).toBeUndefined()
})
