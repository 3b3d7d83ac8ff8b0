/**
 * A newcomer takes the demo's tour from the terminal's link, and runs the commands of the README's "Beyond auctions". The README's
 * blocks of commands are run by tests/e2e/guides.test.ts.
 */
import { exec } from 'node:child_process'
import { chmodSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { SubjectId } from '../../protocol/ids.ts'
import { isTourSale } from '../../protocol/sales/demo.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { hasPostgres } from '../../services/after-sale/testing/postgres.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { findButton, findLink, Journey, waitForText } from '../support/journey.ts'
import { builtMain, root, startHouse, until } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { findingsOn } from './views.ts'

const patience = { timeout: 120_000 }
const listMatches = (text: string, pattern: RegExp): string[] => [...new Set(text.match(pattern))]

let journey: Journey
let browser: Browser
/** The browser that has opened the terminal's link. */
let page: Page
let operator: ReturnType<typeof houseHttp>

const findStrip = (within: Page) => within.locator('.tour-bar')
const readStorage = (within: Page): Promise<string> => within.evaluate('JSON.stringify(localStorage)')

async function become(within: Page, role: string): Promise<void> {
  await findButton(findStrip(within), role).click()
  await findStrip(within).getByRole('button', { name: role, pressed: true }).waitFor()
}

async function openStop(name: string): Promise<void> {
  await findButton(page, 'More of the tour').click()
  await page.getByRole('dialog').getByRole('button', { name }).click()
}

async function expectAccessible(within: Page, name: string): Promise<void> {
  await keepScreenshot(within, `tour/${name}`)
  expect.soft(await findingsOn(within), name).toEqual([])
}

async function expectExplanation(within: Page): Promise<void> {
  await findButton(findStrip(within), 'Organiser').click()
  await waitForText(within.getByRole('dialog'), 'for the person who started this demo')
  expect(await findStrip(within).getByRole('button', { name: 'Inbox' }).count()).toBe(0)
}

const issueToken = async (subject: string, role: 'bidder' | 'operator'): Promise<string> =>
  (await operator.issueToken({ subject, roles: [role] })).token

/** Signs a new browser in as an operator of this name, and makes it Sam. */
async function visitAsSam(subject: string): Promise<{ readonly sam: Page; readonly token: string }> {
  const token = await issueToken(subject, 'operator')
  const sam = await journey.visit('phone', `${journey.url}/#/sign-in/${token}`)
  await become(sam, 'Bidder')
  expect(await readStorage(sam)).toContain(token)
  return { sam, token }
}

async function downloadToday(office: Page, report: string): Promise<string> {
  await office.locator('[name=report]').selectOption(report)
  await office.getByLabel('Period').selectOption('Today so far')
  const path = await journey.download(office, findButton(office, 'Download as CSV'))
  expect(path).toMatch(new RegExp(`${report}-\\d{4}-\\d\\d-\\d\\d-so-far-`))
  return readFileSync(path, 'utf8')
}

async function followReadme(): Promise<void> {
  const { folder, url } = journey
  const [section = ''] = /^## Beyond auctions[^#]+/m.exec(readFileSync(join(root, 'README.md'), 'utf8')) ?? []
  const [demo, reports = '', experiment, ...others] = listMatches(section, /(?<=`)n[^`]+(?=`)/g)
  expect([demo, others]).toEqual(['npm start -- --demo', []])

  const command = `${reports.replace('dist/main.js', JSON.stringify(builtMain()))} --url ${url}`
  const written = await promisify(exec)(command, { cwd: folder })
  expect(written.stdout).toMatch(/sales-.*so-far.*: [1-9]\d* rows.*\n.*orders-.*: [1-9]\d* rows/)

  const measured = await promisify(exec)(`${experiment} --seconds 1`, { cwd: root })
  expect(measured.stdout).toMatch(/"consumers":10,"delivered":[1-9]/)
}

describe.runIf(hasChromium())('the tour', () => {
  beforeAll(async () => {
    const asTerminal = ['--import', 'data:text/javascript,process.stdout.isTTY=true']
    const args = [...asTerminal, builtMain(), 'start', '--demo']
    journey = await Journey.open({ name: 'tour', command: process.execPath, args, timeZone: 'UTC' })
    // The database server may run as another user.
    chmodSync(journey.folder, 0o755)
    const link = await journey.startServer()
    const token = readFileSync(join(journey.folder, 'demo-data', 'operator.token'), 'utf8')
    operator = houseHttp(journey.url, token.trim())
    const isReady = async (): Promise<boolean> => (await operator.sales()).sales.find(isTourSale)?.lots === 10
    await until('the last sale has its lots', isReady, patience.timeout)

    page = await journey.visit('laptop', link)
    browser = await openChromium()
  }, 240_000)
  afterAll(async () => {
    // A killed server would leave its database running.
    await journey?.killServer('SIGINT')
    await journey?.close()
    await browser?.close()
  })

  test('TOUR3 TOUR4 the bidder is outbid, however high the bid, and reads the e-mail', async () => {
    await waitForText(page, 'to begin the tour')
    await expectAccessible(page, 'arrival')
    await become(page, 'Bidder')
    await findLink(page, 'Harbour lights gala').waitFor()
    await expectAccessible(page, 'bidder')

    const gala = (await operator.sales()).sales.find(({ mode }) => mode === 'silent') ?? expect.unreachable()
    await page.goto(`${journey.url}/#/auction/${lotIdOf(gala.id, '12')}`)
    await page.getByRole('textbox', { name: 'Your bid' }).fill('250')
    await page.getByRole('textbox', { name: 'Your bid' }).press('Enter')
    await findButton(page, /^Inbox/).click()
    const inbox = page.getByRole('dialog', { name: 'Inbox' })
    const mail = inbox.locator('details', { hasText: 'outbid on A night under the stars' })
    await waitForText(mail, 'Hello Sam,')
    await expectAccessible(page, 'inbox')
    await findLink(mail, 'Bid again').click()
    await inbox.waitFor({ state: 'detached' })

    expect(await apiOf(operator).showMail({})).toMatchObject({ configured: false, failures: [] })
    expect((await operator.signInMethods()).email).toBe(false)
    const sam = houseHttp(journey.url, await issueToken('tour-sam', 'bidder'))
    await expect(apiOf(sam).showMail({})).rejects.toMatchObject({ problem: { status: 403 } })
  })

  test('TOUR4 the auctioneer sells a lot, and the organiser sees the gala’s total', async () => {
    await become(page, 'Auctioneer')
    await findButton(page, 'Open lot 1').waitFor()
    await expectAccessible(page, 'auctioneer')
    await findButton(page, 'Open lot 1').click()
    // A rival's bid can overtake the hammer, which is then refused.
    async function sell(): Promise<number> {
      if (await findButton(page, /^Sell to/).isVisible()) await page.keyboard.press('h')
      return await page.getByText('1 of 10 lots closed, 1 sold').count()
    }
    await expect.poll(sell, { ...patience, interval: 1_000 }).toBe(1)

    await become(page, 'Organiser')
    await waitForText(page.locator('main'), 'Harbour lights gala')
    await waitForText(page.locator('main'), /€5,000/)
    await expectAccessible(page, 'organiser')
  })

  test('the strip and the inbox suit a phone, Spanish, the dark theme and enlarged text', async () => {
    const token = await issueToken('reader', 'operator')
    const viewport = { width: 390, height: 780 }
    const phone = await browser.newPage({ viewport, locale: 'es-PE', colorScheme: 'dark' })
    await phone.goto(`${journey.url}/#/sign-in/${token}`)
    await become(phone, 'Organizador')
    await waitForText(phone.locator('main'), /5[.,]?000/)
    await expectAccessible(phone, 'phone-organiser')
    expect((await findStrip(phone).boundingBox())?.height).toBeLessThan(50)

    await become(phone, 'Postor')
    await findButton(phone, 'Más del recorrido').click()
    await expectAccessible(phone, 'phone-more')
    await phone.keyboard.press('Escape')

    const session = await phone.context().newCDPSession(phone)
    await session.send('Page.setFontSizes', { fontSizes: { standard: 32, fixed: 26 } })
    await expectAccessible(phone, 'phone-enlarged')
    await findButton(phone, /^Buzón/).click()
    await waitForText(phone, 'Hello Sam,')
    await expectAccessible(phone, 'phone-enlarged-inbox')
    await session.send('Page.setFontSizes', { fontSizes: { standard: 16, fixed: 13 } })
    await expectAccessible(phone, 'phone-inbox')
    await phone.close()
  })

  test('TOUR1 a browser without the link gets an explanation, and sends no request for a session', async () => {
    const visitor = await journey.visit('phone', journey.url)
    const writes: string[] = []
    visitor.on('request', (request) => request.method() !== 'GET' && writes.push(request.url()))
    await become(visitor, 'Bidder')
    await expectExplanation(visitor)
    await expectAccessible(visitor, 'phone-visitor')
    await findButton(visitor, 'Go on as a bidder').click()

    expect(writes).toEqual([])
    expect(await readStorage(visitor)).not.toContain('token')
    await visitor.close()
  })

  test('TOUR2 another sign-in deletes the kept token', async () => {
    const { sam, token } = await visitAsSam('first')
    await sam.goto(`${journey.url}/#/sign-in/${await issueToken('nina', 'bidder')}`)
    await waitForText(sam.locator('.account-link'), 'nina')
    expect(await readStorage(sam)).not.toContain(token)
    await findStrip(sam).getByRole('button', { name: 'Inbox' }).waitFor({ state: 'detached' })
    await expectExplanation(sam)
    await sam.close()
  })

  test('TOUR2 a sign-out deletes the kept token', async () => {
    const { sam, token } = await visitAsSam('second')
    await sam.goto(`${journey.url}/#/account`)
    // Sam's outbid notice may lie over the button.
    await findButton(sam, 'Sign out on this device').press('Enter')
    const confirm = findButton(sam.getByRole('dialog'), 'Sign out')
    await confirm.or(sam.locator('.account-link', { hasText: 'Sign in' })).waitFor()
    if (await confirm.isVisible()) await confirm.click()
    await expect.poll(() => readStorage(sam)).not.toContain(token)
    await sam.close()
  })

  test('TOUR2 a refusal deletes the kept token', async () => {
    const { sam, token } = await visitAsSam('third')
    await apiOf(operator).revokeTokens({ body: { subject: 'third' as SubjectId } })
    await expect.poll(() => readStorage(sam), patience).not.toContain(token)
    await expectExplanation(sam)
    await sam.close()
  })

  test.runIf(hasPostgres)('More leads to a trade, an order and a report', async () => {
    await openStop('The exchange')
    await waitForText(page, '10,000')
    await page.locator('[name=lots]').fill('1')
    await page.locator('[name=price]').fill('40')
    await findButton(page, 'Buy').click()
    await waitForText(page.locator('.own-trade'), 'Bought 1')

    await expect.poll(async () => (await operator.saleOrders({ limit: 1 })).orders, patience).toHaveLength(1)
    await openStop('After-sale orders')
    await page.waitForURL(/#\/order\//)
    await waitForText(page.locator('main'), /\d\.\d\d/)

    await openStop('Reports')
    expect(await downloadToday(page, 'sales')).toContain(',sold,')
    expect(await downloadToday(page, 'orders')).toMatch(/,40\.00,/)
    await followReadme()
  })

  test('TOUR2 TOUR5 a server that is no demo deletes the kept token, and has no tour', async () => {
    const { sam, token } = await visitAsSam('fourth')
    await page.close()
    await journey.killServer('SIGINT')
    const dataDir = join(journey.folder, 'demo-data')
    const house = await startHouse({ dataDir, port: Number(new URL(journey.url).port) })
    onTestFinished(async () => void (await house.stop()))

    await expect.poll(() => readStorage(sam), patience).not.toContain(token)
    await findStrip(sam).waitFor({ state: 'detached' })
    expect(await apiOf(operator).showMail({})).not.toHaveProperty('inbox')
    expect(journey.pageErrors).toEqual([])
  })
})
