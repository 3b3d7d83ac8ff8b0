/**
 * The domain of auctions in which each bidder sees its own rank alone.
 *
 * It keeps nothing of its own: bids are in the rows of their bidders, and a rank follows from them.
 *
 * Invariant: before the close no bidder learns more of others than its place among them.
 * Source: docs/reference/spec.md RANK1 to RANK6.
 */
import { corrupt } from '../../../../../lib/wire/codec.ts'
import type { Domain } from '../../../domain.ts'
import { offerMade, ranked } from './events.ts'

export const ranks: Domain = {
  name: 'ranks',
  firstCode: 144,
  commands: [],
  replies: [],
  events: { account: [ranked, offerMade] },
  parts: () => ({}),
  rowKinds: [],
  rows: () => [],
  loader: () => ({ load: () => corrupt('rows: none of ranks'), finish: () => [] }),
}
