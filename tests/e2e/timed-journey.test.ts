/**
 * An auction house's timed sale, from a spreadsheet to the consignor's statement, as docs/guides/timed.md describes it.
 * The lots close by the real clock. The steps run in order and build on each other.
 */
import { afterAll, beforeAll, describe, expect } from 'vitest'
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import { hasChromium, type Page } from '../support/browser.ts'
import {
  defineSteps,
  findButton,
  findLink,
  findRow,
  installMartillo,
  Journey,
  nextWeek,
  openFold,
  openOfficeTab,
  openSaleTab,
  pressInMore,
  readSaleAddress,
  submitDialog,
  toCsvFile,
  waitForText,
} from '../support/journey.ts'
import { type MailServer, startMailServer } from '../support/mail-server.ts'

const saleTitle = 'Hill Farm dispersal'
const collection = 'Hill Farm yard, Saturday from 9 to 1'
const dealer = { name: 'Dana Dealer', email: 'dana@example.org' }
const neighbour = { name: 'Ned Neighbour', email: 'ned@example.org' }
const consignor = { Name: 'Hill Farm', 'E-mail': 'farm@example.org', 'Commission (%)': '15' }

const headings = ['Lot', 'Title', 'Starting bid', 'Quantity', 'Closes with', 'Consignor']
const rows = [
  [1, 'Tractor', 100, '', ''],
  [2, 'Fence panels', 5, 20, ''],
  [3, 'Field gate', 40, '', ''],
  [4, 'Yard gate', 40, '', 3],
  [5, 'Garden gate', 40, '', ''],
  [6, 'Anvil', 60, '', ''],
].map((row) => [...row, consignor.Name])

/** In dollars. The dealer wins the tractor with the earlier of two equal maximums, then the panels and one gate. */
const dealersHammer = 40_000 + 20 * 5 + 40
const neighboursHammer = 40 + 40
const winners = [
  [dealer, dealersHammer],
  [neighbour, neighboursHammer],
] as const
const formatDollars = (amount: number): string =>
  amount.toLocaleString('en-US', { style: 'currency', currency: 'USD' }).replace(/\.00$/, '')

const throughTheClose = { timeout: 240_000, interval: 250 }

describe.runIf(hasChromium())('a timed sale', { timeout: 400_000 }, () => {
  let journey: Journey
  let mail: MailServer
  let office: Page
  let dana: Page
  let ned: Page
  let saleAddress = ''
  let firstCloseMs = 0
  const step = defineSteps(() => journey)

  beforeAll(async () => {
    mail = await startMailServer()
    journey = await Journey.open({
      name: 'timed',
      command: await installMartillo(),
      timeZone: 'UTC',
      settings: () => mail.env,
    })
  }, 900_000)
  afterAll(async () => {
    await journey?.close()
    await mail?.close()
  })

  async function readLots(): Promise<AuctionView[]> {
    const response = await fetch(`${saleAddress.replace('#/sale', 'sales')}/lots`)
    return ((await response.json()) as { lots: AuctionView[] }).lots
  }

  /** In seconds after the advertised first close. */
  const readCloses = async (): Promise<number[]> =>
    (await readLots()).map(({ closesAt }) => (closesAt - firstCloseMs) / 1_000)

  async function openLot(phone: Page, title: string): Promise<void> {
    await phone.goto(saleAddress)
    await findLink(phone, new RegExp(title)).click()
    await phone.getByRole('heading', { name: title, level: 1 }).waitFor()
  }

  async function bid(phone: Page, dollars: number, outcome = 'You are in the lead'): Promise<void> {
    await phone.getByRole('textbox', { name: /^Your (maximum )?bid/ }).fill(String(dollars))
    await findButton(phone, /^Place bid/).click()
    // A large jump is confirmed first.
    const confirmation = findButton(phone.locator('dialog[open]'), /^Bid /)
    await confirmation
      .or(phone.getByText(outcome).filter({ visible: true }))
      .first()
      .waitFor()
    if (await confirmation.isVisible()) await confirmation.click()
    await waitForText(phone, outcome)
  }

  async function register({ email, name }: typeof dealer): Promise<Page> {
    const phone = await journey.visit('phone', saleAddress)
    await findButton(phone, 'Register to bid').first().click()
    await submitDialog(phone, { 'Your name': name, 'E-mail': email }, 'Register')
    await waitForText(phone, /paddle \d+/i)
    await phone.goto(`${journey.url}/#/account`)
    await findButton(phone, 'Enter code').first().click()
    await phone.getByLabel('Code').fill(/\b\d{6,8}\b/.exec((await mail.next(email)).text)?.[0] ?? '')
    await findButton(phone, 'Confirm').click()
    await waitForText(phone, 'Your e-mail address is confirmed.')
    return phone
  }

  step('1. set up the auction house, and create a timed sale', async () => {
    office = await journey.visit('laptop', await journey.startServer())
    await findLink(office, 'Get started').click()
    await office.getByLabel('Organisation name').fill('Valley Auctions')
    await office.getByLabel('We are').selectOption('An auction house')
    await office.getByLabel('Currency').selectOption('USD')
    await journey.screenshot(office, 'organisation')
    await findButton(office, 'Save and continue').click()

    await office.getByLabel('Timed auction').check()
    await office.getByLabel('Title').fill(saleTitle)
    await office.getByLabel('First lot closes').fill(`${nextWeek()}T19:00`)
    await office.getByLabel('Buyer’s premium (%)').fill('10')
    await office.getByLabel('Where to collect').fill(collection)
    await openFold(office)
    await office.getByLabel('Seconds between lots').fill('5')
    await office.getByLabel('Soft close (seconds)').fill('30')
    await journey.screenshot(office, 'new-sale')
    await findButton(office, 'Create sale').click()
    await office.getByRole('heading', { name: saleTitle }).waitFor()

    await openOfficeTab(office, 'Consignors')
    await findButton(office, 'Add a consignor').click()
    await submitDialog(office, consignor, 'Save')
  })

  step('2. import the spreadsheet, join a third gate in the editor, and publish', async () => {
    await openOfficeTab(office, 'Sales')
    await findLink(office, saleTitle).click()
    await openSaleTab(office, 'Catalogue')
    await office.getByLabel('Catalogue file').setInputFiles(toCsvFile(headings, rows))
    await office.getByLabel(/^Multiply bids by/).check()
    await findButton(office, 'Review changes').click()
    await waitForText(office, 'To add: 6.')
    await journey.screenshot(office, 'import')
    await findButton(office, 'Import').click()
    await waitForText(office, 'Import finished. Added: 6.')

    await findButton(findRow(office, 'Yard gate'), /^Edit/).click()
    await office.getByRole('dialog').getByLabel('Closes with').fill('3-5')
    await journey.screenshot(office, 'closes-with')
    await submitDialog(office, {}, 'Save')
    await findButton(office, 'Publish').click()
    await submitDialog(office, {}, 'Publish now')
    await journey.screenshot(office, 'catalogue')

    await openSaleTab(office, 'Overview')
    saleAddress = await readSaleAddress(office)
    await findLink(office, 'Run the sale').waitFor()
    await findLink(office, 'Bidders').waitFor()
    expect(await office.getByText(/Check-in|arrived/).count()).toBe(0)
  })

  step('3. bidders register, and must give an e-mail address', async () => {
    const refused = await fetch(`${journey.url}/buyers`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ name: 'No Address' }),
    })
    expect(await refused.text()).toContain('email is required')

    dana = await register(dealer)
    ned = await register(neighbour)
    await dana.goto(saleAddress)
    await waitForText(dana, collection)
    expect(await dana.getByText('Closing next').count()).toBe(0)
    await journey.screenshot(dana, 'sale')
    await findButton(dana, 'Remaining').click()
    await journey.screenshot(dana, 'remaining')
  })

  step('4. bring the close forward to tonight; the gates keep the turn of the last one', async () => {
    // The field takes whole minutes, and the next step's bids must come before the soft close.
    firstCloseMs = Math.ceil((Date.now() + 90_000) / 60_000) * 60_000
    await openSaleTab(office, 'Catalogue')
    await pressInMore(office, 'Edit details')
    await submitDialog(
      office,
      { 'First lot closes': new Date(firstCloseMs).toISOString().slice(0, 16) },
      'Save',
    )
    await expect.poll(readCloses).toEqual([0, 5, 20, 20, 20, 25])
  })

  step('5. bid on the tractor and the panels, and lower a mistaken maximum', async () => {
    await openLot(dana, 'Tractor')
    await bid(dana, 40_000)
    await openLot(ned, 'Tractor')
    await bid(ned, 40_000, 'You have been outbid')

    await openLot(dana, 'Fence panels')
    await bid(dana, 5)
    await waitForText(dana, /\$100(\.00)? for 20/)
    await journey.screenshot(dana, 'times-the-money')

    await openLot(dana, 'Field gate')
    await bid(dana, 2_500)
    await findButton(dana, 'Lower my maximum').click()
    await journey.screenshot(dana, 'lower-maximum')
    await submitDialog(dana, { 'New maximum': '250' }, 'Lower it')
    await waitForText(dana, 'Your maximum is now $250')
    await findLink(dana, /My bids/).click()
    await waitForText(dana, 'Fence panels')
    await journey.screenshot(dana, 'my-bids')
  })

  step('6. a bid in the last seconds extends the three gates, and no other lot', async () => {
    await openLot(ned, 'Yard gate')
    await waitForText(ned, 'Closes together with Lot 3, Lot 5')
    await journey.screenshot(ned, 'closing-group')
    await expect.poll(async () => (await readLots())[0]?.status, throughTheClose).toBe('sold')
    await bid(ned, 40)

    const [, panels = 0, gate = 0, second, third, anvil = 0] = await readCloses()
    expect([second, third]).toEqual([gate, gate])
    expect(anvil).toBeLessThan(gate)
    expect(panels).toBeLessThan(anvil)
    await journey.screenshot(ned, 'extended')
  })

  step(
    '7. the server is killed during the closes; the lots keep their order, and the phone bids on',
    async () => {
      await findLink(ned.getByText('Closes together with Lot'), 'Lot 5').click()
      await ned.getByRole('heading', { name: 'Garden gate', level: 1 }).waitFor()
      const anvilBefore = (await readCloses())[5] as number
      await journey.killServer()
      await journey.startServer()

      await expect.poll(async () => (await readCloses())[5], throughTheClose).toBeGreaterThan(anvilBefore)
      const [, , gate = 0, second, third, anvil] = await readCloses()
      expect([second, third]).toEqual([gate, gate])
      expect(anvil).toBeLessThan(gate)
      await bid(ned, 40)
      await journey.screenshot(ned, 'after-the-kill')

      await expect
        .poll(async () => (await readLots()).map(({ status }) => status), throughTheClose)
        .toEqual(['sold', 'sold', 'sold', 'sold', 'sold', 'passed'])
      await waitForText(ned, /You won/)
      await journey.screenshot(ned, 'won')
      await journey.screenshot(dana, 'my-wins')
    },
  )

  step('8. each winner gets one summary and one invoice, which say where to collect', async () => {
    const { text } = await mail.next(dealer.email, /won/i)
    for (const words of ['Tractor', 'Fence panels', 'Field gate', collection]) expect(text).toContain(words)

    await openSaleTab(office, 'Overview')
    await journey.screenshot(office, 'overview')
    await openSaleTab(office, 'Invoices')
    await findButton(office, 'Issue all invoices').click()
    for (const [{ email, name }, hammer] of winners) {
      const total = formatDollars((hammer * 110) / 100)
      await waitForText(findRow(office, name), total)
      const invoice = await mail.next(email, /invoice/i)
      expect(invoice.text).toContain(total)
      expect(invoice.text).toContain(collection)
      expect(mail.messages.filter(({ subject, to }) => to === email && /won/i.test(subject))).toHaveLength(1)
    }
    await journey.screenshot(office, 'invoices')
  })

  step('9. take the payments, settle, and send the statement', async () => {
    const dialog = office.getByRole('dialog')
    await openSaleTab(office, 'Checkout')
    for (const [{ name }, hammer] of winners) {
      await office.getByLabel('Paddle number or name').fill(name)
      await office.keyboard.press('Enter')
      await office.getByRole('region', { name }).getByLabel('Cash', { exact: true }).check()
      await findButton(office, 'Record payment').click()
      await waitForText(office, `Payment recorded: ${formatDollars((hammer * 110) / 100)}`)
    }

    await openSaleTab(office, 'Totals')
    await findButton(office, 'Settle the sale').click()
    await findButton(dialog, 'Settle').click()
    await findButton(office, 'Send all statements').click()
    await findButton(dialog, 'Send').click()
    await mail.next(consignor['E-mail'], /statement/i)

    await findButton(office, `Statement ${consignor.Name}`).click()
    await waitForText(dialog, formatDollars((dealersHammer + neighboursHammer) * 0.85))
    await journey.screenshot(office, 'statement')
    await journey.download(office, findButton(dialog, 'Download PDF'))
  })
})
