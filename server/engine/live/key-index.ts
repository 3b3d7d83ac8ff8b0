/** Finds the items that depend on a key, also for a key that was touched while an item's dependencies were being read. */
import type { Key } from '../../../state-cluster/engine.ts'

/** A place in the list of all touches. Only runs in flight hold earlier places, so the list keeps nothing else in memory. */
export interface Place {
  readonly keys: readonly Key[]
  next?: Place
}

export class KeyIndex<Item> {
  readonly #byKey = new Map<Key, Set<Item>>()
  readonly #keysOf = new Map<Item, readonly Key[]>()
  #last: Place = { keys: [] }

  /** Take this before a run, and pass it to `listTouchedSince` afterwards. */
  get place(): Place {
    return this.#last
  }

  has(item: Item, key: Key): boolean {
    return this.#byKey.get(key)?.has(item) === true
  }

  /** Replaces the item's keys. */
  set(item: Item, used: ReadonlySet<Key>): void {
    const known = this.#keysOf.get(item) ?? []
    if (known.length === used.size && known.every((key) => used.has(key))) return

    for (const key of known) if (!used.has(key)) this.#remove(item, key)
    for (const key of used) this.#byKey.getOrInsertComputed(key, () => new Set()).add(item)
    this.#keysOf.set(item, [...used])
  }

  delete(item: Item): void {
    for (const key of this.#keysOf.get(item) ?? []) this.#remove(item, key)
    this.#keysOf.delete(item)
  }

  touch(touched: readonly Key[], visit: (item: Item, key: Key) => void): void {
    this.#last.next = { keys: touched }
    this.#last = this.#last.next
    for (const key of touched) for (const item of this.#byKey.get(key) ?? []) visit(item, key)
  }

  listTouchedSince(place: Place, used: ReadonlySet<Key>): Key[] {
    const found: Key[] = []
    for (let at = place.next; at !== undefined; at = at.next)
      found.push(...at.keys.filter((key) => used.has(key)))
    return found
  }

  #remove(item: Item, key: Key): void {
    const items = this.#byKey.get(key)
    items?.delete(item)
    if (items?.size === 0) this.#byKey.delete(key)
  }
}
