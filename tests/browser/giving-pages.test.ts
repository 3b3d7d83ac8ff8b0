/** Appeals, fixed-price items, the clerk's entry and the projector in Chromium. The gala journey covers plain donations. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { findButton, findLink, findPanel, submitDialog, waitForText } from '../support/journey.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { findingsOn, sampleLot, screens } from './views.ts'

describe.runIf(hasChromium())('giving', () => {
  const dataDir = temporaryFolder()
  const errors: Error[] = []
  let house: House
  let browser: Browser

  beforeAll(async () => {
    ;[house, browser] = await Promise.all([startHouse({ dataDir }), openChromium()])
  })
  afterAll(async () => {
    await Promise.all([browser?.close(), house?.stop()])
    removeFolder(dataDir)
  })

  async function open(token: string, address: string, screen: keyof typeof screens): Promise<Page> {
    const page = await browser.newPage({
      locale: 'en-US',
      viewport: screens[screen],
      reducedMotion: 'reduce',
    })
    page.setDefaultTimeout(60_000)
    page.on('pageerror', (error) => errors.push(error))
    await page.goto(`${house.url}/#/sign-in/${token}`)
    await page.waitForURL((url) => !url.hash.includes('sign-in'))
    await page.goto(`${house.url}/#/${address}`)
    return page
  }

  async function inspect(page: Page, name: string): Promise<void> {
    await keepScreenshot(page, `giving/${name}`, { fullPage: true })
    expect(await findingsOn(page)).toEqual([])
    expect(await page.evaluate('document.documentElement.scrollWidth <= innerWidth')).toBe(true)
  }

  test('an organiser sets up an appeal and an item, a clerk and a guest pledge, and the projector adds them up', async () => {
    const http = houseHttp(house.url, house.operatorToken())
    const { id } = await apiOf(http).createSale({
      body: {
        title: 'Spring Gala',
        mode: 'silent',
        closesAt: Date.now() + 7_200_000,
      },
    })
    for (let lot = 1; lot <= 7; lot++) await apiOf(http).createLot({ id, body: sampleLot(lot) })
    const tokens: string[] = []
    for (const name of ['Ann Archer', 'Bob Baker']) {
      const { token } = await houseHttp(house.url).registerBuyer({ name })
      await houseHttp(house.url, token).send('POST', `/sales/${id}/paddle`, {})
      tokens.push(token)
    }

    const office = await open(house.operatorToken(), `manage/${id}/giving`, 'desktop')
    await findPanel(office, 'Donations and goal').getByLabel('Goal').fill('5000')
    await findButton(findPanel(office, 'Donations and goal'), 'Save').click()
    await findButton(office, 'Add an appeal').click()
    await submitDialog(
      office,
      { Title: 'A new roof', Levels: '100: Ten tiles\n1,000: A beam', Goal: '4000' },
      'Save',
    )
    await findButton(office, 'Add an item').click()
    await submitDialog(office, { Title: 'Raffle ticket', Price: '10', Stock: '3' }, 'Save')

    const entry = findPanel(office, 'Enter pledges')
    await entry.getByLabel('For', { exact: true }).selectOption({ label: 'A new roof' })
    await entry.getByLabel('Paddle number').focus()
    for (const key of ['ArrowDown', '1', 'Enter', 'ArrowDown', '2', ' ', '9', 'Enter'])
      await office.keyboard.press(key)
    await waitForText(entry, /Bob Baker\$100.00Added/)
    for (const key of ['2', 'Enter']) await office.keyboard.press(key)
    for (const text of [/Ann Archer\$1,000.00Added/, 'no approved paddle has this number', 'it counts once'])
      await waitForText(entry, text)
    await inspect(office, 'office')

    const guest = await open(tokens[1] as string, `sale/${id}`, 'phone')
    await findButton(guest, 'Buy Raffle ticket').click()
    await guest.getByLabel('Quantity').fill('3')
    await submitDialog(guest, {}, 'Buy for $30')
    await waitForText(guest.locator('.giving'), 'Sold out')
    await findButton(guest, '$50').click()
    await inspect(guest, 'dialog')
    await findButton(guest, 'Donate $50').dblclick()
    await waitForText(guest.locator('.giving-own'), '$50')
    await inspect(guest, 'guest')
    expect(await apiOf(http).showProgress({ id })).toMatchObject({ donations: 115_000, items: 3_000 })

    await findLink(office, 'Print').click()
    const [download] = await Promise.all([
      office.waitForEvent('download'),
      findButton(office, 'Table cards').click(),
    ])
    expect(download.suggestedFilename()).toBe('Table-cards-Spring-Gala.pdf')
    await inspect(office, 'print')
    await findLink(office, 'Giving').click()
    await findLink(office, 'Projector').click()
    await waitForText(office.locator('.projector'), /\$1,180.*Lots without a bid 7/)
    await inspect(office, 'projector')

    const visitor = await browser.newPage({ locale: 'en-US', viewport: screens.phone })
    await visitor.goto(`${house.url}/#/sale/${id}`)
    await findButton(visitor, '$25').click()
    await visitor.getByLabel('Your name').fill('Zoe Zhang')
    await findButton(visitor.getByRole('dialog'), 'Register').click()
    await submitDialog(visitor, {}, 'Donate $25')
    await waitForText(office.locator('.projector'), '$1,205')
    expect(errors).toEqual([])
  })

  test('a run of pledges stays with its appeal when another one opens and the clerk retypes the amount', async () => {
    const http = houseHttp(house.url, house.operatorToken())
    const { id } = await apiOf(http).createSale({ body: { title: 'Autumn Gala', mode: 'live' } })
    await http.send('POST', '/people', { name: 'Cy Cooper', saleId: id, paddle: 1 })
    const office = await open(house.operatorToken(), `manage/${id}/giving`, 'desktop')
    const entry = findPanel(office, 'Enter pledges')
    await entry.waitFor()

    async function addAppeal(title: string): Promise<void> {
      await http.send('POST', `/sales/${id}/appeals`, { title, levels: [{ amount: 100_00 }] })
      await entry.locator('option', { hasText: title }).waitFor({ state: 'attached' })
    }
    async function pledge(amount: string): Promise<void> {
      await entry.getByLabel('Amount').fill('')
      await entry.getByLabel('Amount').pressSequentially(amount)
      await entry.getByLabel('Paddle number').fill('1')
      await findButton(entry, 'Add pledge').click()
      await waitForText(entry, new RegExp(`${amount}.00Added`))
    }

    await addAppeal('A new roof')
    await pledge('100')
    await addAppeal('Library books')
    await pledge('50')

    const { appeals } = await apiOf(http).showProgress({ id })
    expect(appeals.map(({ raised }) => raised)).toEqual([150_00, 0])
    await office.close()
  })

  test.each([
    ['appeals', 'Add an appeal', { Title: 'A new roof', Levels: '100' }],
    ['items', 'Add an item', { Title: 'Raffle ticket', Price: '10', Stock: '3' }],
  ] as const)('saving again after a lost response adds to the %s once', async (kind, label, fields) => {
    const http = houseHttp(house.url, house.operatorToken())
    const { id } = await apiOf(http).createSale({ body: { title: 'Winter Gala', mode: 'live' } })
    const office = await open(house.operatorToken(), `manage/${id}/giving`, 'desktop')
    await office.route(`**/${kind}`, async (route) => {
      await route.fetch()
      await route.fulfill({ status: 500, json: { status: 500, code: 'internal', title: 'Lost' } })
    })

    await findButton(office, label).click()
    const dialog = office.getByRole('dialog')
    for (const [name, value] of Object.entries(fields)) await dialog.getByLabel(name).first().fill(value)
    await findButton(dialog, 'Save').click()
    await waitForText(dialog, 'it will be recorded only once')

    await office.unroute(`**/${kind}`)
    await submitDialog(office, {}, 'Save')
    expect((await apiOf(http).showGiving({ id }))[kind]).toHaveLength(1)
    await office.close()
  })
})
