/** The documents as a browser gets them, read back with pdf.js. */
import { extractText } from 'unpdf'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { systemClock } from '../../../../lib/runtime/clock.ts'
import type { InvoiceBody, InvoicesBody } from '../../../../protocol/office/billing/invoices.ts'
import type { PurchasesBody } from '../../../../protocol/sales/sale-answers.ts'
import { type Cluster, openSingleNode } from '../../../../state-cluster/index.ts'
import { removeFolder, temporaryFolder } from '../../../../tests/support/processes.ts'
import { TestHouse } from '../../../testing/test-server.ts'
import { Stationery } from './stationery.ts'

const dataDir = temporaryFolder()
let house: TestHouse<Cluster>
let sale: string
let invoice: InvoiceBody
let consignorId: string
let buyer: string

async function post<Body = { id: string }>(path: string, body: object = {}, token = house.operatorToken) {
  const answer = await house.ask(path, { token, body })
  expect(answer.status, answer.text).toBeLessThan(300)
  return answer.body as Body
}

async function download(path: string, token = house.operatorToken) {
  const response = await fetch(house.server.url + path, { headers: { authorization: `Bearer ${token}` } })
  expect(response.headers.get('content-type')).toBe('application/pdf')
  const { text } = await extractText(new Uint8Array(await response.arrayBuffer()), { mergePages: true })
  return { text: text.replace(/\s+/g, ' '), headers: response.headers }
}

beforeAll(async () => {
  const onFatal = (error: Error) => expect.fail(error.message)
  house = await TestHouse.openOn(
    await openSingleNode({ dataDir, groupCount: 3, clock: systemClock, onFatal }),
  )
  await post('/house', {
    organisationName: 'Friends',
    address: '1 High Street',
    taxId: 'XX123',
    paymentInstructions: 'Pay at the desk.',
  })
  const { id } = await post('/buyers', { name: 'Pat Example', postalAddress: 'Unit 4\n12 Mill Lane' })
  buyer = await house.tokenFor(id, 'bidder')
  const commission = { bands: [{ from: 0, basisPoints: 1_000 }] }
  consignorId = (await post('/consignors', { name: 'Cleo 山', language: 'es', commission })).id
  const charges = { premium: [{ from: 0, basisPoints: 2_000 }], taxBasisPoints: 887.5, taxOn: 'hammer' }
  sale = `/sales/${(await post('/sales', { title: 'Gala', charges })).id}`
  await post(`${sale}/paddle`, {}, buyer)
  for (const [lot, title, amount, value] of [
    ['1', 'Clock', 100_000, 40_000],
    ['2', 'Vase', 20_000, 30_000],
  ] as const) {
    const terms = {
      lot,
      title,
      openingBid: amount,
      durationMs: 600_000,
      item: { value: String(value / 100) },
      private: { consignor: 'Cleo 山' },
    }
    const auctionId = (await post(`${sale}/lots`, terms)).id
    await post('/bids', { auctionId, amount }, buyer)
    await post(`/auctions/${auctionId}/close`)
  }
  await post(`${sale}/invoice-lines`, { bidderId: id, kind: 'donation', amount: 5_000 })
  invoice = (await post<InvoicesBody>(`${sale}/invoices`)).invoices[0] as InvoiceBody
})

afterAll(async () => {
  await house.close()
  await house.cluster.close()
  removeFolder(dataDir)
})

test('an invoice has both parties, the tax rate and how to pay, and nothing about the consignor', async () => {
  const { text, headers } = await download(`/invoices/${invoice.id}/pdf`, buyer)
  for (const part of [
    'Friends 1 High Street Tax ID XX123',
    'Pat Example Unit 4 12 Mill Lane',
    '1 Clock 1,000.00 200.00 8.875% 88.75 1,288.75',
    'Tax 8.875% on price 106.50 Total 1,596.50 USD',
    'Pay at the desk.',
  ])
    expect(text).toContain(part)
  expect(text).not.toContain('Cleo')
  expect(headers.get('content-disposition')).toBe(`attachment; filename="Invoice-${invoice.number}.pdf"`)
  expect(headers.get('missing-glyphs')).toBeNull()
})

test('a receipt needs a payment, and shows the gift above the fair market value', async () => {
  const path = `/invoices/${invoice.id}`
  expect((await house.ask(`${path}/receipt`, { token: buyer })).status).toBe(422)
  expect((await download(`${sale}/pick-up-list`)).text).toMatch(/Paddle \d+ · Pat Example 1 Clock Not paid/)
  const statement = await download(`${sale}/statements/${consignorId}/pdf`)
  expect(statement.text).toContain('Vase El comprador aún no ha pagado todo')
  await post(`${path}/payments`, { amount: invoice.total, method: 'cheque', reference: 'CHQ 7' })
  const { text } = await download(`${path}/receipt`, buyer)
  expect(text).toContain('Cheque CHQ 7 1,596.50')
  expect(text).toContain(
    '1 Clock 1,000.00 400.00 600.00 2 Vase 200.00 300.00 0.00 Donation 50.00 0.00 50.00 Total gift 650.00 USD',
  )
  expect((await download(`${sale}/pick-up-list`)).text).toContain('1 Clock Paid')
})

test('a returned lot gets a credit note, and is no longer a gift or on the pick-up list', async () => {
  const path = `/invoices/${invoice.id}`
  const { creditNotes } = await post<InvoiceBody>(`${path}/credit-notes`, {
    reason: 'Damaged',
    lines: [invoice.lines[0]?.id],
  })
  const { text } = await download(`${path}/credit-notes/${creditNotes[0]?.id}/pdf?language=es`, buyer)
  expect(text).toMatch(/Nota de crédito.*Total abonado 1288,75 USD MOTIVO Damaged/)
  expect((await download(`${path}/receipt`)).text).toMatch(
    /Refund due to you 1,288.75 USD.*Total gift 50.00 USD/,
  )
  expect((await download(`${sale}/pick-up-list`)).text).not.toContain('Clock')
})

test("a statement is in the consignor's language, names no buyer, and reports a missing glyph", async () => {
  const { text, headers } = await download(`${sale}/statements/${consignorId}/pdf`)
  expect(text).toContain('Vase 200,00 20,00 180,00')
  expect(text).not.toContain('Pat')
  expect(headers.get('missing-glyphs')).toBe('U+5C71')
  expect(house.logLines.join()).toContain('pdf_glyphs_missing')
})

test("a statement's file is named after a consignor who has no code, and the log omits the name", async () => {
  const { headers } = await download(`${sale}/statements/${consignorId}/pdf`)
  expect(headers.get('content-disposition')).toContain('-Cleo-Gala.pdf')
  expect(house.logLines.join()).not.toContain('Cleo')
})

test('other bidders and sellers get no document, and sending needs a mail server', async () => {
  const token = await house.tokenFor('other', 'seller')
  const paths = [`/invoices/${invoice.id}/pdf`, `/invoices/${invoice.id}/receipt`, `${sale}/pick-up-list`]
  const statement = `${sale}/statements/${consignorId}`
  for (const path of [...paths, `${statement}/pdf`])
    expect((await house.ask(path, { token })).status).toBe(404)
  expect((await house.ask(`${statement}/pdf`, { token: buyer })).status).toBe(404)
  for (const path of [`/invoices/${invoice.id}/send`, `${statement}/send`]) {
    expect((await house.ask(path, { token, body: {} })).status).toBe(404)
    expect((await house.ask(path, { token: house.operatorToken, body: {} })).text).toContain(
      'MARTILLO_SMTP_URL',
    )
  }
})

test('dates are local, and amounts are exact in every currency', () => {
  const paper = (currency: string) => new Stationery({ timeZone: 'Pacific/Auckland' }, currency, 'en', 0)
  expect(paper('USD').formatDate(Date.parse('2026-12-26T11:59:00Z'))).toBe('27 Dec 2026')
  expect(['JPY', 'USD', 'KWD'].map((code) => paper(code).formatAmount(Number.MAX_SAFE_INTEGER))).toEqual([
    '9,007,199,254,740,991',
    '90,071,992,547,409.91',
    '9,007,199,254,740.991',
  ])
})

/** A new sale in which Pat has bought lot 1 for 100.00, with a premium of 20% that bears 20% tax. `before` runs before the invoice is issued. */
async function invoiceOneLot(before?: (path: string, purchaseId: string) => Promise<unknown>) {
  const charges = { premium: [{ from: 0, basisPoints: 2_000 }], taxBasisPoints: 2_000, taxOn: 'premium' }
  const path = `/sales/${(await post('/sales', { title: 'Week 2', charges })).id}`
  await post(`${path}/paddle`, {}, buyer)
  const terms = { lot: '1', title: 'Bronze', openingBid: 10_000, durationMs: 600_000 }
  const auctionId = (await post(`${path}/lots`, terms)).id
  await post('/bids', { auctionId, amount: 10_000 }, buyer)
  await post(`/auctions/${auctionId}/close`)
  const listed = await house.ask(`${path}/purchases`, { token: house.operatorToken })
  const purchaseId = (listed.body as PurchasesBody).purchases[0]?.id ?? ''
  await before?.(path, purchaseId)
  const { id } = (await post<InvoicesBody>(`${path}/invoices`)).invoices[0] as InvoiceBody
  return { path: `/invoices/${id}`, purchaseId }
}

test('an invoice and a receipt promise no refund of money that the next invoice will use', async () => {
  const { path, purchaseId } = await invoiceOneLot()
  await post(`${path}/payments`, { amount: 12_400, method: 'cash' })
  await post(`/purchases/${purchaseId}/correction`, { price: 9_000, reason: 'Misheard' })
  for (const kind of ['pdf', 'receipt'])
    expect((await download(`${path}/${kind}`)).text).toContain(
      'Carried over to your next invoice 111.60 Refund due to you 12.40 USD',
    )
})

test('an allowance on the premium is in the premium column of the invoice and of the credit note', async () => {
  const { path, purchaseId: lineId } = await invoiceOneLot((salePath, lineId) =>
    post(`${salePath}/invoice-lines`, {
      bidderId: invoice.bidderId,
      kind: 'discount',
      amount: 500,
      lineId,
      part: 'premium',
    }),
  )
  expect((await download(`${path}/pdf`)).text).toContain(
    '0.00 -5.00 20% -1.00 -6.00 Subtotal 100.00 15.00 3.00 118.00 Total before tax 115.00 Tax 20% on premium 3.00',
  )
  await post(`${path}/credit-notes`, { reason: 'Late', amount: 360, lineId, part: 'premium' })
  await post(`${path}/credit-notes`, { reason: 'Chipped', amount: 1_000, lineId, part: 'price' })
  const { creditNotes } = await post<InvoiceBody>(`${path}/credit-notes`, {
    reason: 'Returned',
    lines: [lineId],
  })
  expect((await download(`${path}/credit-notes/${creditNotes.at(-1)?.id}/pdf`)).text).toContain(
    'Less discounts and earlier credits -10.00 -8.00 -1.60 -19.60 Subtotal 90.00 12.00 2.40 104.40',
  )
})
