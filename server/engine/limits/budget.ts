/**
 * Limits how much of a resource (request slots, bytes in memory, sockets) clients hold concurrently.
 *
 * There is a limit per holder and a total limit, and one network may use half of the total. A holder is an IP
 * address, or a subject once its token is verified. Exempt holders are not counted, and a holder that holds
 * nothing uses no memory.
 *
 * Source: docs/internals/spec.md RATE13, RATE17.
 */
import { KeyedCounts } from '../../../lib/runtime/keyed-counts.ts'

/** The client that is charged. Operators are exempt from the limits. */
export interface Holder {
  readonly key: string
  readonly isExempt: boolean
  /** The network of an IP address. Whoever controls one address often controls its whole network. */
  readonly network?: string
}

/** The name under which a holder shares time with others: its subject, or else its network. */
export const clientOf = ({ key, network }: Holder): string => network ?? key

export interface BudgetBounds {
  readonly perHolderMax: number
  readonly totalMax: number
  /** Called for each refusal. `isOwn` means the limit per holder, and not a shared one. */
  readonly onRefused?: (isOwn: boolean) => void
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

  /** The amount held by all holders that are not exempt. */
  get total(): number {
    return this.#held.total
  }

  /**
   * Reserves the amount until `release`. Returns false, reserving nothing, if a limit would be exceeded. With a
   * `totalShare` below 1, the rest of the total stays free for other uses.
   */
  hold(holder: Holder, amount = 1, totalShare = 1): boolean {
    if (holder.isExempt) return true
    const { key, network } = holder
    const { onRefused, perHolderMax, totalMax } = this.#bounds
    const isOwn = this.#held.get(key) + amount > perHolderMax
    const isNetworkFull =
      network !== undefined && this.#heldByNetwork.get(network) + amount > this.#networkMax
    if (isOwn || isNetworkFull || this.#held.total + amount > totalMax * totalShare) {
      onRefused?.(isOwn)
      return false
    }
    if (network !== undefined) this.#heldByNetwork.add(network, amount)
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
