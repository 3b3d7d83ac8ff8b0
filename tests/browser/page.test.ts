/**
 * The bidder's pages in Chromium: the auction list, a live auction, registering, bidding, being outbid, a
 * server restart, and a sale with a paddle. Skipped if Chromium is not installed.
 */

import { afterAll, beforeAll, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { SubjectId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import {
  freePort,
  type House,
  martillo,
  removeFolder,
  startHouse,
  succeeded,
  temporaryFolder,
  until,
} from '../support/processes.ts'
import { vouchFor } from '../support/vouch.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
let house: House
let port: number
let browser: Browser
let page: Page
const complaints: string[] = []

beforeAll(async () => {
  if (!here) return
  port = await freePort()
  house = await startHouse({ dataDir, port })
  browser = await openChromium()
  page = await openPage(await browser.newContext())
})
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  removeFolder(dataDir)
})

/** Opens a page and records its errors. */
async function openPage(context: ReturnType<Page['context']>): Promise<Page> {
  const opened = await context.newPage()
  opened.setDefaultTimeout(60_000)
  opened.on('pageerror', (error) => complaints.push(String(error)))
  opened.on('console', (message) => {
    // Chromium logs the expected refusals for a missing paddle and for missing after-sale services.
    const isRefusal = /\/paddle(\?|$)|\/after-sale\//.test(message.location().url)
    if (
      message.type() === 'error' &&
      !isRefusal &&
      !/ERR_CONNECTION|ERR_INTERNET_DISCONNECTED|WebSocket connection/.test(message.text())
    )
      complaints.push(message.text())
  })
  return opened
}

test.runIf(here)(
  'a person finds an auction, registers, bids, is outbid live, and outlives the house',
  async () => {
    const operator = houseHttp(house.url, house.operatorToken())
    const auction = await operator.createAuction({
      title: "A ship's clock",
      tags: ['clocks'],
      openingBid: 1_000,
      durationMs: 3_600_000,
    })
    await page.goto(house.url)
    await page.getByText("A ship's clock").click()
    await page.getByRole('heading', { name: "A ship's clock" }).waitFor()
    await page.getByText('$10').first().waitFor()

    // The chart's code is loaded on demand, and the server may be unreachable at that moment.
    const chartCode = /price-chart/
    await page.route(chartCode, (route) => route.abort('connectionrefused'))
    await page.locator('#bid-amount').fill('15.00')
    await page.getByRole('button', { name: 'Register to bid' }).click()
    await page.getByLabel('Your name').fill('Ada')
    await page.getByRole('button', { name: 'Register', exact: true }).click()
    await page.getByText('You are in the lead with a maximum of $15.').waitFor()

    const { token } = await operator.registerBuyer({ name: 'Bob', interests: [] })
    await houseHttp(house.url, token).placeBid({ auctionId: auction.id, amount: 3_000 })
    await page.getByText('$15.50').first().waitFor()
    await page
      .getByText(/outbid/i)
      .first()
      .waitFor()

    await page.unroute(chartCode)
    await house.stop('SIGKILL')
    await page
      .getByText(/reconnecting/i)
      .first()
      .waitFor()
    house = await startHouse({ dataDir, port })
    await page
      .getByText(/reconnecting/i)
      .first()
      .waitFor({ state: 'hidden' })
    await page.locator('#bid-amount').fill('40.00')
    await page.getByRole('button', { name: 'Place bid' }).click()
    await page.getByText('You are in the lead with a maximum of $40.').waitFor()
    await page.locator('.chart canvas').waitFor()
    expect((await operator.auction(auction.id)).price).toBe(3_100)

    await page.goto(`${house.url}/#/bids`)
    const own = page.getByRole('list', { name: /Your bids/ })
    await own.getByText('You are in the lead').waitFor()
    await own.getByText("A ship's clock").waitFor()
    expect(complaints).toEqual([])
  },
)

test.runIf(here)(
  'CLIENT19, CLIENT20, CLIENT21 a page that hears nothing says so in time, and is current at once when it hears again',
  async () => {
    const operator = houseHttp(house.url, house.operatorToken())
    const { id } = await operator.createAuction({
      title: 'A sextant',
      tags: [],
      openingBid: 1_000,
      durationMs: 3_600_000,
    })
    // A fake clock makes the page's timeouts independent of the machine's load.
    const tab = await openPage(page.context())
    await tab.clock.install()
    /**
     * The clock can pause only at a future time, which may already have passed on a busy machine, so this
     * retries.
     */
    const pauseTime = (): Promise<void> =>
      until('time stands still', async () => {
        const soon = await tab.evaluate(() => Date.now() + 500)
        return await tab.clock.pauseAt(soon).then(
          () => true,
          () => false,
        )
      })
    const heartbeatMs = 15_000
    const stale = tab.locator('.standing[data-tone=stale]')
    await tab.goto(`${house.url}/#/auction/${id}`)
    await tab.locator('#bid-amount').fill('15.00')
    await tab.getByRole('button', { name: 'Place bid' }).click()
    await tab.getByText('You are in the lead', { exact: true }).waitFor()
    const { token } = await operator.registerBuyer({ name: 'Cy', interests: [] })
    const rival = houseHttp(house.url, token)

    await pauseTime()
    await tab.context().setOffline(true)
    await tab.clock.runFor(1_000)
    await stale.waitFor()
    await rival.placeBid({ auctionId: id, amount: 3_000 })
    await expect.poll(() => tab.getByText(/You are in the lead|^Open$/).allTextContents()).toEqual([])
    await expect.poll(() => tab.getByText('You were in the lead at that time.').isVisible()).toBe(true)
    // Long enough for the silent socket to time out, and for the reconnect backoff.
    await tab.clock.runFor(2 * heartbeatMs)
    // With the clock paused no backoff can expire, so only the network event can trigger the reconnect.
    const connects = tab.waitForEvent('websocket')
    await tab.context().setOffline(false)
    await connects
    await tab.clock.resume()
    await tab.getByText('You have been outbid').waitFor()

    // The server hangs without closing the socket.
    house.process.kill('SIGSTOP')
    try {
      await pauseTime()
      await tab.clock.runFor(1.5 * heartbeatMs)
      await expect.poll(() => stale.isVisible()).toBe(true)
      await expect.poll(() => tab.getByRole('button', { name: 'Place bid' }).isVisible()).toBe(false)
    } finally {
      house.process.kill('SIGCONT')
    }
    await tab.clock.resume()
    await stale.waitFor({ state: 'hidden' })
    await tab.getByText('You have been outbid').waitFor()
    expect(complaints).toEqual([])
  },
)

/** User text that would run as markup if a page failed to escape it. */
const script = (name: string): string =>
  `${name} <img src=x onerror="window.broken='${name}'"><script>broken</script>`

test.runIf(here)(
  'PADDLE1, PADDLE3, SALE5, SALE7, SALE8, SALE10, SALE11, CLERK8 a person joins a sale, is approved, sees what a lot costs, bids within its limit and wins',
  async () => {
    const operator = houseHttp(house.url, house.operatorToken())
    await vouchFor(operator, 'abe')
    const { token } = await operator.issueToken({ subject: 'abe' as SubjectId, roles: ['seller'] })
    const seller = houseHttp(house.url, token)
    const sale = await apiOf(seller).createSale({
      body: {
        title: script('Clocks'),
        place: script('Great Room'),
        charges: {
          premium: [{ from: 0, basisPoints: 2_500 }],
          taxBasisPoints: 2_000,
          taxOn: 'premium',
          feePerLot: 0,
        },
        needsApproval: true,
      },
    })
    for (const lot of ['2', '1'])
      await apiOf(seller).createLot({
        id: sale.id,
        body: {
          lot,
          title: script(`Globe ${lot}`),
          tags: [],
          openingBid: 1_000,
          durationMs: 3_600_000 * Number(lot),
          item: {
            estimate: script('20'),
            description: { es: `**Viejo** ${script('mundo')}`, en: `**Old** ${script('world')}` },
            images: [{ url: 'https://images.example/globe.svg', alt: script('A globe') }],
            provenance: [script('Blaeu')],
            [script('maker')]: script('Blaeu'),
          },
        },
      })
    const first = lotIdOf(sale.id, '1')
    const second = lotIdOf(sale.id, '2')

    const tab = await openPage(await browser.newContext())
    const contentType = 'image/svg+xml'
    const body = '<svg xmlns="http://www.w3.org/2000/svg" width="40" height="30"/>'
    await tab.route('https://images.example/*', (route) => route.fulfill({ contentType, body }))
    await tab.goto(house.url)
    await tab.getByRole('main').getByRole('link', { name: 'All sales and results' }).click()
    await tab.getByRole('heading', { name: 'Clocks' }).click()
    const front = tab.locator('.front')
    await front.getByRole('link', { name: 'Globe 1' }).waitFor()
    await tab.getByRole('button', { name: 'Register to bid' }).click()
    await tab.getByLabel('Your name').fill(script('Dora'))
    await tab.getByRole('button', { name: 'Register', exact: true }).click()
    // Registering on a sale's page also requests the paddle.
    await tab.getByText('Paddle 1 is awaiting approval').waitFor()
    await expect.poll(() => tab.locator('#bid-amount').isVisible()).toBe(false)
    const { origins } = await tab.context().storageState()
    const kept = origins[0]?.localStorage.find(({ name }) => name === 'martillo.identity')?.value ?? ''
    const own = houseHttp(house.url, (JSON.parse(kept) as { token: string }).token)
    const { bidderId } = await own.paddle(sale.id)
    await apiOf(seller).admitBidder({ id: sale.id, body: { bidderId, status: 'approved', limit: 200_000 } })
    await tab.getByText('Your limit is $2,000, and you have $2,000 left.').waitFor()

    await front.getByText('Bid another amount').click()
    const amount = front.locator('#bid-amount')
    await amount.fill('3000')
    await front.getByText('Your limit for this sale lets you bid up to $2,000 on this lot.').waitFor()
    await front.getByRole('button', { name: 'Place bid' }).click()
    await tab.getByRole('button', { name: 'Bid $3,000' }).click()
    const refusal = front.getByText('ask the seller for a higher limit')
    await refusal.waitFor()
    // The refusal goes when staff raise the limit.
    await apiOf(seller).admitBidder({ id: sale.id, body: { bidderId, status: 'approved', limit: 400_000 } })
    await refusal.waitFor({ state: 'detached' })
    await apiOf(seller).admitBidder({ id: sale.id, body: { bidderId, status: 'approved', limit: 200_000 } })
    await amount.fill('1000')
    await front.getByText('You would pay at most $1,300').waitFor()
    await front.getByRole('button', { name: 'Place bid' }).click()
    await tab.getByRole('button', { name: 'Bid $1,000' }).click()
    await front.getByText('You are in the lead', { exact: true }).waitFor()
    await tab.getByText('Your limit is $2,000, and you have $1,000 left.').waitFor()

    await apiOf(seller).announce({ id: first, body: { text: script('The stand is later') } })
    await front.getByText('The stand is later').waitFor()
    await apiOf(seller).announce({ id: first, body: { kind: 'fair_warning', text: 'Fair warning' } })
    await front.getByText('Fair warning').waitFor()
    await tab.evaluate(`new MutationObserver(() => {
      window.wasHeld ||= document.querySelector('.front .bid-button[data-held=subject]') !== null
    }).observe(document.querySelector('.front'), { attributes: true, childList: true, subtree: true })`)
    await seller.manage(first, 'close')
    await front.getByText('You won this lot').waitFor()
    await front.getByRole('link', { name: 'Globe 2' }).waitFor()
    // The lot's title comes from the catalogue, and its button only with its snapshot.
    await expect.poll(() => tab.evaluate('window.wasHeld')).toBe(true)
    await tab.getByRole('button', { name: 'Results' }).click()
    await tab.getByRole('list', { name: 'Lots' }).getByText('You won').waitFor()
    // Reopening features the lot again, with the reader in the lead.
    await apiOf(seller).reopenLot({ id: first, body: { reason: 'a bid was not seen' } })
    await front.getByRole('link', { name: 'Globe 1' }).waitFor()
    await front.getByText('You are in the lead', { exact: true }).waitFor()
    await tab.getByText('Your limit is $2,000, and you have $1,000 left.').waitFor()
    await seller.manage(first, 'close')
    await front.getByRole('link', { name: 'Globe 2' }).waitFor()

    // A lot's own page has the same bid box, and a link back to its sale.
    await tab.goto(`${house.url}/#/auction/${second}`)
    await tab.getByText('You would pay at most $13').waitFor()
    await tab.getByRole('link', { name: 'Clocks' }).waitFor()
    const described = tab.locator('.lot-description')
    await described.locator('strong', { hasText: 'Old' }).waitFor()
    await expect.poll(() => described.locator('strong', { hasText: 'Viejo' }).isVisible()).toBe(false)
    await described.getByText('español').click()
    await described.locator('strong', { hasText: 'Viejo' }).waitFor()
    await until('the image is there', () =>
      tab
        .locator('.lot-images img')
        .evaluate((image) => (image as unknown as { naturalWidth: number }).naturalWidth === 40),
    )
    await apiOf(seller).admitBidder({ id: sale.id, body: { bidderId, status: 'blocked' } })
    await tab.getByText('Paddle 1 is blocked').waitFor()
    await tab.goto(`${house.url}/#/bids`)
    await tab
      .getByRole('list', { name: /Your bids/ })
      .getByText('Globe 1')
      .waitFor()

    expect(await tab.evaluate("'broken' in window")).toBe(false)
    expect(complaints).toEqual([])
  },
)

test.runIf(here)('a guest on a phone bids in three screens, and no tap does more than it shows', async () => {
  const operator = houseHttp(house.url, house.operatorToken())
  const sale = await apiOf(operator).createSale({ body: { title: 'Gala', conditions: 'Pay tonight.' } })
  const terms = { tags: [], openingBid: 2_500, increments: [{ from: 0, step: 500 }], durationMs: 3_600_000 }
  const { id } = await apiOf(operator).createLot({
    id: sale.id,
    body: { ...terms, lot: '1', title: 'A quilt' },
  })
  const later = { ...terms, lot: '7', title: 'A clock', opensAt: Date.now() + 3_600_000 }
  const { id: laterId } = await apiOf(operator).createLot({ id: sale.id, body: later })
  const phone = await openPage(await browser.newContext({ viewport: { width: 390, height: 844 } }))
  const button = (name: string) => phone.getByRole('button', { name, exact: true })
  const countBids = async () => (await operator.bids(id, {})).bids.length

  // A guest who changes their mind has not bid.
  await phone.goto(`${house.url}/#/auction/${id}`)
  await button('Register to bid').click()
  await button('Close').click()
  await button('$35').click()
  expect((await button('Register to bid').boundingBox())?.y).toBeGreaterThan(760)
  await button('Register to bid').click()
  await phone.getByText('Your bid of $35 on “A quilt”').waitFor()
  await phone.getByLabel('Your name').fill('Maya')
  await phone.getByLabel('I accept the conditions of sale').check()
  await button('Register').click()
  await phone.getByText('You are in the lead with a maximum of $35.').waitFor()
  expect(await countBids()).toBe(1)

  // The price after a bid that is beaten at once is the leader's.
  const rival = houseHttp(house.url, (await operator.registerBuyer({ name: 'Bob', interests: [] })).token)
  await rival.enterSale(sale.id)
  await rival.placeBid({ auctionId: id, amount: 3_200 })
  const rows = phone.locator('.history-row')
  await rows.filter({ hasText: /You.*automatic bid.*\$35/ }).waitFor()
  await expect.poll(() => rows.filter({ hasText: 'immediately outbid' }).textContent()).not.toContain('$')

  // Each double tap is one bid, whether it is beaten at once or leads.
  await rival.placeBid({ auctionId: id, amount: 4_700 })
  for (const [shown, count, result] of [
    ['$45', 4, 'another bidder’s maximum beats it'],
    ['$52', 5, 'You are in the lead with a maximum of $52.'],
  ] as const) {
    await button('Place bid').filter({ hasText: shown }).dblclick({ delay: 60 })
    await phone.getByText(result).waitFor()
    expect(await countBids()).toBe(count)
  }
  await button('Raise your maximum').click()
  await expect.poll(() => phone.locator('#bid-amount:focus').inputValue()).toBe('')
  expect(await countBids()).toBe(5)

  await phone.getByRole('link', { name: 'Next lot' }).click()
  await phone.getByRole('link', { name: 'Previous lot' }).waitFor()
  await phone.getByLabel('Your maximum bid').fill('200')
  await button('Leave a maximum bid').dblclick({ delay: 60 })
  await phone.getByText('Your maximum is $200.').waitFor()
  await phone.getByLabel('Your maximum bid').fill('50')
  await button('Change your maximum bid').click()
  await button('Go back').click()
  await phone.reload()
  await phone.getByText('Your maximum is $200.').waitFor()
  await phone.getByLabel('Your maximum bid').fill('50')
  await button('Change your maximum bid').click()
  await button('Change to $50').click()
  await phone.getByText('Your maximum is $50.').waitFor()
  expect((await operator.auction(laterId)).status).toBe('scheduled')
  expect(complaints).toEqual([])
  await phone.context().close()
})

test.runIf(here)('CLIENT32 a link signs a browser in, and its token leaves the address', async () => {
  const args = [
    'token',
    '--role',
    'seller',
    '--subject',
    'gallery',
    '--url',
    house.url,
    '--data',
    dataDir,
    '--json',
  ]
  const { link } = JSON.parse(succeeded(await martillo(args)).stdout) as { link: string }
  const own = await openPage(await browser.newContext())
  await own.goto(link)
  await own.getByText('You are signed in.').waitFor()
  expect(own.url()).not.toContain('sign-in')
  await own.goto(`${house.url}/#/account`)
  await own.getByText('gallery', { exact: true }).first().waitFor()
  await own.context().close()
})
