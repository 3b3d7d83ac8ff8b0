/**
 * Binds each bid to the versions of its lot and of the conditions of sale that were current when it was placed.
 *
 * Only version numbers are stored, and a number that is 1 is left out. So the rows and events of lots that were never edited
 * are the same as without versions.
 *
 * Source: docs/internals/spec.md PROOF1, PROOF2, PROOF4.
 */

import type { MultipliedLot } from '../../../../protocol/auctions/multiplier.ts'
import type { DomainState, Rejected } from '../../core/domain.ts'
import type { Auction, Bidder } from './auction.ts'
import type { Corrected, Versions } from './bid-versions.ts'
import { hasBid } from './last-bid.ts'

function conditionsVersionOf({ sales }: DomainState, auction: Auction): number {
  return (auction.lot && sales.ofLot(auction)?.conditionsVersion) ?? 1
}

/** Returns `undefined` while both versions are 1. */
export function currentVersions(state: DomainState, auction: Auction): Versions | undefined {
  const { version } = auction.terms
  const conditionsVersion = conditionsVersionOf(state, auction)
  if (version === 1 && conditionsVersion === 1) return undefined
  return { ...(version > 1 && { version }), ...(conditionsVersion > 1 && { conditionsVersion }) }
}

/** Refuses a bid whose bidder has named a version that is not current. A version that is not named is not checked. */
export function refuseUnseen(
  state: DomainState,
  auction: Auction,
  seen: Versions | undefined,
): Rejected | undefined {
  if (seen === undefined || auction.hasEnded) return undefined
  const isCurrent =
    (seen.version === undefined || seen.version === auction.terms.version) &&
    (seen.conditionsVersion === undefined || seen.conditionsVersion === conditionsVersionOf(state, auction))
  return isCurrent ? undefined : { ok: false, code: 'state_changed' }
}

/** Refuses an amount whose sender has not named the lot's multiplier, and so may take it for the price of the whole lot. */
export function refuseOtherMultiplier({ multiplier = 1 }: MultipliedLot, named = 1): Rejected | undefined {
  return named === multiplier ? undefined : { ok: false, code: 'multiplier_mismatch' }
}

/** Whether the bidder has a public, sealed, absentee or written bid that still counts. */
function hasStake(bidder: Bidder): boolean {
  const isWritten = bidder.onLot?.written !== undefined && bidder.auction.status === 'scheduled'
  return bidder.order > 0 || hasBid(bidder) || isWritten
}

/** Call before an edit removes the bidder's bid, so that the bidder is told. */
export function markVoid(bidder: Bidder): void {
  if (hasStake(bidder)) bidder.binding = { ...bidder.binding, isVoid: true }
}

/** Returns `undefined` unless the auction is still running and was corrected after one of this bidder's bids. */
export function findCorrected(state: DomainState, bidder: Bidder): Corrected | undefined {
  const { auction } = bidder
  const isVoid = bidder.binding?.isVoid === true
  if (auction.hasEnded || !(isVoid || hasStake(bidder))) return undefined
  // Offers are in order of arrival, so the first has the oldest versions.
  const bound: Versions = bidder.offers[0] ?? bidder.binding ?? {}
  const version = auction.terms.revision?.corrections.at(-1)?.version ?? 1
  const conditionsVersion = conditionsVersionOf(state, auction)
  const newer = {
    ...(version > (bound.version ?? 1) && { version }),
    ...(conditionsVersion > (bound.conditionsVersion ?? 1) && { conditionsVersion }),
  }
  if (newer.version === undefined && newer.conditionsVersion === undefined) return undefined
  return { ...newer, ...(hasUnexecuted(bidder) && { mayWithdraw: true }), ...(isVoid && { isVoid }) }
}

/** Whether part of the bid has had no effect on anybody yet. A bid with a rank has. */
function hasUnexecuted(bidder: Bidder): boolean {
  const { format, highBidder, isRevealing, price } = bidder.auction
  if (format.isSealed) return bidder.order > 0 && format.ranking === undefined && !isRevealing
  return bidder.order > 0 || (bidder === highBidder && bidder.maxBid !== price)
}
