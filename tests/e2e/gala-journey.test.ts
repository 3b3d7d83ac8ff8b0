/**
 * A charity's silent auction: one volunteer with a laptop, 60 lots, and 150 guests on phones. It runs with a mail server
 * and Stripe, and in the long run also over plain HTTP on a local network without either.
 * The steps run in order and build on each other.
 *
 * Tests listen on loopback only, so the second run sets the public address that `--lan` would choose.
 */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { strFromU8, unzipSync } from 'fflate'
import { afterAll, beforeAll, describe, expect } from 'vitest'
import { listInvoices } from '../../clients/core/billing/invoices.ts'
import { buildWorkbook, textRow } from '../../clients/spreadsheets/testing/workbook.ts'
import { houseHttp } from '../support/bidder.ts'
import { hasChromium, type Page } from '../support/browser.ts'
import {
  defineSteps,
  enterCard,
  findButton,
  findLink,
  findPanel,
  findRow,
  installMartillo,
  Journey,
  localNetworkHost,
  nextWeek,
  openAllSales,
  openFold,
  openOfficeTab,
  openPerson,
  openSaleTab,
  pressInMore,
  readSaleAddress,
  submitDialog,
  toCsvFile,
  toPhotoFile,
  toStripeSettings,
  waitForText,
} from '../support/journey.ts'
import { isLongRun } from '../support/long-run.ts'
import { type MailServer, startMailServer } from '../support/mail-server.ts'
import { runProgram } from '../support/package.ts'
import { hasTool, startHouse, until } from '../support/processes.ts'
import { readQrCodes } from '../support/qr-codes.ts'
import { testCards } from '../support/stripe/account.ts'
import { FakeStripe } from '../support/stripe/fake-stripe.ts'

const canRun = hasChromium() && hasTool('pdftoppm', 'pdftoppm', ['-v'])
const organisation = 'Friends of the Museum'
const colour = '#9c2450'
const logo = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 9 9"><path d="M0 3 4.5 0 9 3zM1 4h1v3H1zM4 4h1v3H4zM7 4h1v3H7zM0 8h9v1H0z" fill="${colour}"/></svg>`
/** The till counts one day, so the journey must not cross midnight. */
const timeZone = new Date().getUTCHours() < 8 ? 'Pacific/Honolulu' : 'America/Chicago'
const saleTitle = 'Spring gala'
const lots = Array.from({ length: 60 }, (_, at) => ({
  number: at + 1,
  title: ['Spa day', 'Signed fotball'][at] ?? `Gift basket ${at + 1}`,
  dollars: 20 + 5 * (at % 10),
}))
const guests = Array.from({ length: 150 }, (_, at) => ({
  name: at === 0 ? '李 Wei' : `Guest ${at + 1}`,
  email: `guest${at + 1}@example.org`,
}))
const maya = { name: 'Maya Okafor', email: 'maya@example.org' }
const donor = { name: 'Pat Example', phone: '555-0100' }
const volunteer = 'Casey Cashier'
const howToPay = 'Pay at the desk by the door.'
let command = ''

// A lone bidder pays the opening bid. Maya won the spa day at $45, and Wei is the only other bidder on lot 59.
const openingDollars = (lot: number): number => lots[lot - 1]?.dollars ?? Number.NaN
const donationDollars = 25
const mayaOwes = 45 + openingDollars(2) + donationDollars
const appealDollars = 100
const weiOwes = openingDollars(60) + appealDollars
const firstPartDollars = 20
const defaulterDollars = 120
const fairDollars = openingDollars(59)
const usd = (dollars: number): string => `$${dollars}.00`

/** Returns the addresses in the QR codes on one page of a PDF. */
const scanPage = (pdf: string, page: number): Promise<string[]> =>
  readQrCodes(execFileSync('pdftoppm', ['-r', '90', '-png', '-singlefile', '-f', String(page), pdf]))

const readPdfText = (pdf: string): string => execFileSync('pdftotext', [pdf, '-'], { encoding: 'utf8' })

/** Records each page or dialog that appears from now on, starting with the current one. */
const recordScreens = `{
  window.screens = []
  const record = () => {
    const screen = document.querySelector('dialog[open]') ?? location.hash
    if (screen !== screens.at(-1)) screens.push(screen)
  }
  record()
  new MutationObserver(record).observe(document, { subtree: true, childList: true, attributes: true })
}`

beforeAll(async () => {
  if (canRun) command = await installMartillo()
}, 900_000)

describe
  .runIf(canRun)
  .each([{ name: 'gala', hasMail: true }, ...(isLongRun ? [{ name: 'gala-offline', hasMail: false }] : [])])(
  '$name',
  ({ hasMail, name }) => {
    let journey: Journey
    let mail: MailServer | undefined
    let stripe: FakeStripe | undefined
    let organiser: Page
    let cardPayer: Page
    let phone: Page
    let rival: Page
    let defaulter: Page
    let cashier: Page
    let saleAddress = ''
    let cardAddress = ''
    let paddle = ''
    const cardDollars = hasMail ? openingDollars(58) : 0
    const step = defineSteps(() => journey)

    beforeAll(async () => {
      if (hasMail) mail = await startMailServer()
      if (hasMail) stripe = await FakeStripe.start({ livemode: true })
      journey = await Journey.open({
        name,
        command,
        timeZone,
        ...(!hasMail && { host: localNetworkHost }),
        settings: (url) =>
          mail && stripe ? { ...mail.env, ...toStripeSettings(stripe) } : { MARTILLO_PUBLIC_URL: url },
      })
      if (stripe !== undefined) stripe.webhookUrl = `${journey.url}/stripe/webhook`
    })
    afterAll(async () => {
      await journey?.close()
      await mail?.close()
      stripe?.close()
    })

    async function readCode(address: string): Promise<string> {
      const message = await mail?.next(address, /code/i)
      return /\b\d{6,8}\b/.exec(message?.text ?? '')?.[0] ?? ''
    }

    /** The organiser shows a person's QR code, and a new phone opens it. */
    async function signInByQrCode(person: string): Promise<Page> {
      await openOfficeTab(organiser, 'People')
      await findPanel(organiser, 'Everyone, in all sales').getByLabel('Search').fill(person)
      await openPerson(organiser, person)
      await findButton(organiser, 'QR code').click()
      const code = organiser.getByRole('img', { name: `Sign-in code for ${person}` })
      const [link = ''] = await readQrCodes(await code.screenshot())
      if (person === guests[0]?.name) await journey.screenshot(organiser, 'sign-in-qr-code')
      await organiser.keyboard.press('Escape')
      const page = await journey.visit('phone', link)
      await findLink(page, new RegExp(person)).waitFor()
      return page
    }

    async function openCatalogue(page: Page): Promise<void> {
      await openAllSales(page)
      await findLink(page, new RegExp(saleTitle)).click()
    }

    async function openLot(page: Page, title: string): Promise<void> {
      await openCatalogue(page)
      await page.getByLabel('Search the lots').fill(title)
      await findLink(page.getByRole('main'), new RegExp(title)).click()
      await page.getByRole('heading', { name: title }).waitFor()
    }

    /** A guest from the list has a paddle already, and accepts the conditions with their first bid. */
    async function bid(page: Page, dollars: number, { isFirst = false } = {}): Promise<void> {
      await page.getByRole('textbox', { name: /^Your (maximum )?bid/ }).fill(String(dollars))
      await findButton(page, 'Place bid').click()
      if (isFirst) {
        await page.getByLabel('I accept the conditions of sale').check()
        await findButton(page, 'Continue').click()
      }
      await waitForText(page, 'You are in the lead')
    }

    const readPaddle = async (page: Page): Promise<string> =>
      /\d+/.exec(
        (await findPanel(page, 'Your paddle')
          .getByText(/paddle \d+/i)
          .first()
          .textContent()) ?? '',
      )?.[0] ?? ''

    async function openSale(page: Page, tab: string): Promise<void> {
      await openOfficeTab(page, 'Sales')
      await findLink(page, saleTitle).click()
      await openSaleTab(page, tab)
    }

    /** Finds a buyer by keyboard alone: the search must have the focus, and must pass it on to the payment. */
    async function callUp(desk: Page, search: string): Promise<void> {
      await desk.getByLabel('Paddle number or name').and(desk.locator(':focus')).waitFor()
      await desk.keyboard.type(search)
      await desk.keyboard.press('Enter')
      await desk.getByRole('radio', { name: 'Cash' }).and(desk.locator(':focus')).waitFor()
    }

    async function tender(desk: Page, method: 'Cash' | 'Card', dollars: number): Promise<void> {
      await desk.keyboard.press(method === 'Cash' ? 'Space' : 'ArrowUp')
      await desk.keyboard.press('Tab')
      await desk.keyboard.type(String(dollars))
    }

    const waitForBalance = (page: Page, dollars: number): Promise<void> =>
      waitForText(page.locator('.invoice-balance'), usd(dollars))

    async function savePdf(page: Page, button: RegExp): Promise<string> {
      const file = await journey.download(page, findButton(page, button).first())
      expect(readFileSync(file, 'latin1')).toMatch(/^%PDF-.*%%EOF\s*$/s)
      return file
    }

    step('1. start, and set the name, logo, colour, currency and time zone', async () => {
      organiser = await journey.visit('laptop', await journey.startServer())
      await findLink(organiser, 'Get started').click()
      await organiser.getByLabel('Organisation name').fill(organisation)
      await organiser.getByLabel('We are').selectOption('A charity')
      await openFold(organiser)
      await organiser
        .getByLabel('Logo')
        .setInputFiles({ name: 'logo.svg', mimeType: 'image/svg+xml', buffer: Buffer.from(logo) })
      await organiser.getByLabel('Colour').fill(colour)
      await organiser.getByLabel('Currency').selectOption('USD')
      await organiser.getByLabel('Time zone').selectOption(timeZone)
      await journey.screenshot(organiser, 'organisation')
      await findButton(organiser, 'Save and continue').click()
    })

    step('2. create a silent auction, with a closing time and conditions', async () => {
      await organiser.getByRole('radio', { name: /^Silent auction/ }).check()
      await organiser.getByLabel('Title').fill(saleTitle)
      await organiser.getByLabel('First lot closes').fill(`${nextWeek()}T21:30`)
      await openFold(organiser)
      await organiser.getByLabel('Conditions of sale').fill('Pay and collect before you leave.')
      await journey.screenshot(organiser, 'new-sale')
      await findButton(organiser, 'Create sale').click()
      await waitForText(organiser, 'Until then, only staff can see it.')
      await journey.screenshot(organiser, 'overview')
    })

    step('3. import the working spreadsheet, with photos', async () => {
      const rows = lots.map(({ dollars, number, title }) =>
        textRow(number + 3, String(number), title, `$${dollars}.00`, donor.name, donor.phone),
      )
      const headings = textRow(3, 'Item #', 'Item name', 'Starting bid', 'Donor', 'Donor phone')
      const buffer = Buffer.from(
        buildWorkbook({ Items: [textRow(1, 'Gala items'), headings, ...rows].join('') }),
      )
      await findLink(organiser, 'Import').click()
      await organiser
        .getByLabel('Catalogue file')
        .setInputFiles({ name: 'items.xlsx', mimeType: 'application/octet-stream', buffer })
      await organiser
        .getByLabel('Pictures', { exact: true })
        .setInputFiles([
          toPhotoFile('Spa day.png', 192),
          toPhotoFile('2.png', 512),
          toPhotoFile('2_2.png', 192),
        ])
      await waitForText(findPanel(organiser, 'Only staff see'), donor.phone)
      await findButton(organiser, 'Review changes').click()
      await waitForText(organiser, 'To add: 60. To change: 0. Unchanged: 0.')
      await journey.screenshot(organiser, 'import')
      await findButton(organiser, 'Import').click()
      await waitForText(organiser, 'Import finished. Added: 60.')
    })

    step('4. preview, fix a typo, replace a photo, add a lot, and publish', async () => {
      await findLink(organiser, 'Preview').click()
      await waitForText(organiser, 'Signed fotball')
      await journey.screenshot(organiser, 'preview')
      await findLink(organiser, 'Back to the sale').click()
      await findButton(organiser, 'Edit 2').click()
      await submitDialog(organiser, { Title: 'Signed football' }, 'Save')
      await findButton(organiser, 'Edit 1').click()
      await organiser.getByLabel('Replace picture 1').setInputFiles(toPhotoFile('better.png', 512))
      await organiser.getByText('Preparing pictures').waitFor({ state: 'detached' })
      await journey.screenshot(organiser, 'edit-lot')
      await submitDialog(organiser, {}, 'Save')
      await findButton(organiser, 'Add a lot').click()
      await submitDialog(organiser, { Title: 'Weekend in a cabin', 'Opening bid': '300' }, 'Save and close')

      const visitor = await journey.visit('phone', journey.url)
      await waitForText(visitor, 'New auctions will appear here')
      await expect.poll(() => visitor.getByText(saleTitle).count()).toBe(0)
      await openSaleTab(organiser, 'Overview')
      await waitForText(organiser, `Lots so far: ${lots.length + 1}.`)
      await findButton(organiser, 'Publish').click()
      await findButton(organiser, 'Publish now').waitFor()
      await journey.screenshot(organiser, 'publish')
      await submitDialog(organiser, {}, 'Publish now')
      saleAddress = await readSaleAddress(organiser)
      await journey.screenshot(organiser, 'published')

      await visitor.goto(saleAddress)
      await waitForText(visitor, 'Signed football')
      await findLink(visitor, organisation).locator('img').waitFor()
      expect(await visitor.evaluate("getComputedStyle(document.body).getPropertyValue('--accent')")).toBe(
        colour,
      )
      await expect
        .poll(() => visitor.locator('body').textContent())
        .not.toMatch(/Being sold now|Sold by|Office/)
      await waitForText(visitor, /9:30/)
      await journey.screenshot(visitor, 'catalogue')
      await visitor.getByLabel('Search the lots').fill('cabin')
      await waitForText(visitor, 'Weekend in a cabin')
      await openLot(visitor, 'Spa day')
      // With `srcset`, an element's naturalWidth depends on the layout, so each picture is loaded by itself.
      await until('the replacement photo is shown', () =>
        visitor.evaluate(`Promise.all([...document.images].map(({ src }) => {
        const image = Object.assign(new Image(), { src })
        return image.decode().then(() => image.naturalWidth, () => 0)
      })).then((widths) => widths.includes(512))`),
      )
      await expect
        .poll(() => visitor.locator('body').textContent())
        .not.toMatch(new RegExp(`${donor.name}|${donor.phone}`))
      await visitor.close()
    })

    step('5. print a poster, and a table card for each lot', async () => {
      await openOfficeTab(organiser, 'Organisation')
      await organiser.getByLabel('How to pay').fill(howToPay)
      await findButton(organiser, 'Save').click()
      await waitForText(organiser.getByRole('main'), 'Saved.')

      await openSale(organiser, 'Print')
      expect(await scanPage(await savePdf(organiser, /^Poster/), 1)).toEqual([saleAddress])
      const cards = await savePdf(organiser, /^Table cards/)
      await journey.screenshot(organiser, 'print')
      const text = readPdfText(cards)
      expect(new Set(text.match(/\bLot \d+/gim)).size).toBe(lots.length + 1)
      expect(text).not.toContain(donor.phone)
      const codes = [...(await scanPage(cards, 1)).sort(), ...(await scanPage(cards, 31))]
      expect(codes.map((code) => decodeURIComponent(code).split(':').at(-1))).toEqual(['1', '2', '61'])
      cardAddress = codes[0] ?? ''
    })

    step('5. import the guest list and invite it', async () => {
      const dialog = organiser.getByRole('dialog')
      await openSaleTab(organiser, 'Guests')
      await findButton(organiser, 'Import a guest list').click()
      const rows = guests.map((guest) => [guest.name, guest.email])
      await dialog
        .getByLabel('Guest list file')
        .setInputFiles(toCsvFile(['Guest name', 'E-mail address'], rows))
      await waitForText(dialog, 'To import: 150.')
      await journey.screenshot(organiser, 'guest-list')
      await findButton(dialog, 'Import guests').click()
      await waitForText(dialog, 'Imported: 150.')
      await findButton(dialog, 'Close').click()
      await waitForText(organiser, 'People found: 150')
      if (mail === undefined) return
      await findButton(organiser, 'Invite everyone').click()
      await findButton(dialog, 'Send invitations').click()
      await waitForText(dialog, 'Invitations queued for sending: 150.')
      await findButton(dialog, 'Close').click()
      for (const { email } of guests) expect((await mail.next(email)).text).toContain(saleAddress)
    })

    step('6. a guest scans a card, bids within three screens, and enters the code', async () => {
      phone = await journey.visit('phone', cardAddress)
      await phone.evaluate(recordScreens)
      expect(await phone.evaluate('isSecureContext')).toBe(hasMail)
      await phone.getByRole('heading', { name: 'Spa day' }).waitFor()
      await journey.screenshot(phone, 'scanned')
      await phone.getByRole('textbox', { name: 'Your bid' }).fill('30')
      await findButton(phone, 'Register to bid').click()
      await phone.getByLabel('Your name').fill(maya.name)
      await phone.getByLabel('E-mail').fill(maya.email)
      await phone.getByLabel('I accept the conditions of sale').check()
      await journey.screenshot(phone, 'register')
      await findButton(phone, 'Register').click()
      await waitForText(phone, 'You are in the lead')
      // The lot, the registration, and the lot with the bid.
      expect(await phone.evaluate('screens.length')).toBe(3)
      // The lead is green, although the organisation's colour is red.
      expect(await phone.evaluate("getComputedStyle(document.querySelector('.standing strong')).color")).toBe(
        'rgb(18, 102, 79)',
      )
      paddle = await readPaddle(phone)
      expect(paddle).toBe('1000')
      await journey.screenshot(phone, 'first-bid')
      if (mail === undefined) return
      await findButton(phone, 'Enter code').click()
      await phone.getByLabel('Code').fill(await readCode(maya.email))
      await findButton(phone, 'Confirm').click()
      await waitForText(phone, 'Your e-mail address is confirmed.')
    })

    step('the server is killed and restarted during bidding', async () => {
      await journey.killServer()
      await journey.startServer()
      await openLot(phone, 'Signed football')
    })

    step('7. the guest is outbid on another page, and bids again with one tap', async () => {
      rival = await signInByQrCode('李 Wei')
      await openLot(rival, 'Spa day')
      await rival.getByText('Exactly', { exact: true }).click()
      await bid(rival, 40, { isFirst: true })
      const again = findButton(phone, /^Bid \$45, /)
      await again.waitFor()
      await journey.screenshot(phone, 'outbid-elsewhere')
      if (mail !== undefined) expect((await mail.next(maya.email, /outbid/i)).text).toContain('Spa day')
      await again.click()
      await again.waitFor({ state: 'detached' })
      await waitForText(rival, /outbid/i)
    })

    step('8. the guest changes phones, and has the same paddle', async () => {
      await phone.close()
      if (mail === undefined) phone = await signInByQrCode(maya.name)
      else {
        phone = await journey.visit('phone', saleAddress)
        await findLink(phone, 'Sign in').click()
        await findButton(phone, 'Sign in with e-mail').click()
        await phone.getByLabel('E-mail').fill('Maya@Example.org ')
        await findButton(phone, 'Send me a code').click()
        await phone.getByLabel('Code').fill(await readCode(maya.email))
        await journey.screenshot(phone, 'code')
        await findButton(phone, 'Confirm').click()
        await waitForText(phone, 'You are signed in.')
      }
      await openLot(phone, 'Spa day')
      await waitForText(phone, 'You are in the lead')
      expect(await readPaddle(phone)).toBe(paddle)
      await journey.screenshot(phone, 'second-phone')
    })

    step('more guests bid', async () => {
      await openLot(phone, 'Signed football')
      await bid(phone, 60)
      await openLot(rival, 'Gift basket 60')
      await bid(rival, 70)
      await openLot(rival, 'Gift basket 59')
      await bid(rival, 80)
      defaulter = await signInByQrCode('Guest 150')
      await openLot(defaulter, 'Gift basket 59')
      await defaulter.getByText('Exactly', { exact: true }).click()
      await bid(defaulter, defaulterDollars, { isFirst: true })
      if (hasMail) {
        cardPayer = await signInByQrCode('Guest 149')
        await openLot(cardPayer, 'Gift basket 58')
        await bid(cardPayer, cardDollars, { isFirst: true })
      }
    })

    step('a volunteer joins as a cashier', async () => {
      await openOfficeTab(organiser, 'Staff')
      await organiser.getByLabel('Name', { exact: true }).fill(volunteer)
      await organiser.getByLabel('Role').selectOption('Volunteer or clerk')
      await organiser.getByLabel(`Job in ${saleTitle}`).selectOption('cashier')
      await findButton(organiser, 'Invite').click()
      cashier = await journey.visit(
        'laptop',
        await organiser.getByRole('dialog').getByLabel('Link').inputValue(),
      )
      await findLink(cashier, new RegExp(volunteer)).waitFor()
      await organiser.keyboard.press('Escape')
      await waitForText(findRow(organiser, volunteer), /^Cashier$/)
      await journey.screenshot(organiser, 'staff')
    })

    step('9. guests pledge, and the projector shows the total and the lots without a bid', async () => {
      await openSale(organiser, 'Giving')
      await findButton(organiser, 'Add an appeal').click()
      await submitDialog(organiser, { Title: 'A new roof', Levels: '100: Ten tiles', Goal: '1000' }, 'Save')
      const entry = findPanel(organiser, 'Enter pledges')
      await entry.getByLabel('For', { exact: true }).selectOption({ label: 'A new roof' })
      await entry.getByLabel('Amount').fill(String(appealDollars))
      await entry.getByLabel('Paddle number').fill('1')
      await organiser.keyboard.press('Enter')
      await findRow(findPanel(organiser, 'All pledges'), '李 Wei').waitFor()
      await journey.screenshot(organiser, 'pledges')
      await findLink(organiser, 'Projector').click()
      const raised = mayaOwes + weiOwes + defaulterDollars + cardDollars
      await waitForText(findPanel(organiser, 'Total raised'), `$${raised - donationDollars}`)

      await openCatalogue(phone)
      await findButton(phone, 'Give').click()
      await findButton(phone, `$${donationDollars}`).click()
      await submitDialog(phone, {}, `Donate $${donationDollars}`)
      await waitForText(findPanel(phone, 'Your gifts and orders'), `$${donationDollars}`)
      await journey.screenshot(phone, 'donated')
      await findLink(phone, 'My bids').click()
      await waitForText(phone, 'Your bid: $60')
      await journey.screenshot(phone, 'my-bids')

      await waitForText(findPanel(organiser, 'Total raised'), `$${raised}`)
      const unbid = findPanel(organiser, 'Lots without a bid')
      await waitForText(unbid, `Lots without a bid ${lots.length + 1 - (hasMail ? 5 : 4)}`)
      await waitForText(unbid, /Gift basket/)
      expect(await readQrCodes(await organiser.screenshot())).toEqual([saleAddress])
      await journey.screenshot(organiser, 'projector')
      await organiser.goBack()
    })

    step('10. the lots close, and each winner gets one invoice', async () => {
      await openLot(phone, 'Spa day')
      await openSale(organiser, 'Run the sale')
      await pressInMore(organiser, 'Close now', 'Bidding')
      await findButton(organiser, 'Close the lots').click()
      await waitForText(organiser, 'Bidding has ended.')
      await waitForText(phone, /You won/)
      await journey.screenshot(phone, 'won')
      if (mail !== undefined) expect((await mail.next(maya.email, /won/i)).text).toContain('$45.00')
      await openSale(organiser, 'Results')
      const result = await findRow(findPanel(organiser, 'Results'), maya.name)
        .filter({ hasText: 'Spa day' })
        .textContent()
      for (const part of [paddle, maya.email, '$45.00']) expect(result).toContain(part)

      await openSale(organiser, 'Invoices')
      await findButton(organiser, 'Issue all invoices').click()
      await waitForText(
        organiser,
        `Invoices: ${hasMail ? 4 : 3}. Still to pay: ${usd(mayaOwes + weiOwes + defaulterDollars + cardDollars)}.`,
      )
      await journey.screenshot(organiser, 'invoices')
      if (mail !== undefined) expect((await mail.next(maya.email, /invoice/i)).text).toContain(usd(mayaOwes))

      await findLink(phone, 'View your invoice').click()
      await waitForBalance(phone, mayaOwes)
      await waitForText(findPanel(phone, 'How to pay'), howToPay)
      await expect.poll(() => findButton(phone, /^Pay by card/).count()).toBe(hasMail ? 1 : 0)
      await journey.screenshot(phone, 'invoice')
      const invoice = readPdfText(await savePdf(phone, /^Invoice \(PDF\)/))
      for (const text of ['Spa day', 'Signed football', 'Donation', `${mayaOwes}.00 USD`])
        expect(invoice).toContain(text)
    })

    if (hasMail)
      step('11. one winner pays by card from the phone, while the cashier shows the code', async () => {
        const payUrl = /http\S+\/pay\/\S+/.exec(
          (await mail?.next('guest149@example.org', /invoice/i))?.text ?? '',
        )?.[0]
        await openSale(cashier, 'Checkout')
        await callUp(cashier, 'Guest 149')
        await findButton(cashier, 'Show a code to pay by card').click()
        await expect.poll(() => findLink(cashier, 'Open the link').getAttribute('href')).toBe(payUrl)
        await journey.screenshot(cashier, 'checkout-code')

        await findLink(cardPayer, 'My bids').click()
        await findButton(cardPayer, /^Pay by card/).waitFor()
        await journey.screenshot(cardPayer, 'pay-by-card')
        await findButton(cardPayer, /^Pay by card/).click()
        await enterCard(cardPayer, testCards.declined)
        await waitForText(cardPayer, 'insufficient funds')
        await enterCard(cardPayer)
        await waitForText(cardPayer, 'Your card payment has been recorded.')
        await waitForBalance(cardPayer, 0)
        await journey.screenshot(cardPayer, 'paid-by-card')
        expect(stripe?.charges).toMatchObject([{ amount: cardDollars * 100, currency: 'usd' }])

        await waitForText(cashier.getByRole('dialog'), /^Paid$/)
        await findButton(cashier, 'Close').click()
        await waitForBalance(cashier, 0)
        await findButton(cashier, 'Mark collected').click()
        await waitForText(cashier, /^Collected /)
      })

    step('11. one winner pays cash, and a second desk cannot take the money again', async () => {
      await openSale(organiser, 'Checkout')
      await openSale(cashier, 'Checkout')
      await callUp(organiser, paddle)
      await callUp(cashier, 'okafor')
      await organiser.keyboard.press('Enter')
      await waitForText(organiser, 'Choose a method first.')
      await tender(organiser, 'Cash', 100)
      await journey.screenshot(organiser, 'checkout')
      await organiser.keyboard.press('Enter')
      await organiser.keyboard.press('Enter')
      await waitForText(
        organiser,
        `Payment recorded: ${usd(mayaOwes)} (Cash). Change: ${usd(100 - mayaOwes)}`,
      )
      await expect.poll(() => organiser.getByText(/^Collected /).count()).toBe(2)
      await journey.screenshot(organiser, 'checkout-paid')
      await savePdf(organiser, /^Receipt/)

      await tender(cashier, 'Card', mayaOwes)
      await cashier.keyboard.press('Enter')
      await waitForText(cashier, 'The amount owed has changed')
      await waitForBalance(cashier, 0)
      await journey.screenshot(cashier, 'checkout-second-desk')
      await waitForBalance(phone, 0)
      await journey.screenshot(phone, 'invoice-paid')
    })

    step('another pays in two parts, and the server is killed before it confirms the first', async () => {
      await cashier.keyboard.press('Escape')
      await callUp(cashier, '1')
      await waitForBalance(cashier, weiOwes)
      await cashier.route(
        '**/payments',
        async (route) => {
          const response = await route.fetch({
            url: route.request().url().replace(localNetworkHost, '127.0.0.1'),
          })
          await journey.killServer()
          await route.abort()
          expect(response.status()).toBe(201)
        },
        { times: 1 },
      )
      await tender(cashier, 'Cash', firstPartDollars)
      await cashier.keyboard.press('Enter')
      await waitForText(cashier, 'The server did not confirm this.')
      await journey.screenshot(cashier, 'checkout-unconfirmed')
      await journey.startServer()
      await cashier.keyboard.press('Enter')
      await waitForText(cashier, `Payment recorded: ${usd(firstPartDollars)} (Cash).`)
      await waitForBalance(cashier, weiOwes - firstPartDollars)

      await cashier.getByLabel('Mark the lots collected').uncheck()
      await cashier.getByRole('radio', { name: 'Cheque' }).check()
      await cashier.getByLabel('Reference').fill('Cheque 1042')
      await cashier.keyboard.press('Enter')
      await waitForText(cashier, `Payment recorded: ${usd(weiOwes - firstPartDollars)} (Cheque).`)
      await waitForBalance(cashier, 0)
      await journey.screenshot(cashier, 'checkout-two-parts')
    })

    step('12. a winner does not pay, and the underbidder buys the lot at a fair price', async () => {
      await openSale(organiser, 'Results')
      await findButton(organiser, 'Change lot 59').click()
      const dialog = organiser.getByRole('dialog')
      await dialog.getByLabel('What do you want to do?').selectOption('Offer it to the underbidder')
      await waitForText(dialog, usd(fairDollars))
      await journey.screenshot(organiser, 'second-chance')
      await submitDialog(organiser, {}, 'Send offer')

      await findLink(rival, /李 Wei/).click()
      await waitForText(rival, `$${fairDollars} in total`)
      await journey.screenshot(rival, 'offer')
      await findButton(rival, 'Accept Gift basket 59').click()
      await findButton(rival.getByRole('dialog'), 'Accept').click()
      await waitForText(rival, 'Purchase confirmed.')
      await openLot(rival, 'Gift basket 59')
      await waitForText(rival, 'You bought this lot')
      await openLot(defaulter, 'Gift basket 59')
      await waitForText(defaulter, 'This lot is no longer yours.')
      await expect.poll(() => defaulter.getByText('You won').count()).toBe(0)
      await journey.screenshot(defaulter, 'purchase-cancelled')

      await callUp(cashier, 'wei')
      await waitForBalance(cashier, fairDollars)
      await cashier.getByLabel('Mark the lots collected').uncheck()
      await cashier.getByRole('radio', { name: 'Card' }).check()
      await cashier.keyboard.press('Enter')
      await waitForBalance(cashier, 0)
    })

    step('13. the lots are collected, the tills match, and the workbook has the totals', async () => {
      await savePdf(cashier, /^Pick-up list/)
      await findButton(cashier, 'Mark collected').click()
      await findButton(cashier, 'Mark collected').waitFor({ state: 'detached' })
      await expect.poll(() => cashier.getByText(/^Collected /).count()).toBe(2)
      await cashier.keyboard.press('Escape')
      await waitForText(cashier, 'Nobody owes anything.')
      await findRow(findPanel(cashier, 'Till'), volunteer).waitFor()
      const till = await findPanel(cashier, 'Till').locator('tbody tr').all()
      const rows = await Promise.all(till.map((row) => row.getByRole('cell').allTextContents()))
      const takings = (cash: number, cheque: number, card: number): string[] =>
        [cash, cheque, card, cash + cheque + card].map((dollars) => (dollars === 0 ? '' : usd(dollars)))
      expect(rows).toHaveLength(hasMail ? 4 : 3)
      expect(rows).toContainEqual([expect.any(String), ...takings(mayaOwes, 0, 0)])
      expect(rows).toContainEqual([
        volunteer,
        ...takings(firstPartDollars, weiOwes - firstPartDollars, fairDollars),
      ])
      expect(rows).toContainEqual([
        'All cashiers',
        ...takings(mayaOwes + firstPartDollars, weiOwes - firstPartDollars, fairDollars + cardDollars),
      ])
      await journey.screenshot(cashier, 'till')

      await openSale(organiser, 'Totals')
      await waitForText(findPanel(organiser, 'Totals'), usd(mayaOwes + weiOwes + fairDollars + cardDollars))
      await journey.screenshot(organiser, 'totals')
      const workbook = unzipSync(
        readFileSync(await journey.download(organiser, findButton(organiser, /^Winners/))),
      )
      const cells = Object.values(workbook)
        .map((part) => strFromU8(part))
        .join('')
      for (const text of [maya.name, '李 Wei', donor.name]) expect(cells).toContain(text)
      expect(cells).toMatch(new RegExp(`>${mayaOwes + weiOwes + fairDollars + cardDollars}(\\.00)?<`))
    })

    step('14. download a backup, which has every payment', async () => {
      await openOfficeTab(organiser, 'Administration')
      const backup = await journey.download(organiser, findButton(organiser, 'Download backup'))
      await journey.screenshot(organiser, 'backup')
      await journey.killServer()

      const dataDir = join(journey.folder, 'restored')
      const restore = ['restore', backup, '--live', '--data', dataDir]
      await runProgram(process.execPath, [command, ...restore], journey.folder)
      const restored = await startHouse({ dataDir })
      try {
        const http = houseHttp(restored.url, restored.operatorToken())
        const { invoices } = await listInvoices(http, String((await http.sales()).sales[0]?.id))
        const paidCents = invoices.reduce((sum, { paid }) => sum + paid, 0)
        expect(paidCents).toBe(100 * (mayaOwes + weiOwes + fairDollars + cardDollars))
        expect(JSON.stringify(invoices)).toContain('Cheque 1042')
      } finally {
        await restored.stop()
      }
    })
  },
)
