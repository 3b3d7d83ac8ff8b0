/**
 * Lots that are sold "times the money": one winner takes all units, and pays the winning bid for each.
 *
 * Every amount of the bidding is for one unit: bids, maxima, increments, the reserve, the buy-now price and a lot's
 * `hammerPrice`. Every amount that somebody owes is a total: exposure, a purchase and all that follows from it. Code crosses
 * from the first to the second only through `computeLotTotal`.
 *
 * Source: docs/internals/spec.md TIMES1 to TIMES6.
 */
import { type Amount, amountMax, type Total, type UnitPrice } from '../money.ts'

export const multiplierMax = 1_000_000

/** A lot's terms or its view. An ordinary lot has no multiplier. */
export interface MultipliedLot {
  readonly multiplier?: number | undefined
}

/** What the whole lot costs at a bid for one unit. The result stops at the largest amount. */
export const computeLotTotal = ({ multiplier = 1 }: MultipliedLot, bid: UnitPrice): Total =>
  Math.min(bid * multiplier, amountMax)

/** The highest bid at which the whole lot costs no more than `total`. */
export const computeBidWithin = ({ multiplier = 1 }: MultipliedLot, total: Total): UnitPrice =>
  (total - (total % multiplier)) / multiplier

/** The field with which a bid confirms the multiplier. Use it only where the bidder has seen the total. */
export const pickMultiplier = ({ multiplier = 1 }: MultipliedLot): { readonly multiplier?: number } =>
  multiplier === 1 ? {} : { multiplier }

/** A purchase as a price for each unit. A total that staff agreed on may have none, and is then the price of the whole lot. */
export function splitLotTotal(
  total: Amount,
  quantity = 1,
): { readonly price: Amount; readonly multiplier?: number } {
  return quantity > 1 && total % quantity === 0
    ? { price: total / quantity, multiplier: quantity }
    : { price: total }
}
