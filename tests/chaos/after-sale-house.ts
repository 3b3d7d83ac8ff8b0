/**
 * Lots are sold and delivered while everything that does it fails.
 *
 * Each fault happens while lots are being sold: the house and its database server are killed and paused; payment provider,
 * warehouse and carrier stand still, are gone, answer nonsense, or do what they are asked for and lose the answer.
 *
 * Invariant: it passes only when every sale has ended once, and money taken = delivered + refunded, by an auditor that shares no
 * code with the services. Source: docs/guides/after-sale.md; docs/internals/spec.md AFTER5, AFTER15.
 */
import { chmodSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Random } from '../../lib/runtime/random.ts'
import { signalTree } from '../support/process-tree.ts'
import {
  collect,
  freePort,
  type House,
  hasTool,
  removeFolder,
  startHouse,
  temporaryFolder,
  until,
} from '../support/processes.ts'
import { endedOrders } from './audit-orders.ts'
import type { Mode } from './door.ts'
import { type Drill, type DrillOptions, type DrillReport, openLimits } from './drill.ts'
import { pause } from './load.ts'
import { allSettled, Market, settle } from './market.ts'
import { openParties, type Parties, partyNames } from './parties.ts'
import { Resales, resaleEnv } from './resales.ts'

const ordersDefault = 5_000
/** Invoicing takes three requests for each lot, so only this many plain sales are invoiced. */
const invoicedSales = 100
const pausedMs = 5_000
const closedMs = 2_000
const doorModes: readonly Mode[] = ['silent', 'gone', 'wrong', 'lost']

/** The house with its database server, which outlives a kill of the house. */
class Scene {
  readonly dataDir = temporaryFolder()
  readonly #port: number
  readonly #env: NodeJS.ProcessEnv
  house: House | undefined
  stderr: () => string = () => ''

  constructor(port: number, parties: Parties) {
    this.#port = port
    // PostgreSQL may run as another user.
    chmodSync(this.dataDir, 0o755)
    this.#env = {
      ...openLimits,
      ...resaleEnv,
      ...Object.fromEntries(
        partyNames.map((name) => [`MARTILLO_${name.toUpperCase()}_URL`, parties.doors[name].url]),
      ),
    }
  }

  async start(): Promise<House> {
    const { dataDir } = this
    this.house = await startHouse({ dataDir, port: this.#port, args: ['--after-sale'], env: this.#env })
    this.stderr = collect(this.house.process).stderr
    return this.house
  }

  /** Number and port of the database server, as it notes them itself. */
  get postmaster(): { readonly pid: number; readonly port: number } {
    const lines = readFileSync(join(this.dataDir, 'after-sale/postgres/postmaster.pid'), 'utf8').split('\n')
    return { pid: Number(lines[0]), port: Number(lines[3]) }
  }

  get ordersUrl(): string {
    const password = readFileSync(join(this.dataDir, 'after-sale/password'), 'utf8')
    return `postgres://martillo:${password}@127.0.0.1:${this.postmaster.port}/orders`
  }

  /** Rejects while the database server is starting: postmaster.pid is then absent for a moment. */
  async countEnded(): Promise<number> {
    return await endedOrders(this.ordersUrl)
  }

  /** The house starts it again where it was killed. */
  async untilPostgres(): Promise<void> {
    const answers = async (): Promise<boolean> =>
      await this.countEnded().then(
        () => true,
        () => false,
      )
    await until('PostgreSQL answers', answers)
  }

  async close(): Promise<void> {
    await this.house?.stop()
    try {
      // A house that did not start again leaves its server running.
      process.kill(this.postmaster.pid, 'SIGQUIT')
    } catch (error) {
      if (!['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error
    }
  }

  /** To the database server and all of its processes: each has a group of its own. */
  signalPostgres(signal: NodeJS.Signals): void {
    signalTree(this.postmaster.pid, signal)
  }
}

type Faults = Readonly<Record<string, () => Promise<void>>>

function faultsOf(scene: Scene, { doors }: Parties): Faults {
  const faults: Record<string, () => Promise<void>> = {
    async 'house killed'() {
      await scene.house?.stop('SIGKILL')
      await scene.start()
    },
    async 'house paused'() {
      scene.house?.process.kill('SIGSTOP')
      await pause(pausedMs)
      scene.house?.process.kill('SIGCONT')
    },
    async 'PostgreSQL killed'() {
      await scene.untilPostgres()
      process.kill(scene.postmaster.pid, 'SIGKILL')
    },
  }
  if (hasTool('ps', 'ps', ['-A', '-o', 'pid=,ppid=']))
    faults['PostgreSQL paused'] = async () => {
      await scene.untilPostgres()
      scene.signalPostgres('SIGSTOP')
      await pause(pausedMs)
      scene.signalPostgres('SIGCONT')
    }
  for (const name of partyNames)
    for (const mode of doorModes)
      faults[`${name} ${mode}`] = async () => {
        doors[name].mode = mode
        await pause(closedMs)
        doors[name].mode = 'well'
      }
  return faults
}

function shuffled<Item>(items: readonly Item[], random: Random): readonly Item[] {
  return items
    .map((item) => ({ item, place: random.unit() }))
    .sort((one, other) => one.place - other.place)
    .map(({ item }) => item)
}

async function drill(options: DrillOptions): Promise<DrillReport> {
  const { note, orders: count = ordersDefault, runs = 1, seed, signal } = options
  const random = new Random(seed)
  const parties = await openParties(random)
  const scene = new Scene(await freePort(), parties)
  const missed: string[] = []
  const counts: Record<string, number> = {}
  let isGood = false
  try {
    const market = await Market.open(await scene.start())
    const resales = await Resales.open(market)
    const faults = Object.entries(faultsOf(scene, parties))
    const plan = Array.from({ length: runs }, () => shuffled(faults, random)).flat()
    for (const [at, [name, make]] of plan.entries()) {
      if (signal.aborted) throw new Error('stopped')
      note(name)
      const wanted = Math.round((count * (at + 1)) / plan.length)
      await allSettled([
        market.sell(wanted - market.sales.length, signal),
        make(),
        ...(at % 3 === 0 ? [resales.sell((at % 4) * 500)] : []),
      ])
    }
    await resales.finish()
    const countEnded = async (): Promise<number> => {
      await resales.cancelRefusedDeliveries()
      return await scene.countEnded()
    }
    await settle(countEnded, count + resales.orderCount, options)
    const {
      faults: wrong,
      money,
      ...found
    } = await resales.audit(scene.ordersUrl, parties.acts, invoicedSales)
    missed.push(...wrong)
    Object.assign(counts, {
      orders: market.sales.length,
      ...found,
      ...resales.counts,
      moneyTaken: money.taken,
      moneyDelivered: money.delivered,
      moneyRefunded: money.refunded,
      faults: plan.length,
      askedAgain: parties.repeats,
    })
    isGood = missed.length === 0
  } catch (error) {
    // One that took too long has failed; one that was stopped has no result.
    if (signal.aborted && signal.reason?.name !== 'TimeoutError') throw error
    missed.push((error as Error).message)
  } finally {
    await scene.close()
    parties.close()
    if (isGood || signal.aborted) removeFolder(scene.dataDir)
  }
  return {
    drill: 'after-sale-house',
    passed: isGood,
    seed,
    counts,
    missed: missed.slice(0, 20),
    findings: [],
    ...(hasTool('ps', 'ps', ['-A']) ? {} : { leftOut: ['PostgreSQL paused: there is no ps'] }),
    ...(isGood ? {} : { folder: scene.dataDir, logs: [scene.stderr().slice(-4_000)] }),
  }
}

export const afterSaleHouse: Drill = {
  name: 'after-sale-house',
  description: 'the house, PostgreSQL, payment, warehouse and carrier fail while lots are sold and delivered',
  run: drill,
}
