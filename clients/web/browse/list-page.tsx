/**
 * The home page, with the current sales and the lots that are open, and the filtered lists of auctions.
 *
 * New auctions are added automatically only once the whole list is loaded, so that no page is skipped.
 */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionsQuery } from '../../../protocol/http/http-queries.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { byRelevance } from '../auction/auction-card.ts'
import { LotGrid } from '../auction/lot-card.tsx'
import type { App } from '../base/app.ts'
import { hashOf, type ListFilter } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton } from '../base/ui/form.tsx'
import { Icon } from '../base/ui/icon.tsx'
import { Loaded, useLoad } from '../base/ui/load.tsx'
import { useChanges } from '../base/ui/use-pushed.ts'
import { useTitle } from '../base/ui/use-title.ts'
import { emptyWords, headingOf, ListFilters } from './list-filters.tsx'
import { readSales, SaleCards } from './sale-card.tsx'

const pageSize = 24
const featuredSales = 3
/** A sale stays on the home page this long after its closing time, while its guests look up the results. */
const featuredAfterCloseMs = 3 * 86_400_000

interface Listing {
  readonly auctions: readonly AuctionView[]
  readonly sales: readonly SaleBody[]
  readonly next?: string | undefined
}

async function readAuctions({ http }: App, query: AuctionsQuery): Promise<Omit<Listing, 'sales'>> {
  let page = await http.auctions(query)
  // A search scans a limited number of auctions per page, so an empty page may not be the last.
  while (page.auctions.length === 0 && page.next !== undefined)
    page = await http.auctions({ ...query, after: page.next })
  return page
}

async function readFeaturedSales(app: App): Promise<readonly SaleBody[]> {
  const sales = await readSales(app)
  const sinceMs = app.session.serverNowMs() - featuredAfterCloseMs
  return sales
    .filter(({ closesAt = sinceMs, draft, lots }) => !draft && lots > 0 && closesAt >= sinceMs)
    .slice(0, featuredSales)
}

/** Sorts only when auctions were added, so that a card does not move while the reader is tapping it. */
function addAuctions(known: readonly AuctionView[], found: readonly AuctionView[]): readonly AuctionView[] {
  const ids = new Set(known.map(({ id }) => id))
  const added = found.filter(({ id }) => !ids.has(id))
  return added.length === 0 ? known : [...known, ...added].sort(byRelevance)
}

export function ListPage({ filter }: { readonly filter: ListFilter }): JSX.Element {
  const app = useApp()
  const isHome = hashOf({ page: 'list', filter }) === '#/'
  const heading = headingOf(filter)
  useTitle(t`Auctions`)
  const listing = useSignal<Listing>({ auctions: [], sales: [] })

  async function read(part: Pick<AuctionsQuery, 'after' | 'limit'>): Promise<true> {
    const query = {
      ...filter,
      item: 'picture',
      ...(filter.status === 'open' && { order: 'closing' as const }),
    } as const
    const [{ auctions, next }, sales] = await Promise.all([
      readAuctions(app, { ...query, limit: pageSize, ...part }),
      isHome && part.after === undefined ? readFeaturedSales(app) : listing.peek().sales,
    ])
    listing.value = { auctions: addAuctions(listing.peek().auctions, auctions), sales, next }
    return true
  }
  const changes = useChanges('listings', 'all', async () => {
    const { auctions, next } = listing.peek()
    if (next === undefined) await read({ limit: Math.min(pageLimitMax, auctions.length + pageSize) })
  })
  const first = useLoad(() => changes.ready.then(() => read({})))

  const { auctions, next, sales } = listing.value
  return (
    <section class="page browse browse-lots">
      <Loaded from={first}>
        {() => (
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
            {auctions.length === 0 && (
              <div class="empty" role="status">
                <p class="empty-title">{emptyWords(filter)}</p>
                <p>
                  {isHome ? t`New auctions will appear here automatically.` : t`Try another status or tag.`}
                </p>
              </div>
            )}
            {next !== undefined && (
              <ActionButton
                class="button button-wide"
                label={t`Show more`}
                onPress={() => read({ after: next })}
              />
            )}
          </>
        )}
      </Loaded>
    </section>
  )
}
