/**
 * The orders of one session of an account, sorted by number.
 *
 * It knows the highest number that was used. Most searches are for one of the latest, so they begin at the end. However a
 * trader chooses its numbers, it slows down nobody: a hash table would have let it. Leaves to its user that numbers differ.
 *
 * Invariant: `entries` has the number of each item in the place before it.
 * Source: docs/spec.md ORDER1.
 */
import { fail } from '../../assert.ts'

/** Up to here a loop is quicker than `splice`. `copyWithin` is far slower than both: V8 has no fast path for it. */
const shiftedMax = 16

interface Numbered {
  readonly number: number
}

export class ByNumber<Item extends Numbered> {
  /** The highest number that was used; 0: none. */
  last = 0
  /** number, item, number, item …: side by side, because a search waits for memory most of its time. */
  private readonly entries: (number | Item)[] = []

  get size(): number {
    return this.entries.length >> 1
  }

  *items(): Generator<Item> {
    const { entries } = this
    for (let at = 1; at < entries.length; at += 2) yield entries[at] as Item
  }

  find(number: number): Item | undefined {
    const { entries } = this
    const place = this.placeOf(number)
    return entries[place] === number ? (entries[place + 1] as Item) : undefined
  }

  add(item: Item): void {
    const { entries } = this
    const place = this.placeOf(item.number)
    if (place === entries.length) entries.push(item.number, item)
    else entries.splice(place, 0, item.number, item)
  }

  remove(item: Item): void {
    const { entries } = this
    const place = this.placeOf(item.number)
    if (entries[place + 1] !== item) fail('what is removed was there', { number: item.number })
    if (entries.length - place > shiftedMax) {
      entries.splice(place, 2)
      return
    }
    for (let at = place + 2; at < entries.length; at++) entries[at - 2] = entries[at] as number | Item
    entries.pop()
    entries.pop()
  }

  /** The place of the first entry whose number is not lower. */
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
