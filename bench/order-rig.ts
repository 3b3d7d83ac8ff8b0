/**
 * Runs the five after-sale services in this process, on a new PostgreSQL server.
 *
 * When the measurement ends, the services and PostgreSQL are stopped and their data is deleted.
 */
import { chmodSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { systemClock as clock, sleep } from '../lib/runtime/clock.ts'
import { createLogger } from '../lib/runtime/logger.ts'
import { createMetrics } from '../lib/runtime/metrics.ts'
import { startServices } from '../lib/runtime/services.ts'
import { noCharges } from '../protocol/sales/charges.ts'
import {
  type AfterSaleOptions,
  allSimulated,
  type DatabaseName,
  databaseNames,
  type Running,
  type Sale,
  type SalesSource,
  startAfterSale,
  startEmbedded,
} from '../services/after-sale/index.ts'
import { actsOfHouse, audit, auditedOrders } from '../tests/chaos/audit-orders.ts'
import { removeFolder, temporaryFolder } from '../tests/support/processes.ts'

export const parts = { clock, random: Math.random, logger: createLogger({ level: 'warn', role: 'bench' }) }
const deadlines = { startDeadlineMs: 300_000, stopDeadlineMs: 300_000 }
const salesPerPage = 1_000
const stallMs = 120_000
const priceOf = (number: number): number => 1_000 + number

export interface Rig {
  readonly folder: string
  readonly postgresPid: number
  readonly urls: Readonly<Record<DatabaseName, string>>
  /** Registers a resource to be closed after the services have stopped. */
  own<Part extends { close(): unknown }>(part: Part): Promise<Part>
  start(options: Partial<AfterSaleOptions>): Promise<Required<Running>>
  /** Audits the orders against `count` sales, and resolves with the first five faults. */
  audit(count: number): Promise<readonly string[]>
}

export async function withRig<Result>(measure: (rig: Rig) => Promise<Result>): Promise<Result> {
  const folder = temporaryFolder()
  // PostgreSQL may run as another user.
  chmodSync(folder, 0o755)
  try {
    const { started, stop } = await startServices(parts, async (start) => {
      const server = await start({
        ...deadlines,
        name: 'postgres',
        start: () => startEmbedded(folder, clock),
        stop: (server) => server.stop(),
      })
      const urls = {} as Record<DatabaseName, string>
      for (const name of databaseNames) urls[name] = await server.urlOf(name)
      const common = {
        ...parts,
        urlOf: (name: DatabaseName) => urls[name],
        metrics: createMetrics({ withProcess: false }),
      }
      return await measure({
        folder,
        urls,
        postgresPid: Number.parseInt(readFileSync(join(folder, 'postgres/postmaster.pid'), 'utf8'), 10),
        own: (part) =>
          start({ ...deadlines, name: 'rig', start: async () => part, stop: async () => part.close() }),
        start: async (options) =>
          (await startAfterSale(start, {
            ...common,
            providers: allSimulated,
            ...options,
          })) as Required<Running>,
        async audit(length) {
          const sales = Array.from({ length }, (_, at) => ({ auctionId: `auction-${at}`, owed: priceOf(at) }))
          return audit(sales, await auditedOrders(urls.orders), await actsOfHouse(urls.ledger)).faults.slice(
            0,
            5,
          )
        },
      })
    })
    const faults = await stop()
    if (faults.length > 0) throw new AggregateError(faults, 'the services did not stop')
    return started
  } finally {
    removeFolder(folder)
  }
}

export type Sales = SalesSource & { readonly count: number; committed: number }

/** Generates `count` sales, spread evenly over `overMs` from `fromMs()`. A slow reader does not delay their timestamps. */
export function salesOf(count: number, overMs: number, fromMs: () => number): Sales {
  const saleOf = (number: number): Sale => ({
    kind: 'made',
    auctionId: `auction-${number}`,
    seq: 7,
    epoch: 1,
    atMs: fromMs() + Math.floor(((number + 1) * overMs) / count),
    sellerId: `seller-${number % 100}`,
    buyerId: `buyer-${number % 10_000}`,
    currency: 'EUR',
    hammer: priceOf(number),
    quantity: 1,
    charges: noCharges,
  })
  return {
    count,
    committed: 0,
    async read(cursor = '0') {
      const from = Number(cursor)
      this.committed = from
      const sold = Math.min(count, Math.floor((count * (clock.nowMs() - fromMs())) / overMs))
      const length = Math.max(0, Math.min(salesPerPage, sold - from))
      return { sales: Array.from({ length }, (_, at) => saleOf(from + at)), cursor: String(from + length) }
    },
  }
}

/** Resolves when every sale is delivered and reporting has recorded the four events of every order. Rejects if progress stops. */
export async function untilDelivered({ orders, reporting }: Required<Running>, sales: Sales): Promise<void> {
  const count = async ({ reader }: Pick<typeof orders, 'reader'>, of: string): Promise<number> =>
    (await reader.rows<{ readonly count: number }>(`select count(*) from ${of}`))[0]?.count ?? 0
  // Counting rows takes CPU from the services, so the cheap in-memory checks come first.
  await untilZero('sales are unread', async () => sales.count - sales.committed)
  await untilZero('orders are in flight', async () => Math.max(0, orders.ordersInFlight - salesPerPage))
  await untilZero(
    'orders are undelivered',
    async () => sales.count - (await count(orders, `orders where state = 'delivered'`)),
  )
  await untilZero('events are unreported', async () => 4 * sales.count - (await count(reporting, 'events')))
}

/** Resolves when `read` returns 0. Rejects if its value stops changing. */
export async function untilZero(what: string, read: () => Promise<number>): Promise<void> {
  let last = { left: Number.NaN, atMs: 0 }
  for (let left = await read(); left !== 0; left = await read()) {
    if (left !== last.left) last = { left, atMs: clock.monotonicMs() }
    if (clock.monotonicMs() > last.atMs + stallMs) throw new Error(`no progress: ${left} ${what}`)
    await sleep(clock, 200)
  }
}
