/**
 * The commands that edit and publish a sale, and the event of an edit.
 *
 * Source: docs/reference/spec.md DRAFT1 to DRAFT6.
 */
import {
  count,
  flag,
  id,
  list,
  optional,
  text,
  type VariantOf,
  variant,
} from '../../../../../../lib/wire/codec.ts'
import type { SaleId, ServerId } from '../../../../../../protocol/ids.ts'
import { type Patch, patchCodec } from '../../../../core/patch-codec.ts'
import { requested, resent } from '../../../../core/requested.ts'
import { reason } from '../../../house/acts.ts'
import { eventOf } from '../../archive-events.ts'
import { type SaleTerms, saleTermsShape } from '../commands.ts'

export type SalePatch = Patch<SaleTerms>
export const salePatch = patchCodec<SaleTerms>(saleTermsShape)

const byStaff = { ...requested, operator: flag, saleId: id<SaleId>() }
/** The version that the sender has seen. If absent, the command applies to whichever version is current. */
const version = optional(count)
/** The server that received the request. It owns the new auctions unless another has a much lower load. */
const serverId = id<ServerId>()

export const editSale = variant('edit_sale', 192, {
  ...byStaff,
  patch: salePatch,
  version,
  ...resent,
  reason,
})
export const publishSale = variant('publish_sale', 193, { ...byStaff, serverId, version, ...resent, reason })
/** Publishes the next lots of a sale that is being published. */
export const publishLots = variant('publish_lots', 194, { saleId: id<SaleId>(), serverId })
export const deleteLot = variant('delete_lot', 195, { ...byStaff, lot: text(16), ...resent })

export const saleEdited = eventOf<{ readonly saleId: SaleId }>()('sale_edited', 192, {
  version: count,
  conditionsVersion: count,
  /** The public fields that changed, by their names in the protocol. */
  fields: list(text()),
  reason: optional(text()),
})

export type EditSale = VariantOf<typeof editSale>
export type PublishSale = VariantOf<typeof publishSale>
export type PublishLots = VariantOf<typeof publishLots>
export type DeleteLot = VariantOf<typeof deleteLot>

declare module '../../../../core/domain.ts' {
  interface CommandTypes {
    readonly edit_sale: EditSale
    readonly publish_sale: PublishSale
    readonly publish_lots: PublishLots
    readonly delete_lot: DeleteLot
  }
  interface OpenEventTypes {
    readonly sale_edited: VariantOf<typeof saleEdited>
  }
}
