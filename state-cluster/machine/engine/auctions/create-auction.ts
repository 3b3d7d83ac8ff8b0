/**
 * create_auction: creates an auction, either open immediately or scheduled for its opening time.
 *
 * Input: seller, auction id, terms, and the server where it is created. Replies: auction · terms_invalid ·
 * auction_exists · limit_exceeded, and for a lot also sale_not_found and not_the_seller, checked in this
 * order.
 * Events: act_done; auction_opened, unless scheduled. Outbox entries: NEW_AUCTION. A lot of a draft sale
 * becomes a draft instead (sales/drafts/draft-lots.ts).
 *
 * Only the id of a withdrawn lot is reused (edits/relist.ts). If the same seller sends the same terms again, the reply names the existing auction
 * and nothing changes. The deployment's increment table is copied at creation, so later changes to it do not
 * affect the auction.
 *
 * Source: docs/internals/spec.md HOUSE8, AUCTION1, AUCTION2, AUCTION6, OPEN1, OWNER2, OWNER5, LIMIT1.
 */

import { added, count, id, word } from '../../../../lib/wire/codec.ts'
import type { AuctionId, ServerId } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'
import type { ApplyContext, DomainState, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import { requested, resent } from '../../core/requested.ts'
import { publishCreation } from '../house/acts.ts'
import type { Auction } from './auction.ts'
import { auctionTerms, type CreateAuction, privateFields } from './commands.ts'
import { isWithdrawnLot } from './edits/plan-edit.ts'
import { formatOf } from './formats/registry.ts'
import { addAuction, hasCapacity } from './new-auction.ts'
import { createAuctionRequest, pickRequestedTerms } from './requests.ts'
import { refuseFullGroup } from './sales/closing-groups.ts'
import { addDraftLot, findDraftSale } from './sales/drafts/draft-lots.ts'
import { hasPrivate, refusePrivate } from './sales/drafts/private-fields.ts'
import { tellSale } from './sales/follow-lot.ts'
import { refuseLot } from './sales/lots.ts'
import { placeFault, saleOfLotId, withSaleDefaults } from './sales/schedule.ts'
import { Terms } from './stored-terms.ts'
import { termsFault } from './terms.ts'

export const createAuctionCommand = declareCommand('create_auction', 64, {
  ...requested,
  /** The server that received the request. It becomes the owner unless another has a much lower load. */
  serverId: id<ServerId>(),
  /** The server derives it from subject and request id, so a retry names the same auction and group. */
  auctionId: id<AuctionId>(),
  terms: auctionTerms,
  ...resent,
  private: added(privateFields),
  /** The close that a batch's default times give the lot. `durationMs` only approximates it, unless the lot is a draft. */
  closesAtMs: added(count),
  /** The sender's role, if they add a lot to a sale that someone else created. The lot belongs to that seller. */
  staffRole: added(word({ operator: 1, seller: 2 })),
}).as({
  // An unknown format may come from a newer release.
  isComputable: ({ terms }) => formatOf(terms.format) !== undefined,
  request: createAuctionRequest,
  run: createAuction,
})

export function createAuction(context: ApplyContext, command: CreateAuction): Reply {
  const { atMs, state } = context
  const { auctions, limits, privates, servers } = state
  const { auctionId } = command
  const sale = saleOfLotId(state, auctionId)
  const terms = withSaleDefaults(command.terms, sale)
  if ((termsFault(terms, limits) ?? placeFault(terms, sale)) !== undefined) return refuse('terms_invalid')
  const draftSale = findDraftSale(state, auctionId)
  if (draftSale !== undefined) return addDraftLot(context, draftSale, command)
  const known = auctions.get(auctionId)
  if (known !== undefined && !isWithdrawnLot(state, known))
    return isSameAuction(known, sameTableTerms(state, { ...command, terms }, known.terms), terms.opensAtMs) &&
      hasPrivate(state, auctionId, command.private)
      ? { ok: true, type: 'auction', auctionId, seq: known.seq }
      : refuse('auction_exists')
  if (auctions.endOfRemoved(auctionId) !== undefined) return refuse('auction_exists')
  if (!hasCapacity(state, 1, terms.tags)) return refuse('limit_exceeded')
  const refusal =
    refuseLot(state, command, known !== undefined) ??
    refuseFullGroup(state, auctionId, terms) ??
    refusePrivate(state, auctionId, command.private)
  if (refusal !== undefined) return refusal
  const owner = servers.ownerFor(command.serverId, atMs)
  if (owner === undefined) return refuse('limit_exceeded')

  const audit = (): void => publishCreation(context, command, auctionId, command.staffRole)
  const subject = sale?.sellerId ?? command.subject
  const auction = addAuction(context, { ...command, subject }, owner, audit, known)
  privates.set(auctionId, command.private ?? [])
  // A live lot has no event of its own until it is called, so an open desk would not learn of it.
  if (sale && known === undefined && auction.terms.isLive && state.group.has('corrections'))
    tellSale(context, auction, sale)
  if (owner.id !== command.serverId) context.gain(owner.id)
  return { ok: true, type: 'auction', auctionId, seq: auction.seq }
}

/** The requested terms, for comparison with an existing auction. An omitted table matches any table. */
function sameTableTerms({ interned }: DomainState, { subject, terms }: CreateAuction, known: Terms): Terms {
  const { increments } = terms.usesHouseIncrements === true ? known : terms
  const { id, listedAs, ordinal, revision } = known
  return Terms.of(
    interned,
    id,
    { ...pickRequestedTerms(terms), increments, ...(listedAs && { listedAs }) },
    { ordinal, sellerId: subject, ...(revision && { revision }) },
  )
}

/**
 * Whether the command describes the auction that exists: same seller, same terms. The requested opening time of an
 * auction that has opened is not kept, but it was not later than the actual one.
 */
function isSameAuction(known: Auction, requested: Terms, opensAtMs: number | undefined): boolean {
  if (JSON.stringify(known.terms.rowValue()) !== JSON.stringify(requested.rowValue())) return false
  if (known.status === 'scheduled') return opensAtMs === known.opensAtMs
  // An auctioneer may have opened a lot before its time.
  return opensAtMs === undefined || opensAtMs <= known.opensAtMs || known.lot !== undefined
}
