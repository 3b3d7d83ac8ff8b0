/**
 * Starts Martillo for a benchmark, as separate roles or a single process, together with a load generator. It uses
 * real processes and disks, and needs a build.
 */
import { TestCluster } from '../../tests/support/cluster.ts'
import { countDroppedLinks } from '../../tests/support/dropped-links.ts'
import { listProcessTree } from '../../tests/support/process-tree.ts'
import { removeFolder, startHouse, temporaryFolder, until } from '../../tests/support/processes.ts'
import type { Station } from '../../tests/support/station.ts'
import { cpuMsOf } from '../usage.ts'
import { LoadProcess } from './load.ts'
import { openMarket } from './market.ts'

/**
 * The rare events: counters that must stay at zero on healthy nodes under any load (docs/internals/spec.md
 * RARE1).
 */
const neverInHealth = ['campaigns', 'elections_won', 'snapshots_sent', 'unknown_outcomes', 'stalls'] as const
export type Rare = Readonly<Partial<Record<(typeof neverInHealth)[number], number>>>

/** Returns the increase of each counter between two readings. */
export const roseFrom = (before: Rare, after: Rare): Rare =>
  Object.fromEntries(
    Object.entries(after).map(([name, count]) => [name, count - (before[name as keyof Rare] ?? 0)]),
  )

/** Returns a message for each counter that is not zero. */
export const missedZeros = (counts: Readonly<Record<string, number>>): readonly string[] =>
  Object.entries(counts)
    .filter(([, count]) => count > 0)
    .map(([name, count]) => `${name}: ${count}, and must be 0`)

export type HouseKind = 'cluster' | 'one process'

const dayMs = 86_400_000
const createdAtOnce = 32
const warmUpPerSecond = 1_000
const warmUpMs = 15_000

export interface HouseOptions {
  /** Extra environment variables for its processes. */
  readonly env?: NodeJS.ProcessEnv
  /** Extra arguments of a single server. */
  readonly args?: readonly string[]
  /** The number of servers in a cluster. Default: 1. */
  readonly servers?: number
  /** The number of monitors in a cluster. Default: 0. */
  readonly monitors?: number
  /** Whether a cluster has a queue and a notifier. A single process always delivers notifications. */
  readonly hasNotifier?: boolean
  /** The `main.js` that a cluster process runs. Default: the current build. */
  readonly mainOf?: (name: string) => string
  /** Gives a process an existing data folder. A single server counts as `node-1`. */
  readonly dataDirOf?: (name: string) => string | undefined
}

export class LoadedHouse {
  readonly kind: HouseKind
  readonly load: LoadProcess
  readonly urls: readonly string[]
  readonly operatorToken: string
  readonly processes: readonly Named[]
  readonly #countDroppedLinks: Processes['countDroppedLinks']
  readonly #metrics: () => Promise<string>
  readonly #close: () => Promise<unknown>

  static async open(kind: HouseKind, bidders: number, options: HouseOptions = {}): Promise<LoadedHouse> {
    const load = await LoadProcess.start()
    try {
      const processes = await (kind === 'cluster' ? ofCluster(options) : ofOneProcess(options))
      const house = new LoadedHouse(kind, load, processes)
      await load.connect({ urls: house.urls, operatorToken: house.operatorToken, bidders })
      return house
    } catch (error) {
      load.stop()
      throw error
    }
  }

  private constructor(kind: HouseKind, load: LoadProcess, processes: Processes) {
    this.kind = kind
    this.load = load
    this.urls = processes.urls
    this.operatorToken = processes.operatorToken
    this.processes = processes.all
    this.#countDroppedLinks = processes.countDroppedLinks
    this.#metrics = processes.metrics
    this.#close = processes.close
  }

  /** The first server's URL. */
  get url(): string {
    return this.urls[0] as string
  }

  /** CPU time of all its processes. Undefined if the OS does not report it. */
  get cpuMs(): number | undefined {
    return cpuMsOf(this.processes.map(({ pid }) => pid))
  }

  /** Returns the non-zero counts of rare events since startup. */
  async rare(): Promise<Rare> {
    const text = await this.#metrics()
    const counts: Record<string, number> = {}
    for (const [, name = '', value] of text.matchAll(/^martillo_state_(\w+)_total(?:\{[^}]*\})? (\d+)$/gm))
      if ((neverInHealth as readonly string[]).includes(name))
        counts[name] = (counts[name] ?? 0) + Number(value)
    return counts
  }

  /** How often a monitor has declared a server dead since startup. */
  async countDeclaredDead(): Promise<number> {
    const lines = (await this.#metrics()).matchAll(/^martillo_monitor_reassignments_total\S* (\d+)$/gm)
    return [...lines].reduce((sum, [, count]) => sum + Number(count), 0)
  }

  async countDroppedLinks(): Promise<number> {
    if (this.#countDroppedLinks === undefined)
      throw new Error('dropped links are counted only for separate roles')
    return await this.#countDroppedLinks()
  }

  /** `endsAt` gives each auction's end in epoch ms. Default: in one day. */
  async createAuctions(
    count: number,
    endsAt = (_at: number) => Date.now() + dayMs,
  ): Promise<readonly string[]> {
    const ids: string[] = []
    for (let from = 0; from < count; from += createdAtOnce) {
      const batch = Array.from({ length: Math.min(createdAtOnce, count - from) }, (_, at) =>
        this.#create(from + at, endsAt(from + at)),
      )
      ids.push(...(await Promise.all(batch)))
    }
    return ids
  }

  async #create(at: number, endsAt: number): Promise<string> {
    const answer = await fetch(`${this.urls[at % this.urls.length]}/auctions`, {
      method: 'POST',
      headers: { authorization: `Bearer ${this.operatorToken}`, 'content-type': 'application/json' },
      body: JSON.stringify({
        title: `Lot ${at}`,
        tags: ['bench'],
        openingBid: 100,
        durationMs: Math.round(endsAt - Date.now()),
      }),
    })
    if (!answer.ok) throw new Error(`no auction: ${answer.status} ${await answer.text()}`)
    return ((await answer.json()) as { readonly id: string }).id
  }

  /** Creates a market, and connects traders in pairs. */
  async openMarket(traders: number): Promise<void> {
    await openMarket(this.url, this.operatorToken, traders)
    const urls = this.urls
    const operatorToken = this.operatorToken
    await this.load.connectTraders({ urls, operatorToken, traders })
  }

  /** Trades until the code is JIT-compiled. Before that, an order takes many times as long. */
  async warmUp(): Promise<void> {
    await this.load.trade({ perSecond: warmUpPerSecond, ms: warmUpMs })
  }

  /** Opens one session that watches these auctions. */
  async watch(auctionIds: readonly string[]): Promise<void> {
    await this.load.watch({ url: this.url, auctionIds })
  }

  async close(): Promise<void> {
    this.load.stop()
    await this.#close()
  }
}

interface Named {
  readonly name: string
  readonly pid: number
}

interface Processes {
  readonly urls: readonly string[]
  readonly operatorToken: string
  readonly all: readonly Named[]
  readonly countDroppedLinks?: () => Promise<number>
  readonly metrics: () => Promise<string>
  readonly close: () => Promise<unknown>
}

async function ofCluster(options: HouseOptions): Promise<Processes> {
  const cluster = await TestCluster.open({ nodes: 3, servers: 1, hasNotifier: false, ...options })
  return {
    urls: cluster.serverUrls,
    operatorToken: cluster.operatorToken(),
    all: cluster.all.map(({ name, pid }) => ({ name, pid: pid as number })),
    async metrics() {
      const stations: readonly Station[] = [...cluster.nodes, ...cluster.monitors]
      return (await Promise.all(stations.map((station) => cluster.metricsOf(station)))).join('\n')
    },
    countDroppedLinks: () => countDroppedLinks(cluster),
    close: async () => await cluster.close(),
  }
}

async function ofOneProcess({ args = [], dataDirOf, env = {} }: HouseOptions): Promise<Processes> {
  const dataDir = dataDirOf?.('node-1') ?? temporaryFolder()
  const house = await startHouse({ args, dataDir, env })
  const operatorToken = house.operatorToken()
  await until('the house is ready', async () => (await fetch(`${house.url}/readyz`)).ok)
  return {
    urls: [house.url],
    operatorToken,
    all: listProcessTree(house.process.pid as number).map((pid) => ({ name: 'house', pid })),
    metrics: async () =>
      await (
        await fetch(`${house.url}/metrics`, { headers: { authorization: `Bearer ${operatorToken}` } })
      ).text(),
    close: async () => {
      await house.stop('SIGKILL')
      removeFolder(dataDir)
    },
  }
}
