/** A payer's position over HTTP, with the fake Stripe: every list, document and charge must agree with it. */
import { extractText } from 'unpdf'
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import { reads } from '../../../state-cluster/index.ts'
import type { Json } from '../../../tests/support/stripe/account.ts'
import { FakeStripe } from '../../../tests/support/stripe/fake-stripe.ts'
import { CustomerHouse } from '../../testing/customer-house.ts'
import { writeBillingMail } from './letters/mail.ts'

const fake = await FakeStripe.start({ livemode: true })
const office = new CustomerHouse({
  stripeKey: fake.key,
  paymentsUrl: fake.url,
  stripeReconcileMs: 3_600_000,
  stripeWebhookSecret: fake.webhookSecret,
})
beforeAll(() => office.start(), 120_000)
afterEach(() => expect(office.house.logLines.filter((line) => line.includes('handler_failed'))).toEqual([]))
afterAll(async () => {
  await office.close()
  fake.close()
})

const reason = 'A slip'
const nothing = { toAsk: 0, toRefund: 0, writtenOff: 0, waiting: 0 }
const send = (path: string, body?: object, method?: string) =>
  office.send<Json>(path, body, method === undefined ? {} : { method })
const deliverLatest = () =>
  fake.deliver(fake.all('event').at(-1) as Json, `${office.house.server.url}/stripe/webhook`)

async function readPdf(path: string): Promise<string> {
  const { operatorToken, server } = office.house
  const response = await fetch(server.url + path, { headers: { authorization: `Bearer ${operatorToken}` } })
  const { text } = await extractText(new Uint8Array(await response.arrayBuffer()), { mergePages: true })
  return text.replace(/\s+/g, ' ')
}

/** Resolves with Stripe's id of the payment. */
async function payByCard(invoice: string): Promise<string> {
  fake.submitPage((await send(`${invoice}/card-checkout`, {}))['url'])
  await send(`${invoice}/card-check`, {})
  return fake.all('payment_intent').at(-1)?.['id']
}

/** The balances on a guest's own bills. */
async function readBalances(id: string): Promise<number[]> {
  const token = await office.house.tokenFor(id, 'bidder')
  const { bills } = await office.send<Json>(`/buyers/${id}/bills`, undefined, { token })
  return bills.map(({ balance }: Json) => balance)
}

async function readBill(id: string): Promise<Json> {
  const token = await office.house.tokenFor(id, 'bidder')
  return (await office.send<Json>(`/buyers/${id}/bills`, undefined, { token }))['bills'][0]
}

/** The message about the latest money in a small sale, as it would be delivered now. */
async function readReceiptMail({ path, personId }: { path: string; personId: string }): Promise<string> {
  const { cluster } = office.house
  const bookId = path.slice('/sales/'.length)
  const recipient = personId as SubjectId
  const causes = await Promise.all(
    Array.from({ length: 40 }, (_, seq) => cluster.read(reads.letterCause, { bookId, seq, recipient })),
  )
  const seq = causes.findLastIndex((cause) => cause?.tender)
  const letter = await writeBillingMail(
    { cluster, clock: systemClock, language: 'en', fonts: [], places: {} } as never,
    { kind: 'RECEIPT', recipient, about: bookId, seq, baseUrl: '' } as never,
  )
  return JSON.stringify(letter?.blocks)
}

let guests = 0

/** A live sale with one guest, who has paddle 1. Invoices are named by their paths. */
async function openSale(terms: object = {}) {
  const path = `/sales/${(await send('/sales', { title: 'Clocks', mode: 'live', ...terms }))['id']}`
  const saleId = path.slice('/sales/'.length)
  const guest = { name: `Bea ${++guests}`, email: `bea${guests}@example.org`, saleId, paddle: 1 }
  const personId: string = (await send('/people', guest))['id']
  let lots = 0
  const readProblems = async (): Promise<Json[]> => (await send(`${path}/payment-problems`))['problems']
  return {
    path,
    personId,
    readProblems,
    /** Resolves with the path of the purchase. */
    async sell(amount: number, lotTerms: object = {}, paddle = 1): Promise<string> {
      const lot = await send(`${path}/lots`, {
        lot: String(++lots),
        title: 'A clock',
        openingBid: 100,
        ...lotTerms,
      })
      await send(`/auctions/${lot['id']}/paper-result`, { paddle, amount })
      const { purchases } = await send(`${path}/purchases`)
      return `/purchases/${purchases.findLast(({ auctionId }: Json) => auctionId === lot['id']).id}`
    },
    issue: async () => `/invoices/${(await send(`${path}/invoices`, {}))['invoices'].at(-1).id}`,
    readPosition: async () => (await send(`${path}/checkout?bidderId=${personId}`))['buyers'][0].position,
    resolve: async (action: string) =>
      send(`/payment-problems/${(await readProblems())[0]?.['id']}/resolution`, { action }),
    readAmounts: async () => (await send(`${path}/history`))['entries'].at(-1).amounts,
  }
}

/** The guest has paid 1,000.00 by card for two lots, and the treasurer has refunded the second in Stripe's dashboard. */
async function refundFromOutside() {
  const sale = await openSale()
  await sale.sell(80_000)
  const purchase = await sale.sell(20_000)
  const invoice = await sale.issue()
  fake.refund({ payment_intent: await payByCard(invoice), amount: 20_000 })
  await deliverLatest()
  return { sale, invoice, purchase }
}

test('INVOICE22: an overpayment is refunded only as far as other purchases do not need it', async () => {
  const sale = await openSale()
  const cancelled = await sale.sell(30_000)
  const invoice = await sale.issue()
  await payByCard(invoice)
  await sale.sell(20_000)
  await send(`${cancelled}/void`, { reason })
  expect(await send(invoice)).toMatchObject({
    balance: -30_000,
    overpaid: 10_000,
    position: { toRefund: 10_000, carried: 20_000 },
  })
  expect(await sale.readProblems()).toMatchObject([{ kind: 'overpaid', amount: 10_000 }])
  expect((await office.readAccount(sale.personId)).balances).toMatchObject([
    { owed: 20_000, carried: 20_000 },
  ])

  await sale.resolve('refund')
  expect(await send(invoice)).toMatchObject({ refunded: 10_000 })
  expect(await sale.readPosition()).toEqual(nothing)
  expect(await send(await sale.issue())).toMatchObject({ status: 'paid' })
})

test('INVOICE22: two invoices promise one refund between them, and issuing the next changes nothing', async () => {
  const sale = await openSale()
  const invoices: string[] = []
  for (const amount of [30_000, 20_000]) {
    await sale.sell(amount)
    invoices.push(await sale.issue())
    await send(`${invoices.at(-1)}/payments`, { amount, method: 'cash' })
  }
  await sale.sell(15_000)
  for (const invoice of invoices) await send(`${invoice}/credit-notes`, { amount: 10_000, reason })
  expect(await readPdf(`${invoices[0]}/pdf`)).toContain('next invoice 100.00 Balance due 0.00')
  expect(await readPdf(`${invoices[1]}/pdf`)).toContain('next invoice 50.00 Refund due to you 50.00')

  expect(await sale.readPosition()).toEqual({ ...nothing, toRefund: 5_000 })
  await sale.issue()
  expect(await sale.readPosition()).toEqual({ ...nothing, toRefund: 5_000 })
})

test('CARD13: nobody is asked or charged for a refund from outside, until staff say that it is owed', async () => {
  const { invoice, sale } = await refundFromOutside()
  const waiting = { ...nothing, waiting: 20_000 }
  expect(await send(invoice)).toMatchObject({ balance: 20_000, position: waiting })
  expect(await send(invoice)).not.toHaveProperty('payUrl')
  expect((await office.readAccount(sale.personId)).positions).toEqual([{ currency: 'USD', ...waiting }])
  expect((await office.ask(`${invoice}/card-checkout`, {})).body).toMatchObject({ code: 'card_refused' })
  expect(await readPdf(`${invoice}/pdf`)).toMatch(/not due now \W200.00 Balance due 0.00/)
  expect(await sale.readProblems()).toMatchObject([
    { kind: 'outside_refund', amount: 20_000, actions: ['credit', 'dismiss'] },
  ])

  await sale.resolve('dismiss')
  expect(await sale.readPosition()).toEqual({ ...nothing, toAsk: 20_000 })
  await payByCard(invoice)
  expect(await send(invoice)).toMatchObject({ status: 'paid' })
})

test('CARD13: the cashier can take the amount on the checkout list while another waits', async () => {
  const { sale } = await refundFromOutside()
  await sale.sell(700)
  await sale.issue()
  const [{ balance }] = (await send(`${sale.path}/checkout?bidderId=${sale.personId}`))['buyers']

  await send(`${sale.path}/payments`, { bidderId: sale.personId, amount: balance, balance, method: 'cash' })
  expect(await sale.readPosition()).toEqual({ ...nothing, waiting: 20_000 })
})

test.each(['the problem', 'the lot'])(
  'CARD13: crediting %s explains a refund from outside for good',
  async (what) => {
    const { invoice, purchase, sale } = await refundFromOutside()
    await (what === 'the lot' ? send(`${purchase}/void`, { reason }) : sale.resolve('credit'))
    expect(await send(invoice)).toMatchObject({ credited: 20_000, balance: 0 })

    await sale.sell(5_000)
    await sale.issue()
    expect(await sale.readProblems()).toEqual([])
    expect(await sale.readPosition()).toEqual({ ...nothing, toAsk: 5_000 })
  },
)

test('CARD13: a debt goes on waiting through a reissue, and other payments do not go to it', async () => {
  const { invoice, sale } = await refundFromOutside()
  const { id } = await send(`${invoice}/reissue`, { name: 'Clocks Ltd', reason })
  await sale.sell(5_000)
  const next = await sale.issue()
  expect(await sale.readPosition()).toEqual({ ...nothing, toAsk: 5_000, waiting: 20_000 })

  await send(`${sale.path}/payments`, { bidderId: sale.personId, amount: 5_000, method: 'cash' })
  expect(await send(next)).toMatchObject({ status: 'paid' })
  expect(await sale.readProblems()).toMatchObject([{ invoiceId: id, amount: 20_000 }])
  await sale.resolve('credit')
  expect(await sale.readPosition()).toEqual(nothing)
})

test('CARD13: a debt goes on waiting when the rates are corrected', async () => {
  const { sale } = await refundFromOutside()
  await send(sale.path, { charges: { premium: [], taxBasisPoints: 1_000, taxOn: 'both' }, reason }, 'PATCH')
  await expect
    .poll(sale.readPosition, { timeout: 20_000 })
    .toEqual({ ...nothing, toAsk: 10_000, waiting: 20_000 })
})

test('INVOICE22: a lost dispute is owed on the latest invoice, and is not called a refund', async () => {
  const sale = await openSale()
  await sale.sell(40_000)
  const invoice = await sale.issue()
  const card = await payByCard(invoice)
  const { id } = await send(`${invoice}/reissue`, { name: 'Clocks Ltd', reason })
  fake.closeDispute(fake.dispute(card)['id'], 'lost')
  await deliverLatest()
  expect(await sale.readProblems()).toMatchObject([{ kind: 'dispute', invoiceId: id }])
  const text = await readPdf(`/invoices/${id}/pdf`)
  expect(text).toContain('Reversed by the bank 400.00 Balance due 400.00')
  expect(text).not.toContain('Refunded')
  const statement = await readPdf(`/people/${sale.personId}/account/pdf`)
  expect(statement).toContain('Reversed by the bank')
  expect(statement).not.toContain('Refund')
})

test('AFTER39: a dispute holds a lot in another sale that its money has paid for, until it is won', async () => {
  const sale = await openSale()
  await sale.sell(30_000)
  const invoice = await sale.issue()
  const card = await payByCard(invoice)
  await send(`${invoice}/credit-notes`, { amount: 10_000, reason })
  const other = await office.holdSale([[sale.personId, 10_000]])
  await send(`/people/${sale.personId}/account/set-offs`, {})
  const readLine = async () => (await send(`${other.path}/invoices`))['invoices'][0].lines[0]

  const dispute = fake.dispute(card)
  await deliverLatest()
  expect(await readLine()).toMatchObject({ hold: 'disputed' })
  expect(await readPdf(`${other.path}/pick-up-list`)).toContain('On hold: a payment is disputed')
  const release = `/purchases/${(await readLine()).purchaseId}/release`
  expect(await send(release, {})).toMatchObject({ holds: ['disputed'], amount: 30_000 })
  expect(await readLine()).not.toHaveProperty('hold')

  await send(release, { released: false })
  fake.closeDispute(dispute['id'], 'won')
  await deliverLatest()
  expect(await readLine()).not.toHaveProperty('hold')
})

test('AFTER39: a lost dispute holds the lots of both sales until what its set-off had paid is paid again', async () => {
  const first = await openSale()
  await first.sell(30_000)
  const invoice = await first.issue()
  const card = await payByCard(invoice)
  await send(`${invoice}/credit-notes`, { amount: 10_000, reason })
  const second = await openSale()
  const { paddle } = await send(`${second.path}/paddles`, { bidderId: first.personId, status: 'approved' })
  const pay = (path: string, amount: number) =>
    send(`${path}/payments`, { bidderId: first.personId, amount, method: 'cash' })

  const paidInCash = await second.sell(5_000, {}, paddle)
  const cashInvoice = await second.issue()
  await pay(second.path, 5_000)
  await second.sell(10_000, {}, paddle)
  await second.issue()
  await send(`/people/${first.personId}/account/set-offs`, {})
  fake.closeDispute(fake.dispute(card)['id'], 'lost')
  await deliverLatest()
  await pay(first.path, 20_000)

  const readHolds = () =>
    Promise.all([invoice, cashInvoice].map(async (one) => (await send(one))['lines'][0].hold))
  expect(await readHolds()).toEqual(['disputed', 'disputed'])
  expect(await send(`${paidInCash}/release`, { dryRun: true, allLots: true })).toMatchObject({
    amount: 10_000,
  })
  await pay(second.path, 10_000)
  expect(await readHolds()).toEqual([undefined, undefined])
})

test('AFTER41: a hold by staff moves with its lot to another sale, and is not lost on the way back', async () => {
  const [first, second] = await Promise.all([openSale(), openSale()])
  const secondId = second.path.slice('/sales/'.length)
  const purchase = await first.sell(10_000)
  await send(`${purchase}/hold`, { reason: 'May be stolen' })
  await send(`${purchase}/void`, { reason })
  expect(await send(`${first.path}/unsold/move`, { to: secondId })).toMatchObject({ changed: 1 })

  await send(`/auctions/${secondId}:1/paper-result`, { paddle: 1, amount: 10_000 })
  const [line] = (await send(await second.issue()))['lines']
  expect(line).toMatchObject({ hold: 'staff', holdReason: 'May be stolen' })

  await send(`/purchases/${line.purchaseId}/hold`, { reason: 'The police have it' })
  await send(`/purchases/${line.purchaseId}/void`, { reason })
  expect(await send(`${first.path}/unsold/restore`, { lots: ['1'] })).toMatchObject({
    skipped: [{ detail: expect.stringContaining('on hold') }],
  })
})

test('PERMIT4: History tells placing a hold from lifting it', async () => {
  const sale = await openSale()
  const purchase = await sale.sell(10_000)
  await send(`${purchase}/hold`, { reason })
  await send(`${purchase}/hold`, { held: false })

  expect((await send(`${sale.path}/history`))['entries'].slice(-2)).toMatchObject([
    { line: 'Put a lot on hold', lot: '1' },
    { line: 'Lifted the hold on a lot', lot: '1' },
  ])
})

test('CUSTOMER10: the receipt of a lost dispute waits until its set-off is undone, which is called no mistake', async () => {
  const sale = await openSale()
  await sale.sell(30_000)
  const invoice = await sale.issue()
  const card = await payByCard(invoice)
  await send(`${invoice}/credit-notes`, { amount: 10_000, reason })
  const other = await office.holdSale([[sale.personId, 10_000]])
  await send(`/people/${sale.personId}/account/set-offs`, {})
  expect(await readReceiptMail({ ...sale, path: other.path })).toContain('$100.00 that we owed you')

  const { cluster } = office.house
  const propose = cluster.propose.bind(cluster)
  let mail: Promise<string> | undefined
  const spy = vi.spyOn(cluster, 'propose').mockImplementation((...args) => {
    if (args[1].type === 'undo_leg') mail ??= readReceiptMail(sale)
    return propose(...args)
  })
  fake.closeDispute(fake.dispute(card)['id'], 'lost')
  await deliverLatest()
  spy.mockRestore()
  expect(await mail).toMatch(/"Total received","amount":"\$0.00".*"Balance due","amount":"\$200.00"/)
  expect(await readPdf(`/invoices/${other.invoices[0]?.id}/pdf`)).toContain('was undone, and does not count')
})

test.each([
  [30_000, { writtenOff: 30_000 }],
  [65_000, { toRefund: 5_000 }],
])('CUSTOMER4: the excess of %i pays a written-off invoice before it is credit', async (amount, position) => {
  const sale = await openSale()
  await sale.sell(50_000)
  await send(`${await sale.issue()}/write-off`, { reason })
  await office.holdSale([[sale.personId, 10_000]])
  const account = await send(`/people/${sale.personId}/account/payments`, {
    amount,
    method: 'transfer',
    keepCredit: true,
  })
  expect(account['positions']).toMatchObject([{ ...nothing, ...position }])
})

test('INVOICE23: a partner sees their own deposit, and a used deposit is not called a new payment', async () => {
  const sale = await openSale({ deposit: { least: 100, multiple: 10 } })
  const { id } = await send('/people', { name: 'Rex', saleId: sale.path.slice('/sales/'.length) })
  for (const bidderId of [sale.personId, id])
    await send(`${sale.path}/deposits`, { bidderId, kind: 'received', amount: 7_000, reference: bidderId })
  await send(`${sale.path}/links`, { bidderId: id, withId: sale.personId })
  await sale.sell(30_000)
  await sale.issue()
  expect(await readBill(id)).toMatchObject({ balance: 23_000, depositToRefund: 7_000 })
  expect(await readBill(sale.personId)).not.toHaveProperty('depositToRefund')
  expect(await readReceiptMail(sale)).toContain('$70.00 of your deposit')
  expect(await send(`${sale.path}/checkout?bidderId=${id}`)).toHaveProperty('buyers.0.depositToRefund', 7_000)

  await send(`${sale.path}/deposit-refunds`, { amount: 7_000 })
  expect(await readBill(id)).not.toHaveProperty('depositToRefund')
})

test.each(['disputed', 'written off'])('PAY1: a %s bill is not left to the saved card', async (fate) => {
  const sale = await openSale()
  const token = await office.house.tokenFor(sale.personId, 'bidder')
  const { url } = await office.send<Json>(`${sale.path}/card-setup`, {}, { token })
  fake.submitPage(url)
  await office.send(`${sale.path}/card-check`, {}, { token })
  await sale.sell(30_000)
  const invoice = await sale.issue()
  expect((await readBill(sale.personId))['next']).toHaveProperty('hasSavedCard')
  const readBills = () => office.send<Json>(`/buyers/${sale.personId}/bills?settled=0`, undefined, { token })
  expect(await readBills()).toHaveProperty('cardSales.0.card')

  if (fate === 'written off') await send(`${invoice}/write-off`, { reason })
  else await send(`${sale.path}/charges`, {})
  if (fate === 'disputed') {
    fake.closeDispute(fake.dispute(fake.charges.at(-1)?.['id'])['id'], 'lost')
    await deliverLatest()
  }
  expect((await readBill(sale.personId))['next']).toEqual({ type: 'pay_by_card' })
  expect(await readBills()).not.toHaveProperty('cardSales')
})

test('LETTER1: the payer is told that a refund has failed', async () => {
  const { sale } = await refundFromOutside()
  expect(await readReceiptMail(sale)).toContain('A refund has changed')
  fake.failRefund(fake.all('refund').at(-1)?.['id'])
  await deliverLatest()
  expect(await readReceiptMail(sale)).toContain('could not be paid to the card')
})

test('INVOICE22: a failed refund is offered again only as far as it is still due', async () => {
  const sale = await openSale()
  const cancelled = await sale.sell(30_000)
  const invoice = await sale.issue()
  await payByCard(invoice)
  await send(`${cancelled}/void`, { reason })
  await send(`${invoice}/refunds`, { amount: 30_000, method: 'card' })
  await sale.sell(20_000)
  await sale.issue()
  fake.failRefund(fake.all('refund').at(-1)?.['id'])
  await deliverLatest()
  expect(await sale.readProblems()).toMatchObject([{ amount: 10_000 }, { amount: 10_000 }])

  await sale.sell(10_000)
  expect(await sale.readProblems()).toEqual([])
})

test('INVOICE22: no refund is suggested while the payment is disputed', async () => {
  const sale = await openSale()
  await sale.sell(30_000)
  const invoice = await sale.issue()
  const card = await payByCard(invoice)
  await send(`${invoice}/credit-notes`, { amount: 5_000, reason })
  const dispute = fake.dispute(card)
  await deliverLatest()
  expect(await sale.readProblems()).toMatchObject([{ kind: 'dispute' }])

  fake.closeDispute(dispute['id'], 'won')
  await deliverLatest()
  expect(await sale.readProblems()).toMatchObject([{ kind: 'overpaid', amount: 5_000 }])
})

test.each([
  ['won', [{ kind: 'refund_failed', amount: 5_000 }]],
  ['lost', [{ kind: 'dispute' }]],
] as const)(
  'INVOICE22: a refund that failed during a dispute is offered again only once that is won: %s',
  async (end, problems) => {
    const sale = await openSale()
    await sale.sell(30_000)
    const invoice = await sale.issue()
    const dispute = fake.dispute(await payByCard(invoice))
    await deliverLatest()
    await sale.resolve('dismiss')

    await office.ask(`${invoice}/refunds`, { amount: 5_000, method: 'card' })
    expect(await sale.readProblems()).toEqual([])

    fake.closeDispute(dispute['id'], end)
    await deliverLatest()
    expect(await sale.readProblems()).toMatchObject(problems)
  },
)

test('GIVE7: a write-off falls on the pledge first, and is not raised until it is paid after all', async () => {
  const sale = await openSale()
  await sale.sell(10_000)
  await send(`${sale.path}/donations`, { paddle: 1, amount: 500_000 })
  const invoice = await sale.issue()
  await send(`${invoice}/payments`, { amount: 10_000, method: 'cash' })
  await send(`${invoice}/write-off`, { reason })
  expect(await send(`${sale.path}/progress`)).toMatchObject({ raised: 10_000, donors: 0 })
  expect(JSON.stringify(await send(`${sale.path}/letters/buyers`))).not.toMatch(/5,[01]00|5[01]0000/)

  await send(`${invoice}/payments`, { amount: 200_000, method: 'cash' })
  expect(await send(`${sale.path}/progress`)).toMatchObject({ raised: 210_000, donors: 1 })
})

test('CUSTOMER7: staff see a written-off debt on a statement, an invoice, a paddle and the account', async () => {
  const id = await office.addCustomer('Max')
  const [unpaid] = (await office.holdSale([[id, 66_000]])).invoices
  await send(`/invoices/${unpaid?.id}/write-off`, { reason })
  const buyerId = await office.addCustomer('Nia')
  const { invoices, path } = await office.holdSale([[buyerId, 100_000, 'Max']])
  await send(`${path}/paddles`, { bidderId: id, status: 'approved' })
  const otherDebts = { amounts: [], writtenOff: [{ currency: 'USD', amount: 66_000 }] }
  expect(await send(`${path}/statements/${id}`)).toMatchObject({ otherDebts })
  expect((await send(`${path}/paddles`))['paddles'].at(-1)).toMatchObject({ otherDebts })
  expect(await send(`/invoices/${unpaid?.id}`)).toMatchObject({ otherDebts })
  expect(await send(`/invoices/${invoices[0]?.id}`)).not.toHaveProperty('otherDebts')
  expect((await office.readAccount(id)).positions).toMatchObject([{ toRefund: 90_000, writtenOff: 66_000 }])
})

test('PERMIT9: History shows what a buyer owed before and after any act that changes it', async () => {
  const charges = (hammerTaxBasisPoints: number) => ({
    premium: [],
    classes: [{ name: 'Books', hammerTaxBasisPoints, premiumTaxBasisPoints: 0, commissionTaxBasisPoints: 0 }],
  })
  const sale = await openSale({ charges: charges(2_000) })
  await sale.sell(100_000, { chargeClass: 'Books' })
  const expectOwed = async (before: number, after: number) =>
    expect(await sale.readAmounts()).toContainEqual({ name: 'owed1', before, after })
  await expectOwed(0, 120_000)

  await sale.issue()
  await send(sale.path, { charges: charges(500), reason }, 'PATCH')
  await expectOwed(120_000, 105_000)
  expect(await sale.readAmounts()).toContainEqual({ name: 'classTaxRate1', before: 2_000, after: 500 })
  await send(`${sale.path}/donations`, { paddle: 1, amount: 3_000 })
  await expectOwed(105_000, 108_000)
  const { purchases } = await send(`${sale.path}/purchases`)
  await send(`/purchases/${purchases.at(-1).id}/void`, { reason })
  await expectOwed(108_000, 3_000)
  await send(sale.path, { title: 'Watches', reason }, 'PATCH')
  expect(await sale.readAmounts()).toBeUndefined()
})

test('INVOICE22 a sale’s totals do not set one payer’s refund against another’s debt', async () => {
  const sale = await openSale()
  const purchase = await sale.sell(3_000)
  await send(`${await sale.issue()}/payments`, { amount: 3_000, method: 'cash' })
  await send(`${purchase}/void`, { reason })
  const other = await send('/people', { name: 'Cy', saleId: sale.path.slice('/sales/'.length) })
  await send(`${sale.path}/invoice-lines`, { bidderId: other['id'], kind: 'other', amount: 3_000 })
  expect(await send(`${sale.path}/totals`)).toMatchObject({
    outstanding: 0,
    unsettled: { toAsk: 3_000, toRefund: 3_000, waiting: 0 },
  })
})

test.each([
  ['a merge', 'approved', { kept: [50_000], old: [50_000] }],
  ['a move of purchases', 'blocked', { kept: [20_000], old: [30_000] }],
])(
  'GUEST6: after %s, a bill asks for what was refunded twice to the old paddle',
  async (_, status, asked) => {
    const sale = await openSale()
    const cancelled = await sale.sell(30_000)
    const invoice = await sale.issue()
    const paymentIntent = await payByCard(invoice)
    await send(`${cancelled}/void`, { reason })
    await send(`${invoice}/refunds`, { amount: 30_000, method: 'cash', reason })
    fake.refund({ payment_intent: paymentIntent, amount: 30_000 })
    await deliverLatest()
    await sale.resolve('dismiss')
    await sale.sell(20_000)

    // A blocked paddle cannot be merged, so only its purchases move.
    const keptId = await office.addCustomer(`Beside ${status}`)
    await send(`${sale.path}/paddles`, { bidderId: keptId, status: 'approved', number: 2 })
    await send(`${sale.path}/paddles`, { bidderId: sale.personId, status })
    await send(`${sale.path}/paddles/merge`, { from: 1, into: 2, reason })

    expect({ kept: await readBalances(keptId), old: await readBalances(sale.personId) }).toEqual(asked)
  },
)

test('COUPLE6: whoever leaves a shared bill is asked for the rest of an invoice of their merged record', async () => {
  const sale = await openSale()
  await sale.sell(30_000)
  await send(`${await sale.issue()}/payments`, { amount: 10_000, method: 'cash' })
  const keptId = await office.addCustomer('Kept Record')
  const partnerId = await office.addCustomer('Paying Partner')
  for (const bidderId of [keptId, partnerId])
    await send(`${sale.path}/paddles`, { bidderId, status: 'approved' })
  await send(`${sale.path}/links`, { bidderId: keptId, withId: partnerId })
  await send(`/buyers/${keptId}/merge`, { duplicateId: sale.personId })

  await send(`${sale.path}/links/${keptId}`, undefined, 'DELETE')
  expect(await readBalances(keptId)).toEqual([20_000])
})

/** The guest has disputed 660.00, and then paid `cash` at the desk. */
async function payDuringDispute(cash = 66_000) {
  const sale = await openSale()
  await sale.sell(66_000)
  const invoice = await sale.issue()
  const dispute = fake.dispute(await payByCard(invoice))
  await deliverLatest()
  expect(await sale.readPosition()).toEqual({ ...nothing, disputed: 66_000 })
  await send(`${invoice}/payments`, { amount: cash, method: 'cash', keepCredit: true })
  async function decide(outcome: 'won' | 'lost'): Promise<void> {
    fake.closeDispute(dispute['id'], outcome)
    await deliverLatest()
  }
  return { sale, invoice, decide }
}

test.each([
  [66_000, 'lost', { withheld: 66_000 }, {}],
  [66_000, 'won', { withheld: 66_000 }, { toRefund: 66_000 }],
  [20_000, 'lost', { withheld: 20_000, disputed: 46_000 }, { toAsk: 46_000 }],
  [70_000, 'won', { withheld: 66_000, toRefund: 4_000 }, { toRefund: 70_000 }],
] as const)('CARD14: cash of %i is held until the dispute is %s', async (cash, outcome, during, after) => {
  const { decide, invoice, sale } = await payDuringDispute(cash)
  expect(await sale.readPosition()).toEqual({ ...nothing, ...during })
  expect((await send(invoice))['funds'][0]).not.toHaveProperty('suggestedRefund')

  await decide(outcome)
  expect(await sale.readPosition()).toEqual({ ...nothing, ...after })
  expect((await send(invoice))['funds'][0].suggestedRefund).toBe(outcome === 'won' ? 66_000 : undefined)
})

test('CARD14: held cash stays held through a reissue, and is neither promised nor set off', async () => {
  const { decide, invoice, sale } = await payDuringDispute()
  const account = `/people/${sale.personId}/account`
  expect(await readPdf(`${invoice}/pdf`)).toContain('bank decides 660.00 Balance due 0.00')
  await send(`${invoice}/reissue`, { name: 'Clocks Ltd', reason })
  expect(await sale.readPosition()).toEqual({ ...nothing, withheld: 66_000 })

  await office.holdSale([[sale.personId, 10_000]])
  const { positions, suggestions } = await send(account)
  expect(positions).toEqual([{ ...nothing, currency: 'USD', toAsk: 10_000, withheld: 66_000 }])
  expect(suggestions[0]).not.toHaveProperty('setOff')
  await expect(
    office.house.call(office.house.operatorToken, 'setOff', { id: sale.personId, body: {} }),
  ).rejects.toThrow(/until the bank decides/)

  await decide('lost')
  expect(await sale.readPosition()).toEqual(nothing)
})

test('INVOICE20: an old pay link takes a written-off debt, and a saved card is not charged for it', async () => {
  const sale = await openSale()
  const token = await office.house.tokenFor(sale.personId, 'bidder')
  fake.submitPage((await office.send<Json>(`${sale.path}/card-setup`, {}, { token }))['url'])
  await office.send(`${sale.path}/card-check`, {}, { token })
  await sale.sell(66_000)
  const first = await sale.issue()
  const link = new URL((await send(first))['payUrl']).pathname
  const invoice = `/invoices/${(await send(`${first}/reissue`, { name: 'Clocks Ltd', reason }))['id']}`
  await send(`${invoice}/write-off`, { reason })

  expect((await office.ask(link)).text).toContain('$660.00')
  expect(await readPdf(`/people/${sale.personId}/account/pdf`)).toContain('due from you 660.00')
  expect(await send(`${invoice}/charge`, {})).toMatchObject({ paid: 0, writtenOff: 66_000 })

  await payByCard(invoice)
  expect(await send(invoice)).toMatchObject({ status: 'paid', paid: 66_000 })
})

test('INVOICE20: one card payment for the whole bill also pays its written-off invoice', async () => {
  const sale = await openSale()
  await sale.sell(10_000)
  await send(`${await sale.issue()}/write-off`, { reason })
  await sale.sell(30_000)
  const invoice = await sale.issue()
  expect(await readBalances(sale.personId)).toEqual([40_000])

  fake.submitPage((await send(`${invoice}/card-checkout`, { wholeBill: true }))['url'])
  await send(`${invoice}/card-check`, {})
  expect(fake.all('payment_intent').at(-1)).toMatchObject({ amount: 40_000 })
  expect(await sale.readPosition()).toEqual(nothing)
})

test.each([3_000, 10_000, 30_000])(
  'INVOICE20: beside a credit of %i, a bill asks for the written-off debt that its card page takes',
  async (credit) => {
    const sale = await openSale()
    await sale.sell(30_000)
    const paid = await sale.issue()
    await payByCard(paid)
    await sale.sell(10_000)
    const unpaid = await sale.issue()
    await send(`${unpaid}/write-off`, { reason })
    await send(`${paid}/credit-notes`, { amount: credit, reason })

    const bill = await readBill(sale.personId)
    expect(bill).toMatchObject({
      balance: 10_000,
      position: { toAsk: 10_000, toRefund: credit },
      next: { type: 'pay_by_card' },
    })

    const token = await office.house.tokenFor(sale.personId, 'bidder')
    const { invoiceId } = await office.send<Json>(
      `${sale.path}/self-checkout`,
      { balance: 10_000 },
      { token },
    )
    fake.submitPage((await send(`/invoices/${invoiceId}/card-checkout`, { wholeBill: true }))['url'])
    await send(`${unpaid}/card-check`, {})

    expect(fake.all('payment_intent').at(-1)).toMatchObject({ amount: 10_000 })
    expect(await send(unpaid)).toMatchObject({ status: 'paid' })
    expect(await sale.readPosition()).toEqual({ ...nothing, toRefund: credit })
    expect(await readBalances(sale.personId)).toEqual([-credit])
  },
)

test('INVOICE20: a suggested refund warns of a written-off debt, and deducts it once staff take the write-off back', async () => {
  const sale = await openSale()
  await sale.sell(30_000)
  const paid = await sale.issue()
  await payByCard(paid)
  await sale.sell(10_000)
  const unpaid = await sale.issue()
  await send(`${unpaid}/write-off`, { reason })

  await send(`${paid}/credit-notes`, { amount: 30_000, reason })
  const otherDebts = { writtenOff: [{ currency: 'USD', amount: 10_000 }] }
  expect(await send(`${sale.path}/payment-problems`)).toMatchObject({
    problems: [{ kind: 'overpaid', amount: 30_000, otherDebts }],
  })

  await send(`${unpaid}/write-off`, { writtenOff: false, reason })
  expect(await send(unpaid)).toMatchObject({ status: 'paid' })
  expect(await send(`${sale.path}/payment-problems`)).toMatchObject({
    problems: [{ kind: 'overpaid', amount: 20_000 }],
  })
})

test.each(['kept', 'removed'])(
  'INVOICE23, WHOLE4: the deposits of a sale that is called off and %s go back',
  async (fate) => {
    const { path, personId } = await openSale({ deposit: { least: 100, multiple: 10 } })
    const saleId = path.slice('/sales/'.length)
    await send(`${path}/lots`, { lot: '1', title: 'A clock', openingBid: 100 })
    const others = [
      await send('/people', { name: 'Cy', saleId, allowDuplicate: true }),
      await send('/people', { name: 'Di', saleId, allowDuplicate: true }),
    ]
    for (const bidderId of [personId, ...others.map(({ id }) => id)])
      await send(`${path}/deposits`, { bidderId, kind: 'received', amount: 50_000, reference: bidderId })
    const readListed = async () => (await send('/debtors'))['deposits']
    const refund = async (body: object) => (await office.ask(`${path}/deposit-refunds`, body)).status
    expect(await readListed()).toBeUndefined()
    expect(await refund({ amount: 150_000 })).toBe(409)

    expect(await send(`${path}/close`, { withdraw: true })).toMatchObject({ changed: 1 })
    expect(await send(`/auctions/${saleId}:1`)).toMatchObject({ status: 'cancelled' })
    if (fate === 'removed') await send(path, undefined, 'DELETE')
    expect(await send(`${path}/totals`)).toMatchObject({ unsettled: { depositToRefund: 150_000 } })
    expect((await office.readAccount(personId)).deposits).toMatchObject([{ total: 50_000 }])
    expect(await readBalances(personId)).toEqual([0])

    // An erasure must leave the name to which the money goes back.
    await send(`/buyers/${others[0]?.['id']}`, undefined, 'DELETE')
    expect(await refund({ amount: 50_000, bidderId: personId })).toBe(204)
    expect(await readListed()).toMatchObject([
      { saleId, total: 100_000, bidders: [{ name: 'Cy' }, { name: 'Di' }] },
    ])
    expect([await refund({ amount: 150_000 }), await refund({ amount: 100_000 })]).toEqual([409, 204])
    expect(await readListed()).toBeUndefined()
    expect(
      (await office.ask(`${path}/accounts?format=journal`)).text.match(/Deposit refunded/g),
    ).toHaveLength(3)
  },
)
