/**
 * Keeps an auction's public view up to date by applying its events.
 *
 * Applying events to a snapshot gives the same view as a fresh snapshot, for every field that events carry
 * (auction-state.machine.test.ts checks this). Events must be applied in order, which `Watch` ensures.
 */
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { nextFallAfter, type PriceSchedule, priceAt } from '../../../protocol/auctions/price-schedule.ts'
import { correctionsMax } from '../../../protocol/limits.ts'
import type { UnitPrice } from '../../../protocol/money.ts'
import type { PublicEventFrame } from '../../../protocol/socket/server-frames.ts'

/** A lot is about to close from this long before its deadline. */
const nearCloseMs = 30_000

const unsold = { buyNow: null, hammerPrice: null, winner: null } as const

/**
 * The asking bid at a given server time (epoch ms). A descending price drops without events, so it is
 * computed from the schedule, in the same way as on the server.
 */
export function askingBidAt({ askingBid, schedule, status }: AuctionView, atMs: number): UnitPrice {
  return schedule === undefined || status !== 'open' ? askingBid : priceAt(schedule, atMs)
}

/**
 * The view at a given server time (epoch ms), and the ms until its next price drop (`Infinity` if there is
 * none).
 */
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

/** Applies the price schedule of an event that starts, pauses or shifts a descending price. */
function clocked(
  view: AuctionView,
  { schedule, serverTime }: { readonly schedule?: PriceSchedule; readonly serverTime: number },
): AuctionView {
  return schedule === undefined ? view : { ...view, schedule, askingBid: priceAt(schedule, serverTime) }
}

/** Clears `revealing`, because an ended auction has no bids left to reveal. */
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

/** Returns the view after an event. A bid removes the buy-now price, unless the reserve is still not met. */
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
    case 'auction_extended': {
      const extended = { ...moved, closesAt: event.closesAt, extensions: view.extensions + 1 }
      return clocked(event.reason === 'outage' ? { ...extended, extendedByOutage: true } : extended, event)
    }
    case 'reveal_started':
      return { ...moved, status: 'open', closesAt: event.closesAt, revealing: true }
    case 'auction_paused':
      return clocked({ ...moved, status: 'paused' }, event)
    case 'bids_opened':
      return { ...moved, bidCount: event.bidCount, reserve: event.reserve }
    case 'auction_sold': {
      const { allocations, hammerPrice, onPaper, winner } = event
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
        ...(onPaper && { onPaper }),
      }
    }
    case 'bid_retracted': {
      const { askingBid, bidCount, buyNow = null, highBidder = null, price = null, reserve } = event
      return { ...moved, price, askingBid, bidCount, highBidder, reserve, buyNow }
    }
    case 'lot_reopened': {
      const { askingBid, buyNow = null, closesAt, opensAt } = event
      const { atClose, hammerPrice, onPaper, winner, ...open } = moved
      const reopened = { ...open, ...event.restored, closesAt, askingBid, buyNow }
      return opensAt ? { ...reopened, status: 'scheduled', opensAt } : { ...reopened, status: 'open' }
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

/**
 * Whether an event leaves out a change of the view. A price that no bid has made may meet the reserve, and its undoing may
 * miss it again. A reopening also undoes any correction of the result.
 */
export function outdatesView({ atClose, price, reserve }: AuctionView, event: PublicEventFrame): boolean {
  if (event.type === 'auction_sold') return reserve === 'not_met' && event.hammerPrice !== price
  if (event.type !== 'lot_reopened') return false
  return atClose !== undefined || (reserve === 'met' && event.restored !== undefined)
}

/** Whether a lot is about to close, or is on the block in a live sale, where it can close at any moment. */
export function isNearClose(view: AuctionView | undefined, serverNowMs: number): boolean {
  return view?.status === 'open' && (view.live || view.closesAt - serverNowMs <= nearCloseMs)
}

/** Whether an auction has ended: sold, passed or cancelled. */
export function isEnded(view: AuctionView): boolean {
  return view.status === 'sold' || view.status === 'passed' || view.status === 'cancelled'
}
