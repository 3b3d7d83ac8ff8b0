/**
 * Two rounds of the last-second chaos test, in which a room needs far longer than the recovery time to move to another server.
 *
 * In a slow return, the guests arrive at a fixed rate, so the round is the same on any machine. In a starved return, they all
 * come together, to a server that runs for 2 ms in every 62.
 */

import { randomUUID } from 'node:crypto'
import { chunk, range } from 'es-toolkit'
import { nodeTransport } from '../../clients/cli/index.ts'
import { apiOf } from '../../clients/core/api/index.ts'
import { socketUrl } from '../../clients/core/connection/dialer.ts'
import { connectHttp, Session, type Transport } from '../../clients/core/index.ts'
import { systemClock } from '../../lib/runtime/clock.ts'
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import { recoveryMsDefault } from '../../protocol/auctions/recovery.ts'
import type { TestCluster } from '../support/cluster.ts'
import { until } from '../support/processes.ts'
import type { Station } from '../support/station.ts'
import { pause } from './load.ts'
import { starve } from './starve.ts'

const sizes = {
  'slow return': { guestCount: 600, lotCount: 2 },
  // Enough lots for the return to outlast the five recovery times that the starved server's own silences can add.
  'starved return': { guestCount: 800, lotCount: 50 },
}
export type ReturnKind = keyof typeof sizes

const guestsPerSecond = 30
const recoveryMs = 5_000
const timeoutMs = 300_000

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
  kind: ReturnKind,
  cluster: TestCluster,
  bidThrough: (fail: () => Promise<void>) => Promise<void>,
  note: (text: string) => void,
): Promise<string[]> {
  const [survivor, victim] = cluster.servers as [Station, Station]
  const operator = connectHttp(survivor.url, cluster.operatorToken())
  const balancer = new Balancer(victim.url, survivor.url)
  const { guests } = balancer
  const { guestCount, lotCount } = sizes[kind]
  const isStarved = kind === 'starved return'
  const otherUrls = isStarved ? [survivor.url] : []
  let endStarving: (() => Promise<void>) | undefined

  try {
    while (guests.length < guestCount)
      await Promise.all(range(20).map(() => balancer.connectGuest(otherUrls)))
    // The lots get their real close only when the room has loaded them, however long that takes.
    const terms = { title: 'A lamp', openingBid: 1_000, durationMs: 3_600_000 }
    const lots = await Promise.all(range(lotCount).map(() => operator.createAuction(terms)))
    const room = new Room(guests, lots)
    await until('the room has loaded its lots', () => room.loading.size === 0, timeoutMs)
    await apiOf(operator).configureHouse({ body: { recoveryMs } })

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
      if (isStarved) endStarving = starve(survivor, 2, 60)
      else await balancer.moveInWaves()
      await until(
        'the room is back, or a lot has closed',
        () => room.waiting.size === 0 || room.hasClosed,
        timeoutMs,
      )
      returnMs = Date.now() - failedMs
    })

    await endStarving?.()
    await until('a lot closes in the end', () => room.hasClosed, timeoutMs)
    await apiOf(operator).configureHouse({ body: { recoveryMs: recoveryMsDefault } })

    if (room.waiting.size > 0)
      return [`${room.waiting.size} of ${guestCount} guests were not back before the close`]
    note(`the room was back after ${returnMs} ms, with a recovery time of ${recoveryMs} ms`)
    return returnMs > recoveryMs ? [] : ['the room was back too soon to show that lots wait']
  } finally {
    await endStarving?.()
    for (const guest of guests) guest.close()
  }
}

/** Stands for a load balancer that sends each guest to the first server, until it has moved that guest to the second. */
class Balancer {
  readonly guests: Session[] = []
  readonly #fromUrl: string
  readonly #toUrl: string
  #movedCount = 0

  constructor(fromUrl: string, toUrl: string) {
    this.#fromUrl = fromUrl
    this.#toUrl = toUrl
  }

  async connectGuest(otherUrls: readonly string[]): Promise<void> {
    const url = this.#fromUrl
    const { token } = await connectHttp(url).registerBuyer({ name: 'A guest' })
    const place = this.guests.length
    const transport: Transport = {
      open: (address, ...rest) =>
        nodeTransport.open(place < this.#movedCount ? socketUrl(this.#toUrl) : address, ...rest),
    }
    const platform = { transport, clock: systemClock, random: Math.random, newId: randomUUID }
    this.guests.push(new Session({ ...platform, url, otherUrls, token: () => token, batches: true }))
  }

  async moveInWaves(): Promise<void> {
    for (const wave of chunk(this.guests, guestsPerSecond)) {
      this.#movedCount += wave.length
      for (const guest of wave) guest.networkChanged(true)
      await pause(1_000)
    }
  }
}
