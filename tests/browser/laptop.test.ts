/** A first sale's forms on a laptop's screen of 1366 × 760. */
import { expect, onTestFinished, test } from 'vitest'
import { hasChromium } from '../support/browser.ts'
import { findButton, findLink, Journey } from '../support/journey.ts'
import { builtMain } from '../support/processes.ts'

test.runIf(hasChromium())('no bar covers the premium, and a long dialog opens at its title', async () => {
  const journey = await Journey.open({ name: 'laptop', command: builtMain(), timeZone: 'Europe/Madrid' })
  onTestFinished(() => journey.close())
  const page = await journey.visit('laptop', await journey.startServer())
  await page.setViewportSize({ width: 1_366, height: 760 })
  await findLink(page, 'Get started').click()
  await page.getByLabel('Organisation name').fill('Harbour Auctions')
  await findButton(page, 'Save and continue').click()

  await page.getByLabel('Timed auction').check()
  await page.evaluate('scrollTo(0, 0)')
  const premium = await page.locator('[name=premium]').boundingBox()
  const bar = await page.locator('.form-long > .actions').boundingBox()
  await journey.screenshot(page, 'new-sale')
  expect(premium && premium.y + premium.height).toBeLessThan(bar?.y ?? 0)

  await page.getByLabel('Title').fill('Spring sale')
  await page.locator('[name=collection]').fill(Array(20).fill('At the yard').join('\n'))
  await findButton(page, 'Create sale').click()
  await findButton(page, 'Publish').click()
  const dialog = page.getByRole('dialog')
  await findButton(dialog, 'Publish now').waitFor()
  await journey.screenshot(page, 'publish')
  expect(await dialog.evaluate((one) => [one.scrollHeight > one.clientHeight, one.scrollTop])).toEqual([
    true,
    0,
  ])
})
