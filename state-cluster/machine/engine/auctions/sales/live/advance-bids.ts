/**
 * Advance bids: public maximum bids on a live lot that has not been called.
 *
 * Such a lot stays `scheduled`, because the desk and the boards take an open live lot for the one being called. Its bids go
 * through place-bid.ts like those of an open lot, so the call changes only the status.
 *
 * Invariant: a lot takes either advance bids or secret absentee bids, so no bid that was left in secret becomes public early.
 * Source: docs/internals/spec.md ADVANCE1 to ADVANCE5.
 */

import { lotOfId } from '../../../../../../protocol/sales/lots.ts'
import type { DomainState } from '../../../../core/domain.ts'
import type { Auction } from '../../auction.ts'

/** Whether this is a live lot of a sale with `showsAdvanceBids`, whatever its status. It may be the preview of a draft. */
export function showsAdvanceBids({ sales }: DomainState, { id, terms }: Auction): boolean {
  const lot = terms.isLive ? lotOfId(id) : undefined
  return lot !== undefined && sales.get(lot.saleId)?.terms.showsAdvanceBids === true
}

export const takesAdvanceBids = (state: DomainState, auction: Auction): boolean =>
  auction.status === 'scheduled' && showsAdvanceBids(state, auction)
