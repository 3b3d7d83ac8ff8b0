/** A round of the last-second chaos test: a room moves to a server so slow that it needs longer than the recovery time. */

import { randomUUID } from 'node:crypto'
import { range } from 'es-toolkit'
import { nodeTransport } from '../../clients/cli/index.ts'
import { connectHttp, Session } from '../../clients/core/index.ts'
import { systemClock } from '../../lib/runtime/clock.ts'
import { recoveryMsDefault } from '../../protocol/auctions/recovery.ts'
import type { TestCluster } from '../support/cluster.ts'
import { until } from '../support/processes.ts'
import type { Station } from '../support/station.ts'
import { pause } from './load.ts'

const guestCount = 800
const lotCount = 20
const recoveryMs = 5_000
/** The time for the room to load its lots before the failure. */
const setUpMs = 15_000

/** Lets a process run only for a moment between stalls. Returns the function that ends that. */
export function starve(station: Station, runMs: number, stallMs: number): () => Promise<void> {
  let isOver = false
  const starving = (async () => {
    while (!isOver) {
      station.signal('SIGSTOP')
      await pause(stallMs)
      station.signal('SIGCONT')
      await pause(runMs)
    }
  })()
  return () => {
    isOver = true
    return starving
  }
}

/** Kills the second server. Returns how many of its guests did not see their lots open again. */
export async function playSlowReturn(cluster: TestCluster): Promise<number> {
  const [survivor, victim] = cluster.servers as [Station, Station]
  const operator = connectHttp(survivor.url, cluster.operatorToken())
  const guests: Session[] = []
  while (guests.length < guestCount) guests.push(await connectGuest(victim.url, survivor.url))

  await operator.configureHouse({ recoveryMs })
  const failsAt = Date.now() + setUpMs
  const terms = { title: 'A lamp', openingBid: 1_000, durationMs: setUpMs + 3_000 }
  const lots = await Promise.all(range(lotCount).map(() => operator.createAuction(terms)))

  // Every guest who is back in time sees the lots open, with the close to which the failure has moved them.
  const waiting = new Set(guests)
  let hasClosed = false
  for (const guest of guests) {
    const unseen = new Set(lots)
    for (const lot of lots)
      guest.watch(lot.id, (event) => {
        if (event.type === 'refused' || hasClosed || victim.isRunning) return
        if (event.auction.status !== 'open') hasClosed = true
        else if (event.auction.closesAt > Math.max(lot.closesAt, Date.now())) unseen.delete(lot)
        if (unseen.size === 0) waiting.delete(guest)
      })
  }

  await pause(failsAt - Date.now())
  victim.signal('SIGKILL')
  const endStarving = starve(survivor, 2, 60)
  try {
    await until('the room is back, or a lot has closed', () => waiting.size === 0 || hasClosed, 300_000)
  } finally {
    await endStarving()
    for (const guest of guests) guest.close()
  }
  await operator.configureHouse({ recoveryMs: recoveryMsDefault })
  return waiting.size
}

async function connectGuest(url: string, otherUrl: string): Promise<Session> {
  const { token } = await connectHttp(url).registerBuyer({ name: 'A guest' })
  const platform = { transport: nodeTransport, clock: systemClock, random: Math.random, newId: randomUUID }
  return new Session({ ...platform, url, otherUrls: [otherUrl], token: () => token, batches: true })
}
