/** A couple with one e-mail address bids from two phones, and gets one bill. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import {
  findButton,
  openPerson,
  openSaleTab,
  pressInMore,
  submitDialog,
  waitForText,
} from '../support/journey.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { keepSignedInPages } from '../support/signed-in-pages.ts'
import { testCards } from '../support/stripe/account.ts'
import { FakeStripe } from '../support/stripe/fake-stripe.ts'
import { findingsOn, screens } from './views.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
let stripe: FakeStripe
let house: House
let browser: Browser

const openPage = keepSignedInPages(() => ({ browser, url: house.url }))

beforeAll(async () => {
  if (!here) return
  stripe = await FakeStripe.start({ livemode: true })
  house = await startHouse({
    dataDir,
    env: { MARTILLO_STRIPE_KEY: stripe.key, MARTILLO_PAYMENTS_URL: stripe.url },
  })
  browser = await openChromium()
})
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  stripe?.close()
  removeFolder(dataDir)
})

async function open(
  token: string,
  address: string,
  viewport: { width: number; height: number },
): Promise<Page> {
  return await openPage(token, address, { locale: 'en-US', viewport, reducedMotion: 'reduce' })
}

async function link(office: Page): Promise<void> {
  await pressInMore(office, 'Link two people')
  await office.getByLabel('Person who joins').selectOption({ label: 'Bob Lee (2)' })
  await office.getByLabel('Shares the paddle and bill of').selectOption({ label: 'Ann Lee (1)' })
  await waitForText(office, 'the price may fall on these lots: 1')
  await keepScreenshot(office, 'couples/link')
  expect(await findingsOn(office)).toEqual([])
  await findButton(office, 'Link them').click()
}

test.runIf(here)('staff link a couple who have bid against each other, and both phones follow', async () => {
  const http = houseHttp(house.url, house.operatorToken())
  const { id } = await apiOf(http).createSale({
    body: { title: 'Gala', mode: 'silent', closesAt: Date.now() + 3_600_000 },
  })
  await apiOf(http).createLot({ id, body: { lot: '1', title: 'Wine', openingBid: 4_000 } })
  const auctionId = lotIdOf(id, '1')
  async function join(name: string, amount: number): Promise<Page> {
    const { token = '' } = await houseHttp(house.url).registerBuyer({ name, email: 'lees@example.org' })
    await houseHttp(house.url, token).send('POST', `/sales/${id}/paddle`, {})
    await houseHttp(house.url, token).placeBid({ auctionId, amount })
    return open(token, `auction/${auctionId}`, screens.phone)
  }
  const ann = await join('Ann Lee', 9_000)
  const bob = await join('Bob Lee', 6_000)
  const office = await open(house.operatorToken(), `manage/${id}/guests`, screens.desktop)
  await link(office)
  await waitForText(bob, 'You are in the lead')
  await waitForText(bob, 'maximum bids with Ann Lee')
  await waitForText(ann, 'maximum bids with Bob Lee')
  await waitForText(bob, /maximum (of|is) \$90/)
  await waitForText(bob, 'The price has since been lowered')
  await openPerson(office, 'Bob Lee')
  await pressInMore(office, /^Unlink/)
  await findButton(office, 'Undo the link').click()
  await waitForText(bob, /outbid/i)
  await openSaleTab(office, 'Guests')
  await link(office)
  await waitForText(bob, 'You are in the lead')
  await bob.reload()
  await waitForText(bob, 'You are in the lead')
  const [holder] = (await apiOf(http).listPaddles({ id })).paddles
  await http.send('POST', `/sales/${id}/arrivals`, { bidderId: holder?.bidderId, paddle: 130 })
  for (const phone of [ann, bob]) await waitForText(phone, 'Paddle 130 is ready')
  await keepScreenshot(bob, 'couples/partner', { fullPage: true })

  await http.manage(auctionId, 'close')
  for (const phone of [ann, bob]) {
    await waitForText(phone, /You won/)
    await phone.goto(`${house.url}/#/bids`)
  }
  expect((await apiOf(http).issueInvoices({ id })).invoices).toMatchObject([{ total: 4_000 }])
  for (const phone of [ann, bob]) await waitForText(phone, 'INV-000001')
  await keepScreenshot(bob, 'couples/bill', { fullPage: true })

  await office.goto(`${house.url}/#/manage/${id}/checkout`)
  await office.getByLabel('Paddle number or name').fill('130')
  await office.keyboard.press('Enter')
  await office.getByRole('radio', { name: 'Cheque' }).check()
  const [paidBy] = await office.getByLabel('Who pays?').selectOption({ label: 'Bob Lee' })
  await keepScreenshot(office, 'couples/paid-by')
  await office.getByLabel('Mark the lots collected once paid in full').uncheck()
  const paid = office.waitForResponse(/\/payments$/)
  await findButton(office, /^Record/).click()
  expect([(await paid).status(), (await paid).request().postDataJSON().paidBy]).toEqual([201, paidBy])

  await openSaleTab(office, 'Guests')
  await openPerson(office, 'Bob Lee')
  await pressInMore(office, /^Unlink/)
  await waitForText(office, 'they stay addressed to Ann Lee, whoever won them: Lot 1 · Wine')
  await keepScreenshot(office, 'couples/unlink-paid')
})

test.runIf(here)('INVOICE23 a couple’s checkout page pays back the partner’s deposit', async () => {
  const http = houseHttp(house.url, house.operatorToken())
  const { id } = await apiOf(http).createSale({
    body: { title: 'Cars', deposit: { least: 7_000, multiple: 10 } },
  })
  for (const name of ['Hal Stone', 'Wen Ito']) await http.send('POST', '/people', { name, saleId: id })
  const [withId, bidderId] = (await apiOf(http).listPaddles({ id })).paddles.map((one) => one.bidderId)
  await http.send('POST', `/sales/${id}/deposits`, {
    bidderId,
    kind: 'received',
    amount: 7_000,
    reference: 'in',
  })
  await http.send('POST', `/sales/${id}/links`, { bidderId, withId })
  await apiOf(http).createLot({
    id,
    body: { lot: '1', title: 'Car', openingBid: 11_000, durationMs: 600_000 },
  })
  await http.manage(lotIdOf(id, '1'), 'close')

  const office = await open(house.operatorToken(), `manage/${id}/checkout`, screens.desktop)
  await office.getByLabel('Paddle number or name').fill('Hal')
  await office.keyboard.press('Enter')
  await waitForText(office, /\$70.00 of a partner’s deposit was not needed. Pay it back to .?Wen Ito/)
  const refund = findButton(office, /^Record the deposit’s refund/)
  await refund.click()
  await submitDialog(office, {}, 'Record refund')
  await refund.waitFor({ state: 'detached' })
  expect(await http.get(`/sales/${id}/deposits`)).toMatchObject({
    deposits: [{ kind: 'received' }, { bidderId, kind: 'refunded', amount: 7_000 }],
  })
})

test.runIf(here)('after a link is undone, a guest’s bids leave out what the former partner won', async () => {
  const http = houseHttp(house.url, house.operatorToken())
  const { id } = await apiOf(http).createSale({
    body: { title: 'Fair', mode: 'silent', closesAt: Date.now() + 3_600_000 },
  })
  const tokens: string[] = []
  for (const [lot, title] of [
    ['1', 'Vase'],
    ['2', 'Rug'],
  ] as const) {
    await apiOf(http).createLot({ id, body: { lot, title, openingBid: 4_000 } })
    const { token = '' } = await houseHttp(house.url).registerBuyer({
      name: `Guest ${lot}`,
      email: `guest${lot}@example.org`,
    })
    await houseHttp(house.url, token).send('POST', `/sales/${id}/paddle`, {})
    await houseHttp(house.url, token).placeBid({ auctionId: lotIdOf(id, lot), amount: 4_000 })
    tokens.push(token)
  }
  const [holder, partner] = (await apiOf(http).listPaddles({ id })).paddles
  await http.send('POST', `/sales/${id}/links`, { bidderId: partner?.bidderId, withId: holder?.bidderId })
  for (const lot of ['1', '2']) await http.manage(lotIdOf(id, lot), 'close')
  const phone = await open(tokens[1] ?? '', 'bids', screens.phone)
  const expectWins = (titles: readonly string[]) =>
    expect
      .poll(() => phone.locator('.my-bid:has([data-own=won]) bdi').allTextContents(), { timeout: 60_000 })
      .toEqual(titles)
  await expectWins(['Rug', 'Vase'])

  await http.send('DELETE', `/sales/${id}/links/${partner?.bidderId}`)
  await phone.reload()
  await expectWins(['Rug'])
})

test.runIf(here)(
  'each partner pays a part by card, and keeps the receipt after the link is undone',
  async () => {
    const http = houseHttp(house.url, house.operatorToken())
    const { id } = await apiOf(http).createSale({
      body: { title: 'Ball', mode: 'silent', closesAt: Date.now() + 3_600_000 },
    })
    async function join(name: string) {
      const { id: bidderId, token = '' } = await houseHttp(house.url).registerBuyer({
        name,
        email: 'stones@example.org',
      })
      await houseHttp(house.url, token).send('POST', `/sales/${id}/paddle`, {})
      return { bidderId, token }
    }
    async function payOnStripe(phone: Page): Promise<void> {
      await phone.getByLabel('Card number').fill(testCards.works)
      await findButton(phone, 'Submit').click()
    }
    const holder = await join('Hal Stone')
    const partner = await join('Wen Ito')
    await http.send('POST', `/sales/${id}/links`, { bidderId: partner.bidderId, withId: holder.bidderId })
    await houseHttp(house.url, partner.token).send('POST', `/sales/${id}/donations`, { amount: 50_000 })

    const wen = await open(partner.token, 'bids', screens.phone)
    await findButton(wen, 'Split the bill').click()
    await wen.getByLabel('Your part').fill('200')
    await keepScreenshot(wen, 'couples/part', { fullPage: true })
    await findButton(wen, 'Pay my part').click()
    await payOnStripe(wen)
    await waitForText(wen, 'Part of this bill is paid')
    await keepScreenshot(wen, 'couples/part-paid', { fullPage: true })

    const hal = await open(holder.token, 'bids', screens.phone)
    await findButton(hal, 'Pay $300').click()
    await payOnStripe(hal)
    await waitForText(hal, 'Your card payment has been recorded')

    await http.send('DELETE', `/sales/${id}/links/${partner.bidderId}`)
    await waitForText(wen, 'You no longer share that bill')
    await wen.goto(`${house.url}/#/bids`)
    await waitForText(wen, 'Your receipts')
    await waitForText(wen, '$200')
    const download = wen.waitForResponse(/\/receipt\?/)
    await findButton(wen, /^Receipt/).click()
    expect((await download).status()).toBe(200)
    await keepScreenshot(wen, 'couples/own-receipts', { fullPage: true })
  },
)
