/** The words and the order of auctions on cards and in lists. Pure. */
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { UnitPrice } from '../../../protocol/money.ts'
import { isEnded } from '../../core/index.ts'
import { labelBid } from '../base/bid-money.ts'
import { t } from '../base/text.ts'

const statusWords: Readonly<Record<AuctionView['status'], string>> = {
  scheduled: t`Upcoming`,
  open: t`Open`,
  paused: t`Paused`,
  sold: t`Sold`,
  passed: t`Unsold`,
  cancelled: t`Withdrawn`,
}

/** The one word for a status, for guests and staff alike. A lot is withdrawn, but a standalone auction is cancelled. */
export function statusInWords(status: AuctionView['status'], isLot = true): string {
  return status === 'cancelled' && !isLot ? t`Cancelled` : statusWords[status]
}

interface Headline {
  readonly label: string
  readonly amount: UnitPrice
}

/** Returns the main amount to show for an auction, with its label. */
export function headline(auction: AuctionView, isStale: boolean): Headline {
  const { amount, label } = chooseHeadline(auction, isStale)
  return { amount, label: labelBid(label, auction) }
}

function chooseHeadline(auction: AuctionView, isStale: boolean): Headline {
  if (auction.status === 'sold' && auction.price !== null)
    return { label: t`Sold for`, amount: auction.price }
  if (auction.status === 'cancelled') return { label: t`Opening bid`, amount: auction.openingBid }
  if (auction.price !== null) {
    const label = auction.status === 'passed' ? t`Best bid` : isStale ? t`Last known bid` : t`Current bid`
    return { label, amount: auction.price }
  }
  if (auction.schedule !== undefined) return { label: t`Price now`, amount: auction.askingBid }
  return { label: t`Opening bid`, amount: auction.openingBid }
}

const runningOrder: readonly string[] = ['open', 'paused', 'scheduled']

/** Sorts open and then paused auctions by their closing time, then upcoming ones by their opening time, then the latest results. */
export function byRelevance(a: AuctionView, b: AuctionView): number {
  const rank = (one: AuctionView): number =>
    isEnded(one) ? runningOrder.length : runningOrder.indexOf(one.status)
  const time = (one: AuctionView): number =>
    isEnded(one) ? -one.closesAt : one.status === 'scheduled' ? one.opensAt : one.closesAt
  return rank(a) - rank(b) || time(a) - time(b)
}
