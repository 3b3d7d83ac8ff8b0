/** A third of a sale is won on an outside platform. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { HttpBodyOf } from '../../protocol/http/http-bodies.ts'
import type { InvoicesBody } from '../../protocol/office/billing/invoices.ts'
import type { ResultsImportedBody } from '../../protocol/office/platform-results.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { hasChromium, openChromium } from '../support/browser.ts'
import { findButton, waitForText } from '../support/journey.ts'
import { type MailServer, startMailServer } from '../support/mail-server.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { findingsOn, screens } from './views.ts'

const dataDir = temporaryFolder()
const ann = { name: 'Ann Lee', email: 'ann@example.org' }
let house: House
let mail: MailServer
const countMail = (name: string): number =>
  mail.messages.filter(({ to }) => to === `${name}@example.org`).length
let http: ReturnType<typeof houseHttp>

beforeAll(async () => {
  mail = await startMailServer()
  house = await startHouse({ dataDir, env: mail.env })
  http = houseHttp(house.url, house.operatorToken())
})
afterAll(async () => {
  await house?.stop()
  await mail?.close()
  removeFolder(dataDir)
})

const importResults = (id: string, body: HttpBodyOf<'importResults'>) =>
  apiOf(http).importResults({ id, body })

/** At 100.00 each, the platform's paddle 900 has lot 1, and Ann has lots 2 and 3. Lots 4 and 5 are unsold. */
async function holdSale() {
  const { id } = await apiOf(http).createSale({
    body: {
      title: 'Antiques',
      mode: 'live',
      charges: { premium: [{ from: 0, basisPoints: 2_000 }] },
    },
  })
  await apiOf(http).importPeople({
    body: {
      saleId: id,
      people: [
        { name: 'Platform', paddle: 900 },
        { ...ann, paddle: 7 },
      ],
    },
  })
  for (const lot of ['1', '2', '3', '4', '5'])
    await apiOf(http).createLot({ id, body: { lot, title: 'Chair', openingBid: 1_000, reserve: 5_000 } })
  for (const [lot, paddle] of Object.entries({ 1: 900, 2: 7, 3: 7 }))
    await http.send('POST', `/auctions/${lotIdOf(id, lot)}/paper-result`, { paddle, amount: 10_000 })
  const listPurchases = async () =>
    (await apiOf(http).listPurchases({ id })).purchases.map(
      ({ lot, name, premium }) => `${lot} ${name} ${premium}`,
    )
  return { id, listPurchases }
}

test('an import sells nothing twice, reports conflicts, and charges its premium only on its own lots', async () => {
  const { id, listPurchases } = await holdSale()
  const bob = { name: 'Bob Ray' }
  const rows = [
    { lot: '1', hammerPrice: 10_000, buyer: bob },
    { lot: '2', hammerPrice: 11_000, buyer: bob, overrides: 'an old version' },
    { lot: '4', hammerPrice: 20_000, buyer: ann },
    { lot: '5', hammerPrice: 4_000, buyer: { name: 'Cy Low' } },
    { lot: '6', hammerPrice: 4_000, buyer: bob },
  ]
  async function send(more = {}) {
    const body = { results: rows, premiumBasisPoints: 2_500, platformPaddle: 900, ...more }
    const { results } = await http.send<ResultsImportedBody>('POST', `/sales/${id}/results/import`, body)
    return results
      .map(({ conflict, outcome }) => (conflict ? `${outcome}:${conflict.kind}` : outcome))
      .join(' ')
  }
  expect(await send({ dryRun: true })).toBe('sold conflict:sold sold conflict:reserve refused')
  expect(await listPurchases()).toHaveLength(3)
  await Promise.all([send(), send()])
  expect(await send()).toBe('unchanged conflict:sold unchanged conflict:reserve refused')
  expect(await listPurchases()).toEqual([
    '1 Bob Ray 2500',
    '2 Ann Lee 2000',
    '3 Ann Lee 2000',
    '4 Ann Lee 5000',
  ])
  expect((await http.sale(id)).paddles).toBe(3)

  expect(await send({ premiumBasisPoints: 2_300 })).toBe(
    'repriced conflict:sold repriced conflict:reserve refused',
  )
  expect(await listPurchases()).toEqual([
    '1 Bob Ray 2300',
    '2 Ann Lee 2000',
    '3 Ann Lee 2000',
    '4 Ann Lee 4600',
  ])

  const last = (await apiOf(http).listPurchases({ id })).purchases.at(-1)
  await http.send('POST', `/purchases/${last?.id}/void`, { reason: 'She never paid' })
  expect(await send({ results: [rows[2]] })).toBe('conflict:cancelled')
})

test('another premium replaces the invoice, once for each buyer, and the payment moves to it', async () => {
  const { id } = await holdSale()
  const results = ['4', '5'].map((lot) => ({ lot, hammerPrice: 10_000, buyer: { name: 'Bob Ray' } }))
  const send = (premiumBasisPoints: number) =>
    http.send('POST', `/sales/${id}/results/import`, { results, premiumBasisPoints })
  const readInvoices = async () =>
    (await http.get<InvoicesBody>(`/sales/${id}/invoices`)).invoices.filter(({ name }) => name === 'Bob Ray')
  await send(2_000)
  await send(2_400)
  expect(await readInvoices()).toEqual([])
  await http.send('POST', `/sales/${id}/invoices`, {})
  const [old] = await readInvoices()
  await http.send('POST', `/invoices/${old?.id}/payments`, { amount: 24_800, method: 'cash' })
  await send(2_500)
  await send(2_500)
  expect(await readInvoices()).toMatchObject([
    { total: 24_800, credited: 24_800, balance: 0 },
    { total: 25_000, paid: 24_800, balance: 200 },
  ])
})

test('a buyer is never taken for a namesake, and a row that may be about another lot is a conflict', async () => {
  const { id } = await holdSale()
  await apiOf(http).importPeople({ body: { saleId: id, people: [{ name: 'John Miller' }] } })
  for (const lot of ['6', '7', '8'])
    await apiOf(http).createLot({ id, body: { lot, title: 'Chair', openingBid: 1_000 } })
  const john = { hammerPrice: 9_000, buyer: { name: 'John Miller' } }
  const body = {
    results: [
      { ...john, lot: '4', title: 'A CHAIR', buyerNumber: '1' },
      { ...john, lot: '5', buyerNumber: '2' },
      { ...john, lot: '6', buyer: { name: 'John Miller', email: 'far@example.org', phone: '353' } },
      { ...john, lot: '7', title: 'Diamond ring' },
      { ...john, lot: '8', quantity: 6 },
    ],
    unsold: [{ lot: '2' }],
  }
  const { results, unsold } = await importResults(id, body)
  expect(results).toMatchObject([
    ...Array(3).fill({ outcome: 'sold' }),
    { outcome: 'conflict', differs: ['title'], lotTitle: 'Chair' },
    { outcome: 'conflict', differs: ['quantity'] },
  ])
  expect(unsold).toMatchObject([{ soldHere: { paddle: 7, price: 10_000 } }])
  const again = await importResults(id, body)
  expect(again.results.slice(0, 3)).toMatchObject(Array(3).fill({ outcome: 'unchanged' }))
  expect((await http.sale(id)).paddles).toBe(6)
})

test('held mail goes out once, after its confirmation, and only about the final result', async () => {
  const { id } = await holdSale()
  const row = (lot: string, name: string) => ({
    lot,
    hammerPrice: 10_000,
    buyer: { name, email: `${name}@example.org` },
  })
  const first = { results: [row('1', 'eve'), row('4', 'eve'), row('5', 'wrong')], platformPaddle: 900 }
  const held = await importResults(id, { ...first, holdsMail: true, premiumBasisPoints: 2_500 })
  expect(held.results).toMatchObject(Array(3).fill({ outcome: 'sold', isMailHeld: true }))
  const wrong = (await apiOf(http).listPurchases({ id })).purchases.find(({ lot }) => lot === '5')
  await http.send('POST', `/purchases/${wrong?.id}/void`, { reason: 'A mistake' })
  /** Mail is sent in order, so this one arrives after any that the import has caused. */
  async function drainMail(lot: string): Promise<number[]> {
    await apiOf(http).createLot({ id, body: { lot, title: 'Chair', openingBid: 1_000 } })
    await importResults(id, { results: [row(lot, `last${lot}`)] })
    await expect.poll(() => countMail(`last${lot}`), { timeout: 30_000 }).toBe(1)
    return [countMail('eve'), countMail('wrong')]
  }
  expect(await drainMail('8')).toEqual([0, 0])
  await importResults(id, first)
  await importResults(id, first)
  await expect.poll(() => countMail('eve'), { timeout: 30_000 }).toBe(2)
  expect(await drainMail('9')).toEqual([2, 0])
})

test.runIf(hasChromium())(
  'the office exports the catalogue, and imports results with a conflict',
  async ({ onTestFinished }) => {
    const { id, listPurchases } = await holdSale()
    const browser = await openChromium()
    onTestFinished(() => browser.close())
    const page = await browser.newPage({ viewport: screens.desktop, reducedMotion: 'reduce' })
    await page.goto(`${house.url}/#/sign-in/${house.operatorToken()}`)
    await page.locator('a[href="#/office"]').waitFor({ state: 'attached' })
    await page.goto(`${house.url}/#/manage/${id}/catalogue`)
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      findButton(page, 'Export for LiveAuctioneers').click(),
    ])
    expect(download.suggestedFilename()).toBe('Antiques LiveAuctioneers.csv')
    await waitForText(page, 'a high estimate for these lots: 1, 2, 3, 4, 5')

    await page.goto(`${house.url}/#/manage/${id}/results`)
    await findButton(page, 'Import a platform’s results').click()
    const buffer = Buffer.from(
      [
        'Lot,Title,Realised,Buyer,Email,Status',
        '1,Chair,100,Dee Fox,dee@example.org,Sold',
        '2,Chair,110,Dee Fox,dee@example.org,Approved',
        '3,Chair,,,,',
        '4,Diamond ring,900,Dee Fox,dee@example.org,Sold',
        '5,Chair,80,on site,,Sold',
      ].join('\n'),
    )
    await page.getByLabel('Results file').setInputFiles({ name: 'results.csv', mimeType: 'text/csv', buffer })
    await page.getByLabel('Import “Realised” as').selectOption({ label: 'Hammer price' })
    await page.getByLabel('Meaning of “Approved”').selectOption({ label: 'Sold' })
    await page.getByLabel('Meaning of “on site”').selectOption('nobody')
    await keepScreenshot(page, 'platforms/words')
    await page.getByLabel('Premium for these lots').fill('25')
    await page.getByLabel('The platform’s paddle').fill('900')
    await findButton(page, 'Compare with the sale').click()
    await waitForText(page, 'Sold here to paddle 7')
    await waitForText(page, 'Lot 3 is unsold in the file')
    await page.getByLabel('Use the file for lot 2').check()
    await findButton(page, 'Import results').scrollIntoViewIfNeeded()
    await keepScreenshot(page, 'platforms/conflict')
    expect(await findingsOn(page)).toEqual([])
    await findButton(page, 'Import results').click()
    await waitForText(page, 'Imported: 2.')
    expect(await listPurchases()).toEqual(['1 Dee Fox 2500', '2 Dee Fox 2750', '3 Ann Lee 2000'])
    await findButton(page, 'Tell the buyers that they won').scrollIntoViewIfNeeded()
    await keepScreenshot(page, 'platforms/imported')
    expect(countMail('dee')).toBe(0)
    await findButton(page, 'Tell the buyers that they won').click()
    await expect.poll(() => countMail('dee'), { timeout: 30_000 }).toBe(2)
  },
)
