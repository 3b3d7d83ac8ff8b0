/**
 * Measures the throughput of orders, from the sale to the delivery.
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
import type { BenchOptions } from './report.ts'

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
