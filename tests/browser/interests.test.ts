/** Interests in Chromium: the form with its tags and previews, the matches, and what the publish dialog says of them. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { HouseHttp } from '../../clients/core/index.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { findButton, findPanel, openFold, waitForText } from '../support/journey.ts'
import { type MailServer, startMailServer } from '../support/mail-server.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { keepSignedInPages } from '../support/signed-in-pages.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
const phone = { viewport: { width: 360, height: 740 }, hasTouch: true, locale: 'en-US' }
const laptop = { viewport: { width: 1280, height: 800 }, locale: 'en-US' }
const promise = 'People who asked for alerts will be told'
let browser: Browser
let mail: MailServer
let house: House
let operator: HouseHttp
let saleId: SaleId

const catalogue = [
  { title: 'Rolex Submariner', tags: ['watches'], picture: 'clock-1' },
  { title: 'Quartz carriage clock', tags: ['clocks'], picture: 'clock-2' },
  { title: 'Château Margaux 1990', tags: ['Wine & Spirits'], picture: 'dinner', multiplier: 6 },
]

async function createSale(http: HouseHttp, terms: object, lots = catalogue): Promise<SaleId> {
  const sale = { title: 'The Weller estate', closesAt: Date.now() + 86_400_000, ...terms }
  const { id } = await http.send<{ id: SaleId }>('POST', '/sales', sale)
  for (const [at, { picture, ...lot }] of lots.entries()) {
    const item = { images: [{ url: `/pictures/demo/${picture}.svg` }] }
    await http.send('POST', `/sales/${id}/lots`, { ...lot, item, lot: `${at + 1}`, openingBid: 10_000 })
  }
  return id
}

beforeAll(async () => {
  if (!here) return
  browser = await openChromium()
  mail = await startMailServer()
  house = await startHouse({ dataDir, env: mail.env })
  operator = houseHttp(house.url, house.operatorToken())
  saleId = await createSale(operator, {})
  await createSale(operator, { draft: true }, [{ title: 'Rolex Daytona', tags: ['secret'], picture: 'cake' }])
})
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  await mail?.close()
  removeFolder(dataDir)
})
const open = keepSignedInPages(() => ({ browser, url: house.url }))

const findTags = (page: Page) => page.getByRole('list', { name: 'Tags of current lots' })
const findPreviews = (page: Page) => page.getByRole('list', { name: 'Current matches' })
const findField = (page: Page) => page.getByRole('textbox', { name: 'Interests' })

test.runIf(here)('a visitor picks interests from the tags of public lots, and registers', async () => {
  const page = await browser.newPage(phone)
  await page.goto(`${house.url}/#/account`)
  await openFold(page)
  await expect
    .poll(() => findTags(page).getByRole('button').allTextContents())
    .toEqual(['clocks', 'watches', 'wine & spirits'])

  for (const tag of ['clocks', 'watches', 'wine & spirits', 'clocks']) await findButton(page, tag).tap()
  expect(await findField(page).inputValue()).toBe('watches, wine & spirits')
  expect(await findTags(page).getByRole('button', { pressed: true }).count()).toBe(2)
  await waitForText(findPreviews(page), 'Château Margaux 1990')
  await keepScreenshot(page, 'interests-registration-phone', { fullPage: true })

  await page.getByLabel('Name').first().fill('Ada')
  await page.getByLabel('E-mail').first().fill('ada@example.invalid')
  const registered = page.waitForResponse((response) => response.url().endsWith('/buyers'))
  await findButton(page, 'Register').last().tap()
  const { id } = await (await registered).json()
  expect(await operator.buyer(id)).toMatchObject({
    interests: ['watches', 'wine & spirits'],
    interestNotices: true,
  })
  await page.close()
})

test.runIf(here)('the form shows what each interest matches now, before it is saved', async () => {
  const { id, token } = await operator.registerBuyer({ name: 'Ben' })
  const page = await open(token, 'account', laptop)
  await findField(page).fill('art, clocks, Rolex')

  await expect
    .poll(() => findPreviews(page).getByRole('status').allTextContents())
    .toEqual(['art: No lot matches now.', 'clocks: 1 lot matches now.', 'rolex: 1 lot matches now.'])
  await waitForText(findPreviews(page), 'Lot 1 · Rolex Submariner')
  await waitForText(findPreviews(page), '$100')
  expect(await findPreviews(page).locator('img').getAttribute('src')).toContain('clock-1.svg')
  expect((await operator.buyer(id)).interests).toEqual([])

  await findButton(page, 'Save').click()
  await waitForText(findPanel(page, 'New for your interests'), 'Quartz carriage clock')
  await keepScreenshot(page, 'interests-laptop', { fullPage: true })
})

test.runIf(here)('a match has its picture, and a price that follows the bids', async () => {
  const { token } = await operator.registerBuyer({ name: 'Cy', interests: ['rolex', 'wine'] })
  const page = await open(token, 'account', phone)
  const matches = findPanel(page, 'New for your interests')
  const watch = matches.getByRole('link', { name: 'Rolex Submariner' })
  await waitForText(watch, 'Opening bid')
  expect(await watch.locator('img').getAttribute('src')).toContain('clock-1.svg')
  await waitForText(matches.getByRole('link', { name: 'Château Margaux' }), /\$100\s*each/)

  const rival = houseHttp(house.url, (await operator.registerBuyer({ name: 'Dee' })).token)
  await rival.enterSale(saleId)
  await rival.send('POST', '/bids', { auctionId: lotIdOf(saleId, '1'), amount: 25_000, kind: 'exact' })
  await waitForText(watch, '$250')
  await waitForText(watch, 'Current bid')
  await keepScreenshot(page, 'interests-matches-phone', { fullPage: true })
})

/** Opens the dialog of a draft, and waits until it knows how the server sends notices. */
async function openPublishDialog({ operatorToken, url }: House, id: SaleId): Promise<Page> {
  const page = await browser.newPage(laptop)
  await page.goto(`${url}/#/sign-in/${operatorToken()}`)
  await page.locator('.account-link', { hasNotText: 'Sign in' }).waitFor({ state: 'attached' })
  await page.goto(`${url}/#/manage/${id}`)
  await findButton(page, 'Publish').first().click()
  await page.locator('dialog p[aria-busy=false]').waitFor()
  return page
}

test.runIf(here)('the publish dialog says that it tells subscribers, unless it does not', async () => {
  const real = await openPublishDialog(house, await createSale(operator, { draft: true }))
  await waitForText(real, promise)
  await keepScreenshot(real, 'interests-publish-laptop')
  await real.setViewportSize(phone.viewport)
  await keepScreenshot(real, 'interests-publish-phone')
  await real.close()

  const copy = { title: 'Rehearsal', practice: true, lots: 'all' }
  const rehearsal = await operator.send<{ id: SaleId }>('POST', `/sales/${saleId}/copy`, copy)
  const practice = await openPublishDialog(house, rehearsal.id)
  expect(await practice.getByText(promise).count()).toBe(0)
  await practice.close()

  const withoutMail = await startHouse({ dataDir: temporaryFolder() })
  try {
    const id = await createSale(houseHttp(withoutMail.url, withoutMail.operatorToken()), { draft: true })
    const silent = await openPublishDialog(withoutMail, id)
    expect(await silent.getByText(promise).count()).toBe(0)
    await silent.close()
  } finally {
    await withoutMail.stop()
    removeFolder(withoutMail.dataDir)
  }
})
