import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import type { CheckoutBody, InvoiceBody, InvoicesBody } from '../../../protocol/office/billing/invoices.ts'
import { type Cluster, openSingleNode } from '../../../state-cluster/index.ts'
import { TestHouse } from '../../testing/test-server.ts'

const dataDir = mkdtempSync(join(tmpdir(), 'martillo-invoices-'))
let cluster: Cluster
let house: TestHouse<Cluster>
let operator: string
let made = 0

async function open(): Promise<void> {
  const onFatal = (error: Error) => expect.fail(error.message)
  cluster = await openSingleNode({ dataDir, groupCount: 3, clock: systemClock, onFatal })
  house = await TestHouse.openOn(cluster, { settings: { requestsPerSecond: 10_000, requestsBurst: 10_000 } })
  operator = await house.tokenFor('root', 'operator')
}

async function close(): Promise<void> {
  await house.close()
  await cluster.close()
}

beforeAll(open)
afterAll(async () => {
  await close()
  rmSync(dataDir, { recursive: true, force: true })
})

async function must<Body = Record<string, unknown>>(
  token: string,
  path: string,
  body?: object,
): Promise<Body> {
  const answer = await house.ask(path, { token, body })
  expect(answer.status, answer.text).toBeLessThan(300)
  return answer.body as Body
}

const register = async (name: string, more: object = {}) =>
  await must<{ id: string; token: string }>(operator, '/buyers', { name, ...more })
const tokenOf = ({ id }: { id: string }) => house.tokenFor(id, 'bidder')

async function openSale(terms: object = {}) {
  const sellerId = `seller-${made++}`
  let seller = await house.tokenFor(sellerId, 'seller')
  const { id } = await must<{ id: string }>(seller, '/sales', { title: 'Gala', ...terms })
  const path = `/sales/${id}`
  let lots = 0
  const addLot = async (price: number) => {
    const lot = String(++lots)
    await must(seller, `${path}/lots`, {
      lot,
      title: `Basket ${lot}`,
      openingBid: price,
      durationMs: 600_000,
    })
    return `${id}:${lot}`
  }
  const issue = async () => (await must<InvoicesBody>(seller, `${path}/invoices`, {})).invoices
  return {
    id,
    path,
    addLot,
    issue,
    get seller() {
      return seller
    },
    /** A restarted test server has new keys. */
    async signIn() {
      seller = await house.tokenFor(sellerId, 'seller')
    },
    async sell(buyer: { id: string }, price: number) {
      const auctionId = await addLot(price)
      const token = await tokenOf(buyer)
      await must(token, `${path}/paddle`, {})
      await must(token, '/bids', { auctionId, amount: price })
      await must(seller, `/auctions/${auctionId}/close`, {})
    },
    first: async () => (await issue())[0] as InvoiceBody,
    post: (invoice: { id: string }, what: string, body: object, key?: string) =>
      house.ask(`/invoices/${invoice.id}/${what}`, { token: seller, body, ...(key && { key }) }),
    search: (q: string) => must<CheckoutBody>(seller, `${path}/checkout?q=${encodeURIComponent(q)}`),
  }
}

describe('invoices over HTTP', () => {
  test('an empty request issues one invoice for each buyer, and a repeat issues none', async () => {
    const sale = await openSale({
      charges: { premium: [{ from: 0, basisPoints: 1_000 }], taxBasisPoints: 887.5 },
    })
    const ann = await register('Ann Lee', { postalAddress: '1 Mill Lane' })
    const bob = await register('Bob Roy')
    await sale.sell(ann, 100_000)
    await sale.sell(bob, 2_000)
    await sale.sell(ann, 10_000)
    const issued = await house.ask(`${sale.path}/invoices`, { method: 'POST', token: sale.seller })
    expect(issued.status, issued.text).toBe(201)
    const invoices = [
      { bidderId: ann.id, name: 'Ann Lee', paddle: 1, total: 119_763 + 11_976, paid: 0, status: 'open' },
      { bidderId: bob.id, total: 2_395, saleId: sale.id, title: 'Gala' },
    ]
    expect(issued.body).toMatchObject({ issued: 2, invoices })
    expect(await must(operator, `${sale.path}/invoices`, {})).toMatchObject({ issued: 0, invoices })
    const page = await must<InvoicesBody>(sale.seller, `${sale.path}/invoices?limit=1`)
    expect(page.invoices).toMatchObject([{ recipient: { postalAddress: '1 Mill Lane' } }])
    expect(await must(sale.seller, `${sale.path}/invoices?after=${page.next}`)).toEqual({
      invoices: [expect.objectContaining({ bidderId: bob.id })],
    })
    expect(await must(sale.seller, `${sale.path}/invoices?status=paid`)).toEqual({ invoices: [] })
  })

  test('a payment counts once, and its repeat says so and has the true balance, also after a restart', async () => {
    const sale = await openSale()
    await sale.sell(await register('Cy'), 5_000)
    const invoice = await sale.first()
    const cheque = { amount: 2_000, method: 'cheque', reference: 'No. 101' }
    const first = await sale.post(invoice, 'payments', cheque)
    expect([first.status, first.body]).toMatchObject([
      201,
      { paid: 2_000, status: 'part_paid', payment: cheque },
    ])
    const cash = { amount: 1_000, method: 'cash' }
    const keyed = await sale.post(invoice, 'payments', cash, 'till-1')
    await close()
    await open()
    await sale.signIn()
    // A repeat shows the present invoice, which has the clearance.
    const lines = invoice.lines.map((line) => ({ ...line, hold: 'unpaid' }))
    expect((await sale.post(invoice, 'payments', cheque)).body).toEqual({
      ...keyed.body,
      lines,
      payment: first.body['payment'],
      repeated: true,
    })
    expect((await sale.post(invoice, 'payments', cash, 'till-1')).body).toEqual({
      ...keyed.body,
      lines,
      repeated: true,
    })
    const refusals = [
      [
        { ...cash, amount: 2_001 },
        409,
        { code: 'over_balance', balance: 2_000, detail: expect.stringContaining('$20.00') },
      ],
      [{ ...cash, balance: 5_000 }, 409, { code: 'balance_changed', balance: 2_000 }],
      [{ ...cash, amount: 0 }, 422, { code: 'amount_invalid' }],
      [{ ...cash, amount: 10.5 }, 422, { code: 'amount_invalid' }],
      [{ ...cash, method: 'deposit' }, 400, { code: 'field_invalid' }],
    ] as const
    for (const [body, status, problem] of refusals)
      expect(await sale.post(invoice, 'payments', body)).toMatchObject({ status, body: problem })
    expect(await must(sale.seller, `/invoices/${invoice.id}`)).toMatchObject({ paid: 3_000, balance: 2_000 })
  })

  test('of two cashiers who take one invoice, one succeeds, and the till has each total', async () => {
    const sale = await openSale()
    await sale.sell(await register('Di'), 5_000)
    const invoice = await sale.first()
    const path = `/invoices/${invoice.id}/payments`
    const body = { amount: 5_000, method: 'cash' }
    const answers = await Promise.all(
      [sale.seller, operator].map((token) => house.ask(path, { token, body })),
    )
    expect(answers.map(({ status }) => status).sort()).toEqual([201, 409])
    await must(operator, `/invoices/${invoice.id}/refunds`, {
      amount: 500,
      method: 'card',
      reason: 'Goodwill',
    })
    const methods = [
      { method: 'cash', received: 5_000, net: 5_000, count: 1 },
      { method: 'card', refunded: 500, net: -500, count: 1 },
    ]
    expect(await must(sale.seller, `${sale.path}/till`)).toMatchObject({ net: 4_500, methods })
    expect(await must(sale.seller, `${sale.path}/till?day=2020-01-01`)).toMatchObject({
      cashiers: [],
      net: 0,
    })
    expect((await house.ask(`${sale.path}/till?day=2027-02-30`, { token: sale.seller })).status).toBe(400)
  })

  test('checkout finds a buyer by paddle or name, and shows what the invoice will say', async () => {
    const sale = await openSale({ charges: { taxBasisPoints: 1_000 } })
    const eve = await register('Eve Søren', { email: 'eve@example.com' })
    await sale.sell(eve, 10_000)
    const add = (line: object) =>
      must<{ id: string }>(sale.seller, `${sale.path}/invoice-lines`, { bidderId: eve.id, ...line })
    await add({ kind: 'shipping', amount: 1_000, taxable: true })
    await add({ kind: 'discount', amount: 600 })
    const slip = await add({ kind: 'donation', amount: 9 })
    const remove = (id: string) =>
      house.ask(`${sale.path}/invoice-lines/${id}`, { method: 'DELETE', token: sale.seller })
    expect((await remove(slip.id)).status).toBe(204)
    for (const q of ['1', '#1', 'soren', 'eve@example.com', ''])
      expect((await sale.search(q)).buyers, q).toMatchObject([
        { name: 'Eve Søren', paddle: 1, balance: 11_500 },
      ])
    expect((await sale.search('2')).buyers).toEqual([])
    const invoice = await sale.first()
    expect(invoice.lines.map(({ total }) => total)).toEqual([11_000, 1_100, -600])
    expect((await remove(invoice.lines[1]?.id ?? '')).status).toBe(409)
    const collected = await sale.post(invoice, 'collection', {})
    expect(collected.body).toMatchObject({ lines: [{ collectedAt: expect.any(Number) }, {}, {}] })
    const note = await sale.post(invoice, 'credit-notes', {
      reason: 'Returned',
      lines: invoice.lines.map(({ id }) => id),
    })
    expect(note.body).toMatchObject({ status: 'credited', balance: 0, creditNote: { total: 11_500 } })
    expect((await sale.search('')).buyers).toEqual([])
  })

  test('a buyer reads only their own invoices, and other sellers find nothing', async () => {
    const sale = await openSale()
    const fay = await register('Fay')
    const gus = await register('Gus')
    await sale.sell(fay, 1_000)
    await sale.sell(gus, 2_000)
    const invoice = await sale.first()
    await sale.post(invoice, 'payments', { amount: 1, method: 'cash' })
    const own = await tokenOf(fay)
    const other = await tokenOf(gus)
    const rival = await house.tokenFor('rival', 'seller')
    for (const path of [`${sale.path}/invoices`, `/buyers/${fay.id}/invoices`]) {
      const { invoices } = await must<InvoicesBody>(own, path)
      expect(invoices).toMatchObject([{ id: invoice.id, paid: 1 }])
      expect(JSON.stringify(invoices)).not.toContain('seller-')
    }
    expect(await must(other, `${sale.path}/invoices?bidderId=${fay.id}`)).toEqual({ invoices: [] })
    expect(await must(rival, `/buyers/${fay.id}/invoices`)).toEqual({ invoices: [] })
    for (const token of [other, rival])
      expect((await house.ask(`/invoices/${invoice.id}`, { token })).status).toBe(404)
    expect((await house.ask(`/buyers/${fay.id}/invoices`, { token: other })).status).toBe(404)
    expect((await house.ask(`${sale.path}/invoices`, { token: rival })).status).toBe(404)
    const pay = (token: string) =>
      house.ask(`/invoices/${invoice.id}/payments`, { token, body: { amount: 1, method: 'cash' } })
    expect([(await pay(own)).status, (await pay(rival)).status]).toEqual([403, 404])
  })

  test("a floor bid for somebody's id does not show the seller who they are", async () => {
    const sale = await openSale()
    const hal = await register('Hal Hidden')
    await must(sale.seller, `${sale.path}/paddles`, { bidderId: hal.id, status: 'approved' })
    const auctionId = await sale.addLot(1_000)
    await must(sale.seller, `/auctions/${auctionId}/floor-bid`, { paddle: 1, amount: 1_000 })
    await must(sale.seller, `/auctions/${auctionId}/close`, {})
    const invoice = await sale.first()
    expect(JSON.stringify([invoice, await sale.search('1')])).not.toContain('Hidden')
    expect((await sale.search('hidden')).buyers).toEqual([])
    expect(await must(operator, `/invoices/${invoice.id}`)).toMatchObject({ name: 'Hal Hidden' })
  })

  test('an open invoice outlives its sale and its buyer, and keeps its recipient', async () => {
    const sale = await openSale()
    const ivy = await register('Ivy Gone')
    await sale.sell(ivy, 1_000)
    const invoice = await sale.first()
    for (const path of [`/buyers/${ivy.id}`, sale.path])
      expect((await house.ask(path, { method: 'DELETE', token: operator })).status).toBeLessThan(300)
    expect((await sale.search('1')).buyers).toMatchObject([{ name: 'Ivy Gone', balance: 1_000 }])
    const paid = await sale.post(invoice, 'payments', { amount: 1_000, method: 'transfer' })
    expect(paid.body).toMatchObject({ status: 'paid', recipient: { name: 'Ivy Gone' } })
  })

  test('a standalone auction needs no step to get its invoice, and in a reverse one the owner pays', async () => {
    const seller = await house.tokenFor('olga', 'seller')
    const jo = await register('Jo')
    const token = await tokenOf(jo)
    const sold = async (terms: object) => {
      const { id } = await must<{ id: string }>(seller, '/auctions', {
        title: 'Vase',
        openingBid: 900,
        durationMs: 600_000,
        ...terms,
      })
      await must(token, '/bids', { auctionId: id, amount: 900 })
      await must(seller, `/auctions/${id}/close`, {})
      return id
    }
    const auctionId = await sold({ currency: 'JPY' })
    expect(await must(token, `/buyers/${jo.id}/invoices`)).toMatchObject({
      invoices: [{ auctionId, total: 900, currency: 'JPY', title: 'Vase' }],
    })
    const reverse = await sold({ format: 'reverse' })
    for (const reader of [seller, token])
      expect(await must(reader, `/auctions/${reverse}/invoices`)).toMatchObject({
        invoices: [{ bidderId: 'olga', payeeId: jo.id, total: 900 }],
      })
  })
})
