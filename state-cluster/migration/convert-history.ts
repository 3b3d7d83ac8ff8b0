/**
 * Turns the per-auction histories of version 0.1.0 into today's single, time-ordered history of a group.
 *
 * Version 0.1.0 stored public events only. The events that today's machine stores beside them (`outbid`, `won`, `lost`
 * and `sale_made`) follow from those, and are added so that accounts and reports include the old auctions.
 */
import type { AuctionId, SubjectId } from '../../protocol/ids.ts'
import type { Amount } from '../../protocol/money.ts'
import type { BidPlaced, PublicEvent, StreamEvent } from '../machine/index.ts'
import type { History } from './build-0.1.0.js'

/** The facts of an auction that its events do not hold. */
export interface OldAuction {
  readonly id: AuctionId
  readonly sellerId: SubjectId
  readonly currency: string
  readonly lastSeq: number
  /** The `seq` of the bid that bought the lot at its buy-now price. Such a bid outbids nobody. */
  readonly buyNowSeq: number | undefined
}

/** The read position in one auction's history, and what the events so far have shown. */
interface Cursor {
  readonly events: Iterator<PublicEvent, void>
  /** By alias, in order of first bid. */
  readonly bidders: Map<string, SubjectId>
  lastBid: BidPlaced | undefined
}

/** One stored block of 0.1.0, so that each block is decoded once per pass. */
const pageEvents = 32

/** All events of the auctions, ordered by time. Ties keep the order of auctions and `seq`, so every node gets the same. */
export function* convertHistory(history: History, auctions: readonly OldAuction[]): Generator<StreamEvent> {
  const cursors = new Map<OldAuction, Cursor>()
  for (const auction of orderByTime(history, auctions)) {
    const cursor = cursors.get(auction) ?? {
      events: readEvents(history, auction),
      bidders: new Map(),
      lastBid: undefined,
    }
    const event = cursor.events.next().value as PublicEvent
    if (event.seq < auction.lastSeq) cursors.set(auction, cursor)
    else cursors.delete(auction)
    yield event
    yield* deriveEvents(auction, cursor, event)
  }
}

/** Yields an auction once for each of its events. Holds only timestamps in memory, not the events. */
function* orderByTime(history: History, auctions: readonly OldAuction[]): Generator<OldAuction> {
  const count = auctions.reduce((sum, { lastSeq }) => sum + lastSeq, 0)
  const times = new Float64Array(count)
  const owners = new Uint32Array(count)
  let at = 0
  for (const [owner, auction] of auctions.entries()) {
    for (const { atMs } of readEvents(history, auction)) {
      times[at] = atMs
      owners[at++] = owner
    }
  }
  const order = new Uint32Array(count).map((_, index) => index)
  order.sort((a, b) => (times[a] as number) - (times[b] as number) || a - b)
  for (const index of order) yield auctions[owners[index] as number] as OldAuction
}

function* readEvents(history: History, { id, lastSeq }: OldAuction): Generator<PublicEvent, void> {
  for (let from = 1; from <= lastSeq; from += pageEvents)
    yield* history.read(id, from, Math.min(from + pageEvents, lastSeq + 1))
}

function* deriveEvents(auction: OldAuction, cursor: Cursor, event: PublicEvent): Generator<StreamEvent> {
  const { bidders, lastBid } = cursor
  const base = { auctionId: auction.id, seq: event.seq, epoch: event.epoch, atMs: event.atMs }
  function* tellLosers(price: Amount, winnerId?: SubjectId): Generator<StreamEvent> {
    for (const bidderId of bidders.values())
      if (bidderId !== winnerId) yield { type: 'lost', ...base, bidderId, price }
  }
  if (event.type === 'bid_placed') {
    const { askingBid, bidder, highBidder, price } = event
    bidders.set(bidder, event.secret.bidderId)
    cursor.lastBid = event
    const outbid = bidder === highBidder ? lastBid?.highBidder : bidder
    if (outbid !== undefined && outbid !== highBidder && event.seq !== auction.buyNowSeq)
      yield { type: 'outbid', ...base, bidderId: bidders.get(outbid) as SubjectId, price, askingBid }
  } else if (event.type === 'auction_sold') {
    const { hammerPrice } = event
    const { currency, sellerId } = auction
    const winnerId = bidders.get(event.winner) as SubjectId
    yield { type: 'won', ...base, bidderId: winnerId, price: hammerPrice }
    yield* tellLosers(hammerPrice, winnerId)
    yield { type: 'sale_made', ...base, sellerId, winnerId, currency, hammerPrice }
  } else if (event.type === 'auction_passed') yield* tellLosers(lastBid?.price ?? 0)
}
