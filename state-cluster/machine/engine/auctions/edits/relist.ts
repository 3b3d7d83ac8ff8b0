/**
 * Gives the number of a withdrawn lot to a new lot. create-auction.ts calls this module.
 *
 * The new lot is the next version of the same auction, so the id keeps one history without a gap: the withdrawn lot's bids,
 * its cancellation, and then the new lot. It starts with no bid, extension or correction.
 *
 * Source: docs/internals/spec.md EDIT8.
 */
import { lotOfId } from '../../../../../protocol/sales/lots.ts'
import type { ApplyContext } from '../../../core/domain.ts'
import type { Auction } from '../auction.ts'
import { tellSale } from '../sales/follow-lot.ts'
import { Terms } from '../stored-terms.ts'
import { keepFirstVersion } from '../versions.ts'
import { publishEdit, voidBids } from './edit-auction.ts'

/** Gives the withdrawn lot the terms, times and owner of `fresh`, and returns it. The caller opens it if it is due. */
export function relist(context: ApplyContext, withdrawn: Auction, fresh: Auction): Auction {
  const { closesAtMs, opensAtMs, owner } = fresh
  const terms = fresh.terms.asRequested()
  const { atMs, state } = context
  const { auctions, changes, house, interned, retention, sales } = state
  const auction = auctions.unarchive(withdrawn)
  const { id, ordinal, sellerId, version } = auction.terms
  retention.reopened(auction.endedPosition)
  changes.touchQuietly(retention)
  auction.epoch = Math.max(auction.epoch + (owner.id === auction.owner.id ? 0 : 1), house.timelineEpoch)
  auction.owner = owner
  auction.opensAtMs = opensAtMs
  auction.closesAtMs = closesAtMs
  auction.extensions = 0
  auction.softExtensions = 0
  auction.recoveredMs = undefined
  auction.waitedMs = undefined
  auction.postponedAtMs = undefined
  auction.overtimeMs = undefined
  auction.clock = undefined
  auctions.reopen(auction)
  auctions.setStatus(auction, 'scheduled')
  voidBids(context, auction)
  // The new lot is no correction of the old one.
  for (const bidder of auction.bidders) {
    Object.assign(bidder, { binding: undefined, withdrawals: undefined, lowered: undefined })
    const { capped, cappedBid, cut, hasBidInFull, limitChanges, ...onLot } = bidder.onLot ?? {}
    if ((capped ?? cappedBid ?? cut ?? hasBidInFull ?? limitChanges) !== undefined) bidder.onLot = onLot
  }
  keepFirstVersion(context, auction)
  const revision = { version: version + 1, corrections: [], reserveCuts: 0, relistedSeq: auction.seq + 1 }
  auctions.replaceTerms(auction, Terms.of(interned, id, terms, { ordinal, sellerId, revision }))
  publishEdit(context, auction, [], undefined)
  const sale = sales.ofLot(auction)
  if (sale === undefined) return auction
  if (sale.lastOver === lotOfId(id)?.number) sale.lastOver = undefined
  changes.touch(sale)
  if (opensAtMs > atMs) tellSale(context, auction, sale)
  return auction
}
