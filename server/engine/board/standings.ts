/** Reads a bidder's standings for a board. One read of their running bids settles most cards. */
import type { BoardStanding } from '../../../protocol/auctions/board.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { boardLotsMax } from '../../../protocol/limits.ts'
import { writeJson } from '../../../protocol/socket/json.ts'
import { type AuctionView, reads } from '../../../state-cluster/engine.ts'
import type { Identity } from '../auth/auth.ts'
import { subjectOf } from '../auth/caller.ts'
import { reaches } from '../auth/link-scope.ts'
import { type OwnStanding, wireOwnPart } from '../frames/frames.ts'
import type { Reader } from './lot-cache.ts'

/** Null if the bidder has more running bids than a board holds. */
export type OwnLots = ReadonlyMap<AuctionId, BoardStanding> | null

const buildStanding = (view: AuctionView, you: OwnStanding): BoardStanding => ({
  id: view.id,
  seq: view.seq,
  ...wireOwnPart(view, you),
})

export async function readOwnLots(reader: Reader, bidder: Identity): Promise<OwnLots> {
  const { auctions, next } = await reader.read(reads.ownBids, {
    bidderId: subjectOf(bidder),
    limit: boardLotsMax,
  })
  if (next !== undefined) return null

  const reached = auctions.filter(({ auction }) => reaches(bidder, auction.id))
  return new Map(
    reached.map(({ auction, writtenBid, you }) => [
      auction.id,
      buildStanding(auction, { writtenBid, ...you }),
    ]),
  )
}

/** Whether the list of running bids shows that the bidder has no bid on a lot. It leaves out results and bids that wait. */
export const hasNoBid = (own: OwnLots, view: AuctionView): boolean =>
  own !== null && !own.has(view.id) && view.status === 'open' && view.format === 'english' && !view.live

const noBidTexts = new WeakMap<AuctionView, string>()

/** The standing of a reader without a bid, as JSON. Most readers share it. */
export function encodeNoBid(view: AuctionView): string {
  let text = noBidTexts.get(view)
  if (text === undefined) {
    text = writeJson(buildStanding(view, { status: 'none' }))
    noBidTexts.set(view, text)
  }
  return text
}

/** Returns undefined where the list of running bids cannot tell. */
export function inferStanding(own: OwnLots, view: AuctionView): BoardStanding | undefined {
  return hasNoBid(own, view) ? buildStanding(view, { status: 'none' }) : own?.get(view.id)
}

export async function readBidderStanding(
  reader: Reader,
  bidder: Identity,
  view: AuctionView,
): Promise<BoardStanding> {
  return buildStanding(
    view,
    await reader.read(reads.standing, { auctionId: view.id, bidderId: subjectOf(bidder) }),
  )
}
