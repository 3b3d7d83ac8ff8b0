/**
 * `npm run tool -- docs:pictures`: takes the screenshots for the README and the guides, and renders the app icons.
 *
 * It opens a real server with demo auctions in Chromium. Needs `npm run build`.
 */

import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { SaleId, SubjectId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../../tests/support/bidder.ts'
import { type Browser, openChromium } from '../../tests/support/browser.ts'
import {
  removeFolder,
  root,
  spawnMartillo,
  startHouse,
  temporaryFolder,
  until,
} from '../../tests/support/processes.ts'
import { inTerminal, martilloCommand } from '../../tests/support/terminal.ts'

const folder = join(root, 'docs/pictures')

/** The tour exists only on a demo, whose strip the other pictures should not have. So it gets a server of its own. */
async function takeTour(browser: Browser): Promise<void> {
  const dataDir = temporaryFolder()
  const house = await startHouse({ dataDir, args: ['--demo'], env: { MARTILLO_AFTER_SALE: 'false' } })
  try {
    const http = houseHttp(house.url, house.operatorToken())
    await until(
      'several lots have bids',
      async () =>
        (await http.auctions({ status: 'open' })).auctions.filter(({ bidCount }) => bidCount > 0).length > 8,
      180_000,
    )

    const page = await browser.newPage({ viewport: { width: 1280, height: 900 }, reducedMotion: 'reduce' })
    await page.goto(`${house.url}/#/sign-in/${house.operatorToken()}`)
    await page.getByRole('button', { name: 'Bidder', exact: true }).click()
    await page.getByRole('button', { name: 'Bidder', pressed: true }).waitFor()
    await page.getByText('€').nth(4).waitFor()
    await page.locator('.toast').waitFor({ state: 'detached' })
    await page.waitForTimeout(1_500)
    await page.screenshot({ path: join(folder, 'tour.png') })
    console.log(join(folder, 'tour.png'))
    await page.close()
  } finally {
    await house.stop()
    removeFolder(dataDir)
  }
}

const dataDir = temporaryFolder()
const house = await startHouse({ dataDir })
const place = ['--url', house.url, '--data', dataDir]
const demo = spawnMartillo(['demo', '--every', '20s', ...place])
const browser = await openChromium()
try {
  await takeTour(browser)

  const http = houseHttp(house.url, house.operatorToken())
  await until(
    'several lots have bids',
    async () =>
      (await http.auctions({ status: 'open' })).auctions.filter(({ bidCount }) => bidCount > 0).length > 10,
    180_000,
  )
  const { sales } = await http.sales()
  const [saleId, silentId, liveId] = [undefined, 'silent', 'live'].map(
    (kind) => sales.find(({ mode }) => mode === kind)?.id,
  )
  const page = await browser.newPage({ viewport: { width: 1180, height: 760 }, deviceScaleFactor: 1 })
  mkdirSync(folder, { recursive: true })
  const take = async (name: string, prices = 4, shown = page): Promise<void> => {
    // Wait until the prices have loaded, the toast has gone and the highlights have faded.
    await shown
      .getByText('€')
      .nth(prices - 1)
      .waitFor()
    await shown.locator('.toast').waitFor({ state: 'detached' })
    await shown.waitForTimeout(1_500)
    await shown.screenshot({ path: join(folder, `${name}.png`) })
    console.log(join(folder, `${name}.png`))
  }

  const guest = await http.registerBuyer({ name: 'Ada' })
  const guestHttp = houseHttp(house.url, guest.token)
  await guestHttp.enterSale(liveId as SaleId)
  await guestHttp.setWatching(guest.id as SubjectId, lotIdOf(liveId as SaleId, '6'), true)
  const guestPage = await browser.newPage({ viewport: { width: 1180, height: 748 } })
  await guestPage.goto(`${house.url}/#/sign-in/${guest.token}`)
  await guestPage.getByText('You are signed in.').waitFor()
  await guestPage.goto(`${house.url}/#/sale/${liveId}`)
  await guestPage.locator('.latest-bid').nth(4).waitFor({ timeout: 120_000 })
  await take('sale', 4, guestPage)
  await guestPage.close()

  await page.goto(`${house.url}/#/sign-in/${house.operatorToken()}`)
  await page.getByText('You are signed in.').waitFor()
  await page.goto(`${house.url}/#/desk/${liveId}`)
  await take('desk')
  await page.goto(`${house.url}/#/manage/${silentId}`)
  await page.getByRole('region', { name: 'What to do next' }).waitFor()
  await take('overview', 1)
  await page.setViewportSize({ width: 960, height: 540 })
  await page.goto(`${house.url}/#/projector/${silentId}`)
  await take('projector')

  const plain = await browser.newPage()
  const phone = await browser.newPage({ viewport: { width: 390, height: 800 }, reducedMotion: 'reduce' })
  const screens: string[] = []
  const takeScreen = async (): Promise<void> => {
    // A phone has no pointer to highlight a row.
    await phone.mouse.move(0, 0)
    await phone.waitForTimeout(1_500)
    const source = `data:image/png;base64,${(await phone.screenshot()).toString('base64')}`
    screens.push(`<img width="270" style="border:1px solid #bbb;border-radius:16px" src="${source}">`)
  }
  const joinScreens = async (name: string): Promise<void> => {
    await plain.setContent(`<div style="display:inline-flex;gap:20px">${screens.splice(0).join('')}</div>`)
    await plain.locator('div').screenshot({ path: join(folder, `${name}.png`), omitBackground: true })
    console.log(join(folder, `${name}.png`))
  }

  for (const address of [`sale/${silentId}`, `auction/${silentId}:1`, `sale/${silentId}`]) {
    await phone.goto(`${house.url}/#/${address}`)
    await phone.getByRole('button', { name: 'Register to bid' }).waitFor()
    // The total arrives with the next tick.
    if (screens.length === 0) await phone.getByText('raised of').waitFor()
    if (screens.length === 2) await phone.getByRole('button', { name: 'Give', exact: true }).click()
    await takeScreen()
  }
  await joinScreens('gala')

  await phone.goto(`${house.url}/#/sign-in/${house.operatorToken()}`)
  await phone.getByText('You are signed in.').waitFor()
  await phone.locator('.toast').waitFor({ state: 'detached' })
  await phone.goto(`${house.url}/#/manage/${silentId}`)
  await phone.getByRole('region', { name: 'What to do next' }).waitFor()
  await takeScreen()
  await phone.goto(`${house.url}/#/manage/${silentId}/catalogue`)
  await phone.getByRole('row').nth(4).waitFor()
  await takeScreen()
  await phone.getByRole('button', { name: 'Menu: Catalogue' }).click()
  await takeScreen()
  await joinScreens('office')

  const watch = inTerminal(
    martilloCommand('watch', ...[1, 2, 3, 4, 5, 6, 7, 8].map((lot) => `${saleId}:${lot}`), ...place),
  )
  await watch.shows(/(█.*\n.*){4}/s).finally(watch.kill)
  await plain.setContent(
    '<pre style="display:inline-block;margin:0;padding:20px;background:#151412;color:#efeae1;font:15px/1.5 monospace">',
  )
  await plain.evaluate(`document.querySelector('pre').textContent = ${JSON.stringify(watch.screen())}`)
  await plain.locator('pre').screenshot({ path: join(folder, 'watch.png') })

  for (const side of [192, 512]) {
    await plain.setViewportSize({ width: side, height: side })
    await plain.goto(`${house.url}/icon.svg`)
    await plain.screenshot({ path: join(root, `clients/web/public/icon-${side}.png`), omitBackground: true })
  }
} finally {
  await browser.close()
  demo.kill('SIGKILL')
  await house.stop()
  removeFolder(dataDir)
}
