/** A row of the home page: a heading that leads to more, and a few cards that follow the board. */
import type { ComponentChildren, JSX } from 'preact'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { LotCard, Star } from '../auction/lot-card.tsx'
import { openPageBoard } from '../auction/page-board.ts'
import { describeKind } from '../auction/sale-words.ts'
import { hashOf, type Route } from '../base/route.ts'
import { plural, t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { useTick } from '../base/ui/countdown.tsx'
import { Icon } from '../base/ui/icon.tsx'
import { useWatchedLot } from '../base/ui/use-watched-lot.ts'
import type { CurrentSale } from './arrangement.ts'
import { describeProgress } from './progress.ts'

const checkEveryMs = 1_000

interface RowHeadProps {
  readonly title: string
  readonly to: Route
  /** The words of the link. */
  readonly more: string
  readonly children?: ComponentChildren
}

export function RowHead({ title, to, more, children }: RowHeadProps): JSX.Element {
  return (
    <header class="home-head">
      <h2 dir="auto">
        <a href={hashOf(to)}>{title}</a>
      </h2>
      {children}
      <a class="home-more" href={hashOf(to)}>
        {more}
        <Icon name="next" />
      </a>
    </header>
  )
}

function BoardCard({ id }: { readonly id: AuctionId }): JSX.Element {
  const { auction, isStale } = useWatchedLot(id, undefined, openPageBoard(useApp()))
  if (auction === undefined) return <div class="home-waiting placeholder" aria-busy="true" />
  return (
    <>
      <LotCard lot={auction} isStale={isStale} />
      <Star lot={auction} />
    </>
  )
}

export function LotRow({ ids }: { readonly ids: readonly AuctionId[] }): JSX.Element {
  return (
    <ul class="home-lots">
      {ids.map((id) => (
        <li key={id}>
          <BoardCard id={id} />
        </li>
      ))}
    </ul>
  )
}

export const nameKind = (sale: SaleBody): string => describeKind(sale) ?? t`Timed auction`

interface SaleRowProps {
  readonly current: CurrentSale
  readonly lotIds: readonly AuctionId[]
}

export function SaleRow({ current, lotIds }: SaleRowProps): JSX.Element {
  const { id, lots, place, title } = current.sale
  const { progress } = useTick(
    (nowMs) => ({ progress: describeProgress(current, nowMs), nextChangeMs: checkEveryMs }),
    (reading) => reading.progress,
    [current],
  )
  const more = plural(lots, { one: t`1 lot`, other: t`All ${lots} lots` })
  return (
    <section class="home-row" aria-label={title}>
      <RowHead title={title} to={{ page: 'sale', id }} more={more}>
        <p class="hint">
          {nameKind(current.sale)}
          {progress && ' · '}
          <strong>{progress}</strong>
          {place && ` · ${place}`}
        </p>
      </RowHead>
      <LotRow ids={lotIds} />
    </section>
  )
}
