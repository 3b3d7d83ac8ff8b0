/**
 * Bidding on the lot that is being sold in a live sale: the price, the standing, and the next bid as one tap.
 *
 * The button ignores taps for a moment after it appears, so that a bid meant for the previous lot does not land on this one.
 * Source: spec SALE7.
 */
import type { ComponentChildren, JSX } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { isEnded } from '../../core/index.ts'
import type { Announced } from '../auction/announcements.tsx'
import { takesBids } from '../auction/bid-words.ts'
import type { LotState } from '../auction/lot-model.ts'
import type { SaleVisit } from '../auction/sale-visit.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { BidBar, BidStatus } from './bid-bar.tsx'
import { BidPanel } from './bid-panel.tsx'
import { useLotFeed } from './lot-feed.ts'
import './bidding.css'
import './bid-bar.css'

interface CompactBidProps {
  readonly lot: AuctionView
  /** The form appears once the reader's paddle is approved. The caller shows `JoinSale`. */
  readonly visit: SaleVisit
  /** The auctioneer's announcements for this lot, oldest first. */
  readonly said?: readonly Announced[]
  /** A phone keeps the button at the bottom of its screen, also between two lots. */
  readonly isPinned: boolean
  /** The number of the previous lot, if the reader won it. The auctioneer may have left no time to read that. */
  readonly wonLot: string | undefined
  /** Renders what stands beside the price. It keeps its place while the lot loads. */
  readonly renderBeside?: (state: LotState) => ComponentChildren
  /** Called with each new state. */
  readonly onChange?: (state: LotState) => void
}

export function CompactBid(props: CompactBidProps): JSX.Element {
  const { lot, visit, said, isPinned, wonLot, renderBeside, onChange } = props
  const feed = useLotFeed(useApp(), lot.id)
  const state = feed.state.value
  useLayoutEffect(() => void onChange?.(state), [state])

  const isIdle = state.auction === undefined || !takesBids(state.auction)
  const news = wonLot !== undefined && state.you.status === 'none' && (
    <mark data-tone="good">{t`You won lot ${wonLot}`}</mark>
  )
  const beside = renderBeside?.(state)
  return (
    <>
      <BidPanel feed={feed} visit={visit} said={said} news={news} besidePrice={beside} isCompact />
      {state.auction === undefined && beside}
      {isPinned && isIdle && <IdleBar state={state} auction={state.auction ?? lot} />}
    </>
  )
}

/** Keeps the button's place while the lot takes no bids, so that a late tap does not open whatever lies beneath. */
function IdleBar({
  state,
  auction,
}: {
  readonly state: LotState
  readonly auction: AuctionView
}): JSX.Element {
  const reason = isEnded(auction) ? t`Bidding has closed` : t`One moment, please`
  return (
    <BidBar auction={auction}>
      <BidStatus state={state} auction={auction}>
        {state.you.status === 'won' && <mark data-tone="good">{t`You won`}</mark>}
      </BidStatus>
      <button type="button" class="button button-tall bid-button" aria-disabled="true">
        {reason}
      </button>
    </BidBar>
  )
}
