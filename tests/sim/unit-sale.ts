/**
 * The auditor's model of a sealed multi-unit auction. It allocates one unit at a time, and shares no code
 * with the state machine.
 *
 * Source: docs/internals/spec.md UNITS1 to UNITS6.
 */
import type { AuctionTerms } from '../../state-cluster/machine/index.ts'

/** The specification's limit on bids per bidder. */
const bidsMax = 32

export interface UnitBid {
  readonly bidder: string
  readonly price: number
  readonly quantity: number
  readonly placedAt: number
}

export interface UnitResult {
  readonly winner: string
  readonly price: number
  readonly allocations: readonly {
    readonly bidder: string
    readonly quantity: number
    readonly total: number
  }[]
}

interface UnitTerms {
  readonly quantity: number
  readonly pricing?: string
  readonly whenShort?: string
}

export class UnitSale {
  readonly #terms: UnitTerms
  #openingBid = 0
  #least = 0
  #bids: readonly UnitBid[] = []
  #placed = 0

  constructor(terms: AuctionTerms) {
    this.#terms = terms.formatTerms as unknown as UnitTerms
    this.setTerms(terms)
  }

  setTerms({ openingBid, reserve = openingBid }: AuctionTerms): void {
    this.#openingBid = openingBid
    this.#least = reserve
  }

  get count(): number {
    return this.#bids.length
  }

  bidsOf(bidder: string): readonly UnitBid[] {
    return this.#bids.filter((bid) => bid.bidder === bidder)
  }

  /** Takes the bid, or returns why it is refused. */
  place(bidder: string, price: number, quantity = 1): string | undefined {
    const { quantity: supply } = this.#terms
    if (quantity < 1 || quantity > supply) return 'quantity_invalid'
    if (price * supply > Number.MAX_SAFE_INTEGER) return 'amount_invalid'
    if (price < this.#openingBid) return 'bid_too_low'
    const own = this.bidsOf(bidder)
    const same = own.find((bid) => bid.price === price)
    if (same !== undefined && same.quantity >= quantity) return 'quantity_invalid'
    if (same === undefined && own.length === bidsMax) return 'limit_exceeded'
    this.#placed += 1
    this.#bids = [
      ...this.#bids.filter((bid) => bid !== same),
      { bidder, price, quantity, placedAt: this.#placed },
    ]
    return undefined
  }

  /** Withdraws the bidder's bid at this price, or all of them. Returns whether there was one. */
  withdraw(bidder: string, price: number | undefined): boolean {
    const kept = this.#bids.filter(
      (bid) => bid.bidder !== bidder || (price !== undefined && bid.price !== price),
    )
    const isThere = kept.length < this.#bids.length
    this.#bids = kept
    return isThere
  }

  result(): UnitResult | undefined {
    const { pricing, quantity: supply, whenShort } = this.#terms
    const ranked = this.#bids
      .filter(({ price }) => price >= this.#least)
      .sort((a, b) => b.price - a.price || a.placedAt - b.placedAt)
    const wanted = ranked.flatMap((bid) => Array.from({ length: bid.quantity }, () => bid))
    const served = wanted.slice(0, supply)
    const [first] = served
    const last = served.at(-1)
    if (first === undefined || last === undefined) return undefined
    if (served.length < supply && whenShort !== 'sell') return undefined
    const price = pricing === 'highest_losing' ? (wanted[supply]?.price ?? this.#least) : last.price
    const winners = [...new Set(served.map(({ bidder }) => bidder))]
    const allocations = winners.map((bidder) => {
      const own = served.filter((unit) => unit.bidder === bidder)
      const paid = own.map((unit) => (pricing === 'pay_as_bid' ? unit.price : price))
      return { bidder, quantity: own.length, total: paid.reduce((sum, one) => sum + one, 0) }
    })
    return { winner: first.bidder, price, allocations }
  }
}
