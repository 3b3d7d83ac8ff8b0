/** The store of live reads, with a socket, an HTTP server and a clock that the test plays. */
import { expect, it } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import type { Amount } from '../../../protocol/money.ts'
import { Session } from '../session.ts'
import { FakeTransport } from '../testing/fake-transport.ts'
import type { LiveLoad } from './live-query.ts'
import { LiveStore } from './live-store.ts'

const settle = () => new Promise((resolve) => setImmediate(resolve))
const readSales: LiveLoad<unknown> = (http) => http.get('/sales')

function open() {
  const clock = new ManualClock()
  const transport = new FakeTransport()
  const ports = { url: 'http://127.0.0.1:8080', clock, random: () => 0, newId: () => 'r' }
  const session = new Session({ ...ports, transport })
  const server = { requests: 0, respond: async (): Promise<object> => ({ count: 0 }) }
  async function fetch() {
    server.requests += 1
    return Response.json(await server.respond())
  }
  const live = new LiveStore({ ...ports, session, fetch })

  function greet(abilities: { canReadLive?: true } = { canReadLive: true }): void {
    transport.last.accept()
    transport.last.push({
      type: 'hello',
      version: 1,
      sessionId: 's',
      serverTime: 1,
      heartbeatMs: 30_000,
      ...abilities,
    })
  }
  function show(load = readSales) {
    const query = live.query(load)
    return { get: query.getSnapshot, stop: query.subscribe(() => undefined) }
  }
  const findId = (path = '/sales') =>
    transport.last.sentOf('read').findLast((read) => read.path === path)?.id ?? 0
  async function push(value: object, { path = '/sales', status = 200 } = {}) {
    const body = JSON.stringify(value)
    transport.last.push({ type: 'read_changed', readId: findId(path), status, version: body, body })
    await settle()
  }
  /** Lets time pass on a socket that is not silent. */
  async function pass(ms: number) {
    for (let passed = 0; passed < ms; passed += 250) {
      clock.advance(250)
      if (session.state.name === 'open') transport.last.push({ type: 'read_ended', replyTo: 0 })
      await settle()
    }
  }
  return { findId, greet, live, pass, push, server, session, show, transport }
}

async function openShowing() {
  const opened = open()
  opened.greet()
  const sales = opened.show()
  await opened.push({ count: 1 })
  return { ...opened, sales }
}

it('equal reads share one subscription, which costs no request while idle and ends after its last query', async () => {
  const { pass, push, sales, server, show, transport } = await openShowing()
  const other = show()
  sales.stop()
  await pass(10_000)
  await push({ count: 2 })
  expect(other.get()).toEqual({ data: { count: 2 }, isLive: true })
  expect([server.requests, transport.last.sentOf('read').length]).toEqual([0, 1])

  other.stop()
  await pass(1_000)
  expect(transport.last.sentOf('end_read')).toHaveLength(1)
})

it('a dependent read follows the response that names it, and a long body arrives in parts', async () => {
  const { findId, pass, push, show, transport } = await openShowing()
  const sale = show(async (http) => http.get(`/sales/${(await http.get<{ count: number }>('/sales')).count}`))
  await settle()
  await push({ title: 'Spring' }, { path: '/sales/1' })
  await push({ count: 2 })
  expect(sale.get()).toEqual({ data: { title: 'Spring' }, isLive: false })

  const readId = findId('/sales/2')
  transport.last.push({ type: 'read_part', readId, text: '{"title":' })
  transport.last.push({ type: 'read_result', replyTo: readId, status: 200, version: 'v', body: '"Autumn"}' })
  await pass(1_000)
  expect(sale.get()).toEqual({ data: { title: 'Autumn' }, isLive: true })
  expect(transport.last.sentOf('end_read')).toMatchObject([{ readId: findId('/sales/1') }])
})

it('FRESH10 reads are not live while the server says that it is behind', async () => {
  const { show, transport } = await openShowing()
  const sales = show((http) => http.get('/sales'))

  for (const behind of [true, false]) {
    transport.last.push({ type: 'reads_behind', behind })
    await settle()
    expect(sales.get()).toEqual({ data: { count: 1 }, isLive: !behind })
  }
})

it('ROOM12 a change while the socket opens is shown, and a late HTTP response does not undo it', async () => {
  const { greet, push, server, show } = open()
  let respond = (_body: object): void => undefined
  server.respond = () =>
    new Promise((resolve) => {
      respond = resolve
    })
  const sales = show()
  greet()
  await push({ count: 2 })

  respond({ count: 1 })
  await settle()
  expect(sales.get()).toEqual({ data: { count: 2 }, isLive: true })
})

it('a lost request is retried, and cannot be caught as an empty list', async () => {
  const { live, pass, server, show } = open()
  server.respond = () => Promise.reject(new Error('offline'))
  const sales = show((http) => http.get('/sales').catch(() => []))
  await settle()
  expect(sales.get()).toMatchObject({ data: undefined, error: { code: 'unreachable' }, isLive: false })
  expect(live.isBehind).toBe(true)

  server.respond = async () => ({ count: 1 })
  await pass(2_000)
  expect(sales.get()).toMatchObject({ data: { count: 1 }, error: undefined })
})

it('an overloaded server leaves the last value, and a refusal takes it away', async () => {
  const { push, sales } = await openShowing()
  await push({ code: 'overloaded', title: '', status: 503 }, { status: 503 })
  expect(sales.get()).toEqual({ data: { count: 1 }, isLive: false })

  await push({ code: 'forbidden', title: '', status: 403 }, { status: 403 })
  expect(sales.get()).toMatchObject({ data: undefined, error: { code: 'forbidden' } })
})

it('a new socket resumes from the version, and the value is live only once the server has confirmed it', async () => {
  const { findId, greet, pass, sales, server, transport } = await openShowing()
  const { data } = sales.get()
  transport.last.drop()
  await pass(500)
  greet()
  await settle()
  expect(sales.get().isLive).toBe(false)

  const version = '{"count":1}'
  expect(transport.last.sentOf('read')).toMatchObject([{ version }])
  transport.last.push({ type: 'read_result', replyTo: findId(), status: 200, version })
  await settle()
  expect(sales.get().data).toBe(data)
  expect([sales.get().isLive, server.requests]).toEqual([true, 0])
})

it('a write returns only when the query shows it', async () => {
  const { live, push, sales, transport } = await openShowing()
  const seen = live.http.send('POST', '/sales').then(sales.get)
  await expect.poll(() => transport.last.sentOf('sync_reads')).toHaveLength(1)
  await push({ count: 2 })
  transport.last.push({ type: 'reads_synced', replyTo: transport.last.sentOf('sync_reads')[0]?.id ?? 0 })
  expect(await seen).toEqual({ data: { count: 2 }, isLive: true })
})

it('a write whose socket is lost catches up over HTTP', async () => {
  const { live, sales, server, transport } = await openShowing()
  server.respond = async () => ({ count: 2 })
  const seen = live.http.send('POST', '/sales').then(sales.get)
  await expect.poll(() => transport.last.sentOf('sync_reads')).toHaveLength(1)
  transport.last.drop()
  expect((await seen).data).toEqual({ count: 2 })
})

it('a write does not wait for ever, and the old value is then not live', async () => {
  const { live, pass, sales } = await openShowing()
  const seen = live.http.send('POST', '/sales').then(sales.get)
  await pass(6_000)
  expect(await seen).toEqual({ data: { count: 1 }, isLive: false })
})

it('a bid hurries only the reads that show it', async () => {
  const { findId, session, show, transport } = await openShowing()
  const paths = ['/bids?limit=5', '/auctions/a1', '/auctions/a1/bids']
  for (const path of [...paths, '/auctions/a12']) show((http) => http.get(path))
  const bid = session.placeBid({ auctionId: 'a1', amount: 100 as Amount })
  const replyTo = transport.last.sentOf('place_bid')[0]?.id
  transport.last.pushText(
    JSON.stringify({ type: 'bid_rejected', replyTo, auctionId: 'a1', code: 'bid_too_low' }),
  )
  await bid
  await settle()
  expect(transport.last.sentOf('sync_reads')).toMatchObject([{ readIds: paths.map(findId) }])
})

it.each(['is older', 'refuses the read'])('the store polls if the server %s', async (reason) => {
  const { findId, greet, pass, server, show, transport } = open()
  greet(reason === 'is older' ? {} : undefined)
  const sales = show()
  if (findId()) transport.last.push({ type: 'error', replyTo: findId(), code: 'limit_exceeded', message: '' })
  await pass(500)
  expect(sales.get().data).toEqual({ count: 0 })

  server.respond = async () => ({ count: 1 })
  await pass(2_000)
  expect(sales.get()).toEqual({ data: { count: 1 }, isLive: true })
})

it("a pause ends every read but the bidder's own records, until it is over", async () => {
  const { findId, live, pass, push, sales, server, show, transport } = await openShowing()
  show((http) => http.get('/bids'))
  live.setPaused(true)
  await pass(10_000)
  expect(transport.last.sentOf('end_read')).toMatchObject([{ readId: findId() }])
  expect([sales.get().isLive, server.requests]).toEqual([false, 0])

  live.setPaused(false)
  await push({ count: 2 })
  expect(sales.get()).toEqual({ data: { count: 2 }, isLive: true })
})
