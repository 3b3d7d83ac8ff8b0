/** Staff correct a whole sale's times and rates in Chromium. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { InvoicesBody } from '../../protocol/office/billing/invoices.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import {
  findButton,
  findLink,
  findPanel,
  pressInMore,
  submitDialog,
  waitForText,
} from '../support/journey.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { keepSignedInPages } from '../support/signed-in-pages.ts'
import { findingsOn, screens, tokenFor } from './views.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
let house: House
let browser: Browser
let http: ReturnType<typeof houseHttp>

const openPage = keepSignedInPages(() => ({ browser, url: house.url }))

beforeAll(async () => {
  if (!here) return
  house = await startHouse({ dataDir })
  http = houseHttp(house.url, house.operatorToken())
  browser = await openChromium()
})
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  removeFolder(dataDir)
})

/** A silent auction with a premium of 25%, in which two guests each lead a lot at 100.00. */
async function openGala() {
  const closesAt = Date.now() + 3_600_000
  const charges = { premium: [{ from: 0, basisPoints: 2_500 }] }
  const { id } = await apiOf(http).createSale({
    body: { title: 'Gala', mode: 'silent', timeZone: 'UTC', closesAt, charges },
  })
  for (const lot of ['1', '2']) {
    const guest = houseHttp(house.url, await tokenFor(house, `guest${lot}`, 'bidder'))
    await apiOf(http).createLot({ id, body: { lot, title: `Hamper ${lot}`, openingBid: 10_000 } })
    await guest.enterSale(id)
    await guest.placeBid({ auctionId: lotIdOf(id, lot), amount: 10_000 })
  }
  const page = await openPage(house.operatorToken(), `manage/${id}`, {
    viewport: screens.desktop,
    reducedMotion: 'reduce',
  })
  await waitForText(page, 'Buyer’s premium 25%')
  return { closesAt, id, page }
}

async function expectAccessible(page: Page, name: string): Promise<void> {
  await keepScreenshot(page, `whole-sale/${name}`)
  expect(await findingsOn(page)).toEqual([])
}

test.runIf(here)(
  'a late sale is extended, paused, closed and reopened, and a guest’s page follows',
  async () => {
    const { closesAt, id, page } = await openGala()
    const phone = await browser.newPage({ viewport: screens.phone })
    await phone.goto(`${house.url}/#/sale/${id}`)
    await apiOf(http).extendAuction({ id: lotIdOf(id, '1'), body: { byMs: 60_000 } })
    await findButton(page, 'Extend everything').click()
    await submitDialog(page, { 'Minutes to add': '20' }, 'Extend the lots')
    expect((await http.lots(id)).lots.map((lot) => (lot.closesAt - closesAt) / 60_000)).toEqual([21, 20])

    await findLink(page, 'Run the sale').click()
    await findButton(page, 'Pause').click()
    await waitForText(phone.locator('.sale-cover'), 'Paused')
    await waitForText(page, 'Each lot keeps the time that it had left')
    await expectAccessible(page, 'paused')
    await findButton(page, 'Resume').click()
    await findButton(page, 'Pause').waitFor()
    await pressInMore(page, 'Close now', 'Bidding')
    await findButton(page, 'Close the lots').click()
    await waitForText(phone, 'Sale ended')
    const projector = await browser.newPage({ viewport: screens.desktop })
    await projector.goto(`${house.url}/#/projector/${id}`)
    await waitForText(projector.locator('.projector-code'), /Scan to give.*Bidding is over/)
    await keepScreenshot(projector, 'whole-sale/projector')

    await pressInMore(page, 'Undo the close', 'Bidding')
    await findButton(page, 'Reopen the lots').waitFor()
    await expectAccessible(page, 'reopen')
    await submitDialog(page, { 'Reason for the change': 'The Wi-Fi failed' }, 'Reopen the lots')
    await waitForText(phone, 'Bidding closes')
    await waitForText(projector.locator('.projector-code'), /Scan to bid or give.*Bidding closes/)
    await projector.close()
    expect((await http.lots(id)).lots).toMatchObject(Array(2).fill({ status: 'open', price: 10_000 }))

    const later = new Date(closesAt + 7_200_000).toISOString().slice(0, 16)
    await findLink(page, 'Overview').click()
    await findButton(page, 'Edit details').click()
    await page.getByLabel('Approve each bidder').check()
    await submitDialog(page, { 'First lot closes': later, 'Reason for the change': 'Speeches' }, 'Save')
    expect(await http.sale(id)).toMatchObject({ closesAt: Date.parse(`${later}Z`), needsApproval: true })
  },
)

test.runIf(here)(
  'a dialog keeps its text and its version when a colleague’s change removes its button',
  async () => {
    const { id, page } = await openGala()
    await findButton(page, 'Extend everything').click()
    await page.getByLabel('Minutes to add').fill('25')

    await http.send('POST', `/sales/${id}/extend`, { byMs: 60_000 })
    await http.send('POST', `/sales/${id}/close`)
    await waitForText(page, 'Take the payments')
    expect(await page.getByLabel('Minutes to add').inputValue()).toBe('25')

    await findButton(page, 'Extend the lots').click()
    await waitForText(page.getByRole('dialog'), 'Someone else has just changed this sale.')
    await page.close()
  },
)

test.runIf(here)(
  'WHOLE1 a manager repeats an extension whose response was lost, and it counts once',
  async () => {
    const { closesAt, id } = await openGala()
    await http.send('PUT', `/sales/${id}/staff/mia`, { jobs: ['manager'] })
    const page = await openPage(await tokenFor(house, 'mia', 'seller'), `manage/${id}`, {
      viewport: screens.desktop,
    })
    const readExtension = async () => ((await http.auction(lotIdOf(id, '1'))).closesAt - closesAt) / 60_000

    async function pressAndLoseResponse(label: string): Promise<void> {
      await page.route('**/extend', async (route) => {
        await route.fetch()
        await route.fulfill({ status: 500, json: { status: 500, code: 'internal', title: 'Lost' } })
      })
      await findButton(page, label).click()
      await waitForText(page, 'it will be recorded only once')
      await page.unroute('**/extend')
    }

    await findButton(page, 'Extend everything').click()
    await pressAndLoseResponse('Extend the lots')
    await findButton(page, 'Extend the lots').click()
    await waitForText(page, 'Lots extended: 2.')
    expect(await readExtension()).toBe(10)

    await page.goto(`${house.url}/#/auction/${lotIdOf(id, '1')}`)
    await findButton(page, 'Remove bids…').waitFor()
    await pressAndLoseResponse('Add 5 minutes')
    const shown = new Date(closesAt + 15 * 60_000)
    const minute = String(shown.getUTCMinutes()).padStart(2, '0')
    const newClose = page.getByText(new RegExp(`${shown.getUTCHours() % 12 || 12}:${minute}\\s[AP]M`))
    await newClose.first().waitFor({ state: 'attached' })
    await findButton(page, 'Add 5 minutes').click()
    await waitForText(page, 'Your earlier press had already added five minutes.')
    expect(await readExtension()).toBe(15)

    await findButton(page, 'Add 5 minutes').click()
    await waitForText(page, 'Extended by five minutes.')
    expect(await readExtension()).toBe(20)
    await page.close()
  },
)

test.runIf(here)('a cataloguer can edit a lot from its page, but not change its time', async () => {
  const { id } = await openGala()
  await http.send('PUT', `/sales/${id}/staff/cat`, { jobs: ['cataloguer'] })
  const page = await openPage(await tokenFor(house, 'cat', 'seller'), `auction/${lotIdOf(id, '1')}`, {
    viewport: screens.desktop,
  })

  const edit = page.locator('.lot-controls').getByRole('link', { name: 'Edit' })
  await edit.waitFor()
  expect(await findButton(page, 'Add 5 minutes').count()).toBe(0)
  await edit.click()
  await page.getByLabel('Title').first().waitFor()
  await page.close()
})

test.runIf(here)('a premium is lowered when half the invoices are paid', async () => {
  const { id, page } = await openGala()
  await http.send('POST', `/sales/${id}/close`)
  await waitForText(page, 'Take the payments')
  const [paid] = (await apiOf(http).issueInvoices({ id })).invoices
  await http.send('POST', `/invoices/${paid?.id}/payments`, { amount: 12_500, method: 'cash' })
  await findButton(page, 'Edit details').click()
  await page.getByLabel('Buyer’s premium (%)').fill('20')
  await page.getByLabel('Reason for the change').fill('Mistyped')
  await waitForText(page, 'To charge the new rates, withdraw the offer and make it again.')
  await expectAccessible(page, 'rates')
  await submitDialog(page, {}, 'Save')
  await page.goto(`${house.url}/#/manage/${id}/results`)
  await waitForText(findPanel(page, 'Results'), '120.00')
  const { invoices } = await http.get<InvoicesBody>(`/sales/${id}/invoices`)
  expect(invoices.map(({ balance }) => balance)).toEqual([-500, 0, 0, 12_000])
})
