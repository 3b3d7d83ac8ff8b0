/** The page of a live sale, in Chromium: its latest bids, its next lots, the reader's turn and the mark "Live now". */
import { range } from 'es-toolkit'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import type { HouseHttp } from '../../clients/core/index.ts'
import type { AuctionId, SaleId, SubjectId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { waitForText } from '../support/journey.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { keepSignedInPages } from '../support/signed-in-pages.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
const screens = { phone: { width: 390, height: 844 }, laptop: { width: 1280, height: 800 } }
let browser: Browser
let house: House
let operator: HouseHttp
let ada: Bidder
let ben: Bidder

interface Bidder {
  readonly id: SubjectId
  readonly token: string
  readonly http: HouseHttp
}

async function register(name: string): Promise<Bidder> {
  const { id, token } = await operator.registerBuyer({ name, interests: [] })
  return { id: id as SubjectId, token, http: houseHttp(house.url, token) }
}

beforeAll(async () => {
  if (!here) return
  browser = await openChromium()
  house = await startHouse({ dataDir })
  operator = houseHttp(house.url, house.operatorToken())
  ada = await register('Ada')
  ben = await register('Ben')
})
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  removeFolder(dataDir)
})
const open = keepSignedInPages(() => ({ browser, url: house.url }))

/** Ada has paddle 1, and Ben paddle 2. */
async function createSale(title: string, terms: object = {}) {
  const body = { title, mode: 'live', showsAdvanceBids: true, ...terms }
  const { id } = await operator.send<{ id: SaleId }>('POST', '/sales', body)
  const item = { images: [{ url: '/pictures/demo/clock-1.svg' }] }
  const lots = range(1, 31).map((lot) => ({
    lot: `${lot}`,
    title: 'Bracket clock',
    openingBid: 10_000,
    item,
  }))
  await operator.send('POST', `/sales/${id}/lots/batch`, { lots })
  for (const bidder of [ada, ben]) await bidder.http.enterSale(id)
  return { id, lot: (number: number) => lotIdOf(id, `${number}`) }
}

const direct = (lot: AuctionId, act: string, body = {}) =>
  operator.send('POST', `/auctions/${lot}/${act}`, body)

async function readRows(page: Page, selector: string): Promise<string[]> {
  const rows = await page.locator(selector).allInnerTexts()
  return rows.map((row) => row.replace(/\s+/g, ' ').trim())
}

/** The places of the bid button, of the reader's turn and of the bids. */
const measure = (page: Page) =>
  Promise.all(['.bid-button', '.front-turn', '.front-bids'].map((part) => page.locator(part).boundingBox()))

test.runIf(here).each(Object.entries(screens))(
  'LIVE15 LIVE16 a bidder on a %s sees the bids arrive and their own lot come closer',
  async (name, viewport) => {
    const { id, lot } = await createSale('The Weller estate', { opensAt: Date.now() + 600_000 })
    await ada.http.placeBid({ auctionId: lot(5), amount: 40_000 })
    await ada.http.setWatching(ada.id, lot(28), true)
    await direct(lot(1), 'written-bid', { paddle: 2, amount: 15_000 })
    await operator.manage(lot(3), 'cancel')
    const page = await open(ada.token, `sale/${id}`, { viewport, locale: 'en-US' })
    await expect.poll(() => page.locator('.own-turn').textContent()).toMatch(/^Your lot 5(: from| waits)/)
    await waitForText(page, 'Bids will appear here.')
    expect(await page.getByText('Live now').count()).toBe(0)
    await keepScreenshot(page, `live/before-${name}`)

    await direct(lot(1), 'open')
    await waitForText(page, 'Live now')
    await waitForText(page, 'Your lot 5 is 3 lots away')
    await expect.poll(() => readRows(page, '.latest-bid')).toEqual(['Paddle 2 $100'])
    await expect
      .poll(() => readRows(page, '.next-lot'))
      .toEqual([
        'Lot 2 · Bracket clock Opening bid $100',
        'Lot 4 · Bracket clock Opening bid $100',
        'Lot 5 · Bracket clock You are in the lead $100',
      ])

    const places = await measure(page)
    await direct(lot(1), 'floor-bid', { amount: 11_000 })
    await direct(lot(1), 'floor-bid', { amount: 16_000, source: 'telephone' })
    await ada.http.placeBid({ auctionId: lot(1), amount: 17_000 })
    await direct(lot(1), 'floor-bid', { amount: 18_000, paddle: 2 })
    const bids = ['Paddle 2 Room $180', 'You $170', 'Telephone $160', 'Paddle 2 $120', 'Room Underbid']
    await expect.poll(() => readRows(page, '.latest-bid')).toEqual(bids)
    expect(await measure(page)).toEqual(places)
    await keepScreenshot(page, `live/during-${name}`)
    await page.reload()
    await expect.poll(() => readRows(page, '.latest-bid')).toEqual(bids)

    await ben.http.placeBid({ auctionId: lot(5), amount: 50_000 })
    await waitForText(page.locator('.next-lots'), 'You have been outbid')
    const announcer = page.locator('.front-turn [aria-live]')
    expect(await announcer.textContent()).toBe('')
    expect(await page.locator(':is([aria-live], [role=log], [role=status]) .latest-bid').count()).toBe(0)

    await direct(lot(1), 'hammer')
    await direct(lot(4), 'open')
    await expect.poll(() => announcer.textContent()).toBe('Your lot 5 is next')
    await keepScreenshot(page, `live/own-next-${name}`)
    await direct(lot(4), 'pass')
    // Lot 2 was skipped, and does not come back between two lots.
    await waitForText(page, 'Next · Lot 5')
    await waitForText(page, 'Your lot 5 is next')
    await direct(lot(5), 'open')
    await waitForText(page, 'Your lot 28 is 23 lots away')
  },
)

test.runIf(here).each(Object.entries(screens))(
  'LIVE16 on a %s, neither the first result nor a pause moves the featured lot',
  async (name, viewport) => {
    const { id, lot } = await createSale('The Weller estate: clocks and barometers')
    await direct(lot(1), 'open')
    const page = await open(ada.token, `sale/${id}`, { viewport, locale: 'en-US' })
    await waitForText(page, '29 lots to go')
    // The sale's heading gets smaller once Ada's paddle has loaded, which moves the lot up. So measure after that.
    await page.locator('.front.pins-bid').waitFor()
    const findTop = async () => (await page.locator('.front').boundingBox())?.y
    const top = await findTop()

    await direct(lot(1), 'floor-bid', { amount: 10_000, paddle: 2 })
    await direct(lot(1), 'hammer')
    await direct(lot(2), 'open')
    await page.getByText('Sold so far: 1 ').waitFor({ state: 'attached' })
    expect(await findTop()).toBe(top)

    await operator.send('POST', `/sales/${id}/pause`, {})
    await page.getByText('Live now').waitFor({ state: 'detached' })
    expect(await findTop()).toBe(top)
    await keepScreenshot(page, `live/paused-${name}`)
    await operator.send('POST', `/sales/${id}/close`, { withdraw: true })
  },
)

test.runIf(here)('LIVE16 an outbid card names its sale only on the page of another one', async () => {
  const prints = await createSale('Spring pictures and prints')
  const clocks = await createSale('Winter clocks')
  const cleo = await register('Cleo')
  for (const { id } of [prints, clocks]) await cleo.http.enterSale(id)
  await direct(clocks.lot(2), 'open')
  await cleo.http.placeBid({ auctionId: prints.lot(2), amount: 20_000 })
  await ben.http.placeBid({ auctionId: prints.lot(2), amount: 40_000 })

  const page = await open(cleo.token, `sale/${clocks.id}`, { viewport: screens.phone, locale: 'en-US' })
  await waitForText(page.locator('.notice-lot'), 'Spring pictures and prints')
  await keepScreenshot(page, 'live/other-sale')
  await page.goto(`${house.url}/#/sale/${prints.id}`)
  await page.locator('.notice-sale').waitFor({ state: 'detached' })
  await waitForText(page.locator('.notice-lot'), 'You have been outbid')
  await operator.send('POST', `/sales/${clocks.id}/close`, { withdraw: true })
})

test.runIf(here)('WHOLE6 a sale that is called off before it has lots says so', async () => {
  const { id } = await operator.send<{ id: SaleId }>('POST', '/sales', { title: 'Gala', mode: 'live' })
  const page = await open(ada.token, `sale/${id}`, { viewport: screens.phone, locale: 'en-US' })
  await waitForText(page, 'The catalogue is coming')
  await operator.send('POST', `/sales/${id}/close`, { withdraw: true })
  await waitForText(page, 'The sale is called off.')
})

test.runIf(here)(
  'LIVE16 a visitor reads nothing for a bid or a call, except the next block of cards',
  async () => {
    const { id, lot } = await createSale('Quiet watchers')
    await direct(lot(1), 'open')
    const page = await browser.newPage({ viewport: screens.phone, locale: 'en-US' })
    onTestFinished(() => page.close())
    const reads: string[] = []
    page.on('request', (request) => {
      if (request.resourceType() === 'fetch') reads.push(request.url().replace(/.*\/|&version.*/g, ''))
    })
    page.on('websocket', (socket) =>
      socket.on('framesent', ({ payload }) => {
        if (String(payload).includes('/sales/')) reads.push(String(payload))
      }),
    )
    await page.goto(`${house.url}/#/sale/${id}`)
    await waitForText(page, '29 lots to go')
    await direct(lot(1), 'floor-bid', { amount: 10_000 })
    await waitForText(page.locator('.latest-bids'), '$100')
    await expect.poll(() => reads.some((read) => read.includes(`/sales/${id}/index`))).toBe(true)
    await page.waitForLoadState('networkidle')
    reads.length = 0

    for (const number of [1, 2, 3]) {
      await direct(lot(number), 'floor-bid', { amount: 20_000, paddle: 2 })
      await waitForText(page.locator('.latest-bids'), '$200')
      await direct(lot(number), 'hammer')
      await waitForText(page, `Sold so far: ${number} `)
      await direct(lot(number + 1), 'open')
      await waitForText(page, `Being sold now · Lot ${number + 1}`)
      await waitForText(page.locator('.next-lots'), `Lot ${number + 4} ·`)
    }
    expect(reads).toEqual([])

    await direct(lot(4), 'pass')
    await direct(lot(23), 'open')
    await waitForText(page.locator('.next-lots'), 'Lot 26 ·')
    expect(reads.sort()).toEqual(['prices?lots=25..30', 'texts?lots=25..30'])
  },
)

test.runIf(here)(
  'LIVE16 the home page has today’s sale before newer ones, and marks it while it runs',
  async () => {
    const { id, lot } = await createSale('Today’s clocks', { opensAt: Date.now() + 3_600_000 })
    for (const title of ['March', 'April', 'May']) await createSale(title)
    const page = await open(ada.token, '', { viewport: screens.laptop, locale: 'en-US' })
    const coming = page.locator('.home-coming').first()
    await waitForText(coming, 'Today’s clocks')
    expect(await coming.getByText('Live now').count()).toBe(0)

    await direct(lot(1), 'open')
    const card = page.getByRole('region', { name: 'Today’s clocks' })
    await waitForText(card, 'Live now')
    await keepScreenshot(page, 'live/home')
    await operator.send('POST', `/sales/${id}/pause`, {})
    await card.getByText('Live now').waitFor({ state: 'detached' })
    await operator.send('POST', `/sales/${id}/resume`, {})
    await waitForText(card, 'Live now')
    await operator.send('POST', `/sales/${id}/close`, { withdraw: true })
    await card.getByText('Live now').waitFor({ state: 'detached' })
  },
)

test.runIf(here)('BID14 ADVANCE7 a bidder picks a step, and reads what the call has done to it', async () => {
  const { id, lot } = await createSale('The Varden bequest', { opensAt: Date.now() + 7 * 86_400_000 })
  const page = await open(ada.token, `auction/${lot(1)}`, { viewport: screens.phone, locale: 'en-US' })
  await waitForText(page, 'Live bidding starts')

  await page.locator('#bid-amount').fill('250')
  await waitForText(page, 'Bids go in steps. Choose $240 or $260.')
  expect(await readRows(page, '.quick button')).toEqual(['$240', '$260'])
  await keepScreenshot(page, 'live/steps')
  await page.locator('.quick button').last().click()
  await page.locator('.bid-button[aria-disabled=false]').click()
  await waitForText(page, 'Your maximum is $260.')

  const decision = { bidderId: ada.id, status: 'approved', limit: 20_000, number: 214 }
  await operator.send('POST', `/sales/${id}/paddles`, decision)
  await direct(lot(1), 'open')
  await waitForText(page, 'Your maximum is $200. Your spending limit lowered it.')
  await keepScreenshot(page, 'live/capped')
})
