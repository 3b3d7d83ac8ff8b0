/**
 * The lots of all sales and the single items in one grid: for a search, for "All lots", and as the home page of a site without
 * current sales. Source: docs/internals/spec.md HOME4.
 */

import { useSignal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { rankMatch, searchTextOf } from '../../../protocol/auctions/search.ts'
import type { AuctionsQuery } from '../../../protocol/http/http-queries.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import type { HouseHttp } from '../../core/index.ts'
import { LotGrid } from '../auction/lot-card.tsx'
import { ifAbsent } from '../auction/sale-visit.ts'
import type { ListFilter } from '../base/route.ts'
import { t } from '../base/text.ts'
import { ActionButton } from '../base/ui/form.tsx'
import { Loaded } from '../base/ui/load.tsx'
import { useAtRest } from '../base/ui/use-at-rest.ts'
import { useLive } from '../base/ui/use-live.ts'
import { useTitle } from '../base/ui/use-title.ts'
import { emptyWords, headingOf, SearchBar, StatusFilter, TagFilter } from './list-filters.tsx'
import { OfficePointer } from './office-pointer.tsx'

const pageSize = 24
/** Requests for one step. A search of the past that has found nothing by then stops, and offers to go on. */
const requestsPerStep = 8

/** The queries whose lots make up a list, in its order. No single query has all lots that have not ended. */
function listQueries(filter: ListFilter): readonly AuctionsQuery[] {
  // A search needs the descriptions, to rank its lots as the server does.
  const query: AuctionsQuery = {
    ...filter,
    ...(filter.q === undefined && { item: 'picture' }),
    limit: pageSize,
  }
  if (filter.status === 'open')
    return [
      { ...query, order: 'closing' },
      { ...query, status: 'paused' },
      { ...query, status: 'scheduled' },
    ]
  return [filter.status === 'paused' || filter.status === 'scheduled' ? query : { ...query, order: 'newest' }]
}

interface Listing {
  readonly auctions: readonly AuctionView[]
  readonly hasMore: boolean
}

/** Each press of "Show more" adds a step. A search takes its steps in every query, because each has its best matches first. */
async function readAuctions(http: HouseHttp, filter: ListFilter, stepCount: number): Promise<Listing> {
  // Pages change one at a time, so an auction can be on two of them for a moment.
  const auctions = new Map<string, AuctionView>()
  let steps = 0
  let emptyPages = 0
  let hasMore = false
  for (const query of listQueries(filter)) {
    if (filter.q !== undefined) steps = 0
    else if (hasMore) break

    let page = await http.auctions(query)
    for (;;) {
      for (const auction of page.auctions) auctions.set(auction.id, auction)
      if (page.next === undefined) break

      // A search scans a limited number of auctions per page, so an empty page may not be the last.
      emptyPages = page.auctions.length > 0 ? 0 : emptyPages + 1
      if (emptyPages === 0 || (query.order === 'newest' && emptyPages % requestsPerStep === 0)) steps += 1
      if (steps === stepCount) {
        hasMore = true
        break
      }
      page = await http.auctions({ ...query, after: page.next })
    }
  }
  return { auctions: [...auctions.values()], hasMore }
}

/** Asks for a cancelled auction beside the tags, because bids do not change that one. */
async function readTags(http: HouseHttp): Promise<readonly string[]> {
  const { tags = [] } = await http.auctions({ tags: 'true', status: 'cancelled', item: 'picture', limit: 1 })
  return tags.map(({ name }) => name)
}

/** The titles of the sales that these lots belong to, by the sale's id. */
function useSaleTitles(lots: readonly AuctionView[]): ReadonlyMap<string, string | undefined> | undefined {
  const ids = [...new Set(lots.flatMap(({ id }) => lotOfId(id)?.saleId ?? []))].sort()
  return useLive(
    async (http) => {
      const sales = await Promise.all(ids.map((id) => http.sale(id).catch(ifAbsent)))
      return new Map(ids.map((id, at) => [id, sales[at]?.title]))
    },
    [ids.join()],
  ).data
}

interface LotListProps {
  readonly filter: ListFilter
  readonly isHome?: boolean
  /** Stands above the heading. */
  readonly children?: ComponentChildren
}

export function LotList({ filter, isHome = false, children }: LotListProps): JSX.Element {
  const heading = headingOf(filter)
  const stepCount = useSignal(1)
  const listing = useLive(
    (http) => Promise.all([readAuctions(http, filter, stepCount.value), readTags(http)]),
    [stepCount.value],
  )
  const [found, latestTags] = listing.data ?? []
  const tags = useAtRest(latestTags, latestTags?.join()) ?? []
  const rankText = filter.q === undefined ? undefined : rankMatch(filter.q)
  const rank = rankText && ((lot: AuctionView): number => rankText(searchTextOf(lot)))
  const saleTitles = useSaleTitles(found?.auctions ?? [])
  return (
    <>
      <SearchBar filter={filter} />
      <Loaded from={listing}>
        {([{ auctions, hasMore }]) => (
          <>
            <TagFilter filter={filter} tags={tags} />
            {children}
            <div class="browse-head">
              <h1>{heading}</h1>
              <StatusFilter filter={filter} />
            </div>
            <LotGrid label={heading} lots={auctions} rank={rank} saleTitles={saleTitles} />
            {auctions.length === 0 && hasMore && (
              <p class="empty" role="status">
                {listing.isLive ? t`No match among the latest lots.` : t`Loading…`}
              </p>
            )}
            {auctions.length === 0 && !hasMore && (
              <div class="empty" role="status">
                <p class="empty-title">{emptyWords(filter)}</p>
                <p>
                  {isHome ? t`New auctions will appear here automatically.` : t`Try another status or tag.`}
                </p>
                {isHome && <OfficePointer />}
              </div>
            )}
            {hasMore && (
              <ActionButton
                class="button browse-more"
                label={auctions.length === 0 ? t`Search earlier lots` : t`Show more`}
                onPress={async () => {
                  stepCount.value += 1
                }}
              />
            )}
          </>
        )}
      </Loaded>
    </>
  )
}

export function ListPage({ filter }: { readonly filter: ListFilter }): JSX.Element {
  useTitle(t`All lots`)
  return (
    <section class="page browse">
      <LotList filter={filter} />
    </section>
  )
}
