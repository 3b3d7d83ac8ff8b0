/**
 * The domain of commit-reveal bidding.
 *
 * Bidders send only a hash before the close and reveal their amounts afterwards, so not even the auction
 * house can know them early. The domain has no rows: a commitment is stored in the bidder's row, and the
 * phase in the auction's.
 *
 * Source: docs/internals/spec.md COMMIT1 to COMMIT10.
 */

import type { ByType } from '../../../core/command.ts'
import type { Domain } from '../../../core/domain.ts'
import { commitBidCommand } from './commit-bid.ts'
import { depositForfeited, revealDue, revealStarted } from './events.ts'
import { revealBidCommand } from './reveal-bid.ts'

declare module '../../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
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

const commands = [commitBidCommand, revealBidCommand] as const

export const commitments: Domain = {
  name: 'commitments',
  firstCode: 128,
  commands,
  events: { auction: [revealStarted], account: [revealDue], sales: [depositForfeited] },
  // Sent to bidders who have not revealed their bids.
  outboxKinds: { REVEAL_BID: { code: 128, isReplaceable: false, isDroppable: false } },
  rejections: {
    // These rejections depend only on the terms, which never change.
    commitment_needed: { code: 128, mayTurn: false },
    no_commitments: { code: 129, mayTurn: false },
    // A retry may succeed, because time passes and deadlines move.
    reveal_early: { code: 130, mayTurn: true },
    reveal_late: { code: 131, mayTurn: true },
    // After the close a commitment never changes.
    reveal_mismatch: { code: 132, mayTurn: false },
  },
}
