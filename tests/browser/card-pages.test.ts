/** What buyers and staff see when a card payment does not simply succeed. The journeys cover the main paths. */

import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import { listAllInvoices, recordPayment } from '../../clients/core/billing/invoices.ts'
import type { SaleId } from '../../protocol/ids.ts'
import type { InvoiceBody } from '../../protocol/office/billing/invoices.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import {
  enterCard,
  findButton,
  findLink,
  findRow,
  pressInMore,
  submitDialog,
  toStripeSettings,
  waitForText,
} from '../support/journey.ts'
import { type MailServer, startMailServer } from '../support/mail-server.ts'
import { type House, martillo, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { testCards } from '../support/stripe/account.ts'
import { FakeStripe } from '../support/stripe/fake-stripe.ts'
import { findingsOn, screens, tokenFor } from './views.ts'

const cardsByName = {
  Ada: testCards.works,
  Ben: testCards.declined,
  Cleo: testCards.needs3ds,
  Dan: testCards.slow,
}
type Name = keyof typeof cardsByName

describe.runIf(hasChromium())('card pages', () => {
  const dataDir = temporaryFolder()
  const errors: Error[] = []
  const tokens = {} as Record<Name, string>
  const invoices = {} as Record<Name, InvoiceBody>
  let house: House
  let browser: Browser
  let stripe: FakeStripe
  let mail: MailServer
  let http: ReturnType<typeof houseHttp>
  let saleId: SaleId
  let office: Page

  beforeAll(async () => {
    ;[stripe, mail] = await Promise.all([FakeStripe.start(), startMailServer()])
    const env = { ...mail.env, ...toStripeSettings(stripe) }
    ;[house, browser] = await Promise.all([startHouse({ dataDir, env }), openChromium()])
    stripe.webhookUrl = `${house.url}/stripe/webhook`
    http = houseHttp(house.url, house.operatorToken())
    saleId = (await apiOf(http).createSale({ body: { title: '<b>Clocks</b>', requiresCard: true } })).id
    for (const [name, card] of Object.entries(cardsByName) as [Name, string][]) {
      const person = { name, email: `${name.toLowerCase()}@example.org` }
      const { id } = await http.send<{ id: string }>('POST', '/buyers', person)
      tokens[name] = await tokenFor(house, id, 'bidder')
      const own = houseHttp(house.url, tokens[name])
      await own.enterSale(saleId)
      stripe.submitPage((await apiOf(own).openCardSetup({ id: saleId })).url, card)
      await apiOf(own).checkSavedCard({ id: saleId })
      const auctionId = (
        await apiOf(http).createLot({
          id: saleId,
          body: {
            lot: String(Object.keys(tokens).length),
            title: 'Clock',
            openingBid: 10_000,
            durationMs: 600_000,
          },
        })
      ).id
      await own.placeBid({ auctionId, amount: 10_000 })
      await http.manage(auctionId, 'close')
    }
    for (const invoice of (await apiOf(http).issueInvoices({ id: saleId, body: { send: false } })).invoices)
      invoices[invoice.name as Name] = invoice
    office = await open(house.operatorToken(), `manage/${saleId}/invoices`, 'desktop')
  })
  afterEach(() => expect(errors.splice(0)).toEqual([]))
  afterAll(async () => {
    await Promise.all([browser?.close(), house?.stop(), mail?.close()])
    stripe?.close()
    removeFolder(dataDir)
  })

  async function open(
    token: string,
    address: string,
    screen: keyof typeof screens,
    locale = 'en-US',
  ): Promise<Page> {
    const page = await browser.newPage({ locale, viewport: screens[screen], reducedMotion: 'reduce' })
    page.setDefaultTimeout(Number(process.env['TEST_JOURNEY_TIMEOUT_MS'] ?? 60_000))
    page.on('pageerror', (error) => errors.push(error))
    for (const hash of [`sign-in/${token}`, address]) {
      await page.goto(`${house.url}/#/${hash}`)
      await page.locator('.account-link').waitFor({ state: 'attached' })
    }
    return page
  }

  async function inspect(page: Page, name: string): Promise<void> {
    await keepScreenshot(page, `cards/${name}`, { fullPage: true })
    expect(await findingsOn(page)).toEqual([])
    expect(await page.evaluate('document.documentElement.scrollWidth <= innerWidth')).toBe(true)
  }

  const openInvoice = (name: Name) => office.goto(`${house.url}/#/manage/${invoices[name].id}/invoice`)
  const openProblems = () => office.goto(`${house.url}/#/office/payments`)

  async function resolve(problem: string, action: string): Promise<void> {
    await findButton(office, `Resolve ${problem}`).click()
    await office.getByLabel('What do you want to do?').selectOption(action)
    await inspect(office, 'resolve')
    await submitDialog(office, {}, 'Resolve')
    await findButton(office, `Resolve ${problem}`).waitFor({ state: 'detached' })
  }

  test('charging all cards reports each outcome, and leads to the reasons', async () => {
    await findButton(office, 'Charge all saved cards').click()
    await submitDialog(office, {}, 'Charge')
    await waitForText(office, 'Charged: 1. Waiting for the bank: 1. Failed: 2. Skipped: 0.')
    await inspect(office, 'charged')
    await findLink(office, 'Payment problems: 3').click()
    await waitForText(findRow(office, 'Ben'), 'insufficient funds')
    await inspect(office, 'problems')
  })

  test('a buyer whose bank wants a confirmation gets a link and a deadline by e-mail', async () => {
    const { text } = await mail.next('cleo@example.org', /Please pay invoice/)
    expect(text).toMatch(/Your bank wants you to confirm this payment.*Please pay by/s)
    const page = await browser.newPage({ viewport: screens.phone })
    await page.goto(/http\S+\/pay\/\S+/.exec(text)?.[0] ?? '')
    await findButton(page, /^Pay/).click()
    await enterCard(page, testCards.needs3ds)
    await expect
      .poll(async () => (await apiOf(http).getInvoice({ id: invoices.Cleo.id })).status, { timeout: 60_000 })
      .toBe('paid')
  })

  test('a slow payment is not called paid, and cannot be paid again, until the bank decides', async () => {
    const page = await open(tokens.Dan, `invoice/${invoices.Dan.id}`, 'phone')
    await waitForText(page, 'Your card payment is waiting for the bank.')
    await expect.poll(() => findButton(page, /^Pay by card/).count()).toBe(0)
    await inspect(page, 'pending')
    stripe.finish(stripe.all('payment_intent').find(({ status }) => status === 'processing')?.['id'])
    await waitForText(page, /^Paid \(test\)$/)
  })

  test('CARD10 test payments are marked in the office and on the command line, and are not counted as received', async () => {
    await openInvoice('Ada')
    await waitForText(office, 'Payment · Card (test)')
    await inspect(office, 'test-invoice')
    await office.goto(`${house.url}/#/manage/${saleId}/settlement`)
    await waitForText(office, 'Test payments: $300.00.')
    await inspect(office, 'test-totals')
    const env = { MARTILLO_URL: house.url, MARTILLO_TOKEN: house.operatorToken() }
    const [totals, list] = await Promise.all([
      martillo(['sale', 'totals', saleId], env),
      martillo(['invoice', 'list', saleId], env),
    ])
    expect(totals.stdout).toMatch(/^paid\D+0\.00.*^test payments\D+300\.00/ms)
    expect(list.stdout.match(/paid \(test\)/g)).toHaveLength(3)
  })

  test('a declined buyer pays in Spanish while a cashier takes cash, and staff return the overpayment', async () => {
    const page = await open(tokens.Ben, 'account', 'phone', 'es-ES')
    await waitForText(page, /Tu tarjeta fue rechazada.*Paga antes del/)
    await expect.poll(() => page.locator('body').textContent()).not.toContain('insufficient')
    await inspect(page, 'declined-es')
    await findButton(page, /^Pagar con tarjeta/).click()
    await page.getByLabel('Card number').waitFor()
    // Stripe does not let the server close the page in time.
    stripe.before = ({ path }) => (path.endsWith('/expire') ? 500 : undefined)
    await recordPayment(http, invoices.Ben.id, { amount: 3_000, method: 'cash' })
    await enterCard(page)
    stripe.before = () => undefined
    await waitForText(page, 'Tu pago con tarjeta ha quedado registrado.')
    await inspect(page, 'returned-es')
    await openProblems()
    await resolve('Overpayment: Ben', 'Refund it through Stripe')
    await expect
      .poll(() => stripe.all('refund').map(({ amount }) => amount), { timeout: 60_000 })
      .toEqual([3_000])
  })

  test('a part is refunded to the card; its failure and a dispute are shown', async () => {
    await openInvoice('Ada')
    await findButton(office, 'Refund to card').click()
    await inspect(office, 'refund')
    await submitDialog(office, { Amount: '25' }, 'Refund through Stripe')
    await waitForText(office.locator('.invoice-balance'), '$25.00')
    await findButton(office, 'Show a code to pay by card').click()
    await office.getByRole('img', { name: /^Code to pay/ }).waitFor()
    await inspect(office, 'code')
    const refund = stripe.all('refund').find(({ amount }) => amount === 2_500) ?? {}
    stripe.failRefund(refund['id'])
    const dispute = stripe.dispute(refund['payment_intent'])
    await waitForText(office.getByRole('dialog'), 'Disputed payment: $100.00')
    await findButton(office, 'Close').click()
    await waitForText(office, 'Refund failed · Card')
    await inspect(office, 'disputed')
    await openProblems()
    await resolve('Disputed payment: Ada', 'Dismiss: take it off this list')
    // The bank may yet return the whole payment, so the failed refund waits for its decision.
    await waitForText(office, 'There are no payment problems.')
    stripe.closeDispute(dispute['id'], 'won')
    await resolve('Refund failed: Ada', 'Record that it was returned in another way')
    await waitForText(office, 'There are no payment problems.')
  })

  /** Sells one lot to a buyer in a new sale, and opens its invoice. */
  async function sell(name: Name, amount: number, terms: object = {}, consignor?: string) {
    const { id } = await apiOf(http).createSale({ body: { title: 'Vases', ...terms } })
    const own = houseHttp(house.url, tokens[name])
    await own.enterSale(id)
    const lot = { lot: '1', title: 'Vase', openingBid: amount, durationMs: 600_000 }
    await apiOf(http).createLot({ id, body: { ...lot, ...(consignor && { private: { consignor } }) } })
    await own.placeBid({ auctionId: lotIdOf(id, '1'), amount })
    await http.manage(lotIdOf(id, '1'), 'close')
    const invoiceId = (await apiOf(http).issueInvoices({ id, body: { send: false } })).invoices[0]?.id ?? ''
    await office.goto(`${house.url}/#/manage/${invoiceId}/invoice`)
    return { id, invoiceId }
  }

  test('INVOICE18 an allowance after a corrected premium goes back to the card', async () => {
    const premium = (basisPoints: number) => ({ charges: { premium: [{ from: 0, basisPoints }] } })
    const { id, invoiceId } = await sell('Ada', 20_000, premium(2_000))
    stripe.submitPage(
      (await http.send<{ url: string }>('POST', `/invoices/${invoiceId}/card-checkout`, {})).url,
    )
    await http.send('POST', `/invoices/${invoiceId}/card-check`, {})
    await http.send('PATCH', `/sales/${id}`, { ...premium(1_800), reason: 'Wrong rate' })
    await expect.poll(async () => (await listAllInvoices(http, id)).length).toBe(2)
    await office.goto(`${house.url}/#/manage/${(await listAllInvoices(http, id))[1]?.id}/invoice`)
    await pressInMore(office, 'Credit an amount')
    await submitDialog(office, { Amount: '30', Reason: 'Chipped' }, 'Issue credit note')
    await findButton(office, 'Refund to card').click()
    await inspect(office, 'moved-refund')
    await submitDialog(office, { Amount: '34' }, 'Refund through Stripe')
    expect(stripe.all('refund').at(-1)).toMatchObject({ amount: 3_400 })
    expect(await listAllInvoices(http, id)).toMatchObject([{ balance: 0 }, { balance: 0 }])
  })

  test('CARD14 cash for a disputed payment is held, and settles the invoice when the dispute is lost', async () => {
    const { invoiceId } = await sell('Ada', 66_000)
    stripe.submitPage(
      (await http.send<{ url: string }>('POST', `/invoices/${invoiceId}/card-checkout`, {})).url,
    )
    await http.send('POST', `/invoices/${invoiceId}/card-check`, {})
    const dispute = stripe.dispute(stripe.all('payment_intent').at(-1)?.['id'])
    await findButton(office, /^Record a payment for the disputed amount/).click()
    await office.getByLabel('Cash').check()
    await submitDialog(office, {}, 'Record payment')
    await waitForText(office, '$660.00 is held')

    stripe.closeDispute(dispute['id'], 'lost')
    await waitForText(office.locator('.invoice-status'), /^Paid/)
  })

  test('INVOICE23 a sale is called off, and all its deposits are paid back', async () => {
    const { id } = await apiOf(http).createSale({
      body: { title: 'Boats', deposit: { least: 50_000, multiple: 10 } },
    })
    await apiOf(http).createLot({
      id,
      body: { lot: '1', title: 'Boat', openingBid: 11_000, durationMs: 600_000 },
    })
    for (const name of ['Ada', 'Ben'] as const) {
      const { bidderId } = invoices[name]
      await houseHttp(house.url, tokens[name]).enterSale(id)
      await apiOf(http).recordDeposit({
        id,
        body: { bidderId, kind: 'received', amount: 50_000, reference: name },
      })
    }
    await office.goto(`${house.url}/#/manage/${id}`)
    await office.getByText('Change the date, copy, rehearse and more').click()
    await findButton(office, 'Call off this sale').click()
    await submitDialog(office, {}, 'Withdraw the lots')

    await findLink(office, 'List the deposits').click()
    const refundAll = findButton(office, 'Record all as paid back: $1,000.00')
    await refundAll.click()
    await submitDialog(office, {}, 'Record refund')
    await office.getByText('Deposits to pay back').waitFor({ state: 'detached' })
    expect(await apiOf(http).listDebtors()).not.toHaveProperty('deposits')
  })

  test('INVOICE20 the debt of a bounced cheque is written off, and the lot is not called paid', async () => {
    const { id, invoiceId } = await sell('Cleo', 9_000)
    const { payment } = await recordPayment(http, invoiceId, { amount: 9_000, method: 'cheque' })
    await http.send('POST', `/invoices/${invoiceId}/payments/${payment.id}/undo`, {
      reason: 'No funds',
      bounced: true,
    })
    await office.reload()
    await pressInMore(office, 'Write off')
    await submitDialog(office, { Reason: 'Never heard of again' }, 'Write off the debt')
    await office.getByText('Take back the write-off').waitFor({ state: 'attached' })
    await inspect(office, 'written-off')
    await office.goto(`${house.url}/#/manage/${id}/results`)
    await waitForText(findRow(office, 'Cleo'), /written off/i)
    const phone = await open(house.operatorToken(), `manage/${invoiceId}/invoice`, 'phone', 'es-ES')
    await findButton(phone, 'Más acciones').click()
    await findButton(phone, 'Reclamar la deuda de nuevo').click()
    await inspect(phone, 'written-off-es')
    await submitDialog(phone, {}, 'Reclamar la deuda de nuevo')
    await waitForText(phone.locator('.invoice-balance'), '90,00')
  })

  test('INVOICE21 a broken lot is refunded while its consignor stays owed, and a payout that is too large becomes a debt', async () => {
    await http.send('POST', '/consignors', { name: 'Eve', commission: { bands: [] } })
    const { id, invoiceId } = await sell('Ada', 8_000, {}, 'Eve')
    await recordPayment(http, invoiceId, { amount: 8_000, method: 'cash' })
    await office.reload()
    await findButton(office, /^Lost or broken/).click()
    await submitDialog(office, { Reason: 'Dropped in the store' }, 'Issue credit note')
    await findButton(office, 'Record a refund').click()
    await office.getByRole('radio', { name: 'Cash' }).check()
    await submitDialog(office, {}, 'Record refund')
    await waitForText(office.locator('.invoice-balance'), '$0.00')
    await inspect(office, 'lost')
    await office.goto(`${house.url}/#/manage/${id}/settlement`)
    await findButton(office, 'Statement Eve').click()
    await waitForText(office.getByRole('dialog'), 'Lost or broken')
    await office.getByLabel('Amount paid').fill('200')
    await findButton(office, 'Record payout').click()
    await waitForText(office, 'This is $120.00 too much.')
    await findButton(office, 'Record it anyway').click()
    await findButton(office, 'Record repayment').waitFor()
    await inspect(office, 'overpaid-consignor')
    await findButton(office, 'Write off').click()
    await office.getByLabel('Reason').fill('Moved abroad')
    await findButton(office, 'Write off the debt').click()
    await findButton(office, 'Take back the write-off').waitFor()
    expect(await http.get(`/sales/${id}/statements`)).toMatchObject({
      statements: [{ due: 8_000, writtenOff: 12_000, balance: 0 }],
    })
  })

  test('INVOICE22 a guest reads a written-off debt, a lost lot and a spare deposit, and checkout refunds that', async () => {
    const debt = await sell('Dan', 30_000, { title: 'Debt' })
    await recordPayment(http, debt.invoiceId, { amount: 15_000, method: 'cash' })
    await http.send('POST', `/invoices/${debt.invoiceId}/write-off`, { reason: 'Gone away' })
    const loss = await sell('Dan', 50_000, { title: 'Loss' })
    await recordPayment(http, loss.invoiceId, { amount: 50_000, method: 'cash' })
    const { bidderId, lines } = await apiOf(http).getInvoice({ id: loss.invoiceId })
    const lost = { lineId: lines[0]?.id, lost: true, reason: 'Dropped' }
    await http.send('POST', `/invoices/${loss.invoiceId}/credit-notes`, lost)
    const { id } = await apiOf(http).createSale({
      body: { title: 'Cars', deposit: { least: 20_000, multiple: 10 } },
    })
    await houseHttp(house.url, tokens.Dan).enterSale(id)
    await apiOf(http).recordDeposit({
      id,
      body: { bidderId, kind: 'received', amount: 20_000, reference: 'in' },
    })
    await apiOf(http).createLot({
      id,
      body: { lot: '1', title: 'Car', openingBid: 11_000, durationMs: 600_000 },
    })
    await http.manage(lotIdOf(id, '1'), 'close')

    const page = await open(tokens.Dan, `invoice/${debt.invoiceId}`, 'phone')
    await waitForText(page.locator('.invoice-balance'), '$150.00')
    expect(await page.locator('main').textContent()).not.toMatch(/Written off|Gone away/i)
    await page.goto(`${house.url}/#/bids`)
    const findBill = (title: string) => page.getByRole('region', { name: `Your bill: ${title}` })
    await waitForText(findBill('Debt'), /Payments\s*−\$150\s*Still to pay\s*\$150/)
    await waitForText(findBill('Loss'), /Credit notes\s*−\$500\s*Payments\s*−\$500\s*Refund due/)
    await waitForText(findBill('Cars'), '$200 of the deposit was not needed')
    await waitForText(page.locator(`[data-row="${lines[0]?.auctionId}"]`), 'Purchase cancelled')
    await inspect(page, 'own-bills')

    await office.goto(`${house.url}/#/office/person/${bidderId}`)
    await waitForText(office, '$200.00 of the deposit was not needed')
    await inspect(office, 'person-deposit')

    await office.goto(`${house.url}/#/manage/${id}/checkout`)
    await office.getByLabel('Paddle number or name').fill('Dan')
    await office.keyboard.press('Enter')
    await findButton(office, 'Record the deposit’s refund').waitFor()
    await inspect(office, 'spare-deposit')
    await findButton(office, 'Record the deposit’s refund').click()
    await submitDialog(office, {}, 'Record refund')
    await findButton(office, 'Record the deposit’s refund').waitFor({ state: 'detached' })
    expect(await http.get(`/sales/${id}/deposits`)).toMatchObject({
      deposits: [{ kind: 'received' }, { kind: 'refunded', amount: 20_000 }],
    })
  })

  test('INVOICE22 a guest’s list of invoices says what a credit note has left to pay', async () => {
    const { invoiceId } = await sell('Ben', 15_000)
    await http.send('POST', `/invoices/${invoiceId}/credit-notes`, { amount: 10_000, reason: 'Chipped' })

    const page = await open(tokens.Ben, 'bids', 'phone')
    await waitForText(page.getByRole('region', { name: 'Your invoices' }), 'Still to pay: $50')
    await recordPayment(http, invoiceId, { amount: 5_000, method: 'cash' })
  })

  test('INVOICE20 a bill asks for a written-off debt, and lists a credit as a separate refund', async () => {
    const { id, invoiceId } = await sell('Ada', 30_000, { title: 'Jugs' })
    await recordPayment(http, invoiceId, { amount: 30_000, method: 'cash' })
    await apiOf(http).createLot({
      id,
      body: { lot: '2', title: 'Jug', openingBid: 10_000, durationMs: 600_000 },
    })
    await houseHttp(house.url, tokens.Ada).placeBid({ auctionId: lotIdOf(id, '2'), amount: 10_000 })
    await http.manage(lotIdOf(id, '2'), 'close')
    const debt = (await apiOf(http).issueInvoices({ id, body: { send: false } })).invoices.at(-1)
    await http.send('POST', `/invoices/${debt?.id}/write-off`, { reason: 'Gone away' })
    await http.send('POST', `/invoices/${invoiceId}/credit-notes`, { amount: 3_000, reason: 'Chipped' })

    const page = await open(tokens.Ada, 'bids', 'phone')
    const bill = page.getByRole('region', { name: 'Your bill: Jugs' })
    await waitForText(bill, /To be refunded separately\s*\$30\s*Still to pay\s*\$100/)
    await bill.getByRole('button', { name: 'Pay $100' }).waitFor()
    await inspect(page, 'separate-refund')

    await http.send('POST', `/invoices/${debt?.id}/write-off`, { writtenOff: false, reason: 'Back again' })
    await waitForText(bill, /Payments\s*−\$300\s*Still to pay\s*\$70/)
    await recordPayment(http, debt?.id ?? '', { amount: 7_000, method: 'cash' })
  })

  async function payByCard(invoiceId: string): Promise<string> {
    const { url } = await http.send<{ url: string }>('POST', `/invoices/${invoiceId}/card-checkout`, {})
    stripe.submitPage(url)
    await http.send('POST', `/invoices/${invoiceId}/card-check`, {})
    return stripe.all('payment_intent').at(-1)?.['id']
  }

  test('INVOICE22 the office suggests a refund of only what another lot does not need', async () => {
    const { id, invoiceId } = await sell('Cleo', 30_000)
    const card = await payByCard(invoiceId)
    await apiOf(http).createLot({
      id,
      body: { lot: '2', title: 'Rug', openingBid: 20_000, durationMs: 600_000 },
    })
    await houseHttp(house.url, tokens.Cleo).placeBid({ auctionId: lotIdOf(id, '2'), amount: 20_000 })
    await http.manage(lotIdOf(id, '2'), 'close')
    const { lines } = await apiOf(http).getInvoice({ id: invoiceId })
    await http.send('POST', `/purchases/${lines[0]?.purchaseId}/void`, { reason: 'Wrong lot' })
    await office.reload()
    await waitForText(office.locator('.invoice-balance'), '$100.00')
    await inspect(office, 'carried')
    await openProblems()
    await resolve('Overpayment: Cleo', 'refund')
    await expect.poll(() => stripe.refunded(card), { timeout: 60_000 }).toBe(10_000)
  })

  test('CARD13 a refund from Stripe’s dashboard waits, until staff let the buyer keep it', async () => {
    const { invoiceId } = await sell('Cleo', 40_000)
    stripe.refund({ payment_intent: await payByCard(invoiceId), amount: 5_000 })
    await waitForText(office, '$50.00 is under review')
    await inspect(office, 'under-review')
    await findLink(office, 'Decide in Payment problems').click()
    await resolve('Refunded in Stripe’s dashboard: Cleo', 'credit')
    expect(await apiOf(http).getInvoice({ id: invoiceId })).toMatchObject({ credited: 5_000, balance: 0 })
  })

  test('ROOM12 an invoice shows a payment that arrives before its page is subscribed', async () => {
    const { invoiceId } = await sell('Ben', 7_000)
    const page = await open(house.operatorToken(), 'office/payments', 'desktop')
    const held: (() => void)[] = []
    let isConnected = false
    await page.routeWebSocket(/\/ws$/, (socket) => {
      const server = socket.connectToServer()
      socket.onMessage((frame) => {
        isConnected ||= frame.includes('"read"')
        if (frame.includes(`/invoices/${encodeURIComponent(invoiceId)}`)) held.push(() => server.send(frame))
        else server.send(frame)
      })
    })
    await page.reload()
    await expect.poll(() => isConnected).toBe(true)

    await page.goto(`${house.url}/#/manage/${invoiceId}/invoice`)
    const balance = page.locator('.invoice-balance')
    await expect.poll(() => held.length).toBeGreaterThan(0)
    await recordPayment(http, invoiceId, { amount: 7_000, method: 'cash' })

    await expect
      .poll(() => {
        for (const send of held.splice(0)) send()
        return balance.allTextContents().then(String)
      })
      .toContain('$0.00')
    await page.close()
  })

  test('LETTER2 a customer in credit is offered a set-off instead of a reminder', async () => {
    const { invoiceId } = await sell('Dan', 1_000)
    await recordPayment(http, invoiceId, { amount: 50_000, method: 'transfer', keepCredit: true })
    const { id } = await sell('Dan', 2_000)
    await office.goto(`${house.url}/#/manage/${id}/letters`)
    await waitForText(office, 'their credit covers what they owe')
    await expect.poll(() => office.locator('.letter-preview').count()).toBe(3)
    await inspect(office, 'in-credit')
    await findLink(office.locator('.office-warning'), 'Dan').click()
    await findButton(office, /^Set off/).click()
    await findButton(office.getByRole('dialog'), /^Set off/).click()
    await expect.poll(async () => (await listAllInvoices(http, id))[0]?.status).toBe('paid')
  })
})
