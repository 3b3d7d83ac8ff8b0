/**
 * Reads the full terms of an auction, which only its staff may see.
 *
 * Source: docs/reference/spec.md EDIT1.
 */
import { id, optional, record } from '../../../../../lib/wire/codec.ts'
import type { AuctionId } from '../../../../../protocol/ids.ts'
import { readOfGroup } from '../../../read.ts'
import { auctionTerms } from '../commands.ts'
import { currentTerms } from './plan-edit.ts'

/** The terms as they are now, with the reserve. The caller must check that its client may manage the auction. */
const termsOfAuction = readOfGroup({
  code: 224,
  args: record('terms of an auction', { auctionId: id<AuctionId>() }),
  answer: optional(auctionTerms),
  scope: ({ auctionId }) => ({ auctionId }),
  run({ state }, { auctionId }) {
    const auction = state.auctions.get(auctionId)
    return auction && currentTerms(auction)
  },
})

export const editReads = { auctionTerms: termsOfAuction }
