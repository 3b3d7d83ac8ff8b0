/**
 * Bounds what clients hold at the same time.
 *
 * So much of one holder, so much of all together, and of the addresses of one network half of that. A holder is an
 * address, or a subject once a token says so. Slots of requests, bytes in memory and sockets are counted alike. Invariant:
 * the amounts held are within all bounds, except for holders that are exempt; a holder that holds nothing costs nothing.
 * Source: docs/reference/spec.md RATE13, RATE17.
 */
import { KeyedCounts } from '../../lib/runtime/keyed-counts.ts'

/** Who pays: a key of its own, and whether the bounds do not apply (an operator). */
export interface Holder {
  readonly key: string
  readonly isExempt: boolean
  /** Of an address: who has one often has all of its network. */
  readonly network?: string
}

export interface BudgetBounds {
  readonly perHolderMax: number
  readonly totalMax: number
}

export class Budget {
  readonly #bounds: BudgetBounds
  readonly #held = new KeyedCounts()
  readonly #heldByNetwork = new KeyedCounts()
  readonly #networkMax: number

  constructor(bounds: BudgetBounds) {
    this.#bounds = bounds
    this.#networkMax = Math.max(bounds.perHolderMax, bounds.totalMax / 2)
  }

  /** What all holders hold that are not exempt. */
  get total(): number {
    return this.#held.total
  }

  /** Takes the amount, to be given back by `release`; false: it is not there, and nothing was taken. */
  hold(holder: Holder, amount = 1): boolean {
    if (holder.isExempt) return true
    const { key, network } = holder
    const { perHolderMax, totalMax } = this.#bounds
    if (this.#held.get(key) + amount > perHolderMax || this.#held.total + amount > totalMax) return false
    if (network !== undefined) {
      if (this.#heldByNetwork.get(network) + amount > this.#networkMax) return false
      this.#heldByNetwork.add(network, amount)
    }
    this.#held.add(key, amount)
    return true
  }

  /** Gives back what the same holder took. */
  release(holder: Holder, amount = 1): void {
    if (holder.isExempt) return
    this.#held.add(holder.key, -amount)
    if (holder.network !== undefined) this.#heldByNetwork.add(holder.network, -amount)
  }
}
