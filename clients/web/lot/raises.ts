/**
 * The amounts on the quick buttons: the least sensible bid and steps beyond it.
 * Invariant: the amounts move strictly on from the least one, up or down as the price does, and none is out of range.
 */
import {
  type Amount,
  defaultIncrements,
  type IncrementTable,
  stepDown,
  stepUp,
} from '../../../protocol/money.ts'
import { isFalling } from '../base/words.ts'

/** Steps beyond the asking bid. */
const stepsBeyond = [0, 2, 5] as const

/**
 * How bids of an auction move its price. `increments` is its own table; the default one of the currency where it has none.
 */
export interface Moving {
  readonly format: string
  readonly currency: string
  readonly increments?: IncrementTable
  readonly bidsOnLadder?: true
}

function beyond(moving: Moving, amount: Amount): Amount {
  const { currency, increments = defaultIncrements(currency), bidsOnLadder = false } = moving
  return (isFalling(moving) ? stepDown : stepUp)({ increments, bidsOnLadder }, amount)
}

/** The least that is worth bidding: the asking bid, or for a bidder who leads, a step beyond its own limit. */
export function leastBid(moving: Moving, askingBid: Amount, leadingLimit?: Amount): Amount {
  if (leadingLimit === undefined) return askingBid
  const next = beyond(moving, leadingLimit)
  return isFalling(moving) ? Math.min(askingBid, next) : Math.max(askingBid, next)
}

/** Up to three amounts from the least one on. */
export function raises(moving: Moving, least: Amount): readonly Amount[] {
  const amounts = stepsBeyond.map((steps) => {
    let amount = least
    for (let step = 0; step < steps; step += 1) amount = beyond(moving, amount)
    return amount
  })
  return [...new Set(amounts)]
}
