/**
 * Lists the lots that the reader has bid on or watches: running ones first, in order of closing, then the results.
 *
 * Source: docs/internals/spec.md LIST2, LIST4.
 */

import { useSignal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { isBiddingOpen } from '../../../protocol/auctions/advance-bids.ts'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { Total, UnitPrice } from '../../../protocol/money.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { isEnded } from '../../core/index.ts'
import { readOwnLots } from '../../core/lots/read-own-lots.ts'
import { headline } from '../auction/auction-card.ts'
import { LotTime } from '../auction/lot-card.tsx'
import { markInWords, markOf, markResult, markView, type OwnMark, outdateMark } from '../auction/own-mark.ts'
import { bidMoney, describeLotTotal } from '../base/bid-money.ts'
import { isShownHere } from '../base/rehearsal.ts'
import { hashOf } from '../base/route.ts'
import { staleAfterMs } from '../base/stale-mark.ts'
import { t } from '../base/text.ts'
import { LotPrice, Money } from '../base/ui/money.tsx'
import { Picture } from '../base/ui/picture.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { useSteadyRows } from '../base/ui/use-steady-rows.ts'
import { useWatchedLot } from '../base/ui/use-watched-lot.ts'
import { isSecret } from '../base/words.ts'
import { BidAgain } from '../notices/bid-again.tsx'
import { useFollowedLots } from './use-followed-lots.ts'
import './account.css'

const linesStep = 20

interface LineProps {
  readonly auction: AuctionView
  readonly mark: OwnMark
  readonly price: UnitPrice | null
  /** The price of the reader's purchase, which is shown instead. */
  readonly total?: Total | undefined
  readonly note?: string
  readonly time?: JSX.Element
  /** The reader has no bid on the lot. */
  readonly isOnlyWatched?: boolean
  readonly children?: ComponentChildren
}

function Line({ auction, mark, price, total, note, time, isOnlyWatched, children }: LineProps): JSX.Element {
  const { id } = auction
  const number = lotOfId(id)?.number
  const bid = total === undefined ? price : null
  const forAll = bid !== null && describeLotTotal(bid, auction)
  return (
    <li data-row={id} data-sorted={auction.status === 'open' || undefined}>
      <a class="my-bid" href={hashOf({ page: 'auction', id })}>
        <Picture item={auction.item} />
        <span class="my-bid-what">
          <span class="my-bid-mark" data-own={mark.status}>
            {isOnlyWatched ? t`Watching` : markInWords(mark)}
          </span>
          <span class="my-bid-title">
            {number !== undefined && `${t`Lot ${number}`} · `}
            <bdi>{auction.title}</bdi>
          </span>
          <span class="hint">{note}</span>
          {auction.reserve === 'not_met' && !isEnded(auction) && (
            <span class="hint">{t`Reserve not met`}</span>
          )}
        </span>
        <span class="my-bid-figures">
          {total !== undefined && <Money amount={total} currency={auction.currency} flash />}
          {bid !== null && <LotPrice amount={bid} lot={auction} flash />}
          {forAll && <span class="hint">{forAll}</span>}
          <span class="hint">{time}</span>
        </span>
      </a>
      {children}
    </li>
  )
}

const isOnlyWatched = (lot: AuctionView): boolean => markOf(lot).status === 'none'

/** A sealed bid needs an amount, and a bid on a falling price buys the lot, so both are left to the lot's page. */
const takesTap = (lot: AuctionView): boolean =>
  isBiddingOpen(lot) && !isSecret(lot) && lot.schedule === undefined

const invitesBid = (lot: AuctionView): boolean =>
  takesTap(lot) && (markOf(lot).status === 'outbid' || isOnlyWatched(lot))

/** Fallback for release 0.13.0: its servers give a written bid only in the list of the reader's bids, and not to a lot's watch. */
function addWrittenBid(lot: AuctionView, listed: AuctionView): AuctionView {
  const writtenBid = listed.you?.writtenBid
  if (writtenBid === undefined || lot.status !== 'scheduled') return lot
  return { ...lot, you: { status: 'none', ...lot.you, writtenBid } }
}

function describeBids(lot: AuctionView): string {
  const { maxBid, writtenBid } = lot.you ?? {}
  const notes = [
    maxBid !== undefined && t`Your bid: ${bidMoney(maxBid, lot)}`,
    writtenBid !== undefined && t`Left with our staff: ${bidMoney(writtenBid, lot)}`,
  ]
  return notes.filter(Boolean).join(' · ')
}

function RunningLine({
  own,
  mayBeStale,
}: {
  readonly own: AuctionView
  readonly mayBeStale: boolean
}): JSX.Element {
  const { auction: watched, isStale } = useWatchedLot(own.id, own)
  const isOutdated = isStale || mayBeStale
  // The standing and the price come from one view, so they never contradict each other.
  const latest = watched !== undefined && watched.seq >= own.seq ? watched : own
  const auction = addWrittenBid(latest, own)
  const standing = markView(auction)
  const mark = isOutdated ? outdateMark(standing) : standing
  return (
    <Line
      auction={auction}
      mark={mark}
      price={isOnlyWatched(auction) ? headline(auction, false).amount : auction.price}
      isOnlyWatched={isOnlyWatched(auction)}
      note={describeBids(auction)}
      time={isOutdated ? <span>{t`Out of date`}</span> : <LotTime lot={auction} />}
    >
      {takesTap(auction) && (
        <div class="my-bid-action">{invitesBid(auction) && !isStale && <BidAgain auction={auction} />}</div>
      )}
    </Line>
  )
}

function ResultLine({ lot }: { readonly lot: AuctionView }): JSX.Element {
  const { outcome, result } = lot
  const total = result?.cancelledTotal ?? (outcome?.type === 'won' ? outcome.total : undefined)
  return <Line auction={lot} mark={markResult(lot)} price={lot.hammerPrice ?? lot.price} total={total} />
}

/** The running lots in order of closing, the reader's results with the newest first, and the watched lots that have ended. */
function useOwnBids(buyerId: string, limit: number) {
  const { data, error, isLive } = useLive(
    (http) => readOwnLots(http, { status: 'ended', limit }),
    [buyerId, limit],
  )
  const past = data?.auctions.filter(({ id }) => isShownHere(id))
  const followed = useFollowedLots(past ?? [])
  const mayBeStale = useIsStale(isLive || past === undefined)
  if (past === undefined || followed === undefined) return { error }

  const ended = followed.filter((lot) => isEnded(lot) && isOnlyWatched(lot))
  const running = followed.filter((lot) => !ended.includes(lot))
  const results = past.filter((lot) => followed.every(({ id }) => id !== lot.id))
  return { data: { running, results, ended, mayBeStale, hasMore: data?.next !== undefined } }
}

/** Ignores the moment for which a read is not live after each write. */
function useIsStale(isLive: boolean): boolean {
  const [isStale, setStale] = useState(false)
  useLayoutEffect(() => {
    const timer = window.setTimeout(() => setStale(!isLive), isLive ? 0 : staleAfterMs)
    return () => window.clearTimeout(timer)
  }, [isLive])
  return isStale
}

export function OwnBids({ buyerId }: { readonly buyerId: string }): JSX.Element {
  const count = useSignal(linesStep)
  const { data, error } = useOwnBids(buyerId, count.value)
  const { ended = [], mayBeStale = false, results = [], running = [] } = data ?? {}
  // Rows stay in place from the first bid button until the last lot has closed, unless the order of closing changes.
  const isDefending = useRef(false)
  isDefending.current = running.some((lot) => isDefending.current || invitesBid(lot))
  const list = useSteadyRows<HTMLOListElement>(isDefending.current)
  const lines = [
    ...running.map((own) => <RunningLine key={own.id} own={own} mayBeStale={mayBeStale} />),
    ...results.map((lot) => <ResultLine key={lot.id} lot={lot} />),
    ...ended.map((lot) => <RunningLine key={lot.id} own={lot} mayBeStale={mayBeStale} />),
  ]
  return (
    <section
      class="panel stack"
      aria-labelledby="own-bids-title"
      data-steady={isDefending.current || undefined}
    >
      <h2 id="own-bids-title">{t`Your bids`}</h2>
      <ol class="my-bids" ref={list} aria-labelledby="own-bids-title" hidden={lines.length === 0}>
        {lines.slice(0, count.value)}
      </ol>
      {(lines.length > count.value || data?.hasMore) && (
        <button
          type="button"
          class="button button-wide"
          onClick={() => {
            count.value += linesStep
          }}
        >{t`Show more`}</button>
      )}
      <p class="hint" role="status" hidden={error === undefined && lines.length > 0}>
        {error ?? (data === undefined ? t`Loading…` : lines.length === 0 && t`Your bids will appear here.`)}
      </p>
      {data !== undefined && lines.length === 0 && <a class="button" href="#/">{t`Browse the lots`}</a>}
    </section>
  )
}
