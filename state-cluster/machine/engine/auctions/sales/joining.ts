/**
 * Decides whether the staff of a sale may see who holds a paddle.
 *
 * A seller can give a paddle to any buyer id, and can place floor bids for it, so neither counts. A person joins a sale by asking
 * for a paddle, by bidding in person, or by being added by somebody who may already see them.
 */
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import type { ApplyContext, DomainState, Reply } from '../../../core/domain.ts'
import type { Bidder } from '../auction.ts'
import { isKnownToBid } from '../visibility.ts'
import type { Paddle } from './sales.ts'

/** How much the staff see of a person: nothing but the id, the name, or the name and the contact details. */
export type Disclosure = 'id' | 'name' | 'contact'

export function join({ changes, group }: DomainState, paddle: Paddle): void {
  if (paddle.hasJoined === true || !group.has('people')) return
  paddle.hasJoined = true
  paddle.hasOwnBid = undefined
  changes.touch(paddle)
}

/** Wraps a command with which bidders bid in person. The bidder joins when the lot ends (follow-lot.ts). */
export function notingOwnBid<C extends { readonly auctionId: AuctionId; readonly subject: SubjectId }>(
  run: (context: ApplyContext, command: C) => Reply,
): (context: ApplyContext, command: C) => Reply {
  return (context, command) => {
    const reply = run(context, command)
    const { state } = context
    if (!reply.ok || state.sales.size === 0) return reply
    const auction = state.auctions.inMemory(command.auctionId)
    const paddle = auction && state.sales.ofLot(auction)?.paddleOf(command.subject)
    if (paddle === undefined || paddle.hasJoined === true || !state.group.has('people')) return reply
    paddle.hasOwnBid = true
    state.changes.touch(paddle)
    if (auction?.hasEnded) join(state, paddle)
    return reply
  }
}

/**
 * A hidden bid discloses nothing yet, because a name that appeared would reveal the bid. Nobody recorded who asked for a paddle
 * before the feature `people`, so those paddles show the name alone.
 */
export function disclosureOf({ bidderId, claims, hasJoined, hasOwnBid }: Paddle): Disclosure {
  if (hasJoined) return 'contact'
  if (hasOwnBid && [...claims.keys()].some((lot) => isKnownToBid(lot.bidderOf(bidderId) as Bidder)))
    return 'contact'
  return hasJoined === undefined ? 'name' : 'id'
}
