/** Charge classes, tax on commission and the tax report, through the API. Each test has a currency, and so a report, of its own. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { extractText } from 'unpdf'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { StatementProof } from '../../../protocol/ledger/statement.ts'
import type { StatementBody } from '../../../protocol/office/billing/consignors.ts'
import type { InvoiceBody, InvoicesBody } from '../../../protocol/office/billing/invoices.ts'
import type { TaxReportBody } from '../../../protocol/office/billing/tax-report.ts'
import { billOf, type Charges, chargesOn, noCharges } from '../../../protocol/sales/charges.ts'
import type { PurchasesBody } from '../../../protocol/sales/sale-answers.ts'
import { type Cluster, type Command, openSingleNode } from '../../../state-cluster/index.ts'
import { removeFolder, temporaryFolder } from '../../../tests/support/processes.ts'
import { TestHouse } from '../../testing/test-server.ts'

const flat = (basisPoints: number) => [{ from: 0, basisPoints }]
const rates = (hammer: number, services: number) => ({
  hammerTaxBasisPoints: hammer,
  premiumTaxBasisPoints: services,
  commissionTaxBasisPoints: services,
})
const marginScheme = { goods: 'second_hand', taxBasisPoints: 2_000 } as const
const royalty = {
  name: 'Resale royalty',
  bands: [
    ...flat(400),
    { from: 50_000_00, basisPoints: 300 },
    { from: 200_000_00, basisPoints: 100 },
    { from: 350_000_00, basisPoints: 50 },
    { from: 500_000_00, basisPoints: 25 },
  ],
  threshold: 1_000_00,
  cap: 12_500_00,
}
const charges: Charges = {
  ...noCharges,
  premium: flat(2_400),
  taxBasisPoints: 2_000,
  commissionTaxBasisPoints: 2_000,
  classes: [
    { name: 'Margin', ...rates(0, 0), marginScheme },
    { name: 'Margin plus', ...rates(0, 0), marginScheme: { ...marginScheme, addsTax: true } },
    { name: 'Book', ...rates(0, 2_000) },
    { name: 'Art', ...rates(500, 2_000), levy: royalty },
  ],
}
const reason = 'A slip'
const dataDir = temporaryFolder()
let house: TestHouse<Cluster>

beforeAll(async () => {
  const onFatal = (error: Error) => expect.fail(error.message)
  const cluster = await openSingleNode({ dataDir, groupCount: 3, clock: systemClock, onFatal })
  house = await TestHouse.openOn(cluster, { settings: { requestsBurst: 10_000 } })
  await must('/house', { organisationName: 'Mill Rooms', timeZone: 'Europe/London', taxId: 'GB123' })
})
afterAll(async () => {
  await house.close()
  await house.cluster.close()
  removeFolder(dataDir)
})

const ask = (path: string, body?: object, method?: 'PATCH') =>
  house.ask(path, { token: house.operatorToken, body, ...(method && { method }) })

async function must<Body = InvoiceBody>(...request: Parameters<typeof ask>): Promise<Body> {
  const { status, text } = await ask(...request)
  expect(status, text).toBeLessThan(300)
  return JSON.parse(text)
}

const download = (path: string) =>
  fetch(house.server.url + path, { headers: { authorization: `Bearer ${house.operatorToken}` } })

async function readPdf(name: string, path: string): Promise<string> {
  const bytes = new Uint8Array(await (await download(path)).arrayBuffer())
  mkdirSync('.shots/tax', { recursive: true })
  writeFileSync(`.shots/tax/${name}.pdf`, bytes)
  return (await extractText(bytes, { mergePages: true })).text.replace(/\s+/g, ' ')
}

async function openSale(currency: string, changes: Partial<Charges> = {}, commission = 1_800) {
  const { id } = await must('/sales', { title: 'Weekly sale', currency, charges: { ...charges, ...changes } })
  const path = `/sales/${id}`
  const consignor = `Cleo ${currency}`
  const statement = `${path}/statements/${(await must('/consignors', { name: consignor, commission: { bands: flat(commission) } })).id}`
  const token = await house.tokenFor('ann', 'bidder')
  await house.ask(`${path}/paddle`, { token, body: {} })
  const purchases = async () => (await must<PurchasesBody>(`${path}/purchases`)).purchases
  async function sell(lot: string, amount: number, chargeClass?: string, more: object = {}) {
    const terms = { lot, title: 'Chair', openingBid: amount, durationMs: 600_000, private: { consignor } }
    const { id: auctionId } = await must(`${path}/lots`, { ...terms, chargeClass, ...more })
    await house.ask('/bids', { token, body: { auctionId, amount } })
    await must(`/auctions/${auctionId}/close`, {})
    return (await purchases()).find((one) => one.lot === lot)?.id
  }
  /** Also checks that the accounts owe the same tax, and that they agree with the statement. */
  async function report() {
    const rows = (await must<TaxReportBody>('/tax-report?from=2020-01-01')).rows.filter(
      (row) => row.currency === currency,
    )
    const postings = (await (await download(`${path}/accounts`)).text())
      .split('\n')
      .slice(1)
      .map((row) => row.split(','))
    const owed = (account: string): number =>
      postings
        .filter((row) => row[2]?.startsWith(account))
        .reduce((sum, row) => sum + Math.round(100 * (Number(row[4]) - Number(row[3]))), 0)
    expect(owed('')).toBe(0)
    expect(owed('liabilities:tax')).toBe(rows.reduce((sum, { tax }) => sum + tax, 0))
    expect(owed('liabilities:levies')).toBe(rows.find(({ kind }) => kind === 'levies')?.taxable ?? 0)
    expect(owed('liabilities:consignors')).toBe((await must(statement)).balance)
    return Object.fromEntries(
      rows.map((row) => [
        row.kind + (row.basisPoints === undefined ? '' : row.basisPoints / 100),
        [row.taxable, row.tax],
      ]),
    )
  }
  const issue = async () =>
    `/invoices/${(await must<InvoicesBody>(`${path}/invoices`, {})).invoices.at(-1)?.id}`
  return { id, path, statement, sell, issue, report, purchases }
}

test.each([
  [999_99, 0],
  [1_000_00, 40_00],
  [200_000_00, 6_500_00],
  [500_000_00, 8_750_00],
  [3_000_000_00, 12_500_00],
])('TAX2: the royalty on %d is %d', (hammer, levy) => {
  expect(billOf(chargesOn(charges, undefined, 'Art'), hammer)?.fee).toBe(levy)
})

test.each([
  ['EUR', 'Margin', 2_400, 1_800],
  ['CHF', 'Margin plus', 2_000, 1_500],
])(
  'TAX4: in %s, the class %s has a margin of 420 with 70 of tax, which no document shows',
  async (currency, name, premium, commission) => {
    const sale = await openSale(currency, { premium: flat(premium) }, commission)
    const lineId = await sale.sell('1', 1_000_00, name)
    const invoice = await sale.issue()
    expect(await sale.report()).toEqual({ margin20: [350_00, 70_00], margin_goods: [820_00, 0] })
    expect(await must(sale.statement)).toMatchObject({ commission: 180_00, due: 820_00 })
    const text = await readPdf('margin', `${invoice}/pdf`)
    expect(text).toContain('Margin scheme: second-hand goods 1,000.00 240.00 1,240.00')
    expect(text).toContain('Buyer’s premium 24%')
    expect(text + (await readPdf('margin-statement', `${sale.statement}/pdf`))).not.toMatch(/Tax (?!ID)/)

    await must(`${invoice}/credit-notes`, { amount: 120_00, lineId, reason })
    expect((await sale.report())['margin20']).toEqual([250_00, 50_00])
    await must(`${invoice}/credit-notes`, { amount: 400_00, lineId, reason })
    expect(await sale.report()).toEqual({ margin_goods: [720_00, 0] })
    await must(`/purchases/${lineId}/void`, { reason })
    expect(await sale.report()).toEqual({})
  },
)

test('TAX1, TAX7: three classes on one invoice stay right through discounts, credits, a reissue and returns', async () => {
  const sale = await openSale('GBP')
  const art = await sale.sell('10', 2_000_00, 'Art', { title: 'Painting' })
  const book = await sale.sell('2', 100_00, 'Book', { title: 'Atlas' })
  const chair = await sale.sell('1', 1_000_00, 'Margin')
  const discount = { bidderId: 'ann', kind: 'discount', amount: 4_00 }
  expect((await ask(`${sale.path}/invoice-lines`, { ...discount, taxable: true })).text).toContain(
    'choose the lot',
  )
  await must(`${sale.path}/invoice-lines`, { ...discount, lineId: book, part: 'premium' })
  const invoice = await sale.issue()
  const text = await readPdf('invoice', `${invoice}/pdf`)
  expect(text).toMatch(/1 Chair.* 2 Atlas.* 10 Painting.*Resale royalty/)
  expect(text).toContain(
    'Tax 0% on 100.00 0.00 Tax 5% on 2,000.00 100.00 Tax 20% on 500.00 100.00 Total 4,120.00',
  )
  // A tenth of the painting, without its royalty.
  await must(`${invoice}/credit-notes`, { amount: 267_60, lineId: art, reason })
  const note = (await must(invoice)).creditNotes[0]?.id
  expect(await readPdf('credit-note', `${invoice}/credit-notes/${note}/pdf`)).toContain(
    'Tax 5% on 200.00 10.00 Tax 20% on 48.00 9.60',
  )
  const expected = {
    premium20: [452_00, 90_40],
    commission20: [378_00, 75_60],
    margin20: [350_00, 70_00],
    hammer5: [1_800_00, 90_00],
    hammer0: [100_00, 0],
    margin_goods: [820_00, 0],
    levies: [80_00, 0],
  }
  expect(await sale.report()).toEqual(expected)
  await must(`${invoice}/reissue`, { name: 'Ann Ltd', reason })
  expect(await sale.report()).toEqual(expected)
  expect(await must(`${sale.path}/totals`)).toMatchObject({ levies: 80_00, total: 3_852_40, paid: 0 })
  expect(await (await download('/tax-report/file')).text()).toContain('Hammer prices,GBP,5,1800.00,90.00')
  expect(await must('/tax-report?to=2020-02-29')).toMatchObject({ from: '2020-01-01', rows: [] })
  for (const id of [art, book, chair]) await must(`/purchases/${id}/void`, { reason })
  expect(await sale.report()).toEqual({})
})

test('TAX3, TAX8: a class follows new rates, a new price, an exemption and a buyer’s own premium, and can be corrected', async () => {
  const sale = await openSale('USD', { feePerLot: 1_00 })
  await sale.sell('1', 2_000_00, 'Art')
  const current = async () => (await sale.purchases())[0]
  const correct = async (body: object) =>
    must(`/purchases/${(await current())?.id}/correction`, { reason, ...body })
  const reprice = (premium: number) =>
    must(sale.path, { charges: { premium: flat(premium), feePerLot: 1_00 }, reason }, 'PATCH')
  await reprice(3_000)
  expect(await current()).toMatchObject({ premium: 480_00, tax: 196_00, fee: 81_00 })
  await reprice(2_000)
  await correct({ price: 1_000_00 })
  expect(await current()).toMatchObject({ premium: 200_00, tax: 90_00, fee: 41_00 })
  for (const taxExempt of [true, false]) {
    await must(`${sale.path}/paddles`, { bidderId: 'ann', taxExempt })
    expect(await current()).toMatchObject({ tax: taxExempt ? 0 : 90_00, fee: 41_00 })
  }
  expect((await ask(sale.path, { charges: { classes: [] }, reason }, 'PATCH')).text).toContain(
    'while a lot has it',
  )
  await correct({ chargeClass: 'Book' })
  const sender = { bookId: sale.id, subject: 'clerk', requestId: 'own-premium', operator: true }
  const own = { type: 'set_buyer_premium', auctionId: `${sale.id}:1`, bidderId: 'ann', basisPoints: 2_900 }
  await house.cluster.propose(house.cluster.groupOf(sale.id as AuctionId), { ...sender, ...own } as Command)
  await reprice(1_000)
  expect(await sale.report()).toEqual({
    premium20: [290_00, 58_00],
    commission20: [180_00, 36_00],
    hammer0: [1_000_00, 0],
    fees: [1_00, 0],
  })
})

test('TAX5, TAX6: commission and expenses bear tax, and a numbered statement says what changed', async () => {
  const sale = await openSale('CAD', { commissionTaxBasisPoints: 2_500 })
  await sale.sell('1', 1_000_00, undefined, {
    reserve: 1_000_00,
    item: { estimate: { low: 1_000_00, high: 1_500_00 } },
  })
  const returned = await sale.sell('2', 100_00, 'Margin')
  await sale.sell('3', 100_00, undefined, { private: {} })
  await must(`${sale.statement}/expenses`, { description: 'Transport', amount: 50_00 })
  await must(`${sale.statement}/expenses`, { description: 'Insurance', amount: 10_00, taxBasisPoints: 0 })
  await must(sale.path, { charges, reason }, 'PATCH')
  expect(await must(`${sale.path}/settlement`, {})).toMatchObject({ withoutConsignor: ['3'] })
  const { number, ...settled } = await must<StatementBody>(sale.statement)
  expect(number).toMatch(/^ST-(G\d-)?000001$/)
  expect(settled).toMatchObject({ commission: 198_00, tax: 46_00, due: 796_00 })
  expect(settled.revision ?? settled.isChanged).toBeUndefined()
  expect(
    (await must<StatementProof>(`${sale.statement}/proof`)).statement.expenses.map(({ amount }) => amount),
  ).toEqual([10_00, 50_00, 46_00])
  expect(await sale.report()).toMatchObject({ expenses20: [50_00, 10_00], expenses0: [10_00, 0] })

  await must(`/purchases/${returned}/void`, { reason })
  await must(`${sale.path}/settlement`, {})
  const text = await readPdf('statement', `${sale.statement}/pdf`)
  for (const part of [
    `Number ${number} Version 2`,
    'Tax 20% on 230.00 -46.00',
    'No longer sold for you 82.00 0.00 -82.00',
  ])
    expect(text).toContain(part)
  expect(await readPdf('receipt', `${sale.path}/papers/consignment-receipts`)).toMatch(
    /Cleo CAD.*Lots 2.*1,500 CA\$1,000.*18%/,
  )
  expect(await readPdf('labels', `${sale.path}/papers/lot-labels`)).toContain('Lot 3 Chair')
  expect(await (await download(`${sale.path}/accounts?accountNames=readable`)).text()).toContain(
    'liabilities:consignors:Cleo CAD (',
  )
})

test('TAX5: a commission with its tax never exceeds the price', async () => {
  const sale = await openSale('NZD', {}, 10_000)
  await sale.sell('1', 6_00)
  expect(await must(sale.statement)).toMatchObject({ commission: 5_00, tax: 1_00, due: 0 })
})

test('wrong classes and periods are refused with their cause', async () => {
  const { path } = await openSale('AUD')
  const create = (...classes: object[]) => ask('/sales', { title: 'Sale', charges: { classes } })
  for (const [answer, cause] of [
    [await create({ name: 'Art' }, { name: 'ART' }), 'another class has this name'],
    [await create({ name: 'Art', ...rates(500, 0), marginScheme }), 'no separate tax'],
    [
      await ask(`${path}/lots`, {
        lot: '1',
        title: 'Vase',
        openingBid: 1,
        durationMs: 600_000,
        chargeClass: 'Wine',
      }),
      'Book, Art',
    ],
    [await ask('/tax-report?from=2026-02-30'), 'must be a date'],
    [await ask('/tax-report?from=2026-03-02&to=2026-03-01'), 'must not be after'],
  ] as const)
    expect([answer.status >= 400, answer.text]).toEqual([true, expect.stringContaining(cause)])
})

test('TAX6, TAX7: a practice sale takes no statement number, and is in no report', async () => {
  const sale = await openSale('SEK')
  const path = `/sales/${(await must(`${sale.path}/copy`, { practice: true, title: 'Rehearsal' })).id}`
  const statement = sale.statement.replace(sale.path, path)
  await must(`${statement}/expenses`, { description: 'Transport', amount: 50_00 })
  await must(`${path}/settlement`, {})
  const { number, settledAt, tax } = await must<StatementBody>(statement)
  expect([number, settledAt, tax]).toEqual([undefined, expect.any(Number), 10_00])
  expect(await sale.report()).toEqual({})
})

test.each(['Book', null])(
  'TAX3: a class corrected to %s reaches a relisted and a moved lot',
  async (chargeClass) => {
    const { id, path, purchases, sell } = await openSale(chargeClass ? 'PLN' : 'CZK')
    for (const lot of ['1', '2'])
      await must(`/purchases/${await sell(lot, 100_00, 'Art')}/correction`, { chargeClass, reason })
    for (const one of await purchases()) await must(`/purchases/${one.id}/void`, { reason })
    await must(`/auctions/${id}:1/relist`, {})
    const next = await must(`${path}/copy`, { title: 'Next week', lots: 'unsold' })
    for (const lotId of [`${id}:1A`, `${next.id}:2`])
      expect((await must<{ chargeClass?: string }>(`/auctions/${lotId}`)).chargeClass ?? null).toBe(
        chargeClass,
      )
  },
)
