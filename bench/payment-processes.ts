/**
 * Compares the throughput of four `martillo payments` processes with that of one, for a provider that takes 200 ms.
 *
 * The processes run with default settings on a real PostgreSQL, and work off a backlog of orders. This process stands in for the
 * provider, and for the other services, so that they do not compete for the CPU. Its books say that every purchase is due.
 * A run passes only if every order was charged exactly once.
 */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { sleep } from '../lib/runtime/clock.ts'
import type { Changes, PurchaseState } from '../services/after-sale/books/books.ts'
import { decodeBatch, encodeBatch, encodeFacts, fullType } from '../services/after-sale/schema/events.ts'
import { read } from '../tests/chaos/audit-orders.ts'
import { builtMain, freePort, until } from '../tests/support/processes.ts'
import { Station } from '../tests/support/station.ts'
import { parts, type Rig, withRig } from './order-rig.ts'
import type { BenchOptions } from './report.ts'

const providerMs = 200
const ratioMin = 3
const ordersPerBatch = 1_000
/** One process has 50 calls in flight, so it cannot be faster than this. */
const ordersPerProcessSecond = 250
const token = 't'.repeat(32)
const patienceMs = 600_000

const bookAnswers: Readonly<Record<string, object>> = {
  '/books/readChanges': {
    cursor: '',
    timeline: '',
    isOn: true,
    lotIds: [],
    isGeneral: false,
  } satisfies Changes,
  '/books/readStanding': {
    status: 'due',
    purchaseId: 'p',
    payerId: 'buyer',
    title: 'Lot',
    due: 100,
    spare: 0,
    hasConsent: true,
    earlierIds: [],
    laterIds: [],
    mayLeave: false,
    isReleased: false,
    isHandedOver: false,
    shipment: 'none',
  } satisfies PurchaseState,
  '/orders/deliveries': [],
  '/books/beginCharge': { outcome: 'begun', attempt: { id: 'a', amount: 100 } },
}

async function openStandIn() {
  const seen = { chargedAtMs: [] as number[], keys: new Set<unknown>(), paid: new Set<string>() }
  const server = createServer((request, response) => {
    const chunks: Buffer[] = []
    request.on('data', (chunk: Buffer) => chunks.push(chunk))
    request.on('end', () => {
      const { headers, url = '' } = request
      if (url === '/provider') {
        seen.chargedAtMs.push(performance.now())
        seen.keys.add(headers['idempotency-key'])
        setTimeout(() => response.end('{}'), providerMs)
        return
      }
      if (url === '/orders/events')
        for (const { subject } of decodeBatch(Buffer.concat(chunks))) seen.paid.add(subject)
      response.end(JSON.stringify({ answer: bookAnswers[url] }))
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  return { ...seen, url, close: () => server.close().closeAllConnections() }
}

async function sendOrders(url: string, from: number): Promise<void> {
  const amounts = { hammer: 100, premium: 0, tax: 0, fee: 0, total: 100, quantity: 1 }
  const names = { auctionId: 'lot', sellerId: 'seller', buyerId: 'buyer', purchaseId: 'p', currency: 'EUR' }
  const atMs = Date.now()
  const data = encodeFacts('OrderCreated', { order: { ...names, ...amounts, soldAtMs: atMs } })
  const event = { source: 'orders', number: 1, type: fullType('OrderCreated'), atMs, data } as const
  const body = encodeBatch(
    Array.from({ length: ordersPerBatch }, (_, at) => ({ ...event, subject: `order-${from + at}` })),
  )
  const headers = { authorization: `Bearer ${token}` }
  const { status } = await fetch(`${url}/payments/events`, { method: 'POST', headers, body })
  if (status !== 200) throw new Error(`payments answered ${status}`)
}

async function startPayments(rig: Rig, name: string, standInUrl: string): Promise<Station> {
  const port = await freePort()
  const dataDir = join(rig.folder, name)
  const others = ['orders', 'distribution', 'delivery'].map((other) => `${other}=${standInUrl}`)
  const env = {
    MARTILLO_AFTER_SALE_TOKEN: token,
    MARTILLO_AFTER_SALE_SERVICES: [...others, `payments=http://127.0.0.1:${port}`].join(','),
    MARTILLO_PAYMENTS_DATABASE_URL: rig.urls.payments,
    MARTILLO_PAYMENTS_URL: `${standInUrl}/provider`,
  }
  const argv = [builtMain(), 'payments', '--port', String(port), '--data', dataDir, '--json']
  const station = new Station({
    name,
    argv,
    env,
    logFile: `${dataDir}.log`,
    dataDir,
    address: '127.0.0.1',
    port,
  })
  await rig.own({ close: () => station.kill() })
  await station.start()
  return station
}

async function measure(rig: Rig, processes: number, seconds: number) {
  const standIn = await rig.own(await openStandIn())
  const stations = await Promise.all(
    Array.from({ length: processes }, (_, at) => startPayments(rig, `payments-${at}`, standIn.url)),
  )
  const evenShares = `select from pg_locks where classid = 4713 and mode = 'ExclusiveLock' group by pid having count(*) = ${64 / processes}`
  await until('the partitions are divided', async () => {
    await sleep(parts.clock, 250)
    return (await read(rig.urls.payments, evenShares)).length === processes
  })
  const batches = Math.ceil((seconds * processes * ordersPerProcessSecond) / ordersPerBatch)
  const orders = batches * ordersPerBatch
  for (let at = 0; at < batches; at++)
    await sendOrders((stations[at % processes] as Station).url, at * ordersPerBatch)
  await until('every payment is published', () => standIn.paid.size === orders, patienceMs)
  // The first and last fifths are left out: the code is still warming up, or some processes have run out of orders.
  const [fromMs = 0, toMs = 0] = [0.2, 0.8].map((share) => standIn.chargedAtMs[Math.floor(orders * share)])
  return {
    processes,
    orders,
    ordersPerSecond: Math.round((0.6 * orders * 1_000) / (toMs - fromMs)),
    charged: standIn.keys.size,
    requests: standIn.chargedAtMs.length,
    loadAverage: loadavg()[0],
  }
}

export async function paymentProcesses({ seconds = 20 }: BenchOptions) {
  const one = await withRig((rig) => measure(rig, 1, seconds))
  const four = await withRig((rig) => measure(rig, 4, seconds))
  const ratio = Math.round((100 * four.ordersPerSecond) / one.ordersPerSecond) / 100
  const isExact = [one, four].every(({ charged, orders }) => charged === orders)
  return { providerMs, runs: [one, four], ratio, ratioMin, passed: ratio >= ratioMin && isExact }
}
