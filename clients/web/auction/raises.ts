/**
 * Computes the amounts for the quick-raise buttons: the next useful bid, and a few increments beyond it.
 *
 * The amounts move strictly in the direction of the price, and stay within the valid range.
 */
import {
  type Amount,
  defaultIncrements,
  type IncrementTable,
  rungAtOrAbove,
  rungAtOrBelow,
  stepDown,
  stepUp,
} from '../../../protocol/money.ts'
import { isFalling } from '../base/words.ts'

/** Steps beyond the asking bid. */
const stepsBeyond = [0, 2, 5] as const

/** How bids move an auction's price. Without `increments`, the currency's default table applies. */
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

/** Returns the asking bid or, for the leading bidder, one increment beyond their own limit. */
export function leastBid(moving: Moving, askingBid: Amount, leadingLimit?: Amount): Amount {
  if (leadingLimit === undefined) return askingBid
  const next = beyond(moving, leadingLimit)
  return isFalling(moving) ? Math.min(askingBid, next) : Math.max(askingBid, next)
}

/**
 * The steps on either side of an amount that the server would round, lowest first. A step that is weaker than `least` is
 * replaced by it. Empty if the amount counts as it is.
 */
export function listNearestSteps(moving: Moving, amount: Amount, least: Amount): readonly Amount[] {
  const { bidsOnLadder, currency, increments = defaultIncrements(currency) } = moving
  const rungs = [rungAtOrBelow(increments, amount), rungAtOrAbove(increments, amount)]
  if (!bidsOnLadder || amount === least || rungs[0] === amount) return []

  const stronger = isFalling(moving) ? Math.min : Math.max
  return [...new Set(rungs.map((rung) => stronger(rung, least)))]
}

/** Returns up to three amounts, starting at `least`. */
export function raises(moving: Moving, least: Amount): readonly Amount[] {
  const amounts = stepsBeyond.map((steps) => {
    let amount = least
    for (let step = 0; step < steps; step += 1) amount = beyond(moving, amount)
    return amount
  })
  return [...new Set(amounts)]
}
