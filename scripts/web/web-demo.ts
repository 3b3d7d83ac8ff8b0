/**
 * `npm run tool -- web:demo`: records `martillo start --demo` as PNG frames.
 *
 * Invariant: it fails unless the page shows moving prices, a hammer and a delivered order within 90 s of the start.
 * Source: docs/internals/checks.md, "Web pages".
 */
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { apiOf } from '../../clients/core/api/index.ts'
import { isTourSale } from '../../protocol/sales/demo.ts'
import { screens } from '../../tests/browser/views.ts'
import { houseHttp } from '../../tests/support/bidder.ts'
import { until } from '../../tests/support/processes.ts'
import { check, onStage, outputFolder } from './stage.ts'

const secondsMax = 90

await onStage({ house: ['--demo'] }, async (house, browser, startMs) => {
  const seconds = (): number => (performance.now() - startMs) / 1_000
  const folder = outputFolder('demo')
  const page = await browser.newPage({ viewport: screens.desktop })
  const http = houseHttp(house.url, house.operatorToken())
  let frames = 0
  async function recordUntil(what: string, isSeen: () => Promise<boolean>): Promise<void> {
    for (; ; await sleep(1_000)) {
      const isDone = await isSeen()
      const name = `${String(++frames).padStart(3, '0')}.png`
      await page.screenshot({ path: join(folder, name) })
      const isLate = seconds() > secondsMax
      if (isDone || isLate) return check(!isLate, `${what} after ${seconds().toFixed(0)} s: ${name}`)
    }
  }

  const findLiveSale = async () =>
    (await http.sales()).sales.find((sale) => sale.mode === 'live' && !isTourSale(sale))
  await until('the live sale has its lots', async () => (await findLiveSale())?.lots === 10)
  await page.goto(`${house.url}/#/sign-in/${(await apiOf(http).createSignInCode()).code}`)
  await page.locator('a[href^="#/manage/"]').first().waitFor()
  await page.goto(`${house.url}/#/sale/${(await findLiveSale())?.id}`)
  const prices = new Set<string>()
  await recordUntil(
    'prices move',
    async () => prices.add((await page.locator('.money').allInnerTexts()).join()).size > 4,
  )
  await recordUntil('a hammer falls', () => page.getByText('Sold for').first().isVisible())
  await page.getByRole('link', { name: 'Office' }).click()
  await page.locator('a[href^="#/order/"]').last().click()
  await recordUntil('an order is delivered', () => page.getByText('Paid, packed and delivered.').isVisible())
  console.log(`${frames} frames are in ${folder}`)
})
