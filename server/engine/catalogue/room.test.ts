/** What a room full of phones uses: the shared catalogue, topics, brief streams and `resume`. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { readLotRanges, writeLotRanges } from '../../../protocol/auctions/lot-ranges.ts'
import type { CatalogueIndex } from '../../../protocol/sales/browsing.ts'
import { openSingleNode } from '../../../state-cluster/index.ts'
import { removeFolder, temporaryFolder } from '../../../tests/support/processes.ts'
import { type TestClient, TestHouse } from '../../testing/test-server.ts'

const dataDir = temporaryFolder()
let house: TestHouse<Awaited<ReturnType<typeof openSingleNode>>>
let ann: string

beforeAll(async () => {
  const onFatal = (error: Error) => expect.unreachable(error.message)
  house = await TestHouse.openOn(await openSingleNode({ dataDir, groupCount: 3, onFatal }))
  ann = await house.tokenFor('ann', 'bidder')
})
afterAll(async () => {
  await house.close()
  await house.cluster.close()
  removeFolder(dataDir)
})

async function send(path: string, body = {}, token = house.operatorToken, method = 'POST') {
  const answer = await house.ask(path, { token, body, method })
  expect(answer.status, answer.text).toBeLessThan(300)
  return answer.body
}

const addLots = (id: string, count: number, title = 'Vase') =>
  send(`/sales/${id}/lots/batch`, {
    lots: Array.from({ length: count }, (_, at) => ({
      lot: String(at + 1),
      title,
      openingBid: 100 * (at + 1),
      item: { description: at === 109 ? 'From Perú' : 'Blue' },
    })),
  })

async function createSale(count: number, draft = false): Promise<string> {
  const id = String(
    (await send('/sales', { title: 'Gala', mode: 'silent', closesAt: Date.now() + 3_600_000, draft }))['id'],
  )
  await addLots(id, count)
  if (!draft) await send(`/sales/${id}/paddle`, {}, ann)
  return id
}

const search = async (id: string, query = '') =>
  (await house.ask(`/sales/${id}/index?${query}`)).body as CatalogueIndex

async function listen(topic: string, token?: string): Promise<TestClient> {
  const client = await house.client(token === undefined ? {} : { token })
  await client.ask({ type: 'listen', topic })
  return client
}
const nextValue = async (client: TestClient): Promise<unknown> => (await client.next('pushed'))['value']

test('ranges keep the order, prefixes and letters', () => {
  const numbers = ['9', '1', '2', '2A', '3', 'L-1', 'L-2']
  expect(writeLotRanges(numbers)).toBe('9,1..2,2A..3,L-1..2')
  expect(readLotRanges(writeLotRanges(numbers), 7)).toEqual(numbers)
  for (const text of ['1..8', '3..1', '1,,2', '1..x']) expect(readLotRanges(text, 7)).toBeUndefined()
})

test('HOME1 the summary says when the next timed lot closes, also with a close of its own, but not while it is paused', async () => {
  const id = await createSale(1)
  await send(`/sales/${id}/lots`, { lot: '2', title: 'Late', openingBid: 100, durationMs: 86_400_000 })

  for (const [lot, action] of Object.entries({ 1: 'pause', 2: 'close' })) {
    const { closesAt } = (await house.ask(`/auctions/${id}:${lot}`)).body
    expect((await search(id)).summary).toMatchObject({ closesAt })
    await send(`/auctions/${id}:${lot}/${action}`)
  }
  expect((await search(id)).summary).not.toHaveProperty('closesAt')
})

test('ROOM1 CLIENT44 search and filters cover every lot, and follow bids and new lots', async () => {
  const id = await createSale(110)
  expect(await search(id)).toMatchObject({ lots: '1..110', summary: { count: 110, open: 110 } })
  expect((await search(id, 'q=PERU+vase')).lots).toBe('110')
  expect((await search(id, 'q=Lot+12')).lots).toMatch(/^12(,|$)/)
  expect((await search(id, 'q=10&sort=highest')).lots).toMatch(/^10,110,/)
  await send('/bids', { auctionId: `${id}:2`, amount: 900, kind: 'exact' }, ann)
  expect((await search(id, 'max=300&sort=highest')).lots).toBe('2..3,1')
  await addLots(id, 111)
  expect((await search(id, 'show=unbid')).lots).toBe('1,3..111')
  expect((await house.ask(`/sales/${id}/index/prices?lots=2,999`)).body['lots']).toMatchObject([
    { price: 900 },
  ])
  expect((await house.ask(`/sales/${id}/index/prices?lots=1..25`)).body['code']).toBe('field_invalid')
})

test('ROOM2 texts are cacheable until an edit, and never in a draft', async () => {
  const token = house.operatorToken
  const read = (id: string, { summary }: CatalogueIndex) =>
    house.ask(`/sales/${id}/index/texts?lots=1&version=${summary.version}`, { token })
  const id = await createSale(2)
  const index = await search(id)
  await send('/bids', { auctionId: `${id}:2`, amount: 900 }, ann)
  expect((await read(id, index)).headers.get('cache-control')).toContain('immutable')
  await addLots(id, 1, 'Urn')
  expect((await read(id, index)).headers.get('cache-control')).toBe('no-store')
  expect((await read(id, await search(id))).body['lots']).toMatchObject([{ title: 'Urn' }])

  const draft = await createSale(1, true)
  const preview = (await house.ask(`/sales/${draft}/index`, { token })).body as CatalogueIndex
  expect((await read(draft, preview)).headers.get('cache-control')).toBe('no-store')
  expect(await search(draft)).toMatchObject({ code: 'sale_not_found' })
  expect(await nextValue(await listen(`catalogue/${draft}`, token))).toBeNull()
})

test('ROOM3 ROOM4 totals and invoices are pushed, and only to those who may read them', async () => {
  const id = await createSale(1)
  const clients = [
    await listen(`raised/${id}`),
    await listen('account/ann', ann),
    await listen(`office/${id}`, house.operatorToken),
  ]
  for (const client of clients) expect(await nextValue(client)).not.toBeNull()
  await send(`/sales/${id}/donations`, { amount: 5_000 }, ann)
  expect(await Promise.all(clients.map(nextValue))).toEqual([
    { raised: 5_000 },
    expect.any(Number),
    expect.any(Number),
  ])

  await send(`/sales/${id}/invoices`)
  const [invoice] = (await house.ask('/buyers/ann/invoices', { token: ann })).body['invoices'] as {
    id: string
  }[]
  const payer = await listen(`invoice/${invoice?.id}`, ann)
  expect(await nextValue(payer)).toMatchObject({ balance: 5_000 })
  await send(`/invoices/${invoice?.id}/payments`, { amount: 5_000, method: 'cash' })
  expect(await nextValue(payer)).toMatchObject({ balance: 0 })

  for (const token of [undefined, await house.tokenFor('bob', 'bidder', 'seller')])
    for (const topic of [`invoice/${invoice?.id}`, 'account/ann', `office/${id}`, `paddle/${id}`, 'giving/ü'])
      expect(await nextValue(await listen(topic, token)), topic).toBeNull()
  expect(await payer.ask({ type: 'listen', topic: 'constructor/x' })).toMatchObject({ code: 'field_invalid' })
})

test('ROOM4 holdings change with a pledge, but not with its invoice', async () => {
  const id = await createSale(1)
  const token = await house.tokenFor('hilda', 'bidder')
  await send(`/sales/${id}/paddle`, {}, token)
  const holdings = await listen('holdings/hilda', token)
  const account = await listen('account/hilda', token)
  const latest = (client: TestClient): number => Number(client.all('pushed').at(-1)?.['value'])
  await send(`/sales/${id}/donations`, { amount: 5_000 }, token)
  await expect.poll(() => latest(holdings), { timeout: 20_000 }).toBeGreaterThan(0)
  const pledged = latest(holdings)
  await send(`/sales/${id}/invoices`)
  await send(`/sales/${id}/donations`, { amount: 1_000 }, token)
  await expect.poll(() => latest(account), { timeout: 20_000 }).toBeGreaterThan(2 * pledged)
  await expect.poll(() => latest(holdings), { timeout: 20_000 }).toBe(2 * pledged)
  expect(await nextValue(await listen('holdings/hilda', ann))).toBeNull()
})

test('ROOM4 anyone learns of a new listing, and only staff get their notices', async () => {
  const visitor = await listen('listings/all')
  expect(await nextValue(visitor)).toBe(0)
  const { id } = await send('/auctions', { title: 'Urn', openingBid: 100, durationMs: 3_600_000 })
  expect(await nextValue(visitor)).toBeGreaterThan(0)

  for (const topic of ['incidents/all', 'limits/all', 'problems/all', `purchases/${id}`]) {
    expect(await nextValue(await listen(topic, house.operatorToken)), topic).not.toBeNull()
    for (const token of [undefined, ann])
      expect(await nextValue(await listen(topic, token)), topic).toBeNull()
  }
  await send('/bids', { auctionId: id, amount: 900 }, ann)
  const seller = await listen(`purchases/${id}`, house.operatorToken)
  expect(await nextValue(seller)).toBe(0)
  await send(`/auctions/${id}/close`)
  expect(await nextValue(seller)).toBeGreaterThan(0)
})

test('ROOM4 a bidder learns of its own bid from another device', async () => {
  const id = await createSale(1)
  const phone = await listen('bids/ann', ann)
  expect(await nextValue(phone)).toBe(0)
  await send('/bids', { auctionId: `${id}:1`, amount: 900 }, ann)
  expect(await nextValue(phone)).toBe(1)
})

test('ROOM5 a brief follower misses most of a burst of lot events, but no other event', async () => {
  const id = await createSale(80)
  const clients = [await house.client(), await house.client()]
  for (const [at, client] of clients.entries())
    await client.ask({ type: 'subscribe_stream', stream: `sale/${id}`, brief: at === 0 })
  await addLots(id, 80, 'Urn')
  await send(`/sales/${id}`, { title: 'Ball' }, house.operatorToken, 'PATCH')
  for (const client of clients) await client.find(({ event }) => Object(event).type === 'sale_edited')
  const [brief, full] = clients.map((client) => client.all('stream_event').length)
  expect(full).toBe(81)
  expect(brief).toBeLessThan(40)
})

test('ROOM5 a brief follower gets the last event of a burst, whether it is live or catches up', async () => {
  const id = await createSale(40)
  const follow = { type: 'subscribe_stream', stream: `sale/${id}`, brief: true }
  const live = await house.client()
  const late = await house.client()
  const { cursor: since } = await live.ask(follow)
  await addLots(id, 40, 'Urn')
  await late.ask({ ...follow, since })

  for (const client of [live, late]) {
    const { cursor } = await client.find(({ event }) => Object(event).lot === '40')
    expect((await house.ask(`/streams/sale/${id}?after=${cursor}`)).body).toMatchObject({ events: [] })
  }
})

test('ROOM6 resume answers only for auctions with news, and all of them go live', async () => {
  const id = await createSale(2)
  const { epoch, seq } = (await house.ask(`/auctions/${id}:1`)).body
  await send('/bids', { auctionId: `${id}:2`, amount: 900 }, ann)
  const client = await house.client({ token: ann })
  const auctions = ['1', '2', '3'].map((lot) => ({
    id: `lot-${lot}`,
    auctionId: `${id}:${lot}`,
    since: { epoch, seq },
  }))
  expect(await client.ask({ type: 'resume', auctions })).toMatchObject({ type: 'all_resumed' })
  expect(client.all('resumed')).toMatchObject([{ replyTo: 'lot-2', you: { status: 'winning' } }])
  expect(client.all('error')).toMatchObject([{ replyTo: 'lot-3', code: 'auction_not_found' }])
  await send('/bids', { auctionId: `${id}:1`, amount: 900 }, ann)
  await client.until(() => client.all('bid_placed').length === 2, 'both bids')
  expect(await client.ask({ type: 'resume', auctions })).toMatchObject({ code: 'limit_exceeded' })
})

test('ROOM9 the frames of a batch are handled in order, and an invalid one stops no other', async () => {
  const id = await createSale(2)
  const client = await house.client({ token: ann })
  const frames = [
    { type: 'subscribe', id: 'first', auctionId: `${id}:1` },
    { type: 'subscribe', id: 'invalid', auctionId: 'not an id' },
    { type: 'unsubscribe', id: 'leave', auctionId: `${id}:1` },
    { type: 'listen', id: 'topic', topic: `catalogue/${id}` },
  ]

  expect(await client.ask({ type: 'batch', frames })).toMatchObject({ type: 'batched' })

  const responses = await Promise.all(
    frames.map((frame) => client.find(({ replyTo }) => replyTo === frame.id)),
  )
  expect(responses.map(({ type }) => type)).toEqual(['subscribed', 'error', 'unsubscribed', 'listening'])
})

test.each([
  ['a bid', [{ type: 'place_bid', id: 1 }]],
  ['another batch', [{ type: 'batch', id: 1, frames: [] }]],
  ['a frame without an id', [{ type: 'listen', topic: 'listings/all' }]],
  ['65 frames', Array.from({ length: 65 }, (_, id) => ({ type: 'listen', id, topic: 'listings/all' }))],
])('ROOM9 a batch with %s is refused whole', async (_, frames) => {
  const client = await house.client({ token: ann })
  expect(await client.ask({ type: 'batch', frames })).toMatchObject({ code: 'field_invalid' })
})

test('ROOM10 a read has the response of its route, and leaves out an unchanged body on any socket', async () => {
  const id = await createSale(1)
  const path = '/bids?limit=50'
  const first = await (await house.client({ token: ann })).ask({ type: 'read', path })
  expect(first).toMatchObject({ status: 200, body: (await house.ask(path, { token: ann })).text })

  const client = await house.client({ token: ann })
  const again = { type: 'read', path, version: first['version'] }
  expect(await client.ask(again)).not.toHaveProperty('body')

  await send('/bids', { auctionId: `${id}:1`, amount: 900 }, ann)
  expect((await client.ask(again))['body']).toContain(`${id}:1`)
})

test('ROOM10 a read is refused like its route, and reaches no other routes', async () => {
  const token = await house.tokenFor('bob', 'bidder')
  const client = await house.client({ token })
  for (const path of ['/buyers/ann/purchases', '/buyers/ann/watching', '/bids?limit=x', '/sales/%/paddle']) {
    const { status } = await house.ask(path, { token })
    expect(status).toBeGreaterThanOrEqual(400)
    expect(await client.ask({ type: 'read', path })).toMatchObject({ status })
  }

  expect(await client.ask({ type: 'read', path: '/metrics' })).toMatchObject({ code: 'field_invalid' })
  expect(await (await house.client({})).ask({ type: 'read', path: '/bids' })).toMatchObject({ status: 401 })
})

test('ROOM10 a long response is left to HTTP', async () => {
  const id = await createSale(100)
  const token = await house.tokenFor('dealer', 'bidder')
  await send(`/sales/${id}/paddle`, {}, token)
  for (let lot = 1; lot <= 100; lot++)
    await send('/bids', { auctionId: `${id}:${lot}`, amount: 90_000 }, token)

  const client = await house.client({ token })
  expect(await client.ask({ type: 'read', path: '/bids' })).toMatchObject({ code: 'limit_exceeded' })
})

test('ROOM11 the first screen equals its parts, and stays valid in a cache until a bid changes it', async () => {
  const id = await createSale(30)
  const path = `/sales/${id}/first-screen`
  const screen = await house.call(ann, 'showFirstScreen', { id })
  expect(screen.site).toEqual((await house.ask('/sign-in')).body)
  expect(screen.sale).toEqual((await house.ask(`/sales/${id}`)).body)
  expect(screen.index).toEqual(await search(id))
  expect(screen.cards).toHaveLength(24)
  expect(screen.cards[23]).toMatchObject({ id: `${id}:24`, title: 'Vase', openingBid: 2_400 })

  const first = await house.ask(path)
  expect(first.headers.get('cache-control')).toBe('public, no-cache')
  const headers = { 'if-none-match': first.headers.get('etag') ?? '' }
  await send('/buyers', { name: 'Cleo', sale: { id } })
  expect((await house.ask(path, { headers })).status).toBe(304)

  const forStaff = await house.ask(path, { headers, token: house.operatorToken })
  expect([forStaff.status, forStaff.headers.get('cache-control')]).toEqual([200, 'no-store'])

  await send('/bids', { auctionId: `${id}:1`, amount: 900 }, ann)
  expect((await house.ask(path, { headers })).body).toHaveProperty('cards.0.bidCount', 1)

  await send('/house', { organisationName: 'Friends of the Library' })
  expect((await house.ask(path)).body).toHaveProperty('site.organisation.name', 'Friends of the Library')

  expect(screen).not.toHaveProperty('goal')
  await house.call(house.operatorToken, 'setGiving', { id, body: { goal: 50_000 } })
  expect((await house.ask(path)).body).toHaveProperty('goal', 50_000)
})

test('ROOM11 a registration gets its paddle once, and succeeds without one that is refused', async () => {
  const id = await createSale(1)
  const register = (sale: object, key: string) =>
    house.ask('/buyers', {
      method: 'POST',
      body: { name: 'Dora', sale },
      headers: { 'idempotency-key': key },
    })

  const { body } = await register({ id }, 'dora')
  expect(await house.call(String(body['token']), 'showPaddle', { id })).toMatchObject({ paddle: 2 })
  expect((await register({ id }, 'dora')).body).toMatchObject({ id: body['id'], paddle: 2 })

  for (const sale of [{ id: 'missing' }, { id, conditionsVersion: 9 }, { id: await createSale(1, true) }]) {
    const refused = await register(sale, `for-${sale.id}`)
    expect([refused.status, refused.body['paddle']]).toEqual([201, undefined])
  }
})

test('ROOM4 a push reaches every listener of a crowd', async () => {
  const id = await createSale(1)
  const phones = await Promise.all(Array.from({ length: 40 }, () => house.client()))
  await Promise.all(phones.map((phone) => phone.ask({ type: 'listen', topic: `catalogue/${id}` })))

  await send(`/sales/${id}/lots`, { lot: '2', title: 'Bowl', openingBid: 100 })
  for (const phone of phones)
    expect(await phone.find(({ value }) => Object(value).count === 2)).toMatchObject({ type: 'pushed' })
})
