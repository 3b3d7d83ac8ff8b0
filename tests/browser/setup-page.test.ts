/** The office's Setup shows what a provider will refuse, in Chromium. */
import { expect, onTestFinished, test } from 'vitest'
import { hasChromium, openChromium } from '../support/browser.ts'
import { waitForText } from '../support/journey.ts'
import { removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { FakeStripe } from '../support/stripe/fake-stripe.ts'
import { findingsOn, screens } from './views.ts'

test.runIf(hasChromium())(
  'a mail preset brings its quota, and a read-only key is refused with what it lacks',
  async () => {
    const dataDir = temporaryFolder()
    const stripe = await FakeStripe.start()
    const env = { MARTILLO_PAYMENTS_URL: stripe.url }
    const [house, browser] = await Promise.all([startHouse({ dataDir, env }), openChromium()])
    onTestFinished(async () => {
      await Promise.all([browser.close(), house.stop()])
      stripe.close()
      removeFolder(dataDir)
    })
    const page = await browser.newPage({ viewport: screens.desktop, reducedMotion: 'reduce' })
    await page.goto(`${house.url}/#/sign-in/${house.operatorToken()}`)
    await page.locator('a[href="#/office"]').waitFor({ state: 'attached' })
    await page.goto(`${house.url}/#/office/setup`)
    for (const [label, quota] of Object.entries({ Brevo: '300', 'Amazon SES (us-east-1)': '200' })) {
      await page.getByLabel('Mail provider').selectOption({ label })
      await expect.poll(() => page.getByLabel('Daily limit of messages').inputValue()).toBe(quota)
    }
    stripe.forbidden = /^POST/
    await page.getByLabel('Secret key', { exact: true }).fill(stripe.key)
    await page.keyboard.press('Enter')
    await waitForText(page, 'The key lacks these permissions: Checkout Sessions (write)')
    await keepScreenshot(page, 'setup/refused-key', { fullPage: true })
    expect(await findingsOn(page)).toEqual([])
  },
)
