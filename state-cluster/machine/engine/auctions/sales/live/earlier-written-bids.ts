/**
 * The rule before the feature `waiting_book`: on a lot that takes advance bids, a written bid is placed when it is entered.
 * Logs from that time must give the same result.
 */
import type { Amount } from '../../../../../../protocol/money.ts'
import type { ApplyContext, DomainState } from '../../../../core/domain.ts'
import type { Auction } from '../../auction.ts'
import { takesAdvanceBids } from './advance-bids.ts'
import { placeLowWrittenBids } from './execute-written-bid.ts'

export const placesBeforeCall = (state: DomainState, auction: Auction): boolean =>
  !state.group.has('waiting_book') && takesAdvanceBids(state, auction)

/** Call after an edit. Places the written bids that a lowered opening bid has reached. */
export function placeReachedBids(context: ApplyContext, auction: Auction, oldOpeningBid: Amount): void {
  if (placesBeforeCall(context.state, auction))
    placeLowWrittenBids(context, auction, auction.terms.openingBid, oldOpeningBid)
}
