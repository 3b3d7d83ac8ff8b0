/** The after-sale services as separate processes on the direct bus, behind a server. One of them goes back to the last release. */
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { Webhook } from 'standardwebhooks'
import { expect, onTestFinished, test, vi } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import { hasPostgres, testPostgres } from '../../services/after-sale/testing/postgres.ts'
import { read } from '../chaos/audit-orders.ts'
import { Door } from '../chaos/door.ts'
import { openLimits } from '../chaos/drill.ts'
import { folderForTest } from '../support/backups.ts'
import { houseHttp } from '../support/bidder.ts'
import { openOrderServices } from '../support/order-services.ts'
import { builtMain, call, freePort, martillo, succeeded } from '../support/processes.ts'
import { lastRelease, unpackRelease } from '../support/releases.ts'
import { Station } from '../support/station.ts'

const patience = { timeout: 120_000, interval: 200 }
const secret = `whsec_${'A'.repeat(32)}`

/** The provider refuses the buyers in `broke`, and the carrier answers only by webhook. */
async function open(broke: ReadonlySet<string>) {
  const postgres = await testPostgres()
  const party = await Door.open(async (request, response) => {
    const { order, want } = (await json(request)) as { want: string; order: { buyerId: string } }
    if (want === 'delivering') response.statusCode = 202
    if (broke.has(order.buyerId)) response.statusCode = 402
    response.end()
  })
  onTestFinished(() => party.close())
  const carrierPort = await freePort()
  const house = await openOrderServices(
    async (name) => ({
      [`MARTILLO_${name.toUpperCase()}_DATABASE_URL`]: await postgres.urlOf(name),
      MARTILLO_PAYMENTS_URL: party.url,
      MARTILLO_DISTRIBUTION_URL: party.url,
      MARTILLO_DELIVERY_URL: party.url,
      MARTILLO_CARRIER_WEBHOOK_PORT: String(carrierPort),
      MARTILLO_CARRIER_WEBHOOK_SECRET: secret,
      MARTILLO_SECOND_CHANCE_MS: '3600000',
      MARTILLO_RELIST_MS: '3600000',
    }),
    { ...openLimits },
  )
  onTestFinished(() => house.close())
  const reportDelivered = async (orderId: string): Promise<number> => {
    const body = JSON.stringify({ orderId, status: 'delivered', trackingNumber: 'MX-1' })
    const now = new Date()
    const headers = {
      'webhook-id': 'a',
      'webhook-timestamp': String(Math.floor(now.getTime() / 1_000)),
      'webhook-signature': new Webhook(secret).sign('a', now, body),
    }
    return (await fetch(`http://127.0.0.1:${carrierPort}/carrier`, { method: 'POST', headers, body })).status
  }
  return { house, reportDelivered }
}

test.runIf(hasPostgres)(
  'AFTER19 AFTER23 COMPAT4 across five processes, an unpaid lot goes to the underbidder or is listed again',
  async () => {
    const broke = new Set<string>()
    const { house, reportDelivered } = await open(broke)
    const token = house.operatorToken()
    const operator = houseHttp(house.url, token)
    const register = (name: string) => operator.registerBuyer({ name, interests: [] })
    const third = await register('Cy')
    const second = await register('Bo')
    const first = await register('Ada')
    broke.add(first.id)
    const sell = async (title: string, bidders: readonly (typeof first)[]): Promise<void> => {
      const { id } = await operator.createAuction({ title, openingBid: 100, durationMs: 3_600_000 })
      for (const [at, { token }] of bidders.entries())
        expect(
          await call(house.url, 'POST', '/bids', {
            token,
            body: { auctionId: id, amount: 1_000 * (at + 1) },
          }),
        ).toMatchObject({ status: 201 })
      await call(house.url, 'POST', `/auctions/${id}/close`, { token, body: {} })
    }
    await house.stations.payments.kill()
    await sell('A clock', [third, second, first])
    await sell('A vase', [first])
    expect(await call(house.url, 'GET', '/after-sale/parked', { token })).toMatchObject({ status: 503 })
    // The last release opens this build's database, and exchanges events with this build's other services.
    house.stations.payments.runsNext(unpackRelease(lastRelease(), join(house.cluster.folder, 'last')))
    await house.stations.payments.start()

    const underbidder = houseHttp(house.url, second.token)
    const offer = await vi.waitUntil(async () => (await apiOf(underbidder).listOffers()).offers[0], patience)
    const stranger = { token: third.token, body: { accept: false } }
    expect(await call(house.url, 'POST', `/after-sale/offers/${offer.id}/answer`, stranger)).toMatchObject({
      status: 404,
    })
    expect(await apiOf(underbidder).answerOffer({ id: offer.id, body: { accept: true } })).toMatchObject({
      status: 'accepted',
    })
    await vi.waitFor(async () => expect(await reportDelivered(offer.id)).toBe(200), patience)
    await vi.waitFor(async () => {
      expect(await underbidder.saleOrders({})).toMatchObject({
        orders: [{ state: 'delivered', trackingNumber: 'MX-1' }],
      })
      expect(await apiOf(operator).showOrderSaga({ id: offer.id })).toMatchObject({
        status: 'completed',
        steps: { length: 4 },
      })
      expect((await call(house.url, 'GET', '/auctions?status=open', {})).body).toMatchObject({
        auctions: [{ title: 'A vase' }],
      })
    }, patience)
    const verb = async (...args: string[]) =>
      succeeded(await martillo(['after-sale', ...args, '--url', house.url], { MARTILLO_TOKEN: token })).stdout
    expect(await verb('saga', offer.id)).toMatch(/OrderDelivered +MX-1\ncompleted\n$/)
    expect(await verb('totals')).toMatch(/OrderCreated +3 /)
    for (const station of Object.values(house.stations))
      expect(await station.stop()).toMatchObject({ code: 0 })
  },
)

test('AFTER19 a service without its settings says which ones it needs', async () => {
  const { code, stderr } = await martillo(['payments'])
  expect(code).not.toBe(0)
  expect(stderr).toMatch(/MARTILLO_PAYMENTS_DATABASE_URL.*MARTILLO_AFTER_SALE_SERVICES/s)
})

/** A payments service whose orders service responds only while `orders.isLive`, as in a trial or an outage. */
async function openPayments(env: NodeJS.ProcessEnv) {
  const orders = { isLive: false, refusals: 0 }
  const door = await Door.open(async (_, response) => {
    if (!orders.isLive) orders.refusals += 1
    response.writeHead(orders.isLive ? 200 : 503).end('{"answer":[]}')
  })
  onTestFinished(() => door.close())

  const services = ['orders', 'payments', 'distribution', 'delivery'].map((name) => `${name}=${door.url}`)
  const token = 't'.repeat(32)
  const port = await freePort()
  const dataDir = folderForTest()
  const payments = new Station({
    name: 'payments',
    argv: [builtMain(), 'payments', '--port', String(port), '--data', dataDir, '--json'],
    env: { MARTILLO_AFTER_SALE_SERVICES: services.join(','), MARTILLO_AFTER_SALE_TOKEN: token, ...env },
    logFile: join(dataDir, 'payments.log'),
    dataDir,
    address: '127.0.0.1',
    port,
  })
  onTestFinished(() => payments.kill())
  await payments.start()

  const readStatus = async (): Promise<number> =>
    (await call(payments.url, 'POST', '/payments/parked', { token, body: 10 })).status
  return { orders, payments, readStatus }
}

test.runIf(hasPostgres)(
  'BACKUP10 a service restarts while orders is down, unless its database was restored',
  async () => {
    const url = await (await testPostgres()).urlOf('restarted')
    const { orders, payments, readStatus } = await openPayments({ MARTILLO_PAYMENTS_DATABASE_URL: url })
    await payments.kill()
    await payments.start()
    expect(await readStatus()).toBe(200)

    // A restore creates the table again, with the same rows.
    await payments.kill()
    await read(
      url,
      `alter table live_marks rename to dumped;
       create table live_marks (like dumped including all);
       insert into live_marks table dumped`,
    )
    await payments.start()
    expect(await readStatus()).toBe(503)
    expect(payments.log).toContain('orders does not run in drill mode')

    orders.isLive = true
    await expect.poll(readStatus, patience).toBe(200)
    orders.isLive = false
    await payments.kill()
    await payments.start()
    expect(await readStatus()).toBe(200)
  },
)

test.runIf(hasPostgres)(
  'BACKUP10 a service with a new database leaves it and the broker alone until orders responds',
  async () => {
    let connections = 0
    const broker = createServer((socket) => {
      connections += 1
      socket.destroy()
    })
    await once(broker.listen(0, '127.0.0.1'), 'listening')
    onTestFinished(() => void broker.close())

    const url = await (await testPostgres()).urlOf('trial')
    const { orders, payments } = await openPayments({
      MARTILLO_PAYMENTS_DATABASE_URL: url,
      MARTILLO_AMQP_URL: `amqp://127.0.0.1:${(broker.address() as AddressInfo).port}`,
    })
    await vi.waitUntil(() => orders.refusals >= 3, patience)
    expect(connections).toBe(0)
    expect(await read(url, 'select from pg_stat_user_tables')).toEqual([])

    orders.isLive = true
    await vi.waitUntil(() => connections > 0, patience)
    expect(await payments.stop()).toMatchObject({ code: 0 })
  },
)
