/**
 * A sorted set, for pages in a stable order.
 *
 * The values are kept in a sorted list of sorted chunks of at most 128. Insert, remove and `firstAfter` cost
 * O(log n) comparisons and one move within a chunk. A set of one value costs one small array.
 *
 * Numbers and strings need no comparator; strings compare by UTF-16 units, never by locale. An object's sort
 * key must not change while it is in a set.
 *
 * Invariant: no chunk is empty, and two neighbours together hold more than half a chunk.
 * Source: docs/internals/spec.md AUCTION5, BUYER1.
 */
const chunkMax = 128

/** Whether `one` sorts before `other`. If neither sorts first, the set treats them as the same value. */
export type IsBefore<T> = (one: T, other: T) => boolean

const isLess = (one: unknown, other: unknown): boolean => (one as number) < (other as number)

export class OrderedSet<T> {
  private readonly chunks: T[][] = []
  private count = 0
  private readonly isBefore: IsBefore<T>

  constructor(...[isBefore = isLess]: T extends number | string ? [] : [IsBefore<T>]) {
    this.isBefore = isBefore
  }

  get size(): number {
    return this.count
  }

  /** Adds a value; `false` when it is there already. */
  add(value: T): boolean {
    const { chunks } = this
    // Most values arrive in order, above all at start-up.
    const greatest = chunks.at(-1)?.at(-1)
    const at = greatest !== undefined && this.isBefore(greatest, value) ? chunks.length : this.chunkOf(value)
    const chunk = chunks[at]
    if (chunk === undefined) {
      const last = chunks[at - 1]
      if (last !== undefined && last.length < chunkMax) last.push(value)
      else chunks.push([value])
    } else {
      const index = this.placeIn(chunk, value)
      if (this.isAt(chunk, index, value)) return false
      chunk.splice(index, 0, value)
      if (chunk.length > chunkMax) chunks.splice(at + 1, 0, chunk.splice(chunkMax >> 1))
    }
    this.count++
    return true
  }

  /** Removes a value; `false` when it is not there. */
  delete(value: T): boolean {
    const { chunks } = this
    const at = this.chunkOf(value)
    const chunk = chunks[at]
    if (chunk === undefined) return false
    const index = this.placeIn(chunk, value)
    if (!this.isAt(chunk, index, value)) return false
    chunk.splice(index, 1)
    this.count--
    if (chunk.length === 0) chunks.splice(at, 1)
    else if (!this.joinNext(at)) this.joinNext(at - 1)
    return true
  }

  has(value: T): boolean {
    const chunk = this.chunks[this.chunkOf(value)]
    return chunk !== undefined && this.isAt(chunk, this.placeIn(chunk, value), value)
  }

  /** The smallest value greater than `value`, or of all for `undefined`. */
  firstAfter(value: T | undefined): T | undefined {
    const { chunks } = this
    if (value === undefined) return chunks[0]?.[0]
    const at = this.chunkOf(value)
    const chunk = chunks[at]
    if (chunk === undefined) return undefined
    const index = this.placeIn(chunk, value)
    if (!this.isAt(chunk, index, value)) return chunk[index]
    return index + 1 < chunk.length ? chunk[index + 1] : chunks[at + 1]?.[0]
  }

  /** The greatest value less than `value`, or of all for `undefined`. */
  lastBefore(value: T | undefined): T | undefined {
    const { chunks } = this
    const at = value === undefined ? chunks.length : this.chunkOf(value)
    const chunk = chunks[at]
    const index = chunk === undefined ? 0 : this.placeIn(chunk, value as T)
    return index > 0 ? chunk?.[index - 1] : chunks[at - 1]?.at(-1)
  }

  /** Index of the first chunk whose last value is at or above `value`; the number of chunks when there is none. */
  private chunkOf(value: T): number {
    const { chunks } = this
    let low = 0
    let high = chunks.length
    while (low < high) {
      const middle = (low + high) >>> 1
      const chunk = chunks[middle] as T[]
      if (this.isBefore(chunk[chunk.length - 1] as T, value)) low = middle + 1
      else high = middle
    }
    return low
  }

  /** Index of the first value of a chunk at or above `value`. */
  private placeIn(chunk: readonly T[], value: T): number {
    let low = 0
    let high = chunk.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.isBefore(chunk[middle] as T, value)) low = middle + 1
      else high = middle
    }
    return low
  }

  /** Whether the value is at this index, which `placeIn` gave. */
  private isAt(chunk: readonly T[], index: number, value: T): boolean {
    return index < chunk.length && !this.isBefore(value, chunk[index] as T)
  }

  private joinNext(at: number): boolean {
    const chunk = this.chunks[at]
    const next = this.chunks[at + 1]
    if (chunk === undefined || next === undefined || (chunk.length + next.length) * 2 > chunkMax) return false
    for (const value of next) chunk.push(value)
    this.chunks.splice(at + 1, 1)
    return true
  }
}

/**
 * The union of several sets after a value, in order, each value once, at most `limit` values.
 * O(limit × sets), whatever the sizes.
 */
export function mergeAfter<T extends number | string>(
  sets: readonly OrderedSet<T>[],
  after: T | undefined,
  limit: number,
): T[] {
  const heads = sets.map((set) => set.firstAfter(after))
  const merged: T[] = []
  while (merged.length < limit) {
    let least: T | undefined
    for (const head of heads) if (head !== undefined && (least === undefined || head < least)) least = head
    if (least === undefined) break
    merged.push(least)
    for (let i = 0; i < heads.length; i++)
      if (heads[i] === least) heads[i] = (sets[i] as OrderedSet<T>).firstAfter(least)
  }
  return merged
}
