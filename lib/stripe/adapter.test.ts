import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest'
import { testCards, testDebit } from '../../tests/support/stripe/account.ts'
import { FakeStripe } from '../../tests/support/stripe/fake-stripe.ts'
import { hasStripeMock, noStripeMock, startStripeMock } from '../../tests/support/stripe/stripe-mock.ts'
import { StripeAdapter } from './adapter.ts'
import { tryKey, tryPages } from './trial.ts'

let mock: Awaited<ReturnType<typeof startStripeMock>> | undefined
let fake: FakeStripe
let stripe: StripeAdapter

beforeAll(async () => {
  if (hasStripeMock()) mock = await startStripeMock()
})
afterAll(() => mock?.close())
beforeEach(async () => {
  fake = await FakeStripe.start()
  fake.mockUrl = mock?.url
  stripe = new StripeAdapter(fake)
})
afterEach(() => {
  stripe.close()
  fake.close()
  expect(fake.invalid).toEqual([])
})

const metadata = { invoice_id: 'i1' }
const money = { amount: 5_000, currency: 'ISK', description: 'Invoice 1', metadata }
const urls = { successUrl: 'https://auction.example/#/paid', cancelUrl: 'https://auction.example/' }

function charge(number: string, key = number) {
  const { id, invoice_settings } = fake.addCustomer(key, number)
  const request = { ...money, key, customerId: id, cardId: invoice_settings.default_payment_method }
  return { request, run: () => stripe.charge(request) }
}

it('stripe-mock refuses a parameter that Stripe does not have', async (test) => {
  if (mock === undefined) return test.skip(noStripeMock)
  const headers = { authorization: `Bearer ${fake.key}` }
  await fetch(`${fake.url}/v1/refunds?colour=red`, { headers })
  expect(fake.invalid.splice(0)).toHaveLength(1)
})

it('takes a payment on a Checkout page, also after a decline, and then cannot close the page', async () => {
  const page = await stripe.openPaymentPage({ ...money, ...urls, key: 'k', email: 'ana@example.org' })
  expect(() => fake.submitPage(page.id, testCards.declined)).toThrow('insufficient funds')
  expect(await stripe.readPage(page.id)).toMatchObject({ status: 'open', metadata })
  fake.submitPage(page.url as string)
  const { paymentId = '', status } = await stripe.expirePage(page.id)
  expect(status).toBe('complete')
  expect(await stripe.readPayment(paymentId)).toMatchObject({ status: 'succeeded', amount: 5_000, metadata })
  expect(fake.charges).toMatchObject([{ amount: 500_000, currency: 'isk' }])
})

it('saves a card and charges it', async () => {
  const customerId = await stripe.createCustomer({ key: 'c', metadata: { buyer_id: "o'hara" } })
  expect(await stripe.findCustomers("o'hara")).toEqual([{ id: customerId, cardId: undefined }])
  const page = await stripe.openSetupPage({ ...urls, key: 'k', metadata, currency: 'ISK', customerId })
  fake.submitPage(page.id)
  const card = await stripe.readLatestCard(customerId)
  expect(card).toMatchObject({ brand: 'visa', last4: '4242' })
  const request = { ...money, customerId, cardId: card?.id ?? '' }
  expect(await stripe.charge({ ...request, key: '1' })).toMatchObject({ status: 'succeeded' })
})

it('offers a bank debit only for a payment, and only if it is asked to', async () => {
  const customerId = await stripe.createCustomer({ key: 'c', metadata })
  const setup = await stripe.openSetupPage({ ...urls, key: 's', metadata, currency: 'EUR', customerId })
  const usual = await stripe.openPaymentPage({ ...money, ...urls, key: 'u' })
  for (const { id } of [setup, usual]) expect(() => fake.submitPage(id, testDebit)).toThrow('does not offer')
  const chosen = await stripe.openPaymentPage({ ...money, ...urls, key: 'd', methods: ['sepa_debit'] })
  expect(fake.submitPage(chosen.id, testDebit)).toMatchObject({ payment_status: 'unpaid' })
  fake.add('pm', 'payment_method', { type: 'sepa_debit', customer: customerId })
  expect(await stripe.readLatestCard(customerId)).toBeUndefined()
})

it('lets Stripe decide whether an amount is too large', async () => {
  const request = { ...charge(testCards.works).request, amount: 100_000_000 }
  expect(await stripe.charge({ ...request, currency: 'IDR' })).toMatchObject({ status: 'succeeded' })
  const refusal = { retryable: false, status: 400, reason: { code: 'amount_too_large' } }
  await expect(stripe.charge({ ...request, key: 'usd', currency: 'USD' })).rejects.toMatchObject(refusal)
})

it("CARD12 the adapters of a process stay under Stripe's rate limit together", async () => {
  Object.assign(fake, { requestsPerSecond: 25, mockUrl: undefined })
  const { id } = fake.add('pm', 'payment_method', { type: 'card' })
  const other = new StripeAdapter(fake)
  await Promise.all([stripe, other].flatMap((one) => Array.from({ length: 20 }, () => one.readCard(id))))
  other.close()
  // On a busy machine, a few requests may arrive closer together than they were sent.
  expect(fake.rateLimited).toBeLessThan(8)
})

it('CARD12 pauses after 429, and sends the refused requests again', async () => {
  Object.assign(fake, { requestsPerSecond: 5, mockUrl: undefined })
  const charges = Array.from({ length: 8 }, (_, at) => charge(testCards.works, `k${at}`).run())
  await Promise.all(charges)
  expect(fake.charges).toHaveLength(8)
  expect(fake.rateLimited).toBeLessThan(8)
})

it('CARD12 gives up after four responses with 429, and does not take that for a refusal', async () => {
  fake.before = () => 429
  await expect(charge(testCards.works).run()).rejects.toMatchObject({ retryable: true, status: 429 })
  expect(fake.requests).toHaveLength(4)
})

it('tells a decline, a request for 3-D Secure and a slow bank apart', async () => {
  const reason = { code: 'insufficient_funds', message: 'This card has insufficient funds.' }
  expect(await charge(testCards.declined).run()).toMatchObject({ status: 'failed', reason })
  expect(await charge(testCards.needs3ds).run()).toMatchObject({ status: 'needs_buyer' })
  expect(await charge(testCards.slow).run()).toMatchObject({ status: 'pending' })
})

it('never takes 500, a lost response or a reused key for a refusal, and charges once', async () => {
  const { request, run } = charge(testCards.works)
  for (const fault of [500, 'lost'] as const) {
    fake.before = () => fault
    await expect(run()).rejects.toMatchObject({ name: 'StripeCallError', retryable: true })
  }
  fake.before = () => undefined
  await expect(stripe.charge({ ...request, amount: 6_000 })).rejects.toMatchObject({ retryable: true })
  const { id } = await run()
  expect(
    await Array.fromAsync(stripe.listPayments({ sinceMs: 0, customerId: request.customerId })),
  ).toMatchObject([{ id }])
})

it('gives up on a request that hangs, and reports a wrong key without quoting it', async () => {
  const wrong = new StripeAdapter({ url: fake.url, key: 'sk_test_wrong' })
  await expect(wrong.readPayment('pi_1')).rejects.toThrow(
    /^Stripe refused the secret key\. Check \w+, or Settings in the office\.$/,
  )
  fake.before = () => new Promise(() => {})
  const impatient = new StripeAdapter({ url: fake.url, key: fake.key, timeoutMs: 20 })
  await expect(impatient.readPayment('pi_1')).rejects.toMatchObject({ retryable: true })
})

it('ends the requests in flight when it is closed', async () => {
  fake.before = () => new Promise(() => stripe.close())
  await expect(stripe.readPayment('pi_1')).rejects.toMatchObject({ retryable: true })
  expect(fake.requests).toHaveLength(1)
})

it('refuses an amount that Stripe cannot charge, without asking', async () => {
  const page = { ...money, ...urls, key: 'k', currency: 'KWD', amount: 5_124 }
  const refusal = { retryable: false, reason: { code: 'amount_too_precise' } }
  await expect(stripe.openPaymentPage(page)).rejects.toMatchObject(refusal)
  expect(fake.requests).toEqual([])
})

it('reports partial, failed and dashboard refunds and disputes as notices about the payment', async () => {
  const { id: paymentId } = await charge(testCards.works).run()
  const refund = await stripe.refund({ key: 'r', metadata, paymentId, part: { amount: 20, currency: 'ISK' } })
  fake.failRefund(refund.id)
  fake.refund({ payment_intent: paymentId, amount: 3_000 })
  fake.dispute(paymentId)
  expect(await Array.fromAsync(stripe.listRefunds(paymentId))).toMatchObject([
    { amount: 30, status: 'succeeded' },
    { amount: 20, status: 'failed', reason: { code: 'expired_or_canceled_card' } },
  ])
  expect(await Array.fromAsync(stripe.listDisputes(paymentId))).toMatchObject([
    { status: 'open', amount: 5_000 },
  ])
  const refusal = { retryable: false, reason: { code: 'charge_disputed' } }
  await expect(stripe.refund({ key: 'r2', metadata, paymentId })).rejects.toMatchObject(refusal)
  expect(await Array.fromAsync(stripe.listNotices(0))).toMatchObject([
    ...Array(4).fill({ kind: 'return', id: paymentId }),
    { kind: 'payment', id: paymentId },
  ])
})

it('accepts only webhooks with a right and recent signature', () => {
  const event = { id: 'evt', object: 'event', created: 1, data: { object: { id: 'cs_1' } } }
  const body = JSON.stringify({ ...event, type: 'checkout.session.completed' })
  const read = (text: string, signature: string) =>
    stripe.readWebhook(Buffer.from(text), signature, fake.webhookSecret)
  expect(read(body, fake.sign(body))).toEqual({ eventId: 'evt', atMs: 1_000, kind: 'checkout', id: 'cs_1' })
  expect(read(`${body} `, fake.sign(body))).toBe('forged')
  expect(read(body, fake.sign(body, 'whsec_other'))).toBe('forged')
  expect(read(body, fake.sign(body, undefined, Date.now() - 3_600_000))).toBe('forged')
  expect(read(body, '')).toBe('forged')
  const other = JSON.stringify({ ...event, type: 'customer.created' })
  expect(read(other, fake.sign(other))).toBe('ignored')
})

it('opens both kinds of page on an account with Managed Payments, and a trial leaves nothing open', async () => {
  fake.hasManagedPayments = true
  await tryPages(stripe, {
    currency: await tryKey(stripe, true),
    backUrl: urls.cancelUrl,
    methods: undefined,
  })
  const pages = fake.all('checkout.session').map(({ mode, status }) => `${mode} ${status}`)
  expect(pages.sort()).toEqual(['payment expired', 'setup expired'])
  expect(
    ['customer', 'payment_intent', 'refund', 'webhook_endpoint'].flatMap((kind) => fake.all(kind)),
  ).toEqual([])
})

it.each([
  [
    /^POST/,
    'Checkout Sessions (write), Customers (write), Payment Intents (write), Charges and Refunds (write).',
  ],
  [/^POST \/v1\/refunds|\/account/, ': Charges and Refunds (write).'],
  [/disputes/, ': Disputes (read).'],
])('a trial names what a key lacks that may not %s', async (forbidden, missing) => {
  fake.forbidden = forbidden
  await expect(tryKey(stripe, false)).rejects.toThrow(missing)
})

it('a trial refuses a live key of an account that is not activated, but not a test key', async () => {
  fake.isActivated = false
  expect(await tryKey(stripe, false)).toBe('USD')
  fake.goLive()
  const live = new StripeAdapter(fake)
  await expect(tryKey(live, false)).rejects.toThrow('Activate it')
  live.close()
})
