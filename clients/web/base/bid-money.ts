/**
 * Formats the amounts of a lot's bidding. They take the lot and not its currency, so that a bid for one of several units never
 * appears without its total. scripts/lint/bid-amounts.test.ts finds a bid that is formatted in another way.
 */
import { computeLotTotal, type MultipliedLot } from '../../../protocol/auctions/multiplier.ts'
import type { Amount } from '../../../protocol/money.ts'
import { money, shortMoney } from './money-text.ts'
import { type MoneyText, t } from './text.ts'

export interface PricedLot extends MultipliedLot {
  readonly currency: string
}

/** As `$100 for 20`. Returns `undefined` for a lot without a multiplier. */
export const describeLotTotal = (bid: Amount, lot: PricedLot, format = shortMoney): MoneyText | undefined =>
  lot.multiplier === undefined
    ? undefined
    : t`${format(computeLotTotal(lot, bid), lot.currency)} for ${lot.multiplier}`

/** As `$5.00`, or `$5.00 each ($100.00 for 20)`. */
export function bidMoney(bid: Amount, lot: PricedLot, format = money): MoneyText {
  const each = format(bid, lot.currency)
  const total = describeLotTotal(bid, lot, format)
  return total === undefined ? each : t`${each} each (${total})`
}

export const shortBidMoney = (bid: Amount, lot: PricedLot): MoneyText => bidMoney(bid, lot, shortMoney)

/** The label of a price that stands alone. */
export const labelBid = (label: string, { multiplier }: MultipliedLot): string =>
  multiplier === undefined ? label : t`${label} (each of ${multiplier})`
