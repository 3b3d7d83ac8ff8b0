/**
 * Sells lots while each after-sale service, PostgreSQL and the broker fail in four ways.
 *
 * Each is killed, cut off, left with a full disk, and paused for 30 s. The pauses overlap to save time; they begin downstream,
 * so that each target still has work when it freezes. Meanwhile sales are undone and second chances are taken, and at the end the
 * state is restored from a backup while the services and the providers keep what they know (resales.ts).
 * With `--processes 2` or more, processes are also added, paused and removed (order-scaling.ts).
 * Invariant: it passes only if every fault took effect, every sale ended once, money taken = delivered + refunded, and the
 * invoices agree, by an auditor that shares no code with the services. Source: docs/internals/spec.md AFTER15.
 */
import { renameSync } from 'node:fs'
import { join } from 'node:path'
import { Random } from '../../lib/runtime/random.ts'
import type { OrderServices } from '../support/order-services.ts'
import { martillo, succeeded, until } from '../support/processes.ts'
import { hasRabbitMq, noRabbitMq } from '../support/rabbitmq.ts'
import type { Station } from '../support/station.ts'
import { auditedOrders, endedOrders, read } from './audit-orders.ts'
import type { Drill, DrillOptions, DrillReport } from './drill.ts'
import { pause } from './load.ts'
import { allSettled, Market, settle } from './market.ts'
import { planScaling, type Step } from './order-scaling.ts'
import { OrderScene, type Target } from './order-scene.ts'
import { openParties } from './parties.ts'
import { Resales } from './resales.ts'

const ordersDefault = 20_000
const pausedMs = 30_000
const cutMs = 2_000
const staggerMs = 1_000
const patienceMs = 180_000

async function cutOff({ name, proxies }: Target): Promise<void> {
  await until(`traffic of ${name} is dropped`, async () => {
    for (const proxy of proxies) proxy.stuck = true
    await pause(cutMs)
    return proxies.map((proxy) => proxy.heal()).some((dropped) => dropped > 0)
  })
}

async function fillDisk(scene: OrderScene, target: Target): Promise<void> {
  try {
    await until(
      `${target.name} hits its full disk`,
      async () => {
        // Again each time, because a vacuum may free space.
        await scene.fill(target)
        await pause(250)
        return await target.hasHitFullDisk()
      },
      patienceMs,
    )
  } finally {
    scene.free(target)
  }
  await target.recover?.()
}

async function freeze(target: Target, at: number): Promise<void> {
  await pause(at * staggerMs)
  target.signal('SIGSTOP')
  await pause(pausedMs)
  target.signal('SIGCONT')
}

function planOf(scene: OrderScene): readonly Step[] {
  const { canFill, targets } = scene
  const each = (what: string, run: (target: Target) => Promise<void>): Step[] =>
    targets.map((target) => ({ name: `${target.name} ${what}`, faults: 1, run: () => run(target) }))
  return [
    ...(canFill ? each('has a full disk', (target) => fillDisk(scene, target)) : []),
    ...each('is killed', (target) => target.restart()),
    ...each('is cut off', cutOff),
    { name: 'each is paused for 30 s', faults: targets.length, run: () => allSettled(targets.map(freeze)) },
  ]
}

async function reported(scene: OrderScene): Promise<Readonly<Record<string, number>>> {
  const rows = await read<{ type: string; count: number }>(
    scene.urlOf('reporting'),
    'select type, count(*)::int from events group by type',
  )
  return Object.fromEntries(rows.map(({ count, type }) => [type, count]))
}

/** Runs the plan while lots are sold. Each fault waits until orders reach the carrier again. Resolves with the faults made. */
async function breakAll(
  plan: readonly Step[],
  market: Market,
  resales: Resales,
  carried: () => number,
  options: DrillOptions,
): Promise<number> {
  const { note, orders: count = ordersDefault, signal } = options
  for (const [at, step] of plan.entries()) {
    signal.throwIfAborted()
    const before = carried()
    let isOver = false
    const fault = async (): Promise<void> => {
      try {
        await until('orders flow', () => carried() > before || signal.aborted, patienceMs)
        note(step.name)
        await step.run()
      } finally {
        isOver = true
      }
    }
    const sell = async (): Promise<void> => {
      await market.sell(Math.round((count * (at + 1)) / plan.length) - market.sales.length, signal)
      // A trickle keeps the fault under load; it comes out of the next share.
      while (!isOver && market.sales.length < count) await allSettled([market.sell(1, signal), pause(50)])
    }
    await allSettled([fault(), sell(), resales.sell((at % 4) * 500)])
  }
  return plan.reduce((sum, { faults }) => sum + faults, 0)
}

/** Backs up the state, and resolves with the function that replaces the state with that backup. */
async function backUpState({ cluster, processes }: OrderServices): Promise<() => Promise<void>> {
  const node = cluster.nodes[0] as Station
  const folder = join(cluster.folder, 'backups')
  const made = await martillo(['state', 'backup', folder, '--health', node.healthUrl as string, '--json'])
  const { path } = JSON.parse(succeeded(made).stdout) as { readonly path: string }
  return async () => {
    const linked = [...cluster.servers, ...processes.orders.filter(({ isRunning }) => isRunning)]
    for (const station of [...linked, node]) await station.kill()
    renameSync(node.dataDir, `${node.dataDir}.lost`)
    succeeded(
      await martillo(['state', 'restore', path, '--live', '--data', node.dataDir, '--cluster', 'restored']),
    )
    await node.start({ MARTILLO_CLUSTER: 'restored' })
    await allSettled(linked.map((station) => station.start()))
  }
}

/** After a restore, payments reports every payment to the books again. That may take long, but must not stall. */
async function untilPaymentsAreReported(scene: OrderScene, { note }: DrillOptions): Promise<void> {
  const countLeft = async (): Promise<number> => {
    await pause(5_000)
    const [row] = await read<{ count: number }>(
      scene.urlOf('payments'),
      'select count(*)::int from unreported',
    )
    return row?.count ?? 0
  }
  for (let left = await countLeft(); left > 0; left = await countLeft()) {
    note(`${left} payments are still to be reported`)
    await until('more payments are reported', async () => (await countLeft()) !== left, patienceMs)
  }
}

async function untilReported(scene: OrderScene): Promise<void> {
  const orders = await auditedOrders(scene.urlOf('orders'))
  const count = (wanted: string): number => orders.filter(({ state }) => state === wanted).length
  const undone = await read(
    scene.urlOf('orders'),
    `select from orders where state = 'cancelled' and position('"OrderDelivered"' in path::text) > 0`,
  )
  const cancelled = count('cancelled')
  const delivered = count('delivered') + undone.length
  await until(
    'reporting agrees with the auditor',
    async () => {
      const { OrderCancelled = 0, OrderCreated, OrderDelivered } = await reported(scene)
      return OrderCreated === orders.length && OrderDelivered === delivered && OrderCancelled === cancelled
    },
    patienceMs,
  )
}

async function drill(options: DrillOptions): Promise<DrillReport> {
  const { bus = hasRabbitMq() ? 'amqp' : 'direct', seed, signal } = options
  const parties = await openParties(new Random(seed))
  const scene = new OrderScene()
  const missed: string[] = []
  let counts = {}
  let services: OrderServices | undefined
  try {
    services = await scene.open(parties, bus, options.processes)
    const market = await Market.open(services)
    const carried = (): number => parties.acts.findLastIndex(({ state }) => state === 'delivering')
    const resales = await Resales.open(market)
    const untilOrdersFlow = async (): Promise<void> => {
      const before = carried()
      await market.sell(20, signal)
      await until('the other processes deliver orders', () => carried() > before, patienceMs)
    }
    const plan = [...planScaling(services, (name) => scene.urlOf(name), untilOrdersFlow), ...planOf(scene)]
    const faults = await breakAll(plan, market, resales, carried, options)
    const countEnded = async (): Promise<number> => {
      await resales.cancelRefusedDeliveries()
      return await endedOrders(scene.urlOf('orders'))
    }
    // The last resales wait behind the backlog of plain sales.
    await settle(countEnded, market.sales.length, options)
    await resales.finish()
    await settle(countEnded, market.sales.length + resales.orderCount, options)
    options.note('the state is restored')
    await resales.sellAcrossRestore(
      () => backUpState(services as OrderServices),
      () => untilPaymentsAreReported(scene, options),
    )
    options.note('the invoices are audited')
    const found = await resales.audit(scene.urlOf('orders'), parties.acts)
    const { cancelled, delivered, invoices, missing, money, twice } = found
    counts = {
      orders: market.sales.length,
      delivered,
      cancelled,
      missing,
      twice,
      faults,
      askedAgain: parties.repeats,
      ...resales.counts,
      invoices,
      moneyTaken: money.taken,
      moneyDelivered: money.delivered,
      moneyRefunded: money.refunded,
    }
    missed.push(...found.faults.slice(0, 20))
    if (missed.length === 0) await untilReported(scene)
  } catch (error) {
    if (signal.aborted) throw error
    missed.push((error as Error).message)
  } finally {
    scene.keepsLogs = missed.length > 0
    parties.close()
    await scene.close()
  }
  const leftOut = [
    ...(options.bus !== undefined || hasRabbitMq() ? [] : [noRabbitMq]),
    ...(scene.canFill ? [] : ['full disks: mounting a tmpfs needs root']),
  ]
  const folder = scene.keepsLogs && services && { folder: services.cluster.folder }
  return {
    drill: 'after-sale',
    passed: missed.length === 0,
    seed,
    counts,
    missed,
    findings: [],
    leftOut,
    ...folder,
  }
}

export const afterSale: Drill = {
  name: 'after-sale',
  description:
    'five services, PostgreSQL and the broker are killed, paused, cut off and out of disk during 20,000 orders, with undone sales, second chances and a restore',
  run: drill,
}
