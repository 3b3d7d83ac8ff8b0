/**
 * The faults of after-sale services with several processes: each service gains a process, has one paused, and loses one.
 *
 * A fault ends only when PostgreSQL shows that the partitions are divided among the expected number of processes.
 */
import type { OrderServiceName, OrderServices } from '../support/order-services.ts'
import type { Station } from '../support/station.ts'
import { until } from '../support/until.ts'
import { read } from './audit-orders.ts'
import { pause } from './load.ts'
import { allSettled } from './market.ts'

export interface Step {
  readonly name: string
  readonly faults: number
  run(): Promise<unknown>
}

const partitioned = ['orders', 'payments', 'distribution', 'delivery'] as const
const patienceMs = 180_000
const countHolders = `select count(distinct pid)::int as holders, count(*)::int as held from pg_locks
  where locktype = 'advisory' and classid = 4713 and mode = 'ExclusiveLock' and granted
    and database = (select oid from pg_database where datname = current_database())`

export function planScaling(
  { processes }: OrderServices,
  urlOf: (name: OrderServiceName) => string,
  untilOrdersFlow: () => Promise<void>,
): readonly Step[] {
  const count = processes.orders.length - 1
  if (count === 0) return []
  const pick = (at: number): Station[] => Object.values(processes).map((all) => all[at] as Station)
  const first = pick(0)
  const spares = pick(count)
  const untilShared = async (holders: number): Promise<void> => {
    for (const name of partitioned)
      await until(
        `${holders} processes share the partitions of ${name}`,
        async () => {
          await pause(250)
          const [found] = await read<{ holders: number; held: number }>(urlOf(name), countHolders)
          return found?.holders === holders && found.held === 64
        },
        patienceMs,
      )
  }
  const step = (name: string, run: () => Promise<void>): Step => ({ name, faults: first.length, run })
  return [
    step('a process is added to each service', async () => {
      await allSettled(spares.map((station) => station.start()))
      await untilShared(count + 1)
    }),
    step('a process of each service is paused until its partitions have moved', async () => {
      for (const station of first) station.pause()
      try {
        await untilShared(count)
        await untilOrdersFlow()
      } finally {
        for (const station of first) station.resume()
      }
      await untilShared(count + 1)
    }),
    step('a process is removed from each service', async () => {
      await allSettled(spares.map((station) => station.stop()))
      await untilShared(count)
    }),
  ]
}
