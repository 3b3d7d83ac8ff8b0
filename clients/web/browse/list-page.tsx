/** The home page, with the current sales and the lots that are open, and the filtered lists of auctions. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionsQuery } from '../../../protocol/http/http-queries.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import type { HouseHttp } from '../../core/index.ts'
import { LotGrid } from '../auction/lot-card.tsx'
import { isCalledToday } from '../auction/sale-progress.ts'
import { hashOf, type ListFilter } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton } from '../base/ui/form.tsx'
import { Icon } from '../base/ui/icon.tsx'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { useTitle } from '../base/ui/use-title.ts'
import { emptyWords, headingOf, ListFilters } from './list-filters.tsx'
import { OfficePointer } from './office-pointer.tsx'
import { readSales, SaleCards } from './sale-card.tsx'

const pageSize = 24
const featuredSales = 3
/** Today's live sale was usually published before several others. */
const salesSearched = 12
/** Requests for one step. A search that has found nothing by then stops, and offers to go on. */
const requestsPerStep = 8

async function readAuctions(http: HouseHttp, filter: ListFilter, pageCount: number) {
  const hasPast = !['scheduled', 'open', 'paused'].includes(filter.status ?? '')
  const query: AuctionsQuery = {
    ...filter,
    item: 'picture',
    ...(filter.status === 'open' && { order: 'closing' }),
    ...(hasPast && { order: 'newest' }),
    limit: pageSize,
  }
  // Pages change one at a time, so an auction can be on two of them for a moment.
  const auctions = new Map<string, AuctionView>()
  let next: string | undefined
  let steps = 0
  let emptyPages = 0
  do {
    const page = await http.auctions(next === undefined ? query : { ...query, after: next })
    for (const auction of page.auctions) auctions.set(auction.id, auction)
    // A search scans a limited number of auctions per page, so an empty page may not be the last.
    emptyPages = page.auctions.length > 0 ? 0 : emptyPages + 1
    if (emptyPages === 0 || (hasPast && emptyPages % requestsPerStep === 0)) steps += 1
    next = page.next
  } while (next !== undefined && steps < pageCount)
  return { auctions: [...auctions.values()], next }
}

async function readFeaturedSales(http: HouseHttp, nowMs: number): Promise<readonly SaleBody[]> {
  const sales = await readSales(http, salesSearched, 'true')
  return sales
    .filter(({ draft, lots }) => !draft && lots > 0)
    .sort((a, b) => Number(isCalledToday(b, nowMs)) - Number(isCalledToday(a, nowMs)))
    .slice(0, featuredSales)
}

export function ListPage({ filter }: { readonly filter: ListFilter }): JSX.Element {
  const { session } = useApp()
  const isHome = hashOf({ page: 'list', filter }) === '#/'
  const heading = headingOf(filter)
  useTitle(t`Auctions`)
  const pageCount = useSignal(1)
  const listing = useLive(
    (http) =>
      Promise.all([
        readAuctions(http, filter, pageCount.value),
        isHome ? readFeaturedSales(http, session.serverNowMs()) : [],
      ]),
    [pageCount.value],
  )
  return (
    <section class="page browse browse-lots">
      <Loaded from={listing}>
        {([{ auctions, next }, sales]) => (
          <>
            <SaleCards sales={sales} />
            <div class="browse-head">
              <h1>{heading}</h1>
              <a class="button button-quiet" href={hashOf({ page: 'watching' })}>
                <Icon name="star" />
                {t`Watch list`}
              </a>
            </div>
            <ListFilters filter={filter} />
            <LotGrid label={heading} lots={auctions} />
            {auctions.length === 0 && next !== undefined && (
              <p class="empty" role="status">
                {listing.isLive ? t`No match among the latest lots.` : t`Loading…`}
              </p>
            )}
            {auctions.length === 0 && next === undefined && (
              <div class="empty" role="status">
                <p class="empty-title">{emptyWords(filter)}</p>
                <p>
                  {isHome ? t`New auctions will appear here automatically.` : t`Try another status or tag.`}
                </p>
                {isHome && sales.length === 0 && <OfficePointer />}
              </div>
            )}
            {next !== undefined && (
              <ActionButton
                class="button button-wide"
                label={auctions.length === 0 ? t`Search earlier lots` : t`Show more`}
                onPress={async () => {
                  pageCount.value += 1
                }}
              />
            )}
          </>
        )}
      </Loaded>
    </section>
  )
}
