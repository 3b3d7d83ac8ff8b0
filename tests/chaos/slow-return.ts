/** A round of the last-second chaos test: a room moves to a server so slow that it needs longer than the recovery time. */

import { randomUUID } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { range } from 'es-toolkit'
import { nodeTransport } from '../../clients/cli/index.ts'
import { connectHttp, Session } from '../../clients/core/index.ts'
import { systemClock } from '../../lib/runtime/clock.ts'
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import { recoveryMsDefault } from '../../protocol/auctions/recovery.ts'
import type { TestCluster } from '../support/cluster.ts'
import { until } from '../support/processes.ts'
import type { Station } from '../support/station.ts'
import { pause } from './load.ts'

const guestCount = 800
/** Enough for the return to outlast the five recovery times that the slow server's own silences can add. */
const lotCount = 50
const recoveryMs = 5_000
const timeoutMs = 300_000

/** How long a process has waited for a CPU so far. 0 where the system does not say. */
function readQueuedMs({ pid }: Station): number {
  const path = `/proc/${pid}/schedstat`
  return existsSync(path) ? Number(readFileSync(path, 'utf8').split(' ')[1]) / 1e6 : 0
}

/** Time that other programs take does not count, so that a busy machine starves the process no more than an idle one. */
async function letRun(station: Station, runMs: number): Promise<void> {
  const readOwnMs = (): number => performance.now() - readQueuedMs(station)
  const untilMs = readOwnMs() + runMs
  for (let leftMs = runMs; leftMs >= 1; leftMs = untilMs - readOwnMs()) await pause(leftMs)
}

/** Lets a process run only for a moment between stalls. Returns the function that ends that. */
export function starve(station: Station, runMs: number, stallMs: number): () => Promise<void> {
  let isOver = false
  const starving = (async () => {
    while (!isOver) {
      station.signal('SIGSTOP')
      await pause(stallMs)
      station.signal('SIGCONT')
      await letRun(station, runMs)
    }
  })()
  return () => {
    isOver = true
    return starving
  }
}

/** What the guests have seen of their lots. */
class Room {
  /** The guests who have not loaded all lots yet. */
  readonly loading: Set<Session>
  /** The guests who have not seen all lots open since the failure. It stops changing at the first close. */
  readonly waiting: Set<Session>
  hasClosed = false

  constructor(guests: readonly Session[], lots: readonly AuctionView[]) {
    this.loading = new Set(guests)
    this.waiting = new Set(guests)
    for (const guest of guests) this.#watch(guest, lots)
  }

  #watch(guest: Session, lots: readonly AuctionView[]): void {
    const unloaded = new Set(lots)
    const unseen = new Set(lots)
    for (const lot of lots)
      guest.watch(lot.id, (event) => {
        if (event.type === 'refused' || this.hasClosed) return
        unloaded.delete(lot)
        if (unloaded.size === 0) this.loading.delete(guest)

        // Only the surviving server can show the lot's real close.
        const { closesAt, status } = event.auction
        if (status !== 'open') this.hasClosed = true
        else if (closesAt !== lot.closesAt && closesAt > Date.now()) unseen.delete(lot)
        if (unseen.size === 0) this.waiting.delete(guest)
      })
  }
}

/**
 * Kills the second server, and returns what went wrong for its guests. `bidThrough` calls its argument to cause the failure, and
 * resolves when its own bids have their outcomes.
 */
export async function playSlowReturn(
  cluster: TestCluster,
  bidThrough: (fail: () => Promise<void>) => Promise<void>,
  note: (text: string) => void,
): Promise<string[]> {
  const [survivor, victim] = cluster.servers as [Station, Station]
  const operator = connectHttp(survivor.url, cluster.operatorToken())
  const guests: Session[] = []
  let endStarving: (() => Promise<void>) | undefined

  try {
    while (guests.length < guestCount)
      guests.push(...(await Promise.all(range(20).map(() => connectGuest(victim.url, survivor.url)))))
    // The lots get their real close only when the room has loaded them, however long that takes.
    const terms = { title: 'A lamp', openingBid: 1_000, durationMs: 3_600_000 }
    const lots = await Promise.all(range(lotCount).map(() => operator.createAuction(terms)))
    const room = new Room(guests, lots)
    await until('the room has loaded its lots', () => room.loading.size === 0, timeoutMs)
    await operator.configureHouse({ recoveryMs })

    let returnMs = 0
    await bidThrough(async () => {
      // The server freezes before it dies, so that its guests do not hear of the edits.
      victim.signal('SIGSTOP')
      const dueMs = Date.now() + recoveryMs
      await Promise.all(
        lots.map(({ id, opensAt }) => operator.editAuction(id, { durationMs: dueMs - opensAt })),
      )
      victim.signal('SIGKILL')
      const failedMs = Date.now()
      endStarving = starve(survivor, 2, 60)
      await until(
        'the room is back, or a lot has closed',
        () => room.waiting.size === 0 || room.hasClosed,
        timeoutMs,
      )
      returnMs = Date.now() - failedMs
    })

    await endStarving?.()
    await until('a lot closes in the end', () => room.hasClosed, timeoutMs)
    await operator.configureHouse({ recoveryMs: recoveryMsDefault })

    if (room.waiting.size > 0)
      return [`${room.waiting.size} of ${guestCount} guests were not back before the close`]
    note(`the room was back after ${returnMs} ms, with a recovery time of ${recoveryMs} ms`)
    return returnMs > recoveryMs ? [] : ['the room was back too soon to show that lots wait']
  } finally {
    await endStarving?.()
    for (const guest of guests) guest.close()
  }
}

async function connectGuest(url: string, otherUrl: string): Promise<Session> {
  const { token } = await connectHttp(url).registerBuyer({ name: 'A guest' })
  const platform = { transport: nodeTransport, clock: systemClock, random: Math.random, newId: randomUUID }
  return new Session({ ...platform, url, otherUrls: [otherUrl], token: () => token, batches: true })
}
