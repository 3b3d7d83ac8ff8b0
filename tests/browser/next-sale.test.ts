/** Staff rehearse a sale, sell a second one, and start the next sale from this one, in Chromium. */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { findButton, findLink, findPanel, submitDialog, waitForText } from '../support/journey.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { findingsOn, screens, tokenFor } from './views.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
const errors: string[] = []
let house: House
let browser: Browser
let http: ReturnType<typeof houseHttp>
let page: Page
let id: SaleId

async function signIn(token: string, screen: 'desktop' | 'phone'): Promise<Page> {
  const opened = await browser.newPage({ viewport: screens[screen], reducedMotion: 'reduce' })
  opened.on('pageerror', (error) => errors.push(String(error)))
  await opened.goto(`${house.url}/#/sign-in/${token}`)
  await opened.locator('a[href="#/office"], a[href="#/bids"]').first().waitFor({ state: 'attached' })
  return opened
}

async function sellFirstLot(saleId: SaleId): Promise<void> {
  for (const [name, amount] of [
    ['cy', 11_000],
    ['bob', 15_000],
    ['ann', 20_000],
  ] as const) {
    const guest = houseHttp(house.url, await tokenFor(house, name, 'bidder'))
    await guest.enterSale(saleId)
    await guest.placeBid({ auctionId: lotIdOf(saleId, '1'), amount })
  }
  await http.manage(lotIdOf(saleId, '1'), 'close')
}

async function inspect(name: string, shown = page): Promise<void> {
  await keepScreenshot(shown, `next-sale/${name}`)
  expect(await findingsOn(shown)).toEqual([])
}

const readShownId = () => page.url().split('/').at(-1) as SaleId

beforeAll(async () => {
  if (!here) return
  house = await startHouse({ dataDir, env: { MARTILLO_GROUP_COUNT: '3' } })
  http = houseHttp(house.url, house.operatorToken())
  browser = await openChromium()
  const charges = { premium: [{ from: 0, basisPoints: 2_200 }] }
  id = (
    await apiOf(http).createSale({
      body: {
        title: 'Spring',
        mode: 'silent',
        closesAt: Date.now() + 9_000_000,
        conditions: 'Pay on the day',
        description: 'Viewing on 3 April',
        collection: 'Hill Farm, 4 April',
        charges,
      },
    })
  ).id
  for (const lot of ['1', '2', '3', '4'])
    await apiOf(http).createLot({ id, body: { lot, title: `Holiday ${lot}`, openingBid: 10_000 } })
  page = await signIn(house.operatorToken(), 'desktop')
})
afterEach(() => expect(errors.splice(0)).toEqual([]))
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  removeFolder(dataDir)
})

const openMore = () => page.getByText('copy, rehearse and more').click()

test.runIf(here)('a rehearsal is marked, and nothing of it shows beside the real sale', async () => {
  await page.goto(`${house.url}/#/manage/${id}`)
  await openMore()
  await findButton(page, 'Rehearse').click()
  await submitDialog(page, {}, 'Create the practice sale')
  await findButton(page, 'Publish').click()
  await submitDialog(page, {}, 'Publish now')
  await sellFirstLot(readShownId())
  const phone = await signIn(await tokenFor(house, 'ann', 'bidder'), 'phone')
  for (const hash of [`sale/${readShownId()}`, 'bids']) {
    await phone.goto(`${house.url}/#/${hash}`)
    await waitForText(phone, 'Holiday 1')
    await waitForText(phone, 'its lots are not really sold')
  }
  await inspect('practice', phone)
  await phone.goto(`${house.url}/#/sale/${id}`)
  await waitForText(phone, 'Holiday 4')
  await sellFirstLot(id)
  await phone.goto(`${house.url}/#/bids`)
  await waitForText(phone, 'Holiday 1')
  await waitForText(phone, 'Your bill')
  expect(await phone.locator('main').innerHTML()).not.toMatch(/practice/i)
  await openMore()
  await findButton(page, 'Delete this practice sale').click()
  await findButton(page, 'Delete').click()
  await waitForText(findPanel(page, 'Sales'), 'Spring')
  await expect.poll(() => findPanel(page, 'Sales').textContent()).not.toContain('Practice')
})

test.runIf(here)('the desk sells a second one, and the ranking offers another', async () => {
  await http.send('POST', `/sales/${id}/close`, {})
  await page.goto(`${house.url}/#/desk/${id}`)
  await page.getByRole('button', { name: /Holiday 1/ }).click()
  await findButton(page, 'Sell a second one of lot 1').click()
  await submitDialog(page, {}, 'Record the sale')
  await waitForText(page, 'Sold a second one to bob for $150.00')
  await page.goto(`${house.url}/#/manage/${id}/results`)
  await findButton(page, 'Sell a second one').click()
  await waitForText(page.getByRole('dialog'), '$110.00')
  await inspect('ranking')
  await findButton(page, 'Sell or offer lot 1').click()
  await submitDialog(page, {}, 'Send offer')
  await waitForText(findPanel(page, 'Offers'), 'Waiting for an answer')
})

test.runIf(here)('unsold lots go home or into the next sale, and the old sale is hidden', async () => {
  await findButton(page, 'More actions for lot 4').click()
  await findButton(page, 'Return to owner lot 4').click()
  await waitForText(findPanel(page, 'Moved and returned lots'), 'Its owner')
  await findPanel(page, 'Moved and returned lots').scrollIntoViewIfNeeded()
  await inspect('unsold')
  await findLink(page, 'Overview').click()
  await openMore()
  await findButton(page, 'Copy this sale').click()
  await page.getByLabel('Lots to take along').selectOption('unsold')
  await page.getByLabel('Keep approved bidders').check()
  await inspect('copy')
  await submitDialog(page, { Title: 'Summer', 'Lower estimates by': '20' }, 'Create the copy')
  const next = readShownId()
  expect(await http.sale(next)).not.toHaveProperty('collection')
  await findButton(page, 'Publish').click()
  await waitForText(page.getByRole('dialog'), 'Viewing on 3 April')
  await keepScreenshot(page, 'next-sale/publish')
  await page.goto(`${house.url}/#/manage/${id}/results`)
  await findButton(page, 'Bring back lot 4').click()
  await findButton(page, 'More actions for lot 4').click()
  await findButton(page, 'Move lot 4').click()
  await page.getByLabel('Move to', { exact: true }).selectOption(next)
  await submitDialog(page, {}, 'Move the lots')
  expect((await http.lots(next)).lots.map(({ openingBid }) => openingBid)).toEqual([8_000, 8_000, 10_000])
  expect((await http.sale(next)).paddles).toBe(3)
  await findLink(page, 'Overview').click()
  await openMore()
  await findButton(page, 'Hide this sale').click()
  await findButton(page, 'List this sale again').waitFor()

  await page.goto(`${house.url}/#/office/new-sale`)
  await expect
    .poll(() => page.locator('[name=conditions]').inputValue(), { timeout: 10_000 })
    .toBe('Pay on the day')
  await expect.poll(() => page.locator('[name=premium]').inputValue()).toBe('22')
  await page.getByLabel('Silent auction').check()
  await waitForText(page, 'Buyer’s premium (%): 22')
  await page.getByLabel('Take the rates from').selectOption('')
  await page.getByText('This sale has these charges.').waitFor({ state: 'detached' })
  await expect.poll(() => page.locator('[name=premium]').inputValue()).toBe('0')
})
