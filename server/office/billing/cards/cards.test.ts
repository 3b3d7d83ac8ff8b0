import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { systemClock } from '../../../../lib/runtime/clock.ts'
import { type Cluster, openSingleNode } from '../../../../state-cluster/index.ts'
import { removeFolder, temporaryFolder, until } from '../../../../tests/support/processes.ts'
import { type Json, testCards } from '../../../../tests/support/stripe/account.ts'
import { type Ask, openCardSale } from '../../../../tests/support/stripe/card-sale.ts'
import { FakeStripe } from '../../../../tests/support/stripe/fake-stripe.ts'
import { hasStripeMock, startStripeMock } from '../../../../tests/support/stripe/stripe-mock.ts'
import { TestHouse } from '../../../testing/test-server.ts'

const dataDir = temporaryFolder()
let cluster: Cluster
let fake: FakeStripe
let house: TestHouse<Cluster>
let mock: Awaited<ReturnType<typeof startStripeMock>> | undefined

beforeAll(async () => {
  const onFatal = (error: Error) => expect.fail(error.message)
  cluster = await openSingleNode({ dataDir, groupCount: 3, clock: systemClock, onFatal })
  fake = await FakeStripe.start({ livemode: true })
  if (hasStripeMock()) mock = await startStripeMock()
  fake.mockUrl = mock?.url
})
afterEach(() => {
  fake.before = () => undefined
  expect(fake.invalid).toEqual([])
  expect(house.logLines.filter((line) => line.includes('handler_failed'))).toEqual([])
})
afterAll(async () => {
  await cluster.close()
  fake.close()
  mock?.close()
  removeFolder(dataDir)
})

function useServer(settings: () => object = () => ({})): void {
  beforeAll(async () => {
    const stripe = { stripeKey: fake.key, paymentsUrl: fake.url, stripeReconcileMs: 3_600_000 }
    house = await TestHouse.openOn(cluster, { settings: { ...stripe, ...settings() } })
  })
  afterAll(() => house.close())
}

const ask: Ask = (path, body, token = house.operatorToken) => house.ask(path, { token, body })
const openSale = (terms?: object) => openCardSale(ask, fake, terms)
const pathOf = (url = '') => url.slice(house.server.url.length)
const lastPayment = () => fake.all('payment_intent').at(-1) as Json
const problemsOf = async (sale: { path: string }) =>
  (await ask(`${sale.path}/payment-problems`)).body['problems']
const press = async (url = '', headers = {}) =>
  (await fetch(url, { method: 'POST', redirect: 'manual', headers })).headers.get('location') ?? ''

describe('with webhooks', () => {
  useServer(() => ({ stripeWebhookSecret: fake.webhookSecret }))
  const deliver = (event: Json, secret?: string) =>
    fake.deliver(event, `${house.server.url}/stripe/webhook`, secret)
  /** Runs `act`, and returns its events without delivering them. */
  const eventsOf = (act: () => unknown): Json[] => {
    const before = fake.all('event').length
    act()
    return fake.all('event').slice(before)
  }
  const deliverAll = async (act: () => unknown) => {
    for (const event of eventsOf(act)) expect(await deliver(event)).toBe(200)
  }

  test('forged, repeated and out-of-order webhooks leave one payment', async () => {
    const sale = await openSale({ currency: 'ISK' })
    const invoice = await sale.sell()
    const url = await sale.checkOut(invoice)
    await deliverAll(() => expect(() => fake.submitPage(url, testCards.declined)).toThrow())
    expect(await sale.checkOut(invoice)).toBe(url)
    const events = [fake.all('event').at(-1) as Json, ...eventsOf(() => fake.submitPage(url))]
    expect(await deliver(events[1] as Json, 'whsec_other')).toBe(400)
    expect((await house.ask('/stripe/webhook', { body: 'ñ not JSON' })).status).toBe(400)
    expect(await sale.read(invoice)).toMatchObject({ status: 'open' })
    const statuses = await Promise.all(
      [...events, ...events].reverse().map((event) => deliver({ ...event, note: 'añejo 😀' })),
    )
    expect(new Set(statuses)).toEqual(new Set([200]))
    const paid = await sale.read(invoice)
    expect(paid).toMatchObject({
      status: 'paid',
      payments: [{ amount: 5_000, method: 'card', provider: 'stripe' }],
    })
    expect([paid.card, paid.payUrl]).toEqual([undefined, undefined])
    expect(sale.chargesOf(invoice)).toMatchObject([{ amount: 500_000 }])
  })

  test('a webhook that cannot be checked is not acknowledged, and one about another deployment is ignored', async () => {
    const sale = await openSale()
    const invoice = await sale.sell()
    const url = await sale.checkOut(invoice)
    const [event = {}] = eventsOf(() => fake.submitPage(url))
    fake.before = () => 500
    expect(await deliver(event)).toBe(502)
    fake.before = () => undefined
    const { id, invoice_settings } = fake.addCustomer('other', testCards.works)
    const form = {
      amount: 900,
      currency: 'usd',
      customer: id,
      payment_method: invoice_settings.default_payment_method,
    }
    const others = [
      {},
      { book_id: 'theirs', buyer_id: 'bob' },
      { book_id: sale.id, buyer_id: 'bob', deployment: 'x' },
    ]
    await deliverAll(() => others.map((metadata) => fake.chargeOffSession({ ...form, metadata })))
    expect((await ask('/payment-problems')).body['problems']).toEqual([])
  })

  test('a card payment while a cashier takes cash is shown as an overpayment, and can be refunded', async () => {
    const sale = await openSale()
    const invoice = await sale.sell()
    const url = await sale.checkOut(invoice)
    // The buyer pays while the server is closing the page.
    fake.before = ({ path }) => void (path.endsWith('/expire') && fake.submitPage(url))
    await sale.must(`/invoices/${invoice.id}/payments`, { amount: 5_000, method: 'cash' })
    await sale.untilInvoice(invoice, ({ overpaid }) => overpaid === 5_000)
    const [problem] = await problemsOf(sale)
    expect(problem).toMatchObject({ kind: 'overpaid', amount: 5_000 })
    await sale.must(`/payment-problems/${problem.id}/resolution`, { action: 'refund', note: 'Paid twice' })
    await until(() => fake.refunded(lastPayment()['id']) === 5_000)
    expect(await sale.read(invoice)).toMatchObject({ balance: 0 })
  })

  test('a credit note closes the open page, and the next page asks for the new balance', async () => {
    const sale = await openSale()
    const invoice = await sale.sell()
    const url = await sale.checkOut(invoice)
    await sale.must(`/invoices/${invoice.id}/credit-notes`, { reason: 'Scratched', amount: 1_000 })
    await until(() => fake.all('checkout.session').at(-1)?.['status'] === 'expired')
    expect(() => fake.submitPage(url)).toThrow('no longer open')
    expect(fake.submitPage(await sale.checkOut(invoice))).toMatchObject({ amount_total: 4_000 })
  })

  test('the pay page needs no sign-in, hides the buyer, and starts a payment only on a POST', async () => {
    const sale = await openSale()
    const invoice = await sale.sell()
    const path = pathOf(invoice.payUrl)
    const pages = fake.all('checkout.session').length
    const { text } = await house.ask(path)
    expect(text).toMatch(new RegExp(`${invoice.number}.*50\\.00.*Pay by card`, 's'))
    expect(text).not.toMatch(/Ann|Basket/)
    expect((await house.ask(path, { headers: { 'accept-language': 'es' } })).text).toContain(
      'Pagar con tarjeta',
    )
    expect((await house.ask(`${path}0`)).status).toBe(404)
    expect(fake.all('checkout.session')).toHaveLength(pages)
    const [first, second] = await Promise.all([press(invoice.payUrl), press(invoice.payUrl)])
    expect(second).toBe(first)
    const back = pathOf(fake.submitPage(first, testCards.slow)['success_url'])
    expect((await house.ask(back)).text).toContain('do not pay again')
    expect(await press(invoice.payUrl)).toBe('?problem=pending')
    fake.finish(lastPayment()['id'])
    expect((await house.ask(back)).text).toContain('This invoice is paid')
  })

  test('behind a proxy, the buyer returns to the address by which they came', async () => {
    const invoice = await (await openSale()).sell()
    const backOf = async (headers: object) =>
      fake.get((await press(invoice.payUrl, headers)).split('/').at(-1) ?? '')['success_url']
    const origin = 'https://gala.example'
    expect(await backOf({ origin, 'x-forwarded-host': 'gala.example' })).toBe(
      `${origin}${pathOf(invoice.payUrl)}?check`,
    )
    expect(await backOf({ origin })).toBe(`${invoice.payUrl}?check`)
  })

  test('refuses other buyers, a foreign return address, and an amount that Stripe cannot charge', async () => {
    const sale = await openSale()
    const invoice = await sale.sell()
    const small = await sale.sell({ amount: 20 })
    const path = `/invoices/${invoice.id}/card-checkout`
    expect((await ask(path, {}, small.buyer.token)).status).toBe(404)
    expect((await ask(`/invoices/${invoice.id}/charge`, {}, invoice.buyer.token)).status).toBe(403)
    expect((await ask(path, { returnTo: 'https://other.example' })).status).toBe(400)
    await expect(sale.checkOut(small)).rejects.toThrow(/card_refused.*below the smallest/)
  })

  test('charging all invoices tells the outcomes apart, and a repeat charges nobody twice', async () => {
    const sale = await openSale()
    const invoices = []
    for (const card of Object.values(testCards)) invoices.push(await sale.sell({ card }))
    invoices.push(await sale.sell())
    await sale.checkOut(invoices[0] as (typeof invoices)[number])
    expect(await sale.must(`${sale.path}/charges`, {})).toEqual({
      charged: 1,
      pending: 1,
      failed: 2,
      skipped: 1,
    })
    await Promise.all([1, 2].map(() => sale.must(`${sale.path}/charges`, {})))
    expect((await Promise.all(invoices.map(sale.read))).map(({ card }) => card)).toMatchObject([
      undefined,
      { status: 'declined', reason: 'This card has insufficient funds.', payBy: expect.any(Number) },
      { status: 'needs_buyer' },
      { status: 'pending' },
      { status: 'no_card' },
    ])
    const slow = fake.all('payment_intent').filter(({ status }) => status === 'processing')
    await deliverAll(() => slow.map(({ id }) => fake.finish(id)))
    for (const invoice of invoices.slice(1, 3)) {
      const url = await sale.checkOut(invoice)
      await deliverAll(() => fake.submitPage(url))
    }
    expect(invoices.map((one) => sale.chargesOf(one).length)).toEqual([1, 1, 1, 1, 0])
    expect(await problemsOf(sale)).toEqual([])
  })

  test('the latest saved card counts, whichever webhook comes last', async () => {
    const sale = await openSale()
    const buyer = await sale.enter()
    const open = async () =>
      (await sale.must(`${sale.path}/card-setup`, { returnTo: '#/account' }, buyer.token))['url']
    const first = await open()
    const second = await open()
    const events = eventsOf(() => [fake.submitPage(first, testCards.declined), fake.submitPage(second)])
    for (const event of events.reverse()) await deliver(event)
    const card = { brand: 'visa', last4: '4242' }
    expect((await sale.must(`${sale.path}/paddle`, undefined, buyer.token))['card']).toEqual(card)
    expect((await sale.must(`${sale.path}/paddles`))['paddles']).toMatchObject([{ card }])
  })

  test('refunds can be partial, be repeated, fail later or come from the dashboard, and disputes are shown', async () => {
    const sale = await openSale()
    const invoice = await sale.sell({ card: testCards.works })
    expect(await sale.must(`/invoices/${invoice.id}/charge`, {})).toMatchObject({
      outcome: 'charged',
      balance: 0,
    })
    const { id } = lastPayment()
    const refund = (amount: number, reference: string) =>
      ask(`/invoices/${invoice.id}/refunds`, { amount, method: 'card', reference })
    const payment = { kind: 'refund', amount: 1_000, provider: 'stripe', status: 'succeeded' }
    for (const _ of [1, 2])
      expect((await refund(1_000, 'a')).body).toMatchObject({ refunded: 1_000, payment })
    expect((await refund(4_001, 'b')).body['code']).toBe('over_balance')
    expect(fake.refunded(id)).toBe(1_000)
    await deliverAll(() => [
      fake.failRefund(fake.all('refund').at(-1)?.['id']),
      fake.refund({ payment_intent: id, amount: 300 }),
      fake.dispute(id),
    ])
    expect(await sale.read(invoice)).toMatchObject({ refunded: 300, disputes: [{ status: 'open' }] })
    expect((await refund(500, 'c')).body).toMatchObject({
      code: 'card_refused',
      detail: expect.stringContaining('disputed'),
    })
    expect(await sale.read(invoice)).toMatchObject({ refunded: 300 })
    expect((await ask(`/invoices/${invoice.id}/charge`, {})).body['outcome']).toBe('taken_back')
  })

  test('after a change to another account, old pages and cards are replaced', async () => {
    const sale = await openSale()
    const invoice = await sale.sell({ card: testCards.works })
    const old = await sale.checkOut(invoice)
    fake.forgetAll()
    fake.idempotencyKeys.clear()
    expect(await sale.checkOut(invoice)).not.toBe(old)
    expect(await sale.saveCard(invoice.buyer, testCards.needs3ds)).toMatchObject({ card: { last4: '3184' } })
  })

  test('while Stripe hangs, bids and cash go on, and a charge that is no longer owed is not sent', async () => {
    const sale = await openSale()
    const invoices = []
    for (let count = 0; count < 9; count++) invoices.push(await sale.sell({ card: testCards.works }))
    const held: (() => void)[] = []
    fake.before = ({ path }) =>
      path === '/v1/payment_intents'
        ? new Promise((resolve) => held.push(() => resolve(undefined)))
        : undefined
    const charging = sale.must(`${sale.path}/charges`, {})
    await until(() => held.length === 8)
    const sent = fake.requests.map(({ form }) => form['metadata']?.invoice_id)
    const waiting = invoices.find(({ id }) => !sent.includes(id)) as (typeof invoices)[number]
    await sale.bid(await sale.enter())
    await sale.must(`/invoices/${waiting.id}/payments`, { amount: 5_000, method: 'cash' })
    fake.before = () => undefined
    for (const release of held) release()
    await charging
    for (const invoice of invoices) await sale.untilInvoice(invoice, ({ balance }) => balance === 0)
    expect(invoices.map((one) => sale.chargesOf(one).length)).toEqual(
      invoices.map((one) => (one === waiting ? 0 : 1)),
    )
  })
})

describe('without webhooks', () => {
  useServer(() => ({ stripeReconcileMs: 200 }))

  test('reconciliation finds a saved card, a payment and a refund from the dashboard', async () => {
    expect((await house.ask('/stripe/webhook', { body: {} })).status).toBe(404)
    const sale = await openSale()
    const invoice = await sale.sell()
    fake.submitPage((await sale.must(`${sale.path}/card-setup`, {}, invoice.buyer.token))['url'])
    fake.submitPage(await sale.checkOut(invoice))
    fake.refund({ payment_intent: lastPayment()['id'], amount: 700 })
    await sale.untilInvoice(invoice, ({ paid, refunded }) => paid === 5_000 && refunded === 700)
    await until(
      async () => 'card' in (await sale.must(`${sale.path}/paddle`, undefined, invoice.buyer.token)),
    )
  })

  test.each([500, 'lost'] as const)('a charge and a refund that get %s are finished once', async (fault) => {
    const sale = await openSale()
    const invoice = await sale.sell({ card: testCards.works })
    const whileFailing = async (path: string, body: object) => {
      let hasPosted = false
      fake.before = ({ method }) => {
        hasPosted ||= method === 'POST'
        return hasPosted ? fault : undefined
      }
      const response = await sale.must(`/invoices/${invoice.id}/${path}`, body)
      fake.idempotencyKeys.clear()
      fake.before = () => undefined
      return response
    }
    expect(await whileFailing('charge', {})).toMatchObject({ outcome: 'pending' })
    await sale.untilInvoice(invoice, ({ status }) => status === 'paid')
    expect(await whileFailing('refunds', { amount: 900, method: 'card' })).toMatchObject({
      payment: { status: 'pending' },
    })
    await sale.untilInvoice(invoice, ({ payments }) => payments[1]?.status === 'succeeded')
    expect(sale.chargesOf(invoice).map(({ id }) => fake.refunded(id))).toEqual([900])
  })
})

describe('with a wrong key', () => {
  useServer(() => ({ stripeKey: 'sk_test_wrong' }))

  test('the error names the setting but not the key, and cash still works', async () => {
    const sale = await openSale()
    const invoice = await sale.sell()
    await expect(sale.checkOut(invoice)).rejects.toThrow(/stripe_unavailable.*MARTILLO_STRIPE_KEY/)
    expect(await press(invoice.payUrl)).toBe('?problem=unavailable')
    await sale.must(`/invoices/${invoice.id}/payments`, { amount: 5_000, method: 'cash' })
    expect(house.logLines.join()).toContain('key_refused')
    expect(house.logLines.join()).not.toContain('sk_test_wrong')
  })
})

describe('without a key', () => {
  useServer(() => ({ stripeKey: undefined }))

  test('invoices have no pay link, and a payment from a card terminal is refunded by hand', async () => {
    const sale = await openSale()
    const invoice = await sale.sell()
    expect(invoice.payUrl).toBeUndefined()
    await expect(sale.checkOut(invoice)).rejects.toThrow('cards_off')
    for (const what of ['payments', 'refunds'])
      await sale.must(`/invoices/${invoice.id}/${what}`, { amount: 5_000, method: 'card' })
  })
})
