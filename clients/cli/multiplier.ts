/** Bids on lots that are sold "times the money": the option that confirms the multiplier. */
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import { multiplierMax, pickMultiplier } from '../../protocol/auctions/multiplier.ts'
import { formatBid } from './amounts.ts'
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
