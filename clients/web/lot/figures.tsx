/**
 * An auction's price and time left, and their announcement to screen readers.
 *
 * Only the server decides that an auction has ended. At zero the clock shows "closing", or "unknown" while the
 * server is silent.
 */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { isEnded } from '../../core/index.ts'
import { headline, statusInWords } from '../auction/auction-card.ts'
import { bidMoney, describeLotTotal } from '../base/bid-money.ts'
import { countdown } from '../base/countdown.ts'
import { plural, t } from '../base/text.ts'
import { useLotApp } from '../base/ui/app-context.ts'
import { useTick } from '../base/ui/countdown.tsx'
import { LotPrice } from '../base/ui/money.tsx'
import { aliasInWords, bidsInWords, momentInWords } from '../base/words.ts'

const announceEveryMs = 3_000

interface FigureProps {
  readonly auction: AuctionView
  /** The view may be out of date. */
  readonly isStale: boolean
}

/** `alias` is the reader's own, where it is known. */
export function Price({
  auction,
  isStale,
  alias,
}: FigureProps & { readonly alias: string | undefined }): JSX.Element {
  const { label, amount } = headline(auction, isStale)
  const bidder = auction.status === 'cancelled' ? null : (auction.winner ?? auction.highBidder)
  const facts = [
    describeLotTotal(amount, auction),
    bidder !== null && (bidder === alias ? t`You` : aliasInWords(bidder)),
    bidsInWords(auction),
    !isEnded(auction) && { none: '', met: t`Reserve met`, not_met: t`Reserve not met` }[auction.reserve],
  ]
  return (
    <div>
      <p class="figure-label">{label}</p>
      <p class="lot-price">
        <LotPrice amount={amount} lot={auction} flash />
      </p>
      <p class="lot-high-bidder">{facts.filter(Boolean).join(' · ')}</p>
    </div>
  )
}

function explainClose({
  closingGroup,
  extendedByOutage,
  extensions,
  live,
}: FigureProps['auction']): string | false {
  if (extendedByOutage && extensions > 0)
    return t`Extended after an interruption on our side, so that everybody has time to bid`
  // Taking a group's turn counts as an extension, although bidders never saw an earlier close.
  // closing-group.tsx explains such a close, because only it knows whether other lots are left in the group.
  if (closingGroup !== undefined && !live) return false
  return (
    extensions > 0 && plural(extensions, { one: t`Extended once`, other: t`Extended ${extensions} times` })
  )
}

export function Clock({
  auction,
  isStale,
  timeZone,
}: FigureProps & { readonly timeZone?: string | undefined }): JSX.Element {
  const { session } = useLotApp()
  const { closesAt, status } = auction
  const ended = (): string =>
    closesAt > session.serverNowMs() ? t`Ended early` : momentInWords(closesAt, timeZone)
  return (
    <div class="lot-clock">
      <p class="figure-label">{labelClock(auction, isStale)}</p>
      {(status === 'scheduled' || status === 'open') && <TimeLeft auction={auction} isStale={isStale} />}
      <p class="lot-time-note">
        {isEnded(auction) && ended()}
        {status === 'open' && explainClose(auction)}
      </p>
    </div>
  )
}

function TimeLeft({ auction, isStale }: FigureProps): JSX.Element {
  const isScheduled = auction.status === 'scheduled'
  const to = isScheduled ? auction.opensAt : auction.closesAt
  const { text, urgency, words } = useTick(
    (nowMs) => countdown(to - nowMs),
    (left) => left.text,
    [to],
  )
  const over = isStale ? t`Unknown` : isScheduled ? t`Opening…` : t`Closing…`
  return (
    <p class="lot-time" role="timer" translate={urgency === 'over'} aria-label={words} data-urgency={urgency}>
      {urgency === 'over' ? over : text}
    </p>
  )
}

function labelClock(auction: AuctionView, isStale: boolean): string {
  if (auction.status === 'scheduled') return isStale ? t`Was due to open in` : t`Opens in`
  if (auction.revealing === true && !isStale) return t`Time to reveal bids`
  if (auction.status === 'open') return isStale ? t`Was due to close in` : t`Closes in`
  return auction.status === 'paused' ? t`Paused` : t`Ended`
}

/**
 * Announces changes to screen readers, at most once per `announceEveryMs`, except for the end of the auction.
 * The latest price is always announced. An announcement that may be out of date is removed.
 */
export function PriceAnnouncer({ auction, isStale }: FigureProps): JSX.Element {
  const text = useSignal('')
  const said = useRef({ seq: auction.seq, atMs: Number.NEGATIVE_INFINITY })
  useLayoutEffect(() => {
    if (isStale) text.value = ''
    if (isStale || auction.seq === said.current.seq) return undefined
    const waitMs = isEnded(auction) ? 0 : said.current.atMs + announceEveryMs - performance.now()
    const timer = window.setTimeout(() => {
      const { label, amount } = headline(auction, false)
      said.current = { seq: auction.seq, atMs: performance.now() }
      text.value = `${label} ${bidMoney(amount, auction)}. ${statusInWords(auction.status, lotOfId(auction.id) !== undefined)}.`
    }, waitMs)
    return () => window.clearTimeout(timer)
  }, [auction.seq, isStale])
  return (
    <p class="visually-hidden" aria-live="polite">
      {text}
    </p>
  )
}
