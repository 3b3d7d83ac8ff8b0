/**
 * One session that watches auctions and measures when events arrive.
 *
 * Each bid with both a response and an event gives one lag, which is 0 if the event came first. Source:
 * docs/reference/websocket.md, "Events".
 */
import { spreadOf } from '../report.ts'
import { openSocket } from './frame-socket.ts'
import type { EndsReport, WatchOrder } from './orders.ts'
import { until } from './until.ts'

const endings = new Set(['auction_sold', 'auction_passed'])

interface Frame {
  readonly type: string
  readonly replyTo?: number
  readonly auctionId: string
  readonly seq: number
  readonly serverTime: number
  readonly auction?: { readonly id: string; readonly closesAt: number }
  readonly closesAt?: number
}

export class Watcher {
  /** From the answer to a bid to its event, in ms. */
  readonly lags: number[] = []
  readonly #deadlines = new Map<string, number>()
  readonly #decidedLate: number[] = []
  readonly #seenLate: number[] = []
  #extendedCount = 0
  /** Arrival times of events and responses that are not paired yet, by auction and seq. */
  #seenMs = new Map<string, number>()
  #answeredMs = new Map<string, number>()

  /** Resolves once it watches all of them. */
  static async open({ url, auctionIds }: WatchOrder): Promise<Watcher> {
    const watcher = new Watcher()
    const socket = await openSocket(
      { url },
      {
        text: (bytes, from, to) => watcher.#take(JSON.parse(bytes.toString('utf8', from, to))),
        closed: (code) => {
          throw new Error(`the watcher was closed with ${code}`)
        },
      },
    )
    for (const [id, auctionId] of auctionIds.entries())
      socket.send(JSON.stringify({ type: 'subscribe', id, auctionId }))
    await until(() => watcher.#deadlines.size === auctionIds.length)
    return watcher
  }

  /** Discards the lags measured so far. */
  begin(): void {
    this.lags.length = 0
    this.#seenMs = new Map()
    this.#answeredMs = new Map()
  }

  answered(event: string, nowMs: number): void {
    if (this.#seenMs.delete(event)) this.lags.push(0)
    else this.#answeredMs.set(event, nowMs)
  }

  async ends(count: number): Promise<EndsReport> {
    await until(() => this.#decidedLate.length >= count)
    return {
      decided: spreadOf(this.#decidedLate),
      seen: spreadOf(this.#seenLate),
      extended: this.#extendedCount,
    }
  }

  #take({ type, auctionId, seq, serverTime, auction, closesAt }: Frame): void {
    if (auction !== undefined) this.#deadlines.set(auction.id, auction.closesAt)
    else if (type === 'auction_extended') {
      this.#deadlines.set(auctionId, closesAt as number)
      this.#extendedCount += 1
    } else if (type === 'bid_placed') this.#saw(`${auctionId} ${seq}`, performance.now())
    else if (endings.has(type)) {
      const deadline = this.#deadlines.get(auctionId) ?? serverTime
      this.#decidedLate.push(serverTime - deadline)
      this.#seenLate.push(Date.now() - deadline)
    }
  }

  #saw(event: string, nowMs: number): void {
    const answeredMs = this.#answeredMs.get(event)
    if (answeredMs === undefined) this.#seenMs.set(event, nowMs)
    else {
      this.#answeredMs.delete(event)
      this.lags.push(nowMs - answeredMs)
    }
  }
}
