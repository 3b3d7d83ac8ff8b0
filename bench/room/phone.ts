/** Measures what a real browser, the size of a phone, downloads as a guest: HTTP responses and socket frames. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { SaleId } from '../../protocol/ids.ts'
import { houseHttp } from '../../tests/support/bidder.ts'
import type { Browser, Page } from '../../tests/support/browser.ts'
import { nameRequest } from './traffic.ts'

export interface PhoneFigures {
  readonly firstVisitBytes: number
  readonly returnBytes: number
  readonly idleRequests: number
  /** The kinds of API request that it made. */
  readonly requests: readonly string[]
}

/** Opens a blank page, with an empty cache, for a signed-in guest who has a paddle. */
export async function openPhone(browser: Browser, url: string, saleId: SaleId): Promise<Page> {
  const { token } = await houseHttp(url).send<{ token: string }>('POST', '/buyers', { name: 'Phone' })
  await houseHttp(url, token).enterSale(saleId)
  const page = await browser.newPage({ viewport: { width: 390, height: 844 }, deviceScaleFactor: 3 })
  page.setDefaultTimeout(60_000)
  await page.goto(`${url}/#/sign-in/${token}`)
  await page.waitForURL((address) => !address.hash.includes('sign-in'))
  await page.goto('about:blank')
  await (await page.context().newCDPSession(page)).send('Network.clearBrowserCache')
  return page
}

/** Visits the catalogue, bids on its first lot, comes back, and waits for `idleMs`. */
export async function measurePhone(page: Page, saleUrl: string, idleMs: number): Promise<PhoneFigures> {
  const network = await page.context().newCDPSession(page)
  const requests: string[] = []
  const inFlight = new Set<unknown>()
  let bytes = 0
  let count = 0
  await network.send('Network.enable')
  network.on('Network.loadingFinished', ({ encodedDataLength }) => {
    bytes += encodedDataLength
  })
  network.on('Network.webSocketFrameReceived', ({ response }) => {
    bytes += response.payloadData.length
  })
  page.on('request', (request) => {
    count += 1
    inFlight.add(request)
    // A page also fetches its own code.
    if (request.resourceType() === 'fetch' && !request.url().includes('/assets/'))
      requests.push(nameRequest(request.url()))
  })
  page.on('requestfinished', (request) => inFlight.delete(request))
  page.on('requestfailed', (request) => inFlight.delete(request))
  async function measure(step: () => Promise<unknown>, result: string): Promise<number> {
    const before = bytes
    await step()
    await page.getByText(result).first().waitFor()
    for (let seen = -1; seen !== count || inFlight.size > 0; await sleep(1_500)) seen = count
    return bytes - before
  }

  const firstVisitBytes = await measure(() => page.goto(saleUrl), 'Make a donation')
  await page.locator('.lot-card').first().click()
  await measure(() => page.getByRole('button', { name: 'Place bid' }).click(), 'You are in the lead')
  const returnBytes = await measure(() => page.goBack(), 'Make a donation')
  const before = count
  await sleep(idleMs)
  return { firstVisitBytes, returnBytes, idleRequests: count - before, requests: [...new Set(requests)] }
}
