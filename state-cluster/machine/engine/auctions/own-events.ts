/**
 * Catches up a reconnecting bidder on one auction: its current standing and the private events it missed.
 *
 * The events come from the bidder's account stream. The list is either complete or empty, except that rank
 * events and events removed by retention are omitted.
 *
 * Source: docs/internals/spec.md AUCTION7.
 */
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import type { PrivateEvent, StreamEvent } from '../../core/domain.ts'
import type { ReadSource } from '../../core/read.ts'
import { isPrivate, streamCodes } from '../../core/streams.ts'
import { keptAfter } from './retention/reads.ts'
import { findOwnRow } from './sales/party.ts'
import type { OwnSince } from './view.ts'
import { standingOf } from './views.ts'
import { standingAt } from './visibility.ts'

interface OwnQuery {
  readonly auctionId: AuctionId
  readonly bidderId: SubjectId
  readonly fromSeq: number
  readonly limit: number
}

/** The number of account events read at a time, which is one block of the history. */
const pageEvents = 64
/** The number of account events that one read for several auctions looks at. */
const sharedPageEvents = 2 * pageEvents

/**
 * The standing of a bidder, and its private events whose `seq` is not below `fromSeq`; none of them where more than `limit`
 * events of its account would have to be read. `undefined`: this state has no event `fromSeq` yet.
 */
export function ownSince(
  source: ReadSource,
  { auctionId, bidderId, fromSeq, limit }: OwnQuery,
): OwnSince | undefined {
  const auction = source.state.auctions.get(auctionId)
  if (auction === undefined || auction.seq < fromSeq) return undefined
  const { seq } = auction
  const bidder = findOwnRow(source.state, auction, bidderId)
  if (bidder === undefined) return { seq, you: standingOf(source.state, auctionId, bidderId), events: [] }
  const events = pickReplayed(accountBeside(source, { auctionId, bidderId, fromSeq, limit }), auctionId)
  return { seq, you: standingAt(source.state, bidder), events }
}

/**
 * `ownSince` for several auctions, with one short read of the account. A result is `undefined` if that is not enough:
 * the auction is not in memory, it has no event `fromSeq` yet, or the account has had too many events since.
 */
export function ownSinceEach(
  source: ReadSource,
  bidderId: SubjectId,
  lots: readonly Pick<OwnQuery, 'auctionId' | 'fromSeq'>[],
): (OwnSince | undefined)[] {
  const { state } = source
  const never = Number.POSITIVE_INFINITY
  const starts = lots.map(({ auctionId, fromSeq }) => {
    const auction = state.auctions.inMemory(auctionId)
    if (auction === undefined || auction.seq < fromSeq) return undefined
    const mayHaveEvents = auction.seq > 0 && findOwnRow(state, auction, bidderId) !== undefined
    return { auction, after: mayHaveEvents ? source.positionOf(auctionId, Math.max(1, fromSeq)) : never }
  })
  const earliest = Math.min(...starts.map((start) => start?.after ?? never))
  const account = { kind: streamCodes.account, key: bidderId }
  const page = earliest === never ? [] : keptAfter(source, account, earliest, sharedPageEvents).events
  return starts.map((start) => {
    if (start === undefined || (start.after !== never && page.length === sharedPageEvents)) return undefined
    const { id, seq } = start.auction
    const since = page.filter(({ position }) => position > start.after).map(({ event }) => event)
    return { seq, you: standingOf(state, id, bidderId), events: pickReplayed(since, id) }
  })
}

/** Ranks and offers are left out, because the standing has the current rank and the ranking has the offers. */
function pickReplayed(events: readonly StreamEvent[], auctionId: AuctionId): PrivateEvent[] {
  return events
    .filter((event): event is PrivateEvent => isPrivate(event) && event.auctionId === auctionId)
    .filter(({ type }) => type !== 'ranked' && type !== 'offer_made')
}

/**
 * Reads the account events that were published in the same log entries as the auction's public events, plus
 * some neighbours. The private events are among them, so the rest of the account is skipped: a dealer can
 * have thousands of events between two bids on a quiet lot.
 */
function accountBeside(source: ReadSource, { auctionId, bidderId, fromSeq, limit }: OwnQuery): StreamEvent[] {
  const account = { kind: streamCodes.account, key: bidderId }
  const lastSeq = source.state.auctions.get(auctionId)?.seq ?? 0
  const found: StreamEvent[] = []
  // A lot that has not opened has bidders (absentee bids) but no events yet.
  if (lastSeq === 0) return found
  let seq = Math.max(1, fromSeq)
  let after = source.positionOf(auctionId, seq)
  for (;;) {
    const { events: page } = keptAfter(source, account, after, pageEvents)
    if (found.push(...page.map(({ event }) => event)) > limit) return []
    const last = page[pageEvents - 1]
    if (last === undefined) return found
    after = last.position
    // All events of a log entry share a timestamp, so the same entry may continue on the next page.
    if (last.event.atMs === source.events(auctionId, seq, seq + 1)[0]?.atMs) continue
    if (seq === lastSeq) return found
    seq += 1
    after = Math.max(after, source.positionOf(auctionId, seq))
  }
}
