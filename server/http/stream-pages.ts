/**
 * Reads streams for clients, page by page.
 *
 * Each group of the house has a part of a stream. The routes and `ws/stream-readers.ts` send the pages.
 * Invariant: a reader that continues from the cursor of each page gets every event of the stream once, those of a group in
 * their order, but for what is removed by age, which the page says; nobody reads the account of another, and only operators and auditors read sales and acts.
 * Source: docs/reference/protocol.md, "Streams"; docs/reference/spec.md STREAM4, STREAM5.
 */

import type { AuctionId, GroupId, SaleId } from '../../protocol/ids.ts'
import { pageLimitMax } from '../../protocol/limits.ts'
import { firstCursor, type Place, readCursor, type StreamName } from '../../protocol/streams.ts'
import { type Cluster, reads, type StreamEvent } from '../../state-cluster/index.ts'
import { hasRole, type Identity } from '../auth/auth.ts'
import { type Missing, missingAuction } from './missing-auction.ts'
import { findSale } from './sale-access.ts'

/** A stream, and the groups that have a part of it. */
export interface Stream {
  readonly kind: StreamName['kind']
  readonly key: string
  readonly groups: readonly GroupId[]
  /** The reader is an auditor reading another subject's account, and has no right to the bids of a ranked auction (RANK4). */
  readonly hidesOffers?: boolean
}

export const isWithheld = ({ hidesOffers }: Stream, { type }: StreamEvent): boolean =>
  hidesOffers === true && type === 'offer_made'

/** The stream of a name; `role_missing` where this reader may not read it. */
export function streamOf(
  cluster: Pick<Cluster, 'groupOf' | 'groups'>,
  name: StreamName,
  reader: Identity | undefined,
): Stream | 'role_missing' {
  const { id, kind } = name
  // That of a sale is in the group of its lots.
  if (kind === 'auction' || kind === 'sale' || kind === 'book')
    return { kind, key: id ?? '', groups: [cluster.groupOf(id as AuctionId)] }
  if (reader === undefined) return 'role_missing'
  const isOwn = kind === 'account' && (id === undefined || id === reader.subject)
  const hidesOffers = !isOwn && !hasRole(reader, 'operator')
  if (hidesOffers && !hasRole(reader, 'auditor')) return 'role_missing'
  return { kind, key: kind === 'account' ? (id ?? reader.subject) : '', groups: cluster.groups, hidesOffers }
}

/**
 * Why there is no such stream, if there is none: that of an auction or book begins with it, also where nothing has
 * happened in it yet. Every subject has an account, registered or not: one that nobody uses is empty. Rejects with
 * `ClusterError`.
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
  /** Each with the places after it. */
  readonly events: readonly { readonly places: readonly Place[]; readonly event: StreamEvent }[]
  readonly places: readonly Place[]
  /** There was nothing after these when they were read. */
  readonly isEnd: boolean
  /** What was between the given places and the events, up to this moment (epoch ms), is removed by age; 0: nothing. */
  readonly removedUntilMs: number
}

/** The places that a cursor names. `undefined`: it is of a house with other groups. */
export function placesOf({ groups }: Stream, cursor: string): readonly Place[] | undefined {
  // Nothing was seen, so it does not matter in which timeline.
  if (cursor === firstCursor) return groups.map(() => ({ timeline: 0, position: 0 }))
  const places = readCursor(cursor)
  return places?.length === groups.length ? places : undefined
}

/** Which events a page may have; all, where nothing is said. */
export interface Wanted {
  /** Of this type alone. */
  readonly type?: string | undefined
  /** Those that happened at this moment or later, and before the other (epoch ms). */
  readonly fromMs?: number | undefined
  readonly toMs?: number | undefined
}

/**
 * Places before the first event from a moment on (epoch ms). Rejects with `ClusterError`. Where house time was shifted, stamps are in no
 * order, and a reader begins at the beginning; otherwise a place is found in as many reads as its position has bits.
 */
export function placesFrom(
  cluster: Pick<Cluster, 'read'>,
  { groups, key, kind }: Stream,
  fromMs: number,
): Promise<readonly Place[]> {
  return Promise.all(
    groups.map(async (groupId) => {
      const last = await cluster.read(reads.stream, { groupId, kind, key, limit: 1 })
      const { end = 0, shifts = 0, timeline = 0 } = last ?? {}
      let [low, high] = [0, shifts === 0 ? end : 0]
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
 * At most `limit` events after `places`. Of one type, where it is given: `pageLimitMax` events are looked at, so that such a
 * question costs no more than another, and a page may be short, or empty, before the end. `undefined`: a place is of another
 * timeline, or later than the last event. Rejects with `ClusterError`.
 */
export async function readPage(
  cluster: Pick<Cluster, 'read'>,
  stream: Stream,
  after: readonly Place[],
  limit: number,
  { type, ...time }: Wanted = {},
): Promise<StreamPage | undefined> {
  if (type === undefined) return readAll(cluster, stream, after, { ...time, limit })
  const page = await readAll(cluster, stream, after, { ...time, limit: pageLimitMax })
  if (page === undefined) return undefined
  const found = page.events.filter(({ event }) => event.type === type)
  const events = found.slice(0, limit)
  const last = found.length > limit ? events.at(-1) : undefined
  return last === undefined ? { ...page, events } : { ...page, events, places: last.places, isEnd: false }
}

async function readAll(
  cluster: Pick<Cluster, 'read'>,
  stream: Stream,
  after: readonly Place[],
  { fromMs = 0, limit, toMs = Number.POSITIVE_INFINITY }: Omit<Wanted, 'type'> & { readonly limit: number },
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
    // What comes after a later event is later still, unless house time was shifted.
    const isOver = (page.shifts ?? 0) === 0 && page.events.some(({ event }) => event.atMs >= toMs)
    if (!isOver && page.events.length === left) return { events, places, isEnd: false, removedUntilMs }
    places[at] = { timeline: page.timeline, position: page.end }
  }
  return { events, places, isEnd: true, removedUntilMs }
}

/** The places after the last event that there is. Rejects with `ClusterError`. */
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
