/**
 * An auction house's live sale: 200 lots from 20 consignors, a clerk, and bidders in the room and online. The steps run in
 * order and build on each other.
 */
import { afterAll, beforeAll, describe, expect } from 'vitest'
import { hasChromium, type Page } from '../support/browser.ts'
import {
  defineSteps,
  findButton,
  findLink,
  findPanel,
  findRow,
  installMartillo,
  Journey,
  nextWeek,
  openOfficeTab,
  submitDialog,
  toCsvFile,
  waitForText,
} from '../support/journey.ts'
import { type MailServer, startMailServer } from '../support/mail-server.ts'
import { removeFolder, temporaryFolder } from '../support/processes.ts'

const saleTitle = 'Fine furniture and clocks'
const [premiumPercent, taxPercent] = [25, 20]
const lots = Array.from({ length: 200 }, (_, at) => ({
  number: at + 1,
  title: ['A walnut chest', 'A longcase clock'][at] ?? `Dining chair ${at + 1}`,
  opening: 100 + 10 * (at % 20),
  consignor: `Consignor ${(at % 20) + 1}`,
}))
const online = { name: 'Søren Dahl', email: 'soren@example.org' }
const walkIn = { name: 'Walter Walker', paddle: '214' }

describe.runIf(hasChromium())('saleroom', () => {
  const installation = temporaryFolder()
  let journey: Journey
  let mail: MailServer
  let manager: Page
  let clerk: Page
  let bidder: Page
  let saleAddress = ''
  const step = defineSteps(() => journey)

  beforeAll(async () => {
    mail = await startMailServer()
    const command = await installMartillo(installation)
    journey = await Journey.open({
      name: 'saleroom',
      command,
      timeZone: 'Europe/London',
      settings: () => mail.env,
    })
  }, 900_000)
  afterAll(async () => {
    await journey?.close()
    await mail?.close()
    removeFolder(installation)
  })

  async function openSaleInOffice(page: Page): Promise<void> {
    await openOfficeTab(page, 'Sales')
    await findLink(page, saleTitle).click()
    await page.getByRole('heading', { name: saleTitle }).waitFor()
  }

  step('1. invite the staff', async () => {
    manager = await journey.visit('laptop', await journey.startServer())
    await openOfficeTab(manager, 'Staff')
    await manager.getByLabel('Name', { exact: true }).fill('Clara Clerk')
    await manager.getByLabel(/^E-mail/).fill('clara@example.org')
    await manager.getByLabel('Role').selectOption('Seller or clerk')
    await findButton(manager, 'Invite').click()
    const { text } = await mail.next('clara@example.org')
    await journey.screenshot(manager, 'staff-invited')
    await manager.keyboard.press('Escape')
    const link = /http\S+/.exec(text)?.[0] ?? ''
    const mailScanner = await journey.visit('laptop', link)
    await findButton(mailScanner, 'Sign in').waitFor()
    await mailScanner.close()
    clerk = await journey.visit('laptop', link)
    await findButton(clerk, 'Sign in').click()
    await findLink(clerk, /Clara Clerk/).waitFor()
  })

  step('2. create the sale, with premium, tax and paddle approval', async () => {
    await openOfficeTab(manager, 'Sales')
    await manager.getByLabel('Title').fill(saleTitle)
    await manager.getByLabel('Bidding opens').fill(`${nextWeek()}T10:00`)
    await manager.getByLabel('First lot closes').fill(`${nextWeek()}T18:00`)
    await manager.getByLabel('Currency').selectOption('GBP')
    await manager.getByLabel('Buyer’s premium (%)').fill(String(premiumPercent))
    await manager.getByLabel('Tax (%)').fill(String(taxPercent))
    await manager.getByLabel('Tax applies to').selectOption('Premium only')
    await manager.getByLabel('Clara Clerk').check()
    await manager.getByLabel('Approve each bidder').check()
    await journey.screenshot(manager, 'new-sale')
    await findButton(manager, 'Create sale').click()
    await manager.getByRole('heading', { name: saleTitle }).waitFor()
  })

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
      const [low, high, reserve] = [2 * opening, 3 * opening, number === 1 ? opening : 2 * opening]
      return [number, title, 'Made about 1780.', opening, low, high, reserve, consignor]
    })
    await manager.getByLabel('Catalogue file').setInputFiles(toCsvFile(headings, rows))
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
      'Add lot',
    )
    await findRow(manager, 'A carriage clock').waitFor()
    expect(await findPanel(manager, 'Lots').textContent()).toMatch(/chair 12.*12A.*carriage clock.*chair 13/s)
    await journey.screenshot(manager, 'late-lot')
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
    await findLink(bidder, 'Sales').click()
    await findLink(bidder, new RegExp(saleTitle)).click()
    await findButton(bidder, /paddle/).click()
    await waitForText(bidder, /approv/)
    saleAddress = bidder.url()
    await journey.screenshot(bidder, 'waiting-for-approval')

    await clerk.reload()
    await openSaleInOffice(clerk)
    await findButton(findRow(findPanel(clerk, 'Paddles'), online.name), /^Approve/).click()
    expect((await mail.next(online.email, /paddle/i)).text).toContain(saleAddress)

    await findLink(clerk, 'Add or invite people').click()
    await findButton(clerk, 'Add a person').click()
    await clerk.getByRole('dialog').getByLabel('Name').fill(walkIn.name)
    await clerk.getByRole('dialog').getByLabel('Paddle number').fill(walkIn.paddle)
    await clerk.keyboard.press('Enter')
    await waitForText(findRow(clerk, walkIn.name), walkIn.paddle)
    await journey.screenshot(clerk, 'people')
  })

  step('5. correct a description after a bid was left, and the bidder is told', async () => {
    await findLink(bidder, /A longcase clock/).click()
    await waitForText(bidder, '£220')
    expect(await bidder.locator('body').textContent()).not.toContain('Consignor')
    await bidder.getByRole('textbox', { name: /bid/i }).fill('400')
    await findButton(bidder, 'Leave a maximum bid').click()
    await waitForText(bidder, 'We will bid for you when the lot opens.')
    await bidder.goto(saleAddress)

    await findButton(manager, 'Edit 2').click()
    const correction = {
      Description: 'Made about 1880, in an earlier style.',
      'Reason for the change': 'Dated wrongly',
    }
    await submitDialog(manager, correction, 'Save')
    await waitForText(bidder, 'A lot was corrected after you bid')
    expect((await mail.next(online.email, /correct/i)).text).toContain('A longcase clock')
    await findLink(findPanel(bidder, 'Notices'), /A longcase clock/).click()
    await waitForText(bidder, 'Dated wrongly')
    await bidder.getByText('What it said before').click()
    await waitForText(bidder, 'Made about 1780.')
    await findButton(bidder, 'Withdraw your bid').waitFor()
    await journey.screenshot(bidder, 'corrected')
  })

  step('6. sell a lot to the room by keyboard, across a crash', async () => {
    await openOfficeTab(clerk, 'Sales')
    await findLink(findRow(clerk, saleTitle), 'Desk').click()
    await findButton(clerk, 'Open lot 1').waitFor()
    await clerk.keyboard.press('n')
    await findButton(clerk, /^Pass: no bids/).waitFor()
    await clerk.keyboard.type(walkIn.paddle)
    await waitForText(clerk, walkIn.name)
    await clerk.keyboard.press('Enter')
    const hammer = findButton(clerk, /^Sell to Paddle 214 \(Walter Walker\) for £100\.00/)
    await hammer.waitFor()
    await journey.killServer()
    await journey.startServer()
    await clerk.reload()
    await hammer.waitFor()
    await journey.screenshot(clerk, 'desk')
    await hammer.click()
    await waitForText(clerk, /1 sold/)

    await openSaleInOffice(manager)
    const premium = (100 * premiumPercent) / 100
    const total = 100 + premium + (premium * taxPercent) / 100
    expect(await findRow(findPanel(manager, 'Results'), walkIn.name).textContent()).toContain(
      `£${total.toFixed(2)}`,
    )
    await journey.screenshot(manager, 'results')
  })
})
