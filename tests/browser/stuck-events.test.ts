/** An operator sees an event that the site refuses, and skips it. */
import { expect, onTestFinished, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import { folderForTest, houseForTest } from '../support/backups.ts'
import { houseHttp } from '../support/bidder.ts'
import { hasChromium, openChromium } from '../support/browser.ts'
import { findButton } from '../support/journey.ts'
import { keepScreenshot, wantsScreenshots } from '../support/screenshots.ts'
import { startReceiver } from '../support/webhook-receiver.ts'

test.runIf(hasChromium())('SELLER17 an operator skips a stuck event on the marketplace page', async () => {
  const house = await houseForTest({
    dataDir: folderForTest(),
    env: { MARTILLO_WEBHOOK_PRIVATE_ADDRESSES: 'allow' },
  })
  const api = apiOf(houseHttp(house.url, house.operatorToken()))
  const receiver = await startReceiver((_, response) => void response.writeHead(400).end())
  onTestFinished(() => receiver.stop())
  await api.addSiteWebhook({ body: { url: receiver.endpoint('site'), kinds: ['unsold'] } })
  const { id } = await api.createAuction({
    body: { title: 'A lamp', openingBid: 1_000, durationMs: 3_600_000 },
  })
  await api.closeAuction({ id, body: {} })

  const browser = await openChromium()
  onTestFinished(() => browser.close())
  const page = await browser.newPage()
  const { code } = await api.createSignInCode({ body: {} })
  await page.goto(`${house.url}/#/sign-in/${code}`)
  await page.getByRole('heading', { name: 'Single items' }).waitFor()
  await page.goto(`${house.url}/#/office/marketplace`)
  const skip = findButton(page, /^Skip event/)
  await skip.scrollIntoViewIfNeeded()
  for (const width of wantsScreenshots ? [390, 1_280] : []) {
    await page.setViewportSize({ width, height: 800 })
    await keepScreenshot(page, `stuck-event-${width}`, { fullPage: true })
  }

  await skip.click()
  await page.getByRole('dialog').getByRole('button', { name: 'Skip event' }).click()
  await expect.poll(() => skip.count()).toBe(0)
  await expect.poll(async () => (await api.listSiteWebhooks()).webhooks[0]?.stuck).toBeUndefined()
})
