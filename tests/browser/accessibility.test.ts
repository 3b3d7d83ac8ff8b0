/**
 * Checks every view in Chromium with axe for accessibility problems: contrast, names, order and focus.
 *
 * The long run covers both themes and languages, on a desktop and a phone. Skipped if Chromium is not
 * installed.
 */

import { chmodSync } from 'node:fs'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Browser, hasChromium, openChromium } from '../support/browser.ts'
import { isLongRun } from '../support/long-run.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { findingsOn, furnish, screens, visit } from './views.ts'

const desktop = { locale: 'en-US', colorScheme: 'light', viewport: screens.desktop } as const
const phone = { locale: 'es-PE', colorScheme: 'dark', viewport: screens.phone } as const

const here = hasChromium()
const dataDir = temporaryFolder()
let house: House
let browser: Browser

beforeAll(async () => {
  if (!here) return
  // Under root, PostgreSQL runs as another user.
  chmodSync(dataDir, 0o711)
  house = await startHouse({ dataDir, args: ['--after-sale'], env: { MARTILLO_PROVIDERS: 'simulated' } })
  browser = await openChromium()
})
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  removeFolder(dataDir)
})

test.runIf(here)('CLIENT41 and CLIENT43 nobody is kept out of any view', async () => {
  const views = await furnish(house)
  const found: string[] = []
  for (const look of isLongRun ? [desktop, phone] : [phone])
    for await (const { name, page } of visit(browser, house.url, views, look))
      for (const finding of await findingsOn(page)) found.push(`${name} (${look.locale}) ${finding}`)
  expect(found).toEqual([])
})
