/** The picture card of a lot or an auction, and the grid that keeps the cards near the screen up to date. */

import type { JSX } from 'preact'
import { useLayoutEffect, useMemo, useState } from 'preact/hooks'
import { isBiddingOpen } from '../../../protocol/auctions/advance-bids.ts'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { detailsOf } from '../../../protocol/auctions/lot-details.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { isEnded } from '../../core/index.ts'
import { shortMoney } from '../base/money-text.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp, useLotApp } from '../base/ui/app-context.ts'
import { Countdown } from '../base/ui/countdown.tsx'
import { Icon } from '../base/ui/icon.tsx'
import { LotPrice } from '../base/ui/money.tsx'
import { Picture } from '../base/ui/picture.tsx'
import { useShared } from '../base/ui/use-shared.ts'
import { useWatchedLot } from '../base/ui/use-watched-lot.ts'
import { VirtualList } from '../base/ui/virtual-list.tsx'
import { bidsInWords, nameLot } from '../base/words.ts'
import { shareWatchList } from './account-watch-list.ts'
import { byRelevance, headline, statusInWords } from './auction-card.ts'
import { markCard, markInWords, type OwnMark, outdateMark } from './own-mark.ts'
import { openPageBoard } from './page-board.ts'
import '../browse/browse.css'

/** A card joins the board only after it has been near the screen this long, so that scrolling past it causes no server load. */
const stayMs = 300

interface LotCardProps {
  readonly lot: AuctionView
  readonly isStale?: boolean
  readonly mark?: OwnMark | undefined
  /** The lot is a draft, which has no clock yet. */
  readonly isDraft?: boolean | undefined
  /** Names the lot's sale, in a list that mixes sales. */
  readonly saleTitle?: string | undefined
}

/** The time left, or the status when no clock is running. */
export function LotTime({ lot }: { readonly lot: AuctionView }): JSX.Element {
  const { closesAt, live, opensAt, revealing, status } = lot
  if (revealing) return <span>{t`Revealing bids`}</span>
  if (status === 'open' && !live) return <Countdown to={closesAt} />
  if (status === 'scheduled' && !live)
    return <Countdown to={opensAt} calm over={t`Opening`} words={(left) => t`Opens in ${left}`} />
  return <span data-status={status}>{statusInWords(status, lotOfId(lot.id) !== undefined)}</span>
}

/** Until a lot has a bid, its estimate says more than "No bids yet". */
function describeInterest(lot: AuctionView): string {
  const { estimate } = detailsOf(lot.item)
  if (lot.bidCount > 0 || isEnded(lot) || typeof estimate !== 'object') return bidsInWords(lot)
  return t`Est. ${shortMoney(estimate.low, lot.currency)}–${shortMoney(estimate.high, lot.currency)}`
}

export function LotCard({ lot, isStale = false, mark, isDraft, saleTitle }: LotCardProps): JSX.Element {
  const number = lotOfId(lot.id)?.number
  const isOutdated = isStale && !isEnded(lot)
  const { amount, label } = headline(lot, isOutdated)
  const own = isOutdated ? outdateMark(markCard(lot, mark)) : markCard(lot, mark)
  const hasTime = !isDraft && !(lot.live && lot.status === 'scheduled')
  return (
    <a
      class="lot-card"
      href={hashOf({ page: 'auction', id: lot.id })}
      data-status={lot.status}
      data-stale={isOutdated || undefined}
    >
      <Picture item={lot.item} />
      {number !== undefined && (
        <span class="lot-card-number">
          {t`Lot ${number}`}
          {saleTitle && ` · ${saleTitle}`}
        </span>
      )}
      <span class="lot-card-body">
        <span class="lot-card-title" dir="auto">
          {lot.title}
        </span>
        <span class="lot-card-label">
          {label}
          {isBiddingOpen(lot) && lot.reserve === 'not_met' && ` · ${t`Reserve not met`}`}
        </span>
        <LotPrice class="lot-card-price" amount={amount} lot={lot} short flash />
        <span class="lot-card-foot">
          <span>{describeInterest(lot)}</span>
          {isOutdated ? <span>{t`Out of date`}</span> : hasTime && <LotTime lot={lot} />}
        </span>
      </span>
      {own.status !== 'none' && (
        <span class="lot-card-own" data-own={own.status}>
          {markInWords(own)}
        </span>
      )}
    </a>
  )
}

interface WatchedCardProps extends Pick<LotCardProps, 'lot' | 'mark' | 'saleTitle'> {
  /** Called with each newer view of the lot. */
  readonly learned?: (lot: AuctionView) => void
}

export function WatchedCard({ lot, learned, mark, saleTitle }: WatchedCardProps): JSX.Element {
  const [hasStayed, setStayed] = useState(false)
  useLayoutEffect(() => {
    const timer = window.setTimeout(() => setStayed(true), stayMs)
    return () => window.clearTimeout(timer)
  }, [])
  const board = openPageBoard(useLotApp())
  const { auction = lot, isStale } = useWatchedLot(hasStayed ? lot.id : undefined, lot, board)
  useLayoutEffect(() => {
    if (auction.seq > lot.seq) learned?.(auction)
  }, [auction])
  return (
    <>
      <LotCard lot={hasStayed ? auction : lot} isStale={isStale} mark={mark} saleTitle={saleTitle} />
      <Star lot={auction} />
    </>
  )
}

/** Lies over a card's corner, outside its link. A lot that has ended can only leave the watch list. */
export function Star({ lot }: { readonly lot: AuctionView }): JSX.Element | null {
  const app = useApp()
  const list = useShared(() => shareWatchList(app))
  const isWatched = list.ids.value.includes(lot.id)
  if (isEnded(lot) && !isWatched) return null
  return (
    <button
      type="button"
      class="lot-card-star"
      aria-label={t`Watch ${nameLot(lot)}`}
      aria-pressed={isWatched}
      onClick={() => list.toggle(lot.id)}
    >
      <Icon name="star" />
    </button>
  )
}

interface LotGridProps {
  /** Lower ranks come first, before the usual order applies. */
  readonly rank?: ((lot: AuctionView) => number) | undefined
  readonly label: string
  readonly lots: readonly AuctionView[]
  /** By the sale's id. */
  readonly saleTitles?: ReadonlyMap<string, string | undefined> | undefined
}

/** Sorts only when lots come, go or change their status, so that a bid does not move a card under the reader's finger. */
export function LotGrid({ label, lots, rank = () => 0, saleTitles }: LotGridProps): JSX.Element {
  const members = lots
    .map(({ id, status }) => `${id} ${status}`)
    .sort()
    .join()
  const order = useMemo(() => lots.toSorted((a, b) => rank(a) - rank(b) || byRelevance(a, b)), [members])
  const sorted = useMemo(() => {
    const latest = new Map(lots.map((lot) => [lot.id, lot]))
    return order.map((lot) => latest.get(lot.id) ?? lot)
  }, [lots])
  return (
    <div class="lot-grid-frame">
      <VirtualList class="lot-cards" label={label} items={sorted} keyOf={({ id }) => id}>
        {(lot) => <WatchedCard lot={lot} saleTitle={saleTitles?.get(lotOfId(lot.id)?.saleId ?? '')} />}
      </VirtualList>
    </div>
  )
}
