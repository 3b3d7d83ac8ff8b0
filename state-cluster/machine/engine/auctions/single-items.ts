/**
 * Lists the auctions that belong to no sale, newest first.
 *
 * No set holds them, so a read scans a limited range of ordinals. A page that is empty can still have a `next`.
 * Source: docs/internals/spec.md SEARCH3.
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
import { keys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import { ordinalsPerPage, pageOf } from './by-ordinal.ts'

/** Pages of ordinals that one read scans. Only a list of ended auctions reads the archive's catalogue from disk. */
const pagesMax = { current: 256, ended: 32 }

const singleItem = message('single item', {
  id: id<AuctionId>(),
  ordinal: count,
  /** Absent for an archived auction, which no longer changes. */
  seq: optional(count),
})
export type SingleItem = ValueOf<typeof singleItem>

const listArchived = ({ auctions }: DomainState, page: number): SingleItem[] =>
  auctions.catalogue
    .list(page, { isSingle: true })
    .map(({ auctionId, ordinal }) => ({ id: auctionId, ordinal }))

/** Whether every auction so far is a lot of an existing sale, as in most auction houses. */
function hasOnlyLots({ auctions, sales }: DomainState): boolean {
  const published = sales
    .after(undefined, sales.size)
    .reduce((sum, { drafts, lots }) => sum + lots.size - drafts.size, 0)
  return published === auctions.made.auctions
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
  dependsOn: (_, { items }) => [keys.listings, ...items.map(({ id }) => keys.lot(id))],
  run({ state }, { before = Number.MAX_SAFE_INTEGER, hasEnded, limit, sellerId }) {
    if (hasOnlyLots(state)) return { items: [] }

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
