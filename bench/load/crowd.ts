/**
 * Many sessions that watch auctions and only count the events they receive. A session starts counting once
 * all its subscriptions are confirmed.
 *
 * Source: docs/reference/websocket.md, "Events".
 */
import { openSocket } from './frame-socket.ts'
import type { CountReport, GatherOrder } from './orders.ts'
import { until } from './until.ts'

const openedAtOnce = 64
/** After this long without an event, all events are assumed to have arrived. */
const quietMs = 250

export class Crowd {
  #received = 0
  #cpuBefore = process.cpuUsage()
  #beganMs = performance.now()

  async gather({ auctions, ...address }: GatherOrder): Promise<void> {
    const count = Math.max(...auctions.map(({ watchers }) => watchers))
    for (let from = 0; from < count; from += openedAtOnce) {
      const batch = Array.from({ length: Math.min(openedAtOnce, count - from) }, (_, at) => {
        const watched = auctions.filter(({ watchers }) => watchers > from + at)
        return this.#watch(
          address,
          watched.map(({ id }) => id),
        )
      })
      await Promise.all(batch)
    }
  }

  async settle(): Promise<void> {
    let latest = -1
    let latestMs = 0
    await until(() => {
      const nowMs = performance.now()
      if (this.#received !== latest) latestMs = nowMs
      latest = this.#received
      return nowMs - latestMs >= quietMs
    })
    this.#received = 0
    this.#cpuBefore = process.cpuUsage()
    this.#beganMs = performance.now()
  }

  count(): CountReport {
    const { user, system } = process.cpuUsage(this.#cpuBefore)
    return {
      received: this.#received,
      seconds: (performance.now() - this.#beganMs) / 1_000,
      cpuMs: Math.round((user + system) / 1_000),
    }
  }

  async #watch(address: Pick<GatherOrder, 'url' | 'dialect'>, auctionIds: readonly string[]): Promise<void> {
    let awaited = auctionIds.length
    await new Promise<void>((resolve, reject) => {
      const opened = openSocket(address, {
        text: (bytes, from, to) => {
          if (awaited === 0) {
            this.#received += 1
            return
          }
          const { type, message } = JSON.parse(bytes.toString('utf8', from, to))
          if (type === 'error') reject(new Error(`a watcher was refused: ${message}`))
          if (type === 'subscribed' && --awaited === 0) resolve()
        },
        closed: (code) => {
          throw new Error(`a watcher was closed with ${code}`)
        },
      })
      opened.then((socket) => {
        for (const [id, auctionId] of auctionIds.entries())
          socket.send(JSON.stringify({ type: 'subscribe', id, auctionId }))
      }, reject)
    })
  }
}
