/** A bidder on a phone, in Chromium, whose server freezes, is cut off, dies or restarts near the close. */

import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { HouseHttp } from '../../clients/core/index.ts'
import type { AuctionId, SubjectId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { TestCluster } from '../support/cluster.ts'
import { findButton, findLink, pressInMore, toPhotoFile, waitForText } from '../support/journey.ts'
import {
  freePort,
  type House,
  removeFolder,
  startHouse,
  temporaryFolder,
  until,
} from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import type { Station } from '../support/station.ts'
import { TcpProxy } from '../support/tcp-proxy.ts'
import { vouchFor } from '../support/vouch.ts'

const here = hasChromium()
const folder = temporaryFolder()
const hourMs = 3_600_000
const extendedWords = 'Extended after an interruption on our side'
let browser: Browser

beforeAll(async () => {
  if (here) browser = await openChromium()
})
afterAll(async () => {
  await browser?.close()
  removeFolder(folder)
})

async function issueToken(
  operator: HouseHttp,
  subject: string,
  role: 'bidder' | 'seller' = 'bidder',
): Promise<string> {
  if (role === 'seller') await vouchFor(operator, subject)
  return (await operator.issueToken({ subject: subject as SubjectId, roles: [role] })).token
}

async function signIn(url: string, token: string, viewport = { width: 390, height: 844 }): Promise<Page> {
  const context = await browser.newContext({ viewport })
  context.setDefaultTimeout(60_000)
  const complaints: string[] = []
  onTestFinished(async () => {
    await context.close()
    expect(complaints).toEqual([])
  })

  const page = await context.newPage()
  page.on('pageerror', (error) => complaints.push(String(error)))
  page.on(
    'console',
    (line) => /Content.Security.Policy|CORS/.test(line.text()) && complaints.push(line.text()),
  )
  await page.goto(`${url}/#/sign-in/${token}`)
  await waitForText(page, 'You are signed in.')
  return page
}

/** Navigates inside the open page, as a link does. */
async function goTo(page: Page, hash: string): Promise<void> {
  await page.evaluate(`location.hash = ${JSON.stringify(hash)}`)
}

async function typeBid(page: Page, amount: string): Promise<void> {
  await page.locator('#bid-amount').fill(amount)
  await page.locator('.bid-button[aria-disabled=false]').waitFor()
}

async function waitForStoredCode(page: Page): Promise<void> {
  const isStored = `fetch('./bidder-files.json')
    .then((response) => response.json())
    .then((names) => Promise.all([navigator.serviceWorker.ready, ...['./', ...names].map((name) => caches.match(name))]))
    .then((found) => found.every(Boolean))`
  await until('the pages are loaded ahead', async () => (await page.evaluate(isStored)) === true)
}

const pressBid = (page: Page): Promise<void> => page.locator('.bid-button').click()

describe.runIf(here)('with two servers', () => {
  let cluster: TestCluster
  /** Ada's server, which reaches the state node through `link`. */
  let hers: Station
  let other: Station
  let link: TcpProxy
  let operator: HouseHttp

  beforeAll(async () => {
    cluster = await TestCluster.open({
      nodes: 1,
      monitors: 1,
      announcesUrls: true,
      // The pages must be able to move also where only a shop's origin is listed.
      env: { MARTILLO_PICTURES: join(folder, 'pictures'), MARTILLO_CORS_ORIGINS: 'https://shop.example' },
      async routeToNodes(name, stateNodes) {
        if (name !== 'server-2') return stateNodes
        link = await TcpProxy.open(`http://${stateNodes}`)
        return `127.0.0.1:${link.address.port}`
      },
    })
    ;[other, hers] = cluster.servers as [Station, Station]
    operator = houseHttp(other.url, cluster.operatorToken())
  })
  afterEach(async () => {
    if (link.stuck) link.heal()
    await cluster.heal()
    await until('her server is ready', () => cluster.isReady(hers))
  })
  afterAll(async () => {
    await cluster?.close()
    await link?.close()
  })

  const createLot = (title: string, durationMs: number, item?: { images: { url: string }[] }) =>
    operator.createAuction({ title, tags: [], openingBid: 1_000, durationMs, ...(item && { item }) })

  test('CLIENT47 her server freezes as she bids: the bid counts, her rival answers, and her page moves on', async () => {
    const { buffer, mimeType } = toPhotoFile('vase.png', 192)
    const { url } = await operator.uploadPicture(new Uint8Array(buffer), mimeType)
    const vase = await createLot('A vase', hourMs, { images: [{ url }] })
    const ada = await signIn(hers.url, await issueToken(operator, 'ada'))
    await waitForStoredCode(ada)
    const ben = await signIn(other.url, await issueToken(operator, 'ben'))
    // Any close within the recovery time is extended. tests/sim/last-second.test.ts covers the very last second.
    const { id, closesAt } = await createLot('A clock', 20_000)
    for (const page of [ada, ben]) await goTo(page, `#/auction/${id}`)
    await typeBid(ada, '50')

    hers.pause()
    await pressBid(ada)
    await waitForText(ada, 'You are in the lead with a maximum of $50.')
    await waitForText(ada, extendedWords)
    await keepScreenshot(ada, 'failing-1-bid-counted')

    await until('the first deadline has passed', () => Date.now() > closesAt)
    await typeBid(ben, '80')
    await pressBid(ben)
    await waitForText(ada, 'You have been outbid')

    await goTo(ada, '#/bids')
    await waitForText(ada, 'Your bid: $50')
    await goTo(ada, `#/auction/${vase.id}`)
    const readPicture = `[...document.images].find(({ naturalWidth, src }) => naturalWidth > 0 && src.includes('uploads'))?.src`
    await expect.poll(() => ada.evaluate(readPicture)).toBe(other.url + url)
    await keepScreenshot(ada, 'failing-1-moved')
  })

  test('TAP6 she reloads while her server is frozen, and then dead: the page starts and takes her bid', async () => {
    const sale = await apiOf(operator).createSale({
      body: {
        title: 'Spring gala',
        mode: 'silent',
        closesAt: Date.now() + hourMs,
      },
    })
    await operator.send('POST', `/sales/${sale.id}/lots`, { lot: '1', title: 'A quilt', openingBid: 1_000 })
    const token = await issueToken(operator, 'ivy')
    await houseHttp(other.url, token).enterSale(sale.id)
    const page = await signIn(hers.url, token)
    await goTo(page, `#/auction/${sale.id}:1`)
    await waitForStoredCode(page)
    const stored = await page.evaluate<string[]>(`caches.keys()
      .then(([name]) => caches.open(name))
      .then((cache) => cache.keys())
      .then((requests) => requests.map(({ url }) => new URL(url).pathname))`)
    expect(stored.filter((path) => !path.startsWith('/assets/'))).toEqual(['/'])
    expect(stored.filter((path) => /office-|desk-page/.test(path))).toEqual([])

    hers.pause()
    await page.reload({ waitUntil: 'commit' })
    await typeBid(page, '50')
    await pressBid(page)
    await waitForText(page, 'You are in the lead with a maximum of $50.')

    await hers.kill()
    for (const hash of ['#/bids', `#/sale/${sale.id}`, `#/auction/${sale.id}:1`]) {
      await goTo(page, hash)
      await page.reload({ waitUntil: 'commit' })
      await waitForText(page, 'A quilt')
    }
    await typeBid(page, '60')
    await pressBid(page)
    await waitForText(page, 'You are in the lead with a maximum of $60.')
  })

  test('CLIENT48 her server is cut off while she leads and is outbid: she learns of it in time to bid again', async () => {
    const token = await issueToken(operator, 'cy')
    const rival = houseHttp(other.url, await issueToken(operator, 'dan'))
    const page = await signIn(hers.url, token)
    const { id } = await createLot('A lamp', 15_000)
    await houseHttp(hers.url, token).placeBid({ auctionId: id, amount: 2_000 })
    await goTo(page, `#/auction/${id}`)
    await waitForText(page, 'You are in the lead')

    link.stuck = true
    await rival.placeBid({ auctionId: id, amount: 3_000 })
    await waitForText(page, 'You have been outbid')
    await keepScreenshot(page, 'failing-2-outbid')
    await typeBid(page, '60')
    await pressBid(page)
    await waitForText(page, 'You are in the lead with a maximum of $60.')
  })

  test('CLIENT21 while all servers are cut off, no view claims the lead', async () => {
    const token = await issueToken(operator, 'eve')
    const sale = await apiOf(operator).createSale({ body: { title: 'Rugs', closesAt: Date.now() + hourMs } })
    const { id } = await apiOf(operator).createLot({
      id: sale.id,
      body: {
        lot: '1',
        title: 'A rug',
        tags: [],
        openingBid: 1_000,
      },
    })
    await houseHttp(hers.url, token).enterSale(sale.id)
    await houseHttp(hers.url, token).placeBid({ auctionId: id, amount: 2_000 })
    const pages = new Map<string, Page>()
    for (const [name, hash] of Object.entries({
      lot: `#/auction/${id}`,
      cards: `#/sale/${sale.id}`,
      bids: '#/bids',
    })) {
      const page = await signIn(hers.url, token)
      await goTo(page, hash)
      await waitForText(page, 'You are in the lead')
      pages.set(name, page)
    }

    cluster.nodes[0]?.pause()
    for (const [name, page] of pages) {
      await waitForText(page, 'The site cannot take bids right now')
      await waitForText(page, 'You were in the lead')
      expect(await page.getByText('You are in the lead').count()).toBe(0)
      await keepScreenshot(page, `failing-cut-off-${name}`)
    }

    cluster.nodes[0]?.resume()
    for (const page of pages.values()) await waitForText(page, 'You are in the lead')
  })

  test('CLIENT49 her server dies at the fair warning of a live sale: the desk waits, and she wins', async () => {
    const sellerToken = await issueToken(operator, 'abe', 'seller')
    const seller = houseHttp(other.url, sellerToken)
    const sale = await apiOf(seller).createSale({ body: { title: 'Clocks', mode: 'live' } })
    await apiOf(seller).createLot({
      id: sale.id,
      body: { lot: '1', title: 'A station clock', tags: [], openingBid: 10_000 },
    })
    const auctionId = lotIdOf(sale.id, '1')
    const token = await issueToken(operator, 'fay')
    const rival = houseHttp(other.url, await issueToken(operator, 'gus'))
    for (const bidder of [houseHttp(other.url, token), rival]) await bidder.enterSale(sale.id)
    const desk = await signIn(other.url, sellerToken, { width: 1280, height: 800 })
    await goTo(desk, `#/desk/${sale.id}`)
    await findButton(desk, 'Open lot 1').click()
    const page = await signIn(hers.url, token)
    await goTo(page, `#/auction/${auctionId}`)
    await until('the lot is open', async () => (await seller.auction(auctionId)).status === 'open')
    await rival.placeBid({ auctionId, amount: 10_000, kind: 'exact' })
    // A page hears only the warnings that come after it has subscribed.
    await waitForText(page.locator('.bid-button'), '$110')
    await findButton(desk, /^Sell to.*100/).waitFor()
    await findButton(desk, 'Fair warning').click()
    await waitForText(page, 'Fair warning')

    await hers.kill()
    await waitForText(desk, 'online bidders are reconnecting')
    await findButton(desk, /^Sell to/).click()
    await waitForText(desk, 'The lot has not ended.')
    await keepScreenshot(desk, 'failing-4-desk')
    await pressBid(page)
    await waitForText(page, 'You are in the lead')

    await findButton(desk, /^Sell to.*110/).click()
    await waitForText(page, 'You won')
    await keepScreenshot(page, 'failing-4-won')
  })
})

describe.runIf(here)('with one server', () => {
  let start: () => Promise<House>
  let house: House
  let operator: HouseHttp

  beforeAll(async () => {
    const port = await freePort()
    start = () => startHouse({ dataDir: join(folder, 'single'), port })
    house = await start()
    operator = houseHttp(house.url, house.operatorToken(), 3)
  })
  afterAll(() => house?.stop())

  test('CLIENT49 it restarts during a staggered close: she can still bid, and the lots keep their distance', async () => {
    const token = await issueToken(operator, 'ada')
    const page = await signIn(house.url, token)
    const closesAt = Date.now() + 20_000
    const sale = await apiOf(operator).createSale({
      body: { title: 'A gala', closesAt, closesEveryMs: 5_000 },
    })
    await houseHttp(house.url, token).enterSale(sale.id)
    const ids: AuctionId[] = []
    for (const lot of ['1', '2', '3']) {
      const { id } = await apiOf(operator).createLot({
        id: sale.id,
        body: {
          lot,
          title: `Basket ${lot}`,
          tags: [],
          openingBid: 1_000,
        },
      })
      ids.push(id)
    }
    await goTo(page, `#/auction/${ids[0]}`)
    await typeBid(page, '20')

    await house.stop('SIGKILL')
    await waitForText(page, 'Out of date')
    house = await start()
    await waitForText(page, extendedWords)
    await pressBid(page)
    await waitForText(page, 'You are in the lead with a maximum of $20.')
    await keepScreenshot(page, 'failing-3-restarted')

    const closes = await Promise.all(ids.map(async (id) => (await operator.auction(id)).closesAt))
    const [firstClose = 0] = closes
    expect(firstClose).toBeGreaterThan(closesAt)
    expect(closes.map((one) => one - firstClose)).toEqual([0, 5_000, 10_000])
  })

  test.each([
    ['briefly', 0, 'Your bid was accepted', 1],
    ['for minutes', 600_000, 'When we checked, you had no bid on this lot', 0],
  ])(
    'ROOM7 the site is down %s: her page says so, and later what became of her bid',
    async (_, skipMs, words, bidCount) => {
      const { id } = await operator.createAuction({
        title: 'A bowl',
        tags: [],
        openingBid: 1_000,
        durationMs: hourMs,
      })
      const page = await signIn(house.url, await issueToken(operator, 'ben'))
      await page.clock.install()
      await page.goto(`${house.url}/#/auction/${id}`)
      await page.reload()
      await typeBid(page, '30')

      house.process.kill('SIGSTOP')
      await pressBid(page)
      await house.stop('SIGKILL')
      await waitForText(page, 'The site is not responding')
      await waitForText(page, 'Your bid is still being sent')
      await page.clock.fastForward(skipMs)
      if (bidCount === 0) {
        await waitForText(page, 'Your bid may not have arrived')
        await page.clock.fastForward(61_000)
      }
      await keepScreenshot(page, `failing-5-down-${bidCount}`)

      house = await start()
      await waitForText(page, words)
      await findLink(page, 'A bowl').waitFor()
      await keepScreenshot(page, `failing-5-back-${bidCount}`)
      expect(await operator.auction(id)).toMatchObject({ bidCount })
    },
  )

  // The long recovery would move the lots of any later test.
  test('after a restart, the open sale page and the projector show the new closing time', async () => {
    await apiOf(operator).configureHouse({ body: { recoveryMs: 4.5 * hourMs } })
    const sale = await apiOf(operator).createSale({
      body: {
        title: 'A ball',
        timeZone: 'UTC',
        closesAt: Date.now() + hourMs,
      },
    })
    const { id } = await apiOf(operator).createLot({
      id: sale.id,
      body: { lot: '1', title: 'A cake', openingBid: 1_000 },
    })
    const phone = await signIn(house.url, await issueToken(operator, 'cy'))
    const projector = await signIn(house.url, house.operatorToken(), { width: 1280, height: 800 })
    await goTo(phone, `#/sale/${sale.id}`)
    await goTo(projector, `#/projector/${sale.id}`)
    for (const page of [phone, projector]) await waitForText(page, 'Bidding closes')

    await house.stop('SIGKILL')
    house = await start()

    await waitForText(phone.locator('.sale-cover'), /^4 h \d+ min left$/)
    const { closesAt } = await operator.auction(id)
    const time = new Date(closesAt).toLocaleTimeString('en-US', { timeZone: 'UTC', timeStyle: 'short' })
    const words = new RegExp(`Bidding closes.*${time.replace(/\s/, '.')}`)
    for (const page of [phone, projector]) await waitForText(page, words)
    await keepScreenshot(phone, 'failing-6-sale')
  })

  test('FAIR9 it restarts, and staff close a sale: the question names the bidders, and a live lot needs a second yes', async () => {
    await operator.send('POST', '/house', { recoveryMs: 300_000 })
    onTestFinished(async () => {
      await operator.send('POST', '/house', { recoveryMs: 30_000 })
    })
    const timed = await apiOf(operator).createSale({
      body: { title: 'Books', closesAt: Date.now() + hourMs },
    })
    const live = await apiOf(operator).createSale({ body: { title: 'Clocks', mode: 'live' } })
    for (const { id } of [timed, live])
      await apiOf(operator).createLot({
        id,
        body: { lot: '1', title: 'A first lot', tags: [], openingBid: 1_000 },
      })
    const clock = lotIdOf(live.id, '1')
    await apiOf(operator).openLot({ id: clock })
    const bidder = await signIn(house.url, await issueToken(operator, 'cleo'))
    await goTo(bidder, `#/auction/${clock}`)
    const phone = await signIn(house.url, house.operatorToken())
    const laptop = await signIn(house.url, house.operatorToken(), { width: 1280, height: 800 })
    await goTo(phone, `#/manage/${timed.id}/evening`)
    await goTo(laptop, `#/manage/${live.id}/evening`)
    await findButton(laptop, 'Pause').waitFor()

    await house.stop('SIGKILL')
    house = await start()
    await until('the question says that bidders are reconnecting', async () => {
      await pressInMore(phone, 'Close now', 'Bidding')
      const isWarned = (await phone.locator('#question').innerText()).includes('bidders are reconnecting')
      if (!isWarned) await findButton(phone, 'Go back').click()
      return isWarned
    })
    await keepScreenshot(phone, 'failing-5-close-timed')

    await pressInMore(laptop, 'Close the remaining lots', 'Bidding')
    await findButton(laptop, 'Close the lots').click()
    await waitForText(laptop, 'Their bids on the open lot may still be on the way.')
    await keepScreenshot(laptop, 'failing-5-close-live')
    expect((await operator.auction(clock)).status).toBe('open')
    await findButton(laptop, 'End it without them').click()
    await waitForText(laptop, 'Bidding has ended.')
    expect((await operator.auction(clock)).status).toBe('passed')
  })
})
