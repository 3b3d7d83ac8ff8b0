/**
 * Lists the bidders who still have to reveal a bid. Only servers use this read, and it returns no amounts.
 *
 * Source: docs/internals/spec.md COMMIT10.
 */

import { count, id, list, message, record } from '../../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import { keys } from '../../../core/keys.ts'
import { readLimit, readOfGroup } from '../../../core/read.ts'

/** Lists the bidders with an unrevealed commitment, in order of first bid. `after` is the last `number` of the previous page. */
const hiddenBidders = readOfGroup({
  code: 128,
  args: record('hidden bidders', { auctionId: id<AuctionId>(), after: count, limit: readLimit }),
  answer: list(message('hidden bidder', { number: count, id: id<SubjectId>() })),
  scope: ({ auctionId }) => ({ auctionId }),
  dependsOn: ({ auctionId }) => [keys.lot(auctionId), keys.allBids],
  run({ state }, { after, auctionId, limit }) {
    const bidders = state.auctions.get(auctionId)?.bidders.slice(after) ?? []
    const hidden = bidders.filter(({ commitment }) => commitment !== undefined).slice(0, limit)
    return hidden.map(({ alias: number, id }) => ({ number, id }))
  },
})

export const commitmentReads = { hiddenBidders }
