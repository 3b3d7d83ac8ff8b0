/** Shows the newest notice at the bottom of the screen, and the others on request. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auction-view.ts'
import { lotOfId } from '../../../protocol/lots.ts'
import { sentenceFor } from '../base/app.ts'
import { money } from '../base/money-text.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/mount.tsx'
import { isSecret, unitsOf } from '../base/words.ts'
import { acceptedWords, rejectedWords } from '../lot/bid-words.ts'
import type { BidNotice, BidNotices } from './bid-notices.ts'

/** A button that has just appeared or changed its amount ignores taps, which were meant for what was there before. */
const settleMs = 600

function nameLot({ id, title }: AuctionView): string {
  const lot = lotOfId(id)
  return lot === undefined ? title : `${t`Lot ${lot.number}`} · ${title}`
}

function headline({ kind, auction }: BidNotice): string {
  if (kind === 'outbid') return t`You have been outbid`
  if (kind === 'corrected') return t`A lot was corrected after you bid`
  if (kind === 'conditions') return t`The conditions of sale changed after you bid.`
  const { hammerPrice, currency } = auction
  return hammerPrice == null || unitsOf(auction) !== undefined
    ? t`You won`
    : t`You won at ${money(hammerPrice, currency)}`
}

export function NoticeList({ tracker }: { readonly tracker: BidNotices }): JSX.Element {
  const isExpanded = useSignal(false)
  const notices = tracker.notices.value
  if (notices.length < 2 && isExpanded.peek()) isExpanded.value = false
  return (
    <>
      {/* Always present, because screen readers announce only changes inside an existing live region. */}
      <div class="notice-list" aria-live="polite" aria-relevant="additions">
        {(isExpanded.value ? notices : notices.slice(0, 1)).map((notice) => (
          <Notice key={notice.key} notice={notice} tracker={tracker} />
        ))}
      </div>
      {notices.length > 1 && (
        <div class="notice notice-more">
          <button
            type="button"
            class="button button-quiet button-small"
            aria-expanded={isExpanded.value}
            onClick={() => {
              isExpanded.value = !isExpanded.value
            }}
          >
            {isExpanded.value ? t`Show fewer` : t`Show ${notices.length - 1} more`}
          </button>
          <button
            type="button"
            class="button button-quiet button-small"
            onClick={() => tracker.dismiss(notices)}
          >
            {t`Dismiss all`}
          </button>
        </div>
      )}
    </>
  )
}

export function DismissButton({
  about,
  onPress,
}: {
  readonly about: string
  readonly onPress: () => void
}): JSX.Element {
  return (
    <button
      type="button"
      class="button button-quiet notice-dismiss"
      aria-label={t`Dismiss: ${about}`}
      onClick={onPress}
    >
      ×
    </button>
  )
}

function Notice({
  notice,
  tracker,
}: {
  readonly notice: BidNotice
  readonly tracker: BidNotices
}): JSX.Element {
  const { auction, kind } = notice
  return (
    <div class="notice" data-kind={kind}>
      <p class="notice-text">
        <strong>{headline(notice)}</strong>{' '}
        <a href={hashOf({ page: 'auction', id: auction.id })}>{nameLot(auction)}</a>
      </p>
      <DismissButton about={nameLot(auction)} onPress={() => tracker.dismiss([notice])} />
      {kind === 'outbid' && !isSecret(auction) && <BidAgain auction={auction} tracker={tracker} />}
    </div>
  )
}

function BidAgain({
  auction,
  tracker,
}: {
  readonly auction: AuctionView
  readonly tracker: BidNotices
}): JSX.Element {
  const { say, session } = useApp()
  const { askingBid: amount, currency, id: auctionId, version } = auction
  const readyAmount = useSignal<number | undefined>(undefined)
  const isSending = useSignal(false)
  useLayoutEffect(() => {
    const timer = window.setTimeout(() => {
      readyAmount.value = amount
    }, settleMs)
    return () => window.clearTimeout(timer)
  }, [amount])
  const isReady = readyAmount.value === amount && !isSending.value

  async function bid(): Promise<void> {
    isSending.value = true
    try {
      const outcome = await session.placeBid({ auctionId, amount, kind: 'max', ...(version && { version }) })
      if (outcome.type === 'bid_rejected') say(rejectedWords(outcome.code, outcome.askingBid, auction), 'bad')
      else if (outcome.you.status === 'outbid') say(t`Another bidder is still ahead of you.`, 'bad')
      else {
        say(acceptedWords(outcome.you, outcome.you, auction), 'good')
        tracker.remove(auctionId)
      }
    } catch (error) {
      say(sentenceFor(error), 'bad')
    } finally {
      isSending.value = false
      tracker.refresh()
      document.dispatchEvent(new Event('noticebid'))
    }
  }

  return (
    <button
      type="button"
      class="button button-primary notice-action"
      aria-disabled={!isReady}
      onClick={() => isReady && !isSending.value && void bid()}
    >
      {t`Bid ${money(amount, currency)}`}
    </button>
  )
}
