/** A rejection keeps its code and status, and its text names the true cause. */
import { beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { ClusterError } from '../../../state-cluster/index.ts'
import { definitionOf } from '../../../state-cluster/machine/tables.ts'
import { openMarket } from '../../testing/market.ts'
import { ann, bob, client, house, openOneHouse, seller } from '../../testing/one-house.ts'

openOneHouse()

const post = (path: string, body: object, token = house.operatorToken) => house.ask(path, { token, body })
const idOf = async (path: string, body: object) => String((await post(path, body, seller)).body['id'])
const terms = { title: 'A clock', openingBid: 100, durationMs: 600_000 }
const deposit = { bidderId: 'ann', kind: 'received', amount: 500, reference: 'r1' }
const order = { session: 0, side: 'buy', price: 10, quantity: 1 }
let plain: string
let secured: string
let lot: string
let sealed: string
let securedLot: string
let bookId: string
let marketId: string

beforeAll(async () => {
  plain = `/sales/${await idOf('/sales', { title: 'Plain', needsApproval: true })}`
  secured = `/sales/${await idOf('/sales', { title: 'Secured', deposit: { least: 1_000, multiple: 2 } })}`
  lot = await idOf(`${plain}/lots`, { ...terms, lot: '1' })
  sealed = await idOf(`${plain}/lots`, { ...terms, lot: '2', format: 'sealed' })
  securedLot = await idOf(`${secured}/lots`, { ...terms, lot: '1' })
  for (const sale of [plain, secured]) await post(`${sale}/paddle`, {}, ann)
  await post(`${secured}/deposits`, deposit)
  await post('/buyers', { name: 'Ann' }, ann)
  bookId = await openMarket(house)
  marketId = bookId.split(':')[0] as string
})

const bid = (auctionId: string, token: string) => post('/bids', { auctionId, amount: 200 }, token)
const direct = (id: string, action: string, body = {}) => post(`/auctions/${id}/${action}`, body)
const pay = (changes: object) => post(`${secured}/deposits`, { ...deposit, reference: 'r2', ...changes })
const book = (changes: object) => post('/books', { id: `${marketId}:new`, base: 'A', quote: 'B', ...changes })
const transfer = (changes: object) =>
  post('/transfers', {
    id: 't',
    marketId,
    subject: 'ann',
    asset: 'USD',
    amount: 1,
    direction: 'deposit',
    ...changes,
  })
const place = (changes: object) => post('/orders', { ...order, bookId, ...changes }, ann)
const phaseAt = (at: number) => ({ at, phase: 'closed' })

test.each([
  ['takes no deposits', 'terms_invalid', () => post(`${plain}/deposits`, deposit)],
  ['must be above zero', 'terms_invalid', () => pay({ amount: 0 })],
  ['bob has no paddle', 'not_admitted', () => pay({ bidderId: 'bob' })],
  ['reference was already used', 'exists_already', () => pay({ reference: 'r1', amount: 7 })],
  ['remaining deposit', 'deposit_short', () => pay({ kind: 'refunded', amount: 501 })],
  ['deposit of at least $10.00', 'over_limit', () => bid(securedLot, ann)],
  ['you have no paddle', 'not_admitted', () => bid(lot, bob)],
  ['waiting for approval', 'not_admitted', () => bid(lot, ann)],
  ['has no paddle 9', 'not_admitted', () => direct(lot, 'floor-bid', { paddle: 9, amount: 200 })],
  ['paddle 1 is not approved', 'not_admitted', () => direct(lot, 'floor-bid', { paddle: 1, amount: 200 })],
  [
    'cannot have a paddle',
    'own_auction',
    () => post(`${plain}/paddles`, { bidderId: 'sam', status: 'approved' }),
  ],
  [
    'auctioneers',
    'not_the_seller',
    async () => post(`${plain}/lots`, { ...terms, lot: '3' }, await house.tokenFor('eve', 'seller')),
  ],
  [
    'already has a lot 1',
    'auction_exists',
    () => post(`${plain}/lots`, { ...terms, title: 'B', lot: '1' }, seller),
  ],
  ['only a scheduled lot', 'state_changed', () => direct(lot, 'open')],
  ['only a lot that has ended', 'state_changed', () => direct(lot, 'reopen')],
  ['at least the opening bid', 'amount_invalid', () => direct(lot, 'asking-bid', { amount: 50 })],
  ['no asking bid to set', 'bid_binding', () => direct(sealed, 'asking-bid', { amount: 500 })],
  ['different assets', 'terms_invalid', () => book({ quote: 'A' })],
  ['set both or neither', 'terms_invalid', () => book({ dynamicBandPpm: 5 })],
  [
    'later than the one before',
    'terms_invalid',
    () => post(`/books/${bookId}/plan`, { plan: [9, 8].map(phaseAt) }),
  ],
  [
    'transfer id was already used',
    'duplicate_request_differs',
    () => transfer({ id: `${marketId}-ann-USD` }),
  ],
  ['withdrawal is more', 'funds_insufficient', () => transfer({ direction: 'withdrawal', amount: 1e9 })],
  ['post-only', 'terms_invalid', () => place({ number: 1, timeInForce: 'ioc', postOnly: true })],
  ['already passed', 'terms_invalid', () => place({ number: 2, timeInForce: 'gtd', expiresAt: 1 })],
  [
    'id of a webhook',
    'terms_invalid',
    () => post('/buyers/ann/endpoints/a.b', { url: 'https://a.example/' }),
  ],
])('the detail says "%s" (%s)', async (cause, code, send) => {
  const { body, text } = await send()
  expect(body).toMatchObject({ code, detail: expect.stringContaining(cause) })
  expect(text).not.toContain('--upgrade')
})

test('an upgrade is advised only while the feature is off', async () => {
  const { group } = house.cluster.state
  const { features } = group
  const send = () => house.ask('/sales', { token: seller, key: 'early', body: { title: 'Early' } })
  // The test ties the command to a feature, as a later release may.
  const definition = Object.assign(definitionOf('create_sale') ?? {}, { feature: () => 'sales' })
  onTestFinished(() => void Reflect.deleteProperty(definition, 'feature'))
  group.features = []
  const before = await send()
  group.features = features
  expect(before.body['detail']).toContain('--upgrade')
  expect((await send()).body['detail']).toMatch(/^this request was refused earlier.*new Idempotency-Key$/)
})

test('a rejection is still reported when its cause cannot be read', async () => {
  const propose = house.cluster.propose.bind(house.cluster)
  // Reads must begin to fail only at the bid's own command. A background job, such as the heartbeat, may propose one first.
  const spy = vi.spyOn(house.cluster, 'propose').mockImplementation((...args) => {
    if (args[1].type === 'place_floor_bid')
      house.cluster.readFailure = new ClusterError('unavailable', 'no leader')
    return propose(...args)
  })
  onTestFinished(() => spy.mockRestore())

  expect(
    await post(`/auctions/${lot}/floor-bid`, { paddle: 9, amount: 1_000 }, house.operatorToken),
  ).toMatchObject({
    status: 403,
    body: { code: 'not_admitted' },
  })
  expect(house.cluster.readFailure).toBeDefined()
})

test.each([
  ['unavailable', 'no leader'],
  ['unsupported', 'older version'],
] as const)('the cluster error %s is explained over HTTP and WebSocket', async (failure, cause) => {
  const socket = await client({ token: ann })
  house.cluster.failure = failure
  const text = expect.stringContaining(cause)
  expect((await bid(lot, ann)).body).toMatchObject({ code: 'unavailable', detail: text })
  const frame = { type: 'place_bid', requestId: failure, auctionId: lot, amount: 200, kind: 'max' }
  expect(await socket.ask(frame)).toMatchObject({ code: 'unavailable', message: text })
})
