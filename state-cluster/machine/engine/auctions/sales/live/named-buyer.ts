/**
 * Sells a lot to a paddle that the staff name, at the hammer or from paper, and undoes that when the lot is reopened.
 *
 * Invariant: a named buyer passes the checks of a floor bid, at public prices, and has not bid in person.
 * Source: docs/internals/spec.md LIVE5, LIVE6, LIVE9.
 */
import type { SubjectId } from '../../../../../../protocol/ids.ts'
import type { Amount } from '../../../../../../protocol/money.ts'
import type { ApplyContext, DomainState, Rejected } from '../../../../core/domain.ts'
import { refuse } from '../../../../core/refuse.ts'
import { publishStaffAct } from '../../../house/acts.ts'
import type { Auction, Bidder } from '../../auction.ts'
import { sell } from '../../lifecycle.ts'
import type { LotState } from '../../lot-state.ts'
import type { Managed } from '../../managed.ts'
import { refuseBeyondLimit, refuseStranger } from '../bidder-checks.ts'
import { findBiddingId } from '../party.ts'
import { findOrAddBidder, nameBidder } from './names.ts'

/** The holder of a paddle, if they may bid on this lot. Refused: not_admitted · bidder_blocked · related_account. */
export function findHolder(state: DomainState, auction: Auction, paddle: number): SubjectId | Rejected {
  const bidderId = state.sales.ofLot(auction)?.paddleNumbered(paddle)?.bidderId
  return bidderId === undefined
    ? refuse('not_admitted')
    : (refuseStranger(state, auction, bidderId) ?? findBiddingId(state, auction, bidderId))
}

/**
 * Checks that staff may sell the lot to this bidder at this price. Rejects with `limit_exceeded` if the lot cannot
 * take another bidder, `amount_invalid` if the bill would exceed the largest amount, and `over_limit` if the price
 * would take the paddle over its spending limit.
 */
export function refusePrice(
  state: DomainState,
  auction: Auction,
  bidderId: SubjectId,
  price: Amount,
): Rejected | undefined {
  const isFull = auction.bidderOf(bidderId) === undefined && auction.bidders.length >= state.limits.biddersMax
  return isFull ? refuse('limit_exceeded') : refuseBeyondLimit(state, auction, bidderId, price, true)
}

export const isBelowReserve = ({ terms }: Auction, price: Amount): boolean => price < (terms.reserve ?? 0)

export function publishBelowReserve(context: ApplyContext, command: Managed): void {
  publishStaffAct(context, { ...command, type: 'sell_below_reserve' }, command.auctionId)
}

/** Records an audit event if the price is below the reserve. Call it before the lot is sold. */
export function noteReserve(context: ApplyContext, auction: Auction, price: Amount, command: Managed): void {
  if (!isBelowReserve(auction, price)) return
  auction.lot = { ...(auction.lot as LotState), soldBelowReserve: true }
  publishBelowReserve(context, command)
}

interface SaleOptions {
  readonly holdsWin?: boolean
  readonly onPaper?: boolean
  /** When the lot was due to open, if it has not. */
  readonly opensAtMs?: number | undefined
}

export function sellToNamed(
  context: ApplyContext,
  auction: Auction,
  bidderId: SubjectId,
  price: Amount,
  { holdsWin = false, onPaper = false, opensAtMs }: SaleOptions = {},
): void {
  const { state } = context
  const lot = auction.lot as LotState
  const buyer = findOrAddBidder(state, auction, bidderId)
  const { maxBid, maxSeq, order } = buyer
  const named = {
    maxBid,
    maxSeq,
    order,
    ...(buyer.onLot?.name !== undefined && { name: buyer.onLot.name }),
    ...(auction.price !== undefined && { price: auction.price }),
    ...(auction.highBidder && { highBidder: auction.highBidder.alias }),
    ...(onPaper && { onPaper }),
    ...(opensAtMs !== undefined && state.group.has('waiting_book') && { opensAtMs }),
  }
  // Count a retraction, because the buyer's row will no longer show its last request.
  auction.lot = { ...lot, retractions: lot.retractions + 1, named }
  Object.assign(buyer, { maxBid: price, maxSeq: auction.seq + 1, order: 0, requestA: 0, requestB: 0 })
  nameBidder(state, buyer)
  state.buyers.noteBid(bidderId)
  state.changes.touch(buyer)
  sell(context, auction, { winner: buyer, price, holdsWin })
}

/** Who would lead if the lot were reopened, at what price and with what maximum. */
export function findRestoredLead({ bidders, highBidder, lot, price, winner }: Auction) {
  const named = lot?.named
  if (named === undefined) return { leader: highBidder, price, maxBid: highBidder?.maxBid ?? 0 }
  const leader = named.highBidder === undefined ? undefined : bidders[named.highBidder - 1]
  return { leader, price: named.price, maxBid: (leader === winner ? named : leader)?.maxBid ?? 0 }
}

/**
 * If staff named the lot's buyer, restores the previous leader and price, and returns true.
 * Call it first when a lot is reopened.
 */
export function restoreBidding({ changes }: DomainState, auction: Auction): boolean {
  const { leader, price } = findRestoredLead(auction)
  const { named, soldBelowReserve: _, ...lot } = auction.lot as LotState
  auction.lot = lot
  if (named === undefined) return false
  const buyer = auction.winner as Bidder
  Object.assign(buyer, { maxBid: named.maxBid, maxSeq: named.maxSeq, order: named.order })
  if (named.name !== undefined) buyer.onLot = { ...buyer.onLot, name: named.name }
  changes.touch(buyer)
  auction.highBidder = leader
  auction.price = price
  return true
}
