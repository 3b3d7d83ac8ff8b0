/**
 * The reveal phase: the time between the close of bidding and the result, in which bidders reveal their
 * commitments.
 *
 * The auction stays `open` with a new deadline, so pauses, extensions and outages work as in any auction. A
 * commitment that is not revealed does not count in the result.
 *
 * Source: docs/internals/spec.md COMMIT3, COMMIT5, COMMIT6, COMMIT10.
 */
import type { ApplyContext } from '../../../core/domain.ts'
import type { Auction, Bidder } from '../auction.ts'
import { notify, publishPrivate, stamp } from '../publish.ts'
import { depositOf, revealForMsOf } from './terms.ts'

const isCommitted = ({ commitment }: Bidder): boolean => commitment !== undefined

/** Called at the close. Starts the reveal phase if there are commitments, and returns whether it did. */
export function beginReveal(context: ApplyContext, auction: Auction): boolean {
  const revealForMs = revealForMsOf(auction)
  if (revealForMs === undefined || auction.isRevealing || !auction.bidders.some(isCommitted)) return false
  const { auctions, limits } = context.state
  auction.isRevealing = true
  auction.pausedAtMs = undefined
  auctions.moveClose(auction, Math.min(context.atMs + revealForMs, limits.closesAtMsMax))
  auctions.setStatus(auction, 'open')
  const closesAt = auction.closesAtMs
  const stamped = stamp(context, auction)
  context.publish({ type: 'reveal_started', ...stamped, closesAt })
  for (const { id: bidderId } of auction.bidders.filter(isCommitted))
    context.publish({ type: 'reveal_due', ...stamped, bidderId, closesAt })
  notify(context, 'REVEAL_BID', auction)
  return true
}

/** Called at the end of the phase. Voids the unrevealed bids and returns their bidders. */
export function dropUnrevealed({ state }: ApplyContext, auction: Auction): readonly Bidder[] {
  if (!auction.isRevealing) return []
  const unrevealed = auction.bidders.filter(isCommitted)
  for (const bidder of unrevealed) {
    bidder.order = 0
    state.changes.touch(bidder)
  }
  return unrevealed
}

/** The fields of `bids_opened` that describe unrevealed bids. */
export function forfeitsOf(
  auction: Auction,
  unrevealed: readonly Bidder[],
): { readonly unrevealed?: number; readonly forfeited?: number } {
  const { length } = unrevealed
  return length === 0 ? {} : { unrevealed: length, forfeited: length * depositOf(auction) }
}

/** Tells a bidder who did not reveal that it has lost, and publishes the forfeit of its deposit. */
export function publishForfeit(context: ApplyContext, bidder: Bidder): void {
  const { auction, id: payerId } = bidder
  const { epoch, id: auctionId, seq, terms } = auction
  publishPrivate(context, 'lost', bidder, auction.price ?? 0)
  const deposit = depositOf(auction)
  if (deposit === 0) return
  const { currency, sellerId } = terms
  const { atMs } = context
  const type = 'deposit_forfeited'
  context.publish({ type, auctionId, seq, epoch, atMs, sellerId, payerId, currency, deposit })
}
