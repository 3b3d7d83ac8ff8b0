/** "Run the sale" on a gala's night, and during a live sale. */
import { range } from 'es-toolkit'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { HouseHttp } from '../../clients/core/index.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { findButton, findLink, findPanel, pressInMore, waitForText } from '../support/journey.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepSignedInPages } from '../support/signed-in-pages.ts'
import { findingsOn, screens } from './views.ts'

describe.runIf(hasChromium())('Run the sale', () => {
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

  async function openSale(terms: object): Promise<{ id: SaleId; page: Page }> {
    const { id } = await apiOf(operator).createSale({ body: { title: 'Harbour lights', ...terms } })
    const lots = range(1, 14).map((lot) => ({ lot: `${lot}`, title: `Hamper ${lot}`, openingBid: 2_000 }))
    await operator.send('POST', `/sales/${id}/lots/batch`, { lots })
    const options = { viewport: screens.desktop, locale: 'en-US' }
    return { id, page: await open(house.operatorToken(), `manage/${id}/evening`, options) }
  }

  async function enter(id: SaleId, name: string): Promise<HouseHttp> {
    const guest = houseHttp(house.url, (await operator.registerBuyer({ name })).token)
    await guest.enterSale(id)
    return guest
  }

  test('RUN2 a gala’s page lists what needs staff, and “Tell the room” only fills in the announcement', async () => {
    const { id, page } = await openSale({
      mode: 'silent',
      closesAt: Date.now() + 3_600_000,
      needsApproval: true,
    })
    await waitForText(findPanel(page, 'Bidding'), 'Bidding closes in')
    await waitForText(findPanel(page, 'Most bids'), 'No bids yet')

    const ada = await enter(id, 'Ada')
    for (const name of ['Ben', 'Cy', 'Di', 'Ed', 'Flo']) await enter(id, name)
    const tasks = findPanel(page, 'Needs you')
    await expect.poll(() => tasks.locator('.run-badge').textContent()).toBe('6')
    expect(await findButton(tasks, /^Approve/).count()).toBe(5)
    await findButton(tasks, 'Show all').click()
    await waitForText(tasks, 'Flo wants to bid')
    await findButton(tasks, /^Approve Ada/).click()
    await expect.poll(() => tasks.locator('.run-badge').textContent()).toBe('5')

    await ada.placeBid({ auctionId: lotIdOf(id, '2'), amount: 2_000 })
    await waitForText(findPanel(page, 'Most bids'), 'Lot 2 · 1 bid')
    await waitForText(tasks, '12 lots have no bid')
    await findButton(tasks, 'Tell the room').click()
    const text = 'Still without a bid: lots 1, 3, 4, 5, 6, 7, 8, 9, 10, 11, and 2 more.'
    await expect.poll(() => page.getByLabel('Announcement').inputValue()).toBe(text)
    expect(await operator.get(`/sales/${id}/evening`)).not.toHaveProperty('announcement')
    expect(await findingsOn(page)).toEqual([])

    await pressInMore(page, 'Close now', 'Bidding')
    await findButton(page, 'Close the lots').click()
    await waitForText(findPanel(page, 'Bidding'), '1 sold')
    await findLink(page, 'Open the checkout').waitFor()
  })

  test('RUN1 a live sale’s clock goes from its date to the lot being sold, and pauses', async () => {
    const { id, page } = await openSale({ mode: 'live', opensAt: Date.now() + 7_200_000 })
    const clock = findPanel(page, 'Bidding')
    await waitForText(clock, 'The sale starts in')
    await findButton(clock, 'Change the date').waitFor()
    await waitForText(page, 'Nothing needs you')

    await operator.send('POST', `/auctions/${lotIdOf(id, '2')}/open`, {})
    await waitForText(clock, 'Lot 2 · $20')
    await findLink(clock, 'Open the desk').waitFor()
    await findButton(clock, 'Pause').click()
    await findButton(clock, 'Resume').click()
    await waitForText(clock, 'Hamper 2 · 12 lots to go')
  })
})
