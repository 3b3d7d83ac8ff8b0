/**
 * An outbid bidder is not asked to bid again while their written bid is above the price, so they are told when the price reaches it.
 *
 * Source: docs/internals/spec.md ADVANCE8.
 */
import type { Amount } from '../../../../../../protocol/money.ts'
import type { ApplyContext } from '../../../../core/domain.ts'
import type { Auction, Bidder } from '../../auction.ts'
import { hasBid } from '../../last-bid.ts'
import { notify } from '../../publish.ts'
import { findOwnRow } from '../party.ts'

/** Call after an advance bid. `notified` is the bidder whom that bid has already told. */
export function notifyPassedBook(
  context: ApplyContext,
  auction: Auction,
  priceBefore: Amount | undefined,
  notified: Bidder | undefined,
): void {
  const { state } = context
  const { highBidder, price = 0 } = auction
  if (priceBefore === undefined || !state.group.has('counted_book')) return

  for (const row of auction.bidders) {
    const amount = row.onLot?.written?.amount ?? 0
    if (amount <= priceBefore || amount > price) continue

    const own = findOwnRow(state, auction, row.id) ?? row
    if (hasBid(own) && own !== highBidder && own !== notified)
      notify(context, 'OUTBID', auction, own.id, price)
  }
}
