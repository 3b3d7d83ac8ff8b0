/** Guests confirm their second way in, and a manager invites by text and corrects a wrong number, in Chromium. */
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import { houseHttp } from '../support/bidder.ts'
import { hasChromium, openChromium } from '../support/browser.ts'
import { type MailServer, startMailServer } from '../support/mail-server.ts'
import { removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { LocalTwilio } from '../support/twilio.ts'
import { addLots } from './views.ts'

type Created = Record<'code' | 'id' | 'token', string>

describe.runIf(hasChromium())('the ways into an account', () => {
  let dataDir: string
  let mail: MailServer
  let twilio: LocalTwilio
  let house: Awaited<ReturnType<typeof startHouse>>
  let browser: Browser
  let saleId: string
  let manager: Page

  const operate = async (path: string, body: object, method: 'POST' | 'PUT' | 'PATCH' = 'POST') =>
    (await houseHttp(house.url, house.operatorToken()).send(method, path, body)) as Created
  const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).last().click()

  async function openPhone(hash: string): Promise<Page> {
    const page = await browser.newPage({
      reducedMotion: 'reduce',
      locale: 'en-US',
      viewport: { width: 390, height: 844 },
    })
    await page.goto(`${house.url}/${hash}`)
    return page
  }

  async function enterCode(page: Page, address: string): Promise<void> {
    const message = address.includes('@')
      ? (await mail.next(address, /code/)).text
      : (await twilio.next(address)).body
    await page.getByLabel('Code', { exact: true }).fill(/\b\d{8}\b/.exec(message)?.[0] ?? '')
    await press(page, 'Confirm')
    await page.getByLabel('Code', { exact: true }).waitFor({ state: 'hidden' })
  }

  /** Resolves with the account page. */
  async function signIn(address: string): Promise<Page> {
    const page = await openPhone('#/account')
    const isMail = address.includes('@')
    await press(page, isMail ? 'Sign in with e-mail' : 'Sign in by text')
    await page.getByLabel(isMail ? 'E-mail' : 'Mobile number').fill(address)
    await press(page, 'Send me a code')
    await enterCode(page, address)
    await page.evaluate("location.hash = '#/account'")
    await page.getByRole('button', { name: 'Save contact details' }).waitFor()
    return page
  }

  beforeAll(async () => {
    dataDir = temporaryFolder()
    mail = await startMailServer()
    twilio = await LocalTwilio.start()
    house = await startHouse({ dataDir, env: { ...mail.env, ...twilio.env } })
    browser = await openChromium()

    const http = houseHttp(house.url, house.operatorToken())
    const sale = await apiOf(http).createSale({ body: { title: 'Gala', mode: 'silent' } })
    await addLots(http, sale.id, 1)
    saleId = sale.id

    const { code, id } = await operate('/staff', { name: 'Val', role: 'volunteer' })
    await operate(`/sales/${saleId}/staff/${id}`, { jobs: ['manager'] }, 'PUT')
    const { token } = await operate('/sign-in/redeem', { code })
    manager = await openPhone(`#/sign-in/${token}`)
    await manager.getByText('You are signed in.').waitFor()
  }, 180_000)
  afterAll(async () => {
    await Promise.all([browser?.close(), house?.stop()])
    await Promise.all([mail?.close(), twilio?.close()])
    removeFolder(dataDir)
  })

  test('SMS5 Invite everyone counts only the numbers that can get a text, and names the others', async () => {
    await operate('/people', { name: 'Wei Li', phone: '202 555 0140', saleId })
    await operate('/people', { name: 'Inés Ruiz', phone: '+34612345678', saleId })
    await manager.evaluate(`location.hash = '#/manage/${saleId}/guests'`)
    await press(manager, 'More actions')
    await press(manager, 'Invite everyone')
    await manager.getByLabel('Also text the guests with a phone number (1)').check()
    await manager.getByText('People to invite: 1.').waitFor()
    await manager.getByText('Numbers that get no text: 1').click()
    await manager.getByText('+34612345678 is in a country that you do not text.').waitFor()
    await press(manager, 'Send invitations')
    expect((await twilio.next('+12025550140')).body).toContain('You are invited')
    await press(manager, 'Close')
  })

  test.each([
    { first: 'email', second: 'phone', button: 'Confirm this number for signing in', phone: '+12025550141' },
    { first: 'phone', second: 'email', button: 'Send me a code', phone: '+12025550142' },
  ] as const)(
    'WAY1 a guest who came in by $first confirms their $second, which then signs in',
    async ({ button, first, phone, second }) => {
      const ways = { email: `by-${first}@example.org`, phone }
      const { id } = await operate('/people', { name: `Ann by ${first}`, ...ways, saleId })
      await operate(`/buyers/${id}`, { texts: true }, 'PATCH')

      const page = await signIn(ways[first])
      await press(page, button)
      await enterCode(page, ways[second])
      await page.getByRole('button', { name: button }).waitFor({ state: 'hidden' })
      expect(await (await signIn(ways[second])).getByRole('main').textContent()).toContain(`We text ${phone}`)
    },
  )

  test('WAY5 the manager corrects a number through which a stranger has signed in', async () => {
    await operate('/people', { name: 'Maya Okafor', phone: '+12025550143', saleId })
    const stranger = await signIn('+12025550143')

    await manager.evaluate(`location.hash = '#/manage/${saleId}/door'`)
    await manager.getByRole('button', { name: /Maya Okafor/ }).click()
    await manager.getByRole('dialog').getByLabel('Phone').fill('+12025550134')
    await manager.getByLabel('They agree to texts').check()
    await press(manager, 'Check in')
    await manager.getByText('where they sign in with +12025550134').waitFor()

    await stranger.getByRole('button', { name: 'Save contact details' }).waitFor({ state: 'hidden' })
    expect(await (await signIn('+12025550134')).getByRole('main').textContent()).toContain(
      'We text +12025550134',
    )
  })
})
