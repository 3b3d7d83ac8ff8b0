/**
 * The command that edits an auction.
 *
 * Source: docs/reference/spec.md EDIT1.
 */

import {
  added,
  count,
  flag,
  id,
  mark,
  optional,
  text,
  type VariantOf,
  variant,
} from '../../../../../lib/wire/codec.ts'
import type { AuctionId } from '../../../../../protocol/ids.ts'
import { requested, resent } from '../../../core/requested.ts'
import { reason } from '../../house/acts.ts'
import { privateFields } from '../commands.ts'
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
  /** Replaces all private fields. They are not terms, so they make no public version. */
  private: added(privateFields),
  /** The new number of a draft lot. */
  lot: added(text(16)),
  /** The new duration only makes room for another lot, so a draft's default times stay default times. */
  makesRoom: added(mark),
})
export type EditAuction = VariantOf<typeof editAuction>

declare module '../../../core/domain.ts' {
  interface CommandTypes {
    readonly edit_auction: EditAuction
  }
}
