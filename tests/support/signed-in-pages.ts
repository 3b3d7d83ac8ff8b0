/**
 * Keeps a test file's signed-in pages from one test to the next, because starting the office costs far more than moving within it.
 * A test that resizes its page, replaces its socket or signs out must close the page at its end.
 */
import type { BrowserContextOptions } from 'playwright-core'
import { afterEach, beforeEach, expect } from 'vitest'
import type { Browser, Page } from './browser.ts'

interface Site {
  readonly browser: Browser
  readonly url: string
}

type OpenPage = (token: string, address: string, options: BrowserContextOptions) => Promise<Page>

const reportBlockedContent =
  "addEventListener('securitypolicyviolation', (event) => reportError(new Error(event.violatedDirective)))"

/** An earlier test's toast must not pass for the confirmation that the next test waits for. */
const blankToasts = `for (const toast of document.querySelectorAll('.toast')) {
  toast.textContent = ''
  toast.style.display = 'none'
}`

/** Leaves for a page that shows no data, so that the next test finds nothing of this one. An unsaved form closes the page instead. */
async function putAside(page: Page, url: string): Promise<void> {
  if (!page.url().startsWith(url)) return await page.close()

  await page.unrouteAll({ behavior: 'ignoreErrors' })
  await page.mouse.move(0, 0)
  const hasLeft = await page.evaluate(`new Promise((resolve) => {
    const before = document.querySelector('main h1')
    const look = () => {
      if (location.hash !== '#/verify' || document.querySelector('dialog[open]')) resolve(false)
      else if (before?.isConnected) setTimeout(look, 10)
      else resolve(before !== null)
    }
    location.hash = '#/verify'
    look()
  })`)
  if (hasLeft) await page.evaluate(blankToasts)
  else await page.close()
}

/**
 * Call it while the file's tests are declared. Each call of the result gives the running test a page of its own.
 * An uncaught error in a page, or content that the page's policy blocks, fails the test.
 */
export function keepSignedInPages(getSite: () => Site): OpenPage {
  const idle = new Map<string, Page>()
  const inUse = new Map<Page, string>()
  const errors: string[] = []

  async function signIn(token: string, options: BrowserContextOptions): Promise<Page> {
    const { browser, url } = getSite()
    const page = await browser.newPage(options)
    page.setDefaultTimeout(Number(process.env['TEST_JOURNEY_TIMEOUT_MS'] ?? 60_000))
    page.on('pageerror', (error) => errors.push(String(error)))
    await page.addInitScript(reportBlockedContent)

    await page.goto(`${url}/#/sign-in/${token}`)
    await page.locator('.account-link', { hasNotText: /Sign in|Entrar/ }).waitFor({ state: 'attached' })
    return page
  }

  // Not after a test, because the screenshots of a failure are taken then.
  beforeEach(async () => {
    for (const [page, key] of inUse) {
      inUse.delete(page)
      if (idle.has(key)) await page.close()
      if (!page.isClosed()) await putAside(page, getSite().url)
      if (!page.isClosed()) idle.set(key, page)
    }
  })
  afterEach(() => expect(errors.splice(0)).toEqual([]))

  return async (token, address, options) => {
    const key = JSON.stringify([token, options])
    const kept = idle.get(key)
    idle.delete(key)

    const page = kept ?? (await signIn(token, options))
    inUse.set(page, key)
    await page.goto(`${getSite().url}/#/${address}`)
    return page
  }
}
