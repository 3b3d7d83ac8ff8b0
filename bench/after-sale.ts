/**
 * Measures the throughput and latency of orders, from the sale to the delivery.
 *
 * Services, PostgreSQL and RabbitMQ all run on this machine, with fsync on.
 * The time is measured until every order is delivered and reported. A run passes only if the audit finds no faults.
 */
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { loadAmqpBus, subscriptions } from '../services/after-sale/index.ts'
import { cpuMicrosOfTree } from '../tests/support/process-tree.ts'
import { hasRabbitMq, noRabbitMq, RabbitMq } from '../tests/support/rabbitmq.ts'
import { parts, type Rig, salesOf, untilDelivered, withRig } from './order-rig.ts'
import { type BenchOptions, spreadOf } from './report.ts'

const ordersPerDay = 328_000
const { clock } = parts

export async function afterSale({ auctions: count = ordersPerDay, bus: only }: BenchOptions) {
  const runs = []
  for (const bus of only === undefined ? (['direct', 'amqp'] as const) : [only])
    if (bus === 'amqp' && !hasRabbitMq()) runs.push({ bus, passed: false, leftOut: noRabbitMq })
    else runs.push(await withRig((rig) => burst(rig, bus, count)))
  return { orders: count, runs, passed: runs.every(({ passed }) => passed) }
}

async function burst(rig: Rig, name: 'direct' | 'amqp', count: number) {
  const broker =
    name === 'amqp' ? await rig.own(await RabbitMq.open(join(rig.folder, 'rabbitmq'))) : undefined
  const AmqpBus = await loadAmqpBus()
  const bus = broker && (await rig.own(new AmqpBus({ ...parts, url: broker.url, subscriptions })))
  const cpuMicros = () => ({
    services: process.cpuUsage().user + process.cpuUsage().system,
    postgres: cpuMicrosOfTree(rig.postgresPid),
    broker: broker?.pid === undefined ? 0 : cpuMicrosOfTree(broker.pid),
  })
  const before = cpuMicros()
  const beganMs = clock.nowMs()
  const source = salesOf(count, 1, () => beganMs)
  await untilDelivered(await rig.start({ source, ...(bus && { bus }) }), source)
  const seconds = (clock.nowMs() - beganMs) / 1_000
  const after = cpuMicros()
  const loadAverage = loadavg()[0]
  const perOrder = (of: keyof typeof after): number => Math.round((after[of] - before[of]) / count)
  const faults = await rig.audit(count)
  return {
    bus: name,
    seconds,
    ordersPerSecond: Math.round(count / seconds),
    cpuMicrosPerOrder: {
      services: perOrder('services'),
      postgres: perOrder('postgres'),
      broker: perOrder('broker'),
    },
    loadAverage,
    faults,
    passed: faults.length === 0,
  }
}

export async function steadyOrders({ seconds = 600 }: BenchOptions) {
  const count = Math.round((seconds * 1_000) / 60)
  const p99RatioMax = 1.2
  return await withRig(async (rig) => {
    let beganMs = Number.POSITIVE_INFINITY
    const source = salesOf(count, seconds * 1_000, () => beganMs)
    const running = await rig.start({ source })
    // Sales begin after startup, which would otherwise slow the first orders and make the ratio look better.
    beganMs = clock.nowMs()
    await untilDelivered(running, source)
    const rows = await running.orders.reader.rows<{ readonly ms: number }>(
      `select changed_ms - sold_ms as ms from orders, cast(facts->'order'->>'soldAtMs' as bigint) sold_ms order by sold_ms`,
    )
    const ms = rows.map((row) => row.ms)
    const first = spreadOf(ms.slice(0, count / 10))
    const last = spreadOf(ms.slice(-count / 10))
    const p99Ratio = Math.round((1_000 * last.p99Ms) / first.p99Ms) / 1_000
    const faults = await rig.audit(count)
    return {
      orders: count,
      seconds,
      first,
      last,
      p99Ratio,
      p99RatioMax,
      faults,
      passed: p99Ratio <= p99RatioMax && faults.length === 0,
    }
  })
}
