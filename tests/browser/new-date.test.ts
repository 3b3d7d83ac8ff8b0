/** Staff move a gala to a new date and back, and enter a maximum and an offer for guests, in Chromium. */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { formatLocalTime } from '../../protocol/values/local-time.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { findButton, findLink, pressInMore, submitDialog, waitForText } from '../support/journey.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { findingsOn, screens, tokenFor } from './views.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
const timeZone = 'America/New_York'
const pageErrors: string[] = []
let house: House
let browser: Browser
let http: ReturnType<typeof houseHttp>

beforeAll(async () => {
  if (!here) return
  house = await startHouse({ dataDir })
  http = houseHttp(house.url, house.operatorToken())
  browser = await openChromium()
})
afterEach(() => expect(pageErrors.splice(0)).toEqual([]))
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  removeFolder(dataDir)
})

/** Three sections, four weeks before the clocks go back. Paddle 1 leads lot 1 at 100.00, and paddle 2 has not bid. */
async function openGala() {
  const at = (time: string): number => Date.parse(`2040-10-06T${time}-04:00`)
  const sections = [
    { id: 'wine', title: 'Wine wall', mode: 'silent', closesAt: at('19:30') },
    { id: 'art', title: 'Art', mode: 'silent', opensAt: at('18:00'), closesAt: at('20:00') },
    { id: 'stage', title: 'Stage', mode: 'live', opensAt: at('21:00') },
  ] as const
  const { id } = await apiOf(http).createSale({
    body: {
      title: 'Gala',
      collection: 'The hall, on 7 October',
      timeZone,
      closesAt: at('22:00'),
      sections: [...sections],
    },
  })
  for (const [index, { id: section }] of sections.entries())
    await apiOf(http).createLot({
      id,
      body: { lot: `${index + 1}`, title: 'Hamper', openingBid: 10_000, section },
    })
  const ann = houseHttp(house.url, await tokenFor(house, 'ann', 'bidder'))
  await ann.enterSale(id)
  await ann.placeBid({ auctionId: lotIdOf(id, '1'), amount: 10_000 })
  await http.send('POST', '/people', { name: 'Bob Brown', saleId: id, paddle: 2, allowDuplicate: true })
  const page = await browser.newPage({ viewport: screens.desktop, reducedMotion: 'reduce' })
  page.on('pageerror', (error) => pageErrors.push(String(error)))
  await page.goto(`${house.url}/#/sign-in/${house.operatorToken()}`)
  await page.locator('a[href="#/office"]').first().waitFor({ state: 'attached' })
  return { id, page }
}

async function expectAccessible(page: Page, name: string): Promise<void> {
  await keepScreenshot(page, `new-date/${name}`)
  expect(await findingsOn(page)).toEqual([])
}

test.runIf(here)('a gala with early bids is put off too far, and then moved back', async () => {
  const { id, page } = await openGala()
  async function readTimes(): Promise<string[]> {
    const { sections = [] } = await http.sale(id)
    const times = [
      (await http.auction(lotIdOf(id, '1'))).closesAt,
      sections[1]?.opensAt,
      sections[2]?.opensAt,
    ]
    return times.map((atMs = 0) => formatLocalTime(atMs, timeZone))
  }
  await page.goto(`${house.url}/#/manage/${id}`)
  await findButton(page, 'Edit details').click()
  await submitDialog(
    page,
    { 'First lot closes': '2041-11-10T22:00', 'Reason for the change': 'Snow' },
    'Save',
  )
  expect(await readTimes()).toEqual(['2041-11-10 19:30', '2041-11-10 18:00', '2041-11-10 21:00'])

  await page.getByText('Change the date, copy').click()
  await findButton(page, 'Change the date').click()
  await waitForText(page.getByRole('dialog'), /The pickup does not move.*The hall, on 7 October/)
  await page.getByLabel('Wine wall closes').fill('2040-10-01T19:30')
  await page.getByLabel('Reason for the change').fill('The wrong year')
  await findButton(page, 'Move the sale').click()
  await waitForText(page.getByRole('dialog'), 'a date that it had before')
  await page.getByLabel('Wine wall closes').fill('2040-11-10T19:30')
  await page.getByLabel('Tell the guests').check()
  await expectAccessible(page, 'laptop')
  await page.setViewportSize(screens.phone)
  await expectAccessible(page, 'phone')
  await submitDialog(page, {}, 'Move the sale')
  expect(await readTimes()).toEqual(['2040-11-10 19:30', '2040-11-10 18:00', '2040-11-10 21:00'])
  await expect
    .poll(() => http.get(`/sales/${id}/evening`))
    .toMatchObject({ announcement: { text: expect.stringMatching(/now on Nov 10, 2040/) } })
})

test.runIf(here)(
  'staff leave a maximum on a timed lot, and offer it to the underbidder at their own price',
  async () => {
    const { id, page } = await openGala()
    await page.goto(`${house.url}/#/manage/${id}/door`)
    await page.getByRole('button', { name: /Bob Brown/ }).click()
    await findLink(page, 'Open this guest’s page').click()
    await pressInMore(page, 'Bid for this guest')
    await page.getByLabel('Lot number').fill('1')
    await page.getByLabel('This is the guest’s maximum').check()
    await page.getByLabel('Amount').fill('300')
    await expectAccessible(page, 'maximum')
    for (const name of ['Place bid', 'Bid up to $300.00']) await findButton(page, name).click()
    await waitForText(page, 'Paddle 2 bids up to $300.00.')
    expect((await http.auction(lotIdOf(id, '1'))).price).toBe(11_000)

    await http.manage(lotIdOf(id, '1'), 'close')
    await page.goto(`${house.url}/#/manage/${id}/results`)
    await findButton(page, 'Change lot 1').click()
    await page.getByLabel('What do you want to do?').selectOption('Offer it to the underbidder')
    await page.getByLabel('Price to offer').fill('85')
    await expectAccessible(page, 'offer')
    await submitDialog(page, {}, 'Send offer')
    expect((await apiOf(http).listSaleOffers({ id })).offers).toMatchObject([
      { bidderId: 'ann', price: 8_500 },
    ])
  },
)
