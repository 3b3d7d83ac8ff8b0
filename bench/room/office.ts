/** Holds office pages open in Chromium, each for another operator, so that a build's own pages decide what they cost. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { HouseHttp } from '../../clients/core/index.ts'
import { type Browser, openChromium } from '../../tests/support/browser.ts'
import type { Setting } from './guests.ts'

/** The sale's overview, and its sections. Several people work at the door and the checkout. */
const salePages = [
  '',
  '',
  '/catalogue',
  '/guests',
  '/guests',
  '/door',
  '/door',
  '/door',
  '/checkout',
  '/checkout',
  '/results',
  '/invoices',
  '/evening',
  '/giving',
  '/settlement',
  '/history',
]
const housePages = ['', '/people', '/balances', '/payments']
/** Time for the last page's first reads, which are not part of any phase. */
const settleMs = 3_000

export class OpenOffice {
  readonly #browser: Browser
  #requestCount = 0
  /** Once all pages have loaded, each request is worth a look. */
  #isOpen = false

  private constructor(browser: Browser) {
    this.#browser = browser
  }

  static async open(http: HouseHttp, { saleId, url }: Setting): Promise<OpenOffice> {
    const office = new OpenOffice(await openChromium())
    const routes = [
      ...salePages.map((page) => `manage/${saleId}${page}`),
      ...housePages.map((page) => `office${page}`),
    ]

    try {
      for (const [at, route] of routes.entries()) {
        const { token } = await http.send<{ token: string }>('POST', '/tokens', {
          subject: `staff-${at}`,
          roles: ['operator', 'seller'],
        })
        await office.#openPage(url, token, route)
      }
      await sleep(settleMs)
      office.takeRequestCount()
      office.#isOpen = true
      return office
    } catch (error) {
      await office.close()
      throw error
    }
  }

  /** The pages' HTTP requests to the API since the last call. */
  takeRequestCount(): number {
    const count = this.#requestCount
    this.#requestCount = 0
    return count
  }

  close(): Promise<void> {
    return this.#browser.close()
  }

  async #openPage(url: string, token: string, route: string): Promise<void> {
    const page = await this.#browser.newPage({ reducedMotion: 'reduce', serviceWorkers: 'block' })
    page.setDefaultTimeout(60_000)
    page.on('request', (request) => {
      if (request.resourceType() !== 'fetch') return
      this.#requestCount += 1
      if (this.#isOpen)
        process.stderr.write(`room: the page ${route} requested ${new URL(request.url()).pathname}\n`)
    })

    await page.goto(`${url}/#/sign-in/${token}`)
    await page.waitForURL(({ hash }) => !hash.includes('sign-in'))
    await page.goto(`${url}/#/${route}`)
    await page.locator('h1').first().waitFor()
  }
}
