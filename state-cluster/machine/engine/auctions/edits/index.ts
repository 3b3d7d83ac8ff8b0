/**
 * The domain of edits to auctions. It has no rows: an auction's version is stored with its terms.
 *
 * Source: docs/internals/spec.md EDIT1 to EDIT7.
 */

import type { ByType } from '../../../core/command.ts'
import type { Domain } from '../../../core/domain.ts'
import { editAuctionCommand } from './edit-auction.ts'
import { auctionEdited, lotEdited } from './events.ts'

declare module '../../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
  interface OutboxKinds {
    readonly LOT_REWORDED: true
  }
  interface RejectionTypes {
    readonly terms_locked: true
    readonly reason_required: true
  }
}

const commands = [editAuctionCommand] as const

export const edits: Domain = {
  name: 'edits',
  firstCode: 224,
  commands,
  events: { auction: [auctionEdited], sale: [lotEdited] },
  outboxKinds: { LOT_REWORDED: { code: 224, isReplaceable: false, isDroppable: false, isUnordered: true } },
  // A retry may succeed, because retracting the only bid unlocks the terms.
  rejections: { terms_locked: { code: 224, mayTurn: true }, reason_required: { code: 225, mayTurn: true } },
}
