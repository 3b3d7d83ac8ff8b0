/**
 * The domain of bids that are commitments.
 *
 * Until their bidders reveal them, after the close, not even the house can know their amounts. It keeps nothing of its own:
 * a commitment is in the row of its bidder, and the phase in that of the auction.
 *
 * Invariant: no command before the close has an amount.
 * Source: docs/reference/spec.md COMMIT1 to COMMIT10.
 */
import { corrupt } from '../../../../../lib/wire/codec.ts'
import type { Domain } from '../../../domain.ts'
import * as commands from './commands.ts'
import { commitBid, commitBidRequest } from './commit-bid.ts'
import { depositForfeited, revealDue, revealStarted } from './events.ts'
import { revealBid, revealBidRequest } from './reveal-bid.ts'

declare module '../../../domain.ts' {
  interface RejectionTypes {
    readonly commitment_needed: true
    readonly no_commitments: true
    readonly reveal_early: true
    readonly reveal_late: true
    readonly reveal_mismatch: true
  }
  interface OutboxKinds {
    readonly REVEAL_BID: true
  }
}

/** A build without other formats cannot apply these. */
const feature = () => 'auction_formats' as const

export const commitments: Domain = {
  name: 'commitments',
  firstCode: 128,
  commands: [
    { ...commands.commitBid, run: commitBid, request: commitBidRequest, feature },
    { ...commands.revealBid, run: revealBid, request: revealBidRequest, feature },
  ],
  replies: [],
  events: { auction: [revealStarted], account: [revealDue], sales: [depositForfeited] },
  // To bidders whose bid is hidden.
  outboxKinds: { REVEAL_BID: { code: 128, isReplaceable: false, isDroppable: false } },
  rejections: {
    // Judged by the terms, which never change.
    commitment_needed: { code: 128, mayTurn: false },
    no_commitments: { code: 129, mayTurn: false },
    // Time passes, and deadlines move.
    reveal_early: { code: 130, mayTurn: true },
    reveal_late: { code: 131, mayTurn: true },
    // After the close a commitment never changes.
    reveal_mismatch: { code: 132, mayTurn: false },
  },
  parts: () => ({}),
  rowKinds: [],
  rows: () => [],
  loader: () => ({ load: () => corrupt('rows: none of commitments'), finish: () => [] }),
}
