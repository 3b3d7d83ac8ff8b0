/**
 * Kills each after-sale service in turn, while staff correct, merge, refund and collect a tenth of the lots.
 *
 * Invariant: it passes only if no lot left twice, every lot that may leave did, and the provider's money equals the books'.
 * Source: docs/internals/spec.md AFTER15.
 */

import { apiOf } from '../../clients/core/api/index.ts'
import { Random } from '../../lib/runtime/random.ts'
import { orderServiceNames } from '../support/order-services.ts'
import { until } from '../support/processes.ts'
import { auditInvoices, readBooks } from './audit-invoices.ts'
import { type Act, audit, auditedOrders, endedOrders } from './audit-orders.ts'
import { DeskWork } from './desk-work.ts'
import type { Drill, DrillOptions, DrillReport } from './drill.ts'
import { pause } from './load.ts'
import { allSettled, Market, settle } from './market.ts'
import { OrderScene } from './order-scene.ts'
import { openParties } from './parties.ts'

const patienceMs = 180_000

interface Run {
  readonly market: Market
  readonly desk: DeskWork
  readonly ordersUrl: string
  readonly acts: readonly Act[]
}

/** Retries the parked orders, as staff would, and audits the orders against the providers. */
async function tendAndAudit({ acts, desk, market, ordersUrl }: Run): Promise<string[]> {
  const { operator, sales } = market
  // The order may have gone on by itself meanwhile.
  for (const { id, reason } of (await apiOf(operator).listParkedOrders({ query: { limit: 1_000 } })).parked)
    if (reason !== undefined)
      await apiOf(operator)
        .retryOrder({ id })
        .catch(() => undefined)

  const orders = await auditedOrders(ordersUrl)
  const plain = orders.filter(({ auctionId }) => !desk.lots.has(auctionId))
  const plainIds = new Set(plain.map(({ id }) => id))
  const { cancelled, faults } = audit(
    sales,
    plain,
    acts.filter(({ orderId }) => plainIds.has(orderId)),
  )
  return [
    ...faults,
    ...(cancelled > 0 ? [`${cancelled} lots that may leave were cancelled`] : []),
    ...(await desk.audit(operator, orders, acts)),
  ]
}

async function findFaults(run: Run): Promise<string[]> {
  const { acts, market, ordersUrl } = run
  const untilMs = performance.now() + patienceMs
  while ((await tendAndAudit(run)).length > 0 && performance.now() < untilMs) await pause(2_000)

  const books = await readBooks(
    market.operator,
    market.sales.map(({ auctionId }) => auctionId),
  )
  return [...auditInvoices(books, await auditedOrders(ordersUrl), acts), ...(await tendAndAudit(run))]
}

async function drill(options: DrillOptions): Promise<DrillReport> {
  const { bus = 'direct', note, orders: count = 1_000, seed, signal } = options
  const desk = new DeskWork()
  const parties = await openParties(new Random(seed), {
    refusedShare: 0,
    holds: ({ order, want }) => desk.holds(order.auctionId, want),
  })
  const { acts } = parties
  const scene = new OrderScene()
  try {
    const services = await scene.open(parties, bus, options.processes)
    const market = await Market.open(services)
    const share = Math.ceil(count / orderServiceNames.length)
    const deskShare = Math.ceil(share / 10)
    for (const name of orderServiceNames) {
      const before = acts.length
      const kill = async (): Promise<void> => {
        await until('orders flow', () => acts.length > before + share / 2, patienceMs)
        note(`${name} is killed`)
        await services.stations[name].kill()
        await services.stations[name].start()
      }
      await allSettled([
        kill(),
        market.sell(share - deskShare, signal),
        ...Array.from({ length: deskShare }, () => desk.sell(market)),
      ])
    }

    const ordersUrl = scene.urlOf('orders')
    await settle(() => endedOrders(ordersUrl), market.sales.length, options)
    const missed = (await findFaults({ market, desk, ordersUrl, acts })).slice(0, 20)
    scene.keepsLogs = missed.length > 0
    const countActs = (step: string): number => acts.filter(({ state }) => state === step).length
    const counts = {
      orders: market.sales.length + desk.lots.size,
      deskWork: desk.lots.size,
      kills: orderServiceNames.length,
      charges: countActs('taking'),
      refunds: countActs('refunding'),
      parcels: countActs('delivering'),
      askedAgain: parties.repeats,
    }
    const folder = scene.keepsLogs && { folder: services.cluster.folder }
    return {
      drill: 'after-sale-desk',
      passed: missed.length === 0,
      seed,
      counts,
      missed,
      findings: [],
      ...folder,
    }
  } finally {
    parties.close()
    await scene.close()
  }
}

export const afterSaleDesk: Drill = {
  name: 'after-sale-desk',
  description:
    'each after-sale service is killed during 1,000 orders, while staff correct, merge, refund and collect a tenth of them',
  run: drill,
}
