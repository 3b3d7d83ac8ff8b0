/** Billing over HTTP where two features meet, and at the limits of amounts. */
import { extractText } from 'unpdf'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import { amountMax } from '../../../protocol/money.ts'
import type { InvoiceBody, InvoicesBody } from '../../../protocol/office/billing/invoices.ts'
import { type Cluster, openSingleNode } from '../../../state-cluster/index.ts'
import { removeFolder, temporaryFolder } from '../../../tests/support/processes.ts'
import { TestHouse } from '../../testing/test-server.ts'

const dataDir = temporaryFolder()
const commission = { bands: [{ from: 0, basisPoints: 1_000 }] }
let house: TestHouse<Cluster>

beforeAll(async () => {
  const onFatal = (error: Error) => expect.fail(error.message)
  const cluster = await openSingleNode({ dataDir, groupCount: 3, clock: systemClock, onFatal })
  house = await TestHouse.openOn(cluster, { settings: { requestsPerSecond: 10_000, requestsBurst: 10_000 } })
})

afterAll(async () => {
  await house.close()
  await house.cluster.close()
  removeFolder(dataDir)
})

const ask = (path: string, body?: object, token = house.operatorToken) => house.ask(path, { token, body })

async function must<Body = { id: string }>(path: string, body?: object, token?: string) {
  const answer = await ask(path, body, token)
  expect(answer.status, `${path}: ${answer.text}`).toBeLessThan(300)
  return answer.body as Body
}

async function download(path: string) {
  const headers = { authorization: `Bearer ${house.operatorToken}` }
  const response = await fetch(house.server.url + path, { headers })
  expect(response.status, path).toBe(200)
  const bytes = new Uint8Array(await response.arrayBuffer())
  const isPdf = response.headers.get('content-type') === 'application/pdf'
  const text = isPdf ? (await extractText(bytes, { mergePages: true })).text : Buffer.from(bytes).toString()
  return text.replace(/\s+/g, ' ')
}

async function register(name: string) {
  const { id } = await must('/buyers', { name })
  return { id, token: await house.tokenFor(id, 'bidder') }
}

async function openSale(terms: object = {}) {
  const { id } = await must('/sales', { title: 'Gala', ...terms })
  const path = `/sales/${id}`
  let lots = 0
  async function hammer(auctionId: string, amount: number, token?: string) {
    if (token !== undefined) {
      await must(`${path}/paddle`, {}, token)
      await must('/bids', { auctionId, amount }, token)
    }
    await must(`/auctions/${auctionId}/close`, {})
    return auctionId
  }
  return {
    id,
    path,
    hammer,
    async sell(openingBid: number, token?: string, consignor = 'Nobody') {
      const lot = {
        lot: String(++lots),
        title: 'Clock',
        openingBid,
        durationMs: 600_000,
        private: { consignor },
      }
      return await hammer((await must(`${path}/lots`, lot)).id, openingBid, token)
    },
    issue: async () => (await must<InvoicesBody>(`${path}/invoices`, {})).invoices as InvoiceBody[],
  }
}

test("a reprint has the organisation's details as at issue, and today's payment instructions", async () => {
  await must('/house', {
    organisationName: 'Old Name',
    address: '1 High Street',
    paymentInstructions: 'Bank A',
  })
  const sale = await openSale()
  await sale.sell(1_000, (await register('Ann')).token)
  const [invoice] = await sale.issue()
  await must('/house', {
    organisationName: 'New',
    address: 'New',
    taxId: 'New',
    paymentInstructions: 'Bank B',
  })
  const text = await download(`/invoices/${invoice?.id}/pdf`)
  expect(text).toMatch(/Old Name 1 High Street.*Bank B/)
  expect(text).not.toContain('New')
})

test("a reverse auction's invoice names the supplier, unless the owner only entered their id", async () => {
  const owner = await house.tokenFor('owner', 'seller')
  const supplier = await register('Acme')
  const other = await register('Zed')
  const { id } = await must(
    '/auctions',
    { title: 'Paper', format: 'reverse', openingBid: 900, durationMs: 600_000 },
    owner,
  )
  await must('/bids', { auctionId: id, amount: 900 }, supplier.token)
  await must(`/auctions/${id}/close`, {}, owner)
  const list = async () => (await must<InvoicesBody>(`/auctions/${id}/invoices`, undefined, owner)).invoices
  const [invoice] = await list()
  expect(invoice?.payee).toEqual({ name: 'Acme' })
  await must(
    `/purchases/${invoice?.lines[0]?.id}/correction`,
    { bidderId: other.id, reason: 'A slip' },
    owner,
  )
  expect((await list()).map(({ payee }) => payee?.name)).toEqual(['Acme', undefined])
  expect((await ask(`/auctions/${id}/purchases`, undefined, owner)).text).not.toContain('Zed')
})

test('an erased consignor keeps their name until they are paid', async () => {
  const { id } = await must('/consignors', { name: 'Cleo Dunn', phone: '555 0100', commission })
  const sale = await openSale()
  await sale.sell(1_000, (await register('Ann')).token, 'Cleo Dunn')
  const erase = (path: string) => house.ask(path, { method: 'DELETE', token: house.operatorToken })
  expect((await erase(`/buyers/${id}`)).status).toBe(204)
  const statement = `${sale.path}/statements/${id}`
  expect(await must(statement)).toMatchObject({ name: 'Cleo Dunn', phone: '555 0100', balance: 900 })
  expect(await must('/erasures')).toMatchObject({ erasures: [{ id, unpaid: { sales: [sale.id] } }] })
  await must(`${statement}/payouts`, { amount: 900, method: 'cash' })
  expect(await must(statement)).not.toHaveProperty('phone')
  expect((await erase(`/buyers/${id}/retained-details`)).status).toBe(204)
  expect(await must(statement)).toMatchObject({ name: '', balance: 0 })
})

test("a person's export has their offers and invoices", async () => {
  const sale = await openSale()
  const ann = await register('Ann')
  await sale.sell(1_000, ann.token)
  await sale.issue()
  await must(`/auctions/${await sale.sell(500)}/offers`, { bidderId: ann.id, price: 400 })
  expect(await must(`/buyers/${ann.id}/export`, undefined, ann.token)).toMatchObject({
    offers: [{ price: 400, status: 'open' }],
    invoices: [{ total: 1_000, recipient: { name: 'Ann' } }],
  })
})

test('the export of a month has a consignor who was entered after the hammer', async () => {
  const sale = await openSale()
  await sale.sell(1_000, (await register('Ann')).token, 'Late Comer')
  const { id } = await must('/consignors', { name: 'Late Comer', commission })
  const month = new Date(systemClock.nowMs()).toISOString().slice(0, 7)
  expect(await download(`/accounts-export?month=${month}&format=journal`)).toContain(
    `consignors:${id} -9.00 USD`,
  )
})

test('a relisted lot counts once in a statement and in the sell-through rate', async () => {
  const { id } = await must('/consignors', { name: 'Rita', commission })
  const sale = await openSale()
  const copy = await must<{ auctionId: string }>(
    `/auctions/${await sale.sell(500, undefined, 'Rita')}/relist`,
    {},
  )
  await sale.hammer(copy.auctionId, 500, (await register('Ann')).token)
  expect(await must(`${sale.path}/statements/${id}`)).toMatchObject({ lots: [{ lot: '1A', status: 'sold' }] })
  expect(await must(`${sale.path}/totals`)).toMatchObject({
    lots: 1,
    unsold: 0,
    sellThroughBasisPoints: 10_000,
  })
})

test('after a merge, a person who has paid owes nothing, and the accounts agree', async () => {
  const sale = await openSale()
  const ann = await register('Ann')
  const again = await register('Ann again')
  await must(`${sale.path}/paddle`, {}, ann.token)
  await sale.sell(1_000, again.token)
  await must(`/invoices/${(await sale.issue())[0]?.id}/payments`, { amount: 1_000, method: 'cash' })
  await must(`${sale.path}/paddles/merge`, { from: 2, into: 1, reason: 'Registered twice' })
  expect(await must(`${sale.path}/invoices`)).toMatchObject({
    invoices: [
      { status: 'credited', balance: 0 },
      { bidderId: ann.id, status: 'paid' },
    ],
  })
  expect(await must(`${sale.path}/totals`)).toMatchObject({ total: 1_000, paid: 1_000, outstanding: 0 })
})

test('a currency with three decimals is exact in every document', async () => {
  const { id } = await must('/consignors', { name: 'Kamal', commission })
  const charges = { premium: [{ from: 0, basisPoints: 1_000 }], taxBasisPoints: 887.5, taxOn: 'hammer' }
  const sale = await openSale({ currency: 'KWD', charges })
  await sale.sell(1_234_567, (await register('Ann')).token, 'Kamal')
  const [invoice] = await sale.issue()
  expect(await download(`/invoices/${invoice?.id}/pdf`)).toContain(
    '1,234.567 123.457 8.875% 109.568 1,467.592',
  )
  expect(await download(`${sale.path}/statements/${id}/pdf`)).toContain('1,111.110 KWD')
  expect(await download(`${sale.path}/accounts`)).toContain(',1467.592,,KWD,')
  expect(await download(`${sale.path}/accounts?format=journal`)).toContain('liabilities:tax -109.568 KWD')
  expect(await must(`${sale.path}/totals`)).toMatchObject({ total: 1_467_592, commission: 123_457 })
})

test('amounts near 2^53 stay exact, and a sum beyond that is split or capped', async () => {
  const { id } = await must('/consignors', { name: 'Midas', commission })
  const sale = await openSale()
  const ann = await register('Ann')
  const bob = await register('Bob')
  const price = amountMax - 2
  await sale.sell(price, ann.token, 'Midas')
  expect(await must(`${sale.path}/totals`)).toMatchObject({ total: price, outstanding: price })
  await sale.sell(price, bob.token, 'Midas')
  await must(`${sale.path}/invoice-lines`, { bidderId: ann.id, kind: 'donation', amount: 1_000 })
  const paths = ['checkout?q=Ann', 'till', 'totals', 'workbook']
  const listResults = () =>
    Promise.all(
      paths.map(async (path) => {
        const { status, text } = await ask(`${sale.path}/${path}`)
        return status === 200 ? text : `${status} ${JSON.parse(text).code}`
      }),
    )
  const capped = expect.stringContaining('"capped":true')
  const workbook = expect.stringMatching(/^PK/)
  expect(await listResults()).toEqual([capped, expect.stringContaining('"net":0'), capped, workbook])
  const invoices = await sale.issue()
  expect(invoices.map(({ total }) => total)).toEqual([price, 1_000, price])
  for (const { id, total } of invoices)
    await must(`/invoices/${id}/payments`, { amount: total, method: 'cash' })
  expect(await listResults()).toEqual([expect.stringContaining('"balance":0'), capped, capped, workbook])
  for (const document of ['pdf', 'receipt'])
    expect(await download(`/invoices/${invoices[0]?.id}/${document}`)).toContain('90,071,992,547,409.89 USD')
  expect(await must(`${sale.path}/statements`)).toMatchObject({
    statements: [{ consignorId: id, sold: price }],
    unmatched: [{ lots: ['2'], isTooLarge: true }],
  })
  expect(await download(`${sale.path}/statements/${id}/pdf`)).toContain('81,064,793,292,668.90 USD')
  expect(await download(`${sale.path}/accounts?format=journal`)).toContain(
    'assets:money:cash 90071992547409.89 USD',
  )
})
