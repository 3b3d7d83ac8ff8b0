/**
 * Gives the leading floor bid of a timed lot to another bidder: it is retracted, and taken again at the same amount.
 *
 * Invariant: nothing here depends on a hidden amount, because a floor bid leads only above every maximum.
 * Source: docs/internals/spec.md GUEST9.
 */
import type { RequestId, SubjectId } from '../../../../../protocol/ids.ts'
import type { ApplyContext, DomainState } from '../../../core/domain.ts'
import { publishStaffAct } from '../../house/acts.ts'
import type { Auction, Bidder } from '../auction.ts'
import { countsBetweenRungs } from '../bid-origins.ts'
import { hasBid } from '../last-bid.ts'
import { isPastClose, softClose } from '../lifecycle.ts'
import type { LotState } from '../lot-state.ts'
import { recordBid } from '../place-bid.ts'
import { publishPrivate } from '../publish.ts'
import { findBiddingId } from '../sales/party.ts'
import { resolveBids, type StandingBid } from './standing-bids.ts'
import { forgetLastRequest, publishRetraction, readBids, strikeBids } from './strike-bids.ts'

/** A lot that an auctioneer calls, or that is paused or closing, keeps its bids as they are. */
export const takesHandOver = (auction: Auction, atMs: number): boolean =>
  auction.status === 'open' && auction.terms.isLive !== true && !isPastClose(auction, atMs)

export interface HandOver {
  readonly auction: Auction
  readonly bidderId: SubjectId
  /** All that count. The last one moves. */
  readonly bids: readonly StandingBid[]
}

const isFull = ({ limits }: DomainState, auction: Auction, bidderId: SubjectId): boolean =>
  auction.bidderOf(bidderId) === undefined && auction.bidders.length >= limits.biddersMax

/** `undefined` if the lot would not take that bid from this person. The caller checks their admission and limit. */
export function planHandOver(context: ApplyContext, auction: Auction, toId: SubjectId): HandOver | undefined {
  const { atMs, state } = context
  const bidderId = findBiddingId(state, auction, toId)
  const bids = readBids(context, auction)
  if ('ok' in bids || isFull(state, auction, bidderId)) return undefined
  const before = resolveBids(auction, bids.slice(0, -1))
  const bid = {
    bidder: before.standings.get(bidderId),
    amount: auction.price ?? 0,
    kind: 'exact',
    isInFull: countsBetweenRungs(state, auction, auction.price ?? 0),
    atMs,
  } as const
  const decision = auction.format.decideBid(before, bid)
  const isSame = decision.isAccepted && decision.leads && decision.price === auction.price
  return isSame ? { auction, bidderId, bids } : undefined
}

export function handOverLead(
  context: ApplyContext,
  { auction, bidderId, bids }: HandOver,
  actor: { readonly subject: SubjectId; readonly requestId: RequestId; readonly operator: boolean },
): void {
  const { id: auctionId, lot, price = 0 } = auction
  const via = lot?.source === 'telephone' ? 'telephone' : 'room'
  const struck = strikeBids(context, auction, bids.slice(-1), resolveBids(auction, bids.slice(0, -1)))
  const former = struck[0] as Bidder
  // The underbidder leads only within this entry, and is not told so.
  publishRetraction(context, former, auction.highBidder)
  const bid = { amount: price, kind: 'exact' } as const
  const isInFull = countsBetweenRungs(context.state, auction, price)
  const { askingBid, bidder } = recordBid(
    context,
    auction,
    { ...bid, type: 'place_bid', subject: bidderId, requestId: actor.requestId, auctionId },
    { ...bid, leads: true, price, maxBid: price, isInFull, via },
  )
  auction.lot = {
    ...(auction.lot as LotState),
    floorLeads: true,
    ...(via === 'telephone' && { source: via }),
  }
  forgetLastRequest(context.state, bidder)
  publishPrivate(context, 'leading', bidder, price, askingBid)
  if (hasBid(former)) publishPrivate(context, 'outbid', former, price, askingBid)
  softClose(context, auction, true)
  // The offline audit accepts a retraction only with its act.
  for (const type of ['retract_bid', 'place_floor_bid'])
    publishStaffAct(context, { ...actor, type }, auctionId)
}
