/**
 * Ends a book's call auction: finds the single clearing price and trades at it.
 *
 * The price maximises the traded volume. Ties go to the smallest surplus; then to the highest price if buyers
 * are left over, or the lowest if sellers are; then to the price nearest the reference price, the lower of
 * two. Every tick between the best bid and ask is a candidate, not only the prices of orders.
 *
 * Invariant: afterwards the book is not crossed.
 * Source: docs/internals/spec.md UNCROSS1, UNCROSS2; the order of the rules is that of Xetra's market model.
 */
import type { Book } from './book.ts'
import type { Level } from './ladder.ts'
import { type Clearing, end, fill, isExpired, isOneParty, preventSelfTrade } from './matching.ts'
import type { Order } from './order.ts'

/** A range of adjacent prices with the same tradable volume. */
interface Span {
  readonly low: number
  readonly high: number
  readonly volume: number
  /** Demand minus supply. */
  readonly surplus: number
}

/** The clearing price, or `undefined` if the book is not crossed. */
export function auctionPrice(book: Book): number | undefined {
  let best: Span[] = []
  for (const span of spansOf(book)) {
    const [first] = best
    const order = first === undefined ? -1 : compared(span, first)
    if (order < 0) best = [span]
    else if (order === 0) best.push(span)
  }
  const [first] = best
  const last = best.at(-1)
  if (first === undefined || last === undefined) return undefined
  if (best.every(({ surplus }) => surplus > 0)) return last.high
  if (best.every(({ surplus }) => surplus < 0)) return first.low
  return nearest(best, book.reference)
}

/** Compares two candidate price ranges. The result is negative if the first is better. */
function compared(one: Span, other: Span): number {
  return other.volume - one.volume || Math.abs(one.surplus) - Math.abs(other.surplus)
}

function nearest(spans: readonly Span[], reference: number): number {
  let found = 0
  let distance = Number.POSITIVE_INFINITY
  for (const { high, low } of spans) {
    const price = Math.min(high, Math.max(low, reference))
    if (Math.abs(price - reference) >= distance) continue
    distance = Math.abs(price - reference)
    found = price
  }
  return found
}

/** Yields the candidate price ranges, from the lowest ask to the highest bid. */
function* spansOf({ asks, bids, terms }: Book): Generator<Span> {
  const lowest = asks.best?.price ?? Number.POSITIVE_INFINITY
  const highest = bids.best?.price ?? 0
  const sellers = levelsWithin(asks.levels(), (price) => price <= highest)
  const buyers = levelsWithin(bids.levels(), (price) => price >= lowest).reverse()
  let demand = buyers.reduce((sum, { quantity }) => sum + quantity, 0)
  let supply = 0
  let seller = 0
  let buyer = 0
  while (seller < sellers.length || buyer < buyers.length) {
    const price = Math.min(priceAt(sellers, seller), priceAt(buyers, buyer))
    if (priceAt(sellers, seller) === price) supply += (sellers[seller++] as Level<Order>).quantity
    yield spanOf(price, price, demand, supply)
    if (priceAt(buyers, buyer) === price) demand -= (buyers[buyer++] as Level<Order>).quantity
    const next = Math.min(priceAt(sellers, seller), priceAt(buyers, buyer))
    if (next !== Number.POSITIVE_INFINITY && next > price + terms.tick)
      yield spanOf(price + terms.tick, next - terms.tick, demand, supply)
  }
}

const spanOf = (low: number, high: number, demand: number, supply: number): Span => ({
  low,
  high,
  volume: Math.min(demand, supply),
  surplus: demand - supply,
})

const priceAt = (levels: readonly Level<Order>[], at: number): number =>
  levels[at]?.price ?? Number.POSITIVE_INFINITY

function levelsWithin(levels: Iterable<Level<Order>>, isWithin: (price: number) => boolean): Level<Order>[] {
  const found: Level<Order>[] = []
  for (const level of levels) {
    if (!isWithin(level.price)) break
    found.push(level)
  }
  return found
}

/** Trades at the clearing price. Returns `false` if the work limit was reached with orders still to match. */
export function uncross(clearing: Clearing, book: Book, price: number): boolean {
  const { asks, bids } = book
  for (;;) {
    const bid = bids.best
    const ask = asks.best
    if (bid === undefined || ask === undefined || bid.price < price || ask.price > price) return true
    if (clearing.meetingsLeft === 0) return false
    clearing.meetingsLeft--
    const buyer = bid.first as Order
    const seller = ask.first as Order
    const [newer, older] = buyer.ordinal > seller.ordinal ? [buyer, seller] : [seller, buyer]
    if (isExpired(buyer, clearing.atMs)) end(clearing, buyer, 'expired')
    else if (isExpired(seller, clearing.atMs)) end(clearing, seller, 'expired')
    else if (isOneParty(buyer.account, seller.account)) preventSelfTrade(clearing, newer, older)
    else {
      const quantity = Math.min(buyer.left, seller.left)
      fill(bids, buyer, quantity)
      fill(asks, seller, quantity)
      book.noteTrade(price)
      clearing.trade(newer, older, price, quantity)
    }
  }
}
