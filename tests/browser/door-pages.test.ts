/** An evening on phones: the door, a prankster, a flat battery, and a guest who pays from the taxi. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import {
  enterCard,
  findButton,
  findLink,
  pressInMore,
  toStripeSettings,
  waitForText,
} from '../support/journey.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { testCards } from '../support/stripe/account.ts'
import { FakeStripe } from '../support/stripe/fake-stripe.ts'
import { findingsOn, screens, tokenFor } from './views.ts'

describe.runIf(hasChromium())('the door and self-checkout', () => {
  const dataDir = temporaryFolder()
  let stripe: FakeStripe
  let house: House
  let browser: Browser
  let saleId: SaleId
  let http: ReturnType<typeof houseHttp>
  let office: Page

  beforeAll(async () => {
    stripe = await FakeStripe.start({ livemode: true })
    house = await startHouse({ dataDir, env: toStripeSettings(stripe) })
    browser = await openChromium()
    http = houseHttp(house.url, house.operatorToken())
    saleId = (await apiOf(http).createSale({ body: { title: 'Spring Gala', mode: 'silent' } })).id
    for (const lot of ['1', '2', '3'])
      await apiOf(http).createLot({
        id: saleId,
        body: {
          lot,
          title: 'A weekend by the lake',
          openingBid: 15_000,
          durationMs: 3_600_000,
        },
      })
    const seat = { table: '7', party: 'Acme', email: 'hill@example.org' }
    const people = ['Zoë Hill', ...Array(8).fill('Guest of Hill')].map((name, at) => ({
      name,
      paddle: at + 1,
      ...seat,
    }))
    await http.send('POST', '/people/import', { saleId, people })
    await http.send('PUT', `/sales/${saleId}/staff/dora`, { jobs: ['door'] })
    office = await open(`${house.url}/#/sign-in/${house.operatorToken()}`, `manage/${saleId}/door`)
  })
  afterAll(async () => {
    await browser?.close()
    await house?.stop()
    stripe?.close()
    removeFolder(dataDir)
  })

  const go = (page: Page, address: string) => page.goto(`${house.url}/#/${address}`)
  const press = (page: Page, name: string | RegExp) => findButton(page, name).last().click()

  async function open(signInUrl: string, address: string): Promise<Page> {
    const page = await browser.newPage({ viewport: screens.phone, reducedMotion: 'reduce', locale: 'en-US' })
    page.setDefaultTimeout(Number(process.env['TEST_JOURNEY_TIMEOUT_MS'] ?? 60_000))
    await page.goto(signInUrl)
    await page.locator('.account-link').filter({ hasNotText: 'Sign in' }).waitFor({ state: 'attached' })
    await go(page, address)
    return page
  }

  async function join(name: string) {
    const { id } = await http.send<{ id: string }>('POST', '/buyers', { name })
    const token = await tokenFor(house, id, 'bidder')
    const own = houseHttp(house.url, token)
    const bid = (lot: string) => own.placeBid({ auctionId: lotIdOf(saleId, lot), amount: 15_000 })
    return { ...(await own.enterSale(saleId)), own, bid, url: `${house.url}/#/sign-in/${token}` }
  }

  async function look(page: Page, name: string): Promise<void> {
    await keepScreenshot(page, `door/${name}`)
    expect(await findingsOn(page)).toEqual([])
  }

  test('a volunteer needs one search and two taps, and names a placeholder on the spot', async () => {
    const page = await open(
      `${house.url}/#/sign-in/${await tokenFor(house, 'dora', 'seller')}`,
      `manage/${saleId}/door`,
    )
    await page.getByLabel('Find a guest').fill('hill')
    await press(page, /Zoë Hill/)
    await press(page, 'Check in')
    await page.getByRole('img', { name: 'Sign-in code for Zoë Hill' }).waitFor()
    await look(page, 'code')
    // Opening the guest again cancels no code.
    for (const name of ['Next guest', /Zoë Hill/]) await press(page, name)
    await waitForText(page, 'It replaces any earlier sign-in code')
    expect(await page.locator('.qr-code').count()).toBe(0)
    await press(page, 'Show a new code')
    await page.getByRole('img', { name: 'Sign-in code for Zoë Hill' }).waitFor()
    await press(page, 'Next guest')
    await page.getByLabel('Show').selectOption('Not arrived')
    await press(page, /Guest of Hill/)
    await page.getByLabel('Name').fill('<b>Ivo</b> Marsh')
    await look(page, 'details')
    await press(page, 'Check in')
    await waitForText(office, '2 of 9 guests have arrived')
    const { people } = await apiOf(http).listPeople({ query: { saleId, q: 'ivo' } })
    expect(people.map(({ email, table }) => [email, table])).toEqual([[undefined, '7']])
    await press(page, 'Undo check-in')
    await waitForText(page, '1 of 9 guests have arrived')
    await look(page, 'list')
    await page.close()
  })

  test('a returning customer keeps the number that was typed', async () => {
    await http.send('POST', '/people', { name: 'Rita Regular' })
    await press(office, 'Add a person')
    await office.getByLabel('Name').fill('Rita Regular')
    await office.getByLabel('Paddle number').fill('214')
    for (const name of ['Add', /Use this person/, 'Check in', 'Next guest']) await press(office, name)
    expect((await apiOf(http).listPeople({ query: { saleId, q: 'rita' } })).people).toMatchObject([
      { paddle: 214 },
    ])
  })

  test('a substitute does not get the address of the absent guest, but a corrected name keeps it', async () => {
    const people = ['Sam Absent', 'Kate Typo'].map((name, at) => ({
      name,
      paddle: 220 + at,
      email: `guest${at}@example.org`,
      phone: `555 010 001${at}`,
    }))
    await http.send('POST', '/people/import', { saleId, people })
    for (const [listed, name, email, phone] of [
      ['Sam Absent', 'Tina Instead', undefined, undefined],
      ['Kate Typo', 'Katherine Typo', 'guest1@example.org', expect.stringContaining('0011')],
    ]) {
      await press(office, new RegExp(listed))
      await office.locator('dialog[open] [type=submit]:focus').waitFor()
      await office.getByLabel('Name', { exact: true }).fill(name)
      await office.getByRole('checkbox', { name: /^Somebody else/, checked: email === undefined }).waitFor()
      await look(office, 'substitute')
      for (const button of ['Check in', 'Next guest']) await press(office, button)
      const [found] = (await apiOf(http).listPeople({ query: { saleId, q: name } })).people
      expect([found?.email, found?.phone]).toEqual([email, phone])
    }
    await waitForText(office, 'Tina Instead has come instead')
    for (const button of [/^Tina Instead/, 'Undo check-in']) await press(office, button)
    await waitForText(office, 'Sam Absent has the seat again')
    expect((await apiOf(http).listPeople({ query: { saleId, q: 'absent' } })).people).toMatchObject([
      { paddle: 220, email: 'guest0@example.org' },
    ])
  })

  test('a large gift is approved, and two taps undo a prankster', async () => {
    await go(office, `manage/${saleId}/guests`)
    await pressInMore(office, 'Numbers and limits for guests')
    await office.getByLabel('First number').fill('500')
    await office.getByLabel('Pledges wait for staff above').fill('1000')
    await press(office, 'Save')
    await waitForText(office, 'Saved.')
    const pat = await join('Pat Prank')
    const dee = await join('Dee Donor')
    expect(pat.paddle).toBe(500)
    for (const lot of ['1', '2', '3']) await pat.bid(lot)
    await apiOf(pat.own).donate({ id: saleId, body: { amount: 90_000 } })
    await apiOf(dee.own).donate({ id: saleId, body: { amount: 200_000 } })
    const phone = await open(pat.url, `sale/${saleId}`)
    await press(phone, 'Another amount')
    await phone.getByLabel('Amount').fill('9000000')
    await press(phone, /^Donate/)
    await waitForText(phone, 'Donation (Waiting for staff)')
    await phone.close()
    await go(office, `manage/${saleId}/giving`)
    await office.getByLabel('Amount', { exact: true }).fill('500000')
    await office.getByLabel('Paddle number').fill('1')
    await press(office, 'Add pledge')
    await waitForText(office, 'Is $500,000.00 right?')
    await office.keyboard.press('Escape')
    await findButton(office, /^Block Pat/).scrollIntoViewIfNeeded()
    await look(office, 'waiting')
    for (const name of [/^Approve Dee/, 'Approve', /^Block Pat/, 'Block']) await press(office, name)
    await office.getByRole('region', { name: 'Waiting for staff' }).waitFor({ state: 'detached' })
    await expect
      .poll(() => http.get(`/sales/${saleId}/progress`), { timeout: 30_000 })
      .toMatchObject({ raised: 200_000, withoutBids: 3 })
  })

  test('a guest with a flat battery bids through staff, and then on a borrowed phone', async () => {
    await go(office, `manage/${saleId}/door`)
    for (const name of [/Rita Regular/, 'Show a new code']) await press(office, name)
    const link = await office.getByLabel('Link', { exact: true }).inputValue()
    await findLink(office, 'Open this guest’s page').click()
    await pressInMore(office, 'Bid for this guest')
    await office.getByLabel('Lot number').fill('3')
    for (const name of ['Place bid', 'Bid $150.00']) await press(office, name)
    await waitForText(office, 'Paddle 214 has bid $150.00.')
    const phone = await open(link, 'bids')
    await waitForText(phone, 'Your bid: $150')
    await phone.close()
  })

  test('a guest leaves early and pays one total, and the desk follows a return', async () => {
    await go(office, `manage/${saleId}/checkout`)
    await pressInMore(office, 'Guests who pay on their phones')
    await office.getByLabel('Where to collect').fill('The school office, Monday from 9.')
    await press(office, 'Save')
    await waitForText(office, 'Saved.')
    const tia = await join('Tia Taxi')
    for (const lot of ['1', '2']) await tia.bid(lot)
    await http.manage(lotIdOf(saleId, '1'), 'close')
    const [invoice] = (await apiOf(http).issueInvoices({ id: saleId, body: { bidderId: tia.bidderId } }))
      .invoices
    const phone = await open(tia.url, 'bids')
    await findButton(phone, 'Pay $150').waitFor()
    await apiOf(tia.own).donate({ id: saleId, body: { amount: 5_000 } })
    await phone.getByLabel('Donate $6.28 to cover the card fee').check()
    await waitForText(phone, 'Your bids on open lots still stand.')
    await look(phone, 'bill')
    await press(phone, 'Pay $206.28')
    await enterCard(phone, testCards.works)
    await waitForText(phone, 'Your card payment has been recorded.')
    await waitForText(phone, 'The school office')
    await look(phone, 'paid')

    await office.getByLabel('Paddle number or name').fill('Tia')
    await press(office, 'Find')
    const balance = office.locator('.invoice-balance')
    await waitForText(balance, '$0.00')
    await http.send('POST', `/purchases/${invoice?.lines[0]?.id}/void`, { reason: 'Returned' })
    await waitForText(balance, '$150.00')
    await expect.poll(() => balance.textContent()).toBe('Refund due $150.00')
  })

  test('a check-in shows and keeps the number that a colleague gave while the form was open', async () => {
    const { bidderId } = await join('Nora Number')
    await go(office, `manage/${saleId}/door`)
    await press(office, /Nora Number/)
    await apiOf(http).admitBidder({ id: saleId, body: { bidderId, status: 'approved', number: 321 } })
    const field = office.getByLabel('Paddle number')
    await expect.poll(() => field.inputValue()).toBe('321')
    await press(office, 'Check in')
    expect(await office.locator('.door-paddle').textContent()).toBe('Paddle 321')
    await apiOf(http).admitBidder({ id: saleId, body: { bidderId, status: 'approved', number: 322 } })
    await waitForText(office.locator('.door-paddle'), 'Paddle 322')

    // A number that the volunteer has typed stays.
    await press(office, 'Edit')
    await field.fill('400')
    await http.send('POST', `/sales/${saleId}/arrivals`, { bidderId, again: true, paddle: 323, table: '12' })
    await expect.poll(() => office.getByRole('dialog').getByLabel('Table').inputValue()).toBe('12')
    await press(office, 'Save')
    await waitForText(office.locator('.door-paddle'), 'Paddle 400')
    await press(office, 'Next guest')
  })

  test('a cashier is led to the shared bill when a colleague links the guest on the screen', async () => {
    const holder = await join('Hal Holder')
    const partner = await join('Jo Joiner')
    await apiOf(holder.own).donate({ id: saleId, body: { amount: 1_000 } })
    await apiOf(partner.own).donate({ id: saleId, body: { amount: 2_000 } })
    await go(office, `manage/${saleId}/checkout`)
    await office.getByLabel('Paddle number or name').fill('Joiner')
    await press(office, 'Find')
    await waitForText(office.locator('.invoice-balance'), '$20.00')
    await http.send('POST', `/sales/${saleId}/links`, { bidderId: partner.bidderId, withId: holder.bidderId })
    await press(office, 'Show the shared bill')
    await waitForText(office.locator('.invoice-balance'), '$30.00')
  })

  test('a clerk is asked before leaving a pledge that is not confirmed', async () => {
    await go(office, `manage/${saleId}/giving`)
    await office.getByLabel('Amount', { exact: true }).fill('75')
    await office.getByLabel('Paddle number').fill('1')
    await office.route('**/donations', (route) => route.abort())
    await press(office, 'Add pledge')
    await waitForText(office, 'Not confirmed.')
    await go(office, `manage/${saleId}/door`)
    await press(office, 'Discard changes')
    await office.unroute('**/donations')
  })
})
