/**
 * The home page: the lot being called, a row for each open sale, and the sales that are coming. Nothing here bids.
 * Source: docs/internals/spec.md HOME1 to HOME3.
 */
import type { JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { SaleId } from '../../../protocol/ids.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { useTick } from '../base/ui/countdown.tsx'
import { Loaded } from '../base/ui/load.tsx'
import { useAtRest } from '../base/ui/use-at-rest.ts'
import { useLive } from '../base/ui/use-live.ts'
import { useModule } from '../base/ui/use-module.ts'
import { useTitle } from '../base/ui/use-title.ts'
import { currentLots, SearchBar } from '../browse/list-filters.tsx'
import { LotList } from '../browse/list-page.tsx'
import { type Arrangement, arrangeSales, type CurrentSale, findOnlySale, hasLotsLeft } from './arrangement.ts'
import { CalledLot } from './called-lot.tsx'
import { ComingSales } from './coming-sales.tsx'
import { LotRow, RowHead, SaleRow } from './lot-row.tsx'
import { readCurrentSales, readSingleItems } from './read-home.ts'
import './home.css'

/** How soon the page notices that an auctioneer has taken a break. */
const checkEveryMs = 10_000
const booksShown = 3

export function HomePage(): JSX.Element {
  useTitle(t`Auctions`)
  const { session } = useApp()
  const homeHash = useRef(location.hash).current
  const load = useLive(async (http) => {
    const [sales, { organisation }] = await Promise.all([readCurrentSales(http), http.signInMethods()])
    const only = organisation.kind === 'charity' ? findOnlySale(sales, session.serverNowMs()) : undefined
    return { sales: sales.filter(hasLotsLeft), only }
  })

  // Only the first response counts, so that the page never leaves under a reader.
  const arrival = useRef(load.data)
  arrival.current ??= load.data
  const only = arrival.current?.only
  if (only !== undefined) return <OpenSale id={only.sale.id} homeHash={homeHash} />

  return (
    <section class="page browse home">
      <Loaded from={load}>{({ sales }) => <Home sales={sales} />}</Loaded>
    </section>
  )
}

/** Replaces the address without a `hashchange`, which would close the question of a sign-in link. */
function OpenSale({ homeHash, id }: { readonly homeHash: string; readonly id: SaleId }): null {
  const { go } = useApp()
  useLayoutEffect(() => {
    const timer = window.setTimeout(() => {
      // The reader may have followed a link whose `hashchange` has yet to fire.
      if (location.hash !== homeHash) return

      const hash = hashOf({ page: 'sale', id })
      history.replaceState(null, '', hash)
      go(hash)
    })
    return () => window.clearTimeout(timer)
  }, [])
  return null
}

/** Changes whenever a card or a sale would take another place. */
const describePlaces = ({ called, coming, rows }: Arrangement): string =>
  JSON.stringify([called?.sale.id, rows.map(({ lotIds }) => lotIds), coming.map(({ sale }) => sale.id)])

function Home({ sales }: { readonly sales: readonly CurrentSale[] }): JSX.Element {
  const { wanted } = useTick(
    (nowMs) => ({ wanted: arrangeSales(sales, nowMs), nextChangeMs: checkEveryMs }),
    (reading) => describePlaces(reading.wanted),
    [sales],
  )
  const { called, coming, rows } = useAtRest(wanted, describePlaces(wanted))
  if (called === undefined && rows.length + coming.length === 0)
    return (
      <LotList filter={currentLots} isHome>
        <OrderBooks />
      </LotList>
    )

  // Only places wait for the reader's hand. What is said about a sale does not.
  const findLatest = (held: CurrentSale): CurrentSale =>
    sales.find(({ sale }) => sale.id === held.sale.id) ?? held
  return (
    <>
      <h1 class="visually-hidden">{t`Auctions`}</h1>
      <SearchBar filter={currentLots} />
      {called && <CalledLot key={called.sale.id} current={findLatest(called)} />}
      {rows.map((row) => (
        <SaleRow key={row.sale.id} current={findLatest(row)} lotIds={row.lotIds} />
      ))}
      <SingleItems />
      <OrderBooks />
      {coming.length > 0 && <ComingSales sales={coming.map(findLatest)} />}
      <div class="home-links">
        <a class="button" href={hashOf({ page: 'list', filter: currentLots })}>{t`All lots`}</a>
        <a class="button" href={hashOf({ page: 'sales' })}>{t`All sales and results`}</a>
      </div>
    </>
  )
}

function SingleItems(): JSX.Element | null {
  const latest = useLive(readSingleItems).data
  const ids = useAtRest(latest, latest?.join()) ?? []
  if (ids.length === 0) return null
  return (
    <section class="home-row" aria-label={t`Single items`}>
      <RowHead title={t`Single items`} to={{ page: 'list', filter: currentLots }} more={t`See all`} />
      <LotRow ids={ids} />
    </section>
  )
}

function OrderBooks(): JSX.Element | null {
  const books = useLive((http) => http.markets()).data?.markets.flatMap((market) => market.books) ?? []
  const code = useModule(books.length > 0, () => import('../trade/book-cards.tsx'))
  if (code === undefined) return null
  return (
    <section class="home-row" aria-label={t`Order books`}>
      <RowHead title={t`Order books`} to={{ page: 'markets' }} more={t`All markets`} />
      <code.BookCards books={books.slice(0, booksShown)} />
    </section>
  )
}
