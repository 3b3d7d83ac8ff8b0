/**
 * The call of a lot with advance bids. The leader's maximum is cut to their limit, and then the written bids are placed on top of
 * the advance bids, lowest first.
 *
 * Invariant: afterwards no maximum on the lot is above both the price and what its bidder's limit leaves. Nothing that staff can
 * read while the lot runs shows whether a maximum was cut.
 * Source: docs/internals/spec.md ADVANCE3, ADVANCE7.
 */
import type { ApplyContext, DomainState } from '../../../../core/domain.ts'
import type { Auction } from '../../auction.ts'
import { beforeBids } from '../../corrections/standing-bids.ts'
import { forgetLastRequest } from '../../corrections/strike-bids.ts'
import { hasBid } from '../../last-bid.ts'
import type { LotState } from '../../lot-state.ts'
import { capLeader } from '../limit-cuts.ts'
import { type AbsenteeBid, arrangeBids, placeAbsenteeBid, tellLeader } from '../opening-bids.ts'
import { findOwnRow } from '../party.ts'

/** Call after `auction_opened`. */
export function callBook(context: ApplyContext, auction: Auction): void {
  const { state } = context
  // With a count of absentee bids, a later reopening would replace every maximum.
  const { left: _, ...lot } = auction.lot as LotState
  auction.lot = lot

  capLeader(context, auction)

  const bids = arrangeBids(context, auction, takeWaitingBids(state, auction), beforeBids(auction))
  for (const { amount, bidder, counted, isCut } of bids) {
    const own = findOwnRow(state, auction, bidder.id) ?? bidder
    if (hasBid(own) && counted <= own.maxBid) continue
    placeAbsenteeBid(context, own, amount, 'written', isCut)
    forgetLastRequest(state, own)
  }

  // Otherwise the desk would show whether the leader's own maximum covers their written bid.
  const isOnBook = bids.some(({ bidder }) => findOwnRow(state, auction, bidder.id) === auction.highBidder)
  if (isOnBook) auction.lot = { ...(auction.lot as LotState), source: 'absentee' }

  tellLeader(context, auction)
}

/** Ends the wait of the book's entries, and returns those that reach the opening bid, in order of entry. */
function takeWaitingBids({ changes }: DomainState, auction: Auction): AbsenteeBid[] {
  const bids: (AbsenteeBid & { readonly order: number })[] = []
  for (const bidder of auction.bidders) {
    if (bidder.onLot?.written?.waiting === undefined) continue

    const { waiting: _, ...written } = bidder.onLot.written
    bidder.onLot = { ...bidder.onLot, written }
    changes.touch(bidder)

    const { amount = 0, order } = written
    if (amount >= auction.terms.openingBid) bids.push({ bidder, amount, origin: 'written', order })
  }
  return bids.sort((x, y) => x.order - y.order)
}
