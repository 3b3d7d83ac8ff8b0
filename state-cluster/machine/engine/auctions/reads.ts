/**
 * The auction reads: views, standings and histories.
 *
 * A response contains no secrets except the requesting bidder's own standing and events.
 *
 * Source: docs/internals/spec.md AUCTION5, AUCTION7, LIST1, LIST2, LINK1.
 */

import {
  added,
  type Codec,
  corrupt,
  count,
  id,
  list,
  message,
  optional,
  record,
  text,
} from '../../../../lib/wire/codec.ts'
import { type AuctionId, type GroupId, type SubjectId, timelineOf } from '../../../../protocol/ids.ts'
import type { PrivateEvent, PublicEvent } from '../../core/domain.ts'
import { decodeEvent, decodeHistory, encodeEvent, encodeHistory } from '../../core/events.ts'
import { keys, listStandingKeys } from '../../core/keys.ts'
import { type Read, type ReadSource, readLimit, readOfGroup } from '../../core/read.ts'
import { isPrivate, streamCodes } from '../../core/streams.ts'
import { closingPage } from './closing-page.ts'
import { standing as standingCodec } from './events.ts'
import { ownSinceEach as ownSinceEachOf, ownSince as ownSinceOf } from './own-events.ts'
import { ownResults } from './own-results.ts'
import { auctionPage, newestPage, ownPage } from './page.ts'
import { archivedTexts, isSaleArchived } from './sales/archived-texts.ts'
import { singleItems } from './single-items.ts'
import {
  type AuctionPage,
  type AuctionQuery,
  auctionPageCodec,
  auctionQueryCodec,
  auctionViewCodec,
  type ClosingQuery,
  closingQueryCodec,
  type OwnPage,
  type OwnQuery,
  ownPageCodec,
  ownQueryCodec,
} from './view.ts'
import { auctionView, biddersPage, epochOf, standingOf } from './views.ts'
import { wordReads } from './word-reads.ts'

/** The most events in one response. */
const eventsMax = 10_000
/** A group index past the last group, so that an invalid cursor gives an empty page. */
const afterAllGroups = Number.MAX_SAFE_INTEGER

const ofAuction = ({ auctionId }: { readonly auctionId: AuctionId }) => ({ auctionId })

/** Public events of one auction: its id, then the events without it. */
const history: Codec<readonly PublicEvent[]> = {
  encode(events) {
    const [first] = events
    return first === undefined ? [] : [first.auctionId, ...events.map(encodeHistory)]
  },
  decode(value) {
    if (!Array.isArray(value)) return corrupt('history: not a tuple')
    if (value.length === 0) return []
    const auctionId = id<AuctionId>().decode(value[0])
    const stream = { kind: streamCodes.auction, key: auctionId }
    return value.slice(1).map((event) => decodeHistory(stream, event) as PublicEvent)
  },
}

const privateEvent: Codec<PrivateEvent> = {
  encode: encodeEvent,
  decode(value) {
    const event = decodeEvent(value)
    return isPrivate(event) ? event : corrupt('another event among private ones')
  },
}

/** The public view of an auction. */
const auction = readOfGroup({
  code: 64,
  args: record('auction', { auctionId: id<AuctionId>() }),
  answer: optional(auctionViewCodec),
  scope: ofAuction,
  dependsOn: ({ auctionId }) => [keys.lot(auctionId)],
  run: ({ state }, { auctionId }) => auctionView(state, auctionId),
})

interface PageQuery {
  readonly after?: string
  readonly limit: number
}
interface Page<Entry> {
  readonly auctions: readonly Entry[]
  readonly next?: string
}

/** In order of creation within each group, one group after the other. */
function pageOfGroups<Query extends PageQuery, Entry>(
  sources: readonly ReadSource[],
  query: Query,
  pageOf: (state: ReadSource['state'], query: Query) => Page<Entry>,
): Page<Entry> {
  const isSingle = sources.length === 1
  const [group, after] = isSingle ? [0, query.after] : splitCursor(query.after)
  const { after: _, ...rest } = query
  const found: Entry[] = []
  for (let at = group; at < sources.length; at++) {
    const { state } = sources[at] as ReadSource
    const begun = at === group && after !== undefined ? { after } : {}
    const page = pageOf(state, { ...rest, ...begun, limit: query.limit - found.length } as Query)
    found.push(...page.auctions)
    if (page.next !== undefined) return { auctions: found, next: isSingle ? page.next : `${at}.${page.next}` }
    if (found.length === query.limit && at + 1 < sources.length)
      return { auctions: found, next: `${at + 1}.0` }
  }
  return { auctions: found }
}

/** Reduces the page size, for a retry after a response was too large. */
const shrink = <Query extends PageQuery>(query: Query): Query => ({
  ...query,
  limit: Math.max(1, query.limit >> 2),
})

/** A page of auctions. */
const auctions: Read<AuctionQuery, AuctionPage> = {
  code: 65,
  args: auctionQueryCodec,
  answer: auctionPageCodec,
  scope: () => 'all',
  dependsOn: (_, page) => [keys.listings, ...page.auctions.map(({ id }) => keys.lot(id))],
  run: (sources, query) => pageOfGroups(sources, query, auctionPage),
  shrink,
}

/** The same, newest first within each group. */
const newestAuctions: Read<AuctionQuery, AuctionPage> = {
  ...auctions,
  code: 85,
  run: (sources, query) => pageOfGroups(sources, query, newestPage),
}

/** Open auctions by deadline. */
const closing: Read<ClosingQuery, AuctionPage> = {
  code: 71,
  args: closingQueryCodec,
  answer: auctionPageCodec,
  scope: () => 'all',
  dependsOn: () => [keys.auctions],
  run: (sources, query) =>
    closingPage(
      sources.map(({ state }) => state),
      query,
    ),
  shrink,
}

/** Auctions that are not over and in which a bidder has a bid, for this bidder alone. */
const ownBids: Read<OwnQuery, OwnPage> = {
  code: 72,
  args: ownQueryCodec,
  answer: ownPageCodec,
  scope: () => 'all',
  dependsOn: ({ bidderId }, page) => [
    keys.bidsOf(bidderId),
    keys.paddlesOf(bidderId),
    keys.corrections,
    ...page.auctions.map(({ auction }) => keys.lot(auction.id)),
  ],
  run: (sources, query) => pageOfGroups(sources, query, ownPage),
  shrink,
}

/** Parses a cursor of the form `group.after`. */
function splitCursor(cursor: string | undefined): [number, string | undefined] {
  if (cursor === undefined) return [0, undefined]
  const [, group, after] = /^(\d{1,5})\.(\d{1,16})$/.exec(cursor) ?? []
  return group === undefined ? [afterAllGroups, undefined] : [Number(group), after]
}

/** A bidder's standing, for this bidder alone. */
const standing = readOfGroup({
  code: 66,
  args: record('standing', { auctionId: id<AuctionId>(), bidderId: id<SubjectId>() }),
  answer: standingCodec,
  scope: ofAuction,
  dependsOn: ({ auctionId, bidderId }) => listStandingKeys(auctionId, bidderId),
  run: ({ state }, { auctionId, bidderId }) => standingOf(state, auctionId, bidderId),
})

const seqOf = ({ state }: ReadSource, auctionId: AuctionId): number | undefined =>
  state.auctions.get(auctionId)?.seq

/** Public events after `afterSeq`, in order, at most `limit`. Never beyond what the feed delivered. */
const events = readOfGroup({
  code: 67,
  args: record('events', { auctionId: id<AuctionId>(), afterSeq: count, limit: readLimit }),
  answer: history,
  scope: ofAuction,
  dependsOn: ({ auctionId }) => [keys.lot(auctionId)],
  run(source, { afterSeq, auctionId, limit }) {
    const seq = seqOf(source, auctionId) ?? 0
    const found = Math.min(limit, eventsMax, Math.max(0, seq - afterSeq))
    return source.events(auctionId, afterSeq + 1, afterSeq + 1 + found)
  },
})

/** A reader's position in one auction's history. */
const position = record('position', { epoch: count, seq: count })

/**
 * Returns the events after `since`. Returns `undefined` if the reader must take a snapshot instead: the
 * auction is unknown, the position is from another epoch's history or beyond the end, or more than `limit`
 * events were missed. With `first` and `last`, only that many events from each end are returned.
 */
const eventsSince = readOfGroup({
  code: 68,
  args: record('events since', {
    auctionId: id<AuctionId>(),
    since: position,
    limit: readLimit,
    first: added(readLimit),
    last: added(readLimit),
  }),
  answer: optional(history),
  scope: ofAuction,
  dependsOn: ({ auctionId }) => [keys.lot(auctionId)],
  run(source, { auctionId, first = eventsMax, last: atEnd = 0, limit, since }) {
    const seq = seqOf(source, auctionId)
    if (seq === undefined || since.seq > seq || seq - since.seq > Math.min(limit, eventsMax)) return undefined
    if (since.seq > 0) {
      // A new owner's epoch has no event of its own: a reader may know it before the next event carries it.
      const { state } = source
      // After a restore or recovery, the reader may have seen different events under the same numbers.
      if (timelineOf(since.epoch) !== timelineOf(state.house.timelineEpoch)) return undefined
      const [last, next] = source.events(auctionId, since.seq, Math.min(seq, since.seq + 1) + 1)
      const auction = state.auctions.get(auctionId)
      const epochMax = next?.epoch ?? (auction === undefined ? 0 : epochOf(state, auction))
      if (last === undefined || since.epoch < last.epoch || since.epoch > epochMax) return undefined
    }
    const firstTo = Math.min(seq, since.seq + first) + 1
    const lastFrom = Math.max(firstTo, seq + 1 - atEnd)
    return [
      ...source.events(auctionId, since.seq + 1, firstTo),
      ...source.events(auctionId, lastFrom, seq + 1),
    ]
  },
})

const own = message('own events', { seq: count, you: standingCodec, events: list(privateEvent) })

/**
 * The standing of a bidder, and its private events with seq ≥ `fromSeq`: none of them where its account has more than
 * `limit` events since. `undefined` where the auction has no event `fromSeq`.
 */
const ownSince = readOfGroup({
  code: 69,
  args: record('own since', {
    auctionId: id<AuctionId>(),
    bidderId: id<SubjectId>(),
    fromSeq: count,
    limit: readLimit,
  }),
  answer: optional(own),
  scope: ofAuction,
  dependsOn: ({ auctionId, bidderId }) => listStandingKeys(auctionId, bidderId),
  run: (source, { limit, ...query }) => ownSinceOf(source, { ...query, limit: Math.min(limit, eventsMax) }),
})

/** `ownSince` for several auctions of one group. Where a result is `undefined`, use `ownSince`. */
const ownSinceEach = readOfGroup({
  code: 73,
  args: record('own since each', {
    groupId: count,
    bidderId: id<SubjectId>(),
    lots: list(record('lot', { auctionId: id<AuctionId>(), fromSeq: count }), 64),
  }),
  answer: list(optional(own)),
  scope: ({ groupId }) => ({ groupId: groupId as GroupId }),
  dependsOn: ({ bidderId, lots }) => lots.flatMap(({ auctionId }) => listStandingKeys(auctionId, bidderId)),
  run: (source, { bidderId, lots }) => ownSinceEachOf(source, bidderId, lots),
})

/** Bidders of an auction in order of their first bid; pages by alias number. */
const bidders = readOfGroup({
  code: 70,
  args: record('bidders', {
    auctionId: id<AuctionId>(),
    after: count,
    limit: readLimit,
    without: added(list(text())),
  }),
  answer: list(id<SubjectId>()),
  scope: ofAuction,
  dependsOn: ({ auctionId }) => [keys.lot(auctionId), keys.allBids],
  run: ({ state }, { after, auctionId, limit, without }) =>
    biddersPage(state, auctionId, after, limit, without),
})

export const auctionReads = {
  archivedTexts,
  auction,
  auctions,
  bidders,
  closing,
  events,
  eventsSince,
  isSaleArchived,
  newestAuctions,
  ownBids,
  ownResults,
  ownSince,
  ownSinceEach,
  singleItems,
  standing,
  ...wordReads,
}
