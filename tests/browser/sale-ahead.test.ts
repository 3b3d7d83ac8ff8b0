/** A live sale's page in the weeks before its first call, and when that call comes. */
import { range } from 'es-toolkit'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { HouseHttp } from '../../clients/core/index.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium } from '../support/browser.ts'
import { findButton, waitForText } from '../support/journey.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepSignedInPages } from '../support/signed-in-pages.ts'
import { findingsOn, screens, tokenFor } from './views.ts'

const hourMs = 3_600_000
const laptop = { viewport: screens.desktop, locale: 'en-US' }

describe.runIf(hasChromium())('a live sale ahead', () => {
  const dataDir = temporaryFolder()
  let browser: Browser
  let house: House
  let operator: HouseHttp

  beforeAll(async () => {
    browser = await openChromium()
    house = await startHouse({ dataDir })
    operator = houseHttp(house.url, house.operatorToken())
  })
  afterAll(async () => {
    await browser?.close()
    await house?.stop()
    removeFolder(dataDir)
  })
  const open = keepSignedInPages(() => ({ browser, url: house.url }))

  async function createSale(terms: object): Promise<SaleId> {
    const { id } = await apiOf(operator).createSale({
      body: { title: 'Winter sale', mode: 'live', ...terms },
    })
    const lots = range(1, 41).map((lot) => ({ lot: `${lot}`, title: `Clock ${lot}`, openingBid: 10_000 }))
    await operator.send('POST', `/sales/${id}/lots/batch`, { lots })
    return id
  }

  test('LIVE17 the page has the date and the steps, also after a withdrawal, and the first call keeps a reader’s place', async () => {
    const id = await createSale({ opensAt: Date.now() + 510 * hourMs, place: 'Great Room' })
    await operator.manage(lotIdOf(id, '1'), 'cancel')
    const page = await open(await tokenFor(house, 'ann', 'bidder'), `sale/${id}`, laptop)
    await waitForText(page, 'Starts in 21 days · Great Room')
    await waitForText(page, 'We bid for you, up to your maximum.')
    await waitForText(page, 'Clock 2')
    expect(await page.locator('.front').count()).toBe(0)
    expect(await findButton(page, 'Remaining').count()).toBe(0)
    expect(await findingsOn(page)).toEqual([])

    await findButton(page, 'Get a paddle').click()
    await waitForText(page, 'Bid in advance, or come back on the day.')
    expect(await page.locator('.ahead-steps').count()).toBe(0)

    await page.evaluate('scrollTo(0, 1500)')
    const card = page.locator('.lot-card', { hasText: 'Clock 17' })
    const before = await card.boundingBox()
    await operator.send('POST', `/auctions/${lotIdOf(id, '2')}/open`, {})
    await page.locator('.front .bid-button').waitFor()
    expect((await card.boundingBox())?.y).toBeCloseTo(before?.y ?? 0, -1)
  })

  test('LIVE17 publishing without a date asks first, and the rostrum appears once the start is near', async () => {
    const id = await createSale({ draft: true })
    const office = await open(house.operatorToken(), `manage/${id}`, laptop)
    await findButton(office, 'Publish').click()
    await waitForText(office, 'This live sale has no date')
    await findButton(office, 'Publish without a date').click()
    await waitForText(office, 'The sale is published.')

    const page = await open(await tokenFor(house, 'bob', 'bidder'), `sale/${id}`, laptop)
    await waitForText(page, 'Date to be announced')
    const { version } = await operator.sale(id)
    await apiOf(operator).editSale({ id, body: { version, opensAt: Date.now() + hourMs / 6 } })
    await waitForText(page.locator('.front'), 'Next · Lot 1')
  })
})
