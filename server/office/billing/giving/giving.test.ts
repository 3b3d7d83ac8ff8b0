/** Donations, items and printed papers over HTTP, with the documents that they reach. */
import { execFileSync } from 'node:child_process'
import readWorkbook from 'read-excel-file/node'
import { extractText } from 'unpdf'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { systemClock } from '../../../../lib/runtime/clock.ts'
import { type Cluster, openSingleNode } from '../../../../state-cluster/index.ts'
import { hasTool, removeFolder, temporaryFolder } from '../../../../tests/support/processes.ts'
import { readQrCodes } from '../../../../tests/support/qr-codes.ts'
import { TestHouse } from '../../../testing/test-server.ts'

const dataDir = temporaryFolder()
let house: TestHouse<Cluster>
let saleId: string
let sale: string
let ann: { id: string; token: string }
let bob: { id: string; token: string }

// biome-ignore lint/suspicious/noExplicitAny: the test server checks each response against its schema
async function must(path: string, body?: object, token = house.operatorToken, method?: string): Promise<any> {
  const answer = await house.ask(path, { token, body, ...(method && { method }) })
  expect(answer.status, answer.text).toBeLessThan(300)
  return answer.body
}

async function download(path: string) {
  const response = await fetch(house.server.url + path, {
    headers: { authorization: `Bearer ${house.operatorToken}` },
  })
  expect(response.headers.get('content-type')).toBe('application/pdf')
  const bytes = Buffer.from(await response.arrayBuffer())
  const { text, totalPages } = await extractText(new Uint8Array(bytes), { mergePages: true })
  return { bytes, text: text.replace(/\s+/g, ' '), pages: totalPages }
}

async function addGuest(name: string) {
  const { id } = await must('/buyers', { name, phone: '+44 20 7946 0000' })
  const token = await house.tokenFor(id, 'bidder')
  await must(`${sale}/paddle`, {}, token)
  return { id, token }
}

beforeAll(async () => {
  const onFatal = (error: Error) => expect.fail(error.message)
  house = await TestHouse.openOn(
    await openSingleNode({ dataDir, groupCount: 3, clock: systemClock, onFatal }),
    {
      settings: { publicUrl: 'https://gala.example/bid', requestsBurst: 10_000 },
    },
  )
  await must('/house', { organisationName: 'Friends of Riverside School', colour: '#1f6f5c' })
  const charges = { premium: [{ from: 0, basisPoints: 2_000 }], taxBasisPoints: 1_000, taxOn: 'hammer' }
  saleId = (await must('/sales', { title: 'Spring Gala', charges, closesAt: Date.now() + 86_400_000 })).id
  sale = `/sales/${saleId}`
  const description = `Two nights for **four** in a [cottage](https://a.example) by the lake. ${'Breakfast is included. '.repeat(60)}`
  for (const lot of [
    {
      lot: '1',
      title: 'A weekend by the lake',
      openingBid: 20_000,
      buyNow: 90_000,
      item: { description, value: '600' },
    },
    {
      lot: '2',
      title: 'Signed jersey',
      openingBid: 4_050,
      reserve: 77_700,
      item: { estimate: { low: 80_000, high: 120_000 } },
    },
    {
      lot: '2A',
      title: 'A very long title for a hamper of local produce, '.repeat(4).trim(),
      openingBid: 2_500,
    },
  ])
    await must(`${sale}/lots`, lot)
  ann = await addGuest('Ann Archer')
  bob = await addGuest('Bob Baker')
  await must('/bids', { auctionId: `${saleId}:1`, amount: 55_500 }, ann.token)
})

afterAll(async () => {
  await house.close()
  await house.cluster.close()
  removeFolder(dataDir)
})

test('pledges reach the progress, the invoice, the receipt, the pick-up list, the totals and the data export', async () => {
  await must(`${sale}/giving`, { donations: true, goal: 500_000 }, undefined, 'PATCH')
  const appeal = await must(`${sale}/appeals`, { title: 'New roof', levels: [{ amount: 10_000 }] })
  const item = await must(`${sale}/items`, { title: 'Dinner', price: 5_000, value: 2_000, stock: 3 })
  const own = await must(`${sale}/donations`, { amount: 2_500 }, ann.token)
  expect(await must(`${sale}/donations`, { amount: 10_000, appealId: appeal.id, paddle: 2 })).toMatchObject({
    name: 'Bob Baker',
    byStaff: true,
  })
  await must(`${sale}/item-orders`, { itemId: item.id, quantity: 2 }, bob.token)
  expect((await must(`${sale}/donations?bidderId=${bob.id}`, undefined, ann.token)).donations).toEqual([own])
  expect((await house.ask(`${sale}/progress`)).body).toMatchObject({
    raised: 42_500,
    bids: 20_000,
    donations: 12_500,
    items: 10_000,
    goal: 500_000,
    donors: 2,
    withoutBids: 2,
    appeals: [{ raised: 10_000 }],
  })
  const workbook = await fetch(`${house.server.url}${sale}/workbook`, {
    headers: { authorization: `Bearer ${house.operatorToken}` },
  })
  const [, donors, items] = await readWorkbook(Buffer.from(await workbook.arrayBuffer()))
  expect(donors?.data.slice(1).map((row) => [row[0], row[4], row[6]])).toEqual([
    ['Ann Archer', 'Donation', 25],
    ['Bob Baker', 'New roof', 100],
  ])
  expect(items?.data[1]).toEqual(['Dinner', 2, 2, 'Bob Baker', null, 100, 10, 110, 100, 'not invoiced'])
  await must(`${sale}/donations/${own.id}`, undefined, ann.token, 'DELETE')

  const { invoices } = await must(`${sale}/invoices`, {})
  expect(invoices).toMatchObject([{ name: 'Bob Baker', paddle: 2, total: 21_000 }])
  await must(`/invoices/${invoices[0].id}/payments`, { amount: 21_000, method: 'cash' })
  expect((await download(`/invoices/${invoices[0].id}/receipt`)).text).toMatch(
    /New roof 100.00 0.00 100.00 Dinner 100.00 40.00 60.00 .* 160.00 USD/,
  )
  expect((await download(`${sale}/pick-up-list`)).text).toMatch(/Bob Baker Dinner Quantity: 2 Paid/)
  expect(await must(`${sale}/totals`)).toMatchObject({
    donations: 10_000,
    items: 10_000,
    tax: 1_000,
    premium: 0,
    paid: 21_000,
  })
  expect((await must(`/buyers/${ann.id}/export`, undefined, ann.token)).pledges).toMatchObject([
    { status: 'cancelled' },
  ])
})

test('an erased donor keeps a name only while the donation is owed', async () => {
  const cy = await addGuest('Cy Cooper')
  const { id } = await must(`${sale}/donations`, { amount: 900 }, cy.token)
  await must(`/buyers/${cy.id}`, undefined, undefined, 'DELETE')
  const read = async () => (await must(`${sale}/donations?bidderId=${cy.id}`)).donations[0].name
  expect(await read()).toBe('Cy Cooper')
  await must(`${sale}/donations/${id}`, undefined, undefined, 'DELETE')
  expect(await read()).toBeUndefined()
})

test('a refusal says what to do', async () => {
  const item = await must(`${sale}/items`, { title: 'Mug', price: 500, stock: 0 })
  for (const [path, token, body, status, text] of [
    [
      'donations',
      house.operatorToken,
      { amount: 1, paddle: 99 },
      403,
      'no paddle in this sale has that number',
    ],
    ['donations', ann.token, { amount: 1, paddle: 2 }, 403, 'only the staff'],
    ['donations', ann.token, { amount: 1, appealId: item.id }, 404, 'no such appeal'],
    ['item-orders', ann.token, { itemId: 'mug' }, 404, 'no such item'],
    ['item-orders', ann.token, { itemId: item.id }, 409, 'in stock'],
    ['papers/auctioneers-book', await house.tokenFor('other', 'seller'), undefined, 404, 'sale_not_found'],
    ['papers/table-cards?from=7', house.operatorToken, undefined, 400, 'no lots to print'],
  ] as const) {
    const answer = await house.ask(`${sale}/${path}`, { token, body })
    expect([answer.status, answer.text]).toEqual([status, expect.stringContaining(text)])
  }
})

test("only the auctioneer's book shows a reserve, and no paper shows a maximum", async () => {
  const [cards, sheets, book, paddles] = await Promise.all([
    download(`${sale}/papers/table-cards`),
    download(`${sale}/papers/bid-sheets`),
    download(`${sale}/papers/auctioneers-book`),
    download(`${sale}/papers/paddle-list`),
  ])
  expect([cards.pages, sheets.pages]).toEqual([2, 3])
  expect(cards.text).toMatch(
    /Lot 1 A weekend by the lake Two nights for four in a cottage by [^…]*OPENING BID \$200 VALUE \$600/,
  )
  expect(sheets.text).toMatch(/Lot 2 .*Opening bid \$40.50/)
  expect(book.text).toMatch(/Signed jersey Estimate \$800 – \$1,200 \$40.50 \$777/)
  expect(paddles.text).toMatch(/1 Ann Archer .* 2 Bob Baker/)
  expect(cards.text + sheets.text).not.toContain('777')
  expect(cards.text + sheets.text + book.text + paddles.text).not.toContain('555')
  const some = await download(`${sale}/papers/bid-sheets?from=2&to=2&language=es`)
  expect([some.pages, some.text]).toEqual([1, expect.stringContaining('Precio de salida 40,50')])
})

test("the auctioneer's book lists the bids that clerks entered", async () => {
  const { id } = await must('/sales', { title: 'Autumn sale', mode: 'live' })
  await must(`/sales/${id}/lots`, { lot: '1', title: 'Clock', openingBid: 10_000 })
  for (const { token } of [ann, bob]) await must(`/sales/${id}/paddle`, {}, token)
  await must(`/auctions/${id}:1/written-bid`, { paddle: 1, amount: 30_000 })
  await must('/bids', { auctionId: `${id}:1`, amount: 55_000 }, bob.token)
  expect((await download(`/sales/${id}/papers/auctioneers-book`)).text).toMatch(
    /1 Clock Written bid Paddle 1 · \$300 \$100 Auctioneer/,
  )
})

test('the papers of a gala have its closing times, restrictions, sections and tables', async () => {
  const closesAt = Date.UTC(new Date().getUTCFullYear() + 1, 5, 2, 20, 30)
  const sections = [
    { id: 'red', title: 'Red table', mode: 'silent', closesAt },
    { id: 'stage', title: 'On stage', mode: 'live' },
  ]
  const { id } = await must('/sales', { title: 'Gala', draft: true, timeZone: 'UTC', sections })
  const item = { value: '600', Restrictions: 'Not in August. '.repeat(50) }
  await must(`/sales/${id}/lots`, { lot: '1', title: 'Dinner', openingBid: 100, section: 'stage' })
  await must(`/sales/${id}/lots`, {
    lot: '2',
    title: 'Villa',
    openingBid: 100,
    buyNow: 90_000,
    section: 'red',
    item,
  })
  const people = Array.from({ length: 8 }, (_, at) => ({
    name: `Guest ${at}`,
    paddle: 101 + at,
    table: '13',
  }))
  await must('/people/import', { saleId: id, people })
  const print = (kind: string) => download(`/sales/${id}/papers/${kind}`)
  const cards = await print('table-cards')
  const sheets = await print('bid-sheets')
  const paddles = await print('paddle-list')
  for (const { text } of [cards, sheets])
    expect(text.match(/Bidding closes.*?UTC/gi)).toEqual([expect.stringMatching(/Jun 2, 8:30 PM/)])
  expect([sheets.pages, sheets.text]).toEqual([2, expect.stringContaining('Restrictions: Not in August.')])
  expect((await print('auctioneers-book')).text).toMatch(/Lots 2 .*Red table 2 Villa .*On stage 1 Dinner/)
  expect([paddles.pages, paddles.text]).toEqual([1, expect.stringContaining('101 Guest 0 13')])
})

test.skipIf(!hasTool('pdftoppm', 'pdftoppm', ['-v']))(
  'the QR codes lead to the sale and to each lot',
  async () => {
    const read = async (kind: string) => {
      const { bytes: input } = await download(`${sale}/papers/${kind}`)
      return (
        await readQrCodes(execFileSync('pdftoppm', ['-r', '90', '-png', '-singlefile'], { input }))
      ).sort()
    }
    const lots = ['1', '2', '2A'].map((lot) => `https://gala.example/bid/#/auction/${saleId}%3A${lot}`)
    expect(await read('poster')).toEqual([(await must(`${sale}/papers`)).url])
    // The first lot's long text needs a whole page.
    expect(await read('table-cards')).toEqual(lots.slice(0, 1))
    expect(await read('table-cards?from=2')).toEqual(lots.slice(1))
    expect(await read('bid-sheets')).toEqual(lots.slice(0, 1))
  },
)
