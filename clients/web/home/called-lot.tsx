/** The large card of the home page: the lot that an auctioneer is calling, or the last result, and the next two lots. */
import type { JSX } from 'preact'
import { useLayoutEffect, useMemo, useState } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { lotIdOf } from '../../../protocol/sales/lots.ts'
import { headline, statusInWords } from '../auction/auction-card.ts'
import { LiveMark, useIsLiveNow } from '../auction/live-mark.tsx'
import { openPageBoard } from '../auction/page-board.ts'
import { numberOf } from '../auction/sale-lots.ts'
import { findSection } from '../auction/sale-words.ts'
import { hashOf } from '../base/route.ts'
import { staleMark } from '../base/stale-mark.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { LotPrice } from '../base/ui/money.tsx'
import { Picture } from '../base/ui/picture.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { useWatchedLot } from '../base/ui/use-watched-lot.ts'
import { bidsInWords } from '../base/words.ts'
import { estimateOf } from '../lot/lot-description.ts'
import { listLotsAfter } from '../sale/live/lot-queue.ts'
import type { CurrentSale } from './arrangement.ts'
import { readCalledLot } from './read-home.ts'

const nextShown = 2

function useIsStale(isLive: boolean): boolean {
  const [isStale, setStale] = useState(false)
  const mark = useMemo(() => staleMark({ stale: () => setStale(true), current: () => setStale(false) }), [])
  useLayoutEffect(() => mark.setCurrent(isLive), [isLive])
  useLayoutEffect(() => mark.leave, [])
  return isStale
}

function describeState(lot: AuctionView, isStale: boolean): string {
  if (isStale) return t`Out of date`
  return lot.status === 'open' || lot.status === 'sold' ? bidsInWords(lot) : statusInWords(lot.status)
}

export function CalledLot({ current }: { readonly current: CurrentSale }): JSX.Element {
  const { sale, summary } = current
  const number = summary.live?.current ?? summary.live?.lastCalled ?? summary.front ?? summary.first ?? ''
  const { data: lot, isLive } = useLive(
    (http) => readCalledLot(http, current, number),
    [number, summary.version],
  )
  const isStale = useIsStale(isLive)
  const isLiveNow = useIsLiveNow(sale, summary)
  if (lot === undefined) return <div class="home-called placeholder" aria-busy="true" />

  const { amount, label } = headline(lot, isStale)
  const estimate = estimateOf(lot)
  const next = listLotsAfter(numberOf(lot), summary).slice(0, nextShown)
  const address = hashOf({ page: 'sale', id: sale.id })
  return (
    <section class="home-called" aria-label={sale.title} data-stale={isStale || undefined}>
      <a class="home-called-picture" href={address} tabIndex={-1} aria-label={sale.title}>
        <Picture item={lot.item} large />
      </a>
      <div class="home-called-body">
        <p class="home-called-sale">
          {isLiveNow && <LiveMark />}
          <a href={address} dir="auto">
            {sale.title}
          </a>
        </p>
        <p class="hint">
          {t`Lot ${numberOf(lot)}`}
          {estimate && ` · ${t`Estimate ${estimate}`}`}
        </p>
        <h2 dir="auto">{lot.title}</h2>
        <div class="home-called-bid">
          <p>
            <span class="hint">{`${label} · ${describeState(lot, isStale)}`}</span>
            <LotPrice class="home-called-price" amount={amount} lot={lot} short flash />
          </p>
          <a class="button button-primary button-tall" href={address}>
            {findSection(sale, lot.section)?.roomOnly ? t`Follow the sale` : t`Watch and bid`}
          </a>
        </div>
        <div class="home-next">
          <span class="hint">{next.length === 0 ? t`This is the last lot.` : t`Next`}</span>
          {next.map((later) => (
            <NextLot key={later} id={lotIdOf(sale.id, later)} />
          ))}
        </div>
      </div>
    </section>
  )
}

function NextLot({ id }: { readonly id: AuctionId }): JSX.Element | null {
  const { auction: lot, isStale } = useWatchedLot(id, undefined, openPageBoard(useApp()))
  if (lot === undefined) return null
  return (
    <a href={hashOf({ page: 'auction', id })}>
      <Picture item={lot.item} />
      <strong dir="auto">{lot.title}</strong>
      <span class="hint">
        {`${t`Lot ${numberOf(lot)}`} · `}
        {isStale ? t`Out of date` : <LotPrice amount={headline(lot, false).amount} lot={lot} short />}
      </span>
    </a>
  )
}
