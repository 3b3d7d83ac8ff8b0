/**
 * The bids of an auction: a chart, the latest bids, and a button for earlier ones.
 *
 * An amount stands only beside the bidder who bid it. The chart's code is loaded once there are two bids and the
 * chart is near the screen.
 */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { areBidsSealed } from '../../../protocol/auctions/formats.ts'
import { asBidOn } from '../../../protocol/auctions/lot-prices.ts'
import { isEnded } from '../../core/lots/auction-state.ts'
import {
  type HistoryLine,
  hasPriceFallen,
  listHistory,
  nameLeadingLine,
} from '../../core/lots/bid-history.ts'
import { isOwnLine, type LotState } from '../auction/lot-model.ts'
import { labelBid, unitMoney } from '../base/bid-money.ts'
import { ago } from '../base/countdown.ts'
import { t } from '../base/text.ts'
import { useTick } from '../base/ui/countdown.tsx'
import { useModule } from '../base/ui/use-module.ts'
import { aliasInWords, sentenceOf } from '../base/words.ts'
import type { LotFeed } from './lot-feed.ts'

const bidsAtFirst = 8
const bidsPerPress = 100

const notes: Readonly<Record<HistoryLine['kind'], string>> = {
  bid: '',
  outbid: t`immediately outbid`,
  automatic: t`automatic bid`,
  raised: t`changed their limit`,
}

const lowerings = {
  link: t`The price has since been lowered, because two bidders now share a paddle.`,
  removal: t`The price has since been lowered, because staff removed bids.`,
  result: t`Staff recorded the sale at a lower price.`,
}

export function BidHistory({
  feed,
  auction,
}: {
  readonly feed: LotFeed
  readonly auction: AuctionView
}): JSX.Element {
  const state = feed.state.value
  const { hasEarlier, history } = state
  const count = useSignal(bidsAtFirst)
  const isLoading = useSignal(false)
  const oldest = history.at(-count.value)?.seq ?? 0
  // A line depends on the bids before it.
  const bids = history
    .slice(-count.value - bidsPerPress)
    .map(({ atMs, ...bid }) => ({ ...bid, serverTime: atMs }))
  const lines = nameLeadingLine(listHistory(bids), auction).filter(({ seq }) => seq >= oldest)
  // A corrected purchase changes the price, but not what was bid.
  const bidPrice = auction.atClose === undefined ? auction.price : auction.atClose.hammerPrice
  const { ages } = useTick(
    (nowMs) => ({ ages: lines.map(({ serverTime }) => ago(nowMs - serverTime)), nextChangeMs: 1_000 }),
    (reading) => reading.ages.join(),
    [history, count.value],
  )

  async function showEarlier(): Promise<void> {
    count.value += bidsPerPress
    if (!hasEarlier || history.length >= count.value) return
    isLoading.value = true
    await feed.requests.loadEarlier()
    isLoading.value = false
  }

  const own = lines.map((line) => isOwnLine(state, line))
  const rows = lines.map(({ amount, bidder, kind, retracted, seq, serverTime }, at) => (
    <li key={`${seq} ${kind}`} class="history-row" data-own={own[at] || undefined} data-retracted={retracted}>
      <div class="history-name">
        <span class="history-who">{own[at] ? t`You` : aliasInWords(bidder)}</span>
        <span class="history-note">{retracted ? t`retracted` : notes[kind]}</span>
      </div>
      <span class="history-price">{amount !== undefined && unitMoney(amount, asBidOn(auction))}</span>
      <time class="history-when" dateTime={new Date(serverTime).toISOString()}>
        {ages[at]}
      </time>
    </li>
  ))
  return (
    <section class="lot-section" aria-labelledby="bids-title">
      <h2 id="bids-title">{labelBid(t`Bids`, asBidOn(auction))}</h2>
      {history.length === 0 && <p class="hint">{explainNoBids(state, auction)}</p>}
      {auction.format === 'english' && bidPrice != null && hasPriceFallen(bids, bidPrice) && (
        <p class="hint">{lowerings[bids.findLast(({ retracted }) => !retracted)?.repricedBy ?? 'result']}</p>
      )}
      <ol class="history" aria-label={t`Bids, newest first`}>
        {rows.reverse()}
      </ol>
      {(hasEarlier || history.length > count.value) && (
        <button
          type="button"
          class="button button-quiet"
          onClick={() => isLoading.value || void showEarlier()}
        >
          {t`Show earlier bids`}
        </button>
      )}
      <ChartPlace state={state} auction={auction} />
    </section>
  )
}

function explainNoBids({ isRemoved }: LotState, auction: AuctionView): string {
  if (isRemoved) return sentenceOf('history_removed')
  if (areBidsSealed(auction)) return t`Bids in this auction are sealed, so they are not listed.`
  if (isEnded(auction)) return t`No bids`
  return auction.schedule === undefined ? t`No bids yet` : t`The first bid wins at the current price.`
}

function ChartPlace({
  state,
  auction,
}: {
  readonly state: LotState
  readonly auction: AuctionView
}): JSX.Element {
  const box = useRef<HTMLDivElement>(null)
  const isNear = useSignal(false)
  useLayoutEffect(() => {
    const nearing = new IntersectionObserver(
      (entries) => {
        isNear.value = entries.at(-1)?.isIntersecting === true
      },
      { rootMargin: '400px' },
    )
    if (box.current !== null) nearing.observe(box.current)
    return () => nearing.disconnect()
  }, [])
  const wasNear = useRef(false)
  wasNear.current ||= isNear.value
  const chart = useModule(wasNear.current && state.history.length > 1, () => import('./price-chart.tsx'))
  return (
    <div class="chart-box" ref={box}>
      {chart && <chart.PriceChart state={state} auction={auction} isPaused={!isNear.value} />}
    </div>
  )
}
