/**
 * Replays an ended auction with only some of its bidders, to find who would have won and at what price.
 *
 * The format's own rules decide, so increments, the reserve, ties and the pricing rule apply as they did in the auction.
 * Source: docs/internals/spec.md RESALE4.
 */

import { computeLotTotal } from '../../../../../protocol/auctions/multiplier.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { Amount } from '../../../../../protocol/money.ts'
import type { ReadSource } from '../../../core/read.ts'
import type { Auction, Bidder } from '../../../engine/auctions/auction.ts'
import {
  keepBids,
  listStandingBids,
  resolveBids,
  type StandingBid,
} from '../../../engine/auctions/corrections/standing-bids.ts'
import { listMaximumCuts } from '../../../engine/auctions/corrections/strike-bids.ts'
import type { AuctionFacts, BidderFacts, Hammer } from '../../../engine/auctions/formats/format.ts'

/** Events read for one replay. A bidder whose last bid is older than these counts with its maximum alone. */
const replayedEvents = 5_000

/** What one bidder would have bought. `price` is for all the units. */
export interface Win {
  readonly bidderId: SubjectId
  readonly quantity: number
  readonly price: Amount
}

/** The public bids that were not retracted, in order. Sealed formats have none. */
export function readStandingBids(source: Pick<ReadSource, 'events'>, auction: Auction): StandingBid[] {
  if (auction.format.isSealed) return []
  const from = Math.max(auction.terms.revision?.relistedSeq ?? 1, auction.seq - replayedEvents + 1)
  const earlier = auction.bidders
    .filter(({ maxSeq }) => maxSeq > 0 && maxSeq < from)
    .sort((one, other) => one.maxSeq - other.maxSeq)
    .map(
      ({ hasBidInFull, id, maxBid, maxSeq }): StandingBid => ({
        seq: maxSeq,
        bidderId: id,
        amount: maxBid,
        kind: 'max',
        source: 'online',
        isInFull: hasBidInFull,
      }),
    )
  const bids = listStandingBids(
    auction,
    source.events(auction.id, from, auction.seq + 1),
    listMaximumCuts(auction),
  )
  // The recorded results may depend on bids that were not read, or on a reserve that has been lowered since.
  return [...earlier, ...bids.map((bid) => ({ ...bid, result: undefined }))]
}

/** The result if only `bidders` had taken part, or `undefined` if the auction would have ended unsold. */
export function replayWith(
  auction: Auction,
  bidders: readonly Bidder[],
  bids: readonly StandingBid[],
): Hammer | undefined {
  const { format, terms } = auction
  const start: AuctionFacts = { terms, bidders, clock: undefined, price: undefined, highBidder: undefined }
  if (format.hasUnits === true) {
    // The other units are already sold, so too little demand no longer cancels the auction.
    const { increments, openingBid, reserve, bidsOnLadder } = terms
    const own = { ...terms.own, whenShort: 'sell' }
    return format.hammer({ ...start, terms: { increments, openingBid, reserve, bidsOnLadder, own } })
  }
  if (format.isSealed) return format.hammer(start)
  const ids = new Set(bidders.map(({ id }) => id))
  return format.hammer(
    resolveBids(
      auction,
      keepBids(bids, ({ bidderId }) => ids.has(bidderId)),
    ),
  )
}

/** The best bidder who would have won more units than it holds now, and up to `units` of those. */
export function findNewWin(
  { terms }: Auction,
  { allocations, price, winner }: Hammer,
  held: ReadonlyMap<SubjectId, number>,
  units: number,
): Win | undefined {
  if (allocations === undefined)
    return { bidderId: winner.id, quantity: units, price: computeLotTotal({ multiplier: units }, price) }
  for (const { bidder, quantity: won } of allocations) {
    const before = held.get(bidder.id) ?? 0
    const quantity = Math.min(units, won - before)
    if (quantity <= 0) continue
    const asBid = sumBestOffers(bidder, before + quantity) - sumBestOffers(bidder, before)
    return {
      bidderId: bidder.id,
      quantity,
      price: terms.own?.['pricing'] === 'pay_as_bid' ? asBid : price * quantity,
    }
  }
  return undefined
}

function sumBestOffers({ offers }: BidderFacts, units: number): Amount {
  let sum = 0
  let left = units
  for (const { price, quantity } of offers.toSorted((one, other) => other.price - one.price)) {
    sum += price * Math.min(left, quantity)
    left -= Math.min(left, quantity)
  }
  return sum
}
