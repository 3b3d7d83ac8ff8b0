/**
 * The orders of one session of an account, sorted by number.
 *
 * Most lookups are for recent orders, so searches start at the end. It is a sorted array because a trader
 * could choose numbers that collide in a hash table and slow everybody down. The caller keeps numbers unique.
 *
 * Invariant: `entries` alternates numbers and items, and has no more holes than items.
 * Source: docs/internals/spec.md ORDER1.
 */
import { fail } from '../../core/assert.ts'

/** Removing an item further from the end leaves a hole. Shifting would make a mass cancel quadratic. */
const shiftedMax = 16

interface Numbered {
  readonly number: number
}

export class ByNumber<Item extends Numbered> {
  /** The highest number that was used; 0: none. */
  last = 0
  /** Numbers and items, interleaved because cache misses dominate the time of a search. */
  private readonly entries: (number | Item | undefined)[] = []
  private holes = 0

  get size(): number {
    return (this.entries.length >> 1) - this.holes
  }

  *items(): Generator<Item> {
    const { entries } = this
    for (let at = 1; at < entries.length; at += 2) if (entries[at] !== undefined) yield entries[at] as Item
  }

  find(number: number): Item | undefined {
    const { entries } = this
    const place = this.placeOf(number)
    return entries[place] === number ? (entries[place + 1] as Item | undefined) : undefined
  }

  add(item: Item): void {
    const { entries } = this
    const place = this.placeOf(item.number)
    if (place === entries.length) entries.push(item.number, item)
    else if (entries[place + 1] === undefined) {
      entries[place] = item.number
      entries[place + 1] = item
      this.holes--
    } else entries.splice(place, 0, item.number, item)
  }

  remove(item: Item): void {
    const { entries } = this
    const place = this.placeOf(item.number)
    if (entries[place + 1] !== item) fail('what is removed was there', { number: item.number })
    if (entries.length - place > shiftedMax) {
      entries[place + 1] = undefined
      this.holes++
    } else {
      for (let at = place + 2; at < entries.length; at++) entries[at - 2] = entries[at]
      entries.pop()
      entries.pop()
    }
    if (this.holes > this.size) this.closeHoles()
  }

  private closeHoles(): void {
    const { entries } = this
    let to = 0
    for (let at = 0; at < entries.length; at += 2) {
      if (entries[at + 1] === undefined) continue
      entries[to++] = entries[at]
      entries[to++] = entries[at + 1]
    }
    entries.length = to
    this.holes = 0
  }

  /** The position of the first entry whose order number is at least `number`. */
  private placeOf(number: number): number {
    const { entries } = this
    let low = 0
    let high = entries.length >> 1
    for (let step = 1; high > 0; step *= 2) {
      const at = Math.max(0, high - step)
      if ((entries[2 * at] as number) < number) {
        low = at + 1
        break
      }
      high = at
    }
    while (low < high) {
      const middle = (low + high) >> 1
      if ((entries[2 * middle] as number) < number) low = middle + 1
      else high = middle
    }
    return 2 * low
  }
}
