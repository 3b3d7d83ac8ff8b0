/**
 * The order book of one instrument: bids, asks, waiting stop orders, and the trading phase.
 *
 * Invariant: an order that is not over is in exactly one of the four ladders.
 * Source: docs/internals/spec.md BOOK1, STOP1, BAND1.
 */
import { added, count, id, type Plain, record } from '../../../../lib/wire/codec.ts'
import { Stored } from '../../core/changes.ts'
import { keys, type TouchedKeys } from '../../core/keys.ts'
import { type BookTerms, bookTerms, type PlannedPhase, phasePlan, phaseWord } from './commands.ts'
import { Ladder } from './ladder.ts'
import type { Market } from './market.ts'
import { keyOf, type Order } from './order.ts'
import type { Phase } from './phase.ts'
import { partOf } from './ppm.ts'

export const bookKind = 99

/** key: its ordinal */
export const bookRow = record('book', {
  market: count,
  id: id(),
  terms: bookTerms,
  phase: phaseWord,
  seq: count,
  lastPrice: count,
  reference: count,
  lowest: count,
  highest: count,
  reopensAtMs: count,
  auctionPrice: count,
  nextPhase: phaseWord,
  plan: added(phasePlan),
})

export class Book extends Stored {
  readonly ordinal: number
  readonly market: Market
  readonly id: string
  readonly terms: BookTerms
  readonly base: number
  readonly quote: number
  readonly feePpmMax: number
  readonly bids = new Ladder<Order>('highest')
  readonly asks = new Ladder<Order>('lowest')
  /**
   * A buy stop triggers when the price rises to its stop price, and a sell stop when the price falls to it.
   */
  private readonly buyStops = new Ladder<Order>('lowest')
  private readonly sellStops = new Ladder<Order>('highest')
  /** The orders that end when the book closes, oldest first. */
  readonly dayOrders = new Set<Order>()
  phase: Phase = 'closed'
  seq = 0
  /** The price of the last trade; 0 before the first. */
  lastPrice = 0
  /** The reference price, from the last call auction or from the operator; 0 if there is none. */
  reference = 0
  /** The price range traded since triggered stops were last fully released; 0 if there was no trade. */
  lowest = 0
  highest = 0
  /** When a volatility auction ends (epoch ms); 0: there is none. */
  reopensAtMs = 0
  /** While it is uncrossing: the price, and the phase that follows. */
  auctionPrice = 0
  nextPhase: Phase = 'closed'
  /** The scheduled phase changes. */
  plan: readonly PlannedPhase[] = []
  /** The dynamic price band for the current command. No trade is made outside it. */
  private bandLow = 0
  private bandHigh = Number.MAX_SAFE_INTEGER

  constructor(ordinal: number, market: Market, bookId: string, terms: BookTerms) {
    super()
    this.ordinal = ordinal
    this.market = market
    this.id = bookId
    this.terms = terms
    this.base = market.assetOf(terms.base)
    this.quote = market.assetOf(terms.quote)
    this.feePpmMax = Math.max(terms.makerPpm, terms.takerPpm)
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.exchange)
  }

  rowKind(): number {
    return bookKind
  }

  rowKey(): string {
    return keyOf(this.ordinal)
  }

  rowValue(): readonly Plain[] {
    const value = [
      this.market.ordinal,
      this.id,
      bookTerms.encode(this.terms),
      phaseWord.encode(this.phase),
      this.seq,
      this.lastPrice,
      this.reference,
      this.lowest,
      this.highest,
      this.reopensAtMs,
      this.auctionPrice,
      phaseWord.encode(this.nextPhase),
    ]
    if (this.plan.length > 0) value.push(phasePlan.encode(this.plan))
    return value
  }

  side({ isBuy }: Order): Ladder<Order> {
    return isBuy ? this.bids : this.asks
  }

  against({ isBuy }: Order): Ladder<Order> {
    return isBuy ? this.asks : this.bids
  }

  stops({ isBuy }: Order): Ladder<Order> {
    return isBuy ? this.buyStops : this.sellStops
  }

  ladders(): readonly Ladder<Order>[] {
    return [this.bids, this.asks, this.buyStops, this.sellStops]
  }

  /** The ladder that holds this order. */
  ladderOf(order: Order): Ladder<Order> {
    return order.rules.stopPrice === 0 ? this.side(order) : this.stops(order)
  }

  noteTrade(price: number): void {
    this.lastPrice = price
    if (price > this.highest) this.highest = price
    if (price < this.lowest || this.lowest === 0) this.lowest = price
  }

  forgetRange(): void {
    this.lowest = 0
    this.highest = 0
  }

  /**
   * Whether the last price, or a trade whose stops are still to be released, has already reached a stop
   * price. Only future trades may trigger a new stop order.
   */
  isPast(stopPrice: number, isBuy: boolean): boolean {
    const { highest, lastPrice, lowest } = this
    if (lastPrice === 0) return false
    if (isBuy) return lastPrice >= stopPrice || highest >= stopPrice
    return lastPrice <= stopPrice || (lowest !== 0 && lowest <= stopPrice)
  }

  /** Returns the next stop order that a trade has triggered. */
  reachedStop(): Order | undefined {
    if (this.highest === 0) return undefined
    const buy = this.buyStops.best
    if (buy !== undefined && buy.price <= this.highest) return buy.first
    const sell = this.sellStops.best
    return sell !== undefined && sell.price >= this.lowest ? sell.first : undefined
  }

  /** Centres the dynamic band on the last price. Called at the start of each command. */
  setBand(): void {
    const { dynamicBandPpm } = this.terms
    if (dynamicBandPpm === 0 || this.lastPrice === 0) return
    const width = partOf(this.lastPrice, dynamicBandPpm)
    this.bandLow = this.lastPrice - width
    this.bandHigh = this.lastPrice + width
  }

  isInBand(price: number): boolean {
    return price >= this.bandLow && price <= this.bandHigh
  }
}
