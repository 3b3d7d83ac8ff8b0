/**
 * Lots are sold and delivered while everything that does it fails.
 *
 * Each fault happens while lots are being sold: the house and its database server are killed and paused; payment provider,
 * warehouse and carrier stand still, are gone, answer nonsense, or do what they are asked for and lose the answer.
 *
 * Invariant: it passes only when every sale has ended once, and money taken = delivered + refunded, by an auditor that shares no
 * code with the services. Source: docs/after-sale.md; docs/spec.md AFTER5, AFTER15.
 */
import { execFileSync } from 'node:child_process'
import { chmodSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { HouseHttp } from '../../clients/core/index.ts'
import { Random } from '../../runtime/random.ts'
import { houseHttp } from '../bidder.ts'
import {
  collect,
  freePort,
  type House,
  hasTool,
  removeFolder,
  startHouse,
  temporaryFolder,
  until,
} from '../processes.ts'
import { type AuditedSale, audit, auditedOrders, endedOrders } from './audit-orders.ts'
import type { Mode } from './door.ts'
import { type Drill, type DrillOptions, type DrillReport, openLimits } from './drill.ts'
import { pause } from './load.ts'
import { openParties, type Parties, partyNames } from './parties.ts'

const ordersDefault = 5_000
const buyers = 50
/** Lots that are sold at the same time. */
const sellers = 24
const pausedMs = 5_000
const closedMs = 2_000
/** Without any order that ends: what is left does not go on by itself. */
const patienceMs = 120_000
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

  /** The house starts it again where it was killed. */
  async untilPostgres(): Promise<void> {
    const answers = async (): Promise<boolean> =>
      await endedOrders(this.ordersUrl).then(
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
    const { pid } = this.postmaster
    const lines = execFileSync('ps', ['-A', '-o', 'pid=,ppid='], { encoding: 'utf8' }).trim().split('\n')
    const children = lines
      .map((line) => line.trim().split(/\s+/).map(Number))
      .filter(([, parent]) => parent === pid)
      .map(([child]) => child as number)
    for (const one of [pid, ...children])
      try {
        process.kill(one, signal)
      } catch (error) {
        // It has ended meanwhile.
        if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error
      }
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

/** Sells lots at a fixed price, one after the other, and notes what each buyer owes. */
class Market {
  readonly sales: AuditedSale[] = []
  readonly #seller: HouseHttp
  readonly #buyers: readonly HouseHttp[]

  private constructor(seller: HouseHttp, buyers: readonly HouseHttp[]) {
    this.#seller = seller
    this.#buyers = buyers
  }

  static async open({ operatorToken, url }: House): Promise<Market> {
    // The house dies and comes back meanwhile; the same request under the same key is one sale.
    const callsMax = 1_000
    const seller = houseHttp(url, operatorToken(), callsMax)
    const tokens: string[] = []
    for (let at = 0; at < buyers; at++)
      tokens.push((await seller.registerBuyer({ name: `Buyer ${at}`, interests: [] })).token)
    return new Market(
      seller,
      tokens.map((token) => houseHttp(url, token, callsMax)),
    )
  }

  async sell(count: number, signal: AbortSignal): Promise<void> {
    let begun = 0
    const one = async (): Promise<void> => {
      while (begun < count && !signal.aborted) {
        const number = begun++
        const owed = 1_000 + number
        const terms = { title: 'A clock', openingBid: 100, buyNow: owed, durationMs: 36_000_000 }
        const { id: auctionId } = await this.#seller.createAuction(terms)
        await this.#buyers[number % buyers]?.direct(auctionId, 'buy-now', {})
        this.sales.push({ auctionId, owed })
      }
    }
    await Promise.all(Array.from({ length: sellers }, one))
  }
}

/** Resolves when all have ended, or when none did for a long time: then the audit says which. */
async function settle(scene: Scene, count: number, { note, signal }: DrillOptions): Promise<void> {
  let before = -1
  let changedMs = performance.now()
  while (!signal.aborted && performance.now() < changedMs + patienceMs) {
    // The database server may be starting.
    const done = await endedOrders(scene.ordersUrl).catch(() => before)
    if (done >= count) return
    if (done !== before) changedMs = performance.now()
    before = done
    note(`${done} of ${count} have ended`)
    await pause(2_000)
  }
}

function shuffled<Item>(items: readonly Item[], random: Random): readonly Item[] {
  return items
    .map((item) => ({ item, place: random.unit() }))
    .sort((one, other) => one.place - other.place)
    .map(({ item }) => item)
}

/** Waits for both where one fails too: what is being started has to be known to be stopped. */
async function both(...work: readonly Promise<void>[]): Promise<void> {
  for (const end of await Promise.allSettled(work)) if (end.status === 'rejected') throw end.reason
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
    const faults = Object.entries(faultsOf(scene, parties))
    const plan = Array.from({ length: runs }, () => shuffled(faults, random)).flat()
    for (const [at, [name, make]] of plan.entries()) {
      if (signal.aborted) throw new Error('stopped')
      note(name)
      const wanted = Math.round((count * (at + 1)) / plan.length)
      await both(market.sell(wanted - market.sales.length, signal), make())
    }
    await settle(scene, count, options)
    const {
      faults: wrong,
      money,
      ...found
    } = audit(market.sales, await auditedOrders(scene.ordersUrl), parties.acts)
    missed.push(...wrong)
    Object.assign(counts, {
      orders: market.sales.length,
      ...found,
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
    drill: 'after-sale',
    passed: isGood,
    seed,
    counts,
    missed: missed.slice(0, 20),
    findings: [],
    ...(hasTool('ps', 'ps', ['-A']) ? {} : { leftOut: ['PostgreSQL paused: there is no ps'] }),
    ...(isGood ? {} : { folder: scene.dataDir, logs: [scene.stderr().slice(-4_000)] }),
  }
}

export const afterSale: Drill = {
  name: 'after-sale',
  description: 'the house, PostgreSQL, payment, warehouse and carrier fail while lots are sold and delivered',
  run: drill,
}
