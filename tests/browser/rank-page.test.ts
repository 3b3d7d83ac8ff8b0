/**
 * A reverse auction in which suppliers see only their rank, viewed by a supplier and by the buyer in
 * Chromium. Skipped with a message if Chromium is not installed.
 */
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { SubjectId } from '../../protocol/ids.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
let house: House
let browser: Browser
const complaints: string[] = []

beforeAll(async () => {
  if (!here) return
  house = await startHouse({ dataDir })
  browser = await openChromium()
})
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  removeFolder(dataDir)
})

async function signedIn(token: string): Promise<Page> {
  const page = await (await browser.newContext()).newPage()
  page.setDefaultTimeout(60_000)
  page.on('pageerror', (error) => complaints.push(String(error)))
  const kept = JSON.stringify(JSON.stringify({ token }))
  await page.addInitScript({ content: `localStorage.setItem('martillo.identity', ${kept})` })
  return page
}

test.runIf(here)(
  'RANK3, RANK4 a supplier sees its own place change, and the buyer sees every bid',
  async () => {
    const operator = houseHttp(house.url, house.operatorToken())
    const seller = await operator.issueToken({ subject: 'buyer-of-work' as SubjectId, roles: ['seller'] })
    const supplier = await operator.registerBuyer({ name: 'Ada', interests: [] })
    const rival = await operator.registerBuyer({ name: 'Bob', interests: [] })
    const buyer = await signedIn(seller.token)
    await buyer.goto(`${house.url}/#/sell`)
    await buyer.getByLabel('Format').selectOption('reverse')
    await buyer.getByLabel('Suppliers see').selectOption('rank')
    await buyer.getByLabel('Title').fill('Paint the hall')
    await expect.poll(() => buyer.getByLabel('Currency').inputValue()).toBe('USD')
    await buyer.getByLabel('Currency').selectOption('EUR')
    await buyer.getByLabel('Opening bid').fill('5000')
    await buyer.getByRole('button', { name: 'Open the auction' }).click()
    await buyer.getByRole('heading', { name: 'Paint the hall' }).waitFor()
    const id = buyer.url().split('/').at(-1) as never

    const page = await signedIn(supplier.token)
    await page.goto(`${house.url}/#/auction/${id}`)
    await page.locator('#bid-amount').fill('4000')
    await page.getByRole('button', { name: 'Place sealed bid' }).click()
    await page.getByText('You are in the lead', { exact: true }).waitFor()
    await houseHttp(house.url, rival.token).placeBid({ auctionId: id, amount: 355_500 })
    await page.getByText('You are ranked number 2').waitFor()
    expect(await page.content()).not.toContain('3,555')
    await expect.poll(() => page.getByRole('button', { name: 'Withdraw your bid' }).isVisible()).toBe(false)

    await buyer.getByText('3,555').waitFor()
    const offers = buyer.getByRole('region', { name: 'All bids, best first' }).getByRole('listitem')
    await expect.poll(() => offers.allTextContents()).toEqual(['€3,555 · Bidder 2', '€4,000 · Bidder 1'])
    await page.getByRole('button', { name: 'Lower your sealed bid' }).click()
    await page.getByText('You are ranked number 2').waitFor()
    await buyer.getByText('€3,950').waitFor()
    await expect.poll(() => offers.count()).toBe(2)
    expect(complaints).toEqual([])
  },
)
