/**
 * Bidding on the lot that is being sold in a live sale: the price, the standing, and the next bid as one tap.
 *
 * The button ignores taps for a moment after it appears, so that a bid meant for the previous lot does not land on this one.
 * Source: spec SALE7.
 */
import type { JSX } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { Announced } from '../auction/announcements.tsx'
import type { LotState } from '../auction/lot-model.ts'
import type { SaleVisit } from '../auction/sale-visit.ts'
import { useApp } from '../base/ui/app-context.ts'
import { BidPanel } from './bid-panel.tsx'
import { useLotFeed } from './lot-feed.ts'
import './bidding.css'

interface CompactBidProps {
  readonly auctionId: AuctionId
  /** The form appears once the reader's paddle is approved. The caller shows `JoinSale`. */
  readonly visit: SaleVisit
  /** The auctioneer's announcements for this lot, oldest first. */
  readonly said?: readonly Announced[]
  /** Called with each new state. */
  readonly onChange?: (state: LotState) => void
}

export function CompactBid({ auctionId, visit, said, onChange }: CompactBidProps): JSX.Element {
  const feed = useLotFeed(useApp(), auctionId)
  const state = feed.state.value
  useLayoutEffect(() => void onChange?.(state), [state])
  return <BidPanel key={auctionId} feed={feed} visit={visit} said={said} isCompact />
}
