/**
 * One side of a book: price levels in order, each with its queue.
 *
 * The best level is the last item of a sorted array, because most changes happen near it. Beyond 128 levels
 * the array is split into chunks, so an insertion moves at most one chunk.
 *
 * Invariant: a level exists exactly while it has orders, and `quantity` is the sum of their unfilled lots.
 * Source: docs/internals/spec.md BOOK1, BOOK2.
 */
/*
 * chunks   [ 90 91 93 ] [ 94 97 98 ]      buyers: the highest price is the best, and stands last
 *                               └─ best ─► order ─► order ─► order
 */
const chunkMax = 128

/** An order as a node in a level's doubly linked queue. */
export interface Queued<Item> {
  /** Lots that are not filled yet. */
  left: number
  /** Absent while the order is in no queue. */
  level: Level<Item> | undefined
  before: Item | undefined
  after: Item | undefined
}

export class Level<Item> {
  readonly price: number
  quantity = 0
  count = 0
  first: Item | undefined = undefined
  last: Item | undefined = undefined

  constructor(price: number) {
    this.price = price
  }
}

/** Adjacent levels, with their prices in a parallel array so that a search avoids cache misses. */
interface Chunk<Item> {
  readonly prices: number[]
  readonly levels: Level<Item>[]
}

export class Ladder<Item extends Queued<Item>> {
  best: Level<Item> | undefined = undefined
  /** How many orders there are. */
  count = 0
  /** 1: the highest price is the best; −1: the lowest. */
  private readonly sign: 1 | -1
  private readonly chunks: Chunk<Item>[] = []

  constructor(best: 'highest' | 'lowest') {
    this.sign = best === 'highest' ? 1 : -1
  }

  /** Whether the first price comes before the second one. */
  isBetter(price: number, other: number): boolean {
    return this.sign === 1 ? price > other : price < other
  }

  /** Puts an order behind all others at the price. O(log levels). */
  add(order: Item, price: number): void {
    const { best } = this
    const level = best !== undefined && best.price === price ? best : this.levelAt(price)
    const { last } = level
    order.level = level
    order.before = last
    if (last === undefined) level.first = order
    else last.after = order
    level.last = order
    level.count++
    level.quantity += order.left
    this.count++
  }

  /** Removes an order from anywhere in its queue. */
  remove(order: Item): void {
    const { after, before } = order
    const level = order.level as Level<Item>
    if (before === undefined) level.first = after
    else before.after = after
    if (after === undefined) level.last = before
    else after.before = before
    order.level = undefined
    order.before = undefined
    order.after = undefined
    level.count--
    level.quantity -= order.left
    this.count--
    if (level.count === 0) this.drop(level)
  }

  /** Levels from the best one on, or from the first one that is not better than `from`. */
  *levels(from?: number): Generator<Level<Item>, void> {
    const { chunks } = this
    const last = chunks.length - 1
    for (let at = from === undefined ? last : Math.min(last, this.chunkOf(from)); at >= 0; at--) {
      const { levels } = chunks[at] as Chunk<Item>
      for (let place = levels.length - 1; place >= 0; place--) {
        const level = levels[place] as Level<Item>
        if (from === undefined || !this.isBetter(level.price, from)) yield level
      }
    }
  }

  private levelAt(price: number): Level<Item> {
    const { best, chunks } = this
    if (best === undefined || this.isBetter(price, best.price)) {
      const level = new Level<Item>(price)
      const last = chunks[chunks.length - 1]
      if (last === undefined) chunks.push({ prices: [price], levels: [level] })
      else this.insert(chunks.length - 1, last.levels.length, level)
      this.best = level
      return level
    }
    const at = this.chunkOf(price)
    const { levels, prices } = chunks[at] as Chunk<Item>
    const place = this.placeIn(prices, price)
    if (prices[place] === price) return levels[place] as Level<Item>
    const level = new Level<Item>(price)
    this.insert(at, place, level)
    return level
  }

  private insert(at: number, place: number, level: Level<Item>): void {
    const { levels, prices } = this.chunks[at] as Chunk<Item>
    levels.push(level)
    prices.push(level.price)
    // Most positions are near the end, where a loop is faster than `splice`.
    for (let to = levels.length - 1; to > place; to--) {
      levels[to] = levels[to - 1] as Level<Item>
      prices[to] = prices[to - 1] as number
    }
    levels[place] = level
    prices[place] = level.price
    if (levels.length <= chunkMax) return
    const half = chunkMax >> 1
    this.chunks.splice(at + 1, 0, { prices: prices.splice(half), levels: levels.splice(half) })
  }

  private drop(level: Level<Item>): void {
    const { chunks } = this
    const at = level === this.best ? chunks.length - 1 : this.chunkOf(level.price)
    const { levels, prices } = chunks[at] as Chunk<Item>
    if (level !== this.best)
      for (let to = this.placeIn(prices, level.price); to < levels.length - 1; to++) {
        levels[to] = levels[to + 1] as Level<Item>
        prices[to] = prices[to + 1] as number
      }
    levels.pop()
    prices.pop()
    if (levels.length === 0) chunks.splice(at, 1)
    if (level !== this.best) return
    const last = chunks[chunks.length - 1]
    this.best = last?.levels[last.levels.length - 1]
  }

  /** Binary search for the last chunk whose first price is no better than `price`. Returns 0 if there is none. */
  private chunkOf(price: number): number {
    const { chunks } = this
    let low = 0
    let high = chunks.length - 1
    while (low < high) {
      const middle = (low + high + 1) >> 1
      const first = (chunks[middle] as Chunk<Item>).prices[0] as number
      if (this.isBetter(first, price)) high = middle - 1
      else low = middle
    }
    return low
  }

  /** Binary search for the index of `price`, or the index at which to insert it. `prices` run from worst to best. */
  private placeIn(prices: readonly number[], price: number): number {
    let low = 0
    let high = prices.length
    while (low < high) {
      const middle = (low + high) >> 1
      if (this.isBetter(price, prices[middle] as number)) low = middle + 1
      else high = middle
    }
    return low
  }
}
