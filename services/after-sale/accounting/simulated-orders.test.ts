/** Real lots beside the demo's, on services that first simulate every order, as `--demo` did in release 0.10.0. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { systemClock as clock } from '../../../lib/runtime/clock.ts'
import { silentLogger as logger } from '../../../lib/runtime/logger.ts'
import { demoSellerId, oldDemoSellerId } from '../../../protocol/sales/demo.ts'
import { MemoryCluster } from '../../../server/testing/memory-cluster.ts'
import { TestHouse } from '../../../server/testing/test-server.ts'
import { knownFeatures } from '../../../state-cluster/index.ts'
import { type Desk, localDesk } from '../index.ts'
import { hasPostgres, testPostgres } from '../testing/postgres.ts'
import { newDatabases, runAfterSale } from '../testing/run.ts'
import { connectBooks } from './accounting.ts'
import { salesSource } from './sales-source.ts'

const until = (read: () => Promise<unknown>, expected: object) =>
  vi.waitFor(async () => expect(await read()).toMatchObject(expected), { timeout: 60_000, interval: 100 })

async function openHouse() {
  const cluster = new MemoryCluster(clock)
  cluster.state.group.features = knownFeatures
  let desk: Desk | undefined
  const house = await TestHouse.openOn(cluster, { orderDesk: () => desk })
  onTestFinished(() => house.close())
  const urls = await newDatabases(await testPostgres())

  async function startOrders(options: Partial<Parameters<typeof runAfterSale>[1]> = {}) {
    const linked = { source: salesSource(cluster, logger), books: connectBooks(cluster) }
    const running = await runAfterSale(urls, { ...linked, ...options })
    desk = localDesk(running, clock)
    return running
  }

  const send = (path: string, body?: object, token = house.operatorToken) => house.ask(path, { token, body })
  // biome-ignore lint/suspicious/noExplicitAny: responses are free JSON here
  async function ask(...request: Parameters<typeof send>): Promise<any> {
    const answer = await send(...request)
    expect(answer.status, answer.text).toBeLessThan(300)
    return answer.body
  }

  async function sell(sellerToken?: string) {
    const { token } = await ask('/buyers', { name: 'Ann', postalAddress: '1 Main St' })
    const { id: saleId } = await ask('/sales', { title: 'Clocks' }, sellerToken)
    const terms = { lot: '1', title: 'A clock', openingBid: 10_000, durationMs: 3_600_000 }
    const { id: lotId } = await ask(`/sales/${saleId}/lots`, terms, sellerToken)
    await ask(`/sales/${saleId}/paddle`, {}, token)
    await ask('/bids', { auctionId: lotId, amount: 10_000 }, token)
    await ask(`/auctions/${lotId}/close`, {})

    const orders = async () => (await ask(`/after-sale/orders?auction=${lotId}`)).orders
    async function invoice() {
      await ask(`/sales/${saleId}/invoices`, {})
      return await ask(`/invoices/${(await ask(`/sales/${saleId}/invoices`)).invoices[0].id}`)
    }
    return { saleId, lotId, orders, invoice }
  }

  const giveJob = (saleId: string, subject: string, job: string) =>
    house.ask(`/sales/${saleId}/staff/${subject}`, {
      method: 'PUT',
      token: house.operatorToken,
      body: { jobs: [job] },
    })
  return { ask, giveJob, sell, send, startOrders }
}

test.skipIf(!hasPostgres)(
  'AFTER31 AFTER37 only the demo is simulated, and an earlier simulation can be undone',
  async () => {
    const { ask, giveJob, sell, send, startOrders } = await openHouse()
    const path = '/after-sale/undo-simulation'
    const earlier = await startOrders()
    const real = await sell()
    await until(real.invoice, { balance: 0, lines: [{ handover: 'delivered' }] })
    expect((await send(path, {})).status).toBe(409)
    await earlier.stop()

    await startOrders({ providers: {}, simulatesDemo: true })
    const demoSeller = await ask('/tokens', { subject: demoSellerId, roles: ['operator', 'seller'] })
    const ofDemo = await sell(demoSeller.token)
    const later = await sell()
    await until(ofDemo.orders, [{ state: 'delivered', simulated: true, providers: { payment: 'simulated' } }])
    await until(later.orders, [{ state: 'created', waitsForStaff: true }])
    expect(await ask(`/sales/${ofDemo.saleId}/evening`)).toMatchObject({ demo: true })
    const copy = await ask(`/sales/${ofDemo.saleId}/copy`, { title: 'Our own sale' })
    expect(await ask(`/sales/${copy.id}/evening`)).not.toHaveProperty('demo')

    const listed = { lots: [{ auctionId: real.lotId, amount: 10_000, delivery: true }] }
    expect(await ask(path, { dryRun: true })).toMatchObject(listed)
    expect(await ask(path, { of: later.saleId })).toEqual({ lots: [] })

    // Whoever records payments in the sale may undo them, and other staff do not find the lot.
    const { token: staff } = await ask('/tokens', { subject: 'sam', roles: ['seller'] })
    expect(await ask(path, {}, staff)).toEqual({ lots: [] })
    await giveJob(real.saleId, 'sam', 'clerk')
    expect((await send(path, { of: real.saleId }, staff)).status).toBe(403)
    await giveJob(real.saleId, 'sam', 'cashier')
    expect(await ask(path, { of: real.saleId }, staff)).toMatchObject(listed)
    const reopened = await real.invoice()
    expect(reopened).toMatchObject({ status: 'open', balance: 10_000, paid: 0, payments: [] })
    expect(reopened.lines[0]).not.toHaveProperty('collectedAt')
    const totals = await ask(`/sales/${real.saleId}/totals`)
    expect([totals.paid, totals.simulated, totals.outstanding]).toEqual([0, undefined, 10_000])

    await until(real.orders, [{ state: 'created', waitsForStaff: true, due: 10_000 }, { state: 'cancelled' }])
    const [{ id }] = await real.orders()
    for (const status of ['paid', 'packed', 'delivered'])
      await until(() => send(`/after-sale/orders/${id}/mark`, { status }), { status: 200 })
    await until(real.invoice, { balance: 0, lines: [{ handover: 'delivered' }] })
    expect(await ask(path, {})).toEqual({ lots: [] })
    expect(await ask('/after-sale/parked')).toEqual({ parked: [] })
  },
)

test.skipIf(!hasPostgres)(
  "AFTER31 AFTER37 the old demo's id is simulated only in a demo deployment, and its lots can be undone by name",
  async () => {
    const { ask, sell, startOrders } = await openHouse()
    const path = '/after-sale/undo-simulation'
    const { token } = await ask('/tokens', { subject: oldDemoSellerId, roles: ['seller'] })
    const demo = await startOrders({ providers: {}, simulatesDemo: true, isDemo: true })
    const simulated = await sell(token)
    await until(simulated.invoice, { balance: 0, lines: [{ handover: 'delivered' }] })
    await demo.stop()

    await startOrders({ providers: {}, simulatesDemo: true })
    await until((await sell(token)).orders, [{ state: 'created', waitsForStaff: true }])
    expect(await ask(path, { dryRun: true })).toEqual({ lots: [] })
    expect(await ask(path, { of: simulated.saleId })).toMatchObject({
      lots: [{ auctionId: simulated.lotId }],
    })
    expect(await simulated.invoice()).toMatchObject({ status: 'open', paid: 0 })
  },
  60_000,
)
