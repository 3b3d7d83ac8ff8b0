/**
 * Lists auctions in pages, merging those in memory with archived ones.
 *
 *   ordinals   1 … 256 │ 257 … 512 │ …      sets by status and tag have those in memory,
 *              page 0   │ page 1        the catalogue has those that were archived, with status and tags
 *
 * Auctions are listed in order of creation. A page costs O(limit × tags) for auctions in memory, plus a
 * limited number of reads for archived ones. A page that reaches the read limit ends early and has a cursor.
 *
 * Source: docs/internals/spec.md AUCTION5, ARCHIVE4, LIST2.
 */
import { isAbsenteeBid } from '../../../../protocol/auctions/advance-bids.ts'
import type { AuctionId } from '../../../../protocol/ids.ts'
import type { DomainState } from '../../core/domain.ts'
import { mergeAfter, type OrderedSet } from '../../core/ordered-set.ts'
import { type Auction, isFinal } from './auction.ts'
import { keyOfPage, ordinalsPerPage, pageOf } from './by-ordinal.ts'
import type { Catalogued } from './catalogue.ts'
import type { AuctionStatus } from './events.ts'
import { hasBid } from './last-bid.ts'
import { findOwnRow } from './sales/party.ts'
import type { AuctionPage, AuctionQuery, OwnPage, OwnQuery } from './view.ts'
import { viewOf } from './views.ts'
import { standingAt } from './visibility.ts'

const statuses: readonly AuctionStatus[] = ['scheduled', 'open', 'paused', 'sold', 'passed', 'cancelled']

/** The most catalogue pages that one request reads. */
const cataloguePagesMax = 32
/** A request reads no further catalogue page after this many matches. Both limits allow about 20 ms. */
const archivedMax = 128

/**
 * A page of auctions. The cursor is the last ordinal that was looked at, in decimal; any other text gives an empty page.
 */
export function auctionPage(state: DomainState, query: AuctionQuery): AuctionPage {
  const after = query.after === undefined ? 0 : Number(query.after)
  if (!Number.isSafeInteger(after) || after < 0) return { auctions: [] }
  // One more than requested shows whether there is a next page.
  const countMax = query.limit + 1
  const inMemory = mergeAfter(setsOf(state, query), after, countMax)
  const { archived, upTo } = archivedAfter(state, query, {
    after,
    before: inMemory[countMax - 1] ?? Number.POSITIVE_INFINITY,
    countMax: Math.min(countMax, archivedMax),
  })
  const ids = new Map<number, AuctionId>()
  for (const ordinal of inMemory)
    if (ordinal <= upTo) ids.set(ordinal, (state.auctions.at(ordinal) as Auction).id)
  for (const { auctionId, ordinal } of archived) ids.set(ordinal, auctionId)
  const ordinals = [...ids.keys()].sort((one, other) => one - other)
  const { count, found } = state.auctions.page(
    ordinals.slice(0, query.limit).map((ordinal) => ids.get(ordinal) as AuctionId),
  )
  const auctions = found.map((auction) => viewOf(state, auction))
  if (count < ordinals.length) return { auctions, next: String(ordinals[count - 1]) }
  return upTo < state.auctions.made.auctions ? { auctions, next: String(upTo) } : { auctions }
}

/** Like `auctionPage`, but newest first. The cursor is the lowest ordinal that was looked at, or 0 at the start. */
export function newestPage(state: DomainState, query: AuctionQuery): AuctionPage {
  const cursor = Number(query.after ?? 0)
  if (!Number.isSafeInteger(cursor) || cursor < 0) return { auctions: [] }
  const limit = Math.min(query.limit, archivedMax)

  const matches: Listed[] = []
  let before = Math.min(cursor || Number.POSITIVE_INFINITY, state.auctions.made.auctions + 1)
  for (let pages = 0; before > 1 && pages < cataloguePagesMax && matches.length <= limit; pages++) {
    const page = pageOf(before - 1)
    matches.push(...listNewestFirst(state, page, query).filter(({ ordinal }) => ordinal < before))
    before = page * ordinalsPerPage + 1
  }

  const { count, found } = state.auctions.page(matches.slice(0, limit).map(({ auctionId }) => auctionId))
  const auctions = found.map((auction) => viewOf(state, auction))
  const following = matches[count]
  if (following !== undefined) return { auctions, next: String(following.ordinal + 1) }
  return before > 1 ? { auctions, next: String(before) } : { auctions }
}

type Listed = Pick<Catalogued, 'auctionId' | 'ordinal'>

/** The matching auctions of one page of ordinals, in memory or archived. */
function listNewestFirst({ auctions }: DomainState, page: number, { status, tag }: AuctionQuery): Listed[] {
  const listed: Listed[] =
    status === undefined || isFinal(status) ? auctions.catalogue.list(page, { status, tag }) : []
  for (let place = 1; place <= ordinalsPerPage; place++) {
    const auction = auctions.at(page * ordinalsPerPage + place)
    if (auction === undefined || (status ?? auction.status) !== auction.status) continue
    if (tag === undefined || auction.terms.tags.includes(tag))
      listed.push({ auctionId: auction.id, ordinal: auction.ordinal })
  }
  return listed.sort((one, other) => other.ordinal - one.ordinal)
}

/**
 * Lists the unfinished auctions in which the subject has a bid, secret ones included. Withdrawn and retracted bids
 * can make a page short, so only a page without `next` is the last.
 */
export function ownPage(state: DomainState, { after: cursor = '0', bidderId, limit }: OwnQuery): OwnPage {
  const { auctions } = state
  const after = Number(cursor)
  if (!Number.isSafeInteger(after)) return { auctions: [] }
  const shared = state.sales
    .listLinked(bidderId)
    .flatMap(({ claims }) => [...claims.keys()].map(({ ordinal }) => ordinal))
    .filter((ordinal) => ordinal > after)
  const ordinals = [...new Set([...auctions.byBidder.after(bidderId, after, limit + 1), ...shared])].sort(
    (x, y) => x - y,
  )
  const found = ordinals.slice(0, limit).flatMap((ordinal) => {
    const auction = auctions.at(ordinal)
    const bidder = auction && findOwnRow(state, auction, bidderId)
    if (auction === undefined || bidder === undefined) return []
    const you = standingAt(state, bidder)
    // Fallback for release 0.13.0: its processes have the written bid beside the standing, and not in it.
    const { writtenBid } = you
    if (writtenBid !== undefined) return [{ auction: viewOf(state, auction), you, writtenBid }]

    // A voided bid is listed only when there is a correction to report.
    const isListed = hasBid(bidder) || isAbsenteeBid(auction, you) || you.corrected !== undefined
    return isListed ? [{ auction: viewOf(state, auction), you }] : []
  })
  return { auctions: found, ...(ordinals.length > limit && { next: String(ordinals[limit - 1]) }) }
}

/** The index sets of the in-memory auctions that match the query. */
function setsOf({ auctions, tags }: DomainState, { status, tag }: AuctionQuery): OrderedSet<number>[] {
  const byStatus = tag === undefined ? auctions.byStatus : tags.get(tag)?.auctions
  const wanted = status === undefined ? statuses : [status]
  return wanted.flatMap((one) => byStatus?.[one] ?? [])
}

interface Archived {
  readonly archived: readonly Catalogued[]
  /** The list is complete up to this ordinal. */
  readonly upTo: number
}

/** Finds matching archived auctions with ordinals from `after` to at least `before`, within the limits. */
function archivedAfter(
  { auctions, past }: DomainState,
  { status, tag }: AuctionQuery,
  range: { readonly after: number; readonly before: number; readonly countMax: number },
): Archived {
  const archived: Catalogued[] = []
  const all = { archived, upTo: Number.POSITIVE_INFINITY }
  if (status !== undefined && !isFinal(status)) return all
  let pagesLeft = cataloguePagesMax
  for (let page = pageOf(range.after + 1); ; page++) {
    // Fully removed pages no longer exist, so seeking to the next key skips them at no cost.
    const key = past.keyFrom('catalogue', keyOfPage(page))
    if (key === undefined) return all
    page = Number(key)
    if (page * ordinalsPerPage >= range.before - 1) return all
    if (archived.length >= range.countMax || pagesLeft === 0)
      return { archived, upTo: page * ordinalsPerPage }
    archived.push(
      ...auctions.catalogue.list(page, { status, tag }).filter(({ ordinal }) => ordinal > range.after),
    )
    pagesLeft--
  }
}
