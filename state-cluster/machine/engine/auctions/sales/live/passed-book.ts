/**
 * An outbid bidder is not asked to bid again while their written bid is above the price, so they are told when that ends:
 * the price reaches the written bid, or staff lower or withdraw it.
 *
 * Source: docs/internals/spec.md ADVANCE8.
 */
import type { Amount } from '../../../../../../protocol/money.ts'
import type { ApplyContext, DomainState } from '../../../../core/domain.ts'
import type { Auction, Bidder } from '../../auction.ts'
import { hasBid } from '../../last-bid.ts'
import { notify } from '../../publish.ts'
import { findOwnRow } from '../party.ts'
import { takesAdvanceBids } from './advance-bids.ts'

const holdsNoticesBack = (state: DomainState, auction: Auction): boolean =>
  state.group.has('counted_book') && takesAdvanceBids(state, auction)

export const readWrittenAmount = (row: Bidder | undefined): Amount => row?.onLot?.written?.amount ?? 0

/** `row` has the entry of the book, which need not be the row with its party's bids. */
function notifyIfOutbid(context: ApplyContext, row: Bidder, notified?: Bidder): void {
  const { auction } = row
  const own = findOwnRow(context.state, auction, row.id) ?? row
  if (hasBid(own) && own !== auction.highBidder && own !== notified)
    notify(context, 'OUTBID', auction, own.id, auction.price)
}

/** Call after a bid or an edit that may have raised the price. `notified` is the bidder whom that bid has already told. */
export function notifyPassedBook(
  context: ApplyContext,
  auction: Auction,
  priceBefore: Amount | undefined,
  notified?: Bidder,
): void {
  const { price = 0 } = auction
  if (priceBefore === undefined || !holdsNoticesBack(context.state, auction)) return

  for (const row of auction.bidders) {
    const amount = readWrittenAmount(row)
    if (amount > priceBefore && amount <= price) notifyIfOutbid(context, row, notified)
  }
}

/** Call after staff have changed or withdrawn this row's entry. */
export function notifyLoweredEntry(context: ApplyContext, row: Bidder, amountBefore: Amount): void {
  const { price } = row.auction
  if (price === undefined || !holdsNoticesBack(context.state, row.auction)) return

  if (amountBefore > price && readWrittenAmount(row) <= price) notifyIfOutbid(context, row)
}
