/**
 * An auction's public view, kept up to date from its events. Invariant: the view after a snapshot and the events
 * after it is the view that a new snapshot would show, in every field that events carry (a test compares them
 * with the house's own). It trusts its caller that events come in order; `Watch` sees to that.
 */
import type { AuctionView } from '../../protocol/auction-view.ts'
import { correctionsMax } from '../../protocol/limits.ts'
import type { Amount } from '../../protocol/money.ts'
import { nextFallAfter, type PriceSchedule, priceAt } from '../../protocol/price-schedule.ts'
import type { PublicEventFrame } from '../../protocol/server-frames.ts'

const unsold = { buyNow: null, hammerPrice: null, winner: null } as const

/**
 * The asking bid at a moment of the house (epoch ms). A price that falls by the clock falls without an event: until the next
 * one this is the amount that the house computes.
 */
export function askingBidAt({ askingBid, schedule, status }: AuctionView, atMs: number): Amount {
  return schedule === undefined || status !== 'open' ? askingBid : priceAt(schedule, atMs)
}

/** The view at a moment of the house (epoch ms), and in how many ms its price falls next: `Infinity` where it does not. */
export function viewAt(
  view: AuctionView,
  atMs: number,
): { readonly view: AuctionView; readonly nextMs: number } {
  const { schedule, status } = view
  if (schedule === undefined || status !== 'open') return { view, nextMs: Number.POSITIVE_INFINITY }
  const nextAt = nextFallAfter(schedule, atMs) ?? Number.POSITIVE_INFINITY
  const askingBid = priceAt(schedule, atMs)
  return { view: askingBid === view.askingBid ? view : { ...view, askingBid }, nextMs: nextAt - atMs }
}

/** The view after an event that starts, stops or moves the clock of its price. */
function clocked(
  view: AuctionView,
  { schedule, serverTime }: { readonly schedule?: PriceSchedule; readonly serverTime: number },
): AuctionView {
  return schedule === undefined ? view : { ...view, schedule, askingBid: priceAt(schedule, serverTime) }
}

/** Nothing is left to reveal in an auction that is over. */
function over({ revealing: _, ...view }: AuctionView): AuctionView {
  return view
}

function edited(
  view: AuctionView,
  { auction, correction }: Extract<PublicEventFrame, { type: 'auction_edited' }>,
): AuctionView {
  const { epoch, id, owner, ranking, sellerId, seq, you } = view
  const isNewLot = auction.relistedSeq === seq
  const earlier = isNewLot ? [] : (view.corrections ?? [])
  const corrections = correction === undefined ? earlier : [...earlier, correction].slice(-correctionsMax)
  const after = { ...auction, id, seq, epoch, owner, sellerId, corrections }
  if (isNewLot || correction?.voidsBids) return { ...after, ...(you && { you: { status: 'none' } }) }
  return { ...after, ...(ranking && { ranking }), ...(you && { you }) }
}

/** The view after one more event. The buy-now price goes with the first bid, or when the reserve is met. */
export function applyEvent(view: AuctionView, event: PublicEventFrame): AuctionView {
  const moved: AuctionView = { ...view, seq: event.seq, epoch: event.epoch }
  switch (event.type) {
    case 'bid_placed': {
      const { price, askingBid, bidCount, highBidder, reserve } = event
      const bid = { ...moved, price, askingBid, bidCount, highBidder, reserve }
      return reserve === 'not_met' ? bid : { ...bid, buyNow: null }
    }
    case 'auction_opened':
    case 'auction_resumed':
      return clocked({ ...moved, status: 'open', closesAt: event.closesAt }, event)
    case 'auction_extended':
      return clocked({ ...moved, closesAt: event.closesAt, extensions: view.extensions + 1 }, event)
    case 'reveal_started':
      return { ...moved, status: 'open', closesAt: event.closesAt, revealing: true }
    case 'auction_paused':
      return clocked({ ...moved, status: 'paused' }, event)
    case 'bids_opened':
      return { ...moved, bidCount: event.bidCount, reserve: event.reserve }
    case 'auction_sold': {
      const { allocations, hammerPrice, winner } = event
      const units = allocations === undefined ? {} : { allocations }
      return {
        ...over(moved),
        status: 'sold',
        price: hammerPrice,
        highBidder: winner,
        buyNow: null,
        hammerPrice,
        winner,
        ...units,
      }
    }
    case 'bid_retracted': {
      const { askingBid, bidCount, buyNow = null, highBidder = null, price = null, reserve } = event
      return { ...moved, price, askingBid, bidCount, highBidder, reserve, buyNow }
    }
    case 'lot_reopened': {
      const { askingBid, buyNow = null, closesAt } = event
      const { hammerPrice: _, winner: __, ...open } = moved
      return { ...open, status: 'open', closesAt, askingBid, buyNow }
    }
    case 'auction_edited':
      return edited(moved, event)
    case 'asking_bid_set':
      return { ...moved, askingBid: event.askingBid }
    case 'auction_passed':
      return { ...over(moved), askingBid: askingBidAt(view, event.serverTime), status: 'passed', ...unsold }
    case 'auction_cancelled':
      return {
        ...over(moved),
        askingBid: askingBidAt(view, event.serverTime),
        status: 'cancelled',
        ...unsold,
      }
  }
}

/** Whether an auction has ended: sold, passed or cancelled. */
export function isEnded(view: AuctionView): boolean {
  return view.status === 'sold' || view.status === 'passed' || view.status === 'cancelled'
}
