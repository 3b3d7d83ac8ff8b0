/**
 * The lots that follow a live lot, and how far away the reader's own next one is.
 *
 * Both come from what the page has anyway: the catalogue's summary, its cards and the board.
 */
import type { JSX } from 'preact'
import { useLayoutEffect, useMemo } from 'preact/hooks'
import type { AuctionView } from '../../../../protocol/auctions/auction-view.ts'
import type { AuctionId, SaleId } from '../../../../protocol/ids.ts'
import { lotIdOf, lotOfId } from '../../../../protocol/sales/lots.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { shareWatchList } from '../../auction/account-watch-list.ts'
import { headline } from '../../auction/auction-card.ts'
import { describeCallTime } from '../../auction/call-time.ts'
import { markCard, markInWords, type OwnMark, type OwnMarks, outdateMark } from '../../auction/own-mark.ts'
import { openPageBoard } from '../../auction/page-board.ts'
import { numberOf } from '../../auction/sale-lots.ts'
import { findLiveUntil } from '../../auction/sale-progress.ts'
import { hashOf } from '../../base/route.ts'
import { plural, t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Icon } from '../../base/ui/icon.tsx'
import { LotPrice } from '../../base/ui/money.tsx'
import { Picture } from '../../base/ui/picture.tsx'
import { useShared } from '../../base/ui/use-shared.ts'
import { useWatchedLot } from '../../base/ui/use-watched-lot.ts'
import { nameLot } from '../../base/words.ts'
import type { ShownLots } from '../shown-lots.ts'
import { listLotsAfter } from './lot-queue.ts'

const lotsShown = 3

interface QueueProps {
  /** The featured lot. */
  readonly front: AuctionView
  readonly lots: ShownLots
  readonly marks: OwnMarks
}

/** The lots after the featured one. `undefined` until the summary has arrived. */
function useQueue({ front, lots }: QueueProps): readonly AuctionId[] | undefined {
  // A new summary raises the revision, which renders this component again.
  const revision = lots.revision.value
  return useMemo(() => {
    const { summary } = lots
    if (summary === undefined) return undefined
    const saleId = lotOfId(front.id)?.saleId as SaleId
    return listLotsAfter(numberOf(front), summary).map((number) => lotIdOf(saleId, number))
  }, [front.id, revision])
}

interface NextLotProps {
  readonly card: AuctionView
  readonly mark: OwnMark | undefined
}

function NextLot({ card, mark }: NextLotProps): JSX.Element {
  const { auction: lot = card, isStale } = useWatchedLot(card.id, card, openPageBoard(useApp()))
  const { amount, label } = headline(lot, isStale)
  const own = isStale ? outdateMark(markCard(lot, mark)) : markCard(lot, mark)
  return (
    <a class="next-lot" href={hashOf({ page: 'auction', id: lot.id })}>
      <Picture item={lot.item} />
      <span class="next-lot-title" dir="auto">
        {nameLot(lot)}
      </span>
      <span class="next-lot-facts">
        <span data-own={own.status}>{markInWords(own) || label}</span>
        <LotPrice amount={amount} lot={lot} short flash />
      </span>
    </a>
  )
}

export function NextLots(props: QueueProps): JSX.Element | null {
  const { lots, marks } = props
  const next = useQueue(props)?.slice(0, lotsShown)
  useLayoutEffect(() => {
    const hides = next?.map((id) => lots.show(id, lots.ids)) ?? []
    return () => {
      for (const hide of hides) hide()
    }
  }, [lots, next?.join()])
  if (next === undefined) return null

  // A row belongs to its lot, so a press that began on one lot cannot end on another.
  const rows = next.map((id) => {
    const card = lots.get(id)
    return <li key={id}>{card && <NextLot card={card} mark={marks.get(id)} />}</li>
  })
  return (
    <div class="next-lots">
      <h3 id="next-lots-title" class="live-title">{t`Coming up`}</h3>
      {rows.length === 0 ? (
        <p class="live-empty">{t`This is the last lot.`}</p>
      ) : (
        <ol aria-labelledby="next-lots-title">{rows}</ol>
      )}
    </div>
  )
}

interface TurnProps extends QueueProps {
  readonly sale: SaleBody | null | undefined
}

/** Says when a lot will be called, unless the auctioneer is already on the way to it. */
function useWaitWords({ front, lots, sale }: TurnProps, id: AuctionId | undefined): string | undefined {
  const nowMs = useApp().session.serverNowMs()
  // Only the lot's card names its section.
  const hasSections = sale?.sections !== undefined
  useLayoutEffect(() => (id && hasSections ? lots.show(id, lots.ids) : undefined), [lots, id, hasSections])
  if (id === undefined) return undefined

  const { section } = lots.get(id) ?? front
  const liveUntilMs = front.status === 'scheduled' ? findLiveUntil(lots.summary?.live) : Infinity
  if (liveUntilMs > nowMs && section === front.section) return undefined

  const number = lotOfId(id)?.number ?? ''
  const callTime = describeCallTime(sale, section, nowMs)
  if (callTime !== undefined) return t`Your lot ${number}: from ${callTime}`
  return liveUntilMs === 0 ? t`Your lot ${number} waits for the sale to start` : undefined
}

/** The reader's own lots are those with their bid, and those on their watch list. */
export function OwnTurn(props: TurnProps): JSX.Element {
  const { front, marks } = props
  const app = useApp()
  const watched = new Set(useShared(() => shareWatchList(app)).ids.value)
  const queue = useQueue(props)
  const waiting = queue && front.status === 'scheduled' ? [front.id, ...queue] : (queue ?? [])
  const at = waiting.findIndex((id) => watched.has(id) || (marks.get(id)?.status ?? 'none') !== 'none')

  const id = waiting[at]
  const number = (id && lotOfId(id)?.number) ?? ''
  const waitWords = useWaitWords(props, id)
  const isNext = at === 0 && waitWords === undefined
  const words = isNext
    ? t`Your lot ${number} is next`
    : (waitWords ?? t`Your lot ${number} is ${at + 1} lots away`)
  const count = waiting.length
  return (
    <>
      {id !== undefined && (
        <a key={id} class="own-turn" href={hashOf({ page: 'auction', id })} data-next={isNext || undefined}>
          <Icon name="clock" />
          <span>{words}</span>
        </a>
      )}
      {id === undefined && count > 0 && (
        <p class="own-turn">{plural(count, { one: t`1 lot to go`, other: t`${count} lots to go` })}</p>
      )}
      {/* A listener is told once for each of their lots, and not at every call. */}
      <p class="visually-hidden" aria-live="polite">
        {isNext && words}
      </p>
    </>
  )
}
