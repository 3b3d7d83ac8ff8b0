/**
 * An auction house's live sale: 200 lots from 20 consignors, an auctioneer who manages the house, a clerk, a cashier,
 * and bidders in the room, on the telephone and online. A second sale follows with the unsold lots. The steps run in order and build on each other.
 */
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect } from 'vitest'
import { hasChromium, type Page } from '../support/browser.ts'
import {
  defineSteps,
  enterCard,
  findButton,
  findLink,
  findPanel,
  findRow,
  installMartillo,
  Journey,
  nextWeek,
  openAllSales,
  openFold,
  openMore,
  openOfficeTab,
  openPerson,
  openSaleTab,
  pressInMore,
  submitDialog,
  toCsvFile,
  toStripeSettings,
  waitForText,
} from '../support/journey.ts'
import { type MailServer, startMailServer } from '../support/mail-server.ts'
import { removeFolder, root, temporaryFolder } from '../support/processes.ts'
import { FakeStripe } from '../support/stripe/fake-stripe.ts'
import { startVideoSource, type VideoSource } from '../support/video-source.ts'

const saleTitle = 'Fine furniture and clocks'
const lots = Array.from({ length: 200 }, (_, at) => ({
  number: at + 1,
  title: ['A library globe', 'A mantel clock'][at] ?? `Dining chair ${at + 1}`,
  opening: 100 + 10 * (at % 20),
  consignor: at === 4 ? 'Consginor 5' : `Consignor ${(at % 20) + 1}`,
}))
const online = { name: 'Søren Dahl', email: 'soren@example.org' }
const walkIn = { name: 'Walter Walker', paddle: '214' }
const dealer = { name: 'Beatriz Ortiz', paddle: '241' }
const absentee = { name: 'Harriet Lane', paddle: '301' }
const pictures = [
  'globe-1',
  'clock-1',
  'chair-1',
  'chair-2',
  'chair-3',
  'chair-4',
  'chair-1',
  'chair-2',
  'chair-3',
]

// The expected amounts, in pence. Every product below is a whole number.
const tiered = (price: number, low: number, high: number) =>
  (Math.min(price, 50_000) * low + Math.max(0, price - 50_000) * high) / 100
const premiumOn = (price: number) => tiered(price, 25, 20)
const taxOn = (price: number) => premiumOn(price) / 5
const totalFor = (price: number) => price + premiumOn(price) + taxOn(price)
const sum = (amounts: number[]) => amounts.reduce((a, b) => a + b, 0)
const pounds = (pence: number) => `£${(pence / 100).toLocaleString('en', { minimumFractionDigits: 2 })}`
/** Lot N belongs to consignor N. Lot 5 is returned, and so is not here. */
const prices = new Map([
  [1, 26_000],
  [2, 22_000],
  [3, 80_000],
  [4, 20_000],
  [6, 28_000],
  [7, 36_000],
  [14, 50_000],
])
const priceOf = (lot: number) => prices.get(lot) ?? 0
const owedFor = (...numbers: number[]) => sum(numbers.map(priceOf).map(totalFor))
const returnedPrice = 30_000
const commissionOn = (lot: number) => (lot === 3 ? tiered(priceOf(lot), 15, 10) : (priceOf(lot) * 12) / 100)
const transport = 4_550
const payoutFor = (lot: number) => priceOf(lot) - commissionOn(lot) - (lot === 3 ? transport : 0)

describe.runIf(hasChromium())('saleroom', () => {
  const installation = temporaryFolder()
  let journey: Journey
  let mail: MailServer
  let stripe: FakeStripe
  let manager: Page
  let clerk: Page
  let cashier: Page
  let bidder: Page
  let video: VideoSource
  const photos: { name: string; mimeType: string; buffer: Buffer }[] = []
  let saleAddress = ''
  let command = ''
  const step = defineSteps(() => journey)

  beforeAll(async () => {
    mail = await startMailServer()
    stripe = await FakeStripe.start({ livemode: true })
    command = await installMartillo()
    journey = await Journey.open({
      name: 'saleroom',
      command,
      timeZone: 'Europe/London',
      settings: () => ({ ...mail.env, ...toStripeSettings(stripe) }),
    })
    stripe.webhookUrl = `${journey.url}/stripe/webhook`
    const studio = await journey.visit('laptop', 'about:blank')
    video = await startVideoSource(studio)
    video.isOn = false
    await studio.setViewportSize({ width: 640, height: 480 })
    for (const [at, name] of pictures.entries()) {
      const drawing = readFileSync(join(root, `clients/web/public/pictures/demo/${name}.svg`), 'utf8')
      await studio.setContent(
        `<style>svg { position: fixed; inset: 0; width: 100%; height: 100% }</style>${drawing}`,
      )
      photos.push({ name: `${at + 1}.png`, mimeType: 'image/png', buffer: await studio.screenshot() })
    }
    await studio.close()
  }, 900_000)
  afterAll(async () => {
    await journey?.close()
    await mail?.close()
    stripe?.close()
    video?.close()
    removeFolder(installation)
  })

  async function openSaleInOffice(page: Page): Promise<void> {
    await openOfficeTab(page, 'Sales')
    await findLink(page, saleTitle).click()
    await page.getByRole('heading', { name: saleTitle }).waitFor()
  }

  async function readFigure(page: Page, label: string): Promise<string | null> {
    return await findPanel(page, 'Totals').locator(`dt:text-is("${label}") + dd`).textContent()
  }

  async function downloadPdf(page: Page, label: string | RegExp): Promise<void> {
    expect(readFileSync(await journey.download(page, findButton(page, label)), 'latin1')).toMatch(/^%PDF-/)
  }

  async function inviteStaff(name: string, email: string): Promise<Page> {
    await manager.getByLabel('Name', { exact: true }).fill(name)
    await manager.getByLabel(/^E-mail/).fill(email)
    await manager.getByLabel('Role').selectOption('Volunteer or clerk')
    await findButton(manager, 'Invite').click()
    const { text } = await mail.next(email)
    await waitForText(manager, `Ask ${name} to scan this code`)
    await manager.keyboard.press('Escape')
    const link = /http\S+/.exec(text)?.[0] ?? ''
    const mailScanner = await journey.visit('laptop', link)
    await findButton(mailScanner, 'Sign in').waitFor()
    await mailScanner.close()
    const page = await journey.visit('laptop', link)
    await findButton(page, 'Sign in').click()
    await findLink(page, new RegExp(name)).waitFor()
    return page
  }

  step('1. invite the staff', async () => {
    manager = await journey.visit('laptop', await journey.startServer())
    await openOfficeTab(manager, 'Organisation')
    await manager.getByLabel('Organisation name').fill('Example Salerooms')
    await manager.getByLabel('We are').selectOption('An auction house')
    await manager.getByLabel('Currency').selectOption('GBP')
    await manager.getByLabel('Address on invoices').fill('1 Market Street\nYork')
    await manager.getByLabel('How to pay').fill('By transfer within seven days, or at the cashier’s desk.')
    await findButton(manager, 'Save').click()
    await waitForText(manager, 'Saved.')
    await openOfficeTab(manager, 'Staff')
    clerk = await inviteStaff('Clara Clerk', 'clara@example.org')
    cashier = await inviteStaff('Cass Cashier', 'cass@example.org')
    await journey.screenshot(manager, 'staff')
  })

  step('1. enter the consignors with their commission terms', async () => {
    await openOfficeTab(manager, 'Consignors')
    // The twentieth is forgotten until the settlement.
    for (let number = 1; number < 20; number += 1) {
      await findButton(manager, 'Add a consignor').click()
      const details = { Name: `Consignor ${number}`, 'E-mail': `consignor${number}@example.org` }
      if (number !== 3) {
        await submitDialog(manager, { ...details, 'Commission (%)': '12' }, 'Save')
        continue
      }
      await findButton(manager, 'Add a commission tier').click()
      await manager.getByLabel('Currency').selectOption('GBP')
      await manager.getByLabel('Tier 2: above').fill('500')
      await manager.getByLabel('Tier 2: rate (%)').fill('10')
      await manager.getByLabel('Commission (%)').fill('15')
      await journey.screenshot(manager, 'sliding-commission')
      await submitDialog(manager, { ...details, 'Postal address': '3 Mill Lane\nYork' }, 'Save')
    }
    await waitForText(findRow(manager, 'Consignor 3'), '15%; 10% above 500')
    await findRow(manager, 'Consignor 19').waitFor()
    await journey.screenshot(manager, 'consignors')
  })

  step(
    '2. create a live sale, with a tiered premium, tax, saleroom increments and paddle approval',
    async () => {
      await openOfficeTab(manager, 'Sales')
      await findLink(manager, 'New sale').click()
      await manager.getByLabel('Title').fill(saleTitle)
      await manager.getByLabel('Live auction').check()
      await manager.getByLabel('Show bids before the sale').uncheck()
      await manager.getByLabel('Sale starts').fill(`${nextWeek()}T10:00`)
      await openFold(manager)
      await manager.getByLabel('Video address').fill(video.url)
      await waitForText(manager, 'from £200')
      await manager.getByLabel('Buyer’s premium (%)').fill('25')
      await findButton(manager, 'Add a premium tier').click()
      await manager.getByLabel('Tier 2: above').fill('500')
      await manager.getByLabel('Tier 2: rate (%)').fill('20')
      await manager.getByLabel('Tax (%)').fill('20')
      await manager.getByLabel('Tax applies to').selectOption('Premium only')
      await manager.getByLabel('Approve each bidder').check()
      await manager.getByLabel('Require a saved card').check()
      await journey.screenshot(manager, 'new-sale')
      await findButton(manager, 'Create sale').click()
      await manager.getByRole('heading', { name: saleTitle }).waitFor()
      await findLink(manager, 'Choose staff').click()
      for (const [name, job] of [
        ['Clara Clerk', 'Auctioneer'],
        ['Cass Cashier', 'Cashier'],
      ] as const) {
        await findButton(manager, `Choose jobs ${name}`).click()
        await manager.getByRole('dialog').getByLabel(`${job}:`).check()
        await submitDialog(manager, {}, 'Save')
        await findRow(manager, name).getByText(job, { exact: true }).waitFor()
      }
      await journey.screenshot(manager, 'jobs')
    },
  )

  step('3. import the catalogue, publish it, and add a late lot', async () => {
    const headings = [
      'Lot #',
      'Title',
      'Description',
      'Starting bid',
      'LowEst',
      'HighEst',
      'Reserve Price',
      'Consigner',
    ]
    const rows = lots.map(({ consignor, number, opening, title }) => {
      const low = 2 * opening
      const high = 3 * opening
      const reserve = number === 1 ? opening : 2 * opening
      return [number, title, 'Made about 1780.', opening, low, high, reserve, consignor]
    })
    await openSaleTab(manager, 'Catalogue')
    await manager.getByLabel('Catalogue file').setInputFiles(toCsvFile(headings, rows))
    await manager.getByLabel('Pictures', { exact: true }).setInputFiles(photos)
    await waitForText(manager, `Lots with matching pictures: ${photos.length}.`)
    await waitForText(findPanel(manager, 'Only staff see'), 'Consignor 1')
    await findButton(manager, 'Review changes').click()
    await waitForText(manager, 'To add: 200.')
    await journey.screenshot(manager, 'import')
    await findButton(manager, 'Import').click()
    await waitForText(manager, 'Import finished. Added: 200.')
    await findButton(manager, 'Publish').click()
    await submitDialog(manager, {}, 'Publish now')
    await findButton(manager, 'Add a lot').click()
    await submitDialog(
      manager,
      { 'Lot number': '12a', Title: 'A carriage clock', 'Opening bid': '80' },
      'Save and close',
    )
    await findRow(manager, 'A carriage clock').waitFor()
    await expect
      .poll(() => findPanel(manager, 'Lots').textContent())
      .toMatch(/chair 12.*12A.*carriage clock.*chair 13/s)
    await journey.screenshot(manager, 'late-lot')
    await openSaleTab(manager, 'Run the sale')
    await pressInMore(manager, 'Close the remaining lots', 'Bidding')
    await waitForText(manager, 'This sale has not started.')
  })

  step('4. approve an online bidder by name, and register a walk-in with a printed paddle', async () => {
    bidder = await journey.visit('phone', journey.url)
    await findLink(bidder, 'Sign in').click()
    await bidder.getByLabel('Your name').fill(online.name)
    await bidder.getByLabel('E-mail').fill(online.email)
    await findButton(bidder, 'Register').click()
    await findButton(bidder, 'Enter code').first().click()
    await bidder.getByLabel('Code').fill(/\b\d{6,8}\b/.exec((await mail.next(online.email)).text)?.[0] ?? '')
    await findButton(bidder, 'Confirm').click()
    await waitForText(bidder, 'Your e-mail address is confirmed.')
    await openAllSales(bidder)
    await findLink(bidder, new RegExp(saleTitle)).click()
    await findButton(bidder, /paddle/).click()
    await findLink(bidder, 'Save a card').waitFor()
    await journey.screenshot(bidder, 'card-required')
    await findLink(bidder, 'Save a card').click()
    await bidder.getByLabel('I agree').check()
    await journey.screenshot(bidder, 'card-consent')
    await findButton(bidder, 'Continue to Stripe').click()
    await enterCard(bidder)
    await waitForText(bidder, 'Saved: VISA ···· 4242')
    await journey.screenshot(bidder, 'card-saved')
    await findLink(bidder, 'Back to the sale').click()
    await waitForText(bidder, 'The seller is reviewing your request.')
    saleAddress = bidder.url()
    await journey.screenshot(bidder, 'waiting-for-approval')

    await openSaleInOffice(clerk)
    await journey.screenshot(clerk, 'overview')
    await openSaleTab(clerk, 'Bidders')
    await waitForText(findRow(findPanel(clerk, 'Bidders'), online.name), '4242')
    await journey.screenshot(clerk, 'paddles')
    await findButton(findRow(findPanel(clerk, 'Bidders'), online.name), /^Approve/).click()
    expect((await mail.next(online.email, /paddle/i)).text).toContain(saleAddress)

    for (const person of [walkIn, dealer, absentee]) {
      await findButton(clerk, 'Add a person').click()
      await clerk.getByRole('dialog').getByLabel('Name').fill(person.name)
      await clerk.getByRole('dialog').getByLabel('Paddle number').fill(person.paddle)
      await clerk.keyboard.press('Enter')
      await waitForText(findRow(clerk, person.name), person.paddle)
    }
    await journey.screenshot(clerk, 'people')
  })

  step('4. enter a written bid and a telephone bid, and print the papers', async () => {
    await openOfficeTab(clerk, 'Sales')
    await findLink(findRow(clerk, saleTitle), 'Desk').click()
    await findButton(clerk, 'Written bids').click()
    await enterLot('7', absentee.paddle, '500')
    await waitForText(findRow(clerk, absentee.name), '£500')
    await clerk.getByLabel('Kind of bid').selectOption('Telephone bid')
    await enterLot('1', dealer.paddle, '')
    await waitForText(findRow(clerk, dealer.name), 'Telephone bid')
    await journey.screenshot(clerk, 'written-bids')

    await openSaleTab(manager, 'Print')
    for (const paper of ['Auctioneer’s book', 'Paddle list']) await downloadPdf(manager, paper)
    await manager.getByLabel('To lot').fill('2')
    await downloadPdf(manager, 'Bid sheets')
    await journey.screenshot(manager, 'print')
    await openSaleTab(manager, 'Catalogue')
  })

  async function enterLot(lot: string, paddle: string, amount: string): Promise<void> {
    await clerk.getByLabel('Lot number').fill(lot)
    await waitForText(clerk.locator('form'), String(lots[Number(lot) - 1]?.title))
    await clerk.getByLabel('Paddle number').fill(paddle)
    await clerk.getByLabel(/^(Maximum bid|Hammer price)/).fill(amount)
    await clerk.keyboard.press('Enter')
  }

  step('5. correct a description after a bid was left, and the bidder is told', async () => {
    await findLink(bidder, /A mantel clock/).click()
    await waitForText(bidder, '£220')
    await expect.poll(() => bidder.locator('body').textContent()).not.toContain('Consignor')
    await bidder.getByRole('textbox', { name: /bid/i }).fill('400')
    await findButton(bidder, 'Leave a maximum bid').click()
    await waitForText(bidder, 'We will bid for you when the lot opens.')
    await bidder.getByRole('textbox', { name: /bid/i }).fill('150')
    await findButton(bidder, 'Change your maximum bid').click()
    await waitForText(bidder, /You have already bid £400/)
    await bidder.keyboard.press('Escape')
    await bidder.goto(saleAddress)

    await findButton(manager, 'Edit 2').click()
    const correction = {
      Description: 'Made about 1880, in an earlier style.',
      'Reason for the change': 'Dated wrongly',
    }
    await submitDialog(manager, correction, 'Save')
    await openSaleTab(manager, 'Results')
    await waitForText(bidder, 'A lot was corrected after you bid')
    expect((await mail.next(online.email, /correct/i)).text).toContain('A mantel clock')
    await findLink(findPanel(bidder, 'Notices'), /A mantel clock/).click()
    await waitForText(bidder, 'Dated wrongly')
    await bidder.getByText('What it said before').click()
    await waitForText(bidder, 'Made about 1780.')
    await findButton(bidder, 'Withdraw your bid').waitFor()
    await journey.screenshot(bidder, 'corrected')
  })

  /** Types at the desk, and waits until the desk shows the result. */
  async function type(keys: string, result: string | RegExp): Promise<void> {
    await clerk.keyboard.type(keys)
    await clerk.locator('[data-sending=false]').waitFor()
    await waitForText(findPanel(clerk, 'Bidding'), result)
  }

  const waitForVideo = () => bidder.locator('.video[data-state=playing]').waitFor()

  step('6. open below the estimate and take room bids by keyboard, with video, across a crash', async () => {
    video.isOn = true
    await bidder.goto(saleAddress)
    await findButton(clerk, 'Rostrum').click()
    await findButton(clerk, 'Open lot 1').waitFor()
    await waitForText(findPanel(clerk, 'This lot'), '£200 – £300')
    await type('n80a', /Asking\s*£80/)
    await type('rr', 'Hammer at £85')
    await journey.killServer()
    await journey.startServer()
    await type('200r', /Asking\s*£220/)
    await waitForText(findPanel(bidder, 'Being sold now'), '£220')
    await waitForVideo()
    await journey.screenshot(bidder, 'live-with-video')
  })

  step('6. bidding continues without the video, and the paddle is given at the hammer', async () => {
    const button = findButton(findPanel(bidder, 'Being sold now'), 'Place bid')
    const place = await button.boundingBox()
    video.isOn = false
    await waitForText(bidder, 'The video is unavailable')
    expect((await button.boundingBox())?.y, 'the button stays under the thumb').toBeCloseTo(place?.y ?? 0, 0)
    await button.click()
    await waitForText(clerk, `Sell to Paddle 1000 (${online.name}) for £220`)
    await waitForText(findPanel(clerk, 'Bidding'), /^Online$/)
    await journey.screenshot(bidder, 'live-without-video')
    await journey.screenshot(clerk, 'desk')
    video.isOn = true
    await type('240t', 'On the telephone')
    await type('rr', 'Hammer at £280')
    await type('uw', 'Hammer at £260')
    await waitForText(bidder, 'Fair warning')
    // The server was killed a moment ago, and the desk asks the clerk to wait for the online bidders.
    await clerk.getByText('online bidders are reconnecting').waitFor({ state: 'hidden' })
    await type(`h${dealer.paddle}\n`, 'Sold for')
    // The wrong paddle is noticed at once, so the hammer is undone.
    await type(`uh${walkIn.paddle}`, walkIn.name)
    await journey.screenshot(clerk, 'hammer')
    await type('\n', 'Sold for')
    await waitForText(clerk, '1 sold for a total of £260')

    await type('n', /^Absentee$/)
    await expect.poll(() => clerk.locator('main').textContent()).not.toContain('400')
    await type('h', 'Open lot 3')
    await type(`n${priceOf(3) / 100}r${walkIn.paddle}h`, 'Reopen lot 3')
    await waitForVideo()
  })

  step('7. sell a lot just under its reserve, pass another, and sell that after the sale', async () => {
    await type('nrp', 'Reopen lot 4')
    await type(`n${returnedPrice / 100}r${walkIn.paddle}h`, 'Reopen lot 5')
    await type(`n280t${dealer.paddle}h`, '£280 is below the reserve of £300.')
    await journey.screenshot(clerk, 'below-reserve')
    await type('y', 'Sold below the reserve')
    // The written bid opens at the reserve, and answers the room.
    await type('n', `(${absentee.name}) for £320`)
    await type('r', `(${absentee.name}) for £360`)
    await journey.screenshot(clerk, 'written-bid-leads')
    const visitor = await journey.visit('laptop', saleAddress)
    await waitForText(findPanel(visitor, 'Being sold now'), `Paddle ${absentee.paddle}`)
    await journey.screenshot(visitor, 'live-on-a-laptop')
    await visitor.close()
    await type('h', 'Reopen lot 7')
    await findLink(bidder, 'My bids').click()

    await waitForText(findRow(findPanel(manager, 'Results'), 'Dining chair 6'), 'Sold below the reserve')
    await findButton(manager, 'Sell or offer lot 4').click()
    await manager.getByRole('dialog').getByLabel('Paddle number').fill(dealer.paddle)
    await waitForText(manager.getByRole('dialog'), dealer.name)
    await manager.getByLabel('Hammer price').fill(String(priceOf(4) / 100))
    await waitForText(manager, 'This is below the reserve of £260.00.')
    await manager.getByLabel('The buyer has already agreed').check()
    await journey.screenshot(manager, 'after-sale')
    await submitDialog(manager, {}, 'Record the sale')
    await waitForText(findRow(findPanel(manager, 'Results'), 'Sold after the sale'), pounds(owedFor(4)))
  })

  step('8. ten lots later, correct a lot that went to the wrong paddle', async () => {
    // Lots 8 to 13, with 12A.
    await type('np'.repeat(7), 'Reopen lot 13')
    await findButton(manager, 'Change lot 3').click()
    await submitDialog(
      manager,
      { 'Paddle number': dealer.paddle, Reason: 'Misread 241 as 214' },
      'Save correction',
    )
    const rows = findRow(findPanel(manager, 'Results'), 'Dining chair 3')
    await waitForText(rows, dealer.name)
    await expect.poll(() => rows.textContent()).toContain(pounds(totalFor(priceOf(3))))
    await manager.getByLabel('Show cancelled purchases').check()
    await waitForText(rows.filter({ hasText: walkIn.name }), 'Misread 241 as 214')
    await journey.screenshot(manager, 'results')
  })

  step('enter a result from paper, and close the remaining lots', async () => {
    await findButton(clerk, 'Paper results').click()
    await enterLot('14', absentee.paddle, String(priceOf(14) / 100))
    await waitForText(findRow(clerk, 'Dining chair 14'), '£500')
    // The desk's total includes the after-sale.
    await waitForText(clerk, '8 sold for a total of £2,920')
    await journey.screenshot(clerk, 'paper-results')
    await clerk.close()
    await openSaleTab(manager, 'Run the sale')
    await pressInMore(manager, 'Close the remaining lots', 'Bidding')
    await waitForText(manager, 'Lots not yet called: 186.')
    await findButton(manager, 'Close the lots').click()
    await manager.getByText('Close the remaining lots').waitFor({ state: 'detached' })
    await openSaleTab(manager, 'Results')
    await waitForText(findRow(findPanel(manager, 'Results'), 'Dining chair 14'), 'From paper')
  })

  async function findBuyer(search: string, method: string, owed: number): Promise<void> {
    await cashier.getByLabel('Paddle number or name').fill(search)
    await cashier.keyboard.press('Enter')
    await waitForText(cashier.getByRole('region', { name: search }), pounds(owed))
    await cashier.getByLabel(method, { exact: true }).check()
  }

  step(
    '9. issue invoices, charge a saved card, take payments across a crash, and refund a returned lot',
    async () => {
      await openSaleInOffice(cashier)
      await openSaleTab(cashier, 'Invoices')
      await findButton(cashier, 'Issue all invoices').click()
      await waitForText(cashier, 'Invoices issued: 4.')
      expect((await mail.next(online.email, /invoice/i)).text).toContain(pounds(totalFor(priceOf(2))))
      for (const charged of [1, 0]) {
        await findButton(cashier, 'Charge all saved cards').click()
        await submitDialog(cashier, {}, 'Charge')
        await waitForText(cashier, `Charged: ${charged}. Waiting for the bank: 0. Failed: 0. Skipped: 3.`)
      }
      expect(stripe.charges).toMatchObject([{ amount: totalFor(priceOf(2)), currency: 'gbp' }])
      await waitForText(findRow(cashier, online.name), /^Paid$/)
      await journey.screenshot(cashier, 'invoices')

      await openSaleTab(cashier, 'Checkout')
      await downloadPdf(cashier, 'Pick-up list (PDF)')
      const payments = [
        [dealer.paddle, 'Transfer', owedFor(3, 4, 6)],
        [absentee.paddle, 'Card', owedFor(7, 14)],
        [walkIn.paddle, 'Cash', totalFor(priceOf(1)) + totalFor(returnedPrice)],
      ] as const
      for (const [search, method, owed] of payments) {
        await findBuyer(search, method, owed)
        expect(await cashier.getByLabel('Mark the lots collected').isChecked()).toBe(method !== 'Transfer')
        if (method !== 'Cash') await cashier.getByLabel('Reference').fill(`${method} 0042`)
        if (method === 'Transfer') await journey.killServer()
        await findButton(cashier, 'Record payment').click()
        if (method === 'Transfer') {
          await journey.startServer()
          await waitForText(cashier, /Payment recorded|did not confirm/)
          if (await cashier.getByText('did not confirm').isVisible())
            await findButton(cashier, 'Record payment').click()
        }
        await waitForText(cashier, `Payment recorded: ${pounds(owed)} (${method}).`)
      }
      await journey.screenshot(cashier, 'checkout')

      await findLink(cashier, /^Invoice \S+$/).click()
      await findButton(cashier, /^Credit Lot 5 /).click()
      await submitDialog(cashier, { Reason: 'Returned: a later copy' }, 'Issue credit note')
      await waitForText(cashier, 'Refund due')
      await findButton(cashier, 'Record a refund').click()
      await cashier.getByLabel('Cash', { exact: true }).check()
      await expect
        .poll(() => cashier.getByLabel('Amount', { exact: true }).inputValue())
        .toBe(String(totalFor(returnedPrice) / 100))
      await submitDialog(cashier, {}, 'Record refund')
      await cashier.getByText('Refund due').first().waitFor({ state: 'detached' })
      await journey.screenshot(cashier, 'refunded')
      for (const label of [/^Invoice \(PDF\)/, /^Receipt \(PDF\)/, /^PDF /]) await downloadPdf(cashier, label)
      await bidder.reload()
      await findLink(bidder, /Invoice/).click()
      await findButton(bidder, /^Receipt/).waitFor()
      await journey.screenshot(bidder, 'paid-invoice')
    },
  )

  step('10. settle, send the statements and record the payouts; a consignor verifies offline', async () => {
    await openSaleTab(manager, 'Totals')
    await findButton(manager, 'Add as new Consignor 20').waitFor()
    await journey.screenshot(manager, 'unmatched')
    await findButton(manager, 'Add as new Consignor 20').click()
    await submitDialog(manager, { 'Commission (%)': '12' }, 'Save')
    await findButton(manager, 'Choose consignor Consginor 5').click()
    await manager.getByRole('dialog').getByLabel('Consignor').selectOption('Consignor 5')
    await submitDialog(manager, {}, 'Save')
    await manager.getByText('These names match no consignor').waitFor({ state: 'detached' })

    const dialog = manager.getByRole('dialog')
    await findButton(manager, 'Statement Consignor 3').click()
    await dialog.getByLabel('Expense for').fill('Transport from York')
    await dialog.getByLabel('Expense amount').fill((transport / 100).toFixed(2))
    await findButton(dialog, 'Add expense').click()
    await waitForText(dialog, pounds(payoutFor(3)))
    await findButton(dialog, 'Close').click()

    await findButton(manager, 'Settle the sale').click()
    await findButton(dialog, 'Settle').click()
    await findButton(manager, 'Send all statements').click()
    await findButton(dialog, 'Send').click()
    await waitForText(manager, /Statements queued for e-mail: 19\.\s+Consignor 20 has no e-mail address/)

    for (const lot of prices.keys()) {
      await findButton(manager, `Statement Consignor ${lot}`).click()
      await dialog.getByLabel('Reference').fill(`BACS ${lot}`)
      await findButton(dialog, 'Record payout').click()
      await waitForText(findRow(dialog, `BACS ${lot}`), pounds(payoutFor(lot)))
      await waitForText(dialog, 'Nothing is left to pay.')
      if (lot === 3) {
        await journey.screenshot(manager, 'statement')
        await downloadPdf(manager, 'Download PDF')
      }
      await findButton(dialog, 'Close').click()
    }
    await journey.screenshot(manager, 'settled')

    const { attachments } = (await mail.next('consignor3@example.org', /statement/i)).parsed
    const proof =
      attachments.find(({ contentType }) => contentType !== 'application/pdf')?.content.toString() ?? ''
    const { policy } = (await (await fetch(`${journey.url}/ledger`)).json()) as { policy: string }
    writeFileSync(join(installation, 'house.keys'), policy)
    const verify = (text: string) => {
      writeFileSync(join(installation, 'statement.proof'), text)
      return spawnSync(process.execPath, [command, 'verify', 'statement.proof', '--key', 'house.keys'], {
        cwd: installation,
        encoding: 'utf8',
      })
    }
    await journey.killServer()
    const verified = verify(proof)
    expect(verified.status, verified.stderr).toBe(0)
    expect(verified.stdout).toContain('800.00')
    expect(proof).toContain(String(priceOf(3)))
    expect(verify(proof.replace(String(priceOf(3)), '70000')).status).toBe(1)
    await journey.startServer()
  })

  step('11. export the accounts: receipts equal payouts plus what the house keeps', async () => {
    const sold = [...prices.keys()]
    const receipts = sum(sold.map(priceOf).map(totalFor))
    const payouts = sum(sold.map(payoutFor))
    const commission = sum(sold.map(commissionOn))
    const premium = sum(sold.map(priceOf).map(premiumOn))
    const tax = sum(sold.map(priceOf).map(taxOn))
    await manager.reload()
    const shown = {
      Received: receipts,
      Outstanding: 0,
      Commission: commission,
      'Buyer’s premium': premium,
      Tax: tax,
    }
    for (const [label, amount] of Object.entries(shown))
      expect(await readFigure(manager, label), label).toBe(pounds(amount))
    expect(await readFigure(manager, 'Sell-through rate')).toBe(
      `${((100 * sold.length) / (lots.length + 1)).toFixed(2)}%`,
    )

    await journey.screenshot(manager, 'accounts')
    const panel = findPanel(manager, 'Export this sale')
    const save = async (within: typeof panel, label: string) =>
      readFileSync(await journey.download(manager, findButton(within, label)), 'utf8')
    const journal = await save(panel, 'Accounts as a journal')
    const postings = [...journal.matchAll(/^ +(\S+) {2,}(-?\d+)\.(\d\d) GBP/gm)].map(
      ([, account = '', whole, pence]) => ({
        account,
        amount: Number(`${whole}${pence}`),
      }),
    )
    const balance = (prefix: string) =>
      sum(postings.filter(({ account }) => account.startsWith(prefix)).map(({ amount }) => amount))
    expect(receipts).toBe(payouts + commission + premium + tax + transport)
    expect(balance('assets:money')).toBe(receipts - payouts)
    expect(balance('assets:money:stripe')).toBe(totalFor(priceOf(2)))
    expect(balance('assets:money:transfer')).toBe(owedFor(3, 4, 6) - payouts)
    expect(balance('assets:money:card')).toBe(owedFor(7, 14))
    expect(balance('assets:money:cash')).toBe(totalFor(priceOf(1)))
    expect(-balance('income:commission')).toBe(commission)
    expect(-balance('income:premium')).toBe(premium)
    expect(-balance('income:recharged-expenses')).toBe(transport)
    expect(-balance('liabilities:tax')).toBe(tax)
    for (const account of [
      'assets:receivable',
      'assets:uninvoiced',
      'liabilities:consignors',
      'income:fees',
      'income:sales',
    ])
      expect(balance(account), account).toBe(0)
    expect(await save(panel, 'Accounts as CSV')).toContain('BACS 3')
    for (const label of ['Accounts as Excel', 'Winners and totals'])
      expect(await save(panel, label)).toMatch(/^PK/)
    await openOfficeTab(manager, 'Exports')
    expect(await save(findPanel(manager, 'Export a month'), 'Accounts as CSV')).toContain('BACS 4')
  })

  const nextTitle = 'Chairs at lower estimates'
  const dealersPrice = 100_000
  const consignorsPrice = 40_000
  const excess = 1_250

  step('12. a transfer is recalled, and the debt shows on a paddle of the next sale', async () => {
    await openSaleInOffice(cashier)
    await openSaleTab(cashier, 'Checkout')
    await cashier.getByLabel('Paddle number or name').fill(dealer.paddle)
    await cashier.keyboard.press('Enter')
    await findButton(cashier, /^Correct Payment/).click()
    await cashier.getByLabel('What happened?').selectOption('It bounced')
    await submitDialog(cashier, {}, 'Save correction')

    await openOfficeTab(manager, 'Organisation')
    await manager.getByLabel('Days until an invoice is due').fill('7')
    await findButton(manager, 'Save').click()
    await waitForText(manager, 'Saved.')
    await openSaleInOffice(manager)
    await journey.screenshot(manager, 'overview')
    await openFold(manager, 'Change the date, copy, rehearse and more')
    await findButton(manager, 'Copy this sale').click()
    await manager.getByLabel('Lots to take along').selectOption('unsold')
    await manager.getByLabel('Keep approved bidders').check()
    await submitDialog(
      manager,
      { Title: nextTitle, 'Sale starts': `${nextWeek()}T15:00`, 'Lower estimates by': '20' },
      'Create the copy',
    )
    await manager.getByRole('heading', { name: nextTitle }).waitFor()
    await findButton(manager, 'Publish').click()
    await submitDialog(manager, {}, 'Publish now')
    await openSaleTab(manager, 'Bidders')
    const row = findRow(findPanel(manager, 'Bidders'), dealer.name)
    await waitForText(row, `Also owes ${pounds(owedFor(3, 4, 6))}`)
    await openPerson(manager, dealer.name)
    await pressInMore(manager, 'Block')
    await submitDialog(manager, {}, 'Block')
    await findButton(manager, 'Unblock').click()
    await submitDialog(manager, {}, 'Approve anyway')
    await waitForText(manager, 'Approved')
    await journey.screenshot(manager, 'debtor-with-a-paddle')
  })

  async function openNextSale(tab: string): Promise<void> {
    await openOfficeTab(manager, 'Sales')
    await findLink(manager, nextTitle).click()
    await openSaleTab(manager, tab)
  }

  step('13. the debtor and a consignor buy in the second sale', async () => {
    await openOfficeTab(manager, 'People')
    await openPerson(manager, 'Consignor 8')
    await pressInMore(manager, 'Paddle')
    await manager.getByRole('dialog').getByLabel('Sale').selectOption(nextTitle)
    await submitDialog(manager, { 'Paddle number': '408' }, 'Approve')
    clerk = manager
    await openOfficeTab(clerk, 'Sales')
    await findLink(findRow(clerk, nextTitle), 'Desk').click()
    await findButton(clerk, 'Paper results').click()
    await enterLot('8', dealer.paddle, String(dealersPrice / 100))
    await waitForText(findRow(clerk, 'Dining chair 8'), '£1,000')
    await waitForText(clerk, 'Lot 8 sold to paddle')
    await enterLot('9', '408', String(consignorsPrice / 100))
    await waitForText(clerk, '2 sold for a total of £1,400')
    await openOfficeTab(manager, 'Balances')
    await waitForText(findRow(manager, dealer.name), pounds(owedFor(3, 4, 6) + totalFor(dealersPrice)))
    await waitForText(findPanel(manager, 'Debtors'), 'Total')
    await journey.screenshot(manager, 'debtors')
    await manager.getByLabel('Find a customer').fill('consignor')
    await findRow(manager, dealer.name).waitFor({ state: 'detached' })
    await expect.poll(() => findPanel(manager, 'Debtors').textContent()).not.toContain('Total')
  })

  step('14. one transfer pays for both sales, with a little too much', async () => {
    await openNextSale('Checkout')
    await manager.getByLabel('Paddle number or name').fill(dealer.paddle)
    await manager.keyboard.press('Enter')
    await waitForText(manager, `Also owes ${pounds(owedFor(3, 4, 6))}`)
    await journey.screenshot(manager, 'debt-at-checkout')
    await findLink(manager, 'Open account').click()
    await findButton(manager, 'Enter a payment').click()
    await manager.getByLabel('Transfer', { exact: true }).check()
    await manager
      .getByLabel('Amount received')
      .fill(((owedFor(3, 4, 6) + totalFor(dealersPrice) + excess) / 100).toFixed(2))
    await manager.getByLabel(`Keep the extra ${pounds(excess)} as credit`).check()
    await submitDialog(manager, { Reference: 'BACS 77' }, 'Record payment')
    await waitForText(findRow(findPanel(manager, 'Balance in GBP'), nextTitle), pounds(excess))
    await expect.poll(() => findRow(manager, 'BACS 77').count(), { timeout: 30_000 }).toBe(2)
    await journey.screenshot(manager, 'account')
    await openMore(manager)
    await downloadPdf(manager, 'Statement of account')
  })

  step('15. the consignor who also bought gets only the difference, from the till', async () => {
    const owed = totalFor(consignorsPrice)
    const difference = (dealersPrice * 88) / 100 - owed
    const setOff = async (): Promise<void> => {
      await findButton(manager, `Set off ${pounds(owed)}`).click()
      await submitDialog(manager, {}, `Set off ${pounds(owed)}`)
      await findButton(manager, /^Undo Set-off/).waitFor()
    }
    await openNextSale('Totals')
    await findButton(manager, 'Statement Consignor 8').click()
    await waitForText(manager, `Also owes ${pounds(owed)}`)
    await journey.screenshot(manager, 'debt-on-a-statement')
    await findLink(manager, 'Open account').click()
    await setOff()
    await findButton(manager, /^Undo Set-off/).click()
    await submitDialog(manager, {}, 'Undo')
    await findButton(manager, /^Undo Set-off/).waitFor({ state: 'detached' })
    await findLink(manager, 'Set-off · Net proceeds').waitFor()
    await journey.screenshot(manager, 'set-off')
    await openMore(manager)
    await downloadPdf(manager, 'Statement of account')
    await setOff()
    await journey.killServer()
    await journey.startServer()

    await findLink(manager, 'Consignor’s statement').click()
    await findButton(manager, 'Statement Consignor 8').click()
    await manager.getByLabel('Method').selectOption('Cash')
    await findButton(manager, 'Record payout').click()
    await waitForText(manager, 'Nothing is left to pay.')
    await findButton(manager.getByRole('dialog'), 'Close').click()
    await openSaleTab(manager, 'Checkout')
    await waitForText(manager, `Cash payouts to consignors of ${pounds(difference)}`)
    await openOfficeTab(manager, 'Balances')
    await waitForText(findPanel(manager, 'Debtors'), 'No customers to show.')
  })
})
