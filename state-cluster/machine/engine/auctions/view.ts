/**
 * The types and codecs of auction views and list queries. views.ts builds the views.
 *
 * A public view contains no reserve amount, maximum bid or bidder id: bidders appear as aliases, and the
 * reserve as a status. `OwnSince` and `OwnPage` are private to one bidder.
 *
 * Source: docs/reference/protocol.md "Auction view"; docs/internals/spec.md AUCTION4, RESERVE3.
 */

import {
  added,
  type Codec,
  count,
  id,
  integer,
  list,
  mark,
  message,
  optional,
  record,
  text,
  type ValueOf,
} from '../../../../lib/wire/codec.ts'
import type { AuctionId, ServerId, SubjectId } from '../../../../protocol/ids.ts'
import type { UnitPrice } from '../../../../protocol/money.ts'
import type { PrivateEvent } from '../../core/domain.ts'
import { increments } from '../house/increments.ts'
import { listedAs, ownTerms, softClose } from './commands.ts'
import { correction } from './edits/revision.ts'
import { allocation, auctionStatus, reserveStatus, type Standing, schedule, standing } from './events.ts'

const unitPrice: Codec<UnitPrice> = count

/** `auction_edited` stores these fields in the history, so a new one must be `added` at the end. */
export const viewShape = {
  id: id<AuctionId>(),
  title: text(),
  tags: list(text()),
  /** JSON text as the seller gave it. */
  item: optional(text()),
  format: text(),
  currency: text(),
  status: auctionStatus,
  openingBid: unitPrice,
  /** Absent before the first bid. */
  price: optional(unitPrice),
  askingBid: unitPrice,
  bidCount: count,
  /** Alias; absent before the first bid. */
  highBidder: optional(text()),
  reserve: reserveStatus,
  /** Present while it is offered. */
  buyNow: optional(unitPrice),
  increments,
  bidsOnLadder: optional(mark),
  softClose: optional(softClose),
  opensAt: count,
  closesAt: count,
  extensions: count,
  seq: count,
  epoch: count,
  owner: id<ServerId>(),
  sellerId: id<SubjectId>(),
  hammerPrice: optional(unitPrice),
  winner: optional(text()),
  formatTerms: added(ownTerms),
  /** The price schedule of a Dutch auction. It stays after the auction ends. */
  schedule: added(schedule),
  /** Set once a multi-unit auction is sold. */
  allocations: added(list(allocation)),
  /** Bids are closed, and bidders reveal theirs until `closesAt`. */
  revealing: added(mark),
  /** Set if the auction is a lot with its own fee. */
  lotFee: added(count),
  /** Absent until the first edit, when it becomes 2. */
  version: added(count),
  corrections: added(list(correction)),
  /** Events before this `seq` belong to a withdrawn lot that had the same number. */
  relistedSeq: added(count),
  /** The result of the bidding, if the buyer or the price has changed since. It is empty if the auction had passed. */
  atClose: added(
    record('result at the close', {
      winner: optional(text()),
      hammerPrice: optional(unitPrice),
      multiplier: added(count),
    }),
  ),
  relistedAs: added(id<AuctionId>()),
  live: added(mark),
  onPaper: added(mark),
  section: added(text()),
  chargeClass: added(text()),
  /** The prices of all its purchases, if it has several or sold several units. Only for the sale's total. */
  hammerTotal: added(count),
  extendedByOutage: added(mark),
  closingGroup: added(text()),
  multiplier: added(count),
  showsAdvanceBids: added(mark),
  listedAs,
}
export const auctionViewCodec = message('auction', viewShape)
export type AuctionView = ValueOf<typeof auctionViewCodec>

/** A page of auctions in order of creation. */
export const auctionQueryCodec = record('query', {
  status: optional(auctionStatus),
  tag: optional(text()),
  /** Cursor from the page before. */
  after: optional(text()),
  limit: integer(1, 100_000),
})
export type AuctionQuery = ValueOf<typeof auctionQueryCodec>

export const auctionPageCodec = message('page of auctions', {
  auctions: list(auctionViewCodec),
  /** Cursor of the next page; absent at the end. */
  next: optional(text()),
})
export type AuctionPage = ValueOf<typeof auctionPageCodec>

/** A page of open auctions by deadline. */
export const closingQueryCodec = record('query of what closes', {
  tag: optional(text()),
  after: optional(text()),
  limit: integer(1, 1_000),
})
export type ClosingQuery = ValueOf<typeof closingQueryCodec>

/** A page of auctions that are not over and in which a bidder has a bid, in order of creation. */
export const ownQueryCodec = record('query of own bids', {
  bidderId: id<SubjectId>(),
  after: optional(text()),
  limit: integer(1, 1_000),
})
export type OwnQuery = ValueOf<typeof ownQueryCodec>

export const ownPageCodec = message('page of own bids', {
  /** Each auction comes with the bidder's standing and waiting written bid, which no other bidder may see. */
  auctions: list(message('own bid', { auction: auctionViewCodec, you: standing, writtenBid: added(count) })),
  next: optional(text()),
})
export type OwnPage = ValueOf<typeof ownPageCodec>

/** One bidder's private standing and events in an auction. */
export interface OwnSince {
  /** The last public event that `you` reflects. */
  readonly seq: number
  readonly you: Standing
  /** Its private events, in order. */
  readonly events: readonly PrivateEvent[]
}
