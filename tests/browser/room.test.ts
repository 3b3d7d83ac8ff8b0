/** What a guest's phone loads in a large sale, and what it says about a bid on bad Wi-Fi. */
import { sum } from 'es-toolkit'
import type { Request } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { tokenOf } from '../../bench/load/token.ts'
import { createGala } from '../../bench/room/gala.ts'
import { measurePhone, openPhone } from '../../bench/room/phone.ts'
import { apiOf } from '../../clients/core/api/index.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium } from '../support/browser.ts'
import { findButton, findLink, waitForText } from '../support/journey.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { startSocketBlocker } from '../support/socket-blocker.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
let house: House
let browser: Browser
let saleId: SaleId

beforeAll(async () => {
  if (!here) return
  house = await startHouse({ dataDir, env: { MARTILLO_REGISTRATIONS_BURST: '5' } })
  saleId = await createGala(houseHttp(house.url, house.operatorToken()), 200)
  browser = await openChromium()
}, 180_000)
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  removeFolder(dataDir)
})

test.runIf(here)(
  'a phone loads what it shows, learns of rivals without a request, and finds any lot',
  async () => {
    const page = await openPhone(browser, house.url, saleId)
    // A page uses HTTP if its socket takes over a second to open, so its time stands still until then.
    const nowMs = Date.now()
    await page.clock.install({ time: nowMs - 60_000 })
    await page.clock.pauseAt(nowMs)
    page.once('websocket', (socket) => socket.once('framereceived', () => void page.clock.resume()))
    const figures = await measurePhone(page, `${house.url}/#/sale/${saleId}`, 0)
    expect(figures.firstVisitBytes).toBeLessThan(800_000)
    expect(figures.returnBytes).toBeLessThan(40_000)
    expect(figures.requests).toEqual(['/sales/:id/first-screen'])

    const requests: string[] = []
    page.on('request', (request) => request.resourceType() === 'fetch' && requests.push(request.url()))
    for (const [name, amount, asking] of [
      ['bea', 20_000, /^Bid \$2\d\d/],
      ['carl', 30_000, /^Bid \$3\d\d/],
    ] as const) {
      const rival = houseHttp(house.url, await tokenOf(house.url, house.operatorToken(), name))
      await rival.enterSale(saleId)
      await page.clock.fastForward(10_000)
      await rival.send('POST', '/bids', { auctionId: `${saleId}:1`, amount, kind: 'exact' })
      await findButton(page, asking).waitFor()
    }
    await waitForText(page.locator('.lot-card').first(), 'You have been outbid')
    expect(requests).toEqual([])

    await page.getByLabel('Search the lots').fill('150')
    await findLink(page, /Lot 150/).waitFor()
    await page.getByLabel('Search the lots').fill('')
    await findLink(page, /Lot 2\b/).waitFor()
    await page.locator('.sale-giving').scrollIntoViewIfNeeded()
    await findLink(page, /Lot 200/).waitFor()
    await page.close()
  },
  180_000,
)

test.runIf(here)(
  'ROOM7 CLIENT42 a bid is shown as sending, accepted or not placed, also after a reload',
  async () => {
    const page = await openPhone(browser, house.url, saleId)
    const code: Promise<number>[] = []
    const weigh = (request: Request) =>
      /\.(js|css)$/.test(request.url()) && code.push(request.sizes().then((sizes) => sizes.responseBodySize))
    page.on('requestfinished', weigh)
    let lost = 'bid_accepted'
    await page.clock.install()
    await page.routeWebSocket(/\/ws$/, (socket) => {
      const server = socket.connectToServer()
      // A look-up is a bid that is a day old. It gets through, and so does its response.
      let isLookingUp = false
      socket.onMessage((frame) => {
        const isLookUp = frame.includes('"ageMs":86400000')
        isLookingUp ||= isLookUp
        if (isLookUp || !frame.includes(lost)) server.send(frame)
      })
      server.onMessage((frame) => (frame.includes(lost) && !isLookingUp) || socket.send(frame))
    })
    async function bidAndReload(): Promise<void> {
      await findButton(page, /Place bid/).click()
      await waitForText(page, 'Your bid is still being sent')
      await page.reload()
    }
    await page.goto(`${house.url}/#/auction/${saleId}:5`)
    await findButton(page, /Place bid/).waitFor()
    await page.locator('.notice-stack').waitFor({ state: 'attached' })
    // Stop listening, because a `sizes()` call that is pending when the page closes rejects.
    page.off('requestfinished', weigh)
    expect(sum(await Promise.all(code))).toBeLessThan(100_000)
    await bidAndReload()
    await waitForText(page, 'Your bid was accepted')
    const rival = houseHttp(house.url, await tokenOf(house.url, house.operatorToken(), 'gus'))
    await rival.enterSale(saleId)
    await rival.send('POST', '/bids', { auctionId: `${saleId}:5`, amount: 90_000 })
    await waitForText(page, 'You have been outbid')
    await page.getByText('Your bid was accepted').waitFor({ state: 'detached' })

    lost = 'place_bid'
    await findLink(page, 'Next lot').click()
    await bidAndReload()
    await waitForText(page, 'Your bid may not have arrived')
    await page.clock.fastForward(61_000)
    await waitForText(page, 'Your bid was not placed')
    await page.close()
  },
  180_000,
)

test.runIf(here)(
  'going back declines an open question, and a reload brings back no dismissed announcement',
  async () => {
    const operator = houseHttp(house.url, house.operatorToken())
    const sale = await apiOf(operator).createSale({ body: { title: 'Fair', mode: 'silent' } })
    const terms = { lot: '2', title: 'A quilt', tags: [], openingBid: 2_000, durationMs: 3_600_000 }
    const lot = await apiOf(operator).createLot({ id: sale.id, body: terms })
    const token = await tokenOf(house.url, house.operatorToken(), 'hana')
    await houseHttp(house.url, token).enterSale(sale.id)
    const page = await browser.newPage()
    await page.goto(`${house.url}/#/sign-in/${token}`)
    await waitForText(page, 'You are signed in.')

    await page.goto(`${house.url}/#/sale/${sale.id}`)
    await findLink(page, /Lot 2\b/).click()
    await page.locator('#bid-amount').fill('9000')
    await findButton(page, /Place bid/).click()
    await waitForText(page, 'Do you mean')
    await page.goBack()
    await page.getByText('Do you mean').waitFor({ state: 'detached' })
    expect((await operator.bids(lot.id, {})).bids).toEqual([])

    await operator.send('POST', `/sales/${sale.id}/announce`, { text: 'Dinner is served' })
    await findButton(page, 'Got it').click()
    let hasAnnouncement = false
    page.on('websocket', (socket) =>
      socket.on('framereceived', ({ payload }) => {
        hasAnnouncement ||= payload.includes('Dinner is served')
      }),
    )
    // A page whose socket is slow to open reads over HTTP.
    page.on('requestfinished', (request) => {
      hasAnnouncement ||= request.url().endsWith('/evening')
    })
    await page.reload()
    await expect.poll(() => hasAnnouncement, { timeout: 60_000 }).toBe(true)
    await findLink(page, 'My bids').click()
    await waitForText(page, 'Your bids will appear here.')
    expect(await findButton(page, 'Got it').count()).toBe(0)
    await operator.send('POST', `/sales/${sale.id}/announce`, { text: 'Ten minutes left' })
    await waitForText(page, 'Ten minutes left')
    await page.close()
  },
  180_000,
)

test.runIf(here)('the leader of a lot that is withdrawn is told so in My bids', async () => {
  const operator = houseHttp(house.url, house.operatorToken())
  const { id } = await operator.createAuction({ title: 'A kite', openingBid: 2_000, durationMs: 3_600_000 })
  const token = await tokenOf(house.url, house.operatorToken(), 'ines')
  await houseHttp(house.url, token).send('POST', '/bids', { auctionId: id, amount: 2_000 })
  const page = await browser.newPage()
  await page.goto(`${house.url}/#/sign-in/${token}`)
  await waitForText(page, 'You are signed in.')
  await findLink(page, 'My bids').click()
  await waitForText(page, 'A kite')
  await page.locator('.notice-stack').waitFor({ state: 'attached' })

  await operator.manage(id, 'cancel')
  await waitForText(page, '“A kite” is no longer for sale')
  await page.close()
})

test.runIf(here)(
  'ROOM10 a phone that was offline learns in one exchange that it is outbid',
  async () => {
    const page = await openPhone(browser, house.url, saleId)
    const rival = houseHttp(house.url, await tokenOf(house.url, house.operatorToken(), 'fred'))
    await rival.enterSale(saleId)
    let online = Promise.resolve<unknown>(undefined)
    let cut = async (): Promise<void> => undefined
    let sent: { type: string; frames?: { path?: string }[] }[] = []
    await page.routeWebSocket(/\/ws$/, async (socket) => {
      await online
      const server = socket.connectToServer()
      sent = []
      cut = () => socket.close({ code: 1012 })
      socket.onMessage((frame) => {
        sent.push(JSON.parse(String(frame)))
        server.send(frame)
      })
    })
    await page.goto(`${house.url}/#/auction/${saleId}:120`)
    await findButton(page, /Place bid/).click()
    await waitForText(page, 'You are in the lead')
    await page.goto(`${house.url}/#/sale/${saleId}`)
    await waitForText(page, 'Make a donation')

    const requests: string[] = []
    page.on('request', (request) => request.resourceType() === 'fetch' && requests.push(request.url()))
    online = cut().then(() => rival.send('POST', '/bids', { auctionId: `${saleId}:120`, amount: 90_000 }))
    await waitForText(page.locator('.notice-stack'), /outbid/)

    const paths = sent.find(({ type }) => type === 'batch')?.frames?.map(({ path }) => path)
    expect(paths).toContain(`/sales/${saleId}/paddle?brief=true`)
    // A regular customer's purchases and events in earlier sales are not read.
    // No lot has ended, so this sale's results are not read either.
    const history = paths?.filter((path = '') => /purchases|streams|status=/.test(path)) ?? []
    expect(history).toHaveLength(1)
    for (const path of history) expect(path).toMatch(/saleId=|from=/)
    expect(requests.filter((url) => url.includes('/bids'))).toEqual([])
    await page.close()
  },
  180_000,
)

test.runIf(here)('the office names a limit that turns guests away', async () => {
  const register = () => fetch(`${house.url}/buyers`, { method: 'POST', body: '{"name":"Guest"}' })
  await Promise.all(Array.from({ length: 30 }, register))
  const page = await browser.newPage()
  await page.goto(`${house.url}/#/sign-in/${house.operatorToken()}`)
  await findLink(page, 'Office').click()
  await waitForText(page, /Registrations refused: \d+.*MARTILLO_REGISTRATIONS_BURST/)
})

test.runIf(here)(
  'CLIENT54 where WebSockets are blocked, a guest sees a lot, bids and learns that they are outbid',
  async () => {
    const proxy = await startSocketBlocker(house.url)
    const token = await tokenOf(house.url, house.operatorToken(), 'dora')
    const rival = houseHttp(house.url, await tokenOf(house.url, house.operatorToken(), 'emil'))
    for (const bidder of [houseHttp(house.url, token), rival]) await bidder.enterSale(saleId)
    const page = await browser.newPage()
    await page.goto(`${proxy.url}/#/sign-in/${token}`)
    await waitForText(page, 'You are signed in.')

    await page.goto(`${proxy.url}/#/auction/${saleId}:9`)
    await findButton(page, /Place bid/).click()
    await waitForText(page, 'You are in the lead')
    await rival.send('POST', '/bids', { auctionId: `${saleId}:9`, amount: 90_000 })
    await waitForText(page, 'You have been outbid')
    await page.close()
    proxy.close()
  },
  180_000,
)
