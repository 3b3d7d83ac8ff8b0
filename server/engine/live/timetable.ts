/** Holds items until a tick. One timer serves them all. */

export const tickMs = 50

export class Timetable<Item> {
  readonly #tickOf = new Map<Item, number>()
  readonly #byTick = new Map<number, Set<Item>>()

  get size(): number {
    return this.#tickOf.size
  }

  has(item: Item): boolean {
    return this.#tickOf.has(item)
  }

  isDueBy(item: Item, tick: number): boolean {
    return (this.#tickOf.get(item) ?? Number.POSITIVE_INFINITY) <= tick
  }

  /** An item that is due earlier stays where it is. */
  add(item: Item, tick: number): void {
    if (this.isDueBy(item, tick)) return
    this.delete(item)
    this.#tickOf.set(item, tick)
    this.#byTick.getOrInsertComputed(tick, () => new Set()).add(item)
  }

  delete(item: Item): void {
    const tick = this.#tickOf.get(item)
    if (tick === undefined) return

    const items = this.#byTick.get(tick) as Set<Item>
    this.#tickOf.delete(item)
    items.delete(item)
    if (items.size === 0) this.#byTick.delete(tick)
  }

  /** Removes the items of one tick. Call it for every tick. */
  take(tick: number): Iterable<Item> {
    const items = this.#byTick.get(tick) ?? []
    this.#byTick.delete(tick)
    for (const item of items) this.#tickOf.delete(item)
    return items
  }
}
