/** An auction house sells twenty panels "each" in Chromium, to a dealer who has a limit and pays no tax. */
import { extractText } from 'unpdf'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { paperKinds } from '../../protocol/office/billing/giving-terms.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import { findButton, submitDialog, toCsvFile, waitForText } from '../support/journey.ts'
import { type MailServer, startMailServer } from '../support/mail-server.ts'
import {
  type House,
  martillo,
  removeFolder,
  startHouse,
  succeeded,
  temporaryFolder,
} from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { screens, tokenFor } from './views.ts'

const here = hasChromium()
const dataDir = temporaryFolder()
let house: House
let browser: Browser
let http: ReturnType<typeof houseHttp>
let page: Page
let mail: MailServer

async function signIn(
  token: string,
  viewport: { width: number; height: number } = screens.desktop,
): Promise<Page> {
  const tab = await browser.newPage({ locale: 'en-US', viewport, reducedMotion: 'reduce' })
  tab.setDefaultTimeout(45_000)
  await tab.goto(`${house.url}/#/sign-in/${token}`)
  await tab.waitForURL((url) => !url.hash.includes('sign-in'))
  return tab
}

beforeAll(async () => {
  if (!here) return
  mail = await startMailServer(0, { hideSTARTTLS: true })
  house = await startHouse({ dataDir, env: mail.env })
  http = houseHttp(house.url, house.operatorToken())
  browser = await openChromium()
  page = await signIn(house.operatorToken())
})
afterAll(async () => {
  await browser?.close()
  await house?.stop()
  await mail?.close()
  removeFolder(dataDir)
})

const charges = { premium: [{ from: 0, basisPoints: 1_000 }], taxBasisPoints: 500 }

async function look(tab: Page, text: string | RegExp, name: string): Promise<void> {
  await waitForText(tab, text)
  await keepScreenshot(tab, `multiplier/${name}`)
}

async function admitDealer(id: SaleId): Promise<void> {
  await apiOf(http).admitBidder({ id, body: { bidderId: 'ann', status: 'approved', limit: 150_00 } })
}

async function openCheckout(id: SaleId): Promise<void> {
  await page.goto(`${house.url}/#/manage/${id}/checkout`)
  await page.getByLabel('Paddle number or name').fill('1')
  await page.keyboard.press('Enter')
}

test.runIf(here)('staff who cannot see reserves are warned when they change a quantity', async () => {
  const closesAt = Date.now() + 86_400_000
  const { id } = await apiOf(http).createSale({
    body: { title: 'Barn sale', closesAt, auctioneers: ['colin'] },
  })
  await apiOf(http).createLot({ id, body: { lot: '1', title: 'Gates', openingBid: 10_00, reserve: 90_00 } })

  const phone = await signIn(await tokenFor(house, 'colin', 'seller'), screens.phone)
  await phone.goto(`${house.url}/#/edit/${lotIdOf(id, '1')}`)
  await phone.getByLabel('Times the money').fill('4')
  await findButton(phone, 'Save').click()
  await look(phone, 'may have a reserve that you cannot see', 'unseen-reserve')
  expect((await apiOf(http).showTerms({ id: lotIdOf(id, '1') })).multiplier).toBeUndefined()

  await findButton(phone, 'Change the quantity').click()
  await expect.poll(async () => (await apiOf(http).showTerms({ id: lotIdOf(id, '1') })).multiplier).toBe(4)
})

test.runIf(here)('the panels go from a spreadsheet to a corrected bill', async () => {
  const { id } = await apiOf(http).createSale({
    body: { title: 'Farm sale', charges, closesAt: Date.now() + 86_400_000 },
  })
  await page.goto(`${house.url}/#/manage/${id}/catalogue`)
  await page
    .getByLabel('Catalogue file')
    .setInputFiles(toCsvFile(['Lot', 'Title', 'Opening', 'Qty'], [[1, 'Fence panels', 5, 12]]))
  await page.getByLabel('Multiply bids by “Qty”').check()
  await look(page, 'makes the winner pay the bid for each unit', 'import')
  await findButton(page, 'Review changes').click()
  await findButton(page, 'Import').click()
  await waitForText(page, 'Added: 1.')

  const lotId = lotIdOf(id, '1')
  await page.goto(`${house.url}/#/edit/${lotId}`)
  await expect.poll(() => page.getByLabel('Times the money').inputValue()).toBe('12')
  await page.getByLabel('Times the money').fill('20')
  await look(page, 'The number of units', 'editor')
  await findButton(page, 'Save').click()
  await page.waitForURL(/auction/)
  await page.goto(`${house.url}/#/manage/${id}/evening`)
  await look(page, 'Tell the room', 'without-bids')

  await admitDealer(id)
  const phone = await signIn(await tokenFor(house, 'ann', 'bidder'), screens.phone)
  await phone.goto(`${house.url}/#/auction/${lotId}`)
  await look(phone, 'You would pay at most $115.50', 'lot')
  expect(await findButton(phone, 'Place bid').evaluate((one) => one.scrollWidth - one.clientWidth)).toBe(0)
  await phone.getByLabel('Your bid (each of 20)').fill('8')
  await look(phone, 'lets you bid up to $7.50 each ($150 for 20)', 'limit')
  await phone.getByLabel('Your bid (each of 20)').fill('7')
  await findButton(phone, 'Place bid').filter({ hasText: '$7 each ($140 for 20)' }).click()
  await waitForText(phone, 'You are in the lead')
  await waitForText(phone, 'Bids (each of 20)')
  await http.manage(lotId, 'close')
  await waitForText(phone, 'Your total is $100.')

  await apiOf(http).issueInvoices({ id })
  await page.goto(`${house.url}/#/manage/${id}/results`)
  await findButton(page, 'Change lot 1').click()
  await page.getByLabel('Quantity').fill('19')
  await look(page, '$5.00 each ($95.00 for 19)', 'correction')
  await submitDialog(page, { Reason: 'One is missing' }, 'Save correction')
  await look(phone, 'Price: $95 · Quantity: 19', 'won')
  await waitForText(phone, '$95 for 19')
  await waitForText(page, 'Quantity: 19')
  await findButton(page, 'Change lot 1').click()
  await page.getByLabel('What do you want to do?').selectOption('Relist the lot')
  await waitForText(page, 'The quantity was corrected from 20 to 19.')
  await page.getByLabel('Opening bid (each of 19)').press('Escape')

  await openCheckout(id)
  await findButton(page, 'Exempt from tax').click()
  await submitDialog(page, {}, 'Exempt from tax')
  await findButton(page, 'Keep for later sales').click()
  await look(page, 'They are exempt in later sales.', 'exemption')
  await waitForText(page, '$104.50')
})

test.runIf(here)('a week later the clerk sells more to the dealer, who is still exempt', async () => {
  const { id } = await apiOf(http).createSale({ body: { title: 'Next week', charges, mode: 'live' } })
  await apiOf(http).createLot({
    id,
    body: { lot: '1', title: 'Gate posts', openingBid: 4_00, multiplier: 30 },
  })
  await admitDealer(id)

  await page.goto(`${house.url}/#/desk/${id}`)
  await page.getByRole('button', { name: 'Open lot 1' }).click()
  await waitForText(page, 'Asking (each of 30)')
  await page.getByRole('button', { name: 'Room bid' }).click()
  await look(page, 'Hammer at $4 each ($120 for 30)', 'desk')
  await page.keyboard.type('1h')
  await waitForText(page, 'Sold for (each of 30)')

  await openCheckout(id)
  await waitForText(page, '$132.00')
  await findButton(page, 'Stop exempting later sales').click()
  await waitForText(page, 'The exemption is for this sale only.')
})

/** Every price for one chair is from 7.00 to 9.99, and no total is. */
const anyPrice = /(?<![\d:.,])([789]|1[4-9]\d)\.\d\d(?!\d)/
const bareUnitPrice = /.{0,40}(?<![\d:.,]|20\D{0,8}× \$?)[789]\.\d\d(?!\d|( USD)?\s+each).{0,20}/g

function expectLabels(place: string, text: string): void {
  expect.soft(text.match(bareUnitPrice), place).toBeNull()
}

async function checkPages(tab: Page, paths: readonly string[]): Promise<void> {
  const readShown = (selector: string) => tab.locator(selector).innerText()
  for (const path of paths) {
    await tab.goto(`${house.url}/#/verify`)
    await expect.poll(() => readShown('main')).not.toMatch(anyPrice)
    await tab.goto(`${house.url}/#/${path}`)
    await expect.poll(() => readShown('main'), { message: path }).toMatch(anyPrice)
    expectLabels(path, await readShown('body'))
    await keepScreenshot(tab, `multiplier/chairs-${path.replace(/\/[^/]*\/?/, '-')}`)
  }
}

async function checkPdf(path: string): Promise<void> {
  const response = await fetch(house.url + path, {
    headers: { authorization: `Bearer ${house.operatorToken()}` },
  })
  expect(response.status, path).toBe(200)
  expectLabels(
    path,
    (await extractText(new Uint8Array(await response.arrayBuffer()), { mergePages: true })).text,
  )
}

async function checkCommands(token: string, commands: readonly string[]): Promise<void> {
  for (const command of commands) {
    const { stdout } = succeeded(
      await martillo(command.split(' '), { MARTILLO_URL: house.url, MARTILLO_TOKEN: token }),
    )
    expect(stdout, command).toMatch(anyPrice)
    expectLabels(command, stdout)
  }
}

test.runIf(here)(
  'TIMES7 nothing that names twenty chairs shows the price of one without saying so',
  async () => {
    await http.send('POST', '/house', { organisationName: 'Mill Rooms' })
    const cleo = await http.send<{ id: string }>('POST', '/consignors', {
      name: 'Cleo',
      commission: { bands: [] },
    })
    const { id } = await apiOf(http).createSale({
      body: {
        title: 'An estate',
        mode: 'silent',
        closesAt: Date.now() + 86_400_000,
      },
    })
    const terms = {
      title: 'Chairs',
      openingBid: 7_11,
      reserve: 7_53,
      multiplier: 20,
      private: { consignor: 'Cleo' },
    }
    const { id: lot } = await apiOf(http).createLot({
      id,
      body: { ...terms, lot: '1', increments: [{ from: 0, step: 7 }] },
    })
    await checkPages(page, [`projector/${id}`])

    async function bidAs(name: string, amount: number): Promise<string> {
      const person = await http.send<{ id: string }>('POST', '/people', {
        name,
        email: `${name}@example.org`,
        saleId: id,
      })
      const token = await tokenFor(house, person.id, 'bidder')
      await houseHttp(house.url, token).placeBid({ auctionId: lot, amount, multiplier: 20 })
      return token
    }
    const loser = await bidAs('di', 8_12)
    const winner = await bidAs('ed', 9_13)
    const phone = await signIn(loser, screens.phone)
    await checkPages(phone, [`sale/${id}`, `auction/${lot}`, 'bids', `receipt/${lot}`])
    await checkPages(page, [`manage/${id}/catalogue`, `edit/${lot}`, `desk/${id}`, `room/${id}`])
    await checkCommands(loser, ['bids', 'auction list', `auction show ${lot}`])
    for (const kind of paperKinds) await checkPdf(`/sales/${id}/papers/${kind}`)
    await mail.next('di@example.org', /outbid/i)

    await http.manage(lot, 'close')
    const { invoices } = await apiOf(http).issueInvoices({ id })
    await checkPdf(`/invoices/${invoices[0]?.id}/pdf`)
    await checkPdf(`/sales/${id}/statements/${cleo.id}/pdf`)
    await checkPages(phone, [`auction/${lot}`, 'bids'])
    await checkPages(page, [`invoice/${invoices[0]?.id}`, `manage/${id}/results`])
    await checkCommands(winner, ['stream account', `stream auction/${lot}`, `sale show ${id}`])
    await mail.next('ed@example.org', /won|invoice/i)
    for (const { subject, text } of mail.messages) expectLabels(subject, `${subject}\n${text}`)

    await findButton(page, 'Change lot 1').click()
    for (const action of ['correct', 'underbidder', 'second']) {
      await page.getByLabel('What do you want').selectOption('cancel')
      await waitForText(page, 'The buyer no longer owes')
      await page.getByLabel('What do you want').selectOption(action)
      await page.getByLabel('for all 20').fill('9')
      await waitForText(page, '$0.45 each ($9.00 for 20)')
      await look(page, 'This is below the reserve of $7.53 each ($150.60 for 20).', action)
    }
  },
  300_000,
)
