/**
 * Rebuilds an order book from the server's market data. Servers and clients both use it.
 *
 *   OrderBook   every order: pages of GET /books/:id/orders, and the events of the stream book/ID
 *   LevelBook   the best levels: book_snapshot and book_changed
 *
 * The same events always give the same levels and the same checksum.
 * Source: docs/guides/exchange.md, "Market data"; docs/internals/spec.md TRADER1, TRADER3.
 */

import type { ServerFrameOf } from '../socket/server-frames.ts'
import { lastOf } from '../values/built-ins.ts'
import type { BookEvent, BookPhase, Levels, Side } from './exchange.ts'
import type { RestingOrder } from './exchange-answers.ts'

/**
 * The sorted price levels of one side. The best price is last, because most inserts and removals happen near
 * it.
 */
class PriceLevels {
  readonly #sign: 1 | -1
  readonly #prices: number[] = []
  readonly #quantities = new Map<number, number>()

  constructor(side: Side) {
    this.#sign = side === 'buy' ? 1 : -1
  }

  of(price: number): number {
    return this.#quantities.get(price) ?? 0
  }

  set(price: number, quantity: number): void {
    const isKnown = this.#quantities.has(price)
    if (quantity > 0) this.#quantities.set(price, quantity)
    else this.#quantities.delete(price)
    if (isKnown === quantity > 0) return
    const at = this.#placeOf(price)
    if (quantity > 0) this.#prices.splice(at, 0, price)
    else this.#prices.splice(at, 1)
  }

  best(depth: number): [number, number][] {
    const levels: [number, number][] = []
    for (let at = this.#prices.length - 1; at >= 0 && levels.length < depth; at--) {
      const price = this.#prices[at] as number
      levels.push([price, this.of(price)])
    }
    return levels
  }

  #placeOf(price: number): number {
    let low = 0
    let high = this.#prices.length
    while (low < high) {
      const middle = (low + high) >> 1
      if (this.#sign * ((this.#prices[middle] as number) - price) < 0) low = middle + 1
      else high = middle
    }
    return low
  }
}

interface Known {
  readonly side: Side
  readonly price: number
  quantity: number
  /** The last event that this order's state reflects. */
  readonly seq: number
}

/** A page of orders as they were after the event `seq`. */
export interface OrderPage {
  readonly seq: number
  readonly phase: BookPhase
  /** 0 if there has been no trade. */
  readonly lastPrice: number
  readonly orders: readonly RestingOrder[]
}

export class OrderBook {
  /** The sequence number of the last event applied. */
  seq = 0
  phase: BookPhase = 'closed'
  lastPrice = 0
  readonly #orders = new Map<number, Known>()
  readonly #levels = { buy: new PriceLevels('buy'), sell: new PriceLevels('sell') }
  /** Events that arrived before the last page, and are applied after it. */
  #waiting: BookEvent[] = []
  #isLoaded = false
  #pageCount = 0
  /** The highest `seq` of any page. The book is consistent once it has applied the events up to there. */
  #readySeq = 0

  get isReady(): boolean {
    return this.#isLoaded && this.seq >= this.#readySeq
  }

  get waitingCount(): number {
    return this.#waiting.length
  }

  /**
   * Adds the next page. The event stream must continue from the first page. Returns false if events are
   * missing, and the caller must then start again.
   */
  add({ lastPrice, orders, phase, seq }: OrderPage, isLast: boolean): boolean {
    if (this.#pageCount++ === 0) Object.assign(this, { seq, phase, lastPrice })
    this.#readySeq = Math.max(this.#readySeq, seq)
    for (const { orderId, price, quantity, side } of orders) {
      this.#orders.set(orderId, { side, price, quantity, seq })
      this.#change(side, price, quantity)
    }
    if (!isLast) return true
    this.#isLoaded = true
    const waiting = this.#waiting
    this.#waiting = []
    return waiting.every((event) => this.see(event))
  }

  /**
   * Applies the next event, skipping changes that a page already reflects. Returns false on a gap, and the
   * caller must then start again.
   */
  see(event: BookEvent): boolean {
    if (!this.#isLoaded) {
      this.#waiting.push(event)
      return true
    }
    if (event.seq <= this.seq) return true
    if (event.seq !== this.seq + 1) return false
    this.seq = event.seq
    if (event.type === 'phase_changed') {
      this.phase = event.phase
      return true
    }
    if (event.type === 'trade_made') this.lastPrice = event.price
    const known = this.#orders.get(event.orderId)
    if (event.type === 'order_added') {
      if (known !== undefined) return true
      const { orderId, price, quantity, seq, side } = event
      this.#orders.set(orderId, { side, price, quantity, seq })
      this.#change(side, price, quantity)
    } else if (known !== undefined && known.seq < event.seq) {
      const left =
        event.type === 'trade_made'
          ? known.quantity - event.quantity
          : event.type === 'order_reduced'
            ? event.left
            : 0
      this.#change(known.side, known.price, left - known.quantity)
      known.quantity = left
      if (left === 0) this.#orders.delete(event.orderId)
    }
    return true
  }

  levels(side: Side, depth: number): Levels {
    return this.#levels[side].best(depth)
  }

  #change(side: Side, price: number, by: number): void {
    const levels = this.#levels[side]
    levels.set(price, levels.of(price) + by)
  }
}

export class LevelBook {
  seq = 0
  phase: BookPhase = 'closed'
  lastPrice = 0
  #bids = new PriceLevels('buy')
  #asks = new PriceLevels('sell')

  get bids(): Levels {
    return this.#bids.best(Number.POSITIVE_INFINITY)
  }

  get asks(): Levels {
    return this.#asks.best(Number.POSITIVE_INFINITY)
  }

  /**
   * Applies a snapshot or an update. Returns false on a checksum mismatch, and the caller must then
   * resubscribe.
   */
  take(frame: ServerFrameOf<'book_snapshot' | 'book_changed'>): boolean {
    if (frame.type === 'book_snapshot') {
      this.#bids = new PriceLevels('buy')
      this.#asks = new PriceLevels('sell')
      this.lastPrice = frame.lastPrice
    } else this.lastPrice = lastOf(frame.trades)?.[0] ?? this.lastPrice
    for (const [price, quantity] of frame.bids) this.#bids.set(price, quantity)
    for (const [price, quantity] of frame.asks) this.#asks.set(price, quantity)
    this.seq = frame.seq
    this.phase = frame.phase ?? this.phase
    return frame.checksum === undefined || frame.checksum === checksumOf(this.bids, this.asks)
  }
}

/** Returns the levels that were added or changed, and the removed ones with a quantity of 0. */
export function changesOf(before: Levels, after: Levels): Levels {
  const old = new Map(before)
  const changes: [number, number][] = []
  for (const [price, quantity] of after) {
    if (old.get(price) !== quantity) changes.push([price, quantity])
    old.delete(price)
  }
  for (const price of old.keys()) changes.push([price, 0])
  return changes
}

const checkedLevels = 10

/**
 * The CRC-32 (IEEE 802.3, as zlib has it) of the ten best bids and then the ten best asks, each `price:quantity`, joined by
 * commas: `100:5,99:1,101:7`.
 */
export function checksumOf(bids: Levels, asks: Levels): number {
  const best = [...bids.slice(0, checkedLevels), ...asks.slice(0, checkedLevels)]
  const text = best.map(([price, quantity]) => `${price}:${quantity}`).join(',')
  let crc = -1
  // Computed by hand because browsers have no zlib. The text is short and is checked only once per hundred
  // changes.
  for (let at = 0; at < text.length; at++) {
    crc ^= text.charCodeAt(at)
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0)
  }
  return ~crc >>> 0
}
