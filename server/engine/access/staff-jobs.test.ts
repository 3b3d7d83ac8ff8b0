/** Jobs, clerks' links, hidden reserves and the history, through the API. The access table has every operation for every job. */

import { afterAll, beforeAll, expect, test } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import type { HistoryEntry } from '../../../protocol/office/sale-staff.ts'
import { startMailServer } from '../../../tests/support/mail-server.ts'
import { TestHouse } from '../../testing/test-server.ts'
import { firstGroup } from './revoked.ts'

let house: TestHouse
let mail: Awaited<ReturnType<typeof startMailServer>>
let operator: string

beforeAll(async () => {
  mail = await startMailServer()
  house = await TestHouse.open({
    clock: systemClock,
    settings: { smtpUrl: mail.url, mailFrom: 'bids@auction.example' },
  })
  operator = house.operatorToken
})
afterAll(async () => {
  await house.close()
  await mail.close()
})

/** `request` is a method and a path. */
function send(token: string | undefined, request: string, body?: object) {
  const [method = '', path = ''] = request.split(' ')
  return house.ask(path, { method, token, body })
}
const statusOf = async (...request: Parameters<typeof send>) => (await send(...request)).status
async function must<Body = { id: string; token: string; code: string }>(
  ...request: Parameters<typeof send>
): Promise<Body> {
  const { body, status, text } = await send(...request)
  expect(status, `${request[1]}: ${text}`).toBeLessThan(300)
  return body as Body
}
const redeem = async (code: string) => (await must(undefined, 'POST /sign-in/redeem', { code })).token
const openLink = async (by: string, id: string) =>
  redeem((await must(by, `POST /buyers/${id}/sign-in-link`, {})).code)
const rate = (basisPoints: number) => ({ bands: [{ from: 0, basisPoints }] })

async function invite(name: string, role = 'seller') {
  const { code, id } = await must(operator, 'POST /staff', { name, role })
  return { id, token: await redeem(code) }
}
async function hire(sale: string, ...jobs: string[]) {
  const member = await invite(`Kit ${jobs}`)
  await must(operator, `PUT /sales/${sale}/staff/${member.id}`, { jobs })
  return member
}
async function openSale(terms = {}, lotTerms = {}) {
  const { id: sale } = await must(operator, 'POST /sales', { title: 'Gala', ...terms })
  const { id: lot } = await must(operator, `POST /sales/${sale}/lots`, {
    lot: '1',
    title: 'A clock',
    openingBid: 1_000,
    durationMs: 3_600_000,
    ...lotTerms,
  })
  return { sale, lot }
}
async function join(sale: string, details = {}) {
  const guest = await must(operator, 'POST /buyers', { name: 'Ann Example', ...details })
  await must(guest.token, `POST /sales/${sale}/paddle`, {})
  return guest
}

test("PERMIT5 jobs add up, replace an auctioneer's rights, stay private and can be taken away", async () => {
  const kit = await invite('Kit')
  const { lot, sale } = await openSale({ auctioneers: [kit.id] })
  const setJobs = (...jobs: string[]) => send(operator, `PUT /sales/${sale}/staff/${kit.id}`, { jobs })
  expect((await setJobs('door', 'cashier')).body['staff']).toEqual([
    { id: kit.id, name: 'Kit', jobs: ['cashier', 'door'], isAuctioneer: false },
  ])
  await must(kit.token, `GET /sales/${sale}/till`)
  await must(kit.token, 'POST /people', { name: 'Gus', saleId: sale })
  expect(await statusOf(kit.token, `POST /auctions/${lot}/cancel`, {})).toBe(403)
  expect((await send(undefined, `GET /sales/${sale}`)).text).not.toContain(kit.id)
  expect((await setJobs('chef')).body['detail']).toContain('must be one of manager')
  await setJobs()
  expect(await statusOf(kit.token, `GET /sales/${sale}/till`)).toBe(404)
})

test('PERMIT5 a sale has up to 200 staff', async () => {
  const { sale } = await openSale({ auctioneers: Array.from({ length: 199 }, (_, at) => `clerk${at}`) })
  await must(operator, `PUT /sales/${sale}/staff/last`, { jobs: ['door'] })
  expect((await send(operator, `PUT /sales/${sale}/staff/extra`, { jobs: ['door'] })).body['code']).toBe(
    'limit_exceeded',
  )
})

test("PERMIT7 a clerk's link works in its sale only, also after a renewal and on a socket", async () => {
  const here = await openSale()
  const there = await openSale()
  const door = await hire(here.sale, 'door')
  const ann = await join(here.sale)
  const linked = await openLink(door.token, ann.id)
  const socket = await house.client({ token: linked })
  await must(ann.token, `POST /sales/${there.sale}/paddle`, {})
  await must(ann.token, 'POST /bids', { auctionId: there.lot, amount: 876_543 })
  await must(linked, 'POST /bids', { auctionId: here.lot, amount: 2_000 })

  const renewed = await must(linked, 'POST /tokens/renew', {})
  const registered = await must(linked, 'POST /buyers', { name: 'Ann Example' })
  for (const token of [linked, renewed.token, registered.token])
    expect(await statusOf(token, 'POST /bids', { auctionId: there.lot, amount: 900_000 })).toBe(403)
  expect(await must(linked, 'GET /bids')).toMatchObject({ auctions: [{ id: here.lot }] })
  expect(await must(linked, `GET /auctions/${there.lot}`)).not.toHaveProperty('you')
  expect(await statusOf(linked, `GET /buyers/${ann.id}/export`)).toBe(403)
  expect(await statusOf(linked, `PATCH /buyers/${ann.id}`, { email: 'kit@example.org' })).toBe(403)
  expect(await statusOf(linked, 'POST /buyers', { name: 'Ann', email: 'kit@example.org' })).toBe(403)

  await socket.ask({ type: 'subscribe', auctionId: there.lot })
  expect(
    await socket.ask({ type: 'place_bid', requestId: 'elsewhere', auctionId: there.lot, amount: 900_000 }),
  ).toMatchObject({ code: 'not_a_bidder' })
  expect(JSON.stringify(socket.frames)).not.toMatch(/\b876543\b/)
  for (const { lot } of [there, here]) await must(operator, `POST /auctions/${lot}/close`, {})
  expect(await socket.next('won')).toMatchObject({ auctionId: here.lot })
  for (const path of ['/streams/account', `/buyers/${ann.id}/purchases`]) {
    const { text } = await send(linked, `GET ${path}`)
    expect([text.includes(here.lot), text.includes(there.lot)], path).toEqual([true, false])
  }
})

test.each(['another link', "an operator's link", 'revoked links', 'a removed clerk'] as const)(
  "PERMIT7 a session from a clerk's link ends with %s",
  async (cause) => {
    const { sale } = await openSale()
    const door = await hire(sale, 'door')
    const ann = await join(sale)
    const linked = await openLink(door.token, ann.id)
    await must(linked, 'GET /bids')
    if (cause === 'revoked links') await must(operator, `DELETE /staff/${door.id}/guest-links`)
    else if (cause === 'a removed clerk') await must(operator, `DELETE /staff/${door.id}`)
    else await must(await openLink(cause === 'another link' ? door.token : operator, ann.id), 'GET /bids')
    expect([await statusOf(linked, 'GET /bids'), await statusOf(ann.token, 'GET /bids')]).toEqual([401, 200])
  },
)

test.each(['kept', 'merged away'] as const)(
  "PERMIT7 a session from a clerk's link ends when its record is %s",
  async (fate) => {
    const { sale } = await openSale()
    const door = await hire(sale, 'door')
    const ann = await join(sale)
    const walkIn = await must(door.token, 'POST /people', { name: 'Ann', saleId: sale, allowDuplicate: true })
    const linked = await openLink(door.token, walkIn.id)
    await must(linked, 'GET /bids')

    const [kept, duplicate] = fate === 'kept' ? [walkIn, ann] : [ann, walkIn]
    await must(operator, `POST /buyers/${kept.id}/merge`, { duplicateId: duplicate.id })
    await expect.poll(() => statusOf(linked, 'GET /bids'), { timeout: 5_000 }).toBe(401)
    await must(ann.token, 'GET /bids')
    await must(await openLink(door.token, kept.id), 'GET /bids')
  },
)

test("PERMIT12 a clerk's link fills in an unused record, and replaces nothing that directs goods or messages", async () => {
  const { lot, sale } = await openSale()
  const door = await hire(sale, 'door')
  const { id } = await must(door.token, 'POST /people', { name: 'Gus Grey', saleId: sale })
  const linked = await openLink(door.token, id)
  const change = (body: object) => statusOf(linked, `PATCH /buyers/${id}`, body)

  expect(await change({ name: 'Gustav Grey', postalAddress: '1 High Street', mailOptOut: true })).toBe(200)
  expect(await change({ postalAddress: '9 Other Road' })).toBe(403)
  expect(await change({ name: 'Vic Volunteer' })).toBe(403)
  expect(await statusOf(linked, 'POST /buyers', { name: 'Gustav Grey', postalAddress: '9 Other Road' })).toBe(
    403,
  )

  await must(linked, 'POST /bids', { auctionId: lot, amount: 1_000, kind: 'max' })
  expect(await change({ name: 'Vic Grey' })).toBe(403)
  expect(await change({ name: 'Gustav Grey', postalAddress: '1 High Street', language: 'es' })).toBe(200)

  await must(operator, `POST /sales/${(await openSale()).sale}/paddles`, { bidderId: id, status: 'approved' })
  expect(await change({ mailOptOut: false })).toBe(403)
  expect(await change({ interestNotices: true })).toBe(403)
})

test('PERMIT12 a seller switches off no notices of somebody who has joined their sale', async () => {
  const seller = await house.tokenFor('shop:mallory', 'seller')
  const { id: sale } = await must(seller, 'POST /sales', { title: 'Odds and ends' })
  const ann = await join(sale)
  await must(ann.token, `PATCH /buyers/${ann.id}`, { interestNotices: true, phone: '+12025550143' })
  const consent = { buyerId: ann.id as SubjectId, number: '+12025550143', status: 'vouched' } as const
  await house.cluster.propose(firstGroup(house.cluster), { type: 'allow_texts', ...consent })

  for (const change of [
    { interestNotices: false },
    { texts: false },
    { mailOptOut: true },
    { language: 'es' },
  ])
    expect(await statusOf(seller, `PATCH /buyers/${ann.id}`, change)).toBe(403)
  expect(await must(operator, `GET /buyers/${ann.id}`)).toMatchObject({ interestNotices: true })
})

test("AUTH22 the house's ids get only operators' tokens, unless the request says that it means them", async () => {
  const issue = (by: string, subject: string, fields = {}) =>
    statusOf(by, 'POST /tokens', { subject, name: 'A user', roles: ['seller'], ...fields })
  const shop = await house.tokenFor('shop', 'operator')

  for (const subject of [
    'operator',
    'staff:demo',
    'staff:anybody',
    '@platform',
    '@room',
    '@telephone',
    'shop',
  ]) {
    expect([await issue(operator, subject), await issue(shop, subject)], subject).toEqual([400, 400])
    expect(await statusOf(operator, `GET /buyers/${subject}`)).toBe(404)
  }
  expect([await issue(shop, 'shop:operator'), await issue(shop, 'demo-seller')]).toEqual([201, 201])
  expect(await issue(operator, 'shop', { houseId: true })).toBe(201)
  expect(await issue(operator, 'staff:demo', { houseId: true })).toBe(400)
})

test('SIGNIN5 after a hidden bid, only an operator signs a guest in or changes the address, and the old address is told', async () => {
  const { lot, sale } = await openSale({}, { opensAt: Date.now() + 3_600_000 })
  const door = await hire(sale, 'door')
  const { id } = await must(door.token, 'POST /people', {
    name: 'Gus',
    email: 'gus@example.org',
    saleId: sale,
  })
  const linked = await openLink(door.token, id)
  expect(await statusOf(linked, `PATCH /buyers/${id}`, { email: 'kit@example.org' })).toBe(403)
  const { code } = await must(door.token, `POST /buyers/${id}/sign-in-link`, {})
  await must(linked, 'POST /bids', { auctionId: lot, amount: 5_000 })
  expect(await statusOf(door.token, `POST /buyers/${id}/sign-in-link`, {})).toBe(403)
  expect(await statusOf(undefined, 'POST /sign-in/redeem', { code })).toBe(401)
  await must(linked, 'GET /bids')
  expect(await statusOf(door.token, `PATCH /buyers/${id}`, { email: 'kit@example.org' })).toBe(403)
  await must(operator, `PATCH /buyers/${id}`, { email: 'new@example.org' })
  const people = [{ name: 'Gus', email: 'third@example.org', paddle: 1 }]
  expect(await must(operator, 'POST /people/import', { saleId: sale, update: true, people })).toMatchObject({
    results: [{ outcome: 'updated' }],
  })
  // This server has no notifier, so the warnings still wait.
  expect(await must(operator, `GET /buyers/${id}/export`)).toMatchObject({
    warnings: ['gus@example.org', 'new@example.org'].map((email) => ({ change: 'replaced', email })),
  })
})

test('PERMIT8 a reserve is changed by a manager, and not by staff who cannot see it', async () => {
  const kit = await invite('Kit')
  const { lot, sale } = await openSale({ auctioneers: [kit.id] }, { reserve: 76_543 })
  for (const changes of [{ reserve: null }, { reserve: 76_543 }, { buyNow: 90_000 }, { format: 'sealed' }])
    expect(await statusOf(kit.token, `PATCH /auctions/${lot}`, changes)).toBe(403)
  await must(kit.token, `PATCH /auctions/${lot}`, {
    title: 'A fine clock',
    format: 'english',
    buyNow: null,
    openingBid: 2_000,
  })
  await must((await hire(sale, 'manager')).token, `PATCH /auctions/${lot}`, { reserve: 50_000 })
})

test('PERMIT8 invited staff reach only the consignors of the sales that they manage', async () => {
  const add = (token: string, name: string) =>
    must(token, 'POST /consignors', { name, commission: rate(1_000) })
  const inside = await add(operator, 'Ida Inside')
  const outside = await add(operator, 'Otto Outside')
  const { sale } = await openSale({ draft: true }, { private: { consignor: 'Ida Inside' } })
  const manager = await hire(sale, 'manager')
  const door = await hire(sale, 'door')
  const own = await add(manager.token, 'Nina New')
  expect(await must(manager.token, 'GET /consignors')).toMatchObject({
    consignors: [{ id: inside.id }, { id: own.id }],
  })
  expect(await statusOf(manager.token, `PATCH /consignors/${outside.id}`, { commission: rate(0) })).toBe(404)
  expect(await statusOf(manager.token, `GET /sales/${sale}/statements/${outside.id}`)).toBe(404)
  expect(
    await statusOf(manager.token, `POST /sales/${sale}/statements/${outside.id}/expenses`, {
      description: 'Van',
      amount: 1,
    }),
  ).toBe(404)
  expect(await must(door.token, 'GET /consignors')).toEqual({ consignors: [], refusesNew: true })
  expect(await statusOf(door.token, 'POST /consignors', { name: 'Otto Outside', commission: rate(0) })).toBe(
    403,
  )
})

test("PERMIT8 only staff who see a sale's consignor are warned of a bidder with the same address", async () => {
  const email = 'flo@example.org'
  await must(operator, 'POST /consignors', { name: 'Flo Farmer', email, commission: rate(1_000) })
  const { sale } = await openSale({}, { private: { consignor: 'Flo Farmer' } })
  const other = await openSale()
  await join(sale, { email: 'FLO@example.org' })
  await join(sale, { email: 'somebody@example.org' })
  await join(other.sale, { email })

  async function listWarnings(token: string, saleId: string) {
    const { people } = await must<{ people: { matchingConsignor?: string }[] }>(
      token,
      `GET /people?saleId=${saleId}`,
    )
    return people.map(({ matchingConsignor }) => matchingConsignor)
  }
  expect(await listWarnings(operator, sale)).toEqual(['Flo Farmer', undefined])
  expect(await listWarnings((await hire(sale, 'manager')).token, sale)).toEqual(['Flo Farmer', undefined])
  expect(await listWarnings((await hire(sale, 'door')).token, sale)).toEqual([undefined, undefined])
  expect(await listWarnings(operator, other.sale)).toEqual([undefined])
})

test("PERMIT6, PERMIT9 a bookkeeper reads who changed which amounts, with a removed cashier's name", async () => {
  const cy = await must(operator, 'POST /consignors', { name: 'Cy Example', commission: rate(2_000) })
  const { lot, sale } = await openSale({}, { private: { consignor: 'Cy Example' } })
  const cashier = await hire(sale, 'cashier')
  const bookkeeper = await invite('Bo', 'bookkeeper')
  const ann = await join(sale, { email: 'ann@example.org' })
  await must(ann.token, 'POST /bids', { auctionId: lot, amount: 1_000 })
  await must(operator, `POST /auctions/${lot}/close`, {})
  const { purchases } = await must<{ purchases: [{ id: string }] }>(
    operator,
    `GET /auctions/${lot}/purchases`,
  )
  await must(operator, `POST /purchases/${purchases[0].id}/correction`, { price: 900, reason: 'Misheard' })
  const line = await must(cashier.token, `POST /sales/${sale}/invoice-lines`, {
    bidderId: ann.id,
    kind: 'discount',
    amount: 50,
  })
  await must(cashier.token, `DELETE /sales/${sale}/invoice-lines/${line.id}`)
  const { invoices } = await must<{ invoices: [{ id: string; number: string }] }>(
    cashier.token,
    `POST /sales/${sale}/invoices`,
    { send: false },
  )
  const payment = [`POST /invoices/${invoices[0].id}/payments`, { amount: 300, method: 'cash' }] as const
  await Promise.all([must(cashier.token, ...payment), must(cashier.token, ...payment)])
  await must(cashier.token, `POST /sales/${sale}/payments`, { bidderId: ann.id, amount: 100, method: 'cash' })
  expect(await statusOf(bookkeeper.token, ...payment)).toBe(403)
  await must(operator, `PATCH /consignors/${cy.id}`, {
    commission: rate(0),
    repriceSaleId: sale,
    phone: '+1 555 0100',
  })
  await must(bookkeeper.token, `GET /sales/${sale}/accounts`)
  await must(operator, `DELETE /staff/${cashier.id}`)

  const { entries } = await must<{ entries: HistoryEntry[] }>(bookkeeper.token, `GET /sales/${sale}/history`)
  const lines = entries.flatMap(({ act, amounts }) =>
    amounts
      ? `${act}: ${amounts.map(({ after, before, name }) => `${name} ${before}>${after}`).join(', ')}`
      : [],
  )
  expect(lines.toSorted()).toEqual([
    'add_invoice_line: discount 0>50, owed1 900>850',
    'change_consignor: commissionRate 2000>0, commission 180>0, balance 720>900',
    'close_auction: owed1 0>1000',
    'correct_purchase: price 1000>900, total 1000>900, commission 200>180, owed1 1000>900',
    'issue_invoices: invoiced 0>900',
    'pay_account: amount 0>100, balance 300>200',
    'record_payment: paid 0>300, balance 900>600',
    'record_payment: paid 300>600, balance 600>300',
    'remove_invoice_line: discount 50>0, owed1 850>900',
  ])
  expect(entries.find(({ act }) => act === 'record_payment')).toMatchObject({
    actorName: 'Kit cashier',
    personName: 'Ann Example',
    invoice: invoices[0].number,
  })
  expect(entries.at(-1)).toMatchObject({ act: 'export_sale_accounts', actorName: 'Bo' })
  expect(
    await must(bookkeeper.token, `GET /sales/${sale}/history?limit=1&after=${entries[0]?.id}`),
  ).toMatchObject({ entries: [entries[1]], next: expect.any(String) })
  expect(await must(bookkeeper.token, `GET /sales/${sale}/till`)).toMatchObject({
    cashiers: [{ byName: 'Kit cashier' }],
  })
  expect((await send(operator, 'GET /streams/house?limit=1000')).text).not.toMatch(
    /Example|example\.org|555 0100/,
  )
})

test('PERMIT10 a consignor bids on their own lot only if the sale says so', async () => {
  const { id } = await must(operator, 'POST /consignors', { name: 'Val Vendor', commission: rate(0) })
  const token = await openLink(operator, id)
  const own = { private: { consignor: 'Val Vendor' } }
  const { lot, sale } = await openSale({}, own)
  await must(token, `POST /sales/${sale}/paddle`, {})
  const refusals = [
    await send(token, 'POST /bids', { auctionId: lot, amount: 2_000 }),
    await send(operator, `POST /auctions/${lot}/floor-bid`, { paddle: 1, amount: 2_000 }),
    await send(token, 'POST /bids', { auctionId: await house.createAuction(own), amount: 2_000 }),
  ]
  expect(refusals.map(({ body }) => body['code'])).toEqual(Array(3).fill('related_account'))
  await must(operator, `PATCH /sales/${sale}`, { consignorsMayBid: true })
  expect(await must(undefined, `GET /sales/${sale}`)).toMatchObject({ consignorsMayBid: true })
  await must(token, 'POST /bids', { auctionId: lot, amount: 2_000 })
  expect(
    (await send(operator, `PATCH /sales/${sale}`, { consignorsMayBid: false, reason: 'Hide it' })).body[
      'code'
    ],
  ).toBe('terms_locked')
})
