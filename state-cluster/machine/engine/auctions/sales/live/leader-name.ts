/**
 * Keeps the public name of a lot's leader equal to the number that their paddle has now.
 *
 * A new name is a public event, so that open pages and the offline audit follow it. It is a `bid_retracted` that strikes no bid
 * out, which every client already applies. Other bidders keep the name of their last bid until they lead again.
 * Source: docs/internals/spec.md LIVE3.
 */
import type { ApplyContext, DomainState } from '../../../../core/domain.ts'
import { type Auction, aliasOf, type Bidder, isUnnamed } from '../../auction.ts'
import { codeOfPaddle } from '../../events.ts'
import { askingBidAt } from '../../price-clock.ts'
import { publishPrivate, stamp } from '../../publish.ts'
import { offeredBuyNow, visibleReserve } from '../../visibility.ts'
import type { Paddle } from '../sales.ts'
import { nameBidder } from './names.ts'

/** The lots that have not ended, and on which one of these paddles has a row. */
export const listOpenLots = (paddles: readonly Paddle[]): Auction[] =>
  [...new Set(paddles.flatMap(({ claims }) => [...claims.keys()]))].sort((x, y) => x.ordinal - y.ordinal)

/** Call when these paddles may have new numbers. */
export function followNumbers(context: ApplyContext, paddles: readonly Paddle[]): void {
  for (const lot of listOpenLots(paddles.flatMap(({ party }) => party))) renameLeader(context, lot)
}

function hasOldName({ sales }: DomainState, bidder: Bidder): boolean {
  const name = bidder.onLot?.name
  const paddle = sales.ofLot(bidder.auction)?.paddleOf(bidder.id)
  return (
    name !== undefined && paddle !== undefined && !isUnnamed(bidder) && name !== codeOfPaddle(paddle.number)
  )
}

/** Call when a running lot may have gained a leader without a bid of theirs, or its leader a new number. */
export function renameLeader(context: ApplyContext, auction: Auction): void {
  const { atMs, state } = context
  if (!state.group.has('waiting_book')) return

  // Any sealed bid may be the leading one, and no event has named its bidder yet.
  const { bidCount, bidders, format, highBidder, price } = auction
  const leaders = format.isSealed ? bidders : highBidder ? [highBidder] : []
  const renamed = leaders.filter((bidder) => hasOldName(state, bidder))
  for (const bidder of renamed) {
    nameBidder(state, bidder)
    state.changes.touch(bidder)
  }
  if (renamed.length === 0 || highBidder === undefined || price === undefined) return

  const askingBid = askingBidAt(auction, atMs)
  const buyNow = offeredBuyNow(auction)
  context.publish({
    type: 'bid_retracted',
    ...stamp(context, auction),
    price,
    askingBid,
    bidCount,
    highBidder: aliasOf(highBidder),
    bidder: aliasOf(highBidder),
    reserve: visibleReserve(auction),
    ...(buyNow !== undefined && { buyNow }),
    seqs: [],
    renamed: true,
  })
  publishPrivate(context, 'leading', highBidder, price, askingBid)
}
