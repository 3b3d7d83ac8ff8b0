/** The after-sale services against the books of a real server, with a generic provider and with a fake Stripe. */
import { create, toBinary } from '@bufbuild/protobuf'
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { systemClock as clock } from '../../../lib/runtime/clock.ts'
import { silentLogger as logger } from '../../../lib/runtime/logger.ts'
import { StripeAdapter } from '../../../lib/stripe/adapter.ts'
import { readPurchases } from '../../../server/index.ts'
import { MemoryCluster } from '../../../server/testing/memory-cluster.ts'
import { TestHouse } from '../../../server/testing/test-server.ts'
import { knownFeatures } from '../../../state-cluster/index.ts'
import { read } from '../../../tests/chaos/audit-orders.ts'
import { testCards } from '../../../tests/support/stripe/account.ts'
import { FakeStripe, type StripeRequest } from '../../../tests/support/stripe/fake-stripe.ts'
import { allDone } from '../after-sale.ts'
import { consumerNames, directBus, localDesk, stripeProvider } from '../index.ts'
import { partyOf, type Request } from '../kit/party.ts'
import { decodeFacts, type Envelope, fullType, UnreadableEvent } from '../schema/events.ts'
import { CreateOrderSchema } from '../schema/martillo/aftersale/v1/events_pb.ts'
import { hasPostgres, testPostgres } from '../testing/postgres.ts'
import { newDatabases, runAfterSale } from '../testing/run.ts'
import { connectBooks } from './accounting.ts'
import { connectResale } from './resale.ts'
import { salesSource } from './sales-source.ts'

const patience = { timeout: 90_000, interval: 100 }
const charges = { premium: [{ from: 0, basisPoints: 2_500 }], taxBasisPoints: 2_000, taxOn: 'premium' }
const terms = { title: 'A clock', openingBid: 10_000, durationMs: 3_600_000 }

async function openHouse({ isRestored = false } = {}) {
  const cluster = new MemoryCluster(clock)
  cluster.state.group.features = knownFeatures
  const house = await TestHouse.openOn(cluster)
  onTestFinished(() => house.close())
  const { operatorToken } = house
  if (isRestored) await cluster.propose(cluster.groupOf(), { type: 'begin_timeline', timeline: 'restored' })
  // biome-ignore lint/suspicious/noExplicitAny: responses are free JSON here
  const ask = async (path: string, body?: object, who?: string, key?: string): Promise<any> => {
    const token = who === undefined ? operatorToken : await house.tokenFor(who, 'bidder', 'seller')
    const answer = await house.ask(path, { token, body, ...(key && { key }) })
    expect(answer.status, answer.text).toBeLessThan(300)
    return answer.body
  }
  let sales = 0
  /** The nth sale has the same id on every server, as it would after a restore. */
  const openLot = async (bids: Record<string, number>, currency = 'EUR') => {
    const { id: sale } = await ask(
      '/sales',
      { title: 'Clocks', charges, currency },
      undefined,
      `sale-${++sales}`,
    )
    const { id: lot } = await ask(`/sales/${sale}/lots`, { ...terms, lot: '1', currency })
    for (const [who, amount] of Object.entries(bids)) {
      await ask(`/sales/${sale}/paddle`, {}, who)
      await ask('/bids', { auctionId: lot, amount, kind: 'exact' }, who)
    }
    const purchases = () => readPurchases(cluster, { bookId: sale })
    const invoice = async () => (await ask(`/sales/${sale}/invoices`, {})).invoices.at(-1)
    const payCash = async () => {
      const { balance, id } = await invoice()
      await ask(`/invoices/${id}/payments`, { amount: balance, method: 'cash' })
    }
    const cancel = async () => ask(`/purchases/${(await purchases())[0]?.id}/void`, { reason: 'A mistake' })
    return { sale, lot, purchases, invoice, payCash, cancel, close: () => ask(`/auctions/${lot}/close`, {}) }
  }
  const sell = async (bids: Record<string, number>, currency?: string) => {
    const lot = await openLot(bids, currency)
    await lot.close()
    return lot
  }
  return { cluster, ask, openLot, sell }
}

/** A generic provider that declines `broke`, and has no answer for `slow` until it is told. */
function openBank() {
  const moves = new Map<string, [string, number]>()
  const bank = {
    isSlow: true,
    asked: new Set<string>(),
    moves: (who: string) => [...moves.values()].filter(([id]) => id === who).map(([, amount]) => amount),
    party: partyOf(100, async ({ facts: { order }, key, state }) => {
      const { buyerId = '', total = 0 } = order ?? {}
      bank.asked.add(buyerId)
      if (buyerId === 'broke') return { answer: 'refused', reason: 'no funds' }
      if (buyerId === 'slow' && bank.isSlow) return { answer: 'unknown' }
      moves.set(key, [buyerId, state === 'taking' ? total : -total])
      return { answer: 'done', facts: { paymentId: 'ok' } }
    }),
  }
  return bank
}

describe.skipIf(!hasPostgres)('orders and the books', () => {
  let server: Awaited<ReturnType<typeof testPostgres>>
  let urls: Awaited<ReturnType<typeof newDatabases>>
  beforeAll(async () => {
    server = await testPostgres()
  })

  async function start({ cluster }: Awaited<ReturnType<typeof openHouse>>, options: object, isNew = true) {
    if (isNew) urls = await newDatabases(server)
    const resale = connectResale(cluster, { clock, logger, ...options })
    const run = await runAfterSale(urls, {
      source: salesSource(cluster, logger),
      books: connectBooks(cluster),
      unpaid: { offerMs: 0, resale },
      ...options,
    })
    const desk = localDesk(run, clock)
    const ordersOf = async (auction: string) => (await desk.orders({ auction, limit: 10 })).toReversed()
    const expectOrders = (lot: string, ...orders: object[]) =>
      vi.waitFor(async () => expect(await ordersOf(lot)).toMatchObject(orders), patience)
    const awaitParked = (text: string) =>
      vi.waitUntil(async () => (await desk.parked(10)).find(({ reason }) => reason?.includes(text)), patience)
    return { ...run, desk, expectOrders, awaitParked }
  }
  const delivered = { state: 'delivered' }
  const cancelled = { state: 'cancelled' }

  test('AFTER24 the payer of a purchase is charged once, only with consent, and the invoice agrees', async () => {
    const house = await openHouse()
    const bank = openBank()
    const { expectOrders } = await start(house, { parties: { payments: bank.party } })
    const ordinary = await house.sell({ ann: 10_000 })
    const { id: reverse } = await house.ask('/auctions', { ...terms, format: 'reverse' }, 'owner')
    await house.ask('/bids', { auctionId: reverse, amount: 8_000, kind: 'exact' }, 'supplier')
    await house.ask(`/auctions/${reverse}/close`, {})
    const floor = await house.openLot({})
    const { paddle } = await house.ask(`/sales/${floor.sale}/paddles`, {
      bidderId: 'bob',
      status: 'approved',
    })
    await house.ask(`/auctions/${floor.lot}/floor-bid`, { paddle, amount: 50_000 })
    await floor.close()

    await expectOrders(ordinary.lot, {
      ...delivered,
      total: 13_000,
      purchaseId: (await ordinary.purchases())[0]?.id,
    })
    expect(await ordinary.invoice()).toMatchObject({ status: 'paid', paid: 13_000 })
    await expectOrders(reverse, { ...delivered, buyerId: 'owner', sellerId: 'supplier' })
    await expectOrders(floor.lot, { state: 'created', unpaidReason: 'no_consent' })
    await floor.payCash()
    await expectOrders(floor.lot, delivered)
    expect(['ann', 'owner', 'supplier', 'bob'].map(bank.moves)).toEqual([[13_000], [8_000], [], []])
  })

  test('AFTER25 a void stops a charge, refunds it, or parks a delivered order', async () => {
    const house = await openHouse()
    const bank = openBank()
    const early = await house.sell({ bob: 10_000 })
    await early.cancel()
    const { awaitParked, desk, expectOrders } = await start(house, { parties: { payments: bank.party } })
    const slow = await house.sell({ slow: 10_000 })
    const twice = await house.sell({ ann: 10_000 })
    await expectOrders(early.lot, cancelled)
    await vi.waitUntil(() => bank.asked.has('slow'), patience)
    await slow.cancel()
    await expectOrders(slow.lot, { path: [{}, { event: 'SaleUndone' }] })
    bank.isSlow = false

    await expectOrders(twice.lot, delivered)
    // The books hear of the delivery after the order, so they may still have the lot with the carrier.
    await house.ask(`/auctions/${twice.lot}/reopen`, { override: ['collected', 'shipping'] })
    await twice.close()
    const { id } = await awaitParked('the lot was delivered')
    await expectOrders(twice.lot, { id, ...delivered }, { state: 'created' })
    await desk.retry(id)
    await expectOrders(twice.lot, cancelled, delivered)
    expect(await twice.invoice()).toMatchObject({ status: 'paid', total: 13_000, balance: 0 })
    await expectOrders(slow.lot, cancelled)
    expect(['bob', 'slow', 'ann'].map(bank.moves)).toEqual([[], [13_000, -13_000], [13_000]])
  })

  test('AFTER25 an order that cannot be delivered voids its purchase, and waits for a refund in cash', async () => {
    const house = await openHouse()
    const { invoice, lot, payCash } = await house.sell({ ann: 10_000 })
    await payCash()
    const decide = (request: Request) =>
      request.state === 'preparing' ? { answer: 'refused', reason: 'broken' } : allDone(request)
    const { awaitParked, expectOrders } = await start(house, { decide })
    await awaitParked('staff must refund')
    const { id, status } = await invoice()
    expect(status).toBe('refund_due')
    await house.ask(`/invoices/${id}/refunds`, { amount: 13_000, method: 'cash' })
    await expectOrders(lot, cancelled)
  })

  test('AFTER24 a payment that only the books remember after a crash is still refunded by its provider', async () => {
    const house = await openHouse()
    const bank = openBank()
    const books = connectBooks(house.cluster)
    const recordPayment = vi.fn(books.recordPayment).mockImplementationOnce(async (report) => {
      await books.recordPayment(report)
      throw new Error('the service crashed')
    })
    const { expectOrders } = await start(house, {
      books: { ...books, recordPayment },
      parties: { payments: bank.party },
      decide: () => ({ answer: 'refused', reason: 'broken' }),
    })
    const { lot } = await house.sell({ ann: 10_000 })
    await expectOrders(lot, cancelled)
    expect(bank.moves('ann')).toEqual([13_000, -13_000])
  })

  test('AFTER23 after a refusal the underbidder gets a fair offer, unless blocked, and a late payment still counts', async () => {
    const house = await openHouse()
    const bank = openBank()
    const offered = await house.sell({ ann: 10_000, broke: 900_000 })
    const blocked = await house.sell({ bob: 10_000, broke: 900_000 })
    await house.ask(`/sales/${blocked.sale}/paddles`, { bidderId: 'bob', status: 'blocked' })
    const { desk, expectOrders } = await start(house, {
      parties: { payments: bank.party },
      secondChanceMs: 600_000,
    })
    const offer = await vi.waitUntil(
      async () => (await desk.offers({ bidder: 'ann', limit: 1 }))[0],
      patience,
    )
    expect(offer).toMatchObject({ status: 'open', hammerPrice: 10_000, total: 13_000 })
    expect(await desk.answerOffer({ id: offer.id, bidder: 'bob', accept: true })).toBeUndefined()
    expect(await desk.answerOffer({ id: offer.id, bidder: 'ann', accept: true })).toMatchObject({
      status: 'accepted',
    })
    await expectOrders(offered.lot, cancelled, { id: offer.id, ...delivered })
    expect(await offered.invoice()).toMatchObject({ bidderId: 'ann', status: 'paid', total: 13_000 })

    await expectOrders(blocked.lot, cancelled)
    await blocked.payCash()
    await expectOrders(blocked.lot, cancelled, { buyerId: 'broke', ...delivered })
    expect(await desk.offers({ bidder: 'bob', limit: 1 })).toEqual([])
    expect(['ann', 'bob', 'broke'].map(bank.moves)).toEqual([[13_000], [], []])
  })

  test('AFTER26 a lot that closes again after a restore is parked, and the forgotten payment is reported', async () => {
    const house = await openHouse()
    const bank = openBank()
    const options = { parties: { payments: bank.party } }
    const first = await start(house, options)
    const { lot } = await house.sell({ ann: 10_000 })
    await first.expectOrders(lot, delivered)
    await first.stop()

    const restored = await openHouse({ isRestored: true })
    const { awaitParked, desk, expectOrders } = await start(restored, options, false)
    await restored.sell({ bob: 20_000 })
    await desk.retry((await awaitParked('before a restore. Settle that order')).id)
    await awaitParked('already has a payment')
    await expectOrders(lot, delivered, { state: 'created', unpaidReason: 'parked' })
    expect(['ann', 'bob'].map(bank.moves)).toEqual([[13_000], []])
  })

  test('AFTER24 a payment that was taken without the books is reported to them later', async () => {
    const house = await openHouse()
    const bank = openBank()
    const real = connectBooks(house.cluster)
    let areBooksOn = false
    const books: typeof real = {
      ...real,
      readChanges: async (wanted) => ({ ...(await real.readChanges(wanted)), isOn: areBooksOn }),
      readStanding: async (named) => (areBooksOn ? await real.readStanding(named) : { status: 'off' }),
    }
    const { expectOrders } = await start(house, { parties: { payments: bank.party }, books })
    const { invoice, lot, purchases } = await house.sell({ ann: 10_000 })
    await expectOrders(lot, { ...delivered, total: 13_000 })

    areBooksOn = true
    await house.openLot({})
    await vi.waitFor(async () => {
      const [purchase] = await purchases()
      expect(purchase).toMatchObject({ payment: 'paid' })
    }, patience)
    expect(await invoice()).toMatchObject({ status: 'paid', paid: 13_000 })
    expect(bank.moves('ann')).toEqual([13_000])
  })

  test('AFTER28 a command starts one order, never charges its buyer, and is answered if it is bad', async () => {
    const house = await openHouse()
    const bank = openBank()
    const answers: object[] = []
    const carry = async (events: readonly Envelope[]) => {
      for (const { data, type } of events)
        for (const known of ['OrderCreated', 'OrderRejected'] as const)
          if (type === fullType(known)) answers.push(decodeFacts(known, data))
    }
    const direct = directBus(consumerNames)
    const consumeCommands = vi.fn()
    const bus = { ...direct, channels: [...direct.channels, { name: 'sender', carry }], consumeCommands }
    const { desk } = await start(house, { bus, parties: { payments: bank.party }, isShared: true })
    const handle = consumeCommands.mock.calls[0]?.[0]
    const valid = {
      commandId: 'c-1',
      item: 'A vase',
      sellerId: 'shop',
      buyerId: 'ann',
      currency: 'EUR',
      price: 500n,
    }
    const send = (changes = {}) =>
      handle(toBinary(CreateOrderSchema, create(CreateOrderSchema, { ...valid, tax: 100n, ...changes })))
    for (const _ of [1, 2]) await send({ price: -1n, currency: 'euro' })
    await Promise.all([send(), send()])
    await send({ price: 900n })
    await send({ commandId: 'c-2', price: 2n ** 53n - 1n })
    await send({ commandId: 'a\0' })
    await expect(handle(Buffer.from('ff', 'hex'))).rejects.toThrow(UnreadableEvent)
    await vi.waitFor(
      () =>
        expect(answers).toMatchObject([
          { commandId: 'c-1', reason: expect.stringMatching(/^currency must .*; price must be at least 1$/) },
          { order: { commandId: 'c-1', item: 'A vase', total: 600, quantity: 1 } },
          { commandId: 'c-1', reason: expect.stringContaining('with other terms') },
          { commandId: 'c-2', reason: 'the total must be below 2^53' },
          { commandId: '', reason: expect.stringMatching(/^command_id must/) },
          { commandId: '', reason: expect.stringContaining('not a CreateOrder') },
        ]),
      patience,
    )

    // Ann's consent to a charge for an auction does not extend to the command.
    const { lot } = await house.sell({ ann: 10_000 })
    const list = () => desk.orders({ buyer: 'ann', limit: 9 })
    const waiting = { item: 'A vase', state: 'created', waitsForStaff: true, providers: { payment: 'staff' } }
    await vi.waitFor(
      async () => expect(await list()).toMatchObject([{ auctionId: lot, ...delivered }, waiting]),
      patience,
    )
    await desk.mark({ id: (await list())[1]?.id ?? '', status: 'paid', by: 'shop' })
    await vi.waitFor(async () => expect(await list()).toMatchObject([delivered, delivered]), patience)
    expect(bank.moves('ann')).toEqual([13_000])
    expect((await house.ask('/payment-problems')).problems).toEqual([])
  })

  test('AFTER27 a process that has lost its partition during a decision does not ask the provider', async () => {
    const house = await openHouse()
    const bank = openBank()
    const books = connectBooks(house.cluster)
    const { lot } = await house.sell({ ann: 10_000 })
    const beginCharge = vi.fn(books.beginCharge).mockImplementationOnce(async (charge) => {
      const decision = await books.beginCharge(charge)
      const holders = `select pid from pg_locks where classid = 4713
        and database = (select oid from pg_database where datname = current_database())`
      const [holder] = await read<{ pid: number }>(urls.payments, holders)
      await read(urls.payments, `select pg_terminate_backend(${holder?.pid})`)
      await vi.waitUntil(async () => {
        const [next] = await read<{ pid: number }>(urls.payments, holders)
        return next !== undefined && next.pid !== holder?.pid
      }, patience)
      return decision
    })
    const ask = vi.fn(bank.party.ask)
    const options = { books: { ...books, beginCharge }, parties: { payments: { ask } }, askMs: 600_000 }
    await (await start(house, { ...options, isShared: true })).expectOrders(lot, delivered)
    expect(ask).toHaveBeenCalledTimes(1)
  })

  async function openStripe() {
    const fake = await FakeStripe.start()
    const adapter = new StripeAdapter(fake)
    onTestFinished(() => {
      adapter.close()
      fake.close()
    })
    return { fake, stripe: stripeProvider(adapter) }
  }

  test.each(['ann', 'bob'])(
    'CARD8 a charge that is pending during a restore keeps %s from being charged for its lot',
    async (buyer) => {
      const house = await openHouse()
      const { fake, stripe } = await openStripe()
      for (const who of ['ann', 'bob']) fake.addCustomer(who, testCards.slow)
      const first = await start(house, { stripe })
      await first.expectOrders((await house.sell({ ann: 10_000 })).lot, { unpaidReason: 'pending' })
      await first.stop()

      const restored = await openHouse({ isRestored: true })
      const { awaitParked } = await start(restored, { stripe })
      const { id } = fake.all('payment_intent')[0] ?? {}
      fake.requests.length = 0
      await restored.sell({ [buyer]: 10_000 })
      const isAsked = ({ method, path }: StripeRequest) => method === 'POST' || path.endsWith(id)
      await vi.waitUntil(() => fake.requests.filter(isAsked).length > 1, patience)
      expect(fake.all('payment_intent')).toHaveLength(1)
      fake.finish(id)
      await awaitParked('already has a payment')
      expect(fake.all('payment_intent')).toHaveLength(1)
    },
  )

  test('CARD11 after a stored 500, an order shows the cause and gets a new key later; its test payment is marked', async () => {
    let aheadMs = 0
    const house = await openHouse()
    const { fake, stripe } = await openStripe()
    fake.addCustomer('ann', testCards.works)
    fake.before = ({ method }) => (method === 'POST' && aheadMs === 0 ? 'stored 500' : undefined)
    const books = connectBooks(house.cluster)
    const readStanding: typeof books.readStanding = async (named) => {
      const standing = await books.readStanding(named)
      if (!('attempt' in standing) || standing.attempt?.status !== 'pending') return standing
      return {
        ...standing,
        attempt: { ...standing.attempt, changedAtMs: standing.attempt.changedAtMs - aheadMs },
      }
    }
    const { desk, expectOrders } = await start(house, { stripe, books: { ...books, readStanding } })
    const { invoice, lot, purchases } = await house.sell({ ann: 10_000 })
    const listKeys = () => fake.requests.filter(({ method }) => method === 'POST').map(({ key }) => key)
    await vi.waitUntil(() => listKeys().length > 1, patience)
    expect(new Set(listKeys()).size).toBe(1)
    expect((await house.ask('/payment-problems')).problems).toMatchObject([
      { kind: 'pending', reason: expect.stringContaining('error 500') },
    ])
    aheadMs = 360_000
    await expectOrders(lot, { ...delivered, testPayment: true, simulated: true })
    expect(fake.charges).toHaveLength(1)
    expect(await purchases()).toMatchObject([{ testPayment: true }])
    expect(await invoice()).toMatchObject({ payments: [{ livemode: false }] })
    const { id = '' } = (await desk.orders({ auction: lot, limit: 1 }))[0] ?? {}
    await vi.waitFor(async () => expect(JSON.stringify(await desk.saga(id))).toContain(' (test)'), patience)
    expect(await desk.totals({ from: 0, to: Date.now() })).toMatchObject({ totals: [] })
  })

  test('AFTER20 Stripe charges once in its own units, and a card problem leaves the order open', async () => {
    const house = await openHouse()
    const { fake, stripe } = await openStripe()
    // The response to the first charge is lost, and Stripe has forgotten the key by the next request.
    fake.before = ({ method }) => {
      if (method === 'GET') fake.idempotencyKeys.clear()
      return method === 'POST' && fake.charges.length === 0 ? 'lost' : undefined
    }
    for (const [who, number] of Object.entries(testCards)) fake.addCustomer(who, number)
    let isBroken = false
    const decide = (request: Request) =>
      isBroken ? { answer: 'refused', reason: 'broken' } : allDone(request)
    const { expectOrders } = await start(house, { stripe, decide })
    const paid = await house.sell({ works: 10_000 }, 'ISK')
    await expectOrders(paid.lot, delivered)
    expect(fake.charges).toMatchObject([{ amount: 1_300_000, currency: 'isk' }])

    const reasons = { declined: 'declined', needs3ds: 'needs_buyer', nobody: 'no_card', slow: 'pending' }
    const lots = []
    for (const [who, unpaidReason] of Object.entries(reasons)) {
      const sold = await house.sell({ [who]: 10_000 })
      await expectOrders(sold.lot, { state: 'created', unpaidReason })
      expect(await sold.invoice()).toMatchObject({ status: 'open', card: { status: unpaidReason } })
      lots.push(sold)
    }
    const [declined, , , slow] = lots
    await declined?.payCash()
    await expectOrders(declined?.lot ?? '', delivered)
    isBroken = true
    fake.finish(fake.all('payment_intent').at(-1)?.['id'])
    await expectOrders(slow?.lot ?? '', cancelled)
    expect(await slow?.invoice()).toMatchObject({ paid: 13_000, refunded: 13_000, balance: 0 })
    expect([fake.all('payment_intent').length, fake.all('refund').length]).toEqual([4, 1])
  })
})
