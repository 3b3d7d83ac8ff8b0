/**
 * The fields that the commands on drafts share, and the event of an edit.
 *
 * Source: docs/internals/spec.md DRAFT1 to DRAFT6.
 */
import { count, flag, id, list, optional, text, type VariantOf } from '../../../../../../lib/wire/codec.ts'
import type { SaleId, ServerId } from '../../../../../../protocol/ids.ts'
import { type Patch, patchCodec } from '../../../../core/patch-codec.ts'
import { requested } from '../../../../core/requested.ts'
import { eventOf } from '../../archive-events.ts'
import { type SaleTerms, saleTermsShape } from '../commands.ts'

export type SalePatch = Patch<SaleTerms>
export const salePatch = patchCodec<SaleTerms>(saleTermsShape)

export const byStaff = { ...requested, operator: flag, saleId: id<SaleId>() }
/** The version that the sender has seen. If absent, the command applies to whichever version is current. */
export const version = optional(count)
/** The server that received the request. It owns the new auctions unless another has a much lower load. */
export const serverId = id<ServerId>()

export const saleEdited = eventOf<{ readonly saleId: SaleId }>()('sale_edited', 192, {
  version: count,
  conditionsVersion: count,
  /** The public fields that changed, by their names in the protocol. */
  fields: list(text()),
  reason: optional(text()),
})

declare module '../../../../core/domain.ts' {
  interface OpenEventTypes {
    readonly sale_edited: VariantOf<typeof saleEdited>
  }
}
