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
import { listAffectedPaddles } from '../affected-paddles.ts'
import { capToLimit } from '../bidder-checks.ts'
import { findOwnRow, listPartyIds } from '../party.ts'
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

/** Tells the bidder when their written bid is above the price, but their limit no longer is. */
function notifyIfUncovered(context: ApplyContext, row: Bidder, notified?: Bidder): void {
  const { state } = context
  const { auction } = row
  const { price = 0 } = auction
  const amount = readWrittenAmount(row)
  const isUncovered =
    amount > price &&
    findOutbid(state, row) !== undefined &&
    capToLimit(state, auction, row.id, amount) <= price
  const { isToldUncovered = false, ...onLot } = row.onLot ?? {}
  if (isUncovered === isToldUncovered) return

  row.onLot = { ...onLot, ...(isUncovered && { isToldUncovered: true }) }
  state.changes.touchQuietly(row)
  if (isUncovered) notifyIfOutbid(context, row, notified)
}

/** The rows of a party's entries on the lots of its sale that take advance bids. */
function listEntries(state: DomainState, { party, sale }: Paddle): Bidder[] {
  const { auctions, sales } = state
  if (!sale.terms.showsAdvanceBids) return []

  const rows = party.flatMap(({ bidderId }) =>
    auctions.byBidder
      .after(bidderId, 0, Number.POSITIVE_INFINITY)
      .flatMap((ordinal) => auctions.at(ordinal)?.bidderOf(bidderId) ?? []),
  )
  return rows.filter(
    ({ auction, onLot }) =>
      onLot?.written && sales.ofLot(auction) === sale && takesAdvanceBids(state, auction),
  )
}

/** Call at the end of every log entry. A win, a price on another lot or a new limit changes how much of a written bid counts. */
export function notifyUncoveredEntries(context: ApplyContext): void {
  const { state } = context
  if (state.sales.size === 0 || !state.group.has('counted_book')) return

  const rows = new Set(listAffectedPaddles(state).flatMap((paddle) => listEntries(state, paddle)))
  const inOrder = [...rows].sort(
    (one, other) => one.auction.ordinal - other.auction.ordinal || (one.id < other.id ? -1 : 1),
  )
  for (const row of inOrder) {
    for (const id of listPartyIds(state, row.auction, row.id)) state.changes.keys.add(keys.cutsOf(id))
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
