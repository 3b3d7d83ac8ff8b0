/**
 * The domain of edits to auctions. It has no rows: an auction's version is stored with its terms.
 *
 * Source: docs/reference/spec.md EDIT1 to EDIT7.
 */
import { hasLotPrefix } from '../../../../../protocol/lots.ts'
import type { CommandDefinition, Domain } from '../../../core/domain.ts'
import { formatOf } from '../formats/registry.ts'
import * as commands from './commands.ts'
import { editAuction, editAuctionRequest } from './edit-auction.ts'
import { auctionEdited, lotEdited } from './events.ts'

declare module '../../../core/domain.ts' {
  interface RejectionTypes {
    readonly terms_locked: true
    readonly reason_required: true
  }
}

const edit: CommandDefinition<commands.EditAuction> = {
  ...commands.editAuction,
  run: editAuction,
  request: editAuctionRequest,
  feature: ({ lot, patch }) =>
    patch.chargeClass !== undefined
      ? 'customer_accounts'
      : patch.section !== undefined
        ? 'whole_gala'
        : hasLotPrefix(lot)
          ? 'working_lists'
          : patch.isLive === undefined
            ? 'catalogue'
            : 'sale_day',
  // An unknown format may come from a newer release.
  isComputable: ({ patch: { format } }) => format === undefined || formatOf(format) !== undefined,
}

export const edits: Domain = {
  name: 'edits',
  firstCode: 224,
  commands: [edit],
  events: { auction: [auctionEdited], sale: [lotEdited] },
  // A retry may succeed, because retracting the only bid unlocks the terms.
  rejections: { terms_locked: { code: 224, mayTurn: true }, reason_required: { code: 225, mayTurn: true } },
}
