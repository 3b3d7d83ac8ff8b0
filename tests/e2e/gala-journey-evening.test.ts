/**
 * A whole gala: two silent sections that close in turn, five live lots and an appeal. The host runs it from a phone, and a
 * couple bids from two phones and gets one invoice. The steps run in order and build on each other.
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
  openFold,
  openMore,
  openSaleTab,
  pressInMore,
  readSaleAddress,
  submitDialog,
  toCsvFile,
  waitForText,
} from '../support/journey.ts'
import { type MailServer, startMailServer } from '../support/mail-server.ts'

const saleTitle = 'Autumn gala'
const timeZone = 'America/Chicago'
const liveTitles = [
  'Week in Tuscany',
  'Dinner for ten',
  'Balloon flight',
  'Family portrait',
  'Box at the opera',
]
const lots = [
  [1, 'Case of Rioja', 60, 'Wine table'],
  [2, 'Magnum of champagne', 80, 'wine table'],
  [3, 'Spa day', 40, 'Main hall'],
  [4, 'Signed football', 30, ''],
  ...liveTitles.map((title, at) => [5 + at, title, 100, '']),
]
const hammerDollars = [900, 500, 400, 300, 200]
const appealDollars = 250
// The couple are the only bidders on lots 1 and 3, so they pay the opening bids.
const totalDollars = 60 + 40 + hammerDollars.reduce((sum, dollars) => sum + dollars) + appealDollars
const total = `$${totalDollars.toLocaleString('en-US')}`
const announcement = 'Ten minutes left <b>for wine</b>'

describe.runIf(hasChromium())('gala-evening', () => {
  let journey: Journey
  let mail: MailServer
  let organiser: Page
  let projector: Page
  let ana: Page
  let ben: Page
  let saleAddress = ''
  const step = defineSteps(() => journey)

  beforeAll(async () => {
    const command = await installMartillo()
    mail = await startMailServer()
    journey = await Journey.open({ name: 'gala-evening', command, timeZone, settings: () => mail.env })
  }, 900_000)
  afterAll(async () => {
    await journey?.close()
    await mail?.close()
  })

  const openTab = (tab: string): Promise<void> => openSaleTab(organiser, tab)
  const findFilter = (page: Page, title: string) =>
    page.getByRole('group', { name: 'Sections' }).getByRole('button', { name: title })

  async function addSection(fields: Record<string, string>, choose?: () => Promise<unknown>): Promise<void> {
    await findButton(organiser, 'Add a section').click()
    await choose?.()
    await submitDialog(organiser, fields, 'Save')
  }

  async function registerAndBid(name: string, section: string, title: string): Promise<Page> {
    const email = `${name.toLowerCase()}@example.org`
    const phone = await journey.visit('phone', saleAddress)
    await findFilter(phone, section).click()
    await expect
      .poll(() => phone.getByRole('list', { name: 'Lots' }).getByRole('listitem').count(), {
        timeout: 30_000,
      })
      .toBe(2)
    await journey.screenshot(phone, 'section')
    await findLink(phone, new RegExp(title)).click()
    await findButton(phone, 'Register to bid').click()
    await phone.getByLabel('Your name').fill(`${name} Rivera`)
    await phone.getByLabel('E-mail').fill(email)
    await findButton(phone, 'Register').click()
    await waitForText(phone, 'You are in the lead')
    await findButton(phone, 'Enter code').click()
    await phone.getByLabel('Code').fill(/\b\d{6,8}\b/.exec((await mail.next(email, /code/i)).text)?.[0] ?? '')
    await findButton(phone, 'Confirm').click()
    await waitForText(phone, 'Your e-mail address is confirmed.')
    return phone
  }

  async function closeSection(title: string): Promise<void> {
    await openMore(organiser, title)
    await findButton(findPanel(organiser, title), 'Close now').click()
    await waitForText(organiser.getByRole('dialog'), 'Lots to close: 2.')
    await findButton(organiser, 'Close the lots').click()
    await waitForText(findPanel(organiser, title), 'Bidding has ended')
  }

  step('1. the wine table closes at eight, the rest at nine, and five lots are for the stage', async () => {
    organiser = await journey.visit('laptop', await journey.startServer())
    await findLink(organiser, 'Get started').click()
    await organiser.getByLabel('Organisation name').fill('Friends of the Museum')
    await organiser.getByLabel('Currency').selectOption('USD')
    await openFold(organiser)
    await organiser.getByLabel('Time zone').selectOption(timeZone)
    await findButton(organiser, 'Save and continue').click()
    await organiser.getByLabel('Title').fill(saleTitle)
    await organiser.getByLabel('First lot closes').fill(`${nextWeek()}T21:00`)
    await findButton(organiser, 'Create sale').click()
    await openTab('Catalogue')
    await addSection({ Title: 'Wine table', 'Bidding closes': `${nextWeek()}T20:00` }, async () => {
      await organiser.getByLabel('A late bid extends all lots').check()
      await journey.screenshot(organiser, 'new-section')
    })
    await addSection({ Title: 'Main hall' })
    await organiser
      .getByLabel('Catalogue file')
      .setInputFiles(toCsvFile(['Item #', 'Item name', 'Starting bid', 'Section'], lots))
    await findButton(organiser, 'Review changes').click()
    await findButton(organiser, 'Import').click()
    await waitForText(organiser, 'Import finished. Added: 9.')
    await addSection({ Title: 'On stage', 'Lots to move here': '5-9' }, () =>
      organiser.getByLabel('Kind of section').selectOption('Live auction'),
    )
    await findButton(organiser, 'Edit 4').click()
    await organiser.getByRole('dialog').getByLabel('Section').selectOption('Main hall')
    await submitDialog(organiser, {}, 'Save')
    await addSection({ Title: 'Spare' })
    await findButton(organiser, 'Remove Spare').click()
    await findButton(organiser, 'Remove').click()
    await findButton(organiser, 'Remove Spare').waitFor({ state: 'detached' })

    await findButton(organiser, 'Publish').click()
    await submitDialog(organiser, {}, 'Publish now')
    await waitForText(findRow(findPanel(organiser, 'Lots'), 'Magnum'), /8:00/)
    await waitForText(findRow(findPanel(organiser, 'Lots'), 'football'), /9:00/)
    await journey.screenshot(organiser, 'sections')
    await openTab('Overview')
    saleAddress = await readSaleAddress(organiser)
    await openTab('Print')
    for (const paper of [/^Poster/, /^Table cards/])
      await journey.download(organiser, findButton(organiser, paper).first())
  })

  step('2. a couple bids from two phones, and is linked', async () => {
    ana = await registerAndBid('Ana', 'Wine table', 'Case of Rioja')
    ben = await registerAndBid('Ben', 'Main hall', 'Spa day')
    await openTab('Guests')
    await pressInMore(organiser, 'Link two people')
    await organiser.getByLabel('Person who joins').selectOption('Ben Rivera (1001)')
    await organiser.getByLabel('Shares the paddle and bill of').selectOption('Ana Rivera (1000)')
    await submitDialog(organiser, {}, 'Link them')
    await journey.screenshot(organiser, 'guests')
  })

  step('an open section stays, and a lot with a bid does not close earlier', async () => {
    await openTab('Catalogue')
    await findButton(organiser, 'Remove Wine table').click()
    await waitForText(organiser, 'This section still has lots on sale.')
    await findButton(organiser, 'Edit Wine table').click()
    await organiser.getByLabel('Lots to move here').fill('3')
    await organiser.getByLabel('Reason for the change').fill('It is on that table')
    await findButton(organiser.getByRole('dialog'), 'Save').click()
    await waitForText(organiser, 'these lots did not move: 3.')
    await submitDialog(organiser, { 'Lots to move here': '' }, 'Save')
  })

  step('3. an announcement reaches every screen and mailbox, and survives a crash', async () => {
    await openTab('Overview')
    await findButton(organiser, 'Use this on my phone').click()
    const link = await organiser.getByLabel('Link', { exact: true }).inputValue()
    await organiser.close()
    organiser = await journey.visit('phone', link)
    await findButton(organiser, 'Sign in').click()
    await organiser.waitForURL(/#\/office$/)
    await organiser.getByRole('row').getByRole('link').first().click()
    await findPanel(organiser, 'What to do next').waitFor()
    await openTab('Run the sale')
    projector = await journey.visit(
      'laptop',
      `${journey.url}/${await findLink(organiser, 'Open the projector').getAttribute('href')}`,
    )
    await findLink(ben, 'My bids').click()
    await organiser.getByLabel('Announcement').fill(announcement)
    await organiser.getByLabel('Also send it by e-mail').check()
    await findButton(organiser, 'Announce').click()
    await submitDialog(organiser, {}, 'Announce')
    for (const page of [ana, ben, projector]) {
      await waitForText(page, announcement)
      await journey.screenshot(page, 'announcement')
    }
    for (const address of ['ana@example.org', 'ben@example.org'])
      expect((await mail.next(address, /Ten minutes/)).text).toContain(announcement)
    await findButton(ana, 'Got it').click()
    await ana.getByText(announcement).waitFor({ state: 'detached' })

    await journey.killServer()
    await journey.startServer()
    await ben.reload()
    await waitForText(ben, announcement)
    await journey.screenshot(organiser, 'announce')
    await findButton(organiser, 'Take it down').click()
    for (const page of [ben, projector]) await page.getByText(announcement).waitFor({ state: 'detached' })
  })

  step('4. the wine table is extended and closed alone', async () => {
    await waitForText(findPanel(organiser, 'Most bids'), 'Case of Rioja')
    await waitForText(findPanel(organiser, 'Needs you'), /lots? ha(s|ve) no bid/)
    await ben.goto(saleAddress)
    await findButton(findPanel(organiser, 'Wine table'), 'Extend').click()
    await submitDialog(organiser, {}, 'Extend the lots')
    await waitForText(findFilter(ben, 'Wine table'), /8:10/)
    await closeSection('Wine table')
    await waitForText(ana, /You won/)
    await waitForText(findFilter(ben, 'Main hall'), /9:00/)
    expect(await organiser.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(390)
    await journey.screenshot(organiser, 'run-the-sale')
  })

  step('5. five lots are sold from the stage, while the main hall stays open', async () => {
    await findButton(organiser, 'Current lot').click()
    await organiser.setViewportSize({ width: 1280, height: 800 })
    await journey.screenshot(organiser, 'run-the-sale')
    await findLink(findPanel(organiser, 'On stage'), 'Open the desk').click()
    for (const [at, title] of liveTitles.entries()) {
      await findButton(organiser, `Open lot ${5 + at}`).waitFor()
      await organiser.keyboard.type(`n${hammerDollars[at]}r`)
      await waitForText(organiser, `Hammer at $${hammerDollars[at]}`)
      for (const screen of [projector, findPanel(ben, 'Being sold now')]) await waitForText(screen, title)
      await waitForText(ben, 'Raise your paddle in the room')
      await expect.poll(() => findButton(ben, 'Place bid').count()).toBe(0)
      if (at === 0) for (const page of [organiser, projector, ben]) await journey.screenshot(page, 'stage')
      await organiser.keyboard.type('1000h')
      await waitForText(organiser, `Reopen lot ${5 + at}`)
    }
    await findButton(organiser, /Spa day/).click()
    await findButton(organiser, /^Sell to/).click()
    await waitForText(organiser, 'End the bidding on lot 3 before its time?')
    await findButton(organiser, 'Go back').click()
    await organiser.goBack()
    await findButton(organiser, 'Total raised').click()
  })

  step('6. after the appeal and the last close, the couple has one invoice for everything', async () => {
    await openTab('Giving')
    await findButton(organiser, 'Add an appeal').click()
    await submitDialog(organiser, { Title: 'A new roof', Levels: '250: One beam' }, 'Save')
    const entry = findPanel(organiser, 'Enter pledges')
    await entry.getByLabel('For', { exact: true }).selectOption({ label: 'A new roof' })
    await entry.getByLabel('Amount').fill(String(appealDollars))
    await entry.getByLabel('Paddle number').fill('1000')
    await organiser.keyboard.press('Enter')
    await waitForText(findPanel(projector, 'Total raised'), total)
    await openTab('Run the sale')
    await closeSection('Main hall')
    await openTab('Invoices')
    await findButton(organiser, 'Issue all invoices').click()
    await waitForText(organiser, `Invoices: 1. Still to pay: ${total}.00.`)
    await findLink(ana, 'View your invoice').click()
    await waitForText(ana.locator('.invoice-balance'), `${total}.00`)
    for (const line of ['Case of Rioja', 'Spa day', ...liveTitles, 'A new roof'])
      await waitForText(ana.getByRole('main'), line)
    await journey.screenshot(ana, 'invoice')
  })
})
