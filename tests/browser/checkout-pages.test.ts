/** The checkout screen and the invoice pages in Chromium. The gala journey covers the main path and a server crash. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import { listAllInvoices, recordPayment } from '../../clients/core/billing/invoices.ts'
import type { SaleId } from '../../protocol/ids.ts'
import type { PurchaseRecordsBody } from '../../protocol/office/billing/purchases.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { type Browser, hasChromium, openChromium, type Page } from '../support/browser.ts'
import {
  findButton,
  findLink,
  findPanel,
  pressInMore,
  submitDialog,
  waitForText,
} from '../support/journey.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { keepScreenshot } from '../support/screenshots.ts'
import { keepSignedInPages } from '../support/signed-in-pages.ts'
import { findingsOn, screens, tokenFor } from './views.ts'

describe.runIf(hasChromium())('checkout and invoices', () => {
  const dataDir = temporaryFolder()
  let house: House
  let browser: Browser
  let http: ReturnType<typeof houseHttp>

  const openPage = keepSignedInPages(() => ({ browser, url: house.url }))

  beforeAll(async () => {
    ;[house, browser] = await Promise.all([startHouse({ dataDir }), openChromium()])
    http = houseHttp(house.url, house.operatorToken())
  })
  afterAll(async () => {
    await Promise.all([browser?.close(), house?.stop()])
    removeFolder(dataDir)
  })

  async function open(
    token: string,
    address: string,
    screen: keyof typeof screens,
    locale = 'en-US',
  ): Promise<Page> {
    return await openPage(token, address, { locale, viewport: screens[screen], reducedMotion: 'reduce' })
  }

  async function inspect(page: Page, name: string): Promise<void> {
    await keepScreenshot(page, `checkout/${name}`, { fullPage: true })
    expect(await findingsOn(page)).toEqual([])
    expect(await page.evaluate('document.documentElement.scrollWidth <= innerWidth')).toBe(true)
  }

  const waitForBalance = (page: Page, text: string | RegExp): Promise<void> =>
    waitForText(page.locator('.invoice-balance'), text)

  /** Sells a lot to a new buyer, or to `buyer`, at its opening bid. */
  async function sell(
    saleId: SaleId,
    lot: string,
    openingBid: number,
    name: string,
    buyer?: { id: string; token: string },
  ) {
    const { id, token } = buyer ?? (await houseHttp(house.url).registerBuyer({ name }))
    const own = houseHttp(house.url, token)
    await own.enterSale(saleId)
    await apiOf(http).createLot({
      id: saleId,
      body: { lot, title: `<b>Clock</b> ${lot}`, openingBid, durationMs: 600_000 },
    })
    await own.placeBid({ auctionId: lotIdOf(saleId, lot), amount: openingBid })
    await http.manage(lotIdOf(saleId, lot), 'close')
    return { id, token: token as string }
  }

  test('a cashier chooses between namesakes, adds lines, exempts from tax, and takes one cheque for two invoices', async () => {
    const charges = {
      premium: [{ from: 0, basisPoints: 2_000 }],
      taxBasisPoints: 887.5,
      taxOn: 'both' as const,
    }
    const { id } = await apiOf(http).createSale({ body: { title: 'Clocks', charges } })
    await sell(id, '1', 1_000, 'Ann Lee')
    const buyer = await sell(id, '2', 10_000, 'Bo Lee')
    const page = await open(house.operatorToken(), `manage/${id}/checkout`, 'desktop')
    await page.getByLabel('Paddle number or name').and(page.locator(':focus')).waitFor()
    await page.keyboard.type('nobody\n')
    await waitForText(page, 'Nobody in this sale matches.')
    await page.keyboard.type('lee\n')
    await findPanel(page, 'Choose the buyer').locator('button:focus').waitFor()
    await inspect(page, 'namesakes')
    await page.keyboard.press('ArrowDown')
    await page.keyboard.press('Enter')
    await waitForBalance(page, '$130.65')
    await waitForText(page, '$100.00 + $20.00 premium + $10.65 tax (8.875%)')
    await findButton(page, 'Exempt from tax').click()
    await submitDialog(page, {}, 'Exempt from tax')
    await waitForBalance(page, '$120.00')
    for (const [kind, amount, balance] of [
      ['Shipping', '15', '$135.00'],
      ['Discount', '5', '$130.00'],
    ] as const) {
      await findButton(page, 'Add a line').click()
      await page.getByLabel('Type').selectOption(kind)
      await submitDialog(page, { Amount: amount }, 'Add line')
      await waitForBalance(page, balance)
    }
    await inspect(page, 'extra-lines')
    // The desk reads the bill again after each of its own changes. A late read would include the next lot.
    const changeBill = (button: string) =>
      Promise.all([page.waitForResponse(/\/checkout\?/), findButton(page, button).click()])
    await findButton(page, 'Remove Shipping').click()
    await waitForText(page.getByRole('dialog'), 'Remove “Shipping”?')
    await changeBill('Remove')
    await waitForBalance(page, '$115.00')
    await changeBill('Issue invoice')
    await waitForText(page, 'Not paid')

    // The buyer wins another lot while standing at the desk, so the amount on the screen is too low.
    await sell(id, '3', 5_000, '', buyer)
    await page.getByRole('radio', { name: 'Cheque' }).check()
    await page.getByLabel('Reference').fill('77')
    await page.getByLabel('Amount received').fill('500')
    await waitForText(page, 'This bill has changed since you opened it.')
    await inspect(page, 'changed-bill')
    await findButton(page, 'Record payment').click()
    await waitForText(page, 'Enter at most $115.00.')
    await page.getByLabel('Amount received').fill('115')
    await findButton(page, 'Record payment').click()
    await waitForText(page, 'The amount owed has changed')
    await waitForBalance(page, '$175.00')
    await expect.poll(() => page.getByRole('radio', { checked: true }).count()).toBe(0)
    await page.getByRole('radio', { name: 'Cheque' }).check()
    await findButton(page, 'Record payment').dblclick()
    await waitForText(page, 'Payment recorded: $175.00 (Cheque).')
    await inspect(page, 'two-invoices')
    expect(await listAllInvoices(http, id, { bidderId: buyer.id })).toMatchObject([
      { status: 'paid', payments: [{ amount: 11_500, reference: '77' }] },
      { status: 'paid', payments: [{ amount: 6_000 }] },
    ])

    // The cashier saves a receipt and types the next paddle number without returning to the search field.
    await page.getByRole('button', { name: 'Receipt (PDF)' }).first().click()
    await page.keyboard.type('1\n')
    await page.getByRole('heading', { name: /Paddle 1 .*Ann Lee/ }).waitFor()
  })

  test('a refund after a correction leaves the money that the buyer’s lots need', async () => {
    const { id } = await apiOf(http).createSale({
      body: {
        title: 'Clocks',
        charges: { taxBasisPoints: 1_000, taxOn: 'both' },
      },
    })
    const buyer = await sell(id, '1', 10_000, 'Ann Lee')
    const invoiceId = (await apiOf(http).issueInvoices({ id })).invoices[0]?.id ?? ''
    await recordPayment(http, invoiceId, { amount: 11_000, method: 'cash' })
    const page = await open(house.operatorToken(), `manage/${id}/results`, 'desktop')
    await findButton(page, 'Change lot 1').click()
    await submitDialog(page, { 'Hammer price': '80', Reason: 'Misheard' }, 'Save correction')
    await waitForText(page, 'Lot 1 is corrected.')
    expect(await listAllInvoices(http, id)).toMatchObject([{ balance: -2_200 }, { status: 'paid' }])

    await sell(id, '2', 500, '', buyer)
    await page.goto(`${house.url}/#/manage/${invoiceId}/invoice`)
    await findButton(page, 'Record a refund').click()
    await waitForText(page.getByRole('dialog'), '$5.50 of this credit will pay')
    await expect
      .poll(() => page.getByLabel('Amount', { exact: true }).inputValue(), { timeout: 20_000 })
      .toBe('16.50')
    await inspect(page, 'reserved-credit')

    await page.goto(`${house.url}/#/manage/${id}/checkout`)
    await findButton(page, /Ann Lee/).click()
    await findButton(page, 'Exempt from tax').click()
    await submitDialog(page, {}, 'Exempt from tax')
    await waitForText(page, 'This buyer is exempt from tax.')
    expect((await listAllInvoices(http, id)).at(-1)).toMatchObject({ status: 'paid', total: 8_500 })
  })

  test('a returned lot is credited and refunded, and its buyer sees both in Spanish', async () => {
    const { id } = await apiOf(http).createSale({ body: { title: 'Clocks', currency: 'JPY' } })
    const buyer = await sell(id, '1', 3_000, 'ليلى حسن')
    await sell(id, '2', 500, '', buyer)
    await sell(id, '3', 700, 'Unpaid')
    const invoice = (await apiOf(http).issueInvoices({ id })).invoices.find(
      ({ bidderId }) => bidderId === buyer.id,
    )
    const { id: invoiceId = '', number = '' } = invoice ?? {}
    await recordPayment(http, invoiceId, { amount: 3_500, method: 'transfer' })
    const page = await open(house.operatorToken(), `manage/${id}/invoices`, 'desktop')
    await page.getByLabel('Status').selectOption('Paid')
    await waitForText(page, 'Invoices: 1. Still to pay: ¥0.')
    await inspect(page, 'invoices')
    await findLink(page, number).click()
    await findButton(page, /^Credit Lot 2/).click()
    await submitDialog(page, { Reason: 'Cracked dial' }, 'Issue credit note')
    await waitForBalance(page, /Refund due/)
    await findButton(page, 'Record a refund').click()
    await page.getByRole('radio', { name: 'Cash' }).check()
    await inspect(page, 'refund')
    await submitDialog(page, {}, 'Record refund')
    await waitForBalance(page, '¥0')
    await inspect(page, 'staff-invoice')
    expect(await apiOf(http).getInvoice({ id: invoiceId })).toMatchObject({
      credited: 500,
      refunded: 500,
      balance: 0,
    })

    const phone = await open(buyer.token, 'bids', 'phone', 'es-ES')
    await waitForText(phone, 'Compra anulada')
    await findLink(phone, `Factura ${number}`).waitFor()
    await inspect(phone, 'bids-es')
    await findLink(phone, `Factura ${number}`).click()
    await waitForText(phone, 'Cracked dial')
    await inspect(phone, 'invoice-es')
    const desk = await open(house.operatorToken(), `manage/${id}/checkout`, 'phone', 'es-ES')
    await findButton(desk, /Unpaid/).click()
    await waitForText(desk, 'Importe recibido')
    await inspect(desk, 'checkout-es')
    const other = await open(await tokenFor(house, 'other', 'bidder'), `invoice/${invoiceId}`, 'phone')
    await waitForText(other, 'belongs to another account')
  })

  test('a cheque is moved to the right guest, bounces and clears, and the invoice is reduced and reissued', async () => {
    const charges = {
      premium: [{ from: 0, basisPoints: 2_000 }],
      taxBasisPoints: 1_000,
      taxOn: 'both' as const,
    }
    const { id } = await apiOf(http).createSale({ body: { title: 'Clocks', charges } })
    await sell(id, '1', 10_000, 'Ann Wrong')
    await sell(id, '2', 10_000, 'Bo Right')
    const page = await open(house.operatorToken(), `manage/${id}/checkout`, 'desktop')
    await findButton(page, /Ann Wrong/).click()
    await page.getByRole('radio', { name: 'Cheque' }).check()
    await page.getByLabel('Reference').fill('1001')
    await findButton(page, 'Record payment').click()
    await findButton(page, /^Correct Payment/).click()
    await page.getByLabel('What happened?').selectOption('It belongs to another buyer')
    await page.getByLabel('Who paid?').fill('2')
    await inspect(page, 'move-payment')
    await findButton(page, 'Save correction').click()
    await findButton(page, 'Move payment').click()
    await waitForBalance(page, '$132.00')
    await inspect(page, 'moved-payment')
    const [wrong, right] = await listAllInvoices(http, id)
    expect([wrong?.lines[0]?.collectedAt, right?.status]).toEqual([undefined, 'paid'])

    await page.goto(`${house.url}/#/manage/${id}/invoices`)
    await findLink(page, right?.number ?? '').click()
    await findButton(page, /^Correct Payment/).click()
    await page.getByLabel('What happened?').selectOption('It bounced')
    await submitDialog(page, {}, 'Save correction')
    await findButton(page, 'It has cleared').click()
    await page.getByLabel('Amount received').fill('135')
    await page.getByLabel('Keep the extra $3.00 as credit').check()
    await page.getByLabel('Date received, if not today').fill('2024-03-06')
    await findButton(page.getByRole('dialog'), 'Record payment').click()
    await findButton(page, 'Record it anyway').click()
    await waitForText(page, 'Received on Mar 6, 2024')
    await pressInMore(page, 'Credit an amount')
    await page.getByLabel('Taken off').selectOption('Hammer price')
    await inspect(page, 'allowance')
    await submitDialog(page, { Amount: '22', Reason: 'Chipped' }, 'Issue credit note')
    await waitForBalance(page, '$25.00')
    await inspect(page, 'bounced-and-cleared')

    await pressInMore(page, 'Reissue to another name')
    await submitDialog(page, { 'Name or company': 'Right Ltd' }, 'Reissue invoice')
    await waitForText(page, 'Right Ltd')
    await inspect(page, 'reissued')
    await findButton(page, /^Credit Lot 2/).click()
    await submitDialog(page, { Reason: 'Returned' }, 'Issue credit note')
    await waitForBalance(page, '$135.00')
  })

  test('the desk and the invoice warn about a held lot, but not about a released one', async () => {
    const { id } = await apiOf(http).createSale({ body: { title: 'Vases' } })
    await sell(id, '1', 10_000, 'Dee Dealer')
    await sell(id, '2', 10_000, 'Hal Held')
    await apiOf(http).issueInvoices({ id })
    const invoices = await listAllInvoices(http, id)
    const [released, held] = invoices.map(({ lines }) => lines[0]?.id)
    await http.send('POST', `/purchases/${released}/release`, {})

    const page = await open(house.operatorToken(), `manage/${id}/checkout`, 'desktop')
    await findButton(page, /Dee Dealer/).click()
    await findButton(page, 'Mark collected').click()
    await waitForText(page, /^Collected /)

    await page.goto(`${house.url}/#/manage/${id}/invoices`)
    await findLink(page, invoices[1]?.number ?? '').click()
    await findButton(page, /^Put on hold/).click()
    await submitDialog(page, { 'Why must it wait?': 'Chipped <rim>' }, 'Hold the lot')
    await waitForText(page, /^On hold: .*\(Chipped <rim>\)/)
    await inspect(page, 'held-lot')
    await findButton(page, /^Lift the hold/).click()
    await findButton(page, /^Put on hold/).waitFor()
    await findButton(page, /^Mark collected/).click()
    await waitForText(page.getByRole('dialog'), /Not paid in full: Lot 2/)
    await findButton(page.getByRole('dialog'), 'Go back').click()

    await http.send('POST', `/purchases/${held}/hold`, { reason: 'Chipped' })
    await page.goto(`${house.url}/#/manage/${id}/checkout`)
    await findButton(page, /Hal Held/).click()
    await expect.poll(() => page.getByLabel('Mark the lots collected').isChecked()).toBe(false)
    await findButton(page, 'Mark collected').click()
    await waitForText(page.getByRole('dialog'), /On hold: Lot 2/)
    await inspect(page, 'held-lot-at-the-desk')
    await findButton(page.getByRole('dialog'), 'Mark collected').click()
    await waitForText(page, /^Collected /)
  })

  test('a payout that was keyed wrongly is undone', async () => {
    const { id } = await apiOf(http).createSale({ body: { title: 'Clocks' } })
    await http.send('POST', '/consignors', { name: 'Cleo', commission: { bands: [] } })
    await sell(id, '1', 1_000, 'Ann')
    await http.send('PATCH', `/auctions/${lotIdOf(id, '1')}`, { private: { consignor: 'Cleo' } })
    const page = await open(house.operatorToken(), `manage/${id}/settlement`, 'desktop')
    await findButton(page, 'Statement Cleo').click()
    await findButton(page, 'Record payout').click()
    await findButton(page, 'Undo $10.00').click()
    await findButton(page, /^Undo$/).click()
    await findButton(page, 'Record payout').waitFor()
    await expect
      .poll(() => http.get(`/sales/${id}/statements`))
      .toMatchObject({ statements: [{ paidOut: 0 }] })
  })

  test('a lot that was corrected to another buyer is no longer called won', async () => {
    const { id } = await apiOf(http).createSale({ body: { title: 'Clocks' } })
    const wrong = await sell(id, '1', 1_000, 'Wrong')
    const right = await sell(id, '2', 1_000, 'Right')
    const { purchases } = await http.get<PurchaseRecordsBody>(`/auctions/${lotIdOf(id, '1')}/purchases`)
    await apiOf(http).correctPurchase({
      id: purchases[0]?.id ?? '',
      body: { reason: 'Wrong paddle', paddle: 2, price: 1_200 },
    })
    for (const address of [`sale/${id}`, `auction/${lotIdOf(id, '1')}`]) {
      const page = await open(wrong.token, address, 'phone')
      await waitForText(page, 'Purchase cancelled')
      await expect.poll(() => page.getByText('You won').count()).toBe(0)
    }
    const page = await open(right.token, `auction/${lotIdOf(id, '1')}`, 'phone')
    await waitForText(page, 'Price: $12')
    await inspect(page, 'corrected-lot')
  })

  test('the seller and the winner of a standalone auction reach its invoice from its page', async () => {
    const seller = await tokenFor(house, 'sam', 'seller')
    const winner = await tokenFor(house, 'wen', 'bidder')
    const { id } = await houseHttp(house.url, seller).createAuction({
      title: 'Lamp',
      openingBid: 2_000,
      durationMs: 600_000,
    })
    await houseHttp(house.url, winner).placeBid({ auctionId: id, amount: 2_000 })
    await http.manage(id, 'close')
    const phone = await open(winner, `auction/${id}`, 'phone')
    await findLink(phone, 'View your invoice').click()
    await waitForBalance(phone, '$20.00')
    const page = await open(seller, `auction/${id}`, 'desktop')
    await findLink(page, /^Invoice INV/).click()
    await findButton(page, 'Record a payment').click()
    await page.getByRole('radio', { name: 'Transfer' }).check()
    await submitDialog(page, { 'Amount received': '12.50' }, 'Record payment')
    await waitForBalance(page, '$7.50')
    await waitForBalance(phone, '$7.50')
    await inspect(phone, 'part-paid')
  })
})
