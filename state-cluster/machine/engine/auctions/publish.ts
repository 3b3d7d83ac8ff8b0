/**
 * Publishes the events and queues the outbox entries of an auction.
 *
 * Invariant: an event is public and takes the auction's next `seq`, or private and repeats the last one. A public event
 * has secret facts in its `secret` field only.
 * Source: docs/internals/spec.md ENTRY3, AUCTION3, AUCTION4, OUTBOX2.
 */

import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import type { Amount } from '../../../../protocol/money.ts'
import { billOf, chargesOn } from '../../../../protocol/sales/charges.ts'
import type { ApplyContext, OutboxKind } from '../../core/domain.ts'
import { isWanted } from '../buyers/wanted.ts'
import type { Auction, Bidder } from './auction.ts'
import { listPartyIds, listPeopleOf } from './sales/party.ts'

/** The fields that all events of an auction share. */
export interface Stamp {
  readonly auctionId: AuctionId
  readonly seq: number
  readonly epoch: number
  readonly atMs: number
}

/** Takes the auction's next `seq`, for exactly one public event. */
export function stamp({ atMs, state }: ApplyContext, auction: Auction): Stamp {
  auction.seq++
  state.changes.touch(auction)
  return { auctionId: auction.id, seq: auction.seq, epoch: auction.epoch, atMs }
}

/** A private event for a bidder and the people linked to them, with the seq of the auction's last public event. */
export function publishPrivate(
  context: ApplyContext,
  type: 'outbid' | 'won' | 'lost' | 'leading',
  bidder: Bidder,
  price: Amount,
  askingBid?: Amount,
  won: { readonly quantity?: number; readonly total?: Amount } = {},
): void {
  const { auction, id } = bidder
  const { epoch, id: auctionId, seq } = auction
  const { atMs } = context
  for (const bidderId of listPartyIds(context.state, auction, id))
    if (askingBid === undefined)
      context.publish({ type, auctionId, seq, epoch, atMs, bidderId, price, ...won })
    else context.publish({ type, auctionId, seq, epoch, atMs, bidderId, price, askingBid })
}

/** Records the purchase, and publishes `sale_made`, which tells after-sale services of the sale. */
export function publishSale(context: ApplyContext, auction: Auction, winner: Bidder, won: Won): void {
  if (context.state.office.recordHammer(context, auction, winner, won)) return
  const { price, quantity } = won
  const { epoch, id: auctionId, seq, terms } = auction
  context.publish({
    type: 'sale_made',
    auctionId,
    seq,
    epoch,
    atMs: context.atMs,
    sellerId: terms.sellerId,
    winnerId: winner.id,
    currency: terms.currency,
    hammerPrice: price,
    ...(quantity !== undefined && { quantity }),
    ...chargedOn(context, auction, price),
  })
}

/** The field `charged` of a sale at this price. */
export function chargedOn({ state }: ApplyContext, auction: Auction, price: Amount) {
  const sale = state.sales.ofLot(auction)
  if (sale === undefined || !(state.group.has('ledger') || state.group.has('invoices'))) return {}
  const bill = billOf(chargesOn(sale.terms.charges, auction.terms.lotTerms?.fee), price)
  if (bill === undefined) return { charged: {} }
  const { fee, premium, tax, total } = bill
  return total === price ? {} : { charged: { premium, tax, fee } }
}

/** Queues a notification about an auction in the outbox of its owning server. */
export function notify(
  context: ApplyContext,
  kind: OutboxKind,
  auction: Auction,
  recipient?: SubjectId,
  price?: Amount,
): void {
  const { id: auctionId, owner, seq } = auction
  for (const one of recipient ? listPeopleOf(context.state, auction, recipient) : [recipient])
    if (one === undefined || isWanted(context.state, kind, owner, one))
      context.queue({ owner: owner.id, kind, atMs: context.atMs, auctionId, seq, recipient: one, price })
}

export interface Won {
  /** For all units together. */
  readonly price: Amount
  /** Only in a multi-unit auction, or for a lot with a multiplier. */
  readonly quantity?: number | undefined
  readonly isBuyNow?: boolean
}
