/** Desk work on lots that have orders. All tests of one setup share its server and services, and each has its own sale. */
import { Webhook } from 'standardwebhooks'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { systemClock as clock } from '../../../lib/runtime/clock.ts'
import { silentLogger as logger } from '../../../lib/runtime/logger.ts'
import { createMetrics } from '../../../lib/runtime/metrics.ts'
import { startServices } from '../../../lib/runtime/services.ts'
import { MemoryCluster } from '../../../server/testing/memory-cluster.ts'
import { TestHouse } from '../../../server/testing/test-server.ts'
import { knownFeatures } from '../../../state-cluster/index.ts'
import { type Desk, listenForCarrier, localDesk, startAfterSale } from '../index.ts'
import { partyOf, type Reply } from '../kit/party.ts'
import type { Service } from '../kit/service.ts'
import { hasPostgres, testPostgres } from '../testing/postgres.ts'
import { newDatabases } from '../testing/run.ts'
import { connectBooks } from './accounting.ts'
import { salesSource } from './sales-source.ts'

const patience = { timeout: 60_000, interval: 100 }
const charges = { premium: [{ from: 0, basisPoints: 2_500 }], taxBasisPoints: 2_000, taxOn: 'premium' }
const reason = 'A mistake'
const stops: (() => Promise<unknown>)[] = []

const until = (read: () => Promise<unknown>, expected: object) =>
  vi.waitFor(async () => expect(await read()).toMatchObject(expected), patience)

type Postgres = Awaited<ReturnType<typeof testPostgres>>
type Warehouse = Awaited<ReturnType<typeof openWarehouse>>

async function openWarehouse(postgres: Postgres, hasProviders: boolean) {
  const cluster = new MemoryCluster(clock)
  cluster.state.group.features = knownFeatures
  let desk: Desk | undefined
  const house = await TestHouse.openOn(cluster, { orderDesk: () => desk })

  /** By lot and step. */
  const replies = new Map<string, Reply>()
  const asked = new Set<string>()
  const done = new Map<string, { lot: string; act: string }>()
  const party = partyOf(100, async ({ facts: { order }, key, state }) => {
    const lot = order?.auctionId ?? ''
    asked.add(`${lot} ${state}`)
    const reply = replies.get(`${lot} ${state}`) ?? { answer: 'done', facts: {} }
    if (reply.answer === 'done') done.set(key, { lot, act: `${state} ${order?.total}` })
    return reply
  })

  const urls = await newDatabases(postgres)
  const books = connectBooks(cluster)
  const outage = { isOn: false, timeline: '' }
  const { started: running, stop } = await startServices({ clock, logger }, (start) =>
    startAfterSale(start, {
      clock,
      logger,
      random: Math.random,
      metrics: createMetrics({ withProcess: false }),
      urlOf: (name) => urls[name],
      source: salesSource(cluster, logger),
      books: {
        ...books,
        readChanges: async (wanted) => ({ ...(await books.readChanges(wanted)), timeline: outage.timeline }),
        async readStanding(named) {
          if (!outage.isOn) return await books.readStanding(named)
          throw new Error('the books are down')
        },
      },
      parties: hasProviders ? { payments: party, distribution: party, delivery: party } : {},
    }),
  )
  desk = localDesk(running, clock)
  stops.push(stop, () => house.close())

  const send = (path: string, body?: object, token = house.operatorToken) => house.ask(path, { token, body })
  // biome-ignore lint/suspicious/noExplicitAny: responses are free JSON here
  const ask = async (...request: Parameters<typeof send>): Promise<any> => {
    const answer = await send(...request)
    expect(answer.status, answer.text).toBeLessThan(300)
    return answer.body
  }
  return { cluster, house, running, replies, asked, done, outage, send, ask }
}

const register = ({ ask }: Warehouse, details: object = { postalAddress: '1 Main St' }) =>
  ask('/buyers', { name: 'Ann', ...details })

/** Resolves with the status of the response to a carrier's signed report. */
async function reportAsCarrier({ running }: Warehouse, report: object): Promise<number> {
  const secret = `whsec_${'A'.repeat(32)}`
  const options = { host: '127.0.0.1', port: 0, clock, logger }
  const { close, url } = await listenForCarrier(running.delivery as Service, secret, options, running.books)
  stops.push(async () => close())

  const body = JSON.stringify(report)
  const now = new Date()
  const headers = {
    'webhook-id': 'a',
    'webhook-timestamp': String(Math.floor(now.getTime() / 1_000)),
    'webhook-signature': new Webhook(secret).sign('a', now, body),
  }
  return (await fetch(`${url}/carrier`, { method: 'POST', headers, body })).status
}

/** Sells a lot for 130.00 with its charges. The provider of the step `stopAt` has its request, and does not decide until `resume`. */
async function sell(
  warehouse: Warehouse,
  { stopAt = '', sale = '', number = '1', deposit = 0, isPickUp = false } = {},
) {
  const { ask, asked, done, replies, running, send } = warehouse
  const buyer = await register(warehouse, isPickUp ? {} : undefined)
  const deposits = deposit > 0 && { deposit: { least: deposit, multiple: 10 } }
  const saleId = sale || (await ask('/sales', { title: 'Clocks', charges, ...deposits })).id
  const terms = { lot: number, title: 'A clock', openingBid: 10_000, durationMs: 3_600_000 }
  const { id: lot } = await ask(`/sales/${saleId}/lots`, terms)
  replies.set(`${lot} ${stopAt}`, { answer: 'unknown' })
  await ask(`/sales/${saleId}/paddle`, {}, buyer.token)
  if (deposits)
    await ask(`/sales/${saleId}/deposits`, {
      bidderId: buyer.id,
      kind: 'received',
      amount: deposit,
      reference: 'd1',
    })
  await ask('/bids', { auctionId: lot, amount: 10_000 }, buyer.token)
  await ask(`/auctions/${lot}/close`, {})

  const orders = async () => (await ask(`/after-sale/orders?auction=${lot}`)).orders
  const { id } = await vi.waitUntil(async () => (await orders())[0], patience)
  if (stopAt !== '') await vi.waitUntil(() => asked.has(`${lot} ${stopAt}`), patience)
  const invoice = async () => {
    await ask(`/sales/${saleId}/invoices`, {})
    return await ask(`/invoices/${(await orders())[0].invoiceId}`)
  }
  const onInvoice = async (path: string, body = {}) => ask(`/invoices/${(await invoice()).id}/${path}`, body)
  const tryMark = (status: string) => send(`/after-sale/orders/${id}/mark`, { status, method: 'cheque' })

  return {
    id,
    buyer,
    saleId,
    orders,
    invoice,
    onInvoice,
    tryMark,
    /** Also checks that the lot has no other order. */
    reaches: (expected: object) => until(orders, [{ id, ...expected }]),
    ends: () => vi.waitUntil(async () => (await orders())[0].waitsFor === undefined, patience),
    acts: () => [...done.values()].filter((one) => one.lot === lot).map(({ act }) => act),
    onPurchase: async (path: string, body = {}) =>
      ask(`/purchases/${(await orders())[0].purchaseId}/${path}`, { reason, ...body }),
    payRest: async () => onInvoice('payments', { amount: (await invoice()).balance, method: 'transfer' }),
    bounce: async () =>
      onInvoice(`payments/${(await invoice()).payments[0].id}/undo`, { reason, bounced: true }),
    async mark(...statuses: string[]) {
      for (const status of statuses) await until(() => tryMark(status), { status: 200 })
    },
    async resume(reply: Reply = { answer: 'done', facts: {} }) {
      replies.set(`${lot} ${stopAt}`, reply)
      for (const name of ['payments', 'distribution', 'delivery'] as const) await running[name]?.wake([id])
    },
    /** Resolves once a service has asked the books, and keeps the order back. */
    isHeldBy: (service: 'payments' | 'distribution' | 'delivery', waitsFor = 'clearance') =>
      until(
        async () => running[service]?.reader.rows('select facts from orders where order_id = $1', [id]),
        [{ facts: { waitsFor } }],
      ),
  }
}

describe.skipIf(!hasPostgres)('orders follow the desk', () => {
  let automatic: Warehouse
  let manual: Warehouse
  beforeAll(async () => {
    const postgres = await testPostgres()
    automatic = await openWarehouse(postgres, true)
    manual = await openWarehouse(postgres, false)
  })
  afterAll(async () => {
    for (const stop of stops) await stop()
  })
  const delivered = { state: 'delivered' }
  const once = ['taking 13000', 'preparing 13000', 'delivering 13000']

  test('AFTER34 a higher price holds a lot, and its delivery is recorded once it is paid', async () => {
    const sold = await sell(automatic, { stopAt: 'preparing' })
    await sold.onPurchase('correction', { price: 11_000 })
    await sold.resume()
    await sold.isHeldBy('delivery')
    await sold.reaches({ state: 'prepared', hold: 'unpaid', waitsFor: 'payment', total: 14_300, due: 1_300 })
    await sold.payRest()
    await sold.reaches(delivered)
    expect(sold.acts()).toEqual(['taking 13000', 'preparing 13000', 'delivering 14300'])
    await until(() => automatic.ask('/after-sale/totals'), {
      totals: expect.arrayContaining([
        expect.objectContaining({ event: 'OrderAmended', orders: 1, total: '14300' }),
      ]),
    })

    await until(sold.invoice, { lines: [{ handover: 'delivered', collectedAt: expect.any(Number) }] })
  })

  test('AFTER34 nothing leaves while the books cannot be read', async () => {
    const { outage, running } = automatic
    const sold = await sell(automatic, { stopAt: 'preparing' })
    outage.isOn = true
    await running.distribution?.answer({ orderId: sold.id, state: 'preparing', answer: 'done' })
    await until(async () => running.delivery?.reader.rows('select from orders where attempts > 0'), [{}])
    await sold.reaches({ state: 'prepared' })
    expect(sold.acts()).toEqual(['taking 13000'])
    outage.isOn = false
    await sold.reaches(delivered)
  })

  test('AFTER26 a lot is not sent when a restore forgets its collection', async () => {
    const sold = await sell(automatic, { stopAt: 'preparing' })
    await sold.onInvoice('collection')
    await sold.resume()
    await sold.isHeldBy('delivery')

    const { outage, running } = automatic
    const listRetried = async () =>
      running.delivery?.reader.rows('select from orders where attempts > 0 and due_ms is not null')
    Object.assign(outage, { isOn: true, timeline: 'restored' })
    await until(listRetried, [{}])
    const { invoices } = await automatic.ask(`/sales/${sold.saleId}/invoices`)
    await automatic.ask(`/invoices/${invoices[0].id}/collection`, { collected: false })
    outage.isOn = false
    await sold.reaches({ parkedReason: expect.stringContaining('collected before a restore') })
    expect(sold.acts()).toEqual(['taking 13000', 'preparing 13000'])
  })

  describe.concurrent('with providers', () => {
    test.each(['taking', 'preparing', 'delivering'])(
      'AFTER33 two lower prices during %s move no money',
      async (stopAt) => {
        const sold = await sell(automatic, { stopAt })
        await sold.onPurchase('correction', { price: 9_500 })
        await sold.onPurchase('correction', { price: 9_000 })
        await sold.resume()
        await sold.reaches({ ...delivered, total: 11_700, due: 0, position: { toAsk: 0, toRefund: 1_300 } })
        expect(sold.acts()).toHaveLength(3)
        expect(sold.acts()).toEqual(expect.arrayContaining(['taking 13000', `${stopAt} 13000`]))
      },
    )

    test.each(['taking', 'preparing', ''])(
      'AFTER33 a merge during "%s" takes the order and its money along',
      async (stopAt) => {
        const sold = await sell(automatic, { stopAt })
        if (stopAt === '') await sold.reaches(delivered)
        const { id, token } = await register(automatic)
        await automatic.ask(`/buyers/${id}/merge`, { duplicateId: sold.buyer.id })
        await sold.resume()
        await sold.reaches({ ...delivered, buyerId: id })
        await until(sold.invoice, {
          bidderId: id,
          status: 'paid',
          lines: [{ collectedAt: expect.any(Number) }],
        })
        await until(() => automatic.ask('/after-sale/orders', undefined, token), {
          orders: [{ id: sold.id }],
        })
        expect(sold.acts()).toEqual(once)
      },
    )

    test('AFTER33 a void after a correction refunds what was taken', async () => {
      const sold = await sell(automatic, { stopAt: 'preparing' })
      await sold.onPurchase('correction', { price: 11_000 })
      await sold.onPurchase('void')
      await sold.resume()
      await sold.reaches({ state: 'cancelled' })
      expect(sold.acts().filter((act) => !act.includes('preparing'))).toEqual([
        'taking 13000',
        'refunding 13000',
      ])
    })

    test('AFTER39 freight and a hold by staff each stop a paid lot, which then goes on by itself', async () => {
      const sold = await sell(automatic, { stopAt: 'preparing' })
      const freight = { bidderId: sold.buyer.id, kind: 'shipping', description: 'Freight', amount: 40_000 }
      await automatic.ask(`/sales/${sold.saleId}/invoice-lines`, freight)
      await sold.resume()
      await sold.isHeldBy('delivery')
      await sold.reaches({ state: 'prepared', hold: 'shipping', waitsFor: 'payment' })

      await sold.onPurchase('hold', { reason: 'Chipped' })
      await sold.payRest()
      await sold.reaches({ state: 'prepared', hold: 'staff', waitsFor: 'person' })
      const { id, lines } = await sold.invoice()
      expect(lines[0]).toMatchObject({ hold: 'staff', holdReason: 'Chipped' })
      for (const path of [`/invoices/${id}`, `/after-sale/orders/${sold.id}`])
        expect(JSON.stringify(await automatic.ask(path, undefined, sold.buyer.token))).not.toContain(
          'Chipped',
        )
      expect(sold.acts()).toEqual(['taking 13000', 'preparing 13000'])

      await sold.onPurchase('hold', { held: false })
      await sold.reaches(delivered)
      expect(sold.acts()).toEqual(once)
    })

    async function sellAndMove() {
      const sold = await sell(automatic, { stopAt: 'delivering' })
      const { id, token } = sold.buyer
      await automatic.house.ask(`/buyers/${id}`, {
        method: 'PATCH',
        token,
        body: { postalAddress: '2 Side St' },
      })
      await sold.isHeldBy('delivery', 'address')
      return sold
    }

    test('AFTER42 a request to the carrier is retried with a new address only after staff confirm it', async () => {
      const sold = await sellAndMove()
      await sold.resume()
      await sold.reaches({ state: 'prepared', hold: 'address', waitsFor: 'person' })
      expect(sold.acts()).toEqual(['taking 13000', 'preparing 13000'])

      const [{ addressVersion }] = await sold.orders()
      await automatic.ask(`/after-sale/orders/${sold.id}/mark`, { status: 'packed', addressVersion })
      await sold.reaches(delivered)
    })

    test.each([false, true])(
      'AFTER42 staff can refuse a new address (voided first: %s)',
      async (isVoided) => {
        const sold = await sellAndMove()
        if (isVoided) await sold.onPurchase('void')
        await sold.resume()
        await sold.isHeldBy('delivery', isVoided ? 'staff' : 'address')

        await automatic.ask(`/after-sale/orders/${sold.id}/mark`, { status: 'failed' })
        await sold.reaches({ state: 'cancelled' })
        expect(sold.acts()).toEqual([
          'taking 13000',
          'preparing 13000',
          'unpreparing 13000',
          'refunding 13000',
        ])
      },
    )

    test('AFTER42 a collection does not send the lot to a new address', async () => {
      const sold = await sellAndMove()
      const readAttempts = async () => {
        const query = 'select attempts from orders where order_id = $1'
        const rows = await automatic.running.delivery?.reader.rows<{ attempts: number }>(query, [sold.id])
        return rows?.[0]?.attempts ?? 0
      }
      await sold.onInvoice('collection', { purchaseIds: [(await sold.orders())[0].purchaseId] })
      await sold.reaches({ collected: true })

      await sold.resume()
      const attempts = await readAttempts()
      await vi.waitUntil(async () => (await readAttempts()) > attempts, patience)
      expect(sold.acts()).toEqual(['taking 13000', 'preparing 13000'])
    })

    test('AFTER43 a lot that is sent again is neither refunded nor charged again', async () => {
      const sold = await sell(automatic, { stopAt: 'preparing' })
      await sold.onPurchase('hold')
      await sold.resume()
      await sold.isHeldBy('delivery')
      await automatic.ask(`/after-sale/orders/${sold.id}/mark`, { status: 'failed', sendAgain: true })
      await until(sold.orders, [
        { state: 'paid', hold: 'staff' },
        { id: sold.id, state: 'cancelled' },
      ])

      await sold.onPurchase('hold', { held: false })
      await until(sold.orders, [delivered, { state: 'cancelled' }])
      expect(sold.acts()).toEqual(['taking 13000', 'preparing 13000', 'unpreparing 13000', ...once.slice(1)])
    })

    const refusal = { answer: 'refused', reason: 'No such street' } as const
    const parked = { state: 'prepared', parkedReason: expect.stringContaining('No such street') }

    test("AFTER44 a carrier's refusal keeps the sale, and staff can send the lot again", async () => {
      const sold = await sell(automatic, { stopAt: 'delivering' })
      await sold.resume(refusal)
      await sold.reaches(parked)
      expect((await sold.orders())[0]).not.toHaveProperty('withCarrier')
      expect(await sold.invoice()).toMatchObject({ status: 'paid' })

      await sold.resume()
      await automatic.ask(`/after-sale/orders/${sold.id}/mark`, { status: 'failed', sendAgain: true })
      await until(sold.orders, [delivered, { state: 'cancelled', reason: 'No such street' }])
      expect(sold.acts()).toEqual(['taking 13000', 'preparing 13000', 'unpreparing 13000', ...once.slice(1)])
    })

    test('AFTER44 a retry after a refusal asks the books before the carrier', async () => {
      const sold = await sell(automatic, { stopAt: 'delivering' })
      await sold.resume(refusal)
      await sold.reaches(parked)
      await sold.onPurchase('hold')
      await sold.resume()
      await automatic.ask(`/after-sale/orders/${sold.id}/retry`, {})
      await sold.isHeldBy('delivery')

      await sold.onPurchase('hold', { held: false })
      await sold.reaches(delivered)
      expect(sold.acts()).toEqual(once)
    })

    test('AFTER44 a refused lot that is collected at the desk no longer needs attention', async () => {
      const sold = await sell(automatic, { stopAt: 'delivering' })
      await sold.resume(refusal)
      await sold.reaches(parked)
      await sold.onInvoice('collection')
      await sold.ends()
      await sold.reaches({ ...delivered, collected: true })
    })

    test('AFTER44 voiding the purchase of a refused lot refunds it without a mark', async () => {
      const sold = await sell(automatic, { stopAt: 'delivering' })
      await sold.resume(refusal)
      await sold.reaches(parked)
      await sold.onPurchase('void')
      await sold.reaches({ state: 'cancelled' })
      expect(sold.acts()).toEqual(['taking 13000', 'preparing 13000', 'unpreparing 13000', 'refunding 13000'])
    })

    test('AFTER44 a failure that the carrier reports is refunded only when staff cancel', async () => {
      const sold = await sell(automatic, { stopAt: 'delivering' })
      const report = { orderId: sold.id, status: 'failed', reason: refusal.reason }
      expect(await reportAsCarrier(automatic, report)).toBe(200)
      expect(await reportAsCarrier(automatic, report)).toBe(200)
      await sold.reaches(parked)
      expect(sold.acts()).toEqual(['taking 13000', 'preparing 13000'])

      await sold.mark('failed')
      await sold.reaches({ state: 'cancelled' })
      expect(sold.acts().at(-1)).toBe('refunding 13000')
    })

    test('AFTER35 a collection completes the order, and undoing it resumes the order', async () => {
      const sold = await sell(automatic, { stopAt: 'preparing' })
      await sold.onInvoice('collection')
      await sold.resume()
      await sold.isHeldBy('delivery')
      await sold.reaches({ ...delivered, collected: true })
      await until(() => automatic.ask(`/after-sale/orders/${sold.id}/saga`), { status: 'completed' })
      await sold.onInvoice('collection', { collected: false })
      await until(sold.invoice, { lines: [{ handover: 'delivered' }] })
      expect(await sold.onInvoice('collection', { collected: false })).toMatchObject({
        lines: [{ collectedAt: expect.any(Number) }],
      })
      expect(sold.acts()).toEqual(once)
    })

    test('AFTER35 a collected lot is refunded only after a void and a retry, even if the warehouse misses it', async () => {
      const sold = await sell(automatic, { stopAt: 'preparing' })
      await sold.onInvoice('collection')
      await sold.resume({ answer: 'refused', reason: 'not on its shelf' })
      await sold.isHeldBy('payments')
      await sold.reaches({ ...delivered, collected: true })
      await sold.onPurchase('void')
      await sold.reaches({ waitsFor: 'person', parkedReason: expect.stringContaining('was collected') })
      expect(sold.acts()).toEqual(['taking 13000'])
      await automatic.ask(`/after-sale/orders/${sold.id}/retry`, {})
      await sold.reaches({ state: 'cancelled' })
      expect(sold.acts()).toEqual(['taking 13000', 'refunding 13000'])
    })

    test('AFTER35 AFTER36 a lot with the carrier is collected only by name, and staff are then told', async () => {
      const sold = await sell(automatic, { stopAt: 'delivering' })
      const [line] = (await sold.onInvoice('collection')).lines
      expect([line.handover, line.collectedAt]).toEqual(['with_carrier', undefined])
      await sold.onInvoice('collection', { purchaseIds: [line.id] })
      await sold.reaches({ parkedReason: expect.stringContaining('Check with the carrier') })
      await automatic.ask(`/after-sale/orders/${sold.id}/retry`, {})
      await sold.ends()
    })
  })

  describe.concurrent('with marks by staff', () => {
    const refusal = (text: string) => ({ status: 409, body: { detail: expect.stringContaining(text) } })
    const isListed = (id: string, waitsFor: string) =>
      until(() => manual.ask(`/after-sale/orders?waitsFor=${waitsFor}`), {
        orders: expect.arrayContaining([expect.objectContaining({ id })]),
      })

    test('AFTER34 AFTER36 a marked cheque bounces before packing, and its replacement after delivery', async () => {
      const sold = await sell(manual)
      await sold.mark('paid')
      await isListed(sold.id, 'packing')
      await sold.bounce()
      await isListed(sold.id, 'payment')
      await until(() => sold.tryMark('packed'), refusal('not paid in full'))
      expect(await sold.tryMark('paid')).toMatchObject(refusal('on the invoice'))

      await sold.payRest()
      await sold.mark('packed', 'delivered')
      await sold.bounce()
      await isListed(sold.id, 'person')
      await sold.reaches({ ...delivered, due: 13_000, parkedReason: expect.stringContaining('has left') })
      await sold.payRest()
      await sold.ends()
    })

    test('AFTER34 a write-off is named to staff alone, and a release sends the lot without calling it paid', async () => {
      const sold = await sell(manual)
      await sold.onInvoice('write-off', { reason })
      await sold.reaches({ state: 'created', hold: 'written_off', waitsFor: 'person' })
      const own = await manual.ask(`/after-sale/orders/${sold.id}`, undefined, sold.buyer.token)
      expect(own).toMatchObject({ hold: 'unpaid', due: 13_000, position: { toAsk: 13_000, writtenOff: 0 } })

      await sold.onPurchase('release')
      await sold.reaches({ state: 'released', waitsFor: 'packing' })
      await sold.onPurchase('correction', { price: 9_000 })
      await sold.mark('packed')
      await sold.onPurchase('release', { released: false })
      await until(() => sold.tryMark('delivered'), refusal('written off'))
    })

    test('AFTER34 a refund of goodwill holds nothing back, but a full credit does', async () => {
      const sold = await sell(manual)
      await sold.payRest()
      await sold.onInvoice('credit-notes', { reason, amount: 1_000 })
      await sold.onInvoice('refunds', { amount: 1_000, method: 'cash' })
      await sold.onPurchase('correction', { price: 9_999 })
      await sold.mark('packed')
      await sold.onInvoice('credit-notes', { reason, amount: (await sold.invoice()).total })
      await sold.reaches({ state: 'prepared', hold: 'credited' })
    })

    test('AFTER33 a paid lot stays paid when a merge puts it on one invoice with an unpaid lot', async () => {
      const paid = await sell(manual)
      const unpaid = await sell(manual, { sale: paid.saleId, number: '2' })
      await paid.payRest()
      await manual.ask(`/buyers/${unpaid.buyer.id}/merge`, { duplicateId: paid.buyer.id })
      expect(await paid.invoice()).toMatchObject({ total: 26_000, balance: 13_000 })
      await paid.mark('packed', 'delivered')
      await unpaid.reaches({ state: 'created', due: 13_000 })
    })

    test('AFTER30 a mark records what the buyer was asked for, and a bounced one is never called refunded', async () => {
      const sold = await sell(manual, { deposit: 5_000 })
      await sold.reaches({ due: 8_000, position: { toAsk: 8_000 } })
      await sold.mark('paid')
      expect(await sold.invoice()).toMatchObject({
        paid: 13_000,
        payments: [{ amount: 8_000 }, { method: 'deposit' }],
      })
      await sold.bounce()
      await sold.onPurchase('void')
      await sold.onInvoice('refunds', { amount: 5_000, method: 'cash' })
      await sold.reaches({ state: 'cancelled', settledOn: 'invoice' })
    })

    test('AFTER30 a mark is refused if the bill has changed since staff saw it', async () => {
      const sold = await sell(manual)
      const markPaid = (expectedAmount: number) =>
        manual.send(`/after-sale/orders/${sold.id}/mark`, { status: 'paid', expectedAmount })
      await sold.onInvoice('payments', { amount: 4_000, method: 'cheque' })
      await sold.reaches({ due: 9_000 })
      await sold.bounce()

      await until(() => markPaid(9_000), { status: 409, text: expect.stringContaining('amount has changed') })
      expect(await sold.invoice()).toMatchObject({ balance: 13_000 })
      expect(await markPaid(13_000)).toMatchObject({ status: 200 })
    })

    test('AFTER30 a lot that went to the wrong buyer is not sent again until that order is settled', async () => {
      const sold = await sell(manual)
      await sold.mark('paid', 'packed', 'delivered')
      await until(sold.invoice, { lines: [{ handover: 'delivered' }] })
      const other = await register(manual)
      await manual.ask(`/sales/${sold.saleId}/paddle`, {}, other.token)
      await sold.onPurchase('correction', { bidderId: other.id })
      await until(sold.orders, [{ buyerId: other.id }, { id: sold.id }])

      const [second] = await sold.orders()
      const markPaid = () => manual.send(`/after-sale/orders/${second.id}/mark`, { status: 'paid' })
      await until(markPaid, { status: 409, text: expect.stringContaining(`left under order ${sold.id}`) })

      await until(() => manual.send(`/after-sale/orders/${sold.id}/retry`, {}), { status: 200 })
      await sold.mark('refunded')
      await until(markPaid, { status: 200 })
    })

    test.each([
      ['a replaced address', false, ['2 Side St'], 'address'],
      ['a first address', true, ['2 Side St'], undefined],
      ['a first address that is replaced', true, ['2 Side St', '3 Last St'], 'address'],
    ])('AFTER42 %s between the slip and the mark', async (_, isPickUp, addresses, hold) => {
      const sold = await sell(manual, { isPickUp })
      await sold.mark('paid')
      await sold.isHeldBy('distribution', 'mark')
      const { id, token } = sold.buyer
      for (const postalAddress of addresses)
        await manual.house.ask(`/buyers/${id}`, { method: 'PATCH', token, body: { postalAddress } })

      await sold.mark('packed')
      await sold.reaches({ state: 'prepared' })
      expect((await sold.orders())[0].hold).toBe(hold)
    })

    test('AFTER32 an erasure waits until the parcel is delivered', async () => {
      const sold = await sell(manual)
      await sold.mark('paid')
      await manual.house.ask(`/buyers/${sold.buyer.id}`, { method: 'DELETE', token: sold.buyer.token })
      await sold.reaches({ delivery: { method: 'shipping', address: '1 Main St' } })
      expect(await manual.ask('/erasures')).toMatchObject({ erasures: [{ unpaid: { orders: [sold.id] } }] })
      await sold.mark('packed', 'delivered')
      await until(() => manual.ask('/erasures'), { erasures: [] })
    })
  })
})
