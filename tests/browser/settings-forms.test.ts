/** Two operators edit one record in two browsers, through each settings form. Then one of them reads who changed what. */
import { join } from 'node:path'
import { generateX25519Identity, identityToRecipient } from 'age-encryption'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { SaleId, SubjectId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { findButton, findPanel, findRow, pressInMore, waitForText } from '../support/journey.ts'
import { startMailServer } from '../support/mail-server.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { FakeStripe } from '../support/stripe/fake-stripe.ts'
import { LocalTwilio, twilioAccount } from '../support/twilio.ts'
import { findingsOn, screens } from './views.ts'

/** By the fields' labels. `true` ticks a box. */
type Typed = Readonly<Record<string, string | true | { readonly option: string }>>

interface SettingsForm {
  readonly name: string
  readonly address: () => string
  /** Opens the form's dialog. A form without one is in `panel`, or else it fills the page. */
  readonly open?: (page: Page) => Promise<void>
  readonly panel?: string
  readonly button?: string
  /**
   * How a dialog meets the colleague's change: it shows it at once, or refuses the first save and shows it then.
   * Default: it does not show it. A form on a page always shows it.
   */
  readonly onChange?: 'shows' | 'warns'
  /** The owner types first and saves last. */
  readonly owner: Typed
  readonly colleague: Typed
  readonly read: () => Promise<unknown>
  readonly expected: object
}

const dataDir = temporaryFolder()
const backupDir = temporaryFolder()
const backupKey = await identityToRecipient(await generateX25519Identity())
let house: House
let browser: Browser
let mail: Awaited<ReturnType<typeof startMailServer>>
let stripe: FakeStripe
let twilio: LocalTwilio
let api: ReturnType<typeof apiOf>
let owner: Page
let colleague: Page
let id: SaleId
let guestId: SubjectId

const press = (name: string | RegExp) => (page: Page) => findButton(page, name).click()
const inSale = (section: string) => () => `manage/${id}/${section}`
const readSettings = async () => (await api.showHouse()).settings
const readSale = () => api.showSale({ id })
const isInYear2099 = (atMs: number): boolean => new Date(atMs).getFullYear() === 2099
const readGiving = () => api.showGiving({ id })

const forms: readonly SettingsForm[] = [
  {
    name: 'the welcome page',
    address: () => 'office/welcome',
    button: 'Save and continue',
    owner: { 'Organisation name': 'Vale' },
    colleague: { 'We are': { option: 'charity' } },
    read: readSettings,
    expected: { organisationName: 'Vale', organisationKind: 'charity' },
  },
  {
    name: 'Organisation',
    address: () => 'office/organisation',
    panel: 'Details',
    owner: { 'Tax or charity number': 'TAX-9', Phone: true },
    colleague: { 'How to pay': 'IBAN 123', 'Organisation name': 'Valley', 'Postal address': true },
    read: readSettings,
    expected: {
      taxId: 'TAX-9',
      paymentInstructions: 'IBAN 123',
      organisationName: 'Valley',
      requiredContact: ['phone', 'postalAddress'],
    },
  },
  {
    name: 'Administration',
    address: () => 'house',
    panel: 'Outages and archive',
    owner: { 'Recovery time': '20' },
    colleague: { 'Outage threshold': '9' },
    read: readSettings,
    expected: { recoveryMs: 20_000, outageThresholdMs: 9_000 },
  },
  {
    name: 'E-mail',
    address: () => 'office/setup',
    panel: 'E-mail',
    owner: { 'Daily limit': '900', 'Send the test message to': 'ann@gala.test' },
    colleague: { 'Sender’s address': 'new@gala.test', 'Send the test message to': 'olga@gala.test' },
    read: async () => (await api.showSetup()).mail,
    expected: { dailyQuota: 900, from: 'new@gala.test' },
  },
  {
    name: 'Text messages',
    address: () => 'office/texts',
    panel: 'Twilio account',
    owner: { 'Texts per day': '500', 'Mobile number for the test': '+12025550140' },
    colleague: { 'Alerts per number': '9', 'Mobile number for the test': '+12025550141' },
    read: async () => (await api.showSetup()).texts,
    expected: { perDay: 500, perNumber: 9 },
  },
  {
    name: 'Card payments',
    address: () => 'office/setup',
    panel: 'Card payments',
    owner: {},
    colleague: { 'Secret key': 'sk_test_martillo' },
    read: async () => (await api.showSetup()).cards,
    expected: { on: true, mode: 'test' },
  },
  {
    name: 'Backup',
    address: () => 'office/setup',
    panel: 'Backup',
    owner: { 'Public encryption key': backupKey },
    colleague: { 'Full path of the folder': join(backupDir, 'second') },
    read: async () => (await api.showSetup()).backup,
    expected: { location: join(backupDir, 'second'), recipient: backupKey },
  },
  {
    name: 'a section',
    address: inSale('catalogue'),
    open: press(/^Edit.*Wine wall/),
    onChange: 'warns',
    owner: { Title: 'Wines' },
    colleague: { 'Bidding closes': '2099-01-01T20:00' },
    read: readSale,
    expected: { sections: [{ title: 'Wines', closesAt: expect.toSatisfy(isInYear2099) }] },
  },
  {
    name: 'a lot',
    address: inSale('catalogue'),
    open: (page) => findButton(findRow(page, 'Hamper'), /^Edit/).click(),
    onChange: 'warns',
    owner: { Title: 'Large hamper' },
    colleague: { 'Opening bid': '70' },
    read: () => apiOf(houseHttp(house.url, house.operatorToken())).showTerms({ id: lotIdOf(id, '1') }),
    expected: { title: 'Large hamper', openingBid: 7_000 },
  },
  {
    name: 'a sale’s details',
    address: () => `manage/${id}`,
    open: press('Edit details'),
    onChange: 'warns',
    owner: { Venue: 'The barn' },
    colleague: { Description: 'For the roof' },
    read: readSale,
    expected: { place: 'The barn', description: 'For the roof' },
  },
  {
    name: 'limits for guests',
    address: inSale('guests'),
    open: (page) => pressInMore(page, /^Numbers and limits/),
    owner: { 'First number': '500' },
    colleague: { 'Pledges wait': '1000' },
    read: readSale,
    expected: { selfPaddlesFrom: 500, plausibleAmount: 100_000 },
  },
  {
    name: 'checkout on phones',
    address: inSale('checkout'),
    open: (page) => pressInMore(page, /who pay on their phones$/),
    onChange: 'shows',
    owner: { 'Card fee (%)': '3' },
    colleague: { 'Where to collect': 'The office', 'Card fee for each payment': '0.40' },
    read: readSale,
    expected: { collection: 'The office', cardFee: { basisPoints: 300, fixed: 40 } },
  },
  {
    name: 'donations',
    address: inSale('giving'),
    panel: 'Donations and goal',
    owner: { 'Ask for donations': true },
    colleague: { Goal: '900' },
    read: readGiving,
    expected: { donations: true, goal: 90_000 },
  },
  {
    name: 'an appeal',
    address: inSale('giving'),
    open: press(/^Edit.*Roof/),
    owner: { Description: 'It leaks' },
    colleague: { Goal: '50' },
    read: readGiving,
    expected: { appeals: [{ description: 'It leaks', goal: 5_000 }] },
  },
  {
    name: 'an item',
    address: inSale('giving'),
    open: press(/^Edit.*Shirt/),
    owner: { Stock: '7' },
    colleague: { Price: '25' },
    read: readGiving,
    expected: { items: [{ stock: 7, price: 2_500 }] },
  },
  {
    name: 'a letter',
    address: inSale('letters'),
    open: (page) => findButton(findPanel(page, 'Thanks to buyers'), 'Change the words').click(),
    button: 'Save and preview',
    onChange: 'shows',
    owner: { 'Subject line': 'Thanks' },
    colleague: { 'Your words': 'You are kind.' },
    read: () => api.showLetter({ id, kind: 'buyers' }),
    expected: { subject: 'Thanks', text: 'You are kind.' },
  },
  {
    name: 'jobs',
    address: inSale('jobs'),
    open: press(/^Choose jobs.*Cas/),
    owner: { 'Door:': true },
    colleague: { 'Cashier:': true },
    read: () => api.listSaleStaff({ id }),
    expected: { staff: [{ jobs: ['cashier', 'door'] }] },
  },
  {
    name: 'a consignor',
    address: () => 'office/consignors',
    open: press(/^Edit.*Cora/),
    owner: { 'Commission (%)': '15' },
    colleague: { 'Minimum for each sold lot': '5', Code: 'CO' },
    read: () => api.listConsignors(),
    expected: { consignors: [{ code: 'CO', commission: { bands: [{ basisPoints: 1_500 }], minimum: 500 } }] },
  },
  {
    name: 'a person',
    address: () => `office/person/${guestId}`,
    open: press('Edit'),
    owner: { Name: 'Gus Guest' },
    colleague: { 'Postal address': '1 High St' },
    read: async () => (await api.showPerson({ id: guestId })).record,
    expected: { name: 'Gus Guest', postalAddress: '1 High St' },
  },
  {
    name: 'the platform fee',
    address: () => 'office/marketplace',
    panel: 'Platform fee',
    owner: {},
    colleague: { 'Percent of the hammer price': '30' },
    read: () => api.showPlatformFee(),
    expected: { fee: { bands: [{ basisPoints: 3_000 }], minimum: 100 } },
  },
]

const findForm = (page: Page, { open, panel }: SettingsForm) =>
  panel === undefined ? page.getByRole(open ? 'dialog' : 'main') : findPanel(page, panel)

async function type(page: Page, form: SettingsForm, typed: Typed): Promise<void> {
  await page.goto(`${house.url}/#/${form.address()}`)
  await form.open?.(page)
  await findButton(findForm(page, form), form.button ?? 'Save').waitFor()

  for (const [label, value] of Object.entries(typed)) {
    const field = findForm(page, form).getByLabel(label).first()
    if (value === true) await field.check()
    else await (typeof value === 'string' ? field.fill(value) : field.selectOption(value.option))
  }
}

async function save(page: Page, form: SettingsForm): Promise<void> {
  const within = findForm(page, form)
  const button = findButton(within, form.button ?? 'Save')
  await button.click()
  await (form.panel ? waitForText(within, /Saved\.|are saved/) : button.waitFor({ state: 'detached' }))
}

async function signIn(token: string): Promise<Page> {
  const page = await browser.newPage({ locale: 'en-US', viewport: screens.desktop, reducedMotion: 'reduce' })
  page.setDefaultTimeout(Number(process.env['TEST_JOURNEY_TIMEOUT_MS'] ?? 60_000))
  await page.goto(`${house.url}/#/sign-in/${token}`)
  await page.waitForURL((url) => !url.hash.includes('sign-in'))
  return page
}

describe.runIf(hasChromium())('two operators', () => {
  beforeAll(async () => {
    ;[mail, stripe, twilio] = await Promise.all([startMailServer(), FakeStripe.start(), LocalTwilio.start()])
    const env = { MARTILLO_PAYMENTS_URL: stripe.url, MARTILLO_TWILIO_URL: twilio.url }
    ;[house, browser] = await Promise.all([startHouse({ dataDir, env }), openChromium()])
    api = apiOf(houseHttp(house.url, house.operatorToken()))

    const sections = [{ id: 'wine', title: 'Wine wall', mode: 'silent' as const }]
    const closesAt = Date.now() + 7_200_000
    id = (await api.createSale({ body: { title: 'Gala', mode: 'silent', closesAt, sections } })).id
    await api.createLot({ id, body: { lot: '1', title: 'Hamper', openingBid: 5_000 } })
    guestId = (await houseHttp(house.url).registerBuyer({ name: 'Gus' })).id
    const bands = [{ from: 0, basisPoints: 1_250 }]
    const relay = { host: '127.0.0.1', port: Number(new URL(mail.url).port), from: 'bids@gala.test' }
    await api.setUpMail({ body: { ...relay, testTo: 'ann@gala.test' } })
    await api.setUpTexts({ body: { ...twilioAccount, countries: ['US'], testTo: '+12025550140' } })
    await api.setUpBackup({ body: { location: join(backupDir, 'first') } })
    await api.setGiving({ id, body: { donations: false } })
    await api.addAppeal({ id, body: { title: 'Roof' } })
    await api.addSaleItem({ id, body: { title: 'Shirt', price: 2_000 } })
    await api.addConsignor({ body: { name: 'Cora', commission: { bands } } })
    await api.setPlatformFee({ body: { fee: { bands, minimum: 100 } } })
    await api.inviteStaff({ body: { name: 'Cas', role: 'seller' } })

    const { code } = await api.inviteStaff({ body: { name: 'Olga Ortiz', role: 'operator' } })
    owner = await signIn(house.operatorToken())
    colleague = await signIn((await houseHttp(house.url).redeemSignInCode(code)).token)
  })
  afterAll(async () => {
    await Promise.all([browser?.close(), house?.stop(), mail?.close(), twilio?.close()])
    stripe?.close()
    removeFolder(dataDir)
    removeFolder(backupDir)
  })

  test.each(forms)('AUDIT8 saving $name keeps what a colleague has just saved', async (form) => {
    await Promise.all([type(owner, form, form.owner), type(colleague, form, form.colleague)])
    await save(colleague, form)

    if (form.onChange === 'warns') {
      await findButton(findForm(owner, form), 'Save').click()
      await waitForText(owner, /Someone else (changed this|made a change)/)
    }

    const isShown = form.open === undefined || form.onChange !== undefined
    for (const [label, value] of Object.entries(isShown ? form.colleague : {})) {
      const field = findForm(owner, form).getByLabel(label).first()
      if (value === true) await expect.poll(() => field.isChecked()).toBe(true)
      else if (typeof value !== 'string') await expect.poll(() => field.inputValue()).toBe(value.option)
      // The recipient of a test is no setting, and a saved secret is never shown.
      else if (!/test|Secret/.test(label)) await expect.poll(() => field.inputValue()).toContain(value)
    }

    await save(owner, form)
    expect(await form.read()).toMatchObject(form.expected)
  })

  test('AUDIT8 an auctioneer stays one if the box is ticked on saving, whatever was ticked meanwhile', async () => {
    const jobs = forms.find(({ name }) => name === 'jobs') as SettingsForm
    await type(owner, jobs, { 'Auctioneer:': true })
    await save(owner, jobs)
    await waitForText(findRow(owner, 'Cas'), 'Auctioneer')

    await type(owner, jobs, {})
    await owner.getByLabel('Auctioneer:').uncheck()
    await owner.getByLabel('Door:').check()
    await owner.getByLabel('Auctioneer:').check()
    await save(owner, jobs)
    expect(await jobs.read()).toMatchObject({ staff: [{ isAuctioneer: true, jobs: [] }] })
  })

  test('AUDIT6, LOG6 the audit viewer says who changed what, newest first, and can be narrowed', async () => {
    await owner.goto(`${house.url}/#/audit/house`)
    const rows = owner.locator('.proof-lines > li')
    await expect.poll(() => rows.first().textContent()).toContain('Operator')
    await owner.getByLabel('Person').selectOption({ label: 'Olga Ortiz' })
    await expect
      .poll(() => rows.first().textContent())
      .toMatch(/platform fee.*Verified.*Olga Ortiz.*12\.5% → 30%/s)
    await keepScreenshot(owner, 'audit/house', { fullPage: true })
    expect(await findingsOn(owner)).toEqual([])

    await owner.getByLabel('Person').selectOption({ label: 'Everybody' })
    await findButton(rows, 'Olga Ortiz').first().click()
    await owner.getByLabel('Action').selectOption({ label: 'Changed the settings' })
    await expect
      .poll(() => rows.allInnerTexts())
      .toEqual(
        ['→ 9 seconds', 'How to pay: changed', 'Kind of organisation: changed'].map((text) =>
          expect.stringContaining(text),
        ),
      )
    await owner.setViewportSize(screens.phone)
    await keepScreenshot(owner, 'audit/narrowed', { fullPage: true })

    await owner.getByLabel('Action').selectOption({ label: 'Changed the e-mail settings' })
    await expect
      .poll(() => rows.allInnerTexts())
      .toEqual([expect.stringContaining('Sender’s address: changed')])

    const readLogs = async () => JSON.stringify(await api.searchLogs({ query: {} }))
    await expect.poll(readLogs).toMatch(/"operation":"setPlatformFee"[^}]*"actor":"staff:/)
  })
})
