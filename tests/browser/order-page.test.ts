/**
 * What follows a sale as its buyer and its seller meet it, in Chromium: on the page of the lot, of the order, and under their
 * account. Left out, and said so, where Chromium is not installed or no PostgreSQL runs.
 */

import { chmodSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { AuctionId, SubjectId } from '../../protocol/ids.ts'
import { hasPostgres } from '../../services/after-sale/testing/postgres.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { call, type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { vouchFor } from '../support/vouch.ts'
import { findingsOn } from './views.ts'

const here = hasChromium() && hasPostgres
const dataDir = temporaryFolder()
const manualDir = temporaryFolder()
const complaints: string[] = []
let house: House
/** Has no providers, so staff mark every step. */
let manual: House
let browser: Browser
/** What the carrier answers; 202: not yet. */
let carrierStatus = 200
const carrier = createServer((request, response) => {
  const body = carrierStatus === 422 ? '{"reason":"no such address"}' : '{"trackingNumber":"MX-1"}'
  request.resume().on('end', () => response.writeHead(carrierStatus).end(body))
})
/** Buyers whose payments are refused. */
const broke = new Set<string>()
const bank = createServer(async (request, response) => {
  const { order } = (await json(request)) as { readonly order: { readonly buyerId: string } }
  response.writeHead(broke.has(order.buyerId) ? 402 : 200).end()
})

beforeAll(async () => {
  if (!here) return
  // The database server may run as another user.
  for (const folder of [dataDir, manualDir]) chmodSync(folder, 0o755)
  const urlOf = async (server: Server): Promise<string> => {
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  }
  const env = {
    MARTILLO_DELIVERY_URL: await urlOf(carrier),
    MARTILLO_PAYMENTS_URL: await urlOf(bank),
    MARTILLO_PROVIDERS: 'simulated',
    MARTILLO_SECOND_CHANCE_MS: '3600000',
  }
  house = await startHouse({ dataDir, args: ['--after-sale'], env })
  manual = await startHouse({ dataDir: manualDir, args: ['--after-sale'] })
  browser = await openChromium()
})
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  await manual?.stop()
  carrier.close()
  bank.close()
  for (const folder of [dataDir, manualDir]) removeFolder(folder)
})

/** Somebody signed in on a page of its own, as wide as a phone. */
async function pageOf(token: string, url = house.url): Promise<Page> {
  const page = await (await browser.newContext({ viewport: { width: 390, height: 800 } })).newPage()
  page.setDefaultTimeout(60_000)
  page.on('pageerror', (error) => complaints.push(String(error)))
  page.on('console', (message) => {
    if (message.type() === 'error') complaints.push(message.text())
  })
  await page.goto(url)
  const identity = JSON.stringify({ token, name: 'Reader' })
  await page.evaluate(`localStorage.setItem('martillo.identity', ${JSON.stringify(identity)})`)
  await page.reload()
  return page
}

/** The page is no wider than the screen. */
const fits = async (page: Page): Promise<boolean> =>
  await page.evaluate<boolean>('document.documentElement.scrollWidth <= window.innerWidth')

test.runIf(here)('AFTER14 a lot that is bought is delivered, on the page, within seconds', async () => {
  const operator = houseHttp(house.url, house.operatorToken())
  await vouchFor(operator, 'sara')
  const { token: sellerToken } = await operator.issueToken({
    subject: 'sara' as SubjectId,
    roles: ['seller'],
  })
  const seller = houseHttp(house.url, sellerToken)
  const terms = { openingBid: 100, buyNow: 1_250, durationMs: 3_600_000 }
  const { id } = await seller.createAuction({ ...terms, title: "A ship's clock" })
  const { token } = await operator.registerBuyer({ name: 'Ada', interests: [] })
  const ada = await pageOf(token)
  const sara = await pageOf(sellerToken)
  for (const page of [ada, sara]) await page.goto(`${house.url}/#/auction/${id}`)
  await ada.getByRole('button', { name: /Buy now/ }).click()
  await ada.getByRole('dialog').getByRole('button', { name: /Buy/ }).click()
  await ada.getByText('You won this lot').waitFor()
  for (const page of [ada, sara]) {
    const panel = page.getByRole('region', { name: 'After the sale' })
    await panel.getByText('Paid, packed and delivered.').waitFor()
    await panel.getByText('Packed (simulated)').waitFor()
    await expect.poll(() => panel.locator('.step[data-tone="done"]').allTextContents()).toHaveLength(4)
    expect(await fits(page)).toBe(true)
  }

  await ada.getByRole('link', { name: 'View order' }).click()
  await ada.getByRole('heading', { name: "A ship's clock" }).waitFor()
  await ada.getByText('MX-1').first().waitFor()
  const pdf = ada.getByRole('button', { name: 'Invoice (PDF)' })
  await apiOf(operator).issueAuctionInvoices({ id })
  const [download] = await Promise.all([ada.waitForEvent('download'), pdf.click()])
  expect(download.suggestedFilename()).toMatch(/\.pdf$/)
  expect(complaints).toEqual([])
})

test.runIf(here)('AFTER14 an order that cannot be delivered says so while it is looked at', async () => {
  const operator = houseHttp(house.url, house.operatorToken())
  const { id: auctionId } = await operator.createAuction({
    title: 'A sextant',
    openingBid: 100,
    buyNow: 900,
    durationMs: 3_600_000,
  })
  const { token } = await operator.registerBuyer({ name: 'Bob', interests: [] })
  carrierStatus = 202
  await apiOf(houseHttp(house.url, token)).buyNow({ id: auctionId as AuctionId })
  const bob = await pageOf(token)
  await bob.goto(`${house.url}/#/account`)
  const bought = bob.getByRole('region', { name: 'Your purchases' })
  await bought.getByText('On its way').waitFor()
  await bought.getByText('A sextant').click()
  await bob.locator('.step[data-tone="now"]').getByText('Delivery').waitFor()
  carrierStatus = 422
  const [order] = (await operator.saleOrders({ auction: auctionId })).orders
  const staff = await pageOf(house.operatorToken())
  await staff.goto(bob.url())
  await staff.getByText('The carrier did not deliver the lot (no such address).').waitFor()
  await apiOf(operator).markOrder({ id: order?.id ?? '', body: { status: 'failed' } })
  await bob.getByText('Reason: no such address. The payment was refunded.').waitFor()
  await expect
    .poll(() => bob.locator('.step').allTextContents())
    .toEqual(
      ['Sold', 'Paid', 'Packed', 'Delivery failed', 'Returned to stock', 'Refunded'].map((text) =>
        expect.stringContaining(text),
      ),
    )
  expect(await fits(bob)).toBe(true)

  const stranger = await pageOf((await operator.registerBuyer({ name: 'Eve', interests: [] })).token)
  await stranger.goto(bob.url())
  await stranger.getByText('This order does not exist or belongs to another account.').waitFor()
  const all = await pageOf(house.operatorToken())
  await all.goto(`${house.url}/#/account`)
  await all.getByRole('region', { name: 'All orders' }).getByText('Cancelled').waitFor()
})

test.runIf(here)('PAGE12 the underbidder sees who else watches, and later buys the unpaid lot', async () => {
  carrierStatus = 200
  const operator = houseHttp(house.url, house.operatorToken())
  const { id: auctionId } = await operator.createAuction({
    title: 'A globe',
    openingBid: 100,
    durationMs: 3_600_000,
  })
  const register = (name: string) => operator.registerBuyer({ name, interests: [] })
  const second = await register('Cy')
  const first = await register('Di')
  broke.add(first.id)
  const cy = await pageOf(second.token)
  const di = await pageOf(first.token)
  for (const page of [di, cy]) {
    await page.goto(`${house.url}/#/auction/${auctionId}`)
    await page.getByRole('heading', { name: 'A globe' }).waitFor()
  }
  await cy.getByText('2 watching').waitFor()
  await houseHttp(house.url, second.token).placeBid({ auctionId, amount: 1_000 })
  await houseHttp(house.url, first.token).placeBid({ auctionId, amount: 2_000 })
  await apiOf(operator).closeAuction({ id: auctionId })
  await cy.getByText('2 watching').waitFor({ state: 'hidden' })

  await cy.goto(`${house.url}/#/account`)
  const offers = cy.getByRole('region', { name: 'Second-chance offer' })
  await offers.getByRole('button', { name: 'Accept A globe' }).click()
  await cy.getByRole('dialog').getByRole('button', { name: 'Go back' }).click()
  expect(await apiOf(houseHttp(house.url, second.token)).listOffers()).toMatchObject({
    offers: [{ status: 'open' }],
  })
  expect(await findingsOn(cy)).toEqual([])
  await offers.getByRole('button', { name: 'Accept A globe' }).click()
  await cy.getByRole('dialog').getByRole('button', { name: 'Accept' }).click()
  await cy.getByRole('region', { name: 'Your purchases' }).getByText('Delivered').waitFor()
  await expect.poll(() => offers.isVisible()).toBe(false)
})

/** Starts and ends in the dialog of the step `packed`. */
async function holdAndLift(seller: Page, buyer: Page): Promise<void> {
  await seller.getByRole('button', { name: 'Put on hold' }).click()
  await seller.getByLabel('Why must it wait?').fill('Chipped')
  await seller.getByRole('button', { name: 'Hold the lot' }).click()
  await buyer.getByText('On hold').first().waitFor()
  await expect.poll(() => buyer.getByText('Chipped').count()).toBe(0)

  await seller.getByRole('button', { name: 'Resolve' }).click()
  await seller.getByRole('dialog').getByText('On hold: Chipped.').waitFor()
  await seller.getByRole('button', { name: 'Lift the hold' }).click()
  await seller.getByRole('button', { name: 'Mark as packed' }).click()
}

test.runIf(here)(
  'AFTER30 the seller marks an order on its page and in the office, and the buyer sees it',
  async () => {
    const operator = houseHttp(manual.url, manual.operatorToken())
    await vouchFor(operator, 'sara')
    const { token: sellerToken } = await operator.issueToken({
      subject: 'sara' as SubjectId,
      roles: ['seller'],
    })
    const terms = { title: 'A globe', openingBid: 100, buyNow: 900, durationMs: 3_600_000 }
    const { id } = await houseHttp(manual.url, sellerToken).createAuction(terms)
    const { token } = await operator.registerBuyer({ name: 'Ada', interests: [] })
    await apiOf(houseHttp(manual.url, token)).buyNow({ id })
    const ada = await pageOf(token, manual.url)
    const sara = await pageOf(sellerToken, manual.url)
    for (const page of [ada, sara]) {
      await page.goto(`${manual.url}/#/auction/${id}`)
      await page.getByRole('link', { name: 'View order' }).click()
      await page.locator('.order').first().getByText('Pick-up', { exact: true }).waitFor()
    }
    for (const [name, shown] of [
      ['Mark as paid', 'Awaiting packing'],
      ['Mark as packed', 'Ready for pick-up'],
      ['Mark as delivered', 'Paid, packed and delivered.'],
    ] as const) {
      if (name === 'Mark as packed') await sara.goto(`${manual.url}/#/office/orders`)
      if (name !== 'Mark as paid') await sara.getByRole('link', { name: 'A globe' }).waitFor()
      await sara.getByRole('button', { name }).click()
      if (name === 'Mark as packed') await holdAndLift(sara, ada)
      await expect.poll(() => ada.getByRole('button', { name }).count()).toBe(0)
      await sara.getByRole('dialog').getByRole('button', { name }).click()
      await ada.getByText(shown).waitFor()
    }
    await expect.poll(() => ada.getByText('simulated').count()).toBe(0)
    await sara.getByText('No orders are waiting.').waitFor()
    expect(await fits(sara)).toBe(true)
  },
)

test.runIf(here)(
  "AFTER40 AFTER42 AFTER43 staff release a buyer's lots, confirm a new address, and send a lot again",
  async () => {
    const operator = houseHttp(manual.url, manual.operatorToken())
    const ask = async (method: string, path: string, body: object, token = manual.operatorToken()) =>
      (await call(manual.url, method, path, { token, body })).body
    const { id: saleId } = await ask('POST', '/sales', { title: 'Clocks', closesAt: Date.now() + 3_600_000 })
    const manager = await operator.issueToken({ subject: 'max' as SubjectId, roles: ['seller'] })
    await ask('PUT', `/sales/${saleId}/staff/max`, { jobs: ['manager'] })
    const eve = await operator.registerBuyer({ name: 'Eve', interests: [], postalAddress: '1 Main St' })
    await ask('POST', `/sales/${saleId}/paddle`, {}, eve.token)
    for (const lot of ['1', '2']) {
      await ask('POST', `/sales/${saleId}/lots`, { lot, title: `Clock ${lot}`, openingBid: 10_000 })
      await ask('POST', '/bids', { auctionId: `${saleId}:${lot}`, amount: 10_000 }, eve.token)
    }
    await ask('POST', `/sales/${saleId}/close`, { reason: 'Time is up' })

    const page = await pageOf(manager.token, manual.url)
    const dialog = page.getByRole('dialog')
    async function confirm(name: string, shot: string): Promise<void> {
      await dialog.getByRole('button', { name }).waitFor()
      expect(await findingsOn(page)).toEqual([])
      await keepScreenshot(page, shot)
      await dialog.getByRole('button', { name }).click()
      await dialog.waitFor({ state: 'hidden' })
    }

    await page.goto(`${manual.url}/#/office/orders`)
    await page.getByRole('button', { name: 'Release 2 lots' }).click()
    await dialog.getByText(/Unpaid or disputed: .*200\.00/).waitFor()
    await confirm('Release 2 lots', 'orders-release')

    await page.getByRole('button', { name: 'Mark 2 lots as packed' }).click()
    await confirm('Mark 2 lots as packed', 'orders-pack')
    await ask('PATCH', `/buyers/${eve.id}`, { postalAddress: '2 Side St' }, eve.token)
    await page.getByRole('button', { name: 'Check the address of 2 lots' }).click()
    await dialog.getByText('2 Side St').waitFor()
    await confirm('Confirm the new address', 'orders-address')

    const [failed] = (await operator.saleOrders({ buyer: eve.id })).orders
    await apiOf(operator).markOrder({
      id: failed?.id ?? '',
      body: { status: 'failed', reason: 'Nobody was at home' },
    })
    await page.getByRole('button', { name: 'Resolve' }).click()
    await confirm('Send again', 'orders-send-again')
    await page.getByRole('button', { name: 'To pack 1' }).waitFor()
  },
)

test.runIf(here)(
  "AFTER30 a clerk packs a buyer's lots together, and finds them among all orders",
  async () => {
    const operator = houseHttp(manual.url, manual.operatorToken())
    const ask = async (method: string, path: string, body: object, token = manual.operatorToken()) =>
      (await call(manual.url, method, path, { token, body })).body
    const { id: saleId } = await ask('POST', '/sales', { title: 'Chairs', closesAt: Date.now() + 3_600_000 })
    const clerk = await operator.issueToken({ subject: 'cal' as SubjectId, roles: ['seller'] })
    await ask('PUT', `/sales/${saleId}/staff/cal`, { jobs: ['clerk'] })
    const bea = await operator.registerBuyer({ name: 'Bea', interests: [], postalAddress: '1 Main St' })
    await ask('POST', `/sales/${saleId}/paddle`, {}, bea.token)
    for (const lot of ['1', '2', '3']) {
      await ask('POST', `/sales/${saleId}/lots`, { lot, title: `Chair ${lot}`, openingBid: 12_300 })
      await ask('POST', '/bids', { auctionId: `${saleId}:${lot}`, amount: 12_300 }, bea.token)
    }
    await ask('POST', `/sales/${saleId}/close`, { reason: 'Time is up' })
    const listOrders = async () => (await operator.saleOrders({ buyer: bea.id })).orders
    await expect.poll(listOrders).toHaveLength(3)
    for (const { auctionId, id } of await listOrders())
      if (auctionId !== `${saleId}:3`) await apiOf(operator).markOrder({ id, body: { status: 'paid' } })

    const page = await pageOf(clerk.token, manual.url)
    await page.goto(`${manual.url}/#/office/orders`)
    await page.getByRole('button', { name: 'To pack 2' }).click()
    await page.getByRole('link', { name: 'Lot 2 · Chair 2' }).waitFor()
    await page.getByRole('link', { name: 'Lot 1 · Chair 1' }).waitFor()
    const slip = page.getByRole('button', { name: 'Packing slip' })
    const [download] = await Promise.all([page.waitForEvent('download'), slip.click()])
    expect(download.suggestedFilename()).toMatch(/\.pdf$/)
    expect(await findingsOn(page)).toEqual([])
    expect(await fits(page)).toBe(true)
    await keepScreenshot(page, 'orders-to-pack', { fullPage: true })

    const name = 'Mark 2 lots as packed'
    await page.getByRole('button', { name }).click()
    await page.getByRole('dialog').getByText('not ready: Lot 3 · Chair 3').waitFor()
    await page.getByRole('dialog').getByRole('button', { name }).click()
    await page.getByRole('dialog').waitFor({ state: 'hidden' })
    await page.getByRole('button', { name: 'To deliver 2' }).waitFor()

    await page.getByRole('button', { name: 'All orders 3' }).click()
    await expect.poll(() => page.getByRole('link', { name: /^Lot \d · Chair/ }).count()).toBe(3)
    expect(await page.locator('main').textContent()).not.toContain('123.00')
  },
)
