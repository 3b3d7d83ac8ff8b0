/** A newcomer meets no dead end: sign-in on any page, the empty home page, a gala's total and tickets, mail, and a called-off sale. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { findButton, findLink, findPanel, findRow, waitForText } from '../support/journey.ts'
import { type MailServer, startMailServer } from '../support/mail-server.ts'
import { type House, martillo, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { addLots, findingsOn, screens, tokenFor } from './views.ts'

describe.runIf(hasChromium())('the first steps', () => {
  const dataDir = temporaryFolder()
  const errors: Error[] = []
  let house: House
  let browser: Browser
  let mail: MailServer
  let http: ReturnType<typeof houseHttp>

  beforeAll(async () => {
    mail = await startMailServer()
    ;[house, browser] = await Promise.all([startHouse({ dataDir, env: mail.env }), openChromium()])
    http = houseHttp(house.url, house.operatorToken())
  })
  afterAll(async () => {
    await Promise.all([browser?.close(), house?.stop(), mail?.close()])
    removeFolder(dataDir)
    expect(errors).toEqual([])
  })

  async function open(address: string, token?: string): Promise<Page> {
    const page = await browser.newPage({ locale: 'en-US', viewport: screens.phone, reducedMotion: 'reduce' })
    page.setDefaultTimeout(60_000)
    page.on('pageerror', (error) => errors.push(error))
    if (token !== undefined) {
      await page.goto(`${house.url}/#/sign-in/${token}`)
      await page.waitForURL((url) => !url.hash.includes('sign-in'))
    }
    await page.goto(`${house.url}/#/${address}`)
    return page
  }

  async function inspect(page: Page, name: string): Promise<void> {
    expect(await findingsOn(page)).toEqual([])
    for (const screen of ['desktop', 'phone'] as const) {
      await page.setViewportSize(screens[screen])
      await keepScreenshot(page, `first-steps/${name}-${screen}`)
    }
  }

  async function createGala(title: string): Promise<SaleId> {
    const { id } = await apiOf(http).createSale({
      body: { title, mode: 'silent', closesAt: Date.now() + 7_200_000 },
    })
    await addLots(http, id, 5)
    return id
  }

  async function enterCode(page: Page, address: string): Promise<void> {
    const { text } = await mail.next(address, /code/)
    await page.getByLabel('Code', { exact: true }).fill(/\b\d{8}\b/.exec(text)?.[0] ?? '')
    await findButton(page, 'Confirm').click()
  }

  test('SIGNIN10 an empty home page leads its operator to the office, and a one-time link returns to the page that asked', async () => {
    const page = await open('')
    await waitForText(page, /Is this your site\?.*martillo sign-in/)
    await inspect(page, 'empty-home')
    await findLink(page, 'Go to the office').click()
    await waitForText(page, 'This page is for staff.')
    await waitForText(page, 'martillo sign-in')
    await findButton(page, 'Send me a code').waitFor()
    expect(await findButton(page, 'Create an account').count()).toBe(0)
    await inspect(page, 'staff-sign-in')

    await page.goto(`${house.url}/#/reports`)
    await waitForText(page, 'This page is for operators and auditors.')
    const { stdout } = await martillo(['sign-in', '--url', house.url, '--data', dataDir])
    await page.goto(stdout.trim())
    await findButton(page, 'Download as CSV').waitFor()

    await apiOf(http).configureHouse({ body: { organisationName: 'Hill School' } })
    await page.goto(`${house.url}/#/`)
    await findLink(page, 'Go to the office').click()
    await waitForText(page, 'Set up your first sale')

    const visitor = await open('')
    await waitForText(visitor, 'Hill School')
    await waitForText(visitor, 'New auctions will appear here automatically.')
    expect(await findLink(visitor, 'Go to the office').count()).toBe(0)
  })

  test('SIGNIN10 a bidder is offered a change of account at the desk, and staff who paste a token stay there', async () => {
    const id = await createGala('Autumn fair')
    const bidder = await open(`desk/${id}`, await tokenFor(house, 'bob', 'bidder'))
    await findLink(bidder, 'Change account').waitFor()
    await inspect(bidder, 'other-account')

    const page = await open(`desk/${id}`)
    await page.getByText('Staff sign-in').click()
    await page.getByLabel('Token').fill(house.operatorToken())
    await findButton(page, 'Sign in').click()
    await findLink(page, 'Manage this sale').waitFor()
  })

  test('SIGNIN10, REACH4 a guest registers on “My bids”, and is promised mail only after confirming the address', async () => {
    const email = 'nina@example.org'
    const page = await open('bids')
    await page.getByLabel('Your name').fill('Nina')
    await page.getByLabel('E-mail').fill(email)
    await inspect(page, 'bidder-sign-in')
    await findButton(page, 'Register').click()
    await page.getByRole('heading', { name: 'My bids', level: 1 }).waitFor()

    await page.goto(`${house.url}/#/account`)
    const panel = findPanel(page, 'Notifications')
    await waitForText(panel, 'E-mail alerts begin once you have confirmed your address.')
    await panel.getByLabel('Interests').fill('clocks')
    await findButton(panel, 'Save').click()
    await waitForText(panel, 'New matches appear on this page.')
    expect(await panel.textContent()).not.toMatch(/We e-mail you|One alert/)
    await panel.scrollIntoViewIfNeeded()
    await inspect(page, 'unconfirmed')

    await findButton(page.locator('main'), 'Enter code').click()
    await enterCode(page, email)
    await waitForText(panel, 'We e-mail you')
    await waitForText(panel, 'One alert for each sale')
  })

  test('GIVE8 a gala shows its total above the lots, which stay where they are', async () => {
    const id = await createGala('Spring Gala')
    await apiOf(http).setGiving({ id, body: { goal: 500_000 } })
    const item = await apiOf(http).addSaleItem({ id, body: { title: 'Ticket', price: 12_000 } })
    const page = await open('verify')
    const { promise: isReleased, resolve: release } = Promise.withResolvers<void>()
    await page.route('**/assets/giving-*.js', (route) => isReleased.then(() => route.continue()))
    await page.goto(`${house.url}/#/sale/${id}`)
    const firstLot = page.locator('main a[href^="#/auction/"]').first()
    const before = await firstLot.boundingBox()
    expect(await page.locator('.goal').count()).toBe(0)

    release()
    const total = page.locator('.sale-cover .goal')
    await waitForText(total, '$0 raised of $5,000')
    expect(await firstLot.boundingBox()).toEqual(before)

    const guest = houseHttp(house.url, await tokenFor(house, 'gil', 'bidder'))
    await guest.enterSale(id)
    await apiOf(guest).orderItem({ id, body: { itemId: item.id, quantity: 2 } })
    await waitForText(total, '$240 raised of $5,000')
    await inspect(page, 'total')
  })

  test('WHOLE6 a gala that loses its only lot is not called off, and still takes guests', async () => {
    const { id } = await apiOf(http).createSale({
      body: {
        title: 'May fair',
        mode: 'silent',
        closesAt: Date.now() + 7_200_000,
      },
    })
    await addLots(http, id, 1)
    await http.manage(lotIdOf(id, '1'), 'cancel')

    const visitor = await open(`sale/${id}`)
    await waitForText(visitor, 'All lots have been withdrawn.')
    await waitForText(visitor, 'Register to bid')
    expect(await visitor.locator('.sale-cover').textContent()).not.toMatch(/called off|Sale ended/)
    await inspect(visitor, 'only-lot-withdrawn')
    await visitor.goto(`${house.url}/#/sales`)
    await waitForText(visitor.locator('.sale-card', { hasText: 'May fair' }), 'All lots have been withdrawn.')
  })

  test('WHOLE6 a sale that is called off says so everywhere, until a lot is reopened', async () => {
    const id = await createGala('Winter ball')
    const visitor = await open(`sale/${id}`)
    const office = await open(`manage/${id}`, house.operatorToken())
    await http.send('POST', `/sales/${id}/close`, { withdraw: true })

    await waitForText(visitor, 'The sale is called off.')
    await inspect(visitor, 'called-off')
    await waitForText(office, 'The sale is called off.')
    await inspect(office, 'called-off-overview')
    for (const name of ['desk', 'room', 'projector']) {
      await office.goto('about:blank')
      await office.goto(`${house.url}/#/${name}/${id}`)
      await waitForText(office, 'The sale is called off.')
    }
    await office.goto(`${house.url}/#/office`)
    await waitForText(findRow(office, 'Winter ball'), 'Called off')
    await inspect(office, 'called-off-list')
    await visitor.goto(`${house.url}/#/sales`)
    const card = visitor.locator('.sale-card', { hasText: 'Winter ball' })
    await waitForText(card, 'Called off')

    await http.send('POST', `/auctions/${lotIdOf(id, '5')}/reopen`, {})
    await waitForText(findRow(office, 'Winter ball'), 'Running')
    await waitForText(card, 'Bidding closes')
  })
})
