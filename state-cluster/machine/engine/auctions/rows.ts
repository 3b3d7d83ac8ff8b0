/**
 * Decodes the saved rows of auctions, one at a time. A malformed row throws `CodecError`.
 *
 * These codecs must match the classes in auction.ts, which encode the rows by hand for speed. loader.ts and
 * archive.ts assemble the rows into auctions.
 *
 * Source: docs/internals/spec.md HASH1, HASH4.
 */

import {
  added,
  corrupt,
  count,
  id,
  list,
  mark,
  optional,
  record,
  text,
  type ValueOf,
} from '../../../../lib/wire/codec.ts'
import type { AuctionId, ServerId, SubjectId } from '../../../../protocol/ids.ts'
import { lane } from '../../core/plain.ts'
import { Auction, Bidder, type Owner } from './auction.ts'
import { binding } from './bid-versions.ts'
import { allocation, auctionStatus, bidderStatus, offer, schedule } from './events.ts'
import type { Interned } from './interned.ts'
import { lotBidder, lotState, lowering } from './lot-state.ts'
import { Terms, termsRow } from './stored-terms.ts'

/** key: auction id */
export const auctionRow = record('auction', {
  ownerId: id<ServerId>(),
  epoch: count,
  status: auctionStatus,
  seq: count,
  opensAtMs: count,
  closesAtMs: count,
  pausedAtMs: optional(count),
  extensions: count,
  softExtensions: count,
  bidCount: count,
  price: optional(count),
  /** The high bidder's alias number. */
  highBidder: optional(count),
  hammerPrice: optional(count),
  /** The winner's alias number. */
  winner: optional(count),
  managedA: lane,
  managedB: lane,
  managedSeq: count,
  endedAtMs: count,
  endedPosition: count,
  schedule: added(schedule),
  nextMs: added(count),
  allocations: added(list(allocation)),
  lot: added(lotState),
  isRevealing: added(mark),
  recoveredMs: added(count),
  waitedMs: added(count),
  overtimeMs: added(count),
  postponedAtMs: added(count),
})

/** key: auction id/alias */
const bidderRow = record('bidder', {
  id: id<SubjectId>(),
  maxBid: count,
  maxSeq: count,
  requestA: lane,
  requestB: lane,
  repliedPrice: count,
  repliedAskingBid: count,
  repliedStatus: bidderStatus,
  order: added(count),
  offers: added(list(offer)),
  commitment: added(text(64)),
  binding: added(binding),
  withdrawals: added(list(count)),
  onLot: added(lotBidder),
  lowered: added(lowering),
})

/** These four functions each read a single field of an encoded row. */
export const ordinalOf = (terms: readonly unknown[]): number => termsRow.decode(terms).ordinal
export const endOf = (auction: readonly unknown[]): number => auctionRow.decode(auction).endedAtMs
export const endPositionOf = (auction: readonly unknown[]): number => auctionRow.decode(auction).endedPosition
export const bidderIdOf = (bidder: readonly unknown[]): SubjectId => bidderRow.decode(bidder).id

export function termsOf(interned: Interned, id: AuctionId, value: readonly unknown[]): Terms {
  return new Terms(interned, id, termsRow.decode(value))
}

/** An auction without its bidders. */
export function auctionOf(terms: Terms, owner: Owner, row: ValueOf<typeof auctionRow>): Auction {
  // Startup runs this a million times, and `Object.assign` took a tenth of the time.
  const auction = new Auction(terms, owner, row)
  auction.epoch = row.epoch
  auction.seq = row.seq
  auction.pausedAtMs = row.pausedAtMs
  auction.extensions = row.extensions
  auction.softExtensions = row.softExtensions
  auction.recoveredMs = row.recoveredMs
  auction.waitedMs = row.waitedMs
  auction.postponedAtMs = row.postponedAtMs
  auction.overtimeMs = row.overtimeMs
  auction.bidCount = row.bidCount
  auction.price = row.price
  auction.hammerPrice = row.hammerPrice
  auction.managedA = row.managedA
  auction.managedB = row.managedB
  auction.managedSeq = row.managedSeq
  auction.endedAtMs = row.endedAtMs
  auction.endedPosition = row.endedPosition
  auction.allocations = row.allocations
  auction.lot = row.lot
  auction.isRevealing = row.isRevealing === true
  if (row.schedule !== undefined) auction.clock = { schedule: row.schedule, nextMs: row.nextMs ?? 0 }
  return auction
}

export function bidderOf(
  interned: Interned,
  auction: Auction,
  alias: number,
  value: readonly unknown[],
): Bidder {
  const read = bidderRow.decode(value)
  const id = interned.text(read.id)
  const bidder = new Bidder(auction, { id, alias, maxBid: read.maxBid, maxSeq: read.maxSeq })
  bidder.requestA = read.requestA
  bidder.requestB = read.requestB
  bidder.repliedPrice = read.repliedPrice
  bidder.repliedAskingBid = read.repliedAskingBid
  bidder.repliedStatus = read.repliedStatus
  bidder.order = read.order ?? 0
  if (read.offers !== undefined) bidder.offers = read.offers
  bidder.commitment = read.commitment
  bidder.binding = read.binding
  bidder.withdrawals = read.withdrawals
  bidder.onLot = read.onLot
  bidder.lowered = read.lowered
  return bidder
}

export function bidderAt(auction: Auction, alias: number | undefined): Bidder | undefined {
  if (alias === undefined) return undefined
  return auction.bidders[alias - 1] ?? corrupt('auction: an alias without a bidder')
}
