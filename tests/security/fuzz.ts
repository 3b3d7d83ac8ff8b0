/**
 * A fuzz of everything that a stranger can send, with the memory of each process.
 *
 * A house and a cluster of real processes are visited. Visitors of fuzz-house.ts and fuzz-wire.ts come without end, a few of each sort at a time; meanwhile the memory of
 * every process is sampled after a garbage collection, and the operator sells.
 *
 * Invariant: held only if no process ended, the operator was served at every sample, nothing stays in memory when the
 * visitors have gone, and, over five minutes or more, no process grows faster than the stated slopes.
 * Source: spec EDGE20.
 */
import { Random } from '../../lib/runtime/random.ts'
import { TestCluster } from '../support/cluster.ts'
import { Scene } from './attack.ts'
import { type HouseTarget, pause, visits } from './fuzz-house.ts'
import { wireVisits } from './fuzz-wire.ts'
import { lowsOf, type Memory, MemoryProbe, type Point, slopePerMinute } from './memory.ts'

/** What a process may keep when the visitors have gone: tables of addresses and rates at their bounds. */
const keptMiBMax = 48
/** Characters of the log of a process that ended. */
const logShownMax = 3_000
/** How long what the operator and its bidder ask may take, refusals for the moment included. */
const servedMsMax = 120_000
/** Judged over the last two thirds of a run, where it has at least `slopeMinutesMin`. */
const slopeMinutesMin = 5
/** Whose lowest samples are looked at, so that what is under way at a sample counts for nothing. */
const slopeParts = 8
const livePerMinuteMax = 1
const privatePerMinuteMax = 4

export interface FuzzOptions {
  readonly minutes: number
  readonly seed: number
  readonly everyMs: number
  /** Visitors of each sort at a time. Default 2. */
  readonly visitors?: number
  readonly note: (line: FuzzSample) => void
}

/** One process at one moment, in MiB. */
export interface FuzzSample extends Memory {
  readonly process: string
  readonly s: number
}

export interface FuzzReport {
  readonly seed: number
  readonly minutes: number
  readonly held: boolean
  readonly broken: readonly string[]
  /** Visits by sort, and those that ended with an error of their own connection. */
  readonly visits: Readonly<Record<string, number>>
  /** The longest that an auction, a token and a bid took meanwhile. */
  readonly servedMsMost: number
  readonly growth: readonly Growth[]
}

export interface Growth {
  readonly process: string
  readonly keptMiB: number
  readonly livePerMinute: number
  readonly privatePerMinute: number
}

interface Watched {
  readonly process: string
  readonly pid: number
  readonly isRunning: () => boolean
  /** What it wrote to standard error, where that is kept. */
  readonly log?: () => string
}

interface Seller {
  readonly url: string
  readonly token: string
}

class Fuzz {
  readonly scene = new Scene()
  readonly probe = new MemoryProbe()
  readonly watched: Watched[] = []
  readonly sellers: Seller[] = []
  readonly counts: Record<string, number> = { failed: 0 }
  /** For an auction, a token and a bid. */
  servedMsMost = 0
  readonly samples: FuzzSample[] = []
  readonly #visitors: Promise<void>[] = []
  readonly #options: FuzzOptions
  readonly #startMs = performance.now()
  #isOver = false
  #bidders = 0

  constructor(options: FuzzOptions) {
    this.#options = options
  }

  async open(): Promise<void> {
    this.scene.onEnd(() => this.probe.close())
    const env = { ...this.probe.env, MARTILLO_TRUSTED_PROXIES: '127.0.0.1', MARTILLO_LOG_LEVEL: 'error' }
    const house = await this.scene.house({ env })
    const { process: child } = house
    this.watched.push({
      process: 'house',
      pid: child.pid as number,
      isRunning: () => child.exitCode === null && child.signalCode === null,
    })
    this.sellers.push({ url: house.url, token: house.operatorToken() })
    const cluster = await TestCluster.open({
      nodes: 1,
      servers: 1,
      monitors: 1,
      env,
      // The house has the other carrier.
      envOf: (name) => (name.startsWith('server') ? { MARTILLO_SERVER_CARRIER: 'node' } : {}),
    })
    this.scene.onEnd(() => cluster.close())
    for (const station of cluster.all)
      this.watched.push({
        process: station.name,
        pid: station.pid as number,
        isRunning: () => station.isRunning,
        log: () => station.log,
      })
    const [server] = cluster.serverUrls as [string]
    this.sellers.push({ url: server, token: cluster.operatorToken() })
    for (const { url } of [...cluster.nodes, ...cluster.monitors])
      for (const [sort, visit] of Object.entries(wireVisits))
        this.#visit(sort, (random) => visit(url, random))
    const health = [...cluster.nodes, ...cluster.monitors].map(({ healthUrl }) => healthUrl as string)
    for (const seller of this.sellers) {
      const target: HouseTarget = { url: seller.url, auctionId: await this.#sell(seller), tokens: [] }
      for (const [sort, visit] of Object.entries(visits)) this.#visit(sort, (random) => visit(target, random))
    }
    const { http, halfOpen } = visits
    for (const url of health)
      for (const [sort, visit] of Object.entries({ http, halfOpen }))
        this.#visit(`health ${sort}`, (random) => visit?.({ url, auctionId: 'x', tokens: [] }, random))
  }

  /** Visits again and again until it is over. */
  #visit(sort: string, visit: (random: Random) => Promise<void> | undefined): void {
    for (let at = 0; at < (this.#options.visitors ?? 2); at += 1) {
      const random = new Random(this.#options.seed, this.#visitors.length)
      this.#visitors.push(this.#visitor(sort, () => visit(random)))
    }
  }

  async #visitor(sort: string, visit: () => Promise<void> | undefined): Promise<void> {
    while (!this.#isOver) {
      this.counts[sort] = (this.counts[sort] ?? 0) + 1
      try {
        await visit()
      } catch {
        // Refused, reset or cut off: what a visitor must expect.
        this.counts['failed'] = (this.counts['failed'] ?? 0) + 1
      }
      await pause(25)
    }
  }

  /** The operator creates an auction and a bidder bids on it, as if nothing were. Returns the auction's id. */
  async #sell({ url, token }: Seller): Promise<string> {
    this.#bidders += 1
    const subject = `honest-${this.#bidders}`
    const terms = { title: 'A clock', tags: [], openingBid: 100, durationMs: 3_600_000 }
    const created = await this.#ask(url, '/auctions', token, terms)
    const issued = await this.#ask(url, '/tokens', token, { subject, roles: ['bidder'] })
    const auctionId = String(created['id'])
    await this.#ask(url, '/bids', String(issued['token']), { auctionId, amount: 500 })
    return auctionId
  }

  /** Asks from an address of its own, and again where the house says so, until its time is up. */
  async #ask(
    url: string,
    path: string,
    token: string,
    body: Readonly<Record<string, unknown>>,
  ): Promise<Readonly<Record<string, unknown>>> {
    const untilMs = performance.now() + servedMsMax
    const key = `fuzz-${this.#options.seed}-${this.#bidders}${path}`
    for (;;) {
      const response = await fetch(url + path, {
        method: 'POST',
        headers: {
          authorization: `Bearer ${token}`,
          'content-type': 'application/json',
          'idempotency-key': key,
          'x-forwarded-for': '203.0.113.7',
        },
        body: JSON.stringify(body),
      })
      const answer = (await response.json()) as Readonly<Record<string, unknown>>
      if (response.ok) return answer
      if (performance.now() > untilMs || (response.status !== 503 && response.status !== 429))
        throw new Error(`${url}${path} got ${response.status}: ${JSON.stringify(answer)}`)
      await pause(500)
    }
  }

  get #seconds(): number {
    return Math.round((performance.now() - this.#startMs) / 1000)
  }

  async sample(): Promise<void> {
    for (const { process, pid, isRunning, log } of this.watched) {
      if (!isRunning()) throw new Error(`${process} ended by itself: ${log?.().slice(-logShownMax) ?? ''}`)
      const memory = await this.probe.of(pid)
      const rounded = Object.fromEntries(
        Object.entries(memory).map(([name, value]) => [name, Math.round((value as number) * 10) / 10]),
      ) as unknown as Memory
      const sample = { process, s: this.#seconds, ...rounded }
      this.samples.push(sample)
      this.#options.note(sample)
    }
    for (const seller of this.sellers) {
      const sinceMs = performance.now()
      await this.#sell(seller).catch((error: Error) =>
        this.scene.broken(`${this.#seconds} s: the operator was not served: ${error.message}`),
      )
      this.servedMsMost = Math.max(this.servedMsMost, Math.round(performance.now() - sinceMs))
    }
  }

  async run(): Promise<void> {
    const untilMs = performance.now() + this.#options.minutes * 60_000
    while (performance.now() < untilMs) {
      await pause(Math.min(this.#options.everyMs, Math.max(0, untilMs - performance.now())))
      await this.sample()
    }
  }

  async leave(): Promise<void> {
    this.#isOver = true
    await Promise.all(this.#visitors)
  }

  growth(before: number, beforeLoad: readonly FuzzSample[]): Growth[] {
    const of = (process: string): FuzzSample[] => this.samples.filter((sample) => sample.process === process)
    const live = ({ heapMiB, externalMiB }: Memory): number => heapMiB + externalMiB
    return this.watched.map(({ process }) => {
      const own = of(process)
      const under = own.slice(0, before).slice(Math.floor(before / 3))
      const points = (value: (memory: Memory) => number): readonly Point[] =>
        lowsOf(
          under.map((sample) => ({ atMs: sample.s * 1000, value: value(sample) })),
          slopeParts,
        )
      const first = beforeLoad.find((sample) => sample.process === process) as FuzzSample
      return {
        process,
        keptMiB: live(own.at(-1) as FuzzSample) - live(first),
        livePerMinute: slopePerMinute(points(live)),
        privatePerMinute: slopePerMinute(points(({ privateMiB }) => privateMiB)),
      }
    })
  }
}

export async function fuzz(options: FuzzOptions): Promise<FuzzReport> {
  const run = new Fuzz(options)
  let growth: Growth[] = []
  const scene = run.scene
  const played = await scene.play({
    point: 0,
    title: 'fuzz',
    async run() {
      await run.open()
      await run.sample()
      const beforeLoad = run.samples.splice(0)
      await run.run()
      const under = run.samples.length / run.watched.length
      await run.leave()
      await pause(1000)
      await run.sample()
      growth = run.growth(under, beforeLoad)
    },
  })
  await run.leave()
  return {
    seed: options.seed,
    minutes: options.minutes,
    visits: run.counts,
    servedMsMost: run.servedMsMost,
    growth,
    ...judged(options.minutes, growth, played.broken),
  }
}

/** What did not hold: what was `found`, and where a process grew too much. */
export function judged(
  minutes: number,
  growth: readonly Growth[],
  found: readonly string[],
): Pick<FuzzReport, 'held' | 'broken'> {
  const broken = [...found]
  for (const { process, keptMiB, livePerMinute, privatePerMinute } of growth) {
    if (keptMiB > keptMiBMax)
      broken.push(`${process} keeps ${keptMiB.toFixed(1)} MiB when all have gone (at most ${keptMiBMax})`)
    if (minutes < slopeMinutesMin) continue
    if (livePerMinute > livePerMinuteMax)
      broken.push(
        `${process} holds ${livePerMinute.toFixed(2)} MiB more a minute (at most ${livePerMinuteMax})`,
      )
    if (privatePerMinute > privatePerMinuteMax)
      broken.push(
        `${process} takes ${privatePerMinute.toFixed(2)} MiB more a minute (at most ${privatePerMinuteMax})`,
      )
  }
  return { held: broken.length === 0, broken }
}
