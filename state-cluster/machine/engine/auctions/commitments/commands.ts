/**
 * The commands for commit-reveal bidding, with their fields and stable codes.
 *
 * A released code never changes its meaning, and a new field is appended with `added`.
 *
 * Source: docs/reference/spec.md ENTRY1, COMMIT1, COMMIT4.
 */

import { id, number, text, type VariantOf, variant } from '../../../../../lib/wire/codec.ts'
import type { AuctionId } from '../../../../../protocol/ids.ts'
import { requested, resent } from '../../../core/requested.ts'
import { seen } from '../commands.ts'

export const commitBid = variant('commit_bid', 128, {
  ...requested,
  auctionId: id<AuctionId>(),
  /** SHA-256 in hexadecimal digits (protocol/commitments.ts). */
  commitment: text(64),
  ...resent,
  seen,
})
export type CommitBid = VariantOf<typeof commitBid>

export const revealBid = variant('reveal_bid', 129, {
  ...requested,
  auctionId: id<AuctionId>(),
  amount: number,
  nonce: text(64),
  ...resent,
})
export type RevealBid = VariantOf<typeof revealBid>

declare module '../../../core/domain.ts' {
  interface CommandTypes {
    readonly commit_bid: CommitBid
    readonly reveal_bid: RevealBid
  }
}
