/**
 * An outbid bidder is not asked to bid again while their written bid is above the price, so they are told when that ends:
 * the price reaches the written bid, staff lower or withdraw it, or the bidder's limit no longer takes it past the price.
 *
 * Source: docs/internals/spec.md ADVANCE8.
 */
import type { Amount } from '../../../../../../protocol/money.ts'
import type { ApplyContext, DomainState } from '../../../../core/domain.ts'
import { keys } from '../../../../core/keys.ts'
import type { Auction, Bidder } from '../../auction.ts'
import { hasBid } from '../../last-bid.ts'
import { notify } from '../../publish.ts'
import { capToLimit } from '../bidder-checks.ts'
import { findOwnRow } from '../party.ts'
import type { Paddle } from '../sales.ts'
import { takesAdvanceBids } from './advance-bids.ts'

const holdsNoticesBack = (state: DomainState, auction: Auction): boolean =>
  state.group.has('counted_book') && takesAdvanceBids(state, auction)

export const readWrittenAmount = (row: Bidder | undefined): Amount => row?.onLot?.written?.amount ?? 0

/** `row` has the entry of the book, which need not be the row with its party's bids. */
function findOutbid(state: DomainState, row: Bidder): Bidder | undefined {
  const own = findOwnRow(state, row.auction, row.id) ?? row
  return hasBid(own) && own !== row.auction.highBidder ? own : undefined
}

function notifyIfOutbid(context: ApplyContext, row: Bidder, notified?: Bidder): void {
  const { auction } = row
  const own = findOutbid(context.state, row)
  if (own !== undefined && own !== notified) notify(context, 'OUTBID', auction, own.id, auction.price)
}

/** Tells the bidder, once, if their written bid is above the price but their limit is not. */
function notifyIfUncovered(context: ApplyContext, row: Bidder, notified?: Bidder): void {
  const { state } = context
  const { auction, onLot } = row
  const { price = 0 } = auction
  const amount = readWrittenAmount(row)
  if (amount <= price || onLot?.isToldUncovered || findOutbid(state, row) === undefined) return
  if (capToLimit(state, auction, row.id, amount) > price) return

  row.onLot = { ...onLot, isToldUncovered: true }
  state.changes.touchQuietly(row)
  notifyIfOutbid(context, row, notified)
}

/** Call when a paddle has won a lot, or has got a new limit. */
export function notifyUncoveredEntries(context: ApplyContext, { party, sale }: Paddle): void {
  const { state } = context
  for (const { bidderId } of party)
    for (const ordinal of state.auctions.byBidder.after(bidderId, 0, Number.POSITIVE_INFINITY)) {
      const row = state.auctions.at(ordinal)?.bidderOf(bidderId)
      if (row?.onLot?.written === undefined || state.sales.ofLot(row.auction) !== sale) continue
      if (!holdsNoticesBack(state, row.auction)) continue

      for (const member of party) state.changes.keys.add(keys.cutsOf(member.bidderId))
      notifyIfUncovered(context, row)
    }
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
    else notifyIfUncovered(context, row, notified)
  }
}

/** Call after staff have changed or withdrawn this row's entry. */
export function notifyLoweredEntry(context: ApplyContext, row: Bidder, amountBefore: Amount): void {
  const { price } = row.auction
  if (price === undefined || !holdsNoticesBack(context.state, row.auction)) return

  if (amountBefore > price && readWrittenAmount(row) <= price) notifyIfOutbid(context, row)
}
