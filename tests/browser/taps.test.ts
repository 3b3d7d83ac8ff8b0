/** A finger on a phone, in Chromium, while the page changes under it or lacks some of its code. */

import * as fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { HouseHttp } from '../../clients/core/index.ts'
import type { AuctionId, SubjectId } from '../../protocol/ids.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { aimAt } from '../support/finger.ts'
import { findButton, waitForText } from '../support/journey.ts'
import { type House, removeFolder, startHouse, temporaryFolder, until } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { testSeed } from '../support/seed.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
const hourMs = 3_600_000
let browser: Browser
let house: House
let operator: HouseHttp
let rival: HouseHttp

async function register(name: string) {
  const { id, token } = await operator.registerBuyer({ name, interests: [] })
  return { id, token, http: houseHttp(house.url, token) }
}

beforeAll(async () => {
  if (!here) return
  browser = await openChromium()
  house = await startHouse({ dataDir })
  operator = houseHttp(house.url, house.operatorToken())
  rival = (await register('Ben')).http
})
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  removeFolder(dataDir)
})

async function openPhone(token?: string): Promise<Page> {
  const localStorage = token ? [{ name: 'martillo.identity', value: JSON.stringify({ token }) }] : []
  const context = await browser.newContext({
    viewport: { width: 390, height: 844 },
    hasTouch: true,
    locale: 'en-US',
    storageState: { cookies: [], origins: [{ origin: house.url, localStorage }] },
  })
  context.setDefaultTimeout(60_000)
  onTestFinished(() => context.close())
  return await context.newPage()
}

const createLot = async (title: string, openingBid = 1_000): Promise<AuctionId> =>
  (await operator.createAuction({ title, tags: [], openingBid, durationMs: hourMs })).id

async function raise(bidder: HouseHttp, auctionId: AuctionId): Promise<void> {
  const { askingBid } = await operator.auction(auctionId)
  await bidder.placeBid({ auctionId, amount: askingBid, kind: 'exact' })
}

/** Creates lots on which the bidder has been outbid, in order of closing. */
async function loseLots(bidder: HouseHttp, count: number): Promise<AuctionId[]> {
  const ids: AuctionId[] = []
  for (let number = 1; number <= count; number++) {
    const id = await createLot(`Prize ${number}`, number * 10_000)
    await raise(bidder, id)
    await raise(rival, id)
    ids.push(id)
  }
  return ids
}

describe.runIf(here)('a tap', () => {
  test.each([
    ['My bids', '#/bids'],
    ['the notices', '#/watching'],
  ])('TAP1 in %s bids only what was under the finger, while lots close and prices rise', async (_, hash) => {
    const [ada, third] = await Promise.all([register('Ada'), register('Cy')])
    const page = await openPhone(ada.token)
    await page.goto(`${house.url}/${hash}`)
    await page.locator('.notice-stack').waitFor({ state: 'attached' })
    await loseLots(ada.http, 6)
    const disturbances = {
      nothing: async () => undefined,
      close: (id: AuctionId) => operator.manage(id, 'close'),
      price: (id: AuctionId) => raise(third.http, id),
      notice: () => loseLots(ada.http, 1),
      banner: () => page.evaluate(`document.body.style.paddingTop = '140px'`),
    }
    const kinds = Object.keys(disturbances) as (keyof typeof disturbances)[]
    const [order = []] = await fc.sample(fc.shuffledSubarray(kinds, { minLength: kinds.length }), {
      seed: testSeed,
      numRuns: 1,
    })
    const reactions = await fc.sample(fc.nat(400), { seed: testSeed, numRuns: kinds.length })

    for (const [round, kind] of order.entries()) {
      const finger = await aimAt(page, '.notice-action', { row: 1, reactionMs: reactions[round] })
      await disturbances[kind](finger.seen.auctionId)
      const { bids } = await finger.tap()
      for (const bid of bids) expect(bid, `after "${kind}"`).toEqual(finger.seen)
      // The next round must not aim at a lot that has closed.
      const row = page
        .locator('li, .notice')
        .filter({ has: page.locator(`[href$="${finger.seen.auctionId}"]`) })
      if (kind === 'close') await row.locator('.notice-action').waitFor({ state: 'detached' })
    }

    await until('a tap on a page that has come to rest places its bid', async () => {
      const finger = await aimAt(page, '.notice-action', {})
      return (await finger.tap()).bids[0]?.amount === finger.seen.amount
    })
  })

  test('TAP1 on a price that has just risen does nothing, says why, and works when repeated', async () => {
    const page = await openPhone((await register('Ada')).token)
    const id = await createLot('A lamp')
    await page.goto(`${house.url}/#/auction/${id}`)
    const finger = await aimAt(page, '.bid-button', { awaitsChange: true })
    await raise(rival, id)
    expect(await finger.tap()).toEqual({ bids: [], said: expect.stringContaining('The amount just changed') })
    await keepScreenshot(page, 'tap-refused')
    await page.locator('.bid-button').tap()
    await waitForText(page, 'You are in the lead')
  })

  test('TAP2 finds each of five lots where it was, as she defends them and they close', async () => {
    const ada = await register('Ada')
    const ids = await loseLots(ada.http, 5)
    const page = await openPhone(ada.token)
    await page.goto(`${house.url}/#/bids`)
    const findRow = (id: AuctionId) => page.locator(`[data-row="${id}"]`)
    const readPlaces = () =>
      Promise.all(ids.map((id) => page.evaluate(`document.querySelector('[data-row="${id}"]')?.offsetTop`)))
    await findButton(page, /^Bid/).nth(4).waitFor()
    await page.evaluate('document.fonts.ready')
    const places = await readPlaces()
    for (const id of ids) {
      await expect.poll(readPlaces).toEqual(places)
      await findButton(findRow(id), /^Bid/).tap()
      await findRow(id).locator('[data-own=winning]').waitFor()
      await operator.manage(id, 'close')
      await findRow(id).locator('[data-own=won]').waitFor()
    }
  })

  test('TAP3 on the hammer sells nothing to a bidder who has just taken the lead', async () => {
    const sale = await apiOf(operator).createSale({ body: { title: 'Autumn', mode: 'live' } })
    await operator.send('POST', `/sales/${sale.id}/lots`, { lot: '1', title: 'A clock', openingBid: 1_000 })
    const id = `${sale.id}:1` as AuctionId
    const ada = await register('Ada')
    for (const bidder of [ada.http, rival]) await bidder.enterSale(sale.id)
    const page = await openPhone(house.operatorToken())
    await page.goto(`${house.url}/#/desk/${sale.id}`)
    await findButton(page, 'Open lot 1').tap()
    await page.locator('.desk-room[aria-disabled=false]').waitFor()
    await raise(ada.http, id)
    await waitForText(page.locator('.desk-hammer'), '$10')

    const finger = await aimAt(page, '.desk-hammer', { awaitsChange: true })
    await raise(rival, id)
    expect((await finger.tap()).said).toContain('nothing was sent')
    expect(await operator.auction(id)).toMatchObject({ status: 'open' })
    await page.locator('.desk-hammer').tap()
    await findButton(page, 'Reopen lot 1').waitFor()
  })

  test('TAP7 that was refused as too late brings an invitation once the lot is extended', async () => {
    const ada = await register('Ada')
    const [id] = (await loseLots(ada.http, 1)) as [AuctionId]
    const page = await openPhone(ada.token)
    // A real refusal comes before a real extension only within a fraction of a second.
    await page.routeWebSocket(/\/ws$/, (socket) => {
      const server = socket.connectToServer()
      socket.onMessage((text) => server.send(String(text).replace(/"amount":\d+/, '"amount":1')))
      server.onMessage((text) => socket.send(String(text).replace('bid_too_low', 'auction_closed')))
    })
    await page.goto(`${house.url}/#/bids`)
    await findButton(page, /^Bid/).tap()
    await waitForText(page, 'Bidding has already closed.')
    const invitation = page.getByText('You can bid again.')
    expect(await invitation.count()).toBe(0)

    await apiOf(operator).extendAuction({ id, body: { byMs: 30_000 } })
    await invitation.waitFor()
    await operator.manage(id, 'close')
    await invitation.waitFor({ state: 'detached' })
  })
})

describe.runIf(here)('closing night', () => {
  async function openSale(lotCount: number, item: object = {}) {
    const api = apiOf(operator)
    const ada = await register('Ada')
    const { id } = await api.createSale({ body: { title: 'Farm sale', allowsLowerMaximum: true } })
    const lots: AuctionId[] = []
    for (let lot = 1; lot <= lotCount; lot++) {
      const body = {
        lot: `${lot}`,
        title: `Field gate ${lot}`,
        openingBid: lot * 1_000,
        durationMs: hourMs + lot * 20_000,
        item,
      }
      lots.push((await operator.send<{ id: AuctionId }>('POST', `/sales/${id}/lots`, body)).id)
    }
    for (const bidder of [ada.http, rival]) await bidder.send('POST', `/sales/${id}/paddle`, {})
    return { ada, id, lots, page: await openPhone(ada.token) }
  }

  test('My bids drops a lot from which her outbid bids were removed, and keeps a withdrawn one', async () => {
    const { ada, lots, page } = await openSale(3)
    const [open, sold, withdrawn] = lots as [AuctionId, AuctionId, AuctionId]
    for (const lot of lots) {
      await raise(ada.http, lot)
      await raise(rival, lot)
    }
    for (const id of [open, sold])
      await apiOf(operator).removeBids({ id, body: { bidderId: ada.id, reason: 'A slip' } })
    await operator.manage(sold, 'close')
    await operator.manage(withdrawn, 'cancel')

    await page.goto(`${house.url}/#/bids`)
    await expect.poll(() => page.locator('.my-bid-mark').allTextContents()).toEqual(['Withdrawn'])
  })

  test('TAP2 My bids lists starred lots among the bids, and follows an extension without misleading a tap', async () => {
    const { ada, id, lots, page } = await openSale(8)
    for (const lot of lots.filter((_, at) => at % 2 === 1)) await raise(ada.http, lot)
    await raise(rival, lots[1] as AuctionId)
    await page.goto(`${house.url}/#/sale/${id}`)
    for (const lot of [1, 3, 5, 7]) await findButton(page, `Watch Lot ${lot} · Field gate ${lot}`).tap()
    await keepScreenshot(page, 'night-stars')

    await page.evaluate(`location.hash = '#/bids'`)
    const readOrder = () =>
      page.evaluate(`[...document.querySelectorAll('.my-bids > li')]
        .sort((a, b) => a.offsetTop - b.offsetTop).map((row) => row.dataset.row.at(-1)).join('')`)
    await expect.poll(readOrder).toBe('12345678')
    await expect.poll(() => page.locator('.my-bids .notice-action').count()).toBe(5)
    await keepScreenshot(page, 'night-list')

    const finger = await aimAt(page, '.my-bids .notice-action', {})
    await apiOf(operator).extendAuction({ id: lots[0] as AuctionId, body: { byMs: 50_000 } })
    await expect.poll(readOrder).toBe('23145678')
    for (const bid of (await finger.tap()).bids) expect(bid).toEqual(finger.seen)

    await findButton(page, 'Bid $30, Lot 3 · Field gate 3').tap()
    const third = page.locator(`[data-row="${lots[2]}"]`)
    await waitForText(third, 'You are in the lead')
    await operator.manage(lots[2] as AuctionId, 'close')
    await waitForText(third, 'You won')
  })

  test('My bids says that a reserve is not met, and what a lost lot of 20 cost in all', async () => {
    const { ada, id, page } = await openSale(0)
    const terms = {
      lot: '1',
      title: 'Panels',
      openingBid: 500,
      reserve: 900,
      multiplier: 20,
      durationMs: hourMs,
    }
    const { id: auctionId } = await operator.send<{ id: AuctionId }>('POST', `/sales/${id}/lots`, terms)
    const bid = { auctionId, kind: 'exact', multiplier: 20 }
    await ada.http.send('POST', '/bids', { ...bid, amount: 500 })
    await page.goto(`${house.url}/#/bids`)
    await waitForText(page, 'Reserve not met')

    await rival.send('POST', '/bids', { ...bid, amount: 1_000 })
    await operator.manage(auctionId, 'close')
    await page.reload()
    await waitForText(page, 'Another bidder won')
    await waitForText(page, '$200 for 20')
  })

  test('LOWER3 a bidder lowers a maximum on a lot with 24 pictures, and staff see that', async () => {
    const images = Array.from({ length: 24 }, (_, at) => ({
      url: `/pictures/demo/clock-${(at % 4) + 1}.svg`,
    }))
    const { ada, id, lots, page } = await openSale(1, { images })
    await apiOf(operator).configureHouse({
      body: {
        publicContact: 'Redbarn <Yard>\n555 0100',
        contactEmail: 'books@example.org',
      },
    })
    await ada.http.placeBid({ auctionId: lots[0] as AuctionId, amount: 250_000, kind: 'max' })
    await page.goto(`${house.url}/#/auction/${lots[0]}`)
    await findButton(page, 'Lower my maximum').waitFor()
    expect((await page.locator('h1').boundingBox())?.y).toBeLessThan(560)
    await waitForText(page.locator('.footer'), 'Redbarn <Yard>')
    expect(await page.content()).not.toContain('books@')
    await keepScreenshot(page, 'night-lot')
    await page.getByText('How bidding works').tap()
    await waitForText(page, 'Next bid from')

    await findButton(page, 'Lower my maximum').tap()
    await page.getByLabel('New maximum').fill('5')
    await findButton(page, 'Lower it').tap()
    await waitForText(page, 'Enter at least $10, and less than $2,500.')
    await keepScreenshot(page, 'night-lower')
    await page.getByLabel('New maximum').fill('250')
    await findButton(page, 'Lower it').tap()
    await waitForText(page, 'cannot lower it again')
    await page.evaluate(`location.hash = '#/bids'`)
    await waitForText(page, 'Your bid: $250')

    const { entries } = await apiOf(operator).listSaleHistory({ id, query: {} })
    expect(entries.at(-1)).toMatchObject({ line: 'Lowered their maximum', actorName: 'Ada', lot: '1' })
    expect(entries.at(-1)).not.toHaveProperty('amounts')
  })
})

describe.runIf(here)('a page that lacks code', () => {
  test('TAP4 says so, and works without a reload once its scripts and styles arrive', async () => {
    const ada = await register('Ada')
    await loseLots(ada.http, 1)
    const page = await openPhone(ada.token)
    const lost = /assets\/(background-.*js|account-.*css)$/
    await page.route(lost, (route) => route.abort('connectionreset'))
    await page.goto(`${house.url}/#/bids`)
    await waitForText(page, 'Part of this page has not loaded yet.')

    await page.unroute(lost)
    await waitForText(page, 'Prize 1')
    await page.locator('.notice-stack').waitFor({ state: 'attached' })
    await page.locator('.code-sign').waitFor({ state: 'detached' })
    expect(await page.evaluate(`getComputedStyle(document.querySelector('.my-bid')).display`)).toBe('grid')
  })

  test('TAP5 after an upgrade keeps what she typed, and reloads when she goes to another page', async () => {
    const page = await openPhone()
    await page.goto(`${house.url}/#/auction/${await createLot('A vase')}`)
    await page.locator('#bid-amount').fill('25')
    let hasReloaded = false
    page.on('request', (request) => {
      hasReloaded ||= request.isNavigationRequest()
    })
    await page.route('**/assets/*.js', (route) =>
      hasReloaded ? route.continue() : route.fulfill({ status: 404 }),
    )
    await page.locator('.bid-button').tap()
    await waitForText(page.locator('#toasts'), 'This site has been updated.')
    await keepScreenshot(page, 'tap-upgraded')
    expect(await page.locator('#bid-amount').inputValue()).toBe('25')

    await page.evaluate(`location.hash = '#/bids'`)
    await waitForText(page, 'Sign in to see this page')
    expect(hasReloaded).toBe(true)
  })
})

describe.runIf(here)('a cashier', () => {
  test('TAP8 TAP9 TAP10 repays the person under the finger, and loses the open bill with the job', async () => {
    const api = apiOf(operator)
    const { id } = await apiOf(operator).createSale({
      body: {
        title: 'Called off',
        deposit: { least: 50_000, multiple: 10 },
      },
    })
    const lot = await apiOf(operator).createLot({
      id,
      body: {
        lot: '1',
        title: 'Clock',
        openingBid: 100,
        durationMs: hourMs,
      },
    })
    async function addDepositor(name: string): Promise<SubjectId> {
      const { id: bidderId } = await operator.send<{ id: SubjectId }>('POST', '/people', { name, saleId: id })
      await apiOf(operator).recordDeposit({
        id,
        body: { bidderId, kind: 'received', amount: 50_000, reference: bidderId },
      })
      return bidderId
    }
    const ada = await addDepositor('Ada Ash')
    for (const name of ['Bea Birch', 'Cy Cedar']) await addDepositor(name)
    await operator.manage(lot.id, 'cancel')
    const { token } = await operator.issueToken({ subject: 'cas' as SubjectId, roles: ['seller'] })
    const setJobs = (jobs: readonly string[]) => operator.send('PUT', `/sales/${id}/staff/cas`, { jobs })
    await setJobs(['cashier'])

    const page = await openPhone(token)
    await page.goto(`${house.url}/#/manage/${id}/checkout`)
    const button = findButton(page, 'Record refund Bea Birch')
    const findPlace = () => button.evaluate((one) => one.closest('tr')?.offsetTop)
    await button.waitFor()
    const place = await findPlace()
    await api.refundDeposits({ id, body: { bidderId: ada, amount: 50_000 } })
    await findButton(page, 'Record refund Ada Ash').waitFor({ state: 'detached' })
    expect(await findPlace()).toBe(place)

    await button.click()
    await waitForText(page.getByRole('dialog'), 'Bea Birch · $500.00')
    await keepScreenshot(page, 'refund-question')
    await findButton(page, 'Go back').click()
    await expect.poll(() => page.locator('.row-gap').count()).toBe(0)

    await page.getByLabel('Paddle number or name').fill('Bea')
    await findButton(page, 'Find').click()
    await findButton(page, 'Record the deposit’s refund').click()
    await page.getByRole('dialog').waitFor()
    await setJobs([])
    await expect.poll(() => page.locator('body').textContent()).not.toContain('Bea Birch')
  })
})
