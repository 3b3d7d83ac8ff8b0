/** Check-in, the limits on one guest, and self-checkout, over HTTP and three Raft groups. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { systemClock } from '../../../../lib/runtime/clock.ts'
import { amountMax } from '../../../../protocol/money.ts'
import { findPlausibleAmount } from '../../../../protocol/sales/guest-terms.ts'
import { type Cluster, openSingleNode } from '../../../../state-cluster/index.ts'
import { removeFolder, temporaryFolder } from '../../../../tests/support/processes.ts'
import type { Json } from '../../../../tests/support/stripe/account.ts'
import { FakeStripe } from '../../../../tests/support/stripe/fake-stripe.ts'
import { TestHouse } from '../../../testing/test-server.ts'

const dataDir = temporaryFolder()
let house: TestHouse<Cluster>
let stripe: FakeStripe

async function start(): Promise<void> {
  const cluster = await openSingleNode({
    dataDir,
    groupCount: 3,
    clock: systemClock,
    onFatal: ({ message }) => expect.fail(message),
  })
  const settings = {
    stripeKey: stripe.key,
    paymentsUrl: stripe.url,
    stripeReconcileMs: 3_600_000,
    requestsBurst: 10_000,
  }
  house = await TestHouse.openOn(cluster, { settings })
}
const stop = (): Promise<void> => house.close().then(() => house.cluster.close())

beforeAll(async () => {
  stripe = await FakeStripe.start({ livemode: true })
  await start()
})
afterAll(async () => {
  await stop()
  stripe.close()
  removeFolder(dataDir)
})

// biome-ignore lint/suspicious/noExplicitAny: the test server checks each response against its schema
type Send = (request: string, body?: object) => Promise<any>

/** Sends requests such as `POST /sales`, and resolves with the body of any response. */
const sendAs =
  (token?: string): Send =>
  async (request, body) => {
    const [method, path] = request.split(' ') as [string, string]
    return (await house.ask(path, { method, body, token: token ?? house.operatorToken })).body
  }
const staff = sendAs()

async function openSale(terms: object = {}) {
  const { id } = await staff('POST /sales', { title: 'Gala', mode: 'silent', ...terms })
  const sale = `/sales/${id}`
  for (const lot of ['1', '2'])
    await staff(`POST ${sale}/lots`, { lot, title: 'Hamper', openingBid: 15_000, durationMs: 3_600_000 })
  async function join(name: string) {
    const person = await staff('POST /buyers', { name })
    const send = sendAs(await house.tokenFor(person.id, 'bidder'))
    const { paddle } = await send(`POST ${sale}/paddle`, {})
    const bid = (lot: number, amount: number) => send('POST /bids', { auctionId: `${id}:${lot}`, amount })
    const give = (amount: number) => send(`POST ${sale}/donations`, { amount })
    const readBill = async () => (await send(`GET /buyers/${person.id}/bills`)).bills[0]
    async function openPage(request: object = {}) {
      const { invoiceId } = await send(`POST ${sale}/self-checkout`, request)
      const { url } = await send(`POST /invoices/${invoiceId}/card-checkout`, { wholeBill: true })
      return { url, check: () => send(`POST /invoices/${invoiceId}/card-check`, {}) }
    }
    return { id: person.id, paddle, send, bid, give, readBill, openPage }
  }
  const readDonations = async (): Promise<number> => (await staff(`GET ${sale}/progress`)).donations
  return {
    id,
    sale,
    join,
    readDonations,
    close: (lot: number) => staff(`POST /auctions/${id}:${lot}/close`, {}),
  }
}

const readCharged = (): unknown => (stripe.all('payment_intent').at(-1) as Json)['amount']

test('GUEST1 of two volunteers who name one placeholder, one succeeds', async () => {
  const { id, sale, join } = await openSale()
  const people = ['Zoë Hill', 'Guest of Hill'].map((name, at) => ({
    name,
    party: 'Acme',
    table: '7',
    paddle: at + 1,
    email: 'hill@example.org',
  }))
  const [zoe, { id: bidderId }] = (await staff('POST /people/import', { saleId: id, people })).results
  await staff(`PUT ${sale}/staff/dora`, { jobs: ['door'] })
  await staff(`POST ${sale}/paddles`, { bidderId, status: 'approved', limit: 500 })
  const door = sendAs(await house.tokenFor('dora', 'seller'))
  const checkIn = (body: object) => door(`POST ${sale}/arrivals`, { bidderId, ...body })
  for (const [q, count] of [
    ['zoe', 1],
    ['acm', 2],
    ['7', 2],
    ['Table%207', 2],
    ['table%201', 0],
    ['2', 1],
    ['nobody', 0],
  ] as const)
    expect((await door(`GET ${sale}/door?q=${q}`)).guests, q).toHaveLength(count)
  expect((await checkIn({ paddle: 1, name: 'Al' })).code).toBe('paddle_taken')
  expect((await checkIn({ email: 'not an address' })).code).toBe('field_invalid')
  expect((await checkIn({ name: ' ' })).code).toBe('field_invalid')
  const both = await Promise.all(
    ['Al', 'Bo'].map((name, at) => checkIn({ name, paddle: 40 + at, email: `${name}@example.org` })),
  )
  expect(both.flatMap(({ code }) => code ?? [])).toEqual(['state_changed'])
  const named = both.find(({ arrivedAt }) => arrivedAt)
  expect(named).toMatchObject({ table: '7', emailStatus: 'vouched', paddle: named.name === 'Al' ? 40 : 41 })
  expect(await door(`GET ${sale}/door?show=arrived`)).toMatchObject({
    arrived: 1,
    expected: 2,
    guests: [named],
  })
  expect((await staff(`GET ${sale}/paddles`)).paddles.at(-1).limit).toBe(500)
  expect((await door(`DELETE ${sale}/arrivals/${bidderId}`)).arrivedAt).toBeUndefined()
  expect(await door(`GET ${sale}/door`)).toMatchObject({ arrived: 0 })

  await sendAs(await house.tokenFor(zoe.id, 'bidder'))('POST /bids', { auctionId: `${id}:1`, amount: 15_000 })
  expect((await checkIn({ bidderId: zoe.id, email: 'dora@example.org' })).code).toBe('role_missing')
  const blocked = { bidderId: (await join('Pat')).id }
  await staff(`POST ${sale}/paddles`, { ...blocked, status: 'blocked' })
  expect((await checkIn({ ...blocked, approve: true })).code).toBe('bidder_blocked')
})

async function openDoor() {
  const { id: saleId, sale } = await openSale()
  const people = ['Ann', 'Bob'].map((name, at) => ({ name, paddle: 101 + at, table: '13' }))
  const [ann, bob] = (await staff('POST /people/import', { saleId, people })).results
  await staff(`PUT ${sale}/staff/dora`, { jobs: ['door'] })
  const bid = (token: string) => sendAs(token)('POST /bids', { auctionId: `${saleId}:1`, amount: 15_000 })
  return { saleId, sale, ann, bob, bid, door: sendAs(await house.tokenFor('dora', 'seller')) }
}

test.each(['volunteer', 'operator'])(
  'GUEST1 an undo ends the code that the %s showed, and only its session',
  async (who) => {
    const { ann, bid, door, sale, saleId } = await openDoor()
    const send = who === 'operator' ? staff : door
    const showCode = async () => (await send(`POST /buyers/${ann.id}/sign-in-link`, { saleId })).code
    const scan = async (code: string) =>
      (await house.ask('/sign-in/redeem', { body: { code } })).body['token'] as string
    const checkIn = () => send(`POST ${sale}/arrivals`, { bidderId: ann.id }).then(showCode)
    const undo = () => door(`DELETE ${sale}/arrivals/${ann.id}`)
    const own = await house.tokenFor(ann.id, 'bidder')
    const earlier = await scan(await showCode())
    const unused = await checkIn()
    await undo()
    expect(await scan(unused)).toBeUndefined()
    expect((await sendAs(earlier)('GET /bids')).code).toBeUndefined()

    const wrong = await scan(await checkIn())
    const { token: renewed } = await sendAs(wrong)('POST /tokens/renew', {})
    await undo()
    for (const token of [wrong, renewed]) expect((await bid(token)).code).toBe('token_invalid')
    expect((await sendAs(own)('GET /bids')).code).toBeUndefined()
    expect((await bid(await scan(await checkIn()))).code).toBeUndefined()
    if (who === 'operator') expect(await scan(await showCode())).toBeDefined()
  },
)

test('GUEST1 the door sees who shares a paddle, and changes a table after a bid', async () => {
  const { ann, bid, bob, door, sale, saleId } = await openDoor()
  await staff(`POST ${sale}/links`, { bidderId: bob.id, withId: ann.id })
  await bid(await house.tokenFor(ann.id, 'bidder'))
  const seat = (table: string) => door(`POST ${sale}/arrivals`, { bidderId: bob.id, table, again: true })
  await seat('3')
  expect((await door(`GET ${sale}/door?q=table%203`)).guests).toMatchObject([
    { name: 'Bob', table: '3', sharedPaddle: { number: 101, names: ['Ann'] } },
  ])
  expect((await door(`POST /buyers/${bob.id}/sign-in-link`, { saleId })).code).toBe('role_missing')
  expect((await seat('x'.repeat(2_000))).code).toBe('field_invalid')
  const { name, table } = await seat('')
  expect([name, table]).toEqual(['Bob', undefined])
})

test('the list of paddles says who has erased their details', async () => {
  const { id: saleId, sale } = await openSale()
  const people = ['Erin', 'Fay'].map((name) => ({ name }))
  const [erin] = (await staff('POST /people/import', { saleId, people })).results
  await staff(`DELETE /buyers/${erin.id}`)
  const { paddles } = await staff(`GET ${sale}/paddles`)
  expect(paddles.map(({ name, isErased }: Json) => [name, isErased])).toEqual([
    [undefined, true],
    ['Fay', undefined],
  ])
})

test('GUEST2 self-registration has its own numbers, and a restart loses nothing at the door', async () => {
  const { id: saleId, sale, join } = await openSale({ selfPaddlesFrom: 500 })
  const ann = await join('Ann')
  expect(ann.paddle).toBe(500)
  expect((await staff('POST /people', { saleId, name: 'Walk In' })).paddle).toBe(1)
  await staff(`POST ${sale}/arrivals`, { bidderId: ann.id, paddle: 501 })
  await ann.give(9_000_000)
  await stop()
  await start()
  expect((await join('Bob')).paddle).toBe(502)
  expect(await staff(`GET ${sale}/door`)).toMatchObject({
    arrived: 1,
    waitingPledges: [{ name: 'Ann', paddle: 501 }],
  })
})

test('GUEST3 an implausible bid needs a limit, but the next increment does not', async () => {
  const { sale, join } = await openSale({ refusesImplausibleBids: true })
  const ann = await join('Ann')
  const bob = await join('Bob')
  expect((await ann.bid(1, 2_000_000)).code).toBe('over_limit')
  await staff(`POST ${sale}/paddles`, { bidderId: ann.id, status: 'approved', limit: 2_000_000 })
  expect((await ann.bid(1, 2_000_000)).code).toBeUndefined()
  const { askingBid } = await bob.bid(1, 1_000_000)
  expect(askingBid).toBeGreaterThan(1_000_000)
  expect((await bob.bid(1, askingBid)).code).toBeUndefined()
  await staff(`PATCH ${sale}`, { plausibleAmount: 5_000_000 })
  expect((await bob.bid(2, 5_000_000)).code).toBeUndefined()
  expect(['USD', 'JPY', 'INR', 'KWD', 'VND'].map((currency) => findPlausibleAmount({ currency }))).toEqual([
    1e6, 1e6, 1e8, 1e7, 1e8,
  ])
})

test('GUEST4 pledges that add up to a fortune wait, and count once when they are approved', async () => {
  const { sale, join, readDonations } = await openSale()
  const pat = await join('Pat')
  expect((await pat.give(2 ** 50)).code).toBe('amount_invalid')
  expect((await pat.give(900_000)).status).toBe('pledged')
  const held = await pat.give(800_000)
  const prank = await pat.give(10 ** 12)
  await pat.give(700_000)
  expect(await pat.give(800_000)).toMatchObject({ id: held.id, status: 'waiting', repeated: true })
  expect((await pat.give(600_000)).code).toBe('limit_exceeded')
  expect([await readDonations(), (await pat.readBill()).balance]).toEqual([900_000, 900_000])
  expect((await pat.send(`POST ${sale}/pledges/${held.id}/approval`, {})).code).toBe('role_missing')
  for (const _ of [1, 2])
    expect((await staff(`POST ${sale}/pledges/${held.id}/approval`, {})).status).toBe('pledged')
  await staff(`DELETE ${sale}/donations/${prank.id}`)
  expect((await staff(`POST ${sale}/pledges/${prank.id}/approval`, {})).code).toBe('state_changed')
  expect(await readDonations()).toBe(1_700_000)
  expect((await pat.send(`GET ${sale}/donations`)).donations).toMatchObject([
    { amount: 900_000 },
    { amount: 800_000 },
    { status: 'waiting' },
  ])
})

test('GUEST4 one guest cannot take all the tickets', async () => {
  const { sale, join } = await openSale()
  const pat = await join('Pat')
  const item = { title: 'Dinner', price: 10_000, stock: 300 }
  const { id: itemId } = await staff(`POST ${sale}/items`, item)
  const order = (quantity: number) => pat.send(`POST ${sale}/item-orders`, { itemId, quantity })
  const all = await order(300)
  expect((await order(3)).status).toBe('pledged')
  expect((await staff(`POST ${sale}/pledges/${all.id}/approval`, {})).detail).toContain('stock')
  await pat.send(`DELETE ${sale}/item-orders/${all.id}`)
  expect(await staff(`PUT ${sale}/items/${itemId}`, { ...item, perPerson: 4 })).toMatchObject({
    perPerson: 4,
    sold: 3,
  })
  expect([(await order(2)).code, (await order(1)).status]).toEqual(['limit_exceeded', 'pledged'])
})

test('GUEST5 an absurd price leaves the others on the checkout list', async () => {
  const { id, sale, join, close } = await openSale({ mode: undefined })
  const pat = await join('Pat')
  const ann = await join('Ann')
  await staff(`POST /auctions/${id}:1/floor-bid`, { paddle: pat.paddle, amount: amountMax - 1 })
  await close(1)
  for (const guest of [pat, ann]) await guest.give(500)
  expect((await staff(`GET ${sale}/checkout`)).buyers).toMatchObject([{ capped: true }, { balance: 500 }])
  expect(await staff(`GET ${sale}/totals`)).toMatchObject({ capped: true, donations: 1_000 })
})

test('GUEST6 one payment covers an invoice and a later pledge, while another bid stands', async () => {
  const { sale, join, close } = await openSale({ collection: 'The cloakroom' })
  const ann = await join('Ann')
  for (const lot of [1, 2]) await ann.bid(lot, 15_000)
  await close(1)
  const abandoned = await ann.openPage()
  await ann.give(5_000)
  expect(await ann.readBill()).toMatchObject({
    balance: 20_000,
    feeCover: 628,
    mayWinMore: true,
    collection: 'The cloakroom',
  })
  expect((await ann.send(`POST ${sale}/self-checkout`, { balance: 15_000 })).code).toBe('balance_changed')
  const page = await ann.openPage({ balance: 20_000, coverFee: true })
  expect((await ann.openPage({ balance: 20_000, coverFee: true })).url).toBe(page.url)
  expect(() => stripe.submitPage(abandoned.url)).toThrow()
  stripe.submitPage(page.url)
  expect((await ann.send(`POST ${sale}/self-checkout`, { balance: 20_000 })).code).toBe('balance_changed')
  expect(readCharged()).toBe(20_628)
  expect((await staff(`GET ${sale}/invoices`)).invoices).toMatchObject([
    { status: 'paid' },
    { status: 'paid' },
  ])
  expect(await staff(`GET ${sale}/totals`)).toMatchObject({ paid: 20_628, donations: 5_628, outstanding: 0 })
  expect((await staff(`GET ${sale}/payment-problems`)).problems).toEqual([])
  await close(2)
  expect(await ann.readBill()).toMatchObject({
    balance: 15_000,
    settled: 20_628,
    unpaidCover: 0,
    mayWinMore: false,
  })
})

test('GUEST6 each invoice of a whole bill can be refunded to the card', async () => {
  const { sale, join, close } = await openSale()
  const ann = await join('Ann')
  await ann.bid(1, 15_000)
  await close(1)
  await ann.openPage()
  await ann.give(5_000)
  const page = await ann.openPage()
  stripe.submitPage(page.url)
  await page.check()
  for (const { id, total: amount } of (await staff(`GET ${sale}/invoices`)).invoices)
    await staff(`POST /invoices/${id}/refunds`, { amount, method: 'card' })
  expect(stripe.all('refund').slice(-2)).toMatchObject([{ amount: 15_000 }, { amount: 5_000 }])
})

test('GUEST6 a couple arrives apart, and has one bill that either can pay', async () => {
  const { sale, join, close } = await openSale()
  const ann = await join('Ann')
  const bob = await join('Bob')
  await staff(`POST ${sale}/links`, { bidderId: bob.id, withId: ann.id })
  expect((await staff(`POST ${sale}/arrivals`, { bidderId: bob.id, paddle: 9 })).paddle).toBe(9)
  expect(await staff(`GET ${sale}/door`)).toMatchObject({
    arrived: 1,
    expected: 2,
    guests: [{ paddle: 9 }, { paddle: 9 }],
  })
  await ann.bid(1, 15_000)
  await close(1)
  expect(await bob.readBill()).toMatchObject({ balance: 15_000 })
  await bob.give(5_000)
  const held = await bob.give(999_000)
  expect(held.status).toBe('waiting')
  expect((await bob.send(`GET ${sale}/donations`)).donations).toHaveLength(2)
  await bob.send(`DELETE ${sale}/donations/${held.id}`)
  expect((await staff(`GET ${sale}/door`)).waitingPledges).toEqual([])
  expect(await bob.readBill()).toEqual(await ann.readBill())
  const page = await bob.openPage({ balance: 20_000, coverFee: true })
  stripe.submitPage(page.url)
  await page.check()
  expect((await staff(`GET ${sale}/invoices`)).invoices).toMatchObject([{ status: 'paid', total: 20_628 }])
})

test('GUEST7 an unpaid donation for the fee follows the bill, and goes if the guest pays another way', async () => {
  const { sale, join, readDonations } = await openSale({ cardFee: { basisPoints: 200, fixed: 0 } })
  const ann = await join('Ann')
  await ann.give(4_900)
  await ann.openPage({ coverFee: true })
  expect(await readDonations()).toBe(5_000)
  await ann.give(9_800)
  await ann.openPage({ coverFee: true })
  expect(await readDonations()).toBe(15_000)
  expect(await ann.send(`POST ${sale}/self-checkout`, {})).toMatchObject({ balance: 14_700, unpaidCover: 0 })
  expect(await readDonations()).toBe(14_700)
  await staff(`PATCH ${sale}`, { cardFee: { basisPoints: 0, fixed: 0 } })
  expect(await ann.readBill()).not.toHaveProperty('feeCover')
})
