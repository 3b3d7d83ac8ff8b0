/** A row of the home page: a heading that leads to more, and a few cards that follow the board. */
import type { ComponentChildren, JSX } from 'preact'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { hasAuctioneer } from '../../../protocol/sales/sale-kinds.ts'
import { LotCard, Star } from '../auction/lot-card.tsx'
import { openPageBoard } from '../auction/page-board.ts'
import { describeKind, describeSchedule, findClosingTime, isSilent } from '../auction/sale-words.ts'
import { hashOf, type Route } from '../base/route.ts'
import { plural, t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { useTick } from '../base/ui/countdown.tsx'
import { Icon } from '../base/ui/icon.tsx'
import { useWatchedLot } from '../base/ui/use-watched-lot.ts'
import { momentInWords } from '../base/words.ts'
import { type CurrentSale, isBeingCalled, isClosingNow } from './arrangement.ts'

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

/** Whether the sale's closing time has passed, and says nothing about the lots that are left. */
function hasOutlivedClose(current: CurrentSale, nowMs: number): boolean {
  const { sale } = current
  const hasPassed = (findClosingTime(sale) ?? Infinity) <= nowMs
  return hasPassed && (sale.sections !== undefined || !isClosingNow(current, nowMs))
}

/** How far a sale that has begun has come, in a few words. */
function describeProgress(current: CurrentSale, nowMs: number): string | undefined {
  const { sale, summary } = current
  if (sale.pausedAt !== undefined) return t`Paused`
  if (isBeingCalled(current, nowMs)) return t`Live now`
  if ((hasAuctioneer(sale) && summary.open === 0) || hasOutlivedClose(current, nowMs)) {
    const count = summary.count - summary.over
    return plural(count, { one: t`1 lot to go`, other: t`${count} lots to go` })
  }

  const closesAt = findClosingTime(sale)
  if (closesAt === undefined || sale.sections !== undefined) return describeSchedule(sale, undefined, nowMs)
  if (closesAt <= nowMs) return t`Lots are closing now`
  const dayOf = (atMs: number): string => momentInWords(atMs, sale.timeZone, 'day')
  if (dayOf(closesAt) !== dayOf(nowMs)) return describeSchedule(sale, undefined, nowMs)

  const time = momentInWords(closesAt, sale.timeZone, 'zonedMinute')
  return isSilent(sale) ? t`Closes at ${time}` : t`Closes from ${time}`
}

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
