/** The bar around a bid button, and its status line. `bid-bar.css` pins it to the bottom of a phone's screen. */
import type { ComponentChildren, JSX } from 'preact'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { headline } from '../auction/auction-card.ts'
import { isStale, type LotState } from '../auction/lot-model.ts'
import { t } from '../base/text.ts'
import { LotPrice } from '../base/ui/money.tsx'

/** Tells the styles how tall the bar is, so that notices stand above a pinned one. */
function reportHeight(bar: HTMLElement | null): (() => void) | undefined {
  if (!bar?.closest('.page')) return undefined

  const observer = new ResizeObserver(() =>
    document.body.style.setProperty('--bid-bar-height', `${bar.clientHeight}px`),
  )
  observer.observe(bar)
  return () => observer.disconnect()
}

interface BidBarProps {
  readonly auction: AuctionView
  /** The reader is typing an amount, so the bar stays under the field, clear of the keyboard. */
  readonly isTyped?: boolean
  readonly children: ComponentChildren
}

export function BidBar({ auction, isTyped, children }: BidBarProps): JSX.Element {
  return (
    <div class="bid-bar" ref={reportHeight} data-live={auction.live} data-typed={isTyped || undefined}>
      {children}
    </div>
  )
}

interface BidStatusProps {
  readonly state: LotState
  readonly auction: AuctionView
  /** A few words of news about a live lot. */
  readonly children?: ComponentChildren
}

/** The price and the reader's standing in a few words. Screen readers get both from the panel. */
export function BidStatus({ state, auction, children }: BidStatusProps): JSX.Element {
  const { label, amount } = headline(auction, isStale(state))
  const status = isStale(state) ? 'none' : state.you.status
  return (
    <div class="bid-bar-summary" aria-hidden="true">
      {auction.live && <span>{t`Lot ${lotOfId(auction.id)?.number ?? ''}`}</span>}
      <span data-own={status}>
        {status === 'winning' ? t`You lead at` : status === 'outbid' ? t`Outbid at` : label}
      </span>
      <LotPrice amount={amount} lot={auction} short />
      {auction.live && children}
    </div>
  )
}
