/**
 * offer_second: a donor has doubled a sold lot, and staff offer or sell the second one. The first purchase stands.
 *
 * Replies and events: those of offer_lot. Source: docs/internals/spec.md SECOND1.
 */

import { count, mark, optional, text } from '../../../../lib/wire/codec.ts'
import { computeLotTotal } from '../../../../protocol/auctions/multiplier.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { Amount } from '../../../../protocol/money.ts'
import type { DomainState } from '../../core/domain.ts'
import { refuse, refuseState } from '../../core/refuse.ts'
import { type Auction, isUnnamed } from '../../engine/auctions/auction.ts'
import { hasBid } from '../../engine/auctions/last-bid.ts'
import { type Book, isLive, type Purchase } from '../billing/book.ts'
import { declareBookCommand, withStaffBook } from '../billing/book-commands.ts'
import { findLot, offerLot } from '../billing/resale/offer-lot.ts'
import { findWinningPurchase, listOffers } from '../billing/resale/offers.ts'
import { findBuyer, refuseBuyer } from '../billing/resale/purchase-checks.ts'
import { findStatus } from '../billing/resale/resell.ts'
import { lotId } from './commands.ts'

/** A bid above the lot's public price is secret. A purchase's price hides nothing, because staff can set it with an offer. */
export function suggestPrice(
  { group }: DomainState,
  lot: Auction,
  bidderId: SubjectId,
  { price, quantity }: Purchase,
): Amount {
  const bidder = lot.bidderOf(bidderId)
  if (bidder === undefined || !hasBid(bidder)) return price

  const bid = group.has('independent_sellers')
    ? Math.min(bidder.maxBid, lot.price ?? lot.terms.openingBid)
    : bidder.maxBid
  return Math.min(computeLotTotal({ multiplier: quantity }, bid), price)
}

/** The highest bidder who may buy the lot, has not bought it, and has not let an offer of it pass. */
export function findUnderbidder(
  state: DomainState,
  book: Book,
  lot: Auction,
  atMs: number,
): SubjectId | undefined {
  const passed = listOffers(book, lot).filter((offer) =>
    ['declined', 'expired'].includes(findStatus(state, book, offer, atMs)),
  )
  const buyers = book.purchasesOfLot(lot.id).filter(isLive)
  const excluded = new Set([...passed, ...buyers].map(({ bidderId }) => bidderId))
  return lot.bidders
    .filter((one) => hasBid(one) && !isUnnamed(one) && one !== lot.winner && !excluded.has(one.id))
    .sort((one, other) => other.maxBid - one.maxBid || one.maxSeq - other.maxSeq)
    .find(({ id }) => refuseBuyer(state, book, lot, id) === undefined)?.id
}

export const offerSecondCommand = declareBookCommand('offer_second', 680, {
  auctionId: lotId,
  /** Default: the underbidder. */
  paddle: optional(count),
  /** Default: the buyer's highest bid, or else the winning bid. */
  price: optional(count),
  expiresInMs: count,
  isAccepted: optional(mark),
  reason: optional(text(512)),
}).inBook(withStaffBook, {
  run(context, book, command) {
    const { atMs, state } = context
    const lot = findLot(state, book, command.auctionId)
    if (lot === undefined) return refuse('auction_not_found')
    if (lot.lot === undefined) return refuse('not_a_lot')
    const first = findWinningPurchase(book, lot.id)
    if (first === undefined) return refuseState(lot.hasEnded ? 'not_sold' : 'not_ended')
    context.searched(lot.bidders.length)
    const bidderId =
      findBuyer(book, command) ?? findUnderbidder(state, book, lot, atMs) ?? refuseState('no_underbidder')
    if (typeof bidderId !== 'string') return bidderId
    const { price = suggestPrice(state, lot, bidderId, first) } = command
    return offerLot(context, book, { ...command, type: 'offer_lot', bidderId, price, isSecond: true })
  },
})
