/** Bids on lots that are sold "times the money": the option that confirms the multiplier, and how amounts are printed. */
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import { computeLotTotal, multiplierMax, pickMultiplier } from '../../protocol/auctions/multiplier.ts'
import { formatAmount } from '../core/index.ts'
import { usageFailure } from './failure.ts'
import { readInteger } from './values.ts'

type Lot = Pick<AuctionView, 'currency' | 'multiplier'>

export interface MultiplierOptions {
  readonly multiplier?: string
}

export const multiplierOption = [
  '--multiplier <units>',
  'confirm that the amount is paid for each of this many units',
] as const

export const readMultiplier = (text: string): number => readInteger('--multiplier', text, 1, multiplierMax)

/** As `5.00 USD each (100.00 USD for 20)`, or only the amount for an ordinary lot. */
export function formatBid(amount: number, lot: Lot): string {
  const each = formatAmount(amount, lot.currency)
  if (lot.multiplier === undefined) return each
  return `${each} each (${formatAmount(computeLotTotal(lot, amount), lot.currency)} for ${lot.multiplier})`
}

/** Returns the field for a bid. The user must type the number, so that an existing script cannot bid unawares. */
export function confirmMultiplier(
  options: MultiplierOptions,
  lot: Lot,
  amount: number,
): { readonly multiplier?: number } {
  if (readMultiplier(options.multiplier ?? '1') === (lot.multiplier ?? 1)) return pickMultiplier(lot)

  throw usageFailure(
    lot.multiplier === undefined
      ? 'bids on this lot are for the whole lot: leave out --multiplier'
      : `on this lot that is ${formatBid(amount, lot)}: confirm it with --multiplier ${lot.multiplier}`,
  )
}
