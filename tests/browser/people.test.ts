/**
 * A guest's pages on a phone: registration, codes, notices, the watch list and the account. The site has a plain HTTP name
 * other than localhost, as on a local network, so the browser withholds the APIs that need a secure context.
 */

import { readFileSync } from 'node:fs'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { SubjectId } from '../../protocol/ids.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { findLink, openSaleTab, pressInMore } from '../support/journey.ts'
import { type MailServer, startMailServer } from '../support/mail-server.ts'
import { type House, removeFolder, startHouse, temporaryFolder, until } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { findingsOn, screens, tokenFor } from './views.ts'

const here = hasChromium()
const folders = [temporaryFolder(), temporaryFolder()] as const
const complaints: string[] = []
let mail: MailServer
let withMail: House
let withoutMail: House
let browser: Browser

beforeAll(async () => {
  if (!here) return
  mail = await startMailServer()
  ;[withMail, withoutMail, browser] = await Promise.all([
    startHouse({ dataDir: folders[0], env: mail.env }),
    startHouse({ dataDir: folders[1] }),
    openChromium(['--host-resolver-rules=MAP gala.test 127.0.0.1', '--no-proxy-server']),
  ])
})
afterEach(async () => {
  for (const context of browser?.contexts() ?? []) await context.close()
  expect(complaints.splice(0)).toEqual([])
})
afterAll(async () => {
  await browser?.close()
  await Promise.all([withMail?.stop(), withoutMail?.stop(), mail?.close()])
  for (const folder of folders) removeFolder(folder)
})

const operatorOf = (house: House) => houseHttp(house.url, house.operatorToken())
const press = (within: Pick<Page, 'getByRole'>, name: string) =>
  within.getByRole('button', { name, exact: true }).click()
const sees = (page: Page, text: string) => page.getByText(text).filter({ visible: true }).first().waitFor()
const go = (page: Page, hash: string) => page.evaluate(`location.hash = ${JSON.stringify(hash)}`)
const identityIn = (page: Page) =>
  page.evaluate<{ token: string }>("JSON.parse(localStorage['martillo.identity'])")
const addLot = (house: House, title: string) =>
  operatorOf(house).createAuction({ title, openingBid: 1_000, durationMs: 3_600_000 })

async function openPhone(house: House, hash: string, locale = 'en-US'): Promise<Page> {
  const page = await browser.newPage({ viewport: screens.phone, reducedMotion: 'reduce', locale })
  page.setDefaultTimeout(60_000)
  await page.addInitScript(
    "addEventListener('securitypolicyviolation', (event) => reportError(new Error(event.violatedDirective)))",
  )
  page.on('pageerror', (error) => complaints.push(String(error)))
  await page.goto(`http://gala.test:${new URL(house.url).port}/${hash}`)
  expect(await page.evaluate('isSecureContext')).toBe(false)
  return page
}

async function inspect(page: Page, name: string): Promise<void> {
  await keepScreenshot(page, `people/${name}`, { fullPage: /account/.test(name) })
  expect(await findingsOn(page), name).toEqual([])
}

const codeFor = async (address: string) =>
  /\b\d{6,8}\b/.exec((await mail.next(address, /code|código/i)).text)?.[0] ?? ''

async function register(page: Page, name: string, email: string): Promise<void> {
  await page.getByLabel('Your name').fill(name)
  await page.getByLabel('E-mail').fill(email)
  await press(page, 'Register')
}

test.runIf(here)(
  'a guest registers, bids before entering the code, changes phones, and erases the account',
  async () => {
    const lot = await addLot(withMail, 'A quilt')
    const page = await openPhone(withMail, `#/auction/${lot.id}`)
    await press(page, 'Watch')
    await press(page, 'Register to bid')
    await register(page, '李 <b>Na</b>', 'li at example.com')
    await sees(page, 'Enter an e-mail address such as')
    await inspect(page, 'register')
    await register(page, '李 <b>Na</b>', ' Li@Example.com ')
    await sees(page, 'You are in the lead')
    await inspect(page, 'prompt')

    const first = await codeFor('li@example.com')
    await press(page, 'Enter code')
    await page.getByLabel('Code').fill(first.replace(/\d$/, (digit) => String((Number(digit) + 1) % 10)))
    await press(page, 'Confirm')
    await sees(page, 'This code is wrong or has expired')
    await inspect(page, 'code')
    await press(page, 'Send a new code')
    await page.getByLabel('Code').fill(await codeFor('li@example.com'))
    await press(page, 'Confirm')
    await sees(page, 'Your e-mail address is confirmed.')
    await sees(page, 'You are in the lead')
    await expect.poll(() => page.locator('.notice').count()).toBe(0)

    const second = await openPhone(withMail, '#/account')
    await press(second, 'Sign in with e-mail')
    await second.getByLabel('E-mail').fill('LI@example.com')
    await press(second, 'Send me a code')
    await sees(second, 'a code is on its way')
    await second.reload()
    await second.getByLabel('Code').fill(await codeFor('li@example.com'))
    await inspect(second, 'sign-in')
    await press(second, 'Confirm')
    await sees(second, 'You are signed in.')
    await go(second, '#/watching')
    await second.locator('.lot-card').getByText('A quilt').click()
    await sees(second, 'You are in the lead')

    await operatorOf(withMail).manage(lot.id, 'close')
    await sees(second, 'You won this lot')

    await go(second, '#/account')
    await second.getByRole('heading', { name: '李 <b>Na</b>' }).waitFor()
    await second.getByLabel('Postal address').fill('1 High Street\nLeeds')
    await press(second, 'Save contact details')
    await sees(second, 'Saved.')
    await press(second, 'Turn off e-mail alerts')
    await sees(second, 'E-mail alerts are off')
    await inspect(second, 'account')
    const [file] = await Promise.all([second.waitForEvent('download'), press(second, 'Export my data')])
    const data = JSON.parse(readFileSync(await file.path(), 'utf8'))
    expect(data).toMatchObject({
      email: 'li@example.com',
      postalAddress: '1 High Street\nLeeds',
      mailOptOut: true,
    })
    expect(data.events.at(-1)).toMatchObject({ event: { type: 'won', auctionId: lot.id } })
    await press(second, 'Erase my account')
    await inspect(second, 'erase')
    await press(second, 'Erase permanently')
    await sees(second, 'Your account has been erased.')
    await expect(operatorOf(withMail).buyer(data.id)).rejects.toMatchObject({ problem: { status: 404 } })
  },
)

test.runIf(here)(
  'a second registration continues with the older account, whose other device is told',
  async () => {
    const lot = await addLot(withMail, 'A hamper')
    const old = await openPhone(withMail, '#/account')
    await register(old, 'Sam', 'sam@example.com')
    await codeFor('sam@example.com')
    await sees(old, 'Enter code')
    await houseHttp(withMail.url, (await identityIn(old)).token).placeBid({
      auctionId: lot.id,
      amount: 2_000,
    })
    await go(old, '#/account')
    await sees(old, 'is not confirmed yet')
    await press(old, 'Sign out on this device')
    await sees(old, 'You have not confirmed sam@example.com')
    await press(old, 'Go back')
    await go(old, '#/')

    const page = await openPhone(withMail, `#/auction/${lot.id}`)
    await sees(page, 'A hamper')
    await go(page, '#/account')
    await register(page, 'Sam', 'sam@example.com')
    await press(page, 'Enter code')
    await page.getByLabel('Code').fill(await codeFor('sam@example.com'))
    await press(page, 'Confirm')
    await page.getByLabel('Has bids, purchases').check()
    await inspect(page, 'who-are-you')
    await press(page, 'That is me')
    await press(page, 'Yes, they are all me')
    await sees(page, 'You are in the lead')
    await old.getByRole('link', { name: 'Sign in again' }).waitFor()
    await inspect(old, 'ended')

    // The old phone signs in again, and the new one then signs it out.
    await old.getByRole('link', { name: 'Sign in again' }).click()
    await old.getByLabel('E-mail').fill('sam@example.com')
    await press(old, 'Send me a code')
    await sees(old, 'The first code for an account always signs its other devices out')
    await old.getByLabel('Code').fill(await codeFor('sam@example.com'))
    await press(old, 'Confirm')
    await sees(old, 'You are signed in.')
    await go(page, '#/account')
    await press(page, 'Sign out my other devices')
    await press(page, 'Send me a code')
    await page.getByLabel('Code').fill(await codeFor('sam@example.com'))
    await inspect(page, 'other-devices')
    await press(page, 'Confirm')
    await sees(page, 'Your other devices are signed out.')
    await sees(old, 'You have been signed out')
  },
)

test.runIf(here)('notices follow the bidder to every page, stay true, and bid with one tap', async () => {
  const operator = operatorOf(withoutMail)
  const clock = await addLot(withoutMail, 'A clock')
  const vase = await addLot(withoutMail, 'A vase')
  const globe = await addLot(withoutMail, 'A globe')
  const { token } = await operator.registerBuyer({ name: 'Ann' })
  const ann = houseHttp(withoutMail.url, token)
  const bob = houseHttp(withoutMail.url, await tokenFor(withoutMail, 'bob', 'bidder'))
  for (const { id } of [clock, vase, globe]) await ann.placeBid({ auctionId: id, amount: 1_000 })
  const page = await openPhone(withoutMail, `#/sign-in/${token}`)
  const notice = (title: string) => page.locator('.notice-list .notice', { hasText: title })
  await go(page, `#/auction/${globe.id}`)
  await sees(page, 'You are in the lead')

  await bob.placeBid({ auctionId: clock.id, amount: 2_000, kind: 'exact' })
  await notice('A clock').getByRole('button', { name: 'Bid $20.50' }).waitFor()
  await page.context().setOffline(true)
  await bob.placeBid({ auctionId: vase.id, amount: 2_000, kind: 'exact' })
  await page.context().setOffline(false)
  await notice('A vase').waitFor()
  await expect.poll(() => notice('A clock').count()).toBe(0)
  await inspect(page, 'outbid')
  await go(page, '#/account')
  await page.reload()
  await press(page, 'Show 1 more')
  await inspect(page, 'outbid-twice')

  // Neither of these sends Ann a private event.
  await ann.placeBid({ auctionId: vase.id, amount: 5_000 })
  await houseHttp(withoutMail.url, await tokenFor(withoutMail, 'cy', 'bidder')).placeBid({
    auctionId: clock.id,
    amount: 3_000,
    kind: 'exact',
  })
  await notice('A vase').waitFor({ state: 'detached' })
  const { askingBid } = await ann.auction(clock.id)
  await press(notice('A clock'), `Bid $${(askingBid / 100).toFixed(2).replace('.00', '')}, A clock`)
  await notice('A clock').waitFor({ state: 'detached' })
  expect((await ann.auction(clock.id)).you).toEqual({ status: 'winning', maxBid: askingBid })

  await operator.manage(globe.id, 'close')
  await notice('You won at $10').waitFor()
  await page.reload()
  await press(page, 'Dismiss: A globe')
  await page.reload()
  await operator.manage(vase.id, 'close')
  await notice('A vase').waitFor()
  await expect.poll(() => page.locator('.notice').count()).toBe(1)
})

test.runIf(here)(
  'without mail, in Spanish: required details, a warning at sign-out, and a link from staff',
  async () => {
    const operator = operatorOf(withoutMail)
    await apiOf(operator).configureHouse({ body: { requiredContact: ['phone', 'postalAddress'] } })
    const page = await openPhone(withoutMail, '#/account', 'es-PE')
    await sees(page, 'Pide al personal un código QR')
    await page.getByLabel('Tu nombre').fill('Inés')
    await page.keyboard.press('Enter')
    await sees(page, 'Escribe un teléfono')
    await inspect(page, 'account-es')
    await page.getByLabel('Teléfono').fill('+51 912 345 678')
    await page.getByLabel('Dirección postal').fill('Jirón Junín 1, Lima')
    const [response] = await Promise.all([
      page.waitForResponse(/\/buyers$/),
      page.locator('form [type=submit]').first().click(),
    ])
    const { id } = await response.json()
    expect(await operator.buyer(id)).toMatchObject({ phone: '+51 912 345 678', language: 'es' })
    await sees(page, 'Te damos la bienvenida')
    await go(page, '#/account')
    await press(page, 'Salir en este dispositivo')
    await sees(page, 'tendrás que pedir un código QR')
    await press(page.getByRole('dialog'), 'Salir')
    await page.locator('.account-link', { hasText: 'Entrar' }).waitFor()
    await go(page, new URL((await apiOf(operator).createBuyerSignInLink({ id })).url).hash)
    await page.locator('.account-link', { hasText: 'Inés' }).waitFor()
    expect(new URL(page.url()).hash).toBe('#/')
  },
)

test.runIf(here)('SIGNIN9 a registration and a sign-out reach the other tabs', async () => {
  await apiOf(operatorOf(withoutMail)).configureHouse({ body: { requiredContact: [] } })
  const { id } = await addLot(withoutMail, 'A shared tablet')
  const tablet = await browser.newContext({ locale: 'en-US' })
  const first = await tablet.newPage()
  const second = await tablet.newPage()
  await second.goto(`${withoutMail.url}/#/auction/${id}`)
  await sees(second, 'Register to bid')
  await first.goto(`${withoutMail.url}/#/account`)
  await register(first, 'Tabitha', 'tabitha@example.org')
  await second.getByRole('button', { name: /Place bid/ }).waitFor()
  await go(first, '#/account')
  await press(first, 'Sign out on this device')
  await press(first.getByRole('dialog'), 'Sign out')
  await sees(second, 'Register to bid')
})

test.runIf(here)('a staff session is renewed after half of its life', async () => {
  const wanted = { subject: 'clerk' as SubjectId, roles: ['seller' as const], ttlSeconds: 30 }
  const { token } = await operatorOf(withoutMail).issueToken(wanted)
  const page = await openPhone(withoutMail, `#/sign-in/${token}`)
  await until('the token is renewed', async () => (await identityIn(page)).token !== token)
  const renewed = (await identityIn(page)).token
  await go(page, '#/account')
  const signOutOthers = { name: 'Sign out my other devices' }
  await page.getByRole('button', signOutOthers).click()
  const [request] = await Promise.all([
    page.waitForRequest(/end-others/),
    page.locator('dialog').getByRole('button', signOutOthers).click(),
  ])
  expect(request.headers()['authorization']).toBe(`Bearer ${renewed}`)
})

test.runIf(here)('a user who also sells can still sell after saying who they are', async () => {
  const email = 'pair@example.com'
  const operator = operatorOf(withMail)
  const twoRoles = { subject: 'al', roles: ['bidder', 'seller'] }
  const { token } = await operator.send<{ token: string }>('POST', '/tokens', twoRoles)
  await houseHttp(withMail.url, token).send('POST', '/buyers', { name: 'Al Pair', email })
  await codeFor(email)
  await operator.send('POST', '/people', { name: 'Bo Pair', email, allowDuplicate: true })

  const page = await openPhone(withMail, `#/sign-in/${token}`)
  await sees(page, 'You are signed in.')
  await go(page, '#/account')
  await houseHttp(withMail.url, token).send('POST', '/sign-in/email/start', { email })
  await press(page, 'Enter code')
  await page.getByLabel('Code').fill(await codeFor(email))
  await page.getByLabel('End my sessions').check()
  await press(page, 'Confirm')
  await press(page, 'That is me')
  await page.getByText('Who are you?').waitFor({ state: 'detached' })

  const seller = houseHttp(withMail.url, (await identityIn(page)).token)
  const lamp = { title: 'A lamp', openingBid: 100, durationMs: 3_600_000 }
  await expect(seller.createAuction(lamp)).resolves.toHaveProperty('id')
})

test.runIf(here)(
  'an invited guest registers again at the table, bids from both phones, and is merged',
  async () => {
    const operator = operatorOf(withMail)
    const post = (path: string, body: object) => operator.send<{ id: string }>('POST', path, body)
    const { id: saleId } = await post('/sales', {
      title: 'Spring gala',
      mode: 'silent',
      closesAt: Date.now() + 3_600_000,
    })
    const lot = await post(`/sales/${saleId}/lots`, { lot: '1', title: 'A basket', openingBid: 1_000 })
    const guest = await post('/people', { name: 'Tom Reed', email: 'reeds@example.com', paddle: 106, saleId })
    await post('/people', { name: 'Una Reed', email: 'reeds@example.com', saleId, allowDuplicate: true })
    await post(`/buyers/${guest.id}/invitation`, { saleId })
    const [link = ''] = /#\/sale\/\S+/.exec((await mail.next('reeds@example.com')).text) ?? []

    const laptop = await openPhone(withMail, link)
    await sees(laptop, 'Invitation for Tom Reed')
    const first = await openPhone(withMail, link)
    await sees(first, 'Your account is ready')
    await inspect(first, 'invitation')
    await press(first, 'Continue as Tom Reed')
    await sees(first, 'Welcome, Tom Reed.')
    await houseHttp(withMail.url, (await identityIn(first)).token).send('POST', '/bids', {
      auctionId: lot.id,
      amount: 5_000,
    })
    const second = await openPhone(withMail, `#/auction/${lot.id}`)
    await press(second, 'Register to bid')
    await register(second, 'Tom Reed', 'tom@work.example.com')
    await second
      .getByText(/outbid|higher maximum/i)
      .filter({ visible: true })
      .first()
      .waitFor()

    const office = await openPhone(withMail, `#/sign-in/${withMail.operatorToken()}`)
    await office.setViewportSize({ width: 1280, height: 900 })
    await sees(office, 'You are signed in.')
    await go(office, `#/office/people/${saleId}`)
    await sees(office, 'Invited by e-mail')
    await inspect(office, 'invited')
    await findLink(office, /^Una/).click()
    await office.getByRole('heading', { name: /^Una/ }).waitFor()
    await pressInMore(office, 'Merge')
    await office.getByLabel('Find the second record').fill('nobody')
    await sees(office, 'Nobody matches')
    await press(office, 'Close')
    await openSaleTab(office, 'Guests')
    await office.getByLabel('Show').waitFor()
    await pressInMore(office, 'Find duplicates')
    await office.getByRole('button', { name: 'Compare' }).click()
    await press(office, 'Keep the second instead')
    await sees(office, 'paddle 106 becomes')
    await press(office, 'Keep the second instead')
    await sees(office, 'becomes paddle 106')
    await inspect(office, 'merge')
    await press(office, 'Merge for good')
    await sees(office, 'No two records look like the same person.')
    await sees(second, 'You are in the lead')

    await press(laptop, 'Continue as Tom Reed')
    await press(laptop, 'Send me a code')
    await laptop.getByLabel('Code').fill(await codeFor('reeds@example.com'))
    await laptop.getByLabel('End my sessions').check()
    await press(laptop, 'Confirm')
    await laptop.getByLabel('Paddle 106 in').check()
    await inspect(laptop, 'shared-address')
    await press(laptop, 'That is me')
    await sees(laptop, 'You are signed in.')
    for (const phone of [first, second]) await sees(phone, 'You have been signed out')
  },
)
