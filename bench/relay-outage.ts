/**
 * Creates an hour's orders while the relay is dead, then lets it catch up.
 *
 * The relay can neither read the log nor publish. Its replication connection stays open, which is the worst case for the disk.
 * It passes only if the outage wrote more WAL than the limit, the replication slots retained less, and every
 * order ends exactly once.
 * Source: docs/internals/spec.md AFTER18.
 */

import { sleep } from '../lib/runtime/clock.ts'
import { type Bus, consumerNames, directBus } from '../services/after-sale/index.ts'
import { until } from '../tests/support/processes.ts'
import { TcpProxy } from '../tests/support/tcp-proxy.ts'
import { parts, salesOf, untilDelivered, withRig } from './order-rig.ts'
import type { BenchOptions } from './report.ts'

const ordersPerHour = 60_000
const cdcLagBytesMax = 16 * 2 ** 20
/** The lag is checked twice a second, so it overshoots a little. */
const heldBytesMax = 2 * cdcLagBytesMax
const { clock } = parts

const logQuery = `select pg_current_wal_lsn() - '0/0' as written, coalesce(max(pg_current_wal_lsn() - restart_lsn), 0) as held
  from pg_replication_slots where database = current_database()`

function failingBus(isDead: () => boolean): Bus {
  const bus = directBus(consumerNames)
  return {
    ...bus,
    channels: bus.channels.map(({ carry, name }) => ({
      name,
      carry: (events) => (isDead() ? Promise.reject(new Error('the relay is dead')) : carry(events)),
    })),
  }
}

export async function relayOutage({ seconds = 60 }: BenchOptions) {
  return await withRig(async (rig) => {
    const proxy = await rig.own(
      await TcpProxy.open(rig.urls.orders, (first) => first.includes('replication')),
    )
    let isDead = true
    let beganMs = Number.POSITIVE_INFINITY
    const source = salesOf(ordersPerHour, seconds * 1_000, () => beganMs)
    const running = await rig.start({
      source,
      cdcLagBytesMax,
      bus: failingBus(() => isDead),
      urlOf: (name) => (name === 'orders' ? proxy.reroute(rig.urls.orders) : rig.urls[name]),
    })
    const { orders } = running
    const log = async () => (await orders.reader.rows(logQuery))[0] as { written: number; held: number }
    const untilStreaming = () =>
      until('the relay reads the log', async () => (await orders.backlog()).isStreaming)
    await untilStreaming()
    proxy.stuck = true
    const before = await log()
    beganMs = clock.nowMs()
    let heldBytes = 0
    while (source.committed < ordersPerHour) {
      heldBytes = Math.max(heldBytes, (await log()).held)
      await sleep(clock, 100)
    }
    const writtenBytes = (await log()).written - before.written
    const healedMs = clock.nowMs()
    proxy.heal()
    isDead = false
    await untilDelivered(running, source)
    const catchUpSeconds = (clock.nowMs() - healedMs) / 1_000
    await untilStreaming()
    const faults = await rig.audit(ordersPerHour)
    return {
      orders: ordersPerHour,
      outageSeconds: (healedMs - beganMs) / 1_000,
      log: { writtenBytes, heldBytes, heldBytesMax },
      catchUpSeconds,
      faults,
      passed: heldBytes <= heldBytesMax && writtenBytes > heldBytesMax && faults.length === 0,
    }
  })
}
