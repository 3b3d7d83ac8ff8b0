/** An online bidder on a small phone, in Chromium: five live lots under one thumb, and the first screen of a timed sale. */
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { HouseHttp } from '../../clients/core/index.ts'
import type { AuctionId, SaleId } from '../../protocol/ids.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { waitForText } from '../support/journey.ts'
import { type House, removeFolder, startHouse, temporaryFolder, until } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { keepSignedInPages } from '../support/signed-in-pages.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
const hourMs = 3_600_000
const phone = { viewport: { width: 360, height: 640 }, hasTouch: true, locale: 'en-US' }
let browser: Browser
let house: House
let operator: HouseHttp
let rival: HouseHttp
let ada: HouseHttp
let token: string

beforeAll(async () => {
  if (!here) return
  browser = await openChromium()
  house = await startHouse({ dataDir })
  operator = houseHttp(house.url, house.operatorToken())
  rival = houseHttp(house.url, (await operator.registerBuyer({ name: 'Ben', interests: [] })).token)
  token = (await operator.registerBuyer({ name: 'Ada', interests: [] })).token
  ada = houseHttp(house.url, token)
})
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  removeFolder(dataDir)
})
const open = keepSignedInPages(() => ({ browser, url: house.url }))

async function createSale(terms: object) {
  const { id } = await operator.send<{ id: SaleId }>('POST', '/sales', {
    title: 'The Weller estate',
    ...terms,
  })
  const catalogue = [
    { title: 'Bracket clock', openingBid: 10_000 },
    { title: 'A mahogany longcase clock with a painted dial, about 1790', openingBid: 1_250_000 },
    { title: 'Dining chairs', openingBid: 900, multiplier: 20 },
    { title: 'Mantel clock', openingBid: 5_000, reserve: 5_500 },
    { title: 'Barometer', openingBid: 2_000 },
    { title: 'Sundial', openingBid: 2_000 },
  ]
  const item = { images: [{ url: '/pictures/demo/clock-1.svg' }] }
  const lots: AuctionId[] = []
  for (const [at, lot] of catalogue.entries()) {
    const body = { ...lot, item, lot: `${at + 1}` }
    lots.push((await operator.send<{ id: AuctionId }>('POST', `/sales/${id}/lots`, body)).id)
  }
  for (const bidder of [ada, rival]) await bidder.enterSale(id)
  return { id, lots }
}

async function raise(bidder: HouseHttp, auctionId: AuctionId): Promise<void> {
  const { askingBid, multiplier } = await operator.auction(auctionId)
  await bidder.send('POST', '/bids', { auctionId, amount: askingBid, kind: 'exact', multiplier })
}

/** Gives the button's box, unless it is missing or covered. A held button lets the pointer through to its bar. */
const sightButton = `(() => {
  const box = document.querySelector('.bid-button')?.getBoundingClientRect()
  if (!box) return 'missing'
  const isFree = (y) => document.elementFromPoint(box.x + box.width / 2, y)?.closest('.bid-bar')
  return [box.top + 1, box.bottom - 1].every(isFree) ? [box.x, box.y, box.width, box.height].map(Math.round).join() : 'covered'
})()`

const sightEveryFrame = (page: Page) =>
  page.evaluate(`window.sightings = new Set(); (function look() {
    if (window.sightings?.add(${sightButton})) requestAnimationFrame(look)
  })()`)

test.runIf(here)('TAP15 the bid button stays in place and uncovered through five live lots', async () => {
  const { id, lots } = await createSale({ mode: 'live' })
  await operator.send('POST', `/auctions/${lots[0]}/open`, {})
  const page = await open(token, `sale/${id}`, phone)
  const ready = page.locator('.bid-button[aria-disabled=false]', { hasText: 'Place bid' })
  const status = page.locator('.bid-bar-summary')
  await ready.waitFor()
  await sightEveryFrame(page)

  for (const [at, lot] of lots.slice(0, 5).entries()) {
    await waitForText(status, `Lot ${at + 1}`)
    if (at === 1) await waitForText(status, 'You won lot 1')
    await raise(ada, lot)
    await raise(rival, lot)
    await waitForText(status, 'Outbid at')
    await apiOf(operator).announce({ id: lot, body: { kind: 'fair_warning', text: 'Fair warning' } })
    await waitForText(status, 'Fair warning')
    await ready.waitFor()
    await keepScreenshot(page, `live/warning-${at + 1}`)

    const wins = at % 2 === 0
    if (wins) {
      await page.touchscreen.tap(180, 600)
      await waitForText(status, 'You lead at')
    }
    await operator.manage(lot, 'close')
    if (at === 4) await keepScreenshot(page, 'live/won')
    await operator.send('POST', `/auctions/${lots[at + 1]}/open`, {})
  }

  await waitForText(status, 'You won lot 5')
  await keepScreenshot(page, 'live/next')
  expect(await page.evaluate('[...sightings]')).toEqual([expect.stringMatching(/^16,/)])
  expect(await page.locator('.notice').count()).toBe(0)
  await page.evaluate('delete window.sightings')
})

test.runIf(here).each([
  ['with its number', (frame: string) => frame],
  ['without one', (frame: string) => frame.replace(/("kind":"fair_warning","text":"[^"]*"),"seq":\d+/, '$1')],
])('SALE5 only a later bid ends a fair warning %s, whichever reaches the page first', async (_, rewrite) => {
  const { lots } = await createSale({ mode: 'live' })
  const lot = lots[0] as AuctionId
  await apiOf(operator).openLot({ id: lot })
  const page = await browser.newPage(phone)
  onTestFinished(() => page.close())
  let heldWord: string | undefined
  const held: (() => void)[] = []
  await page.routeWebSocket(/\/ws$/, (socket) =>
    socket.connectToServer().onMessage((sent) => {
      const frame = rewrite(String(sent))
      if (heldWord !== undefined && frame.includes(heldWord)) held.push(() => socket.send(frame))
      else socket.send(frame)
    }),
  )
  async function release(): Promise<void> {
    await until('a frame is held', () => held.length > 0)
    heldWord = undefined
    for (const pass of held.splice(0)) pass()
  }
  const warn = (text: string) => apiOf(operator).announce({ id: lot, body: { kind: 'fair_warning', text } })
  const warnings = page.locator('.rostrum .warning')
  await page.goto(`${house.url}/#/sign-in/${token}`)
  await waitForText(page, 'You are signed in.')
  await page.goto(`${house.url}/#/auction/${lot}`)
  await page.locator('.bid-button[aria-disabled=false]').waitFor()

  heldWord = 'bid_placed'
  await raise(rival, lot)
  await warn('Going once')
  await waitForText(warnings, 'Going once')
  await release()
  await waitForText(page.locator('.bid-button'), '$110')
  expect(await warnings.allTextContents()).toEqual(['Going once'])

  heldWord = 'announced'
  await warn('Going twice')
  await raise(ada, lot)
  await waitForText(page, 'You are in the lead')
  await warnings.waitFor({ state: 'detached' })
  await release()
  await apiOf(operator).announce({ id: lot, body: { text: 'It keeps good time' } })
  await waitForText(page, 'It keeps good time')
  expect(await warnings.allTextContents()).toEqual([])
})

test.runIf(here)('SALE5 a lot that is featured again does not bring its old fair warning', async () => {
  const { id, lots } = await createSale({ mode: 'live' })
  const [first, second] = lots as [AuctionId, AuctionId]
  await apiOf(operator).openLot({ id: first })
  const page = await open(token, `sale/${id}`, phone)
  const status = page.locator('.bid-bar-summary')
  const ready = page.locator('.bid-button[aria-disabled=false]', { hasText: 'Place bid' })
  await ready.waitFor()

  async function warn(): Promise<void> {
    await apiOf(operator).announce({ id: first, body: { kind: 'fair_warning', text: 'Fair warning' } })
    await waitForText(status, 'Fair warning')
  }
  async function expectFirstUnwarned(): Promise<void> {
    await waitForText(status, 'Lot 1')
    await ready.waitFor()
    expect(await page.getByText('Fair warning').count()).toBe(0)
  }

  await warn()
  await operator.manage(first, 'close')
  await waitForText(status, 'Lot 2')
  await operator.send('POST', `/auctions/${first}/reopen`, {})
  await expectFirstUnwarned()

  await warn()
  await raise(rival, first)
  await apiOf(operator).openLot({ id: second })
  await waitForText(status, 'Lot 2')
  await operator.manage(second, 'close')
  await expectFirstUnwarned()
})

test.runIf(here)(
  'SALE7 KIND3 TAP16 a timed sale starts with its pickup and lots, and later with an uncovered button',
  async () => {
    const collection = 'Hill Farm, Saturday from 9 to 1'
    const { id, lots } = await createSale({
      closesAt: Date.now() + 5 * hourMs,
      closesEveryMs: 30_000,
      collection,
    })
    const page = await open(token, `sale/${id}`, phone)
    await waitForText(page, /^4 h \d+ min left$/)
    expect(await page.getByText(collection).count()).toBe(0)

    await apiOf(operator).editSale({ id, body: { showsCollection: true } })
    await waitForText(page, collection)
    await keepScreenshot(page, 'live/timed')
    expect((await page.locator('.lot-card').first().boundingBox())?.y).toBeLessThan(560)

    await apiOf(operator).editSale({ id, body: { closesAt: Date.now() + hourMs / 6 } })
    await waitForText(page, 'Closing next')
    for (const bidder of [ada, rival]) await raise(bidder, lots[4] as AuctionId)
    await page.locator('.notice-action').waitFor()
    await page.evaluate(`document.querySelector('.bid-button').scrollIntoView({ block: 'end' })`)
    await expect.poll(() => page.evaluate(sightButton)).toMatch(/^16,/)
    await keepScreenshot(page, 'live/closing')

    await page.goto(`${house.url}/#/auction/${lots[0]}`)
    await waitForText(page.locator('.lot-page'), collection)
    await keepScreenshot(page, 'live/lot')
  },
)

/** Scrolls through the page, and lists the positions at which a notice or a toast lies over a bid button, or is out of sight. */
const findCoveredButtons = (page: Page) =>
  page.evaluate(`(async () => {
    const nextFrame = () => new Promise(requestAnimationFrame)
    const measure = (selector) => [...document.querySelectorAll(selector)].map((one) => one.getBoundingClientRect())
    const faults = []
    for (let y = 0; y < document.documentElement.scrollHeight; y += 23) {
      scrollTo({ top: y, behavior: 'instant' })
      await nextFrame()
      await nextFrame()
      const [masthead] = measure('.masthead')
      for (const notice of measure('.notice-stack, .toast:not([style*=none])')) {
        if (notice.height < 40 || notice.top < 0 || notice.bottom > innerHeight) faults.push('out of sight at ' + y)
        for (const button of measure('main .notice-action')) {
          const height = Math.min(notice.bottom, button.bottom) - Math.max(notice.top, button.top, masthead.bottom)
          const width = Math.min(notice.right, button.right) - Math.max(notice.left, button.left)
          if (height > 0 && width > 0) faults.push('covered at ' + y)
        }
      }
    }
    return faults
  })()`)

test.runIf(here).each([
  ['phone', phone.viewport],
  ['tablet', { width: 900, height: 600 }],
])(
  'TAP16 no notice covers a bid button in My bids on a %s, however far it is scrolled',
  async (name, viewport) => {
    const { id, lots } = await createSale({ closesAt: Date.now() + 5 * hourMs })
    for (const lot of lots) for (const bidder of [ada, rival]) await raise(bidder, lot)
    const page = await open(token, 'bids', { ...phone, viewport })
    await page.locator(`[data-row="${lots[5]}"] .notice-action`).waitFor()

    await apiOf(operator).editSale({
      id,
      body: { conditions: 'Pay within a week.', reason: 'They were missing' },
    })
    await operator.editAuction(lots[0] as AuctionId, { title: 'Bracket clock, restored', reason: 'It was' })
    await page.locator('#notices .notice-more').waitFor()
    await keepScreenshot(page, `live/my-bids-${name}`)
    expect(await findCoveredButtons(page)).toEqual([])

    await page.evaluate('scrollTo(0, 330)')
    await keepScreenshot(page, `live/my-bids-scrolled-${name}`)
    await page.locator(`[data-row="${lots[4]}"] .notice-action[aria-disabled=false]`).tap()
    await waitForText(page.locator('#toasts'), 'You are in the lead')
    await keepScreenshot(page, `live/my-bids-toast-${name}`)
    await page.evaluate(
      `Promise.allSettled([...document.querySelectorAll('.toast')].flatMap((one) => one.getAnimations()).map((one) => one.finished))`,
    )
    expect(await findCoveredButtons(page)).toEqual([])
  },
)
