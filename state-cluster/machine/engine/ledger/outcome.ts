/**
 * Finds a bidder's last bid in an auction, and the event that decided against it.
 *
 * The rule that it names is derived from public events and the bidder's own bid, so it reveals no other
 * maximum.
 * Source: docs/internals/spec.md LEDGER8.
 */

import { dropRetracted } from '../../../../protocol/auctions/retractions.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { PlacedEvent } from '../../core/events.ts'
import type { ReadSource } from '../../core/read.ts'
import { streamCodes } from '../../core/streams.ts'
import type { Auction } from '../auctions/auction.ts'
import type { BidPlaced } from '../auctions/events.ts'
import { findOwnRow } from '../auctions/sales/party.ts'
import { standingIn } from '../auctions/visibility.ts'

/** How many events are searched for the rival bid. Beyond that, the high bidder's last bid is used. */
const searchedMax = 256

interface Outcome {
  readonly own: PlacedEvent
  readonly rule?: string
  readonly decidedBy?: PlacedEvent
}

/** Reads a public event with its position. `seq` must be between 1 and the auction's `seq`. */
export function placedAt(source: ReadSource, { id }: Auction, seq: number): PlacedEvent {
  const stream = { kind: streamCodes.auction, key: id }
  return source.eventsAfter(stream, source.positionOf(id, seq) - 1, 1)[0] as PlacedEvent
}

/** Returns `undefined` if the journal has no bid of this bidder yet. */
export function outcomeOf(source: ReadSource, auction: Auction, bidderId: SubjectId): Outcome | undefined {
  const { format, highBidder, id, seq, status } = auction
  const bidder = findOwnRow(source.state, auction, bidderId)
  if (bidder === undefined || bidder.maxSeq === 0) return undefined
  const own = format.isSealed
    ? source
        .eventsAfter({ kind: streamCodes.dossier, key: id }, 0, Number.MAX_SAFE_INTEGER)
        .find(({ event }) => event.type === 'bid_unsealed' && event.bidderId === bidder.id)
    : placedAt(source, auction, bidder.maxSeq)
  if (own === undefined) return undefined
  const decided = (rule: string, at: number): Outcome => ({
    own,
    rule,
    decidedBy: placedAt(source, auction, at),
  })
  if (status === 'cancelled') return decided('CLOSE5', seq)
  if (own.event.type === 'bid_placed' && highBidder !== bidder) {
    const { rival = highBidder?.maxSeq ?? seq, rule } = rivalOf(source, auction, own.event)
    return decided(rule, rival)
  }
  if (standingIn(auction, bidder).status !== 'lost') return { own }
  if (status === 'passed') return decided(format.hasUnits ? 'UNITS3' : 'RESERVE2', seq)
  return decided(format.hasUnits ? 'UNITS1' : 'SEALED1', seq)
}

function rivalOf(
  source: ReadSource,
  auction: Auction,
  own: BidPlaced,
): { rule: string; rival: number | undefined } {
  const bidsIn = (from: number, to: number): readonly BidPlaced[] => {
    const bids: BidPlaced[] = []
    for (const event of source.events(auction.id, Math.max(1, from), Math.min(to, auction.seq + 1)))
      if (event.type === 'bid_placed') bids.push(event)
      else if (event.type === 'bid_retracted') dropRetracted(bids, event)
    return bids
  }
  if (own.highBidder !== own.bidder) {
    const rival = bidsIn(own.seq - searchedMax, own.seq).findLast(({ bidder }) => bidder === own.highBidder)
    return { rule: own.price === own.secret.amount ? 'BID7' : 'BID6', rival: rival?.seq }
  }
  const rival = bidsIn(own.seq + 1, own.seq + searchedMax).find(({ highBidder }) => highBidder !== own.bidder)
  const isBought =
    rival !== undefined && rival.price === auction.terms.buyNow && rival.atMs === auction.endedAtMs
  return { rule: isBought ? 'BUYNOW1' : 'BID5', rival: rival?.seq }
}
