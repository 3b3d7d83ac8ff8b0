/** Card payments against what Stripe does over time: stored errors, expiring events, and the switch from test mode to live mode. */
import { omit } from 'es-toolkit'
import { expect, onTestFinished, test } from 'vitest'
import { type Clock, systemClock } from '../../../../lib/runtime/clock.ts'
import { knownFeatures } from '../../../../state-cluster/index.ts'
import { until } from '../../../../tests/support/processes.ts'
import { testCards, testDebit } from '../../../../tests/support/stripe/account.ts'
import { type Ask, openCardSale } from '../../../../tests/support/stripe/card-sale.ts'
import { FakeStripe } from '../../../../tests/support/stripe/fake-stripe.ts'
import { MemoryCluster } from '../../../testing/memory-cluster.ts'
import { TestHouse } from '../../../testing/test-server.ts'
import { saveCard } from '../provider-payments.ts'

async function open({ livemode = true, terms = {}, settings = {} } = {}) {
  let aheadMs = 0
  const clock: Clock = {
    ...systemClock,
    nowMs: () => systemClock.nowMs() + aheadMs,
    monotonicMs: () => systemClock.monotonicMs() + aheadMs,
  }
  const fake = await FakeStripe.start({ livemode })
  const cluster = new MemoryCluster(clock)
  cluster.state.group.features = knownFeatures
  const startServer = () => {
    const stripe = { stripeKey: fake.key, paymentsUrl: fake.url, stripeReconcileMs: 100 }
    const jwtSecret = 'a secret that every start shares, as a data folder would'
    return TestHouse.openOn(cluster, { clock, settings: { ...stripe, jwtSecret, ...settings } })
  }
  let house = await startServer()
  onTestFinished(async () => {
    await house.close()
    fake.close()
    expect(house.logLines.filter((line) => line.includes('handler_failed'))).toEqual([])
  })
  const ask: Ask = (path, body, token = house.operatorToken) => house.ask(path, { token, body })
  return {
    fake,
    cluster,
    sale: await openCardSale(ask, fake, terms),
    readPage: async (url = '') => (await house.ask(new URL(url).pathname)).text,
    listKeys: (path: string) =>
      fake.requests.filter((one) => one.method === 'POST' && one.path === path).map(({ key }) => key),
    passMinutes(minutes: number): void {
      aheadMs += minutes * 60_000
    },
    async restart(whileOff: () => void): Promise<void> {
      await house.close()
      whileOff()
      house = await startServer()
    },
  }
}

function failWrites(fake: FakeStripe, fault: 'stored 500' | 'stored 500 after', times = 1): void {
  let left = times
  fake.before = ({ method }) => (method === 'POST' && left-- > 0 ? fault : undefined)
}

test.each([1, 3])('CARD11 %i stored errors do not keep a bidder from saving a card', async (times) => {
  const { fake, sale } = await open()
  const buyer = await sale.enter()
  failWrites(fake, 'stored 500', times)
  fake.submitPage((await sale.must(`${sale.path}/card-setup`, {}, buyer.token))['url'])
  await until(async () => 'card' in (await sale.must(`${sale.path}/paddle`, undefined, buyer.token)))
  expect(fake.all('customer')).toHaveLength(1)
})

test('CARD11 a charge with a stored 500 shows its cause, and gets a new key only after five minutes without a payment', async () => {
  const { fake, listKeys, passMinutes, restart, sale } = await open()
  const invoice = await sale.sell({ card: testCards.works })
  failWrites(fake, 'stored 500')
  await sale.must(`/invoices/${invoice.id}/charge`, {})
  expect((await sale.must('/payment-problems'))['problems']).toMatchObject([
    { kind: 'pending', reason: expect.stringMatching(/error 500.*An unknown error/) },
  ])
  expect(await sale.must(`/invoices/${invoice.id}/charge`, {})).toMatchObject({ outcome: 'pending' })
  expect(new Set(listKeys('/v1/payment_intents')).size).toBe(1)
  await restart(() => passMinutes(6))
  await sale.untilInvoice(invoice, ({ status }) => status === 'paid')
  expect(new Set(listKeys('/v1/payment_intents')).size).toBe(2)
  expect(fake.all('payment_intent')).toHaveLength(1)
})

test('CARD11 a charge that succeeded behind a stored 500 is found, even without its event', async () => {
  const { fake, listKeys, passMinutes, restart, sale } = await open()
  const invoice = await sale.sell({ card: testCards.works })
  fake.after = () => fake.expireEvents()
  fake.before = ({ method }) => (method === 'POST' ? 'stored 500 after' : 500)
  expect(await sale.must(`/invoices/${invoice.id}/charge`, {})).toMatchObject({ outcome: 'pending' })
  await restart(() => passMinutes(6))
  fake.before = () => undefined
  await sale.untilInvoice(invoice, ({ status }) => status === 'paid')
  expect(listKeys('/v1/payment_intents')).toHaveLength(1)
})

test('CARD11 a refund with a stored 500 fails with its cause after five minutes, and can be made again', async () => {
  const { fake, listKeys, passMinutes, sale } = await open()
  const invoice = await sale.sell({ card: testCards.works })
  await sale.must(`/invoices/${invoice.id}/charge`, {})
  failWrites(fake, 'stored 500')
  const refund = () => sale.must(`/invoices/${invoice.id}/refunds`, { amount: 900, method: 'card' })
  await refund()
  await until(() => listKeys('/v1/refunds').length > 1)
  expect(await sale.read(invoice)).toMatchObject({ refunded: 900 })
  passMinutes(6)
  await sale.untilInvoice(invoice, ({ refunded }) => refunded === 0)
  expect((await sale.must('/payment-problems'))['problems']).toMatchObject([
    { kind: 'refund_failed', reason: expect.stringContaining('error 500') },
  ])
  await refund()
  expect(fake.all('refund')).toMatchObject([{ amount: 900 }])
})

test('CARD12 refunds and disputes whose events have expired are found at the next start', async () => {
  const { fake, restart, sale } = await open()
  const invoice = await sale.sell({ card: testCards.works })
  await sale.must(`/invoices/${invoice.id}/charge`, {})
  await restart(() => {
    const id = fake.charges[0]?.['id']
    fake.refund({ payment_intent: id, amount: 700 })
    fake.dispute(id)
    fake.expireEvents()
  })
  await sale.untilInvoice(invoice, ({ disputes, refunded }) => refunded === 700 && disputes?.length === 1)
})

test('CARD10 a test payment is marked and stays out of the totals and the till', async () => {
  const { fake, readPage, restart, sale } = await open({ livemode: false })
  const invoice = await sale.sell({ card: testCards.works })
  expect(await readPage(invoice.payUrl)).toContain('test mode')
  await sale.must(`/invoices/${invoice.id}/charge`, {})
  const refund = (amount: number) => sale.must(`/invoices/${invoice.id}/refunds`, { amount, method: 'card' })
  const marked = { livemode: false, simulated: true }
  expect(await refund(1_000)).toMatchObject({ payments: [marked, marked] })
  expect(await readPage(invoice.payUrl)).toContain('No money has moved')
  const readTotals = () => sale.must(`${sale.path}/totals`)
  expect(await readTotals()).toMatchObject({ paid: 0, outstanding: 5_000, testPayments: 4_000 })
  expect(JSON.stringify(await sale.must(`${sale.path}/till`))).not.toContain('card')

  // Refunding the rest needs no Stripe, and lets the buyer pay with real money.
  await restart(() => fake.goLive())
  expect(await refund(4_000)).toMatchObject({ balance: 5_000, payment: { status: 'succeeded' } })
  fake.submitPage(await sale.checkOut(invoice))
  await sale.untilInvoice(invoice, ({ balance }) => balance === 0)
  expect((await sale.read(invoice)).payments.at(-1)).toMatchObject({ livemode: true })
  expect(await readTotals()).toMatchObject({ paid: 5_000, outstanding: 0 })
  expect(await readTotals()).not.toHaveProperty('testPayments')
  expect(JSON.stringify(await sale.must(`${sale.path}/till`))).toContain('card')
})

/** Stores every saved card again as release 0.4.0 did, without its mode. */
async function forgetModes(cluster: MemoryCluster): Promise<void> {
  for (const { bookId, card, payerId } of [...cluster.state.cardPayers.rows()])
    if (card !== undefined) await saveCard(cluster, bookId, payerId, omit(card, ['livemode']))
  expect([...cluster.state.cardPayers.rows()].some(({ card }) => card && 'livemode' in card)).toBe(false)
}

test.each([
  ['a test card', true],
  ['a test card of release 0.4.0', false],
])('CARD10 after a switch to live, a bidder with %s is asked again', async (_, hasMode) => {
  const { cluster, fake, restart, sale } = await open({
    livemode: false,
    terms: { requiresCard: true },
  })
  const buyer = await sale.enter()
  const readPaddle = () => sale.must(`${sale.path}/paddle`, undefined, buyer.token)
  expect((await sale.saveCard(buyer))['card']).toEqual({ brand: 'visa', last4: '4242', test: true })
  expect(await readPaddle()).toMatchObject({ status: 'approved' })
  if (!hasMode) await forgetModes(cluster)
  await restart(() => fake.goLive())
  await until(async () => (await readPaddle())['status'] === 'waiting')
  expect(await readPaddle()).not.toHaveProperty('card')
  expect((await sale.saveCard(buyer))['card']).toEqual({ brand: 'visa', last4: '4242' })
  expect(await readPaddle()).toMatchObject({ status: 'approved' })
})

test('CARD10 a real card survives the upgrade, and a start with a test key', async () => {
  const { cluster, fake, restart, sale } = await open()
  const invoice = await sale.sell({ card: testCards.works })
  const charge = () => sale.must(`/invoices/${invoice.id}/charge`, {})
  await forgetModes(cluster)
  await restart(() => {})
  await until(() => [...cluster.state.cardPayers.rows()].some(({ card }) => card?.livemode))
  await restart(() => Object.assign(fake, { livemode: false }))
  await expect(charge()).rejects.toThrow('is a test key')
  await restart(() => Object.assign(fake, { livemode: true }))
  expect(await charge()).toMatchObject({ outcome: 'charged' })
})

test('a card that Stripe no longer has is forgotten, and is not called declined', async () => {
  const { fake, sale } = await open()
  const invoice = await sale.sell({ card: testCards.works })
  fake.forgetAll()
  expect(await sale.must(`/invoices/${invoice.id}/charge`, {})).toMatchObject({ outcome: 'no_card' })
  expect(await sale.must(`${sale.path}/paddle`, undefined, invoice.buyer.token)).not.toHaveProperty('card')
})

test('MARTILLO_STRIPE_METHODS allows a bank debit for an invoice, but not as a saved card', async () => {
  const { fake, sale } = await open({ settings: { stripeMethods: ['card', 'sepa_debit'] } })
  const invoice = await sale.sell()
  await expect(sale.saveCard(invoice.buyer, testDebit)).rejects.toThrow('does not offer')
  fake.submitPage(await sale.checkOut(invoice), testDebit)
  await sale.untilInvoice(invoice, ({ card }) => card?.status === 'pending')
})

test('a page that Stripe refuses reaches staff and the readiness check with its cause, until one opens', async () => {
  const { fake, sale } = await open()
  const invoice = await sale.sell()
  const readCheck = async () =>
    (await sale.must('/house/readiness'))['checks'].find(({ name }: { name: string }) => name === 'Stripe')
  const readProblems = async () => (await sale.must(`${sale.path}/payment-problems`))['problems']
  for (const [forbidden, cause] of [
    [undefined, 'cannot currently make live charges'],
    [/^POST/, 'The key [key] does not have the required permissions'],
  ] as const) {
    Object.assign(fake, { forbidden, isActivated: false })
    await expect(sale.checkOut(invoice)).rejects.toThrow()
    expect(await readCheck()).toMatchObject({ state: 'fault', detail: expect.stringContaining(cause) })
    expect(await readProblems()).toMatchObject([
      { kind: 'page_failed', invoiceId: invoice.id, reason: expect.stringContaining(cause) },
    ])
  }
  Object.assign(fake, { forbidden: undefined, isActivated: true })
  await sale.checkOut(invoice)
  expect(await readCheck()).toMatchObject({ state: 'well' })
  expect(await readProblems()).toEqual([])
})

test('a dispute that ends in an unknown way goes to staff, even if they dismissed it while it was open', async () => {
  const { fake, sale } = await open()
  const invoice = await sale.sell()
  const { id } = fake.dispute(fake.submitPage(await sale.checkOut(invoice))['payment_intent'])
  const readProblems = async () => (await sale.must(`${sale.path}/payment-problems`))['problems']
  await until('the dispute', async () => (await readProblems()).length === 1)
  await sale.must(`/payment-problems/${(await readProblems())[0].id}/resolution`, { action: 'dismiss' })
  fake.closeDispute(id, 'prevented')
  await until('its end', async () => (await readProblems()).length === 1)
  expect(await readProblems()).toMatchObject([
    { kind: 'dispute', reason: expect.stringContaining('prevented') },
  ])
})
