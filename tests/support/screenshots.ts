/** Screenshots of the browser tests, in .shots/. They are slow, so a test that passes takes them only with TEST_SHOTS=1. */
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'

const folder = join(import.meta.dirname, '../../.shots')

export const wantsScreenshots = process.env['TEST_SHOTS'] === '1'

/** The browsers that this process has launched. */
export const browsers: Browser[] = []

export async function keepScreenshot(page: Page, name: string, { fullPage = false } = {}): Promise<void> {
  if (wantsScreenshots) await page.screenshot({ path: `${folder}/${name}.png`, fullPage })
}

/** Saves every open page. A page that has crashed or hangs is left out. */
export async function screenshotFailure(testName: string): Promise<void> {
  const name = testName.replace(/\W+/g, '-').slice(0, 100)
  const pages = browsers.flatMap((browser) => browser.contexts()).flatMap((context) => context.pages())
  await Promise.allSettled(
    pages.map((page, at) =>
      page.screenshot({ path: `${folder}/failed/${name}-${at + 1}.png`, timeout: 30_000 }),
    ),
  )
}
