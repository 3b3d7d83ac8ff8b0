/** The guests' pages for readers who translate them, enlarge them or listen to them. */
import { chmodSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { HouseHttp } from '../../clients/core/index.ts'
import { hashOf, type Route } from '../../clients/web/base/route.ts'
import type { AuctionId, SaleId, SubjectId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { findButton, waitForText } from '../support/journey.ts'
import { type House, removeFolder, startHouse, temporaryFolder, until } from '../support/processes.ts'
import { doubledText, findReadingFaults, listenToPage, translatePage } from '../support/readers.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { addLots } from './views.ts'

type StaffPage =
  | 'audit'
  | 'desk'
  | 'edit'
  | 'house'
  | 'logs'
  | 'manage'
  | 'office'
  | 'projector'
  | 'reports'
  | 'room'
  | 'sell'

/** `shows` is a text that the loaded page has. Without it, the page shows the price of the contested lot. */
type Visits = Record<
  Exclude<Route['page'], StaffPage>,
  { readonly id?: string | undefined; readonly shows?: string }
>

const here = hasChromium()
const dataDir = temporaryFolder()
let browser: Browser
let house: House
let operator: HouseHttp

beforeAll(async () => {
  if (!here) return
  // Under root, PostgreSQL runs as another user.
  chmodSync(dataDir, 0o711)
  browser = await openChromium([doubledText])
  house = await startHouse({ dataDir, args: ['--after-sale'], env: { MARTILLO_PROVIDERS: 'simulated' } })
  operator = houseHttp(house.url, house.operatorToken())
})
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  removeFolder(dataDir)
})

async function register(name: string, saleId?: SaleId) {
  const { id, token } = await houseHttp(house.url).registerBuyer({ name })
  const http = houseHttp(house.url, token)
  if (saleId) await http.enterSale(saleId)
  return { id: id as SubjectId, token, http }
}

async function openPhone(hash: string, token?: string): Promise<Page> {
  const localStorage = token ? [{ name: 'martillo.identity', value: JSON.stringify({ token }) }] : []
  const page = await browser.newPage({
    viewport: { width: 360, height: 740 },
    locale: 'en-US',
    reducedMotion: 'reduce',
    storageState: { cookies: [], origins: [{ origin: house.url, localStorage }] },
  })
  page.setDefaultTimeout(60_000)
  onTestFinished(() => page.close())
  await page.goto(`${house.url}/${hash}`)
  return page
}

const createLot = async (title: string): Promise<AuctionId> =>
  (await operator.createAuction({ title, openingBid: 100_000, durationMs: 3_600_000 })).id

async function raise(bidder: { readonly http: HouseHttp }, auctionId: AuctionId): Promise<void> {
  const { askingBid } = await operator.auction(auctionId)
  await bidder.http.placeBid({ auctionId, amount: Math.max(askingBid, 1_000_000), kind: 'exact' })
}

const formatDollars = (cents: number): string => `$${(cents / 100).toLocaleString('en-US')}`

async function expectReadable(page: Page, name: string): Promise<void> {
  await expect.poll(() => findReadingFaults(page), { message: name }).toEqual([])
  await keepScreenshot(page, `readers/${name}`, { fullPage: true })
}

/** Ann has won lot 2, and bids on lot 1. */
async function furnishSale() {
  const { id } = await apiOf(operator).createSale({ body: { title: 'Winter gala' } })
  await addLots(operator, id, 3)
  const ann = await register('Ann', id)
  const contested = lotIdOf(id, '1')
  const won = lotIdOf(id, '2')
  for (const lot of [contested, won]) await raise(ann, lot)
  await ann.http.setWatching(ann.id, contested, true)
  await operator.manage(won, 'close')
  await until('there is an order', async () => (await ann.http.saleOrders()).orders.length > 0)
  const { orders } = await ann.http.saleOrders()
  const { invoices } = await apiOf(operator).issueInvoices({ id, body: {} })
  await apiOf(operator).createMarket({ body: { id: 'nyx', feesTo: 'house' } })
  await apiOf(operator).createBook({ body: { id: 'nyx:gold', base: 'GOLD', quote: 'USD', tick: 5 } })

  // A new page of the router does not compile until it is listed here or in `StaffPage`.
  const visits: Visits = {
    home: {},
    list: {},
    sales: { shows: '3 lots' },
    sale: { id },
    bids: {},
    watching: {},
    account: { shows: 'Bids and bills' },
    invoice: { id: invoices[0]?.id, shows: 'A library globe' },
    card: { id, shows: 'card' },
    order: { id: orders[0]?.id, shows: 'A library globe' },
    receipt: { id: won, shows: 'Save this receipt' },
    verify: { shows: 'Check the proof' },
    markets: { shows: 'No trades yet' },
    book: { id: 'nyx:gold', shows: 'Order book' },
    auction: { id: contested },
  }
  return { ann, contested, visits, rivals: [await register('Ben', id), await register('Cy', id)] }
}

describe.runIf(here)('a guest with text at 200%', () => {
  test('TAP11 TAP12 LIVE16 reads the bids and the next lots of a live sale in translation', async () => {
    const { id } = await apiOf(operator).createSale({ body: { title: 'Spring clocks', mode: 'live' } })
    const lots = ['1', '2', '3'].map((lot) => ({ lot, title: 'A library globe', openingBid: 1_000_000 }))
    await operator.send('POST', `/sales/${id}/lots/batch`, { lots })
    const ann = await register('Ann', id)
    await ann.http.setWatching(ann.id, lotIdOf(id, '3'), true)
    const called = lotIdOf(id, '1')
    await apiOf(operator).openLot({ id: called })
    const page = await openPhone(hashOf({ page: 'sale', id }), ann.token)
    await waitForText(page, 'Your lot 3 is 2 lots away')
    await translatePage(page)

    const bid = { amount: 1_250_000, source: 'telephone' } as const
    await apiOf(operator).placeFloorBid({ id: called, body: bid })
    await waitForText(page.locator('.latest-bids'), '$12,500')
    await expectReadable(page, 'live-sale')

    await operator.manage(called, 'cancel')
    await apiOf(operator).openLot({ id: lotIdOf(id, '2') })
    await waitForText(page, 'Your lot 3 is next')
    await apiOf(operator).closeSale({ id, body: { withdraw: true } })
  })

  test('TAP11 TAP12 reads every page in translation while prices change, and bids what the button shows', async () => {
    const { ann, contested, rivals, visits } = await furnishSale()
    const page = await openPhone('#/verify', ann.token)
    const main = page.locator('main')
    await waitForText(page, 'You won at')
    await translatePage(page)
    await expectReadable(page, 'won')

    for (const [name, { id, shows }] of Object.entries(visits)) {
      await page.goto(`${house.url}/${hashOf({ page: name, id, filter: {} } as Route)}`)
      await waitForText(main, shows ?? 'A ship’s clock')
      await main.locator('h1 font').first().waitFor()
      for (const rival of rivals) await raise(rival, contested)

      const { askingBid, price } = await operator.auction(contested)
      await waitForText(main, shows ?? formatDollars(price ?? 0))
      await waitForText(page.locator('.notice-action, .bid-button'), formatDollars(askingBid))
      await expectReadable(page, name)
    }

    const { askingBid } = await operator.auction(contested)
    await findButton(page, 'Place bid').click()
    await waitForText(page, 'You are in the lead')
    expect((await ann.http.auction(contested)).you?.maxBid).toBe(askingBid)
    await expect.poll(() => main.textContent()).not.toContain('You have been outbid')
    await keepScreenshot(page, 'readers/leading')
  })

  test('TAP13 TAP14 hears about the lots that they follow, and defends two by keyboard', async () => {
    const [dee, eve] = await Promise.all([register('Dee'), register('Eve')])
    const [cake, quilt] = await Promise.all([createLot('A cake'), createLot('A quilt')])
    for (const lot of [cake, quilt]) await raise(dee, lot)
    const page = await openPhone('#/bids', dee.token)
    await waitForText(page, 'You are in the lead')
    const heard = await listenToPage(page)

    await raise(eve, cake)
    await expect.poll(heard).toBe('A cake: You have been outbid.')
    await findButton(page, /^Bid \$.*, A cake$/)
      .and(page.locator('[aria-disabled=false]'))
      .press('Enter')
    await page.locator('li:focus', { hasText: /You are in the lead.*A cake/ }).waitFor()

    await page.getByRole('link', { name: 'A cake' }).press('Enter')
    await page.getByRole('form', { name: 'A cake' }).waitFor()
    await raise(eve, quilt)
    await page.locator('.notices .notice-action[aria-disabled=false]').waitFor()
    await keepScreenshot(page, 'readers/notice')
    for (const key of ['Shift+Tab', 'Enter', 'Tab', 'Tab', 'Enter']) await page.keyboard.press(key)
    await expect.poll(async () => (await dee.http.auction(quilt)).you?.status).toBe('winning')
    await page.goBack()
    await page.locator('a:focus', { hasText: 'A cake' }).waitFor()

    const softClose = { windowMs: 120_000, extensionMs: 120_000 }
    const kite = await operator.createAuction({
      title: 'A kite',
      openingBid: 100,
      durationMs: 60_000,
      softClose,
    })
    await dee.http.setWatching(dee.id, kite.id, true)
    await expect.poll(heard).toContain('A kite: Last minute')
    await raise(eve, kite.id)
    await expect.poll(heard).toContain('A kite: Extended')

    await raise(eve, cake)
    for (const lot of [cake, quilt]) await operator.manage(lot, 'close')
    await expect.poll(heard).toContain('A cake: Bidding has ended, and you did not win.')
    await expect.poll(heard).toContain('A quilt: You won')
  })

  test('TAP13 hears of a pause, and of a win that is taken back', async () => {
    const { id } = await apiOf(operator).createSale({ body: { title: 'Spring gala' } })
    await addLots(operator, id, 2)
    const gil = await register('Gil', id)
    const globe = lotIdOf(id, '2')
    await raise(gil, globe)
    const page = await openPhone('#/bids', gil.token)
    await waitForText(page, 'You are in the lead')
    const heard = await listenToPage(page)

    // The simulated providers may have taken the payment and delivered the lot by then.
    const reopening = { reason: 'A bid was missed', override: ['paid', 'shipping', 'collected'] }
    for (const [action, news] of [
      ['close', 'You won'],
      ['reopen', 'Reopened'],
      ['pause', 'Paused'],
      ['resume', 'The auction has resumed'],
    ] as const) {
      await operator.send('POST', `/auctions/${globe}/${action}`, action === 'reopen' ? reopening : {})
      await expect.poll(heard).toContain(`A library globe: ${news}`)
    }
  })

  test('TAP14 registers, and is back on the bid button', async () => {
    const page = await openPhone(`#/auction/${await createLot('A lamp')}`)
    await findButton(page, 'Register to bid').and(page.locator('[aria-disabled=false]')).press('Enter')
    await page.getByLabel('Your name').fill('Flo')
    await expectReadable(page, 'register')
    await page.keyboard.press('Enter')
    await waitForText(page, 'You are in the lead')
    await page.locator('.bid-button:focus').waitFor()
  })
})
