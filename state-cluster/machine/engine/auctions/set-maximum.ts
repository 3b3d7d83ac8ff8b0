/** Changes a standing maximum without a bid, by its bidder's wish or by their limit. Source: docs/internals/spec.md LOWER1, PADDLE12. */
import type { Amount } from '../../../../protocol/money.ts'
import type { DomainState } from '../../core/domain.ts'
import type { Bidder } from './auction.ts'
import { noteClaims } from './sales/bidder-checks.ts'
import { isBeyond } from './visibility.ts'

/** Lowers the leader's maximum, or a sealed bid, to `maxBid`, which must cover the price. Nothing that other bidders can see changes. */
export function setMaximum(state: DomainState, bidder: Bidder, maxBid: Amount): void {
  const { auction } = bidder
  const { lot } = auction
  bidder.maxBid = maxBid
  state.changes.touch(bidder)

  // Retracting the bidder's last bid must not bring back an earlier maximum beyond this one.
  if (
    lot?.last?.alias === bidder.alias &&
    lot.last.maxSeq > 0 &&
    isBeyond(auction, lot.last.maxBid, maxBid)
  ) {
    auction.lot = { ...lot, last: { ...lot.last, maxBid } }
    state.changes.touchQuietly(auction)
  }
  noteClaims(state, auction, bidder)
}

/** Gives the leader back some or all of a maximum that their limit had cut. */
export function restoreMaximum(state: DomainState, leader: Bidder, maxBid: Amount): void {
  const { auction } = leader
  leader.maxBid = maxBid
  state.changes.touch(leader)

  // Only the history says which of the leader's bids is restored, so a retraction of their last bid has to read it.
  if (auction.lot?.last?.alias === leader.alias) {
    const { last: _, ...lot } = auction.lot
    auction.lot = lot
    state.changes.touchQuietly(auction)
  }
  noteClaims(state, auction, leader)
}
