/** A listed guest is invited in the organiser's words, leaves a card on arrival, and was handed the wrong paddle. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import {
  enterCard,
  findButton,
  findLink,
  openPerson,
  pressInMore,
  submitDialog,
  toStripeSettings,
  waitForText,
} from '../support/journey.ts'
import { type MailServer, startMailServer } from '../support/mail-server.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { FakeStripe } from '../support/stripe/fake-stripe.ts'
import { findingsOn, screens, tokenFor } from './views.ts'

describe.runIf(hasChromium())('listed guests', () => {
  const dataDir = temporaryFolder()
  let stripe: FakeStripe
  let mail: MailServer
  let house: House
  let browser: Browser
  let saleId: SaleId
  let http: ReturnType<typeof houseHttp>
  let office: Page

  beforeAll(async () => {
    stripe = await FakeStripe.start({ livemode: true })
    mail = await startMailServer(0, { hideSTARTTLS: true })
    const env = {
      ...toStripeSettings(stripe),
      MARTILLO_SMTP_URL: mail.url,
      MARTILLO_MAIL_FROM: 'bids@auction.example',
    }
    house = await startHouse({ dataDir, env })
    browser = await openChromium()
    http = houseHttp(house.url, house.operatorToken())
    saleId = (await apiOf(http).createSale({ body: { title: 'Spring Gala', mode: 'silent' } })).id
    await apiOf(http).createLot({
      id: saleId,
      body: { lot: '1', title: 'A hamper', openingBid: 15_000, durationMs: 3_600_000 },
    })
    const people = [
      { name: 'Ann Lee', paddle: 12, email: 'ann@example.org' },
      { name: 'Bob Ray', paddle: 13 },
    ]
    await http.send('POST', '/people/import', { saleId, people })
    office = await open(`${house.url}/#/sign-in/${house.operatorToken()}`)
    await office.locator('.account-link').filter({ hasNotText: 'Sign in' }).waitFor({ state: 'attached' })
  })
  afterAll(async () => {
    await browser?.close()
    await house?.stop()
    await mail?.close()
    stripe?.close()
    removeFolder(dataDir)
  })

  const press = (page: Page, name: string | RegExp) => findButton(page, name).last().click()

  async function open(url: string): Promise<Page> {
    const page = await browser.newPage({ viewport: screens.phone, reducedMotion: 'reduce', locale: 'en-US' })
    page.setDefaultTimeout(Number(process.env['TEST_JOURNEY_TIMEOUT_MS'] ?? 60_000))
    await page.goto(url)
    return page
  }

  async function saveCard(phone: Page): Promise<void> {
    await phone.getByLabel('I agree').check()
    await press(phone, 'Continue to Stripe')
    await enterCard(phone)
    await waitForText(phone, 'Saved: VISA ···· 4242')
  }

  test('GUEST10, GUEST11 the invitation has the organiser’s words, and a link that saves a card', async () => {
    await office.goto(`${house.url}/#/manage/${saleId}/guests`)
    await pressInMore(office, 'Invite everyone')
    await press(office, 'Add your own words')
    await office.getByLabel('Your words', { exact: true }).fill('Dear {name}, it is black tie.')
    await press(office, 'Save and preview')
    await findButton(office, 'Change your words').waitFor()
    await press(office, 'Send invitations')
    const { text } = await mail.next('ann@example.org')
    expect(text).toMatch(/^Dear Ann Lee, it is black tie\./)
    await press(office, 'Close')
    const phone = await open(`${house.url}/${/#\/card\/\S+/.exec(text)?.[0]}`)
    await press(phone, 'Continue as Ann Lee')
    await saveCard(phone)
    await phone.goto(`${house.url}/#/bids`)
    await waitForText(phone, 'can be charged to VISA ···· 4242')
    await phone.close()
  })

  test('GUEST10 the check-in code leads to the sale, where a card can be saved, as under My bids', async () => {
    await office.goto(`${house.url}/#/manage/${saleId}/door`)
    await press(office, /Bob Ray/)
    await press(office, 'Check in')
    const phone = await open(await office.getByLabel('Link', { exact: true }).inputValue())
    await press(office, 'Next guest')
    await waitForText(phone, 'Paddle 13 is ready to use')
    await findLink(phone, 'Save a card').waitFor()
    await phone.goto(`${house.url}/#/bids`)
    await waitForText(phone, 'and skip the checkout')
    await findLink(phone, 'Save a card').click()
    await saveCard(phone)
    await phone.close()
  })

  test('GUEST9 a swap shows what staff entered, and moves what is ticked to the other guest’s card', async () => {
    for (const [paddle, amount] of [
      [12, 50_000],
      [13, 10_000],
      [13, 2_500],
    ])
      await http.send('POST', `/sales/${saleId}/donations`, { paddle, amount })
    await office.goto(`${house.url}/#/manage/${saleId}/guests`)
    await pressInMore(office, 'Swap two paddles')
    await office.getByLabel('One paddle').fill('12')
    await office.getByLabel('The other paddle').fill('13')
    await press(office, 'Continue')
    await office.getByLabel('Donation · $25.00').uncheck()
    expect(await findingsOn(office)).toEqual([])
    await press(office, 'Swap the paddles')
    await waitForText(office, 'Ann Lee now has paddle 13, and Bob Ray has paddle 12.')
    const { invoices } = await http.send<{ invoices: object[] }>('POST', `/sales/${saleId}/invoices`, {
      send: false,
    })
    expect(invoices).toEqual(
      expect.arrayContaining([
        expect.objectContaining({ name: 'Ann Lee', paddle: 13, total: 10_000 }),
        expect.objectContaining({ name: 'Bob Ray', paddle: 12, total: 52_500 }),
      ]),
    )
    expect(await http.send('POST', `/sales/${saleId}/charges`, {})).toMatchObject({ charged: 2 })
  })

  test('GUEST12 a swap after checkout, an undone check-in and a block show what they move and leave', async () => {
    const { id } = await apiOf(http).createSale({ body: { title: 'Autumn Gala', mode: 'silent' } })
    const send = <Body>(path: string, body: object) => http.send<Body>('POST', `/sales/${id}/${path}`, body)
    const add = (name: string, paddle: number, email: string) =>
      http.send<{ id: string }>('POST', '/people', { name, paddle, email, saleId: id })
    const dee = await add('Dee Marr', 1, 'dee@example.org')
    await add('Eve Noon', 2, 'eve@example.org')
    await send('arrivals', { bidderId: dee.id, email: 'stranger@example.org' })
    await send('donations', { paddle: 1, amount: 40_000 })
    await send('invoices', { send: false })
    await send('payments', { bidderId: dee.id, amount: 40_000, method: 'cash' })
    await send('donations', { paddle: 2, amount: 20_000 })
    const dialog = office.getByRole('dialog')
    async function look(name: string, text: RegExp): Promise<void> {
      await dialog.filter({ hasText: text }).waitFor()
      expect(await findingsOn(office)).toEqual([])
      await keepScreenshot(office, `preview-${name}`)
    }

    await office.goto(`${house.url}/#/manage/${id}/guests`)
    await pressInMore(office, 'Swap two paddles')
    await office.getByLabel('One paddle').fill('1')
    await office.getByLabel('The other paddle').fill('2')
    await press(office, 'Continue')
    await look('swap', /Payment: Cash · \$400.00.*is charged \$200.00 and has paid \$400.00/s)
    await press(office, 'Swap the paddles')
    await waitForText(office, 'Dee Marr now has paddle 2')

    await openPerson(office, 'Eve Noon')
    await pressInMore(office, 'Block')
    await office.getByLabel('Also cancel their unpaid pledges and orders.').check()
    await look('block', /Will be removed.*\$400.00/s)
    await press(office, 'Block')
    await waitForText(office, 'Eve Noon is blocked.')
    expect(await http.get(`/sales/${id}/progress`)).toMatchObject({ raised: 20_000 })

    await office.goto(`${house.url}/#/manage/${id}/door`)
    await press(office, /^Dee Marr/)
    await look('undo', /Will be restored.*stranger@example.org.*→.*dee@example.org/s)
    await press(office, 'Undo check-in')
    await mail.next('dee@example.org', /was restored/)
  })

  test('GUEST9 two guests who bid under one number, before and after a swap, stay apart', async () => {
    const terms = { lot: '2', title: 'A vase', openingBid: 5_000, durationMs: 3_600_000 }
    const { id: auctionId } = await apiOf(http).createLot({ id: saleId, body: terms })
    const ivy = await tokenFor(house, 'ivy', 'bidder')
    const jon = await tokenFor(house, 'jon', 'bidder')
    for (const [bidderId, number] of [
      ['ivy', 21],
      ['jon', 22],
    ])
      await http.send('POST', `/sales/${saleId}/paddles`, { bidderId, number, status: 'approved' })
    await houseHttp(house.url, ivy).placeBid({ auctionId, amount: 6_000 })
    await http.send('POST', `/sales/${saleId}/paddles/swap`, { paddle: 21, withPaddle: 22, move: [] })
    await houseHttp(house.url, jon).placeBid({ auctionId, amount: 10_000 })

    const phone = await open(`${house.url}/#/sign-in/${ivy}`)
    await waitForText(phone, 'You are signed in.')
    await phone.goto(`${house.url}/#/auction/${auctionId}`)
    await phone.locator('#bids-title').scrollIntoViewIfNeeded()
    await expect
      .poll(() => phone.locator('.history-who').allTextContents(), { timeout: 60_000 })
      .toEqual(['Paddle 21', 'You'])
    expect(await phone.locator('main').textContent()).toMatch(/outbid/i)

    await office.goto(`${house.url}/#/auction/${auctionId}`)
    await press(office, 'Remove bids…')
    await office.getByLabel('Whose bids').selectOption({ label: 'Paddle 21, leading' })
    await submitDialog(office, { Reason: 'A slip' }, 'Remove the bids')
    expect((await houseHttp(house.url, ivy).auction(auctionId)).you?.status).toBe('winning')
  })
})
