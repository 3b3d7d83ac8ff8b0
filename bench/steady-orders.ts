/**
 * Benchmark: 1,000 orders a minute through a real server with the after-sale services. Needs a build, and PostgreSQL.
 *
 * Small sales begin on schedule. Their lots are sold, invoiced and paid at the desk, and a stand-in for the warehouse
 * and the carrier takes the orders. It passes if each lot is delivered once, after its payment, and the last orders
 * are about as quick as the first.
 */
import { once } from 'node:events'
import { chmodSync, readFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import { range, round, sumBy } from 'es-toolkit'
import { cpuMicrosOfTree } from '../tests/support/process-tree.ts'
import { removeFolder, startHouse, temporaryFolder } from '../tests/support/processes.ts'
import { type Lot, SaleDesk } from './load/sale-desk.ts'
import { untilZero } from './order-rig.ts'
import { type BenchOptions, spreadOf } from './report.ts'

const ordersPerMinute = 1_000
const lotsPerSale = 20
const saleEveryMs = (60_000 * lotsPerSale) / ordersPerMinute
/** Cold code would slow the first orders, and so make the ratio look better. */
const warmUpSeconds = 30
const p99RatioMax = 1.2

/** When the carrier was asked to deliver each lot, by the lot's id and the request's idempotency key. */
type Deliveries = Map<string, Map<string, number>>

export async function steadyOrders({ seconds = 600 }: BenchOptions) {
  const deliveries: Deliveries = new Map()
  const providers = await startProviders(deliveries)
  const url = `http://127.0.0.1:${(providers.address() as AddressInfo).port}`
  const env = {
    MARTILLO_AFTER_SALE: 'true',
    MARTILLO_DISTRIBUTION_URL: `${url}/warehouse`,
    MARTILLO_DELIVERY_URL: `${url}/carrier`,
  }
  const dataDir = temporaryFolder()
  // PostgreSQL may run as another user.
  chmodSync(dataDir, 0o755)
  const house = await startHouse({ dataDir, env })

  try {
    const desk = await SaleDesk.open(house.url, house.operatorToken())
    await sellFor(warmUpSeconds, desk, deliveries)
    const pidFile = join(dataDir, 'after-sale/postgres/postmaster.pid')
    const pids = [house.process.pid as number, Number.parseInt(readFileSync(pidFile, 'utf8'), 10)]
    const readCpuMicros = (): number => sumBy(pids, cpuMicrosOfTree)

    const before = readCpuMicros()
    const lots = await sellFor(seconds, desk, deliveries)
    const cpuMicrosPerOrder = Math.round((readCpuMicros() - before) / lots.length)
    return { orders: lots.length, seconds, cpuMicrosPerOrder, ...judge(lots, deliveries) }
  } finally {
    await house.stop('SIGTERM')
    providers.close()
    removeFolder(dataDir)
  }
}

async function startProviders(deliveries: Deliveries): Promise<Server> {
  const server = createServer(async (request, response) => {
    const { order } = (await json(request)) as { readonly order: { readonly auctionId: string } }
    if (request.url === '/carrier') {
      const byKey = deliveries.get(order.auctionId) ?? new Map<string, number>()
      const key = String(request.headers['idempotency-key'])
      deliveries.set(order.auctionId, byKey.set(key, byKey.get(key) ?? performance.now()))
    }
    response.end('{}')
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return server
}

/** A sale begins when it is due, however many are under way. Resolves when every lot has been delivered. */
async function sellFor(seconds: number, desk: SaleDesk, deliveries: Deliveries): Promise<readonly Lot[]> {
  const beganMs = performance.now()
  const sales = range(Math.ceil((1_000 * seconds) / saleEveryMs)).map(async (at) => {
    await setTimeout(at * saleEveryMs)
    return await desk.sell(lotsPerSale, beganMs + at * saleEveryMs)
  })

  const lots = (await Promise.all(sales)).flat()
  await untilZero('lots are undelivered', async () => lots.filter(({ id }) => !deliveries.has(id)).length)
  return lots
}

function judge(lots: readonly Lot[], deliveries: Deliveries) {
  const listTimes = ({ id }: Lot): number[] => [...(deliveries.get(id)?.values() ?? [])]
  const faults = lots.flatMap((lot) => {
    const [deliveredMs = 0, ...further] = listTimes(lot)
    if (further.length > 0) return `${lot.id} was delivered ${1 + further.length} times`
    return deliveredMs < lot.paidMs ? `${lot.id} was delivered before it was paid` : []
  })

  // Times count from when a sale was due, so a server that falls behind shows it in every later order.
  const waits = lots.map((lot) => Math.min(...listTimes(lot)) - lot.dueMs)
  const tenth = Math.ceil(waits.length / 10)
  const first = spreadOf(waits.slice(0, tenth))
  const last = spreadOf(waits.slice(-tenth))
  const p99Ratio = round(last.p99Ms / first.p99Ms, 3)
  const passed = p99Ratio <= p99RatioMax && faults.length === 0
  return { first, last, p99Ratio, p99RatioMax, faults: faults.slice(0, 5), passed }
}
