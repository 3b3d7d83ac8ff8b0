/** The staff of a sale work its orders: who sees and marks them, the pages of a long list, and a buyer's parcel. */
import { chmodSync } from 'node:fs'
import { extractText } from 'unpdf'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import type { SaleJob } from '../../protocol/http/permissions.ts'
import type { SaleOrderBody, SaleOrdersBody } from '../../protocol/office/after-sale.ts'
import { hasPostgres } from '../../services/after-sale/testing/postgres.ts'
import {
  call,
  type House,
  martillo,
  removeFolder,
  startHouse,
  succeeded,
  temporaryFolder,
} from '../support/processes.ts'
import type { Json } from '../support/stripe/account.ts'

const patience = { timeout: 60_000 }
const dataDir = temporaryFolder()
let house: House

interface Person {
  readonly id: string
  readonly token: string
}

const send = (token: string, method: string, path: string, body?: object) =>
  call(house.url, method, path, { token, body })

async function ask(
  method: string,
  path: string,
  body?: object,
  token = house.operatorToken(),
): Promise<Json> {
  const response = await send(token, method, path, body)
  expect(response.status, JSON.stringify(response.body)).toBeLessThan(300)
  return response.body
}

const list = async (token: string, query: string): Promise<SaleOrdersBody> =>
  (await ask('GET', `/after-sale/orders?${query}`, undefined, token)) as SaleOrdersBody

const mark = (token: string, { id }: SaleOrderBody, status: string) =>
  send(token, 'POST', `/after-sale/orders/${id}/mark`, { status })

const markAll = (token: string, orders: readonly SaleOrderBody[], status: string) =>
  send(token, 'POST', '/after-sale/mark', { orderIds: orders.map(({ id }) => id), status })

const register = async (name: string): Promise<Person> =>
  (await ask('POST', '/buyers', { name, postalAddress: `1 ${name} Street` })) as Person

async function hire(job: SaleJob, ...saleIds: string[]): Promise<string> {
  const { code, id } = await ask('POST', '/staff', { name: `A ${job}`, role: 'seller' })
  for (const saleId of saleIds) await ask('PUT', `/sales/${saleId}/staff/${id}`, { jobs: [job] })
  return (await ask('POST', '/sign-in/redeem', { code }))['token']
}

/** Sells lot N to the Nth buyer for 100.00, and resolves with the orders in that sequence. */
async function sell(title: string, buyers: readonly Person[]) {
  const { id: saleId } = await ask('POST', '/sales', { title, closesAt: Date.now() + 3_600_000 })
  const lots = buyers.map((_, at) => ({ lot: `${at + 1}`, title: `${title} ${at + 1}`, openingBid: 10_000 }))
  for (let from = 0; from < lots.length; from += 50)
    await ask('POST', `/sales/${saleId}/lots/batch`, { lots: lots.slice(from, from + 50) })
  for (const { token } of new Set(buyers)) await ask('POST', `/sales/${saleId}/paddle`, {}, token)
  for (const [at, { token }] of buyers.entries())
    await ask('POST', '/bids', { auctionId: `${saleId}:${at + 1}`, amount: 10_000 }, token)
  await ask('POST', `/sales/${saleId}/close`, { reason: 'Time is up' })

  const readOrders = async (): Promise<SaleOrderBody[]> =>
    (await list(house.operatorToken(), 'waitsFor=payment&limit=1000')).orders
      .filter(({ auctionId }) => auctionId.startsWith(`${saleId}:`))
      .toSorted((a, b) => a.auctionId.localeCompare(b.auctionId, 'en', { numeric: true }))
  await expect.poll(readOrders, patience).toHaveLength(buyers.length)
  return { saleId: saleId as string, orders: (await readOrders()) as [SaleOrderBody, ...SaleOrderBody[]] }
}

async function printSlip(token: string, saleId: string, orders: readonly SaleOrderBody[]) {
  const ids = orders.map(({ id }) => id).join(',')
  const response = await fetch(`${house.url}/sales/${saleId}/pick-up-list?orders=${ids}`, {
    headers: { authorization: `Bearer ${token}` },
  })
  if (!response.ok) return { status: response.status, text: await response.text() }
  const { text } = await extractText(new Uint8Array(await response.arrayBuffer()), { mergePages: true })
  return { status: response.status, text }
}

describe.runIf(hasPostgres)('the warehouse', () => {
  beforeAll(async () => {
    // The database server may run as another user.
    chmodSync(dataDir, 0o755)
    house = await startHouse({ dataDir, args: ['--after-sale'] })
    const readStatus = async () => (await send(house.operatorToken(), 'GET', '/after-sale/orders')).status
    await vi.waitUntil(async () => (await readStatus()) === 200, patience)
  })
  afterAll(async () => {
    await house?.stop()
    removeFolder(dataDir)
  })

  test('AFTER11 AFTER30 the permissions in a sale decide who sees, packs and records money', async () => {
    const ada = await register('Ada')
    const { saleId, orders } = await sell('Clock', [ada])
    const other = await sell('Vase', [ada])
    const [order] = orders
    const manager = await hire('manager', saleId)
    const cashier = await hire('cashier', saleId)
    const clerk = await hire('clerk', saleId)
    const door = await hire('door', saleId)

    const row = {
      id: order.id,
      title: 'Clock 1',
      saleTitle: 'Clock',
      buyerName: 'Ada',
      paddle: expect.any(Number),
    }
    for (const token of [manager, cashier])
      expect(await list(token, 'view=office&counts=true')).toMatchObject({
        orders: [{ ...row, total: 10_000, due: 10_000 }],
        counts: { all: 1, payment: 1, packing: 0 },
      })
    const ofClerk = await list(clerk, 'view=office')
    expect(ofClerk.orders).toMatchObject([{ ...row, amountsHidden: true, buyerAddress: '1 Ada Street' }])
    expect(JSON.stringify(ofClerk)).not.toMatch(/:10000\b/)
    expect(await list(door, 'view=office&counts=true')).toMatchObject({ orders: [], counts: { all: 0 } })

    for (const [token, { id }] of [
      [door, order],
      [manager, other.orders[0]],
    ] as const) {
      expect((await send(token, 'GET', `/after-sale/orders/${id}`)).status).toBe(404)
      expect((await mark(token, { ...order, id }, 'paid')).status).toBe(404)
    }
    expect((await mark(clerk, order, 'paid')).status).toBe(403)
    expect((await mark(cashier, order, 'failed')).status).toBe(403)

    expect((await mark(cashier, order, 'paid')).status).toBe(200)
    expect(await mark(clerk, order, 'packed')).toMatchObject({ status: 200, body: { total: 0 } })
    expect((await mark(manager, order, 'delivered')).status).toBe(200)
    await expect
      .poll(() => list(manager, 'view=office&counts=true'), patience)
      .toMatchObject({ orders: [{ ...row, state: 'delivered' }], counts: { all: 1, delivery: 0 } })
  })

  test("AFTER30 one mark and one slip cover a buyer's lots from two sales, but not an unpaid lot", async () => {
    const bob = await register('Bob')
    const chairs = await sell('Chair', [bob, await register('Cy'), bob])
    const tables = await sell('Table', [bob])
    const [chair, ofCy, unpaid] = chairs.orders as [SaleOrderBody, SaleOrderBody, SaleOrderBody]
    const [table] = tables.orders
    const packer = await hire('clerk', chairs.saleId, tables.saleId)
    const ofChairs = await hire('clerk', chairs.saleId)
    for (const order of [chair, ofCy, table]) await mark(house.operatorToken(), order, 'paid')

    const slip = await printSlip(packer, chairs.saleId, [chair, table])
    for (const part of ['Packing slip', '1 Bob Street', 'Chair 1', 'Table 1'])
      expect(slip.text).toContain(part)
    expect(slip.text).not.toContain('100.00')
    expect((await printSlip(packer, chairs.saleId, [chair, unpaid])).status).toBe(409)
    expect((await printSlip(packer, chairs.saleId, [chair, ofCy])).status).toBe(422)
    expect((await printSlip(ofChairs, chairs.saleId, [chair, table])).status).toBe(404)
    expect((await send(packer, 'GET', `/sales/${chairs.saleId}/pick-up-list`)).status).toBe(403)

    expect((await markAll(packer, [chair, ofCy], 'packed')).status).toBe(422)
    expect((await markAll(ofChairs, [chair, table], 'packed')).status).toBe(404)
    expect((await markAll(packer, [unpaid], 'packed')).status).toBe(409)
    expect(await ask('GET', `/after-sale/orders/${chair.id}`)).toMatchObject({ state: 'paid' })

    // The second request is a repeat.
    for (const status of ['packed', 'packed', 'delivered'])
      expect((await markAll(packer, [chair, unpaid, table], status)).body).toMatchObject({
        orders: [{ id: chair.id }, { id: table.id }],
        refused: [{ id: unpaid.id, detail: 'the order is waiting to be paid' }],
      })
    await expect
      .poll(() => list(packer, 'view=office&counts=true'), patience)
      .toMatchObject({ counts: { all: 4, payment: 1, packing: 1, delivery: 0 } })
  })

  test("AFTER32 the seller of a single item gets a slip with the buyer's name and address", async () => {
    const { token: seller } = await ask('POST', '/tokens', { subject: 'sal', roles: ['seller'] })
    const bea = await register('Bea Buyer')
    const item = { title: 'A lamp', openingBid: 5_000, durationMs: 3_600_000 }
    const { id: auctionId } = await ask('POST', '/auctions', item, seller)
    await ask('POST', '/bids', { auctionId, amount: 5_000 }, bea.token)
    await ask('POST', `/auctions/${auctionId}/close`, {})

    const listOrders = async () => (await list(seller, `view=office&auction=${auctionId}`)).orders
    await expect.poll(listOrders, patience).toHaveLength(1)
    const orders = await listOrders()
    await mark(house.operatorToken(), orders[0] as SaleOrderBody, 'paid')
    expect((await printSlip(seller, auctionId, orders)).text).toMatch(/Bea Buyer.*Street/s)
  })

  test('AFTER11 a long list comes in pages, by buyer, and every row has its title and amount', async () => {
    const dealers = await Promise.all(['Di', 'Ed', 'Flo', 'Gus', 'Hal'].map(register))
    const buyers = Array.from({ length: 105 }, (_, at) => dealers[at % dealers.length] as Person)
    const { saleId, orders } = await sell('Lamp', buyers)
    expect(orders.filter(({ due, title }) => due !== 10_000 || title === undefined)).toEqual([])
    const manager = await hire('manager', saleId)

    // An order that leaves the list moves no other to a page that was already read.
    const query = 'view=office&waitsFor=payment&limit=40'
    let page = await list(manager, query)
    const rows = [...page.orders]
    await mark(manager, rows[0] as SaleOrderBody, 'paid')
    while (page.next !== undefined) {
      page = await list(manager, `${query}&after=${page.next}`)
      rows.push(...page.orders)
    }
    expect(rows.map(({ id }) => id).sort()).toEqual(orders.map(({ id }) => id).sort())
    expect(rows.filter(({ buyerId }, at) => buyerId !== rows[at - 1]?.buyerId)).toHaveLength(dealers.length)
    expect((await send(manager, 'GET', '/after-sale/orders?after=next')).status).toBe(400)
  })

  test('AFTER42 a parcel waits for a changed address, and a finished order shows none', async () => {
    const jo = await register('Jo')
    const { saleId, orders } = await sell('Harp', [jo])
    const [order] = orders
    const packer = await hire('clerk', saleId)
    await mark(house.operatorToken(), order, 'paid')
    await mark(packer, order, 'packed')
    await ask('PATCH', `/buyers/${jo.id}`, { postalAddress: '2 山田 Road' }, jo.token)

    expect((await mark(packer, order, 'delivered')).status).toBe(409)
    const listWaiting = async () => (await list(packer, 'view=office&waitsFor=person')).orders
    await expect.poll(listWaiting, patience).toMatchObject([{ id: order.id, hold: 'address' }])
    expect((await printSlip(packer, saleId, orders)).text).toContain('could not be printed')

    // Neither a repeated mark, nor a confirmation while it is held otherwise, nor that of an earlier address lets it go.
    const path = `/after-sale/orders/${order.id}`
    const { addressVersion } = (await mark(packer, order, 'packed')).body
    await ask('POST', `/purchases/${order.purchaseId}/hold`, { reason: 'Cracked' })
    expect(await send(packer, 'POST', `${path}/mark`, { status: 'packed', addressVersion })).toMatchObject({
      status: 409,
      body: { detail: expect.stringContaining('on hold') },
    })
    await ask('POST', `/purchases/${order.purchaseId}/hold`, { held: false })
    await ask('PATCH', `/buyers/${jo.id}`, { postalAddress: '3 Last Road' }, jo.token)
    expect((await send(packer, 'POST', `${path}/mark`, { status: 'packed', addressVersion })).status).toBe(
      409,
    )
    const target = ['--url', house.url, '--data', house.dataDir]
    succeeded(await martillo(['after-sale', 'mark', order.id, 'packed', '--new-address', ...target]))

    const deliver = (trackingNumber: string) =>
      send(packer, 'POST', `${path}/mark`, { status: 'delivered', trackingNumber })
    expect((await deliver('A1')).status).toBe(200)
    expect((await deliver('A1')).status).toBe(200)
    expect(await deliver('B2')).toMatchObject({
      status: 409,
      body: { detail: expect.stringContaining('A1') },
    })
    expect(JSON.stringify(await ask('GET', path))).not.toMatch(/Road|Street/)
  })

  test('AFTER43 a failed delivery is sent again under a new order, with the same purchase and payment', async () => {
    const { saleId, orders } = await sell('Drum', [await register('Kit')])
    const [order] = orders
    const manager = await hire('manager', saleId)
    for (const status of ['paid', 'packed', 'failed'])
      expect((await mark(manager, order, status)).status).toBe(200)

    const sendAgain = () =>
      ask('POST', `/after-sale/orders/${order.id}/mark`, { status: 'returned', sendAgain: true }, manager)
    const { sentAgainAs } = await sendAgain()
    expect(await sendAgain()).toMatchObject({ sentAgainAs })
    await expect
      .poll(async () => (await list(manager, 'view=office')).orders, patience)
      .toMatchObject([
        { id: sentAgainAs, state: 'paid', purchaseId: order.purchaseId, due: 0 },
        { id: order.id, state: 'cancelled', sentAgainAs },
      ])

    for (const status of ['packed', 'delivered'])
      expect((await mark(manager, { ...order, id: sentAgainAs }, status)).status).toBe(200)
    expect((await ask('POST', `/sales/${saleId}/invoices`, {}))['invoices']).toMatchObject([
      { paid: 10_000, refunded: 0, balance: 0 },
    ])
  })

  test('AFTER36 AFTER40 a release is for what staff saw, and the manager hears of a debt beyond it', async () => {
    const lu = await register('Lu')
    const { saleId, orders } = await sell('Flute', [lu, lu])
    const [order, other] = orders as [SaleOrderBody, SaleOrderBody]
    const manager = await hire('manager', saleId)
    const release = (body: object) =>
      send(manager, 'POST', `/purchases/${order.purchaseId}/release`, { allLots: true, ...body })

    expect((await release({ dryRun: true })).body).toMatchObject({ holds: ['unpaid'], amount: 20_000 })
    expect((await release({ holds: ['unpaid'], expectedAmount: 10_000 })).status).toBe(409)
    expect((await release({ holds: ['unpaid'], expectedAmount: 20_000 })).body['lots']).toHaveLength(2)
    await ask('POST', `/purchases/${other.purchaseId}/hold`, { reason: 'Cracked' }, manager)
    const printed = await fetch(`${house.url}/sales/${saleId}/pick-up-list`, {
      headers: { authorization: `Bearer ${manager}` },
    })
    const { text } = await extractText(new Uint8Array(await printed.arrayBuffer()), { mergePages: true })
    expect(text.match(/Keep back|On hold by staff|Cracked/g)?.sort()).toEqual([
      'Keep back',
      'On hold by staff',
    ])

    const readOrder = () => ask('GET', `/after-sale/orders/${order.id}`, undefined, manager)
    await expect.poll(readOrder, patience).toMatchObject({ state: 'released' })
    for (const status of ['packed', 'delivered']) await mark(manager, order, status)
    await ask('POST', `/purchases/${order.purchaseId}/correction`, { price: 90_000, reason: 'Misheard' })
    await expect
      .poll(readOrder, patience)
      .toMatchObject({ waitsFor: 'person', parkedReason: expect.stringContaining('no longer paid') })
    expect(await ask('GET', `/after-sale/orders/${order.id}`, undefined, lu.token)).not.toHaveProperty(
      'parkedReason',
    )

    // Dismissing that debt does not dismiss a higher one, which a list finds under a merged person too.
    await ask('POST', `/after-sale/orders/${order.id}/retry`, {})
    expect(await readOrder()).not.toHaveProperty('parkedReason')
    const { purchaseId } = await readOrder()
    await ask('POST', `/purchases/${purchaseId}/correction`, { price: 900_000, reason: 'Misheard again' })
    await ask('POST', `/buyers/${lu.id}/merge`, { duplicateId: (await register('Lu')).id })
    await expect
      .poll(async () => (await list(manager, `view=office&buyer=${lu.id}&waitsFor=person`)).orders, patience)
      .toContainEqual(expect.objectContaining({ id: order.id, parkedReason: expect.any(String) }))
  })

  test('AFTER30 the command records only the amount that it was given, and prints it', async () => {
    const { orders } = await sell('Globe', [await register('Ida')])
    const target = ['--url', house.url, '--data', house.dataDir]
    const pay = (amount: string) =>
      martillo(['after-sale', 'mark', orders[0].id, 'paid', '--amount', amount, ...target])

    expect((await pay('130')).stderr).toMatch(/nothing was recorded: the mark would record .*100\.00/)
    expect(succeeded(await pay('100')).stdout).toMatch(/recorded a payment of .*100\.00/)
    expect(succeeded(await pay('100')).stdout).toContain('no new payment was recorded')
  })
})
