/** The office's frame and catalogue on a phone: what the first screen shows, and what one hand can do there. */
import type { Locator } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { SaleId, SubjectId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import {
  findButton,
  findLink,
  findRow,
  openMore,
  openOfficeTab,
  openSaleTab,
  waitForText,
} from '../support/journey.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepSignedInPages } from '../support/signed-in-pages.ts'
import { addLots, findingsOn, sampleLot, screens, tokenFor } from './views.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
const saleTitle = 'The Twenty-Fifth Anniversary Midwinter Gala of the Friends of the Library'
let house: House
let browser: Browser
let http: ReturnType<typeof houseHttp>

const openPage = keepSignedInPages(() => ({ browser, url: house.url }))

beforeAll(async () => {
  if (!here) return
  house = await startHouse({ dataDir })
  http = houseHttp(house.url, house.operatorToken())
  browser = await openChromium()
})
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  removeFolder(dataDir)
})

/** Opens a page of a new sale with twelve lots. */
async function openSale(section: string, locale = 'en-US'): Promise<{ id: SaleId; page: Page }> {
  const { id } = await apiOf(http).createSale({ body: { title: saleTitle } })
  await addLots(http, id, 12)

  const phone = { viewport: screens.phone, isMobile: true, hasTouch: true, locale }
  const page = await openPage(house.operatorToken(), `manage/${id}/${section}`, phone)
  await page.getByRole('heading', { name: saleTitle }).waitFor()
  return { id, page }
}

async function placeBid(id: SaleId, lot: string): Promise<void> {
  const bidder = houseHttp(house.url, await tokenFor(house, 'ann', 'bidder'))
  await apiOf(http).admitBidder({ id, body: { bidderId: 'ann' as SubjectId, status: 'approved' } })
  await bidder.placeBid({ auctionId: lotIdOf(id, lot), amount: 10_000 })
}

async function isOnScreen(element: Locator): Promise<boolean> {
  const box = await element.boundingBox()
  const { height, width } = screens.phone
  return (
    box !== null && box.x >= 0 && box.y >= 0 && box.x + box.width <= width && box.y + box.height <= height
  )
}

const listLotRows = (page: Page): Locator => page.locator('.list-panel tbody tr')

test.runIf(here).each(['en-US', 'es-PE'])(
  'the first screen of the catalogue has one row of navigation, one search box, one main action and five lots (%s)',
  async (locale) => {
    const { page } = await openSale('catalogue', locale)
    await expect.poll(() => listLotRows(page).count()).toBe(12)

    const navigation = await page.locator(':is(.masthead, .office-bar, nav) :is(a, button):visible').all()
    const tops = await Promise.all(navigation.map(async (control) => (await control.boundingBox())?.y))
    expect(tops).toHaveLength(3)
    expect(new Set(tops).size).toBe(1)

    expect(await page.getByRole('searchbox').count()).toBe(1)
    expect(await page.locator('.button-primary:visible').count()).toBe(1)
    for (const row of (await listLotRows(page).all()).slice(0, 5)) {
      expect(await isOnScreen(row)).toBe(true)
      expect((await row.boundingBox())?.height).toBeLessThan(70)
    }
    expect(await findingsOn(page)).toEqual([])
  },
)

test.runIf(here)('a volunteer corrects the title of a lot with bids, without scrolling', async () => {
  const { id, page } = await openSale('catalogue')
  await placeBid(id, '3')

  await findRow(page, 'A celadon vase').first().getByText('$100.00').tap()
  const dialog = page.getByRole('dialog', { name: 'Edit lot 3' })
  const title = dialog.getByLabel('Title')
  const reason = dialog.getByLabel('Reason for the change')
  const save = findButton(dialog, 'Save')
  await save.waitFor()
  for (const control of [title, reason, save]) expect(await isOnScreen(control)).toBe(true)

  await title.fill('A celadon bowl')
  await reason.fill('It is a bowl')
  await save.tap()
  await dialog.waitFor({ state: 'detached' })
  await findRow(page, 'A celadon bowl').waitFor()
  expect((await http.auction(lotIdOf(id, '3'))).title).toBe('A celadon bowl')

  await page.goto(`${house.url}/#/edit/${lotIdOf(id, '3')}`)
  await page.getByRole('heading', { name: 'Edit lot 3', level: 1 }).waitFor()
  await expect.poll(() => isOnScreen(findButton(page, 'Save'))).toBe(true)
  await findLink(page, 'Back').tap()
  await page.waitForURL(/\/catalogue$/)
})

test.runIf(here)('the bar leads to every page, to the search and back', async () => {
  const { page } = await openSale('catalogue')
  await findButton(page, 'Menu: Catalogue').tap()
  await findLink(page.getByRole('dialog'), 'Checkout').waitFor()
  expect(await findingsOn(page)).toEqual([])
  await findLink(page.getByRole('dialog'), 'Catalogue').tap()
  await page.getByRole('dialog').waitFor({ state: 'detached' })

  await openSaleTab(page, 'History')
  await findButton(page, 'Menu: History').waitFor()
  await openOfficeTab(page, 'Organisation')
  await page.getByLabel('Organisation name').waitFor()
  expect(await isOnScreen(findButton(page, 'Save'))).toBe(true)

  await findButton(page, 'Open the search').tap()
  await page.keyboard.type('library globe')
  await page
    .getByRole('search')
    .getByRole('link', { name: /A library globe/ })
    .first()
    .waitFor()
  await findButton(page, 'Close the search').tap()
  await expect.poll(() => page.getByRole('searchbox').count()).toBe(0)
})

test.runIf(here)('a menu holds the rare actions, and gives the focus back', async () => {
  const { id, page } = await openSale('catalogue')
  const readFocus = () => page.evaluate("document.activeElement.getAttribute('aria-label')")

  await openMore(page)
  await findButton(page, 'Edit details').waitFor()
  await page.keyboard.press('ArrowDown')
  expect(await page.evaluate('document.activeElement.textContent')).toBe('Public page')
  await page.keyboard.press('Escape')
  await findButton(page, 'Edit details').waitFor({ state: 'hidden' })
  expect(await readFocus()).toBe('More actions')

  // The dialog is rendered inside the menu, which closes as the dialog opens.
  await openMore(page)
  await findButton(page, 'Edit details').tap()
  await expect.poll(() => isOnScreen(findButton(page.getByRole('dialog'), 'Save'))).toBe(true)
  await findButton(page.getByRole('dialog'), 'Close').tap()
  await expect.poll(readFocus).toBe('More actions')

  await openMore(page, 'Lot 2')
  await findButton(page, 'Withdraw 2').tap()
  await findButton(page, 'Withdraw').tap()
  await waitForText(findRow(page, sampleLot(2).title).first(), 'Withdrawn')
  expect((await http.auction(lotIdOf(id, '2'))).status).toBe('cancelled')
  expect(await page.getByRole('dialog').count()).toBe(0)
})

test.runIf(here)('a toast does not cover an open menu', async () => {
  const { page } = await openSale('catalogue')
  await openMore(page, 'Lot 2')
  await findButton(page, 'Withdraw 2').waitFor()

  // A real toast may be gone before a busy machine measures it.
  await page.evaluate(
    `document.getElementById('toasts').insertAdjacentHTML('beforeend', '<p class="toast">Saved.</p>')`,
  )
  const gap = await page.evaluate<number>(
    `document.querySelector('.menu.is-open .menu-sheet').getBoundingClientRect().top -
      document.getElementById('toasts').getBoundingClientRect().bottom`,
  )
  expect(gap).toBeGreaterThanOrEqual(0)
})

test.runIf(here)(
  'the lots without a bid and the history stay current, and have no empty column',
  async () => {
    const { id, page } = await openSale('catalogue?show=unbid')
    await expect.poll(() => listLotRows(page).count()).toBe(12)
    await placeBid(id, '1')
    await expect.poll(() => listLotRows(page).count()).toBe(11)
    expect(await page.locator('.list-panel th').allTextContents()).not.toContain('Section')

    await openSaleTab(page, 'History')
    await page.getByRole('row').first().waitFor()
    await http.manage(lotIdOf(id, '5'), 'cancel', { reason: 'It was broken in the van' })
    await findRow(page, 'Withdrew a lot').tap()
    await waitForText(page.getByRole('dialog'), 'It was broken in the van')
  },
)
