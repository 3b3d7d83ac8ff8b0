/**
 * Remembers a client's requests, and maps its ClOrdIDs to the order numbers that the exchange uses.
 *
 * Account events carry only numbers. This log supplies what a report needs besides: the ClOrdID, the side of a rejected order, and
 * which request replaced or cancelled an order. Source: docs/guides/fix.md, "ClOrdID"; spec FIX2, FIX3.
 */
import type { Side, TimeInForce } from '../../protocol/exchange/exchange.ts'
import { readWholeNumber } from './message.ts'
import type { EndedOrder } from './order-facts.ts'

/** The terms of an order that a replacement cannot change. */
export interface FixedTerms {
  readonly side: Side
  readonly ordType: string
  readonly timeInForce: TimeInForce
  readonly stopPrice?: number
  readonly expiresAt?: number
  readonly postOnly?: boolean
}

/** A new order or a replacement. Each uses one order number. */
export interface NumberedRequest {
  readonly number: number
  /** The ClOrdID, exactly as the client sent it. */
  readonly id: string
  /** When it was received, in days since 1970 (UTC). */
  readonly day?: number
  /** Set for a new order. */
  readonly terms?: FixedTerms
  /** Set for a replacement: the number of the order that it changes. */
  readonly replaces?: number
  /** The exchange accepted this replacement. */
  readonly isAccepted?: boolean
  /** Set once the order has ended, for requests that come too late. */
  readonly ended?: EndedOrder
}

/**
 * Requests and cancelled orders remembered per client. At the limit, the oldest tenth is forgotten, except requests of
 * open orders.
 */
const requestsMax = 100_000

export class RequestLog {
  /** Oldest first. */
  readonly #requests = new Map<number, NumberedRequest>()
  readonly #numbers = new Map<string, number>()
  /** ClOrdIDs of the cancel requests that were not rejected, by order number. The first is the one that ended the order. */
  readonly #cancels = new Map<number, readonly string[]>()
  #highest = 0

  /** The highest number that was given to a request, even if the request never reached the exchange. */
  get highest(): number {
    return this.#highest
  }

  get requests(): readonly NumberedRequest[] {
    return [...this.#requests.values()]
  }

  get cancels(): readonly (readonly [order: number, ids: readonly string[]])[] {
    return [...this.#cancels]
  }

  add(request: NumberedRequest): void {
    const { id, number } = request
    this.#requests.set(number, request)
    this.#numbers.set(id, Math.max(number, this.#numbers.get(id) ?? 0))
    this.#highest = Math.max(this.#highest, number)
  }

  setCancels(order: number, ids: readonly string[]): void {
    if (ids.length === 0) this.#cancels.delete(order)
    else this.#cancels.set(order, ids)
  }

  get(number: number): NumberedRequest | undefined {
    return this.#requests.get(number)
  }

  cancelsOf(order: number): readonly string[] {
    return this.#cancels.get(order) ?? []
  }

  /** The ClOrdID for a number. An order that was not placed through this session is known by its number. */
  idOf(number: number): string {
    return this.#requests.get(number)?.id ?? String(number)
  }

  /**
   * The number that a ClOrdID stands for, or `undefined` if it has none yet. A numeric ClOrdID stands for itself, unless that
   * number was given to a different ClOrdID.
   */
  numberOf(id: string): number | undefined {
    const known = this.#numbers.get(id)
    if (known !== undefined) return known
    const number = readWholeNumber(id)
    return number && readWholeNumber(this.idOf(number)) === number ? number : undefined
  }

  /** The number of the order that a ClOrdID belongs to, through any replacements. */
  orderOf(id: string): number | undefined {
    const number = this.numberOf(id)
    return number === undefined ? undefined : (this.#requests.get(number)?.replaces ?? number)
  }

  /** The latest accepted replacement of each order. */
  latestReplacements(): ReadonlyMap<number, number> {
    const accepted = this.requests.filter(({ isAccepted }) => isAccepted).sort((a, b) => a.number - b.number)
    return new Map(accepted.map(({ number, replaces = 0 }) => [replaces, number]))
  }

  /** Forgets the oldest tenth once the log is full. `inUse` gives the numbers that open orders still need. */
  trim(inUse: () => ReadonlySet<number>): void {
    const target = requestsMax * 0.9
    if (this.#cancels.size > requestsMax)
      for (const order of [...this.#cancels.keys()].slice(0, -target)) this.#cancels.delete(order)
    if (this.#requests.size <= requestsMax) return
    const needed = inUse()
    for (const { id, number } of this.requests.slice(0, -target)) {
      if (needed.has(number)) continue
      this.#requests.delete(number)
      if (this.#numbers.get(id) === number) this.#numbers.delete(id)
    }
  }
}
