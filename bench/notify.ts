/**
 * Benchmark: the latency from an auction event to the buyer's webhook. Needs a build.
 *
 * A single process posts webhooks directly, and a cluster sends them through a local queue. Each accepted bid
 * causes two notifications: to its bidder and to the previous leader. Latency runs from the event's timestamp
 * until the whole post has arrived, on one shared clock. The warm-up round is not counted.
 */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { type HouseKind, LoadedHouse, missedZeros, type Rare, roseFrom } from './load/house.ts'
import { tokenOf } from './load/token.ts'
import { until } from './load/until.ts'
import { type BenchOptions, type Spread, spreadOf } from './report.ts'

/** Does not divide the number of buyers, so each buyer cycles through all auctions and rarely repeats one. */
const auctionCount = 101
const buyerCount = 500
const secondsDefault = 30
const kinds: readonly HouseKind[] = ['one process', 'cluster']
/** Notifications per minute. The first rate is required, and the last is the target. */
const rates = [1_000, 10_000, 60_000] as const
const demand = { perMinute: 1_000, p99MsMax: 200 }
const aimP99Ms = 20
const settleMsMax = 60_000
/** The warm-up lets each webhook answer the challenge that precedes its first post. */
const warmUp = { perMinute: 10_000, seconds: 15 }
const perBid = 2
const registeredAtOnce = 16
const leftMs = 1_500

export interface NotifyFigures {
  readonly passed: boolean
  readonly buyers: number
  readonly runs: readonly NotifyRun[]
  /** For each kind of deployment, the highest rate with a p99 within 20 ms, or 0 if there is none. */
  readonly quickPerMinute: Readonly<Record<Exclude<HouseKind, 'members'>, number>>
  readonly rare: Rare
  readonly missed: readonly string[]
}

interface NotifyRun {
  readonly house: LoadedHouse['kind']
  readonly perMinute: number
  readonly accepted: number
  readonly notifications: number
  readonly waits: Spread
  /** Notifications received per minute. Lower than the offered rate if the server is saturated. */
  readonly arrivedPerMinute: number
}

export async function notify({ seconds = secondsDefault }: BenchOptions): Promise<NotifyFigures> {
  const runs: NotifyRun[] = []
  const missed: string[] = []
  const rare: Record<string, number> = {}
  const receiver = await startReceiver()
  try {
    for (const kind of kinds) {
      const env = { MARTILLO_WEBHOOK_PRIVATE_ADDRESSES: 'allow' }
      const house = await LoadedHouse.open(kind, buyerCount, { env, hasNotifier: true })
      try {
        await registerAll(house, receiver.url)
        const auctionIds = await house.createAuctions(auctionCount)
        await measure(house, receiver, { auctionIds, ...warmUp })
        const before = await house.rare()
        for (const perMinute of rates)
          runs.push(await measure(house, receiver, { auctionIds, perMinute, seconds }))
        for (const [name, count] of Object.entries(roseFrom(before, await house.rare())))
          rare[name] = (rare[name] ?? 0) + count
      } finally {
        await house.close()
      }
    }
  } finally {
    receiver.stop()
  }
  missed.push(...missedZeros(rare))
  for (const { accepted, house, notifications, perMinute, waits } of runs) {
    const name = `${house}, ${perMinute} a minute`
    // Under a backlog, a buyer's latest notification for an auction replaces earlier ones, so fewer than two
    // per bid may arrive.
    if (notifications < accepted) missed.push(`${name}: ${notifications} notifications of ${accepted} bids`)
    if (perMinute === demand.perMinute && waits.p99Ms > demand.p99MsMax)
      missed.push(`${name}: p99 of ${waits.p99Ms} ms, at most ${demand.p99MsMax}`)
  }
  const quickOf = (kind: HouseKind): number =>
    Math.max(
      0,
      ...runs
        .filter(({ house, waits }) => house === kind && waits.p99Ms < aimP99Ms)
        .map(({ perMinute }) => perMinute),
    )
  return {
    passed: missed.length === 0,
    buyers: buyerCount,
    runs,
    quickPerMinute: { 'one process': quickOf('one process'), cluster: quickOf('cluster') },
    rare,
    missed,
  }
}

/** Registers a webhook for each of the load generator's bidders. */
async function registerAll(house: LoadedHouse, endpoint: string): Promise<void> {
  for (let from = 0; from < buyerCount; from += registeredAtOnce)
    await Promise.all(
      Array.from({ length: Math.min(registeredAtOnce, buyerCount - from) }, async (_, at) => {
        const subject = `load-${from + at}`
        const token = await tokenOf(house.url, house.operatorToken, subject)
        const answer = await fetch(`${house.url}/buyers`, {
          method: 'POST',
          headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
          body: JSON.stringify({ name: subject, interests: [], endpoint: `${endpoint}/${subject}` }),
        })
        if (!answer.ok) throw new Error(`no buyer: ${answer.status} ${await answer.text()}`)
      }),
    )
}

async function measure(
  { kind, load }: LoadedHouse,
  receiver: Receiver,
  order: { readonly auctionIds: readonly string[]; readonly perMinute: number; readonly seconds: number },
): Promise<NotifyRun> {
  const { auctionIds, perMinute, seconds } = order
  // Wait for the previous run's last notifications, which the rate limit can delay by a second.
  await until(() => performance.now() - receiver.lastMs > leftMs)
  receiver.waitsMs.length = 0
  const beganMs = performance.now()
  const pace = { perSecond: perMinute / 60 / perBid }
  const { accepted } = await load.bid({ auctionIds, ms: seconds * 1_000, pace })
  const endMs = performance.now() + settleMsMax
  // The first bid of an auction has nobody to outbid.
  await until(
    () => receiver.waitsMs.length >= perBid * accepted - auctionIds.length || performance.now() > endMs,
  )
  const run = {
    house: kind,
    perMinute,
    accepted,
    notifications: receiver.waitsMs.length,
    waits: spreadOf(receiver.waitsMs),
    arrivedPerMinute: Math.round((60_000 * receiver.waitsMs.length) / (receiver.lastMs - beganMs)),
  }
  process.stderr.write(`notify: ${JSON.stringify(run)}\n`)
  return run
}

interface Receiver {
  readonly url: string
  /** The latency of each notification, without duplicates. */
  readonly waitsMs: number[]
  /** When the last one arrived. */
  readonly lastMs: number
  stop(): void
}

async function startReceiver(): Promise<Receiver> {
  const waitsMs: number[] = []
  let lastMs = 0
  const seen = new Set<string>()
  const server = createServer(async (request, response) => {
    const event = JSON.parse(await text(request))
    const atMs = Date.now()
    if (event.data.challenge !== undefined) {
      response.end(event.data.challenge)
      return
    }
    response.writeHead(204).end()
    // Ids restart in each deployment, so the time is part of the key.
    const id = `${event.id} ${event.time}`
    if (seen.has(id)) return
    seen.add(id)
    waitsMs.push(Math.max(0, atMs - Date.parse(event.time)))
    lastMs = performance.now()
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    waitsMs,
    get lastMs() {
      return lastMs
    },
    stop() {
      server.closeAllConnections()
      server.close()
    },
  }
}
