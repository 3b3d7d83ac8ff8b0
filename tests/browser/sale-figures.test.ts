/** A volunteer on a phone reads a sale's figures, ends a single item and moves a withdrawn lot. A visitor sees prices. */
import type { Locator } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { findButton, findLink, findPanel, findRow, waitForText } from '../support/journey.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { findingsOn, tokenFor } from './views.ts'

const here = hasChromium()
const phone = { width: 390, height: 844 }
const dataDir = temporaryFolder()
const errors: string[] = []
let house: House
let browser: Browser
let http: ReturnType<typeof houseHttp>
let page: Page
let id: SaleId

async function openPhone(): Promise<Page> {
  const opened = await browser.newPage({ viewport: phone, reducedMotion: 'reduce' })
  opened.setDefaultTimeout(60_000)
  opened.on('pageerror', (error) => errors.push(String(error)))
  return opened
}

async function addSale(title: string, days: number, lots: readonly string[]): Promise<SaleId> {
  const sale = await apiOf(http).createSale({ body: { title, closesAt: Date.now() + days * 86_400_000 } })
  for (const [at, name] of lots.entries())
    await apiOf(http).createLot({
      id: sale.id,
      body: { lot: String(at + 1), title: name, openingBid: 10_000 },
    })
  return sale.id
}

async function bid(name: string, lot: string): Promise<void> {
  const guest = houseHttp(house.url, await tokenFor(house, name, 'bidder'))
  await guest.enterSale(id)
  await guest.placeBid({ auctionId: lotIdOf(id, lot), amount: 77_700 })
}

async function expectOnFirstScreen(shown: Locator): Promise<void> {
  await shown.waitFor()
  const box = await shown.boundingBox()
  expect(await shown.page().evaluate('scrollY')).toBe(0)
  expect(box?.y).toBeGreaterThan(0)
  expect((box?.y ?? 0) + (box?.height ?? 0)).toBeLessThan(phone.height)
}

async function inspect(name: string, shown = page): Promise<void> {
  await keepScreenshot(shown, `sale-figures/${name}`)
  expect(await findingsOn(shown)).toEqual([])
}

beforeAll(async () => {
  if (!here) return
  house = await startHouse({ dataDir })
  http = houseHttp(house.url, house.operatorToken())
  id = await addSale('Spring gala', 1, ['Clock', 'Vase', 'Rug', 'Hamper'])
  await addSale('Next week', 7, ['Chair'])
  await addSale('Next month', 30, ['Table'])
  await bid('ann', '1')

  browser = await openChromium()
  page = await openPhone()
  await page.goto(`${house.url}/#/sign-in/${house.operatorToken()}`)
  await page.locator('a[href="#/office"]').first().waitFor({ state: 'attached' })
})
afterEach(() => expect(errors.splice(0)).toEqual([]))
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  removeFolder(dataDir)
})

test.runIf(here)('the host learns how much is raised, and which lots need a mention', async () => {
  await page.goto(`${house.url}/#/office`)
  const row = findRow(findPanel(page, 'Sales'), 'Spring gala')
  await waitForText(row, 'Running')
  await waitForText(row, '$100')
  await bid('bob', '2')
  await waitForText(row, '$200')
  await inspect('sales')

  await findLink(row, 'Spring gala').click()
  const figures = findPanel(page, 'Figures')
  await expectOnFirstScreen(findLink(figures, /^Total raised \$200/))
  await findLink(figures, /^Guests who have bid 2/).waitFor()

  await apiOf(http).donate({ id, body: { amount: 5_000, paddle: 1 } })
  await bid('cy', '3')
  await findLink(figures, /^Total raised \$350/).waitFor()
  await findLink(figures, /^Guests who have bid 3/).waitFor()
  await findLink(figures, /^Still to collect \$50/).waitFor()
  await page.reload()
  await figures
    .getByRole('img', { name: /the total has risen to \$350/ })
    .locator('canvas')
    .waitFor()
  expect(await figures.textContent()).not.toContain('777')
  await inspect('overview')

  await findLink(figures, /^Lots without a bid 1/).click()
  await findRow(page, 'Hamper').waitFor()
  await expect.poll(() => findRow(page, 'Clock').count()).toBe(0)
})

test.runIf(here)('a single item is listed, found by the search, and ended', async () => {
  const lamp = await http.createAuction({
    title: 'A <b>brass</b> lamp',
    openingBid: 1_500,
    durationMs: 3_600_000,
  })
  await page.goto(`${house.url}/#/office`)
  const row = findRow(findPanel(page, 'Single items'), 'A <b>brass</b> lamp')
  await waitForText(row, '$15')
  await inspect('single-items')
  await row.click()
  await findButton(page, 'Close bidding now').click()
  await findButton(page.getByRole('alertdialog').or(page.getByRole('dialog')), 'Close bidding now').click()
  await expect.poll(async () => (await http.auction(lamp.id)).status).toBe('passed')

  await page.goto(`${house.url}/#/office`)
  await findButton(page, 'Open the search').click()
  await page.getByLabel('Find anything').fill('brass')
  await findLink(page.getByRole('search'), /brass.*Single item/).click()
  await expect.poll(() => page.url()).toContain(`#/auction/${lamp.id}`)
})

test.runIf(here)('a withdrawn lot moves to another sale', async () => {
  await http.manage(lotIdOf(id, '4'), 'cancel')
  await page.goto(`${house.url}/#/auction/${lotIdOf(id, '4')}`)
  await findLink(page, 'Move to another sale').click()
  await findButton(findPanel(page, 'Withdrawn lots'), 'More actions for lot 4').click()
  await inspect('withdrawn')
  await findButton(page, 'Move lot 4').click()
  await page.getByLabel('Move to', { exact: true }).selectOption({ label: 'Next week' })
  await findButton(page, 'Move the lots').click()

  await waitForText(findRow(findPanel(page, 'Moved and returned lots'), 'Hamper'), 'Next week')
  expect(await findPanel(page, 'Withdrawn lots').count()).toBe(0)
})

test.runIf(here)("the home page shows live prices on a phone's first screen", async () => {
  const visitor = await openPhone()
  await visitor.goto(house.url)
  await visitor.locator('.home-row .lot-card').first().waitFor()
  const prices = visitor.locator('.lot-card-price')
  await expectOnFirstScreen(prices.nth(0))
  await expectOnFirstScreen(prices.nth(1))
  expect(await prices.nth(0).textContent()).toBe('$100')
  await inspect('home', visitor)
})

test.runIf(here)('visitors read that a sale has ended early, and see no bid on a withdrawn lot', async () => {
  id = await addSale('Cut short', 9, ['A kite', 'A drum'])
  await bid('kim', '1')
  await http.manage(lotIdOf(id, '1'), 'cancel')
  await http.send('POST', `/sales/${id}/close`, {})

  const visitor = await openPhone()
  await visitor.goto(`${house.url}/#/sales`)
  await waitForText(visitor.locator('.sale-card', { hasText: 'Cut short' }), 'Sale ended')
  await visitor.goto(`${house.url}/#/auction/${lotIdOf(id, '1')}`)
  await waitForText(visitor, 'Opening bid')
  expect(await visitor.locator('main').textContent()).not.toContain('Current bid')
})
