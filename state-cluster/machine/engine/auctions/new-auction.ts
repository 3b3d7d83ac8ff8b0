/**
 * Builds an auction from valid terms and adds it to the state. Creating, publishing and previewing a lot share this code.
 *
 * Source: docs/internals/spec.md AUCTION2, OPEN1, DRAFT3.
 */

import { noDeadlineMs } from '../../../../protocol/sales/sale-modes.ts'
import type { ApplyContext, DomainState } from '../../core/domain.ts'
import { Auction, type Owner } from './auction.ts'
import type { CreateAuction } from './commands.ts'
import { resolveIncrements } from './edits/plan-edit.ts'
import { relist } from './edits/relist.ts'
import { open } from './lifecycle.ts'
import { notify } from './publish.ts'
import { followChange } from './sales/closing-groups.ts'
import { addLot } from './sales/lots.ts'
import { findClose, makeRoom, saleOfLotId, withSaleDefaults } from './sales/schedule.ts'
import { Terms } from './stored-terms.ts'

type NewAuction = Pick<CreateAuction, 'auctionId' | 'closesAtMs' | 'subject' | 'terms'>

/** Whether the group can take `count` more auctions that have these distinct tags between them. */
export function hasCapacity(
  { auctions, limits, tags }: DomainState,
  count: number,
  used: readonly string[],
): boolean {
  return (
    auctions.size + count <= limits.auctionsMax && tags.size + tags.countNew(used) <= limits.distinctTagsMax
  )
}

/** Does not change the state. */
export function buildAuction(state: DomainState, given: NewAuction, owner: Owner, atMs: number): Auction {
  const { auctionId, closesAtMs: exactMs = 0, subject: sellerId } = given
  const terms = withSaleDefaults(given.terms, saleOfLotId(state, auctionId))
  const opensAtMs = Math.max(terms.opensAtMs ?? atMs, atMs)
  const ordinal = state.auctions.made.auctions + 1
  const own = Terms.of(state.interned, auctionId, resolveIncrements(state, terms), { ordinal, sellerId })
  const status = opensAtMs > atMs ? 'scheduled' : 'open'
  if (terms.isLive) return new Auction(own, owner, { status, opensAtMs, closesAtMs: noDeadlineMs })
  const isExact = opensAtMs < exactMs && exactMs <= state.limits.closesAtMsMax
  const closesAtMs = isExact ? exactMs : findClose(state, auctionId, terms, opensAtMs)
  return new Auction(own, owner, { status, opensAtMs, closesAtMs })
}

/** `audit` publishes the audit event, which precedes the auction's own events. `withdrawn` is the lot whose number it takes. */
export function addAuction(
  context: ApplyContext,
  given: NewAuction,
  owner: Owner,
  audit: () => void,
  withdrawn?: Auction,
): Auction {
  const { atMs, state } = context
  const fresh = buildAuction(state, given, owner, atMs)
  const auction = withdrawn === undefined ? add(state, fresh) : relist(context, withdrawn, fresh)
  makeRoom(context, auction)
  audit()
  if (fresh.status === 'open') open(context, auction)
  // A lot that opens later has no event for the end of the entry to find.
  else followChange(context, auction, 'operator')
  notify(context, 'NEW_AUCTION', auction)
  return auction
}

function add(state: DomainState, auction: Auction): Auction {
  auction.epoch = Math.max(auction.epoch, state.house.timelineEpoch)
  addLot(state, auction)
  state.auctions.add(auction)
  return auction
}
