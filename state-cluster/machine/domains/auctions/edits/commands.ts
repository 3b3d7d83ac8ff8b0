/**
 * The command that edits an auction.
 *
 * Source: docs/reference/spec.md EDIT1.
 */
import { count, flag, id, optional, type VariantOf, variant } from '../../../../../lib/wire/codec.ts'
import type { AuctionId } from '../../../../../protocol/ids.ts'
import { requested, resent } from '../../../requested.ts'
import { reason } from '../../house/acts.ts'
import { termsPatch } from './patch.ts'

export const editAuction = variant('edit_auction', 224, {
  ...requested,
  operator: flag,
  auctionId: id<AuctionId>(),
  patch: termsPatch,
  /** The version that the sender has seen. If absent, the patch applies to whichever version is current. */
  version: optional(count),
  ...resent,
  reason,
})
export type EditAuction = VariantOf<typeof editAuction>

declare module '../../../domain.ts' {
  interface CommandTypes {
    readonly edit_auction: EditAuction
  }
}
