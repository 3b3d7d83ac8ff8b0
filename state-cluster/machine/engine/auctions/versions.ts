/**
 * Writes the versions of lots and of conditions of sale to the history, and queues the notices of corrections.
 *
 * Invariant: nothing that is written here depends on whether a hidden bid or maximum exists while its auction runs, because
 * the ledger's size is public.
 * Source: docs/internals/spec.md PROOF1, PROOF4, PROOF5.
 */

import { pickMultiplier } from '../../../../protocol/auctions/multiplier.ts'
import type { AuctionId } from '../../../../protocol/ids.ts'
import type { ApplyContext } from '../../core/domain.ts'
import type { Auction } from './auction.ts'
import type { Correction } from './edits/revision.ts'
import { notify } from './publish.ts'
import { showsAdvanceBids } from './sales/live/advance-bids.ts'
import type { Sale } from './sales/sales.ts'

export function recordTerms(context: ApplyContext, auction: Auction, reason?: string): void {
  const { id: auctionId, terms } = auction
  const { bidsOnLadder, buyNow, currency, durationMs, increments, item, openingBid } = terms
  const { own, reserve, sellerId, softClose, tags, title, version } = terms
  const lotFee = terms.lotTerms?.fee
  context.publish({
    type: 'terms_recorded',
    auctionId,
    atMs: context.atMs,
    format: terms.format.name,
    sellerId,
    title,
    currency,
    openingBid,
    durationMs,
    increments,
    bidsOnLadder,
    ...(own !== undefined && { formatTerms: own }),
    ...(reserve !== undefined && { reserve }),
    ...(buyNow !== undefined && { buyNow }),
    ...(softClose !== undefined && { softClose }),
    ...(item !== undefined && { item }),
    ...(terms.chargeClass !== undefined && { chargeClass: terms.chargeClass }),
    ...pickMultiplier(terms),
    ...(showsAdvanceBids(context.state, auction) && { showsAdvanceBids: true }),
    ...(version > 1 && { version, tags, ...(lotFee !== undefined && { lotFee }) }),
    ...(reason !== undefined && { reason }),
  })
}

/**
 * Call before an edit replaces the terms. The first version is normally written at the end of the entry that creates the
 * auction, and only to an open ledger. Otherwise this is the last chance to keep it.
 */
export function keepFirstVersion(context: ApplyContext, auction: Auction): void {
  if (auction.terms.version > 1) return
  const isUnrecorded =
    !context.state.ledger.isOpen ||
    context.events.some(
      (one) => one.type === 'act_done' && one.object === auction.id && one.act === 'create_auction',
    )
  if (isUnrecorded) recordTerms(context, auction)
}

/** Call after an edit. A reason that is not public is in the edit's audit event only. */
export function recordEdit(
  context: ApplyContext,
  auction: Auction,
  correction: Correction | undefined,
): void {
  recordTerms(context, auction, correction?.reason)
  if (correction !== undefined) notify(context, 'LOT_CORRECTED', auction)
}

/** Call when a sale is published, and whenever its `conditionsVersion` rises afterwards. */
export function recordConditions(context: ApplyContext, sale: Sale, reason?: string): void {
  const { atMs, state } = context
  const { conditionsVersion: version, id: saleId, terms } = sale
  const { charges, conditions, currency } = terms
  const isWorthKeeping = state.ledger.isOpen || conditions !== undefined || version > 1
  if (!state.group.has('catalogue') || !isWorthKeeping) return
  context.publish({
    type: 'conditions_recorded',
    saleId,
    atMs,
    version,
    currency,
    charges,
    ...(conditions !== undefined && { conditions }),
    ...(reason !== undefined && { reason }),
  })
  if (version === 1) return
  const running = sale
    .lotsAfter(undefined, sale.lots.size)
    .map((id) => state.auctions.inMemory(id))
    .find((lot) => lot?.hasEnded === false)
  if (running === undefined) return
  const auctionId = saleId as string as AuctionId
  context.queue({
    owner: running.owner.id,
    kind: 'CONDITIONS_CORRECTED',
    atMs,
    auctionId,
    seq: undefined,
    recipient: undefined,
    price: undefined,
  })
}
