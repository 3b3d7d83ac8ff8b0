/** A volunteer on a phone finds a guest, and answers what she has won, what she owes, and whether her receipt was sent. */
import { memoize } from 'es-toolkit'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import {
  findButton,
  findLink,
  findPanel,
  findRow,
  openMore,
  pressInMore,
  waitForText,
} from '../support/journey.ts'
import { type MailServer, startMailServer } from '../support/mail-server.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { keepSignedInPages } from '../support/signed-in-pages.ts'
import { findingsOn, screens, tokenFor } from './views.ts'

const names = [
  'Ana Ruiz',
  'Maria de los Ángeles Featherstonehaugh-Cholmondeley de la Santísima Trinidad',
  'Cy Young',
  'Di Prince',
  'Ed Wood',
  'Flo Rida',
]

describe.runIf(hasChromium())('the page of a person', () => {
  const dataDir = temporaryFolder()
  const ids: string[] = []
  let mail: MailServer
  let house: House
  let browser: Browser
  let http: ReturnType<typeof houseHttp>
  let saleId: SaleId

  const send = (path: string, body: object) => http.send('POST', `/sales/${saleId}/${path}`, body)
  const bid = (lot: string, paddle: number, amount: number) =>
    http.send('POST', `/auctions/${lotIdOf(saleId, lot)}/floor-bid`, { paddle, amount })

  const openPage = keepSignedInPages(() => ({ browser, url: house.url }))

  beforeAll(async () => {
    mail = await startMailServer()
    house = await startHouse({ dataDir, env: mail.env })
    browser = await openChromium()
    http = houseHttp(house.url, house.operatorToken())
    saleId = (
      await apiOf(http).createSale({
        body: { title: 'Spring Gala for the Friends of the Museum', mode: 'silent' },
      })
    ).id
    for (const [lot, title] of ['A hamper', 'A weekend by the sea', 'A vase'].entries())
      await apiOf(http).createLot({
        id: saleId,
        body: { lot: String(lot + 1), title, openingBid: 10_000, durationMs: 3_600_000 },
      })

    for (const [at, name] of names.entries()) {
      const paddle = at + 1
      const email = `guest${paddle}@example.org`
      ids.push((await apiOf(http).addPerson({ body: { saleId, name, paddle, email } })).id)
      await send('donations', { paddle, amount: 5_000 })
    }
    await bid('1', 1, 15_000)
    await http.manage(lotIdOf(saleId, '1'), 'close')
    await bid('2', 1, 10_000)
    for (const job of ['cashier', 'door'])
      await http.send('PUT', `/sales/${saleId}/staff/${job}`, { jobs: [job] })
  })
  afterAll(async () => {
    await browser?.close()
    await house?.stop()
    await mail?.close()
    removeFolder(dataDir)
  })

  const getStaffToken = memoize((job: string) => tokenFor(house, job, 'seller'))

  /** `job` is the id of a volunteer. Without it, the operator signs in. */
  async function openPhone(address: string, job?: string): Promise<Page> {
    const token = job === undefined ? house.operatorToken() : await getStaffToken(job)
    return await openPage(token, address, {
      viewport: screens.phone,
      reducedMotion: 'reduce',
      locale: 'en-US',
    })
  }

  const listNames = (page: Page) => findPanel(page, 'Guests').locator('td.cell-title').allTextContents()
  const expectNames = (page: Page, wanted: readonly unknown[]) =>
    expect.poll(() => listNames(page), { timeout: 60_000 }).toEqual(wanted)

  test.each([
    ['guests', 'Guests'],
    ['checkout', 'Still to pay'],
  ])('the first screen of %s shows at least five records', async (section, list) => {
    const page = await openPhone(`manage/${saleId}/${section}`)
    const fifth = findPanel(page, list).locator('tbody tr').nth(4)
    await fifth.waitFor()
    const { y = 0, height = Number.NaN } = (await fifth.boundingBox()) ?? {}

    expect(await page.evaluate('scrollY')).toBe(0)
    expect(y + height).toBeLessThanOrEqual(screens.phone.height)
    expect(await page.getByRole('searchbox').count()).toBe(1)
    expect(await findingsOn(page)).toEqual([])
  })

  test('a cashier says what a guest has won and owes, takes it, and sees her receipt', async () => {
    const page = await openPhone(`manage/${saleId}/checkout`, 'cashier')
    await findButton(page, 'Ana Ruiz').click()
    await findLink(page, /Ana Ruiz/).click()
    await waitForText(findRow(findPanel(page, 'Lots won'), 'A hamper'), '$150.00')
    await waitForText(findPanel(page, 'Pledges'), '$50.00')
    await waitForText(findPanel(page, 'Bill'), '$200.00')
    await waitForText(findPanel(page, 'Messages'), 'No invitation, invoice, receipt')
    await waitForText(findPanel(page, 'Details'), 'guest1@example.org')

    await waitForText(findPanel(page, 'Bids on open lots'), /^Leading/)
    await bid('2', 3, 20_000)
    await waitForText(findPanel(page, 'Bids on open lots'), 'Not leading')

    await findButton(page, 'Take payment').click()
    await page.getByRole('radio', { name: 'Cash' }).check()
    await findButton(page, 'Record payment').click()
    await waitForText(page, 'Payment recorded: $200.00')
    expect(await findingsOn(page)).toEqual([])
    await findButton(page, 'Close').click()

    await waitForText(findPanel(page, 'Bill').locator('.invoice-balance'), '$0.00')
    await waitForText(findPanel(page, 'Lots won'), /^Collected/)
    await mail.next('guest1@example.org', /receipt/i)
    await waitForText(findPanel(page, 'Messages'), 'Receipt for $200.00')
    await waitForText(findPanel(page, 'Messages'), 'no failure is known')
    await keepScreenshot(page, 'person/paid', { fullPage: true })
    expect(await findingsOn(page)).toEqual([])
  })

  test('a receipt that the mail server refused is marked, also at the old address of the account', async () => {
    mail.reply = (to) => (to === 'guest4@example.org' ? 550 : 250)
    await send('invoices', { bidderId: ids[3], send: false })
    await send('payments', { bidderId: ids[3], amount: 5_000, method: 'cash' })

    const page = await openPhone(`office/balances/${ids[3]}`, 'cashier')
    await page.getByRole('heading', { name: 'Di Prince' }).waitFor()
    await waitForText(findPanel(page, 'Messages'), 'Not delivered. Check the address')
  })

  test('a volunteer at the door checks a guest in, and sees no money', async () => {
    const page = await openPhone(`manage/${saleId}/guests`, 'door')
    await findRow(page, 'Ana Ruiz').getByText('guest1@example.org').click()
    await findButton(page, 'Check in').click()
    await findButton(page.getByRole('dialog'), 'Check in').click()
    await findButton(page, 'Next guest').click()
    await waitForText(findPanel(page, 'Details'), 'Arrived')
    await waitForText(findPanel(page, 'Messages'), 'No invitation, invoice, receipt')
    expect(await page.locator('main').textContent()).not.toMatch(/\$|hamper|INV-/)
  })

  test('the figures’ lists of guests follow arrivals and bids without a reload', async () => {
    const page = await openPhone(`manage/${saleId}/guests?show=arrived`)
    await expectNames(page, ['Ana Ruiz'])
    await send('arrivals', { bidderId: ids[4] })
    await expectNames(page, ['Ana Ruiz', 'Ed Wood'])

    await page.goto(`${house.url}/#/manage/${saleId}/guests?show=bidding`)
    await expectNames(page, ['Ana Ruiz', 'Cy Young'])
    await bid('3', 6, 10_000)
    await expectNames(page, ['Ana Ruiz', 'Cy Young', 'Flo Rida'])
  })

  test('a pledge is cancelled, and a bidder without a record is approved and limited', async () => {
    const page = await openPhone(`manage/${saleId}/guests/${ids[5]}`)
    await openMore(page, 'Donation')
    await findButton(page, 'Cancel the pledge').click()
    await findButton(page.getByRole('dialog'), 'Cancel the pledge').click()
    await waitForText(findPanel(page, 'Bill'), '$0.00')

    await send('paddles', { bidderId: 'shop-7', status: 'waiting' })
    await page.goto(`${house.url}/#/office/person/shop-7`)
    await findButton(page, 'Approve').click()
    await waitForText(page, 'Approved')
    await pressInMore(page, 'Set limit')
    await page.getByLabel('Bidding limit').fill('250')
    await findButton(page, 'Save').click()
    await waitForText(findPanel(page, 'Details'), '$250.00')
  })
})
