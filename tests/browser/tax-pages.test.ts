/** Staff sell a margin-scheme chair, a zero-rated book and a painting with a royalty in Chromium, and read the quarter's tax. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { findButton, findPanel, submitDialog, waitForText } from '../support/journey.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { findingsOn, screens, tokenFor } from './views.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
let house: House
let browser: Browser
let http: ReturnType<typeof houseHttp>
let page: Page
let id: SaleId

async function signIn(token: string): Promise<Page> {
  const tab = await browser.newPage({ locale: 'en-US', viewport: screens.desktop, reducedMotion: 'reduce' })
  tab.setDefaultTimeout(45_000)
  await tab.goto(`${house.url}/#/sign-in/${token}`)
  await tab.waitForURL((url) => !url.hash.includes('sign-in'))
  return tab
}

beforeAll(async () => {
  if (!here) return
  house = await startHouse({ dataDir })
  http = houseHttp(house.url, house.operatorToken())
  browser = await openChromium()
  page = await signIn(house.operatorToken())
  await apiOf(http).addConsignor({
    body: { name: 'Cleo', commission: { bands: [{ from: 0, basisPoints: 1_500 }] } },
  })
  id = (
    await apiOf(http).createSale({
      body: {
        title: 'Weekly',
        currency: 'GBP',
        charges: { premium: [{ from: 0, basisPoints: 2_000 }] },
      },
    })
  ).id
})
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  removeFolder(dataDir)
})

async function expectAccessible(name: string): Promise<void> {
  await keepScreenshot(page, `tax/page-${name}`)
  expect(await findingsOn(page)).toEqual([])
}

async function addClass(
  name: string,
  scheme: string,
  ticks: string[],
  fields: Record<string, string>,
): Promise<void> {
  await findButton(page, 'Add a charge class').click()
  const group = page.getByRole('group', { name: /^Class \d/ }).last()
  await group.getByLabel('Name of the class').fill(name)
  await group.getByLabel('Tax scheme').selectOption(scheme)
  for (const label of ticks) await group.getByLabel(label).check()
  for (const [label, text] of Object.entries(fields)) await group.getByLabel(label).fill(text)
}

async function download(label: string): Promise<string> {
  const [file] = await Promise.all([page.waitForEvent('download'), findButton(page, label).click()])
  return file.suggestedFilename()
}

test.runIf(here)('one invoice has three classes, and the bidder saw the royalty first', async () => {
  await page.goto(`${house.url}/#/manage/${id}`)
  await findButton(page, 'Edit details').click()
  const services = { 'Tax on premium': '20', 'Tax on commission': '20' }
  await addClass('Margin', 'second_hand', ['Raise premium'], { 'Tax in the margin': '20' })
  await addClass('Book', '', [], services)
  await addClass('Art', '', ['Add a levy,'], {
    ...services,
    'Name of the levy': 'Royalty',
    'Levy (%)': '4',
    'Only from': '1000',
  })
  await expectAccessible('classes')
  await submitDialog(page, { 'Tax charged to consignors': '20' }, 'Save')

  const terms = {
    openingBid: 100_000,
    durationMs: 600_000,
    chargeClass: 'Margin',
    private: { consignor: 'Cleo' },
  }
  for (const [at, title] of ['Chair', 'Atlas', 'Painting'].entries())
    await apiOf(http).createLot({ id, body: { ...terms, lot: String(at + 1), title } })
  await page.goto(`${house.url}/#/edit/${lotIdOf(id, '3')}`)
  await page.getByLabel('Charge class').selectOption('Art')
  await findButton(page, 'Save').click()
  await page.waitForURL(/auction/)

  const token = await tokenFor(house, 'ann', 'bidder')
  await apiOf(http).admitBidder({ id, body: { bidderId: 'ann', status: 'approved' } as never })
  const bidder = await signIn(token)
  await bidder.goto(`${house.url}/#/auction/${lotIdOf(id, '3')}`)
  await waitForText(bidder, 'You would pay at most £1,280')
  for (const lot of ['1', '2', '3']) {
    await houseHttp(house.url, token).placeBid({ auctionId: lotIdOf(id, lot), amount: 100_000 })
    await http.manage(lotIdOf(id, lot), 'close')
  }
  await page.goto(`${house.url}/#/manage/${id}/results`)
  await findButton(page, 'Change lot 2').click()
  await page.getByLabel('Charge class').selectOption('Book')
  await submitDialog(page, { Reason: 'It is a book' }, 'Save correction')

  const [invoice] = (await apiOf(http).issueInvoices({ id })).invoices
  await bidder.goto(`${house.url}/#/invoice/${invoice?.id}`)
  for (const text of ['£240.00 premium · Margin scheme: second-hand goods', '£40.00 Royalty', '£3,760.00'])
    await waitForText(bidder, text)
})

test.runIf(here)('the quarter’s tax includes margins, commission and expenses', async () => {
  await page.goto(`${house.url}/#/manage/${id}/settlement`)
  await findButton(page, 'Statement Cleo').click()
  await page.getByLabel('Expense for').fill('Transport')
  await page.getByLabel('Expense amount').fill('100')
  await page.getByLabel('Tax to add').fill('5')
  await findButton(page, 'Add expense').click()
  await waitForText(page.getByRole('dialog'), '£65.00')
  expect(await download('Consignment receipt')).toMatch(/^consignment-receipt.*pdf$/i)
  await page.keyboard.press('Escape')

  await page.goto(`${house.url}/#/office/exports`)
  await findButton(page, 'Show the tax').click()
  // 70 in the margin, 80 on premium, 60 on commission and 5 on the expense.
  await waitForText(findPanel(page, 'Tax report'), '£215.00')
  expect(await download('Tax report as Excel')).toMatch(/^tax-.*xlsx$/)
  await expectAccessible('report')
  await page.getByLabel('Tax period').selectOption('Last quarter')
  await findButton(page, 'Show the tax').click()
  await waitForText(page, 'Nothing was charged in this period.')
  await page.goto(`${house.url}/#/manage/${id}/print`)
  expect(await download('Lot labels')).toMatch(/^lot-labels.*pdf$/i)
})
