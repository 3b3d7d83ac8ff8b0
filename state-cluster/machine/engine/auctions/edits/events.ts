/**
 * The events of an edit: one for the auction's watchers, and one for the followers of its sale.
 *
 * Source: docs/internals/spec.md EDIT2.
 */
import { count, list, optional, record, text, type VariantOf } from '../../../../../lib/wire/codec.ts'
import { auctionEvent } from '../events.ts'
import { lotChange, saleEvent } from '../sales/events.ts'
import { viewShape } from '../view.ts'
import { correction } from './revision.ts'

const { id, seq, epoch, owner, sellerId, listedAs, corrections, ...editedShape } = viewShape

export const auctionEdited = auctionEvent('auction_edited', 224, {
  /** The public fields that changed, by their names in the protocol. */
  fields: list(text()),
  correction: optional(correction),
  /** The public view after the edit, without the fields that an edit cannot change. */
  auction: record('edited auction', editedShape),
})

export const lotEdited = saleEvent('lot_edited', 225, {
  ...lotChange,
  version: count,
  fields: list(text()),
})

declare module '../../../core/domain.ts' {
  interface PublicEventTypes {
    readonly auction_edited: VariantOf<typeof auctionEdited>
  }
  interface OpenEventTypes {
    readonly lot_edited: VariantOf<typeof lotEdited>
  }
}
