/** Card payments on a real server that is killed, or restored from a backup. No webhook arrives, and stripe-mock checks every request. */
import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest'
import { folderForTest, runJson } from '../support/backups.ts'
import { call, freePort, type House, martillo, startHouse, until } from '../support/processes.ts'
import { type Json, testCards } from '../support/stripe/account.ts'
import { type Ask, openCardSale } from '../support/stripe/card-sale.ts'
import { FakeStripe, type StripeRequest } from '../support/stripe/fake-stripe.ts'
import { hasStripeMock, startStripeMock } from '../support/stripe/stripe-mock.ts'

let mock: Awaited<ReturnType<typeof startStripeMock>> | undefined
let fake: FakeStripe
let house: House

beforeAll(async () => {
  if (hasStripeMock()) mock = await startStripeMock()
})
afterAll(() => mock?.close())
beforeEach(async () => {
  fake = await FakeStripe.start()
  fake.mockUrl = mock?.url
})
afterEach(async () => {
  await house.stop('SIGKILL')
  fake.close()
  expect(fake.invalid).toEqual([])
})

const stripeEnv = () => ({ MARTILLO_STRIPE_KEY: fake.key, MARTILLO_PAYMENTS_URL: fake.url })

async function start(dataDir: string, port = 0): Promise<void> {
  house = await startHouse({ dataDir, port, env: { ...stripeEnv(), MARTILLO_STRIPE_RECONCILE_MS: '500' } })
}

/** Repeats a request with the same idempotency key until a server responds, as a client would. */
const ask: Ask = async (path, body, token) => {
  const key = randomUUID()
  let response: Awaited<ReturnType<Ask>> | undefined
  await until(
    `a response to ${path}`,
    async () => {
      const options = { token: token ?? house.operatorToken(), body, key }
      response = await call(house.url, body === undefined ? 'GET' : 'POST', path, options).catch(
        () => undefined,
      )
      return response !== undefined && response.status !== 503
    },
    280_000,
  )
  return response as Awaited<ReturnType<Ask>>
}

test('a server that is killed before and after each request to Stripe charges and refunds once', async () => {
  const dataDir = folderForTest()
  const port = await freePort()
  await start(dataDir, port)
  const sale = await openCardSale(ask, fake)
  const byPage = await sale.sell()
  const byCard = await sale.sell()
  const refunded = await sale.sell({ card: testCards.works })
  await sale.must(`/invoices/${refunded.id}/charge`, {})

  const killedAt = new Set<string>()
  let restart: Promise<void> | undefined
  /** Holds the first request of each kind until the server is dead. Resolves to whether it did. */
  async function killAt(side: string, { form, method, path }: StripeRequest): Promise<boolean> {
    const step = [side, method, path.replace(/_\d+/, ''), form['mode']].filter(Boolean).join(' ')
    if (killedAt.has(step)) return false
    killedAt.add(step)
    restart ??= (async () => {
      // The pause only saves restarts: the other flows can reach their next step, and share this kill.
      await new Promise((resolve) => setTimeout(resolve, 300))
      await house.stop('SIGKILL')
      restart = undefined
      fake.idempotencyKeys.clear()
      restarts.push(start(dataDir, port))
    })()
    await restart
    return true
  }
  const restarts: Promise<void>[] = []
  const started = () => restarts.at(-1)
  // A new process can call Stripe before `start` has resolved.
  fake.before = async (request) => {
    await started()
    return (await killAt('before', request)) ? 500 : undefined
  }
  fake.after = (request) => killAt('after', request)

  await Promise.all([
    (async () => {
      fake.submitPage(await sale.checkOut(byPage))
      await sale.must(`/invoices/${byPage.id}/card-check`, {}, byPage.buyer.token)
    })(),
    (async () => {
      await sale.saveCard(byCard.buyer)
      await until(
        async () => 'card' in (await sale.must(`${sale.path}/paddle`, undefined, byCard.buyer.token)),
      )
      await sale.must(`${sale.path}/charges`, {})
    })(),
    sale.must(`/invoices/${refunded.id}/refunds`, { amount: 1_200, method: 'card' }),
  ])
  for (const invoice of [byPage, byCard]) await sale.untilInvoice(invoice, ({ balance }) => balance === 0)
  await sale.untilInvoice(refunded, ({ payments }) => payments[1]?.status === 'succeeded')
  fake.before = () => undefined
  fake.after = () => undefined
  await restart
  await Promise.all(restarts)

  const writes = [
    'checkout/sessions payment',
    'checkout/sessions setup',
    'customers',
    'payment_intents',
    'refunds',
  ]
  const steps = writes.flatMap((path) => [`before POST /v1/${path}`, `after POST /v1/${path}`])
  expect([...killedAt]).toEqual(expect.arrayContaining(steps))
  for (const invoice of [byPage, byCard, refunded]) {
    const charges = sale.chargesOf(invoice)
    expect(charges).toMatchObject([{ amount: 5_000 }])
    const { payments } = await sale.read(invoice)
    expect(payments.filter(({ kind }) => kind === 'payment')).toMatchObject([
      { reference: charges[0]?.['id'] },
    ])
  }
  expect(fake.all('refund')).toMatchObject([{ amount: 1_200 }])
  expect(await sale.read(refunded)).toMatchObject({ refunded: 1_200 })
}, 900_000)

test('a restore from before the payments finds them, and charges nobody again', async () => {
  const folder = folderForTest()
  await start(join(folder, 'first'))
  const sale = await openCardSale(ask, fake)
  const invoiced = await sale.sell({ card: testCards.works })
  const slow = await sale.sell({ card: testCards.slow })
  const leader = await sale.enter()
  await sale.saveCard(leader)
  const openLot = await sale.bid(leader)
  const file = join(folder, 'backup')
  await runJson(['backup', file, '--url', house.url, '--data', house.dataDir])
  const sellAndCharge = async (): Promise<Json> => {
    await sale.must(`/auctions/${openLot}/close`, {})
    await sale.issue(leader)
    const env = { MARTILLO_URL: house.url, MARTILLO_DATA_DIR: house.dataDir }
    return await runJson(['invoice', 'charge-all', sale.id], env)
  }
  expect(await sellAndCharge()).toMatchObject({ charged: 2, pending: 1 })
  fake.refund({ payment_intent: sale.chargesOf(invoiced)[0]?.['id'], amount: 400 })
  await house.stop('SIGKILL')

  fake.idempotencyKeys.clear()
  await runJson(['restore', file, '--live', '--data', join(folder, 'second')])
  // Staff are quicker than the reconciliation.
  fake.before = ({ path }) => (path === '/v1/events' ? 500 : undefined)
  await start(join(folder, 'second'))
  expect(await sellAndCharge()).toEqual({ charged: 0, pending: 1, failed: 0, skipped: 2 })
  expect(await sale.read(invoiced)).toMatchObject({ paid: 5_000, refunded: 400 })
  const { problems } = await sale.must(`${sale.path}/payment-problems`)
  expect(problems).toContainEqual(expect.objectContaining({ bidderId: leader.id, amount: 5_000 }))

  fake.before = () => undefined
  fake.finish(fake.all('payment_intent').find(({ status }) => status === 'processing')?.['id'])
  await sale.untilInvoice(slow, ({ status }) => status === 'paid')
  expect(fake.all('payment_intent')).toHaveLength(3)

  const examine = async (key: string) => {
    const env = { ...stripeEnv(), MARTILLO_STRIPE_KEY: key }
    return (await martillo(['doctor', '--url', house.url, '--data', house.dataDir], env)).stdout
  }
  expect(await examine(fake.key)).toMatch(/warn +Stripe .*test key/)
  expect(await examine('sk_test_wrong')).toMatch(/FAIL +Stripe .*refused the secret key/)
})
