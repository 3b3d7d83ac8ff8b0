/**
 * execute_written_bid: the clerk bids from the book on an open lot. It releases a telephone cover bid, places a written
 * bid that has not run, or takes a leading one towards the reserve.
 *
 * Replies: auction · those of `manageLot` and of a floor bid · no_bid · amount_invalid · paddle_needed (a telephone bid
 * leads, and several lines are booked). Events and outbox entries: those of a bid, and an audit event.
 *
 * Invariant: no reply depends on a maximum that the bidder left online.
 * Source: docs/internals/spec.md LIVE14.
 */

import { count, flag, number, optional } from '../../../../../../lib/wire/codec.ts'
import { pickMultiplier } from '../../../../../../protocol/auctions/multiplier.ts'
import type { RequestId, SubjectId } from '../../../../../../protocol/ids.ts'
import { type Amount, isAmount } from '../../../../../../protocol/money.ts'
import type { ApplyContext, Rejected } from '../../../../core/domain.ts'
import { refuse, refuseByTime } from '../../../../core/refuse.ts'
import type { Auction, Bidder } from '../../auction.ts'
import type { BidKind } from '../../commands.ts'
import { forgetLastRequest } from '../../corrections/strike-bids.ts'
import { manage } from '../../managed.ts'
import { placeBid } from '../../place-bid.ts'
import { askingBidAt } from '../../price-clock.ts'
import { publishPrivate } from '../../publish.ts'
import { refuseBeyondLimit } from '../bidder-checks.ts'
import { conditions, managed } from '../commands.ts'
import { findOwnRow, findWrittenRow } from '../party.ts'
import { declareStaffCommand } from '../staff-command.ts'
import { takesAdvanceBids } from './advance-bids.ts'
import { findHolder } from './named-buyer.ts'
import { unnamedIds } from './names.ts'

export const executeWrittenBidCommand = declareStaffCommand('execute_written_bid', 403, {
  ...managed,
  paddle: count,
  /** How far to bid against the reserve. */
  amount: optional(number),
  /** Whether the leading telephone bid, which has no paddle, is this bidder's. */
  holdsBid: optional(flag),
  ...conditions,
}).as({
  identity: ['auctionId', 'paddle', 'amount', 'holdsBid'],
  run(context, command) {
    const { state } = context
    return manage(context, command, (auction) => {
      if (auction.lot === undefined) return refuse('not_a_lot')
      // A cover bid waits for the call, even where other bids do not.
      if (takesAdvanceBids(state, auction)) return refuseByTime('auction_not_open', auction)
      const bidderId = findHolder(state, auction, command.paddle)
      if (typeof bidderId !== 'string') return bidderId
      const { highBidder, lot, price = 0, terms } = auction
      const { amount: maximum, kind } = findWrittenRow(state, auction, bidderId)?.onLot?.written ?? {}
      if (maximum === undefined) return refuse('no_bid')
      const bid = (amount: Amount, as: BidKind) => bidFromBook(context, auction, bidderId, amount, as)
      const isRunning = highBidder?.id === bidderId && lot.source === 'absentee'
      const most = Math.min(maximum, terms.reserve ?? 0)
      const { amount = most } = command
      if (
        command.amount !== undefined &&
        !(isRunning && isAmount(amount) && amount > price && amount <= most)
      )
        return refuse('amount_invalid')
      if (isRunning && amount > price)
        return bid(amount, 'exact') ?? (amount === most && maximum > most ? bid(maximum, 'max') : undefined)
      if (highBidder?.id === bidderId && maximum <= price) return refuse('already_leading')
      if (kind !== 'telephone' || highBidder?.id !== unnamedIds.telephone) return bid(maximum, 'max')
      const lines = auction.bidders.filter(({ onLot }) => onLot?.written?.kind === 'telephone')
      if (command.holdsBid === undefined && lines.length > 1) return refuse('paddle_needed')
      if (command.holdsBid === false) return bid(maximum, 'max')
      // The bidder first takes over their own telephone bid, so that the cover bid does not outbid it.
      return (
        refuseBeyondLimit(state, auction, bidderId, maximum, true) ??
        bid(price, 'exact') ??
        (maximum > price ? bid(maximum, 'max') : undefined)
      )
    })
  },
})

export function bidFromBook(
  context: ApplyContext,
  auction: Auction,
  subject: SubjectId,
  amount: Amount,
  kind: BidKind,
): Rejected | undefined {
  const { highBidder: before, id: auctionId, seq } = auction
  const requestId = `book-${seq + 1}` as RequestId
  const reply = placeBid(
    context,
    { type: 'place_bid', subject, requestId, auctionId, amount, kind, seen: pickMultiplier(auction.terms) },
    'book',
  )
  if (!reply.ok) return reply
  const bidder = findOwnRow(context.state, auction, subject) as Bidder
  forgetLastRequest(context.state, bidder)
  if (bidder === auction.highBidder && bidder !== before)
    publishPrivate(context, 'leading', bidder, auction.price ?? 0, askingBidAt(auction, context.atMs))
  return undefined
}

/** Places the written bids below `openingBid` that the first asking bid has come down to, lowest first. */
export function placeLowWrittenBids(
  context: ApplyContext,
  auction: Auction,
  askingBid: Amount,
  openingBid = auction.terms.openingBid,
): void {
  const reached = auction.bidders.flatMap(({ id, onLot }) => {
    const { amount = 0, kind, order = 0 } = onLot?.written ?? {}
    return kind === 'written' && amount >= askingBid && amount < openingBid ? [{ id, amount, order }] : []
  })
  for (const { amount, id } of reached.sort((x, y) => x.amount - y.amount || x.order - y.order))
    bidFromBook(context, auction, id, amount, 'max')
}
