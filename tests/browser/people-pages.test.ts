/** An organiser uses the People, Staff and Organisation pages in Chromium, by their visible labels. */

import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { openPerson, openSaleTab, pressInMore } from '../support/journey.ts'
import { type MailServer, startMailServer } from '../support/mail-server.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { addLots, findingsOn, screens } from './views.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
const complaints: string[] = []
let house: House
let mail: MailServer
let browser: Browser

beforeAll(async () => {
  if (!here) return
  mail = await startMailServer()
  house = await startHouse({ dataDir, env: mail.env })
  browser = await openChromium()
})
afterEach(() => expect(complaints.splice(0)).toEqual([]))
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  await mail?.close()
  removeFolder(dataDir)
})

/** Opens a sign-in link in a browser of its own. */
async function signIn(link: string): Promise<Page> {
  const page = await browser.newPage({
    viewport: screens.desktop,
    timezoneId: 'Europe/Madrid',
    reducedMotion: 'reduce',
  })
  page.setDefaultTimeout(60_000)
  await page.addInitScript(
    "addEventListener('securitypolicyviolation', (event) => reportError(new Error(event.violatedDirective)))",
  )
  page.on('pageerror', (error) => complaints.push(String(error)))
  await page.goto(link)
  await page.locator('.account-link', { hasNotText: 'Sign in' }).waitFor()
  return page
}

type Within = Pick<Page, 'getByRole' | 'getByText'>
const press = (within: Within, name: string) => within.getByRole('button', { name, exact: true }).click()
const follow = (within: Within, name: string) =>
  within.getByRole('link', { name, exact: true }).last().click()
const sees = (within: Within, text: string | RegExp) => within.getByText(text).first().waitFor()
const rowOf = (within: Within, text: string) => within.getByRole('row').filter({ hasText: text })

async function openOffice(...links: readonly string[]): Promise<Page> {
  const page = await signIn(`${house.url}/#/sign-in/${house.operatorToken()}`)
  for (const name of ['Office', ...links]) await follow(page, name)
  return page
}

const guestList = [
  'First name,Last name,E-mail,Phone,Address,Table',
  'Ann,Lee, ANN@Example.org ,+1 202 555 0143,1 Main Street,4',
  ',,,,,',
  '<b>李</b>,Wei,wei@example.org,,,2',
  'Ann,Lee,ann@example.org,,,4',
  'Bad,Address,not an address,,,1',
].join('\n')

test.runIf(here)('an organiser imports guests, adds a walk-in, and sees the winner by name', async () => {
  const http = houseHttp(house.url, house.operatorToken())
  const { id } = await apiOf(http).createSale({ body: { title: 'Gala' } })
  await addLots(http, id, 1)
  const page = await openOffice('Gala', 'Guests')
  const dialog = page.getByRole('dialog')

  await press(page, 'Import a guest list')
  await dialog
    .getByLabel('Guest list file')
    .setInputFiles({ name: 'guests.csv', mimeType: 'text/csv', buffer: Buffer.from(guestList) })
  await sees(dialog, 'To import: 2. Already here: 0. With problems: 1.')
  await sees(dialog, /Row 5 repeats "Ann Lee"/)
  await sees(dialog, /Row 6, column C/)
  expect((await apiOf(http).listPeople()).people).toEqual([])
  expect(await findingsOn(page)).toEqual([])
  await press(dialog, 'Import guests')
  await sees(dialog, 'Imported: 2.')
  await press(dialog, 'Close')
  await rowOf(page, '<b>李</b> Wei').getByText('Approved').waitFor()

  await press(page, 'Add a person')
  await dialog.getByLabel('Name').fill('ann lee')
  await dialog.getByLabel('Paddle number').fill('214')
  await page.keyboard.press('Enter')
  await sees(dialog, 'This person may already be registered.')
  expect(await findingsOn(page)).toEqual([])
  await dialog.getByLabel('Name').fill('Walter Walker')
  await press(dialog, 'Add')
  await rowOf(page, 'Walter Walker').getByText('214').waitFor()

  await openPerson(page, 'Ann Lee')
  await pressInMore(page, 'Paddle')
  await dialog.getByLabel('Paddle number').fill('214')
  await page.keyboard.press('Enter')
  await sees(dialog, 'Someone else in this sale has that number.')
  await dialog.getByLabel('Paddle number').fill('77')
  await page.keyboard.press('Enter')
  await sees(page, /^Paddle 77$/)

  await openSaleTab(page, 'Guests')
  await openPerson(page, 'Walter Walker')
  await pressInMore(page, 'Block')
  await press(dialog, 'Block')
  await press(page, 'Unblock')
  await sees(page, 'Approved')
  await press(page, 'Edit')
  await dialog.getByLabel(/^E-mail/).fill('walter@example.org')
  await dialog.getByLabel('I know that this e-mail address is theirs').check()
  await press(dialog, 'Save')
  await sees(page, 'walter@example.org')
  expect((await apiOf(http).listPeople({ query: { q: 'walter' } })).people).toMatchObject([
    { emailStatus: 'vouched' },
  ])

  await openSaleTab(page, 'Guests')
  await press(page, 'Invite everyone')
  await sees(dialog, 'which guests cannot open from home')
  await press(dialog, 'Send invitations')
  await sees(dialog, 'Invitations queued for sending: 3.')
  for (const name of ['ann', 'wei', 'walter'])
    expect((await mail.next(`${name}@example.org`)).subject).toContain('Gala')
  await press(dialog, 'Close')

  await page.getByLabel('Search', { exact: true }).fill('lee')
  await sees(page, 'People found: 1')
  await openPerson(page, 'Ann Lee')
  await pressInMore(page, 'Invite')
  await press(dialog, 'Send anyway')
  await sees(page, 'The invitation to Ann Lee is queued')
  await press(page, 'QR code')
  await dialog.getByRole('img', { name: 'Sign-in code for Ann Lee' }).waitFor()
  const phone = await signIn(await dialog.getByLabel('Link').inputValue())
  const token = await phone.evaluate<string>("JSON.parse(localStorage['martillo.identity']).token")
  const auctionId = lotIdOf(id, '1')
  await houseHttp(house.url, token).placeBid({ auctionId, amount: 10_000 })

  await page.goto(`${house.url}/#/desk/${id}`)
  await sees(page, 'Sell to Paddle 77 (Ann Lee)')
  // The next automatic number is lower than the printed ones.
  const late = await houseHttp(house.url).registerBuyer({ name: 'Late Larry' })
  await apiOf(http).admitBidder({ id, body: { bidderId: late.id, status: 'waiting' } })
  await sees(page.getByRole('region', { name: 'Paddle requests' }), 'Late Larry')
  await page.goto(`${house.url}/#/room/${id}`)
  // The desk and the invitation's toast name her until they are gone.
  for (const text of ['Sell to Paddle 77', 'The invitation to Ann Lee'])
    await page.getByText(text).first().waitFor({ state: 'detached' })
  await page.getByText('Paddle 77', { exact: true }).waitFor()
  await expect.poll(() => page.getByText('Ann Lee').allTextContents()).toEqual([])
  await http.manage(auctionId, 'close')
  await page.goto(`${house.url}/#/manage/${id}/results`)
  await expect
    .poll(() => rowOf(page.getByRole('region', { name: 'Results' }), 'Ann Lee').textContent())
    .toMatch(/77Ann Leeann@example.org\s+\+1 202 555 0143\s+1 Main Street/)
})

test.runIf(here)('an organiser sets up the organisation, tests e-mail, and invites a clerk', async () => {
  const page = await openOffice('Settings')
  await page.getByLabel('Organisation name').fill('Friends of the Museum')
  await page.getByLabel('Phone').check()
  await press(page, 'Save')
  await sees(page, 'Saved.')
  expect((await apiOf(houseHttp(house.url, house.operatorToken())).showHouse()).settings).toMatchObject({
    organisationName: 'Friends of the Museum',
    timeZone: 'Europe/Madrid',
    requiredContact: ['phone'],
  })
  mail.reply = (to) => (to === 'nobody@example.org' ? 550 : 250)
  await page.getByLabel('Your e-mail address').fill('nobody@example.org')
  await press(page, 'Send a test message')
  await sees(page, /The message was not sent: .*550/)
  await page.getByLabel('Your e-mail address').fill('olga@example.org')
  await press(page, 'Send a test message')
  await sees(page, 'The mail server accepted the message.')
  await mail.next('olga@example.org')

  await apiOf(houseHttp(house.url, house.operatorToken())).createSale({ body: { title: 'Spring sale' } })
  await follow(page, 'Staff')
  await page.getByLabel('Name', { exact: true }).fill('Clara')
  await expect.poll(() => page.getByLabel('Role').inputValue()).toBe('volunteer')
  await page.getByLabel('Job in Spring sale').selectOption('door')
  await press(page, 'Invite')
  const clerk = await signIn(await page.getByRole('dialog').getByLabel('Link').inputValue())
  await page.keyboard.press('Escape')
  for (const name of ['Office', 'Spring sale']) await follow(clerk, name)
  await clerk.getByLabel('Find a guest').waitFor()
  await press(page, 'Choose jobs Clara')
  await page.getByLabel('Auctioneer:').check()
  await press(page.getByRole('dialog'), 'Save')
  await rowOf(page, 'Clara').getByText('Auctioneer').waitFor()
  await clerk.reload()
  await sees(clerk, 'What to do next')

  await press(page, 'More actions for Clara')
  await press(page, 'Remove Clara')
  await press(page.getByRole('dialog'), 'Remove')
  await sees(page, 'You have not invited anyone yet.')
  await clerk.locator('.account-link', { hasText: 'Sign in' }).waitFor()
})
