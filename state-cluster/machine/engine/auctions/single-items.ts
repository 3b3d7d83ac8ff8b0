/**
 * Lists the auctions that belong to no sale, newest first.
 *
 * No set holds them, so a read scans a limited range of ordinals. A page that is empty can still have a `next`.
 * Source: docs/reference/spec.md SEARCH3.
 */
import {
  type Codec,
  count,
  flag,
  id,
  integer,
  list,
  message,
  optional,
  record,
  type ValueOf,
} from '../../../../lib/wire/codec.ts'
import type { AuctionId, GroupId, SubjectId } from '../../../../protocol/ids.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import type { DomainState } from '../../core/domain.ts'
import { readOfGroup } from '../../core/read.ts'
import { keyOfPage, ordinalsPerPage, pageOf } from './by-ordinal.ts'

/** Pages of ordinals that one read scans. Only a list of ended auctions reads the archive's catalogue from disk. */
const pagesMax = { current: 256, ended: 32 }

const singleItem = message('single item', {
  id: id<AuctionId>(),
  ordinal: count,
  /** Absent for an archived auction, which no longer changes. */
  seq: optional(count),
})
export type SingleItem = ValueOf<typeof singleItem>

function listArchived({ auctions, past, retention }: DomainState, page: number): SingleItem[] {
  const items = new Map<number, SingleItem>()
  for (const event of past.eventsOf('catalogue', keyOfPage(page))) {
    if (event.type !== 'auction_catalogued' || lotOfId(event.auctionId) !== undefined) continue
    const { auctionId, endedPosition, ordinal } = event
    if (auctions.at(ordinal) === undefined && endedPosition > retention.removed.position)
      items.set(ordinal, { id: auctionId, ordinal })
  }
  return [...items.values()]
}

function listInMemory(
  { auctions }: DomainState,
  page: number,
  hasEnded: boolean,
  sellerId: SubjectId | undefined,
): SingleItem[] {
  const items: SingleItem[] = []
  for (let place = 1; place <= ordinalsPerPage; place++) {
    const auction = auctions.at(page * ordinalsPerPage + place)
    if (auction === undefined || auction.hasEnded !== hasEnded || lotOfId(auction.id) !== undefined) continue
    if (sellerId === undefined || auction.terms.sellerId === sellerId)
      items.push({ id: auction.id, ordinal: auction.ordinal, seq: auction.seq })
  }
  return items
}

/** The catalogue of the archive names no seller, so the caller checks the seller of each item without a `seq`. */
export const singleItems = readOfGroup({
  code: 81,
  args: record('single items', {
    groupId: count as Codec<GroupId>,
    hasEnded: flag,
    sellerId: optional(id<SubjectId>()),
    /** Only smaller ordinals. Absent: from the newest. */
    before: optional(count),
    limit: integer(1, 1_000),
  }),
  answer: message('single items', { items: list(singleItem), next: optional(count) }),
  scope: ({ groupId }) => ({ groupId }),
  run({ state }, { before = Number.MAX_SAFE_INTEGER, hasEnded, limit, sellerId }) {
    const firstPage = pageOf(Math.min(before - 1, state.auctions.made.auctions))
    const lastPage = Math.max(0, firstPage + 1 - (hasEnded ? pagesMax.ended : pagesMax.current))

    const items: SingleItem[] = []
    for (let page = firstPage; page >= lastPage; page--) {
      const found = [
        ...listInMemory(state, page, hasEnded, sellerId),
        ...(hasEnded ? listArchived(state, page) : []),
      ]
      for (const item of found.sort((one, other) => other.ordinal - one.ordinal)) {
        if (item.ordinal >= before) continue
        if (items.length === limit) return { items, next: item.ordinal + 1 }
        items.push(item)
      }
    }
    return lastPage === 0 ? { items } : { items, next: lastPage * ordinalsPerPage + 1 }
  },
})
