import { afterAll, beforeAll, expect, it } from 'vitest'
import { Target } from '../../../clients/cli/target.ts'
import { apiOf } from '../../../clients/core/api/index.ts'
import { readHttpBody } from '../../../protocol/http/http-bodies.ts'
import { TestHouse } from '../../testing/test-server.ts'

const terms = { title: 'Clock', openingBid: 100, durationMs: 600_000 }
let house: TestHouse
beforeAll(async () => {
  house = await TestHouse.open()
})
afterAll(() => house.close())

const post = (path: string, body: object) => house.ask(path, { token: house.operatorToken, body })

it('WIRE6 a write is accepted with unknown fields, and its response names them at any depth', async () => {
  const { body, headers, status } = await post('/auctions', {
    ...terms,
    reservePrice: 400,
    softClose: { windowMs: 1_000, extensionMs: 1_000, limt: 3 },
    increments: [{ from: 0, step: 5, to: 9 }],
    constructor: 1,
  })
  const names = ['reservePrice', 'softClose.limt', 'increments.0.to', 'constructor']
  expect([status, body['title'], body['ignoredFields']]).toEqual([201, 'Clock', names])
  expect(headers.get('ignored-fields')).toBe(names.join(', '))
})

it('WIRE6 aliases, nulls, repeated tags and the members of an item are not unknown', async () => {
  const known = {
    title: 'Clock',
    basePrice: 1,
    duration: 5,
    reserve: null,
    tags: ['a', 'A'],
    item: { a: [{}] },
  }
  const { body, headers, status } = await post('/auctions', known)
  expect([status, body['ignoredFields'], headers.get('ignored-fields')]).toEqual([201, undefined, null])
})

it('WIRE6 a response without a body names unknown fields in its header', async () => {
  const run = { file: 'bids.csv', state: 'done', rows: 1, bytes: 2, pages: 3 }
  const { headers, status } = await post('/report-runs', run)
  expect([status, headers.get('ignored-fields')]).toEqual([204, 'pages'])
})

it('WIRE6 the requests of a batch are checked too', () => {
  const requests = [{ number: 1, side: 'buy', quantity: 1, prize: 5 }]
  expect(readHttpBody('batchOrders', JSON.stringify({ bookId: 'm:b', requests }))).toMatchObject({
    ignoredFields: ['requests.0.prize'],
  })
})

it('WIRE6 many long or odd names give a short header that cannot be split', async () => {
  const odd = Array.from({ length: 100 }, (_, at) => [`${at}\r\nX: \uD800${'é'.repeat(200)}`, 1])
  const { body, headers, status } = await post('/sales', { title: 'Clocks', ...Object.fromEntries(odd) })
  expect(status).toBe(201)
  expect(body['ignoredFields']).toHaveLength(20)
  expect(headers.get('ignored-fields')).toMatch(/^0%0D%0AX%3A[%\w, ]{1,2000}$/)
})

it('WIRE6 the command line warns of ignored fields', async () => {
  let stderr = ''
  const output = { write: (text: string) => (stderr += text) }
  const io = { stdout: output, stderr: output, env: {}, signal: new AbortController().signal }
  const sale = { title: 'Clocks', comisión: 5 }
  await apiOf(new Target({ url: house.server.url }, io).http(house.operatorToken)).createSale({ body: sale })
  expect(stderr).toMatch(/^warning: .*: comisión\n$/)
})

it.each([false, true])('WIRE6 the reply to a bid names unknown fields (binary: %s)', async (binary) => {
  const auctionId = (await post('/auctions', terms)).body['id']
  const token = String((await post('/buyers', { name: 'Ana' })).body['token'])
  const client = house.socket({ token, binary })
  await client.find(({ type }) => type === 'hello')
  const bid = { type: 'place_bid', auctionId }
  expect(await client.ask({ ...bid, requestId: 'a', amount: 1, max: 9 })).toMatchObject({
    type: 'bid_rejected',
    ignoredFields: ['max'],
  })
  expect(await client.ask({ ...bid, requestId: 'b', amount: 100, knd: 'exact' })).toMatchObject({
    type: 'bid_accepted',
    ignoredFields: ['knd'],
  })
  expect(await client.ask({ ...bid, requestId: 'c', amount: 500 })).not.toHaveProperty('ignoredFields')
  expect(client.faults).toEqual([])
})
