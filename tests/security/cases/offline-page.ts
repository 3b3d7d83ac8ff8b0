/**
 * A bidder is outbid while their page is offline. Skipped with a message without Chromium.
 *
 * Expected: within one and a half heartbeats, the page stops showing possibly stale data as current. Back
 * online, it is correct immediately. Source: spec CLIENT19 to CLIENT21.
 */
import { houseHttp } from '../../support/bidder.ts'
import { hasChromium, openChromium, type Page } from '../../support/browser.ts'
import type { House } from '../../support/processes.ts'
import type { Attack, Scene } from '../attack.ts'

async function outbidWhileAway(scene: Scene, house: House, page: Page): Promise<void> {
  const operator = houseHttp(house.url, house.operatorToken())
  const terms = { title: 'A sextant', tags: [], openingBid: 1_000, durationMs: 3_600_000 }
  const { id } = await operator.createAuction(terms)
  await page.goto(house.url)
  const { token, id: buyerId } = await operator.registerBuyer({ name: 'Ann', interests: [] })
  scene.fact('bidder', buyerId)
  const rival = houseHttp(house.url, (await operator.registerBuyer({ name: 'Cy', interests: [] })).token)
  await houseHttp(house.url, token).placeBid({ auctionId: id, amount: 2_000 })
  await page.goto(`${house.url}/#/auction/${id}`)
  await page.getByRole('heading', { name: 'A sextant' }).waitFor()
  const stale = page.getByText('Newer bids are not shown.')
  const sinceMs = performance.now()
  await page.context().setOffline(true)
  await rival.placeBid({ auctionId: id, amount: 5_000 })
  await stale.waitFor({ timeout: 22_500 })
  scene.fact('shown as not current after ms', Math.round(performance.now() - sinceMs))
  const backMs = performance.now()
  await page.context().setOffline(false)
  await stale.waitFor({ state: 'hidden', timeout: 10_000 })
  const tookMs = Math.round(performance.now() - backMs)
  scene.fact('current again after ms', tookMs)
  scene.holds(`it is current within 3 s of being online (${tookMs} ms)`, tookMs < 3_000)
  const { askingBid } = await operator.auction(id)
  const shown = ((await page.locator('main').textContent()) ?? '').replace(/\s/g, '')
  scene.holds('the asking bid is that of the house', shown.includes((askingBid / 100).toFixed(2)))
}

export const attack: Attack = {
  point: 19,
  title: 'outbid while the page is offline',
  async run(scene) {
    if (!hasChromium()) return scene.fact('left out', 'Chromium is not installed')
    const house = await scene.house()
    const browser = await openChromium()
    scene.onEnd(() => browser.close())
    await outbidWhileAway(scene, house, await browser.newPage({ locale: 'en-US' }))
  },
}
