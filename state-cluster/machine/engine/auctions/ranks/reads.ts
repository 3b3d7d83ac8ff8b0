/**
 * Reads the full ranking of a rank-only auction.
 *
 * Only the seller and operators can read it, unless the terms make it public after the close.
 *
 * Source: docs/internals/spec.md RANK4, RANK6.
 */

import {
  count,
  flag,
  id,
  list,
  message,
  optional,
  record,
  type ValueOf,
} from '../../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import type { DomainState } from '../../../core/domain.ts'
import { keys } from '../../../core/keys.ts'
import { readOfGroup } from '../../../core/read.ts'
import { type Auction, aliasOf } from '../auction.ts'
import { alias } from '../events.ts'

const rankedBid = message('ranked bid', { bidder: alias, amount: count })
type RankedBid = ValueOf<typeof rankedBid>

interface Reader {
  readonly subject?: SubjectId
  readonly operator: boolean
}

const isForAll = ({ status, terms }: Auction): boolean =>
  (status === 'sold' || status === 'passed') && terms.own?.['afterClose'] === 'ranking'

/** All bids, the best first; `undefined` where there are no ranks, or this reader may not see them. */
export function rankingFor(
  { auctions }: DomainState,
  auctionId: AuctionId,
  { operator, subject }: Reader,
): readonly RankedBid[] | undefined {
  const auction = auctions.get(auctionId)
  if (auction?.format.ranking === undefined) return undefined
  if (!operator && auction.terms.sellerId !== subject && !isForAll(auction)) return undefined
  return auction.format
    .ranking(auction.bidders)
    .map((bidder) => ({ bidder: aliasOf(bidder), amount: bidder.maxBid }))
}

const ranking = readOfGroup({
  code: 144,
  args: record('ranking', {
    auctionId: id<AuctionId>(),
    subject: optional(id<SubjectId>()),
    operator: flag,
  }),
  answer: optional(list(rankedBid)),
  scope: ({ auctionId }) => ({ auctionId }),
  dependsOn: ({ auctionId }, found) => [keys.lot(auctionId), ...(found ? [keys.allBids] : [])],
  run: ({ state }, { auctionId, ...reader }) => rankingFor(state, auctionId, reader),
})

export const rankReads = { ranking }
