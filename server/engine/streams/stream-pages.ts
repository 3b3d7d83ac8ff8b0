/**
 * Reads event streams page by page, for the HTTP routes and `ws/stream-readers.ts`.
 *
 * A stream may span several Raft groups, so a cursor holds one position (a "place") per group. A reader that
 * continues from each page's cursor gets every event once, in order within each group. A page reports any
 * events that were removed by age. Only operators and auditors can read other subjects' accounts, the `sales`
 * stream and the audit events.
 * Source: docs/reference/protocol.md, "Streams"; docs/internals/spec.md STREAM4, STREAM5.
 */

import { assert } from '../../../lib/runtime/assert.ts'
import type { AuctionId, GroupId, SaleId } from '../../../protocol/ids.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { firstCursor, type Place, readCursor, type StreamName } from '../../../protocol/socket/streams.ts'
import { type Cluster, reads, type StreamEvent } from '../../../state-cluster/engine.ts'
import { type Missing, missingAuction } from '../access/missing-auction.ts'
import { may } from '../access/policy.ts'
import { findSale } from '../access/sale-access.ts'
import type { Identity } from '../auth/auth.ts'
import { owns, subjectOf } from '../auth/caller.ts'
import { type LinkScope, reaches } from '../auth/link-scope.ts'

/** Reading this many events costs less than searching them, and takes one slot of the read queue. */
const shortAccountEvents = 64

/** A stream, and the groups that hold its events. */
export interface Stream {
  readonly kind: StreamName['kind']
  readonly key: string
  readonly groups: readonly GroupId[]
  /** The reader is an auditor reading another subject's account, and has no right to the bids of a ranked auction (RANK4). */
  readonly hidesOffers?: boolean
  /** A socket follows a sale without most of its lot events (ws/brief-stream.ts). */
  readonly isBrief?: boolean
  /** The last page's cursor stays at the stream's own last event, so that a live read does not change with other streams. */
  readonly hasSteadyCursor?: boolean
  /** The reader's token came from a clerk's link, and shows only the events of that sale. */
  readonly link?: LinkScope
}

export function isWithheld(stream: Stream, event: StreamEvent): boolean {
  if (stream.hidesOffers === true && event.type === 'offer_made') return true
  return !reaches(stream, 'auctionId' in event ? event.auctionId : 'saleId' in event ? event.saleId : '')
}

/** Resolves a stream name for a reader who may read the stream (`mayReadStream`). */
export function streamOf(
  cluster: Pick<Cluster, 'groupOf' | 'groups'>,
  name: StreamName,
  reader: Identity | undefined,
): Stream {
  const { id, kind } = name
  // A sale's stream is in the same group as its lots.
  if (kind === 'auction' || kind === 'sale' || kind === 'book')
    return { kind, key: id ?? '', groups: [cluster.groupOf(id as AuctionId)] }
  assert(reader !== undefined, 'a private stream is read with a token')
  const isOwn = kind === 'account' && (id === undefined || owns(reader, id))
  const hidesOffers = !isOwn && !may(reader, 'people.manage')
  return {
    kind,
    key: kind === 'account' ? (id ?? subjectOf(reader)) : '',
    groups: cluster.groups,
    hidesOffers,
    ...(reader.link && { link: reader.link }),
  }
}

/**
 * Returns the reason if a stream does not exist. The stream of an auction, sale or book exists as soon as the
 * object does, even without events. Every subject has an account stream, whether registered or not. Rejects
 * with `ClusterError`.
 */
export async function missingStream(
  cluster: Pick<Cluster, 'read'>,
  { key, kind }: Stream,
): Promise<Missing | undefined> {
  if (kind === 'sale' && (await findSale({ cluster, identity: undefined }, key as SaleId)) === undefined)
    return { code: 'sale_not_found', message: 'there is no such sale' }
  if (kind === 'book') {
    const book = await cluster.read(reads.book, { bookId: key, depth: 0 })
    return book === undefined ? { code: 'book_not_found', message: 'there is no such book' } : undefined
  }
  if (kind !== 'auction') return undefined
  const auctionId = key as AuctionId
  const view = await cluster.read(reads.auction, { auctionId })
  return view === undefined ? await missingAuction(cluster, auctionId) : undefined
}

export const cursorUnknown =
  'the data was restored from a backup, or this cursor is from another deployment: start at "0", or follow from now on'

export interface StreamPage {
  /** The events, each with the cursor positions that follow it. */
  readonly events: readonly { readonly places: readonly Place[]; readonly event: StreamEvent }[]
  readonly places: readonly Place[]
  /** Whether the page reached the end of the stream. */
  readonly isEnd: boolean
  /**
   * If events after the cursor were removed by age, the time up to which they are missing (epoch ms).
   * Otherwise 0.
   */
  readonly removedUntilMs: number
}

/**
 * Parses a cursor into one position per group. Returns `undefined` if it is malformed or has a different
 * number of groups.
 */
export function placesOf({ groups }: Stream, cursor: string): readonly Place[] | undefined {
  // The first cursor has seen no events, so its timeline does not matter.
  if (cursor === firstCursor) return groups.map(() => ({ timeline: 0, position: 0 }))
  const places = readCursor(cursor)
  return places?.length === groups.length ? places : undefined
}

/** A filter for a page's events. An absent field matches all. */
export interface Wanted {
  /** Only events of this type. */
  readonly type?: string | undefined
  /** Only events of this sale and its lots. */
  readonly saleId?: string | undefined
  /** Only events with fromMs ≤ time < toMs (epoch ms). */
  readonly fromMs?: number | undefined
  readonly toMs?: number | undefined
}

const readTail = (cluster: Pick<Cluster, 'read'>, groupId: GroupId, key: string, limit: number) =>
  cluster.read(reads.accountTail, { groupId, key, limit })

/** Finds the positions just before the last `count` events that each group has of an account. Rejects with `ClusterError`. */
export function placesBeforeLast(
  cluster: Pick<Cluster, 'read'>,
  { groups, key }: Stream,
  count: number,
): Promise<readonly Place[]> {
  return Promise.all(
    groups.map(async (groupId) => {
      const tail = await readTail(cluster, groupId, key, count + 1)
      return { timeline: tail.timeline, position: tail.events.at(-count - 1)?.position ?? 0 }
    }),
  )
}

/**
 * Finds, by binary search, the positions just before the first event at or after `fromMs` (epoch ms). If
 * cluster time was ever shifted, timestamps are not ordered, so the start of the stream is returned. Rejects
 * with `ClusterError`.
 */
export function placesFrom(
  cluster: Pick<Cluster, 'read'>,
  { groups, key, kind }: Stream,
  fromMs: number,
): Promise<readonly Place[]> {
  return Promise.all(
    groups.map(async (groupId) => {
      // Pages ask a regular's long account for its latest events.
      const tail = kind === 'account' ? await readTail(cluster, groupId, key, shortAccountEvents) : undefined
      const earlier = tail?.events.findLast(({ atMs }) => atMs < fromMs)
      if (earlier && tail?.shifts === 0) return { timeline: tail.timeline, position: earlier.position }

      const last = await cluster.read(reads.stream, { groupId, kind, key, limit: 1 })
      const { end = 0, shifts = 0, timeline = 0 } = last ?? {}
      let low = 0
      let high = shifts === 0 ? end : 0
      while (low < high) {
        const middle = Math.floor((low + high) / 2)
        const page = await cluster.read(reads.stream, { groupId, kind, key, after: middle, limit: 1 })
        const next = page?.events[0]
        if (next === undefined || next.event.atMs >= fromMs) high = middle
        else low = next.position
      }
      return { timeline, position: high }
    }),
  )
}

/**
 * Reads at most `limit` events after the given positions. A type or sale filter scans only `pageLimitMax` events, to
 * limit its cost, so a page may be short or empty before the end. Returns `undefined` if a position is from
 * another timeline or beyond the last event. Rejects with `ClusterError`.
 */
export async function readPage(
  cluster: Pick<Cluster, 'read'>,
  stream: Stream,
  after: readonly Place[],
  limit: number,
  { saleId, type, ...time }: Wanted = {},
): Promise<StreamPage | undefined> {
  if (type === undefined && saleId === undefined) return readAll(cluster, stream, after, { ...time, limit })
  const page = await readAll(cluster, stream, after, { ...time, limit: pageLimitMax })
  return page && filterPage(page, limit, { saleId, type })
}

/**
 * Like `readPage`, for a stream that has no wanted event before `startMs`. Every guest's page requests this of their
 * account, which is usually short enough to need no search.
 */
export async function readFirstPage(
  cluster: Pick<Cluster, 'read'>,
  stream: Stream,
  startMs: number,
  limit: number,
  wanted: Wanted,
): Promise<StreamPage | undefined> {
  if (stream.kind === 'account') {
    const start = placesOf(stream, firstCursor) as readonly Place[]
    const whole = await readAll(cluster, stream, start, { limit: shortAccountEvents, ...wanted })
    // Only the search can tell whether the removed events were before `startMs`.
    if (whole?.isEnd && whole.removedUntilMs === 0) return filterPage(whole, limit, wanted)
  }

  return readPage(cluster, stream, await placesFrom(cluster, stream, startMs), limit, wanted)
}

function filterPage(page: StreamPage, limit: number, { saleId, type }: Wanted): StreamPage {
  const found = page.events.filter(
    ({ event }) =>
      (type === undefined || event.type === type) && (saleId === undefined || findSaleId(event) === saleId),
  )
  const events = found.slice(0, limit)
  const last = found.length > limit ? events.at(-1) : undefined
  return last === undefined ? { ...page, events } : { ...page, events, places: last.places, isEnd: false }
}

function findSaleId(event: StreamEvent): string | undefined {
  if ('saleId' in event) return event.saleId
  return 'auctionId' in event && event.auctionId !== undefined ? lotOfId(event.auctionId)?.saleId : undefined
}

async function readAll(
  cluster: Pick<Cluster, 'read'>,
  stream: Stream,
  after: readonly Place[],
  {
    fromMs = 0,
    limit,
    toMs = Number.POSITIVE_INFINITY,
  }: Pick<Wanted, 'fromMs' | 'toMs'> & { readonly limit: number },
): Promise<StreamPage | undefined> {
  const { groups, key, kind } = stream
  const places = [...after]
  const events: { places: readonly Place[]; event: StreamEvent }[] = []
  let removedUntilMs = 0
  for (const [at, groupId] of groups.entries()) {
    const left = limit - events.length
    if (left === 0) return { events, places, isEnd: false, removedUntilMs }
    const { position, timeline } = places[at] as Place
    const page = await cluster.read(reads.stream, { groupId, kind, key, after: position, limit: left })
    if (page === undefined || (position > 0 && timeline !== page.timeline)) return undefined
    removedUntilMs = Math.max(removedUntilMs, page.removedUntilMs ?? 0)
    for (const { event, position: place } of page.events) {
      places[at] = { timeline: page.timeline, position: place }
      if (isWithheld(stream, event)) continue
      if (event.atMs >= fromMs && event.atMs < toMs) events.push({ places: [...places], event })
    }
    // Timestamps only increase unless cluster time was shifted, so an event at or after `toMs` ends the
    // search.
    const isOver = (page.shifts ?? 0) === 0 && page.events.some(({ event }) => event.atMs >= toMs)
    if (!isOver && page.events.length === left) return { events, places, isEnd: false, removedUntilMs }

    // Even a steady cursor must pass removed events, or they would be reported again.
    const mayStay = stream.hasSteadyCursor && !isOver && !page.removedUntilMs
    const last = mayStay ? (page.events.at(-1)?.position ?? position) : page.end
    places[at] = { timeline: page.timeline, position: last }
  }
  return { events, places, isEnd: true, removedUntilMs }
}

/** Returns the positions after the stream's last event. Rejects with `ClusterError`. */
export function endOf(
  cluster: Pick<Cluster, 'read'>,
  { groups, key, kind }: Stream,
): Promise<readonly Place[]> {
  return Promise.all(
    groups.map(async (groupId) => {
      const page = await cluster.read(reads.stream, { groupId, kind, key, limit: 1 })
      return { timeline: page?.timeline ?? 0, position: page?.end ?? 0 }
    }),
  )
}
