/**
 * Derives the audit records of a log entry (dossiers and trails, see events.ts) from its other events.
 *
 * Invariant: nothing is written while the ledger is not open, and nothing of a sealed bid before `bids_opened`.
 * Source: docs/internals/spec.md LEDGER4, SEALED2.
 */

import { type AuctionId, isId } from '../../../../protocol/ids.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import type { ApplyContext } from '../../core/domain.ts'
import { type Auction, aliasOf } from '../auctions/auction.ts'
import { pickVersions } from '../auctions/bid-versions.ts'
import { standingBidders } from '../auctions/lifecycle.ts'
import { recordTerms } from '../auctions/versions.ts'
import type { ActFacts } from '../house/acts.ts'

export function recordEntry(context: ApplyContext): void {
  const { events, state } = context
  if (!state.ledger.isOpen) return
  for (let at = 0, end = events.length; at < end; at++) {
    const event = events[at]
    if (event?.type === 'act_done') fileAct(context, event, state.group.eventsMade + 1 + at)
    else if (event?.type === 'bids_opened') unseal(context, auctionOf(context, event.auctionId))
  }
}

/** Also finds an auction that this entry archived, which happens when too many have ended. */
function auctionOf({ state: { auctions } }: ApplyContext, id: AuctionId): Auction | undefined {
  return auctions.inMemory(id) ?? auctions.justArchived.get(id)
}

function fileAct(context: ApplyContext, facts: ActFacts, actAt: number): void {
  const { act, object = '' } = facts
  const { atMs } = context
  const auction = auctionOf(context, object as AuctionId)
  if (auction !== undefined) {
    if (act === 'create_auction' && auction.terms.version === 1) recordTerms(context, auction)
    context.publish({ type: 'act_filed', auctionId: auction.id, atMs, actAt })
  }
  for (const trailId of new Set(idsOf(facts, auction)))
    if (isId(trailId)) context.publish({ type: 'act_indexed', trailId, atMs, actAt })
}

/** The ids under which an audit event is indexed, in addition to its auction. */
function idsOf({ act, actor, object, request }: ActFacts, auction: Auction | undefined): readonly unknown[] {
  // The object of an act on a paddle is `SALE/NUMBER`.
  if (auction === undefined) return [actor, request, object?.split('/')[0]]
  if (act === 'create_auction') return [actor, lotOfId(auction.id)?.saleId]
  // A cancellation leaves no event in the leader's account stream, so it is indexed under that bidder.
  return [actor, request, act === 'cancel_auction' && auction.highBidder?.id]
}

function unseal(context: ApplyContext, auction: Auction | undefined): void {
  if (auction === undefined) return
  for (const bidder of standingBidders(auction)) {
    const { id: bidderId, maxBid: amount, offers, order } = bidder
    const bid = {
      bidder: aliasOf(bidder),
      order,
      bidderId,
      amount,
      offers,
      ...pickVersions(offers.at(-1) ?? bidder.binding),
    }
    context.publish({ type: 'bid_unsealed', auctionId: auction.id, atMs: context.atMs, ...bid })
  }
}
