/**
 * The domain of rank-only auctions, in which a bidder learns nothing but its own rank before the close.
 *
 * The domain has no rows. Ranks are computed from the bids in the bidders' rows.
 *
 * Source: docs/internals/spec.md RANK1 to RANK6.
 */
import type { Domain } from '../../../core/domain.ts'
import { offerMade, ranked } from './events.ts'

export const ranks: Domain = {
  name: 'ranks',
  firstCode: 144,
  events: { account: [ranked, offerMade] },
}
