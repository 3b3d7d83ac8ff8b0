/** The public reads of the index of lots that have not ended. Source: docs/internals/spec.md MATCH8, HOME1. */
import { count, id, list, record, text } from '../../../../lib/wire/codec.ts'
import { parseInterest } from '../../../../protocol/auctions/interest-words.ts'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { DomainState } from '../../core/domain.ts'
import { keys } from '../../core/keys.ts'
import { type Read, readLimit } from '../../core/read.ts'
import type { Auction } from './auction.ts'
import type { Shelf, ShelfSearch } from './by-word.ts'
import { type AuctionView, auctionViewCodec } from './view.ts'
import { viewOf } from './views.ts'

export const listPublicShelves = ({ auctions, sales }: DomainState): Shelf[] =>
  auctions.byWord.listShelves().filter(({ saleId }) => !saleId || sales.get(saleId)?.isHidden !== true)

/** The latest matches on these shelves of one group. */
export function searchLatest(
  { auctions }: DomainState,
  shelves: readonly Shelf[],
  search: Omit<ShelfSearch, 'order'>,
): Auction[] {
  return shelves
    .flatMap((shelf) => shelf.search({ ...search, order: 'latest' }))
    .sort((one, other) => other - one)
    .slice(0, search.limit)
    .flatMap((ordinal) => auctions.at(ordinal) ?? [])
}

const auctionsOfInterest: Read<
  { readonly interest: string; readonly limit: number },
  readonly AuctionView[]
> = {
  code: 869,
  args: record('auctions of an interest', { interest: text(), limit: readLimit }),
  answer: list(auctionViewCodec),
  scope: () => 'all',
  dependsOn: (_, found) => [keys.listings, keys.sales, ...found.map(({ id }) => keys.lot(id))],
  run(sources, { interest, limit }) {
    const search = { interests: [parseInterest(interest)], limit }
    return sources
      .flatMap(({ state }) =>
        searchLatest(state, listPublicShelves(state), search).map((auction) => viewOf(state, auction)),
      )
      .sort((one, other) => other.opensAt - one.opensAt)
      .slice(0, limit)
  },
}

interface CountedTag {
  readonly name: string
  readonly count: number
}

/** The tags of public auctions that have not ended, the most used first. */
const publicTags: Read<{ readonly limit: number }, readonly CountedTag[]> = {
  code: 870,
  args: record('public tags', { limit: readLimit }),
  answer: list(record('counted tag', { name: text(), count })),
  scope: () => 'all',
  dependsOn: () => [keys.listings, keys.sales],
  run(sources, { limit }) {
    const counts = new Map<string, number>()
    for (const { tagCounts } of sources.flatMap(({ state }) => listPublicShelves(state)))
      for (const [name, count] of tagCounts) counts.set(name, (counts.get(name) ?? 0) + count)

    return Array.from(counts, ([name, count]) => ({ name, count }))
      .sort((one, other) => other.count - one.count || (one.name < other.name ? -1 : 1))
      .slice(0, limit)
  },
}

/** The sales with a published lot that has not ended, sorted by id. Practice sales are left out. */
const unfinishedSales: Read<Record<string, never>, readonly SaleId[]> = {
  code: 875,
  args: record('unfinished sales', {}),
  answer: list(id<SaleId>()),
  scope: () => 'all',
  dependsOn: () => [keys.listings],
  run: (sources) =>
    sources
      .flatMap(({ state }) => state.auctions.byWord.listShelves())
      .flatMap(({ saleId }) => saleId ?? [])
      .sort(),
}

export const wordReads = { auctionsOfInterest, publicTags, unfinishedSales }
