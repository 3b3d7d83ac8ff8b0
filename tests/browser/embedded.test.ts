/**
 * `<martillo-auction>` in Chromium, embedded in examples/marketplace.mjs, which is another origin with a
 * strict content security policy. Skipped with a message if Chromium is not installed.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium } from '../support/browser.ts'
import {
  collect,
  type House,
  removeFolder,
  root,
  startHouse,
  temporaryFolder,
  until,
} from '../support/processes.ts'
import { translatePage } from '../support/readers.ts'
import { keepScreenshot } from '../support/screenshots.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
let house: House
let browser: Browser
let marketplace: ChildProcess | undefined

beforeAll(async () => {
  if (!here) return
  house = await startHouse({ dataDir })
  browser = await openChromium()
})
afterAll(async () => {
  marketplace?.kill()
  await browser?.close()
  await house?.stop()
  removeFolder(dataDir)
})

test.runIf(here)('CLIENT28 a page on another origin bids through <martillo-auction>', async () => {
  const operator = houseHttp(house.url, house.operatorToken())
  const auction = await operator.createAuction({
    title: "A ship's clock",
    openingBid: 10_000,
    durationMs: 3_600_000,
  })
  marketplace = spawn(
    process.execPath,
    [join(root, 'examples/marketplace.mjs'), house.url, auction.id, '0'],
    { env: { ...process.env, MARTILLO_TOKEN: house.operatorToken() } },
  )
  const { stdout, stderr } = collect(marketplace)
  await until('the marketplace listens', () => stdout().includes('\n'))
  const { listening } = JSON.parse(stdout()) as { listening: string }

  const page = await browser.newPage()
  page.setDefaultTimeout(120_000)
  const complaints: string[] = []
  page.on('pageerror', (error) => complaints.push(String(error)))
  page.on('console', (message) => {
    if (message.type() === 'error') complaints.push(message.text())
  })
  await page.goto(listening)
  await page.getByText("A ship's clock").waitFor()
  const other = await operator.createAuction({ title: 'A sextant', openingBid: 500, durationMs: 3_600_000 })
  const embed = (id: string) =>
    page.locator('martillo-auction').evaluate((element, next) => element.setAttribute('auction', next), id)
  await page.locator('#bid-amount').fill('120')

  // ROOM7: the element follows a bid that has no prompt response, even if the host page has gone on to another lot.
  house.process.kill('SIGSTOP')
  try {
    await page.getByRole('button', { name: 'Place bid' }).click()
    await page.getByText('Your bid is still being sent').waitFor()
    await embed(other.id)
  } finally {
    house.process.kill('SIGCONT')
  }
  await page.getByText("Your bid was accepted A ship's clock").waitFor()
  await page.getByText('A sextant').waitFor()
  await embed(auction.id)
  await page.getByText('You are in the lead', { exact: true }).waitFor()
  const bids = await operator.bids(auction.id, {})
  expect(bids.bids).toMatchObject([{ price: 10_000 }])

  // TAP11: the rest happens in translation.
  await translatePage(page)

  // A rival bids higher. The reader's token stops working, and the host page supplies a new one after two error pages.
  await page.route('**/token*', (route) => route.fulfill({ body: '<h1>Back soon</h1>' }), { times: 2 })
  const { token } = await operator.issueToken({ subject: 'ben' as never, roles: ['bidder'] })
  await houseHttp(house.url, token).placeBid({ auctionId: auction.id, amount: 20_000 })
  await page.getByText('You have been outbid', { exact: true }).waitFor()
  await expect.poll(() => page.locator('.lot-price').textContent()).toBe('$122.50')
  await apiOf(operator).revokeTokens({ body: { subject: 'marketplace:ada' as never } })
  await page.locator('#bid-amount').fill('300')
  await page.getByRole('button', { name: /bid/i }).last().click()
  await page.getByText('You are in the lead', { exact: true }).waitFor()
  await keepScreenshot(page, 'embedded', { fullPage: true })
  expect({ complaints, stderr: stderr() }).toEqual({ complaints: [], stderr: '' })
})
