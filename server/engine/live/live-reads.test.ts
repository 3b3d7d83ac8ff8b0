/** Live reads on a real server, whose clock stands still. A second server makes the changes that the first cannot see. */
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest'
import { liveReadsPerSocketMax, readBodyLengthMax } from '../../../protocol/limits.ts'
import { operations } from '../../../protocol/operations/index.ts'
import type { Operation } from '../../../protocol/operations/operation.ts'
import { eventually, type Frame, type TestClient, TestHouse } from '../../testing/test-server.ts'
import { ReadAudit } from './read-audit.ts'
import { RunQueue } from './run-queue.ts'

const listSharedBy = (callers: 'guests' | 'operators'): [string, Operation][] =>
  Object.entries<Operation>(operations).filter(([, { live }]) => live?.sharedBy?.includes(callers))

let house: TestHouse
let other: TestHouse
let saleId: string
let sale: string
let guestCount = 0
const clients: TestClient[] = []

async function send(request: string, body = {}, token = house.operatorToken) {
  const [method, path] = request.split(' ') as [string, string]
  const answer = await house.ask(path, { token, body, method })
  expect(answer.status, answer.text).toBeLessThan(300)
  return answer.body
}

async function admitGuest(): Promise<{ id: string; token: string }> {
  const id = `guest-${++guestCount}`
  const token = await house.tokenFor(id, 'bidder')
  await send(`POST ${sale}/paddle`, {}, token)
  return { id, token }
}

async function connect(token?: string, binary = false): Promise<TestClient> {
  const client = await house.client({ binary, ...(token && { token }) })
  clients.push(client)
  return client
}

const readLive = (client: TestClient, path: string, more = {}): Promise<Frame> =>
  client.ask({ type: 'read', path, live: true, ...more })

const findPush = (client: TestClient, text: string): Promise<Frame> =>
  client.find(({ body, type }) => type === 'read_changed' && String(body).includes(text))

async function readMetric(name: string): Promise<number> {
  const { text } = await house.ask('/metrics', { token: house.operatorToken })
  const line = text.split('\n').find((one) => one.startsWith(`martillo_server_${name}`))
  return Number(line?.split(' ').at(-1))
}

const countRuns = (audience: string): Promise<number> =>
  readMetric(`live_read_runs_total{audience="${audience}"`)

async function disconnectAll(): Promise<void> {
  for (const client of clients.splice(0)) {
    client.terminate()
    expect(client.faults).toEqual([])
  }
  await eventually(async () => (await readMetric('open_sockets')) === 0)
}

beforeAll(async () => {
  // The audit would deliver a change that the keys have missed.
  vi.spyOn(ReadAudit.prototype, 'start').mockReturnValue()
  house = await TestHouse.open()
  other = await TestHouse.openOn(house.cluster, { settings: { serverId: 'other' } })
  vi.restoreAllMocks()

  const terms = { title: 'Gala', mode: 'silent', closesAt: Date.now() + 3_600_000 }
  saleId = String((await send('POST /sales', terms))['id'])
  sale = `/sales/${saleId}`
  for (let lot = 1; lot <= 120; lot++) {
    const item = { description: '🎻'.repeat(2_500) }
    await send(`POST ${sale}/lots`, { lot: String(lot), title: 'Violin', openingBid: 100, item })
  }
})
afterEach(disconnectAll)
afterAll(async () => {
  await other.close()
  await house.close()
})

test('FRESH1 a live read gets its first response, then each different one, until it ends', async () => {
  const token = house.operatorToken
  const client = await connect(token)
  const first = await readLive(client, sale)
  expect(first).toMatchObject({ status: 200, body: (await house.ask(sale, { token })).text })

  await send(`PATCH ${sale}`, { title: 'Spring gala' })
  expect(await findPush(client, 'Spring gala')).toMatchObject({ readId: first['replyTo'], status: 200 })
  await client.ask({ type: 'sync_reads' })

  await client.ask({ type: 'end_read', readId: first['replyTo'] })
  await send(`PATCH ${sale}`, { title: 'Summer gala' })
  await client.ask({ type: 'sync_reads' })
  expect(client.all('read_changed')).toHaveLength(1)
})

test('FRESH12 staff who accept patches get only the changed row, also after a reconnect', async () => {
  const token = house.operatorToken
  const path = `${sale}/catalogue?limit=3`
  const patched = await connect(token)
  const plain = await connect(token)
  const first = await readLive(patched, path, { acceptsPatches: true })
  await readLive(plain, path)

  await send(`PATCH /auctions/${saleId}:2`, { title: 'Viola' })
  const whole = await findPush(plain, 'Viola')
  const patch = await findPush(patched, 'Viola')
  expect(whole).not.toHaveProperty('isPatch')
  expect(patch).toMatchObject({ isPatch: true, version: whole['version'] })
  expect(patch['body']).not.toContain('Violin')

  const again = await readLive(await connect(token), path, {
    acceptsPatches: true,
    version: first['version'],
  })
  expect(again).toMatchObject({ isPatch: true, body: patch['body'] })
})

test('FRESH1 a read that is refused stays live', async () => {
  const token = await house.tokenFor('latecomer', 'bidder')
  const client = await connect(token)
  expect((await readLive(client, `${sale}/paddle`))['status']).toBeGreaterThanOrEqual(400)

  await send(`POST ${sale}/paddle`, {}, token)
  expect(await client.next('read_changed')).toMatchObject({ status: 200 })
})

const fillIds = (path: string): string =>
  path.replace('/auctions/:id', `/auctions/${saleId}%3A1`).replaceAll(/:\w+/g, saleId)

test('FRESH1 every GET of JSON without an audit event can be live, and no other', async () => {
  const token = house.operatorToken
  const client = await connect(token)
  const gets = Object.values<Operation>(operations).filter(({ method }) => method === 'GET')

  for (const { answer, audit, isProbe, path } of gets) {
    const isLive = answer !== undefined && audit === 'none' && !isProbe && path !== '/connection'
    const id = path
    expect(await readLive(client, fillIds(path), { id }), path).toMatchObject(
      isLive ? { status: (await house.ask(fillIds(path), { token })).status } : { code: 'field_invalid' },
    )
    await client.ask({ type: 'end_read', readId: id })
  }
})

test('FRESH2 a change without an event, made through another server, arrives too', async () => {
  const guest = await admitGuest()
  const auctionId = await house.createAuction({ format: 'sealed' })
  const phone = await connect(guest.token)
  const office = await connect(house.operatorToken)
  await readLive(phone, '/bids')
  await readLive(office, `${sale}/paddles`)

  const token = await other.tokenFor(guest.id, 'bidder')
  await other.ask('/bids', { token, body: { auctionId, amount: 76_500 } })
  await other.ask(`${sale}/paddle`, { token: await other.tokenFor('walk-in', 'bidder'), body: {} })
  expect(await findPush(phone, '76500')).toMatchObject({ status: 200 })
  expect(await findPush(office, 'walk-in')).toMatchObject({ status: 200 })
})

test('FRESH3 a public read runs once for all guests', async () => {
  const guests = await Promise.all(Array.from({ length: 40 }, admitGuest))
  const phones = await Promise.all(guests.map(({ token }) => connect(token)))
  await Promise.all(phones.map((phone) => readLive(phone, sale)))
  const before = await countRuns('public')

  await send(`PATCH ${sale}`, { title: 'Autumn gala' })
  await Promise.all(phones.map((phone) => findPush(phone, 'Autumn gala')))
  expect((await countRuns('public')) - before).toBeLessThan(phones.length)
})

test('FRESH3 each shared operation responds to a bidder as it does to anybody', async () => {
  const { token } = await admitGuest()
  await send('POST /bids', { auctionId: `${saleId}:1`, amount: 900 }, token)

  for (const [id, operation] of listSharedBy('guests')) {
    const path = `${fillIds(operation.path)}?lots=1&limit=2`
    expect(await house.ask(path, { token }), id).toMatchObject({
      status: 200,
      text: (await house.ask(path)).text,
    })
  }
})

test('FRESH3 returning operators share a catalogue, which stays live and closed to other sellers', async () => {
  const tokens = await Promise.all(['eva', 'max'].map((name) => house.tokenFor(name, 'operator')))
  const desks = await Promise.all(tokens.map((token) => connect(token)))

  for (const [id, operation] of listSharedBy('operators')) {
    const path = `${fillIds(operation.path)}?limit=1`
    const restored = await Promise.all(desks.map((desk) => readLive(desk, path, { version: 'earlier' })))
    for (const [at, token] of tokens.entries())
      expect(restored[at], id).toMatchObject({ status: 200, body: (await house.ask(path, { token })).text })
  }
  const outsider = await connect(await house.tokenFor('rival', 'seller'))
  expect(await readLive(outsider, `${sale}/catalogue?limit=1`)).toMatchObject({ status: 403 })

  await house.call(house.operatorToken, 'revokeTokens', { body: { subject: 'eva' } })
  await send(
    'POST /bids',
    { auctionId: `${saleId}:1`, amount: 70_000, kind: 'exact' },
    (await admitGuest()).token,
  )
  await findPush(desks[1] as TestClient, '"price":70000')
  expect(await desks[0]?.closed()).toBe(4401)
  expect(desks[0]?.all('read_changed')).toEqual([])
})

test("FRESH4 a sealed bid reaches its bidder, and sends nothing to a rival's reads", async () => {
  const bidder = await admitGuest()
  const auctionId = await house.createAuction({ format: 'sealed' })
  const own = await connect(bidder.token)
  const rival = await connect((await admitGuest()).token)
  for (const path of ['/bids', `/auctions/${auctionId}`, `/auctions/${auctionId}/bids`])
    await Promise.all([readLive(own, path), readLive(rival, path)])

  await send('POST /bids', { auctionId, amount: 87_600 }, bidder.token)
  await findPush(own, '87600')
  await rival.ask({ type: 'sync_reads' })
  expect(rival.all('read_changed')).toEqual([])
})

test('FRESH4 a clerk who loses the job gets a refusal, and no further value', async () => {
  const { id } = await send('POST /staff', { name: 'Kit', role: 'seller' })
  await send(`PUT ${sale}/staff/${id}`, { jobs: ['clerk'] })
  const clerk = await connect(await house.tokenFor(String(id), 'seller'))
  expect(await readLive(clerk, `${sale}/paddles`)).toMatchObject({ status: 200 })

  await send(`PUT ${sale}/staff/${id}`, { jobs: [] })
  await admitGuest()
  await clerk.next('read_changed')
  await clerk.ask({ type: 'sync_reads' })
  expect(clerk.all('read_changed')).toMatchObject([{ status: 403 }])
})

test('FRESH4 a revoked token gets no further value', async () => {
  const client = await connect(await house.tokenFor('deputy', 'operator'))
  await readLive(client, `${sale}/paddles`)

  await house.call(house.operatorToken, 'revokeTokens', { body: { subject: 'deputy' } })
  await admitGuest()
  expect(await client.closed()).toBe(4401)
  expect(client.all('read_changed')).toEqual([])
})

test.each([false, true])(
  'FRESH5 a long response arrives whole, in parts (MessagePack: %s)',
  async (binary) => {
    const path = `${sale}/lots?limit=1000`
    const client = await connect(undefined, binary)
    const last = await readLive(client, path)

    const parts = [...client.all('read_part').map(({ text }) => String(text)), String(last['body'])]
    expect(parts.length).toBeGreaterThan(8)
    expect(Math.max(...parts.map(({ length }) => length))).toBeLessThanOrEqual(readBodyLengthMax)
    expect(parts.join('') === (await house.ask(path)).text).toBe(true)
    expect(await readLive(client, path, { version: last['version'] })).not.toHaveProperty('body')
  },
)

test('FRESH6 a guest resumes an unchanged account without a run, and a changed one with its news', async () => {
  const { id, token } = await admitGuest()
  const paths = ['/bids', `${sale}/paddle`, `/buyers/${id}/purchases`]
  const auctionId = await house.createAuction()
  await send('POST /bids', { auctionId, amount: 500 }, token)

  async function visit(known: readonly Frame[], ended: readonly string[] = []): Promise<Frame[]> {
    const client = await connect(token)
    const reads = paths.map((path, at) => ({
      type: 'read',
      id: path,
      path,
      live: true,
      version: known[at]?.['version'],
    }))
    const ends = ended.map((readId, at) => ({ type: 'end_read', id: at, readId }))
    await client.ask({ type: 'batch', frames: [...reads, ...ends] })
    const results = await Promise.all(paths.map((path) => client.find(({ replyTo }) => replyTo === path)))
    await disconnectAll()
    return results
  }

  const first = await visit([])
  const before = await countRuns('account')
  expect((await visit(first, paths)).map(({ body, status }) => body ?? status)).toEqual([200, 200, 200])
  expect(await countRuns('account')).toBe(before)

  await visit(first)
  await send('POST /bids', { auctionId, amount: 9_000 }, (await admitGuest()).token)
  expect((await visit(first))[0]?.['body']).toContain('outbid')
})

test('FRESH7 a write shows before `reads_synced`, and in the first response to a new reader', async () => {
  const client = await connect()
  await readLive(client, sale)
  await readLive(client, `${sale}/lots?limit=1000`)

  await send(`PATCH ${sale}`, { title: 'Winter gala', reason: 'Postponed' })
  await send(`PATCH /auctions/${saleId}:2`, { title: 'Viola' })
  expect((await readLive(await connect(), sale))['body']).toContain('Winter gala')

  const synced = await client.ask({ type: 'sync_reads' })
  const earlier = JSON.stringify(client.frames.slice(0, client.frames.indexOf(synced)))
  expect(['Winter gala', 'Viola'].filter((text) => !earlier.includes(text))).toEqual([])
})

test('FRESH8 a socket has a limited number of live reads, each with its own id and a known path', async () => {
  const client = await connect()
  const path = `${sale}/evening`
  for (const unknown of ['/nothing', 'bids', '/sales/%', `/bids?${'x'.repeat(5_000)}`])
    expect(await readLive(client, unknown)).toMatchObject({ code: 'field_invalid' })

  for (let id = 0; id < liveReadsPerSocketMax; id++) client.send({ type: 'read', id, path, live: true })
  expect(await readLive(client, path)).toMatchObject({ code: 'limit_exceeded' })

  await client.ask({ type: 'end_read', readId: 0 })
  client.send({ type: 'read', id: 1, path, live: true })
  const repeated = await client.find(({ replyTo, type }) => type === 'error' && replyTo === 1)
  expect(repeated).toMatchObject({ code: 'field_invalid' })
  expect(await readLive(client, path)).toMatchObject({ status: 200 })
})

test('a link in a response has the same host as over HTTP', async () => {
  const path = `${sale}/papers`
  const { text } = await house.ask(path, { token: house.operatorToken })
  const client = await connect(house.operatorToken)

  expect(await readLive(client, path)).toMatchObject({ status: 200, body: text })
  expect(await client.ask({ type: 'read', path })).toMatchObject({ status: 200, body: text })
})

test('FRESH2 in a crowd, a guest learns of her bid from another device and of being outbid, and staff of a new paddle', async () => {
  await Promise.all(Array.from({ length: 101 }, async () => readLive(await connect(), sale)))
  const office = await connect(house.operatorToken)
  await readLive(office, `${sale}/paddles`)
  const guest = await admitGuest()
  const phone = await connect(guest.token)
  await readLive(phone, '/bids')
  await readLive(phone, `${sale}/paddle`)

  const auctionId = `${saleId}:3`
  await send('POST /bids', { auctionId, amount: 4_300 }, guest.token)
  await findPush(phone, '"winning"')
  await findPush(phone, '"exposure":4300')
  await send('POST /bids', { auctionId, amount: 9_000 }, (await admitGuest()).token)
  expect(await findPush(phone, '"outbid"')).toMatchObject({ status: 200 })
  expect(await findPush(office, guest.id)).toMatchObject({ status: 200 })
})

test("FRESH2 a payment, an arrival and the end of a lot run none of another guest's own reads", async () => {
  const guest = await admitGuest()
  const payer = await admitGuest()
  for (const [at, { token }] of [guest, payer].entries()) {
    await send('POST /bids', { auctionId: `${saleId}:1${at}`, amount: 500 }, token)
    await send(`POST /auctions/${saleId}:1${at}/close`)
  }
  const { invoices } = await send(`POST ${sale}/invoices`, { bidderId: payer.id })
  const phone = await connect(guest.token)
  for (const path of [`${sale}/paddle`, `/buyers/${guest.id}/bills`, `/buyers/${guest.id}/purchases`])
    expect(await readLive(phone, path)).toMatchObject({ status: 200 })
  const office = await connect(house.operatorToken)
  await readLive(office, `${sale}/lots?after=11&limit=1`)
  const before = await countRuns('account')

  await send(`POST /invoices/${Object(invoices)[0].id}/payments`, { amount: 100, method: 'cash' })
  await admitGuest()
  await send(`POST /auctions/${saleId}:12/close`)

  // A list has the longest beat, so any other read would have run by now.
  await findPush(office, '"passed"')
  expect(await countRuns('account')).toBe(before)

  await send('POST /house', { paymentInstructions: 'Account 2222' })
  expect(await findPush(phone, 'Account 2222')).toMatchObject({ status: 200 })
})

test('FRESH10 the readers of a late lane are told so, and told when it has caught up', async () => {
  const phone = await connect((await admitGuest()).token)
  const office = await connect(house.operatorToken)
  await readLive(phone, `${sale}/paddle`)
  await readLive(office, `${sale}/paddles`)

  const late = vi
    .spyOn(RunQueue.prototype, 'findLateness')
    .mockReturnValue({ lanes: new Set(['account']), clients: new Set() })
  await phone.find(({ behind }) => behind === true)
  late.mockRestore()
  await phone.find(({ behind }) => behind === false)

  expect(phone.all('reads_behind')).toHaveLength(2)
  expect(office.all('reads_behind')).toEqual([])
})
