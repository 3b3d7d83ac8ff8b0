/** A queue for each key (a client, a socket, a recipient), so that one busy key cannot delay or crowd out the others. */

export interface FairQueueLimits {
  /** Once this many items wait in total, only keys with fewer than `perKey` items may add more. */
  readonly total: number
  readonly perKey: number
}

const unlimited: FairQueueLimits = { total: Number.POSITIVE_INFINITY, perKey: Number.POSITIVE_INFINITY }

/** The items before `head` have been taken. `Array.shift` would copy a long queue on every call. */
interface Lane<Item> {
  readonly items: (Item | undefined)[]
  head: number
}

export class FairQueue<Key, Item> {
  readonly #limits: FairQueueLimits
  /** In round-robin order. No lane is empty. */
  readonly #lanes = new Map<Key, Lane<Item>>()
  #size = 0

  constructor(limits: FairQueueLimits = unlimited) {
    this.#limits = limits
  }

  get size(): number {
    return this.#size
  }

  /** The number of keys that have items. */
  get keyCount(): number {
    return this.#lanes.size
  }

  countOf(key: Key): number {
    return lengthOf(this.#lanes.get(key))
  }

  /** The keys that have items, in the order of service. An iteration visits a key again if it still has items after `take`. */
  keys(): Iterable<Key> {
    return this.#lanes.keys()
  }

  /** Returns false, and adds nothing, if the limits leave no room for this key. */
  add(key: Key, item: Item): boolean {
    const lane = this.#lanes.get(key)
    if (this.#size >= this.#limits.total && lengthOf(lane) >= this.#limits.perKey) return false
    if (lane === undefined) this.#lanes.set(key, { items: [item], head: 0 })
    else lane.items.push(item)
    this.#size += 1
    return true
  }

  /** The key's oldest item. */
  peek(key: Key): Item | undefined {
    const lane = this.#lanes.get(key)
    return lane?.items[lane.head]
  }

  /** Removes one of the key's items, and moves the key behind all others. */
  take(key: Key, end: 'oldest' | 'newest' = 'oldest'): Item | undefined {
    const lane = this.#lanes.get(key)
    if (lane === undefined) return undefined
    const item = end === 'newest' ? lane.items.pop() : shift(lane)
    this.#size -= 1
    this.#lanes.delete(key)
    if (lengthOf(lane) > 0) this.#lanes.set(key, lane)
    return item
  }

  /** Removes all of the key's items, and returns them. */
  delete(key: Key): Item[] {
    const lane = this.#lanes.get(key)
    this.#size -= lengthOf(lane)
    this.#lanes.delete(key)
    return (lane?.items.slice(lane.head) ?? []) as Item[]
  }
}

function lengthOf(lane: Lane<unknown> | undefined): number {
  return lane === undefined ? 0 : lane.items.length - lane.head
}

function shift<Item>(lane: Lane<Item>): Item | undefined {
  const { items } = lane
  const item = items[lane.head]
  items[lane.head++] = undefined
  if (lane.head * 2 >= items.length) {
    items.copyWithin(0, lane.head).length -= lane.head
    lane.head = 0
  }
  return item
}
