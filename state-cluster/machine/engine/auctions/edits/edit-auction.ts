/**
 * edit_auction: changes the terms of an auction, which gets a new version.
 *
 * Input: the auction; its seller, an auctioneer of its sale or an operator; a patch; optionally the expected version and a
 * reason. Replies: auction · auction_not_found · not_the_seller · state_changed, then those of plan-edit.ts and
 * book-guard.ts, checked in this order.
 * Events: auction_edited; for a lot, lot_edited; the events of an opening if the edit opens the auction; act_done.
 * A patch that changes nothing has no version and no event. Outbox entries: LOT_REWORDED for a new title or new tags;
 * OUTBID if a lower reserve takes the price to a written bid.
 *
 * Source: docs/internals/spec.md EDIT1 to EDIT7, EDIT9.
 */

import { added, count, flag, id, mark, optional, text } from '../../../../../lib/wire/codec.ts'
import { nextFallAfter } from '../../../../../protocol/auctions/price-schedule.ts'
import type { AuctionId } from '../../../../../protocol/ids.ts'
import { lotOfId } from '../../../../../protocol/sales/lots.ts'
import { declareCommand } from '../../../core/command.ts'
import type { ApplyContext } from '../../../core/domain.ts'
import { refuseMissing } from '../../../core/refuse.ts'
import { requested, resent } from '../../../core/requested.ts'
import { reason } from '../../house/acts.ts'
import type { Auction, Bidder } from '../auction.ts'
import { markVoid } from '../binding.ts'
import { privateFields } from '../commands.ts'
import { formatOf } from '../formats/registry.ts'
import { open } from '../lifecycle.ts'
import { manage, mayManage } from '../managed.ts'
import { notify, stamp } from '../publish.ts'
import { noteClaims } from '../sales/bidder-checks.ts'
import { editDraftLot, findDraftSale } from '../sales/drafts/draft-lots.ts'
import { editPrivate, refusePrivate } from '../sales/drafts/private-fields.ts'
import { tellSale } from '../sales/follow-lot.ts'
import { capBeforeRise } from '../sales/limit-cuts.ts'
import { hasWaitingBook, keepBookWaiting } from '../sales/live/book-entries.ts'
import { placeReachedBids } from '../sales/live/earlier-written-bids.ts'
import { notifyPassedBook } from '../sales/live/passed-book.ts'
import { placeAbsenteeBids } from '../sales/opening-bids.ts'
import { makeRoom } from '../sales/schedule.ts'
import { findTurn, setTurn } from '../sales/turns.ts'
import { reportNewLotClose } from '../sales/whole-sale/sale-edited.ts'
import { Terms } from '../stored-terms.ts'
import { keepFirstVersion, recordEdit } from '../versions.ts'
import { viewOf } from '../views.ts'
import { bookGuard, keepsTelephoneBids, refuseEmptiedBook, removesBids } from './book-guard.ts'
import { termsPatch } from './patch.ts'
import { type EditPlan, isLocked, mayHaveHiddenBids, planEdit } from './plan-edit.ts'
import type { Correction } from './revision.ts'

export const editAuctionCommand = declareCommand('edit_auction', 224, {
  ...requested,
  operator: flag,
  auctionId: id<AuctionId>(),
  patch: termsPatch,
  /** The version that the sender has seen. If absent, the patch applies to whichever version is current. */
  version: optional(count),
  ...resent,
  reason,
  /** Replaces all private fields. They are not terms, so they make no public version. */
  private: added(privateFields),
  /** The new number of a draft lot. */
  lot: added(text(16)),
  /** The new duration only makes room for another lot, so a draft's default times stay default times. */
  makesRoom: added(mark),
  /** The sender acts for an independent seller, so only a harmless edit keeps the hidden bids. */
  isIndependent: added(mark),
  bookGuard: added(bookGuard),
}).as({
  feature: (command) => command.bookGuard && 'counted_book',
  // An unknown format may come from a newer release.
  isComputable: ({ patch: { format } }) => format === undefined || formatOf(format) !== undefined,
  request: {
    content: ({ auctionId, lot, patch, private: fields, version }) => [
      auctionId,
      termsPatch.encode(patch),
      version ?? null,
      fields ?? null,
      lot ?? null,
    ],
    isOwnRow: false,
    // No row records the request, because an edit that changes nothing may name an archived auction.
    lastReply: () => undefined,
    noteLast: () => undefined,
    // If the version has not moved, the edit was not applied. An old retry must not undo somebody else's later edit.
    wasNeverAccepted: ({ auctions }, { auctionId, private: fields, version = 1 }) =>
      fields === undefined && auctions.get(auctionId)?.terms.version === version,
  },
  run(context, command) {
    const { atMs, state } = context
    const { auctionId, version } = command
    const draftSale = findDraftSale(state, auctionId)
    if (draftSale !== undefined) return editDraftLot(context, draftSale, command)
    const auction = state.auctions.get(auctionId)
    if (auction === undefined) return refuseMissing(state, auctionId)
    if (!mayManage(state, auction, command)) return { ok: false, code: 'not_the_seller' }
    if (version !== undefined && version !== auction.terms.version)
      return { ok: false, code: 'state_changed', seq: auction.seq }
    if (command.lot !== undefined) return { ok: false, code: 'terms_locked', field: 'lot' }
    const plan = refusePrivate(state, auctionId, command.private) ?? planEdit(state, auction, command, atMs)
    if (!plan.ok) return plan
    const emptied = refuseEmptiedBook(state, auction, plan, command.bookGuard)
    if (emptied !== undefined) return emptied

    const privateBefore = state.privates.get(auctionId)
    editPrivate(state, auctionId, command.private)
    state.office.followLotEdit(context, auctionId, privateBefore)
    if (plan.fields.length === 0) return { ok: true, type: 'auction', auctionId, seq: auction.seq }
    return manage(context, command, () => {
      applyEdit(context, auction, plan, command.reason)
      return undefined
    })
  },
})

export function applyEdit(
  context: ApplyContext,
  auction: Auction,
  plan: EditPlan,
  reason: string | undefined,
): void {
  const { atMs, state } = context
  const { closesAtMs: oldCloseMs, price: oldPrice, status, terms: old } = auction
  const fields = publicFields(auction, plan)
  const version = old.version + 1
  const hadWaitingBook = hasWaitingBook(state, auction)
  const mayConcernBidders = isLocked(auction) || mayHaveHiddenBids(auction) || reason !== undefined
  // A raised reserve may be hidden, and the bidders whose bids it voids must still be told.
  const correction: Correction | undefined =
    (fields.length > 0 || plan.voidsBids) && mayConcernBidders && !plan.undoesInterruption
      ? {
          version,
          atMs,
          fields,
          ...(reason !== undefined && { reason }),
          ...(plan.voidsBids && { voidsBids: true }),
        }
      : undefined
  const { corrections = [], reserveCuts = 0 } = old.revision ?? {}
  const revision = {
    ...old.revision,
    version,
    corrections: correction ? [...corrections, correction].slice(-state.limits.correctionsMax) : corrections,
    reserveCuts: reserveCuts + (plan.cutsReserve ? 1 : 0),
  }
  keepFirstVersion(context, auction)
  if (removesBids(plan)) voidBids(context, auction, keepsTelephoneBids(state, plan))
  const { durationMs: oldDurationMs, openingBid: oldOpeningBid, ordinal, section: oldSection, sellerId } = old
  state.auctions.replaceTerms(
    auction,
    Terms.of(state.interned, auction.id, plan.terms, { ordinal, sellerId, revision }),
  )

  const turnMs = findTurn(auction)
  retime(context, auction, plan)
  if (plan.terms.durationMs !== oldDurationMs || plan.terms.section !== oldSection) {
    setTurn(state, auction, auction.closesAtMs)
    makeRoom(context, auction)
  } else if (plan.fields.includes('closingGroup')) setTurn(state, auction, turnMs)

  capBeforeRise(context, auction, auction.format.priceWithReserve?.(auction) ?? 0)
  reprice(auction, plan)
  publishEdit(context, auction, fields, correction)
  notifyPassedBook(context, auction, oldPrice)
  const isReworded = fields.includes('title') || fields.includes('tags')
  if (isReworded && state.group.has('delivered_notices')) notify(context, 'LOT_REWORDED', auction)
  reportNewLotClose(context, auction, oldCloseMs)
  const sale = state.sales.ofLot(auction)
  if (sale !== undefined && auction.status !== status) tellSale(context, auction, sale)

  if (hadWaitingBook) keepBookWaiting(state, auction, oldOpeningBid)
  else placeReachedBids(context, auction, oldOpeningBid)

  if (!plan.fields.includes('opensAt') || plan.opensAtMs > atMs) return
  open(context, auction)
  placeAbsenteeBids(context, auction)
}

/** The changed fields that everybody may know of. */
function publicFields({ terms: old }: Auction, { fields, terms }: EditPlan): readonly string[] {
  const isShown = (one: {
    readonly reserve?: number | undefined
    readonly hidesReserve?: true | undefined
  }): boolean => one.reserve !== undefined && one.hidesReserve !== true
  const showsReserve = isShown(old) || isShown(terms)
  const named = fields.map((field) => (field === 'reserveVisibility' ? 'reserve' : field))
  return [...new Set(named)].filter((field) => field !== 'related' && (field !== 'reserve' || showsReserve))
}

/**
 * Removes every bid. The bidders keep their rows, so that they are notified and their aliases stay unique. With `keepsCalls`,
 * telephone bids stay.
 */
export function voidBids({ state }: ApplyContext, auction: Auction, keepsCalls = false): void {
  const { bidders, lot } = auction
  const hasCall = ({ onLot }: Bidder): boolean => keepsCalls && onLot?.written?.kind === 'telephone'
  for (const bidder of bidders) {
    if (!hasCall(bidder) || bidder.order > 0) markVoid(bidder)
    Object.assign(bidder, { maxBid: 0, maxSeq: 0, order: 0, offers: [], commitment: undefined })
    Object.assign(bidder, { requestA: 0, requestB: 0 })
    if (bidder.onLot !== undefined && !hasCall(bidder)) {
      const { written: _, ...rest } = bidder.onLot
      bidder.onLot = rest
    }
    state.changes.touch(bidder)
  }
  auction.bidCount = 0
  auction.price = undefined
  auction.highBidder = undefined
  if (lot !== undefined)
    auction.lot = {
      retractions: lot.retractions + 1,
      ...(bidders.some(hasCall) && lot.left !== undefined && { left: lot.left }),
    }
  for (const bidder of bidders) noteClaims(state, auction, bidder)
}

function retime({ atMs, state }: ApplyContext, auction: Auction, plan: EditPlan): void {
  auction.opensAtMs = plan.opensAtMs
  if (plan.fields.includes('opensAt')) {
    auction.pausedAtMs = undefined
    state.auctions.setStatus(auction, 'scheduled')
  }
  if (plan.restartsClock) {
    const nowMs = auction.pausedAtMs ?? atMs
    const schedule = auction.status === 'scheduled' ? undefined : auction.format.schedule?.(auction, nowMs)
    auction.clock = schedule && { schedule, nextMs: nextFallAfter(schedule, nowMs) ?? 0 }
  }
  state.auctions.moveClose(auction, plan.closesAtMs)
}

/** Raises the price to a lowered reserve that the leader's maximum reaches, and drops an asking bid that no longer fits. */
function reprice(auction: Auction, { fields }: EditPlan): void {
  const { lot, price } = auction
  auction.price = auction.format.priceWithReserve?.(auction) ?? price
  if (lot?.askingBid === undefined) return
  if (auction.price === price && !fields.includes('openingBid') && !fields.includes('opensAt')) return
  const { askingBid: _, ...rest } = lot
  auction.lot = rest
}

export function publishEdit(
  context: ApplyContext,
  auction: Auction,
  fields: readonly string[],
  correction: Correction | undefined,
): void {
  const { atMs, state } = context
  const place = stamp(context, auction)
  const { id, seq, epoch, owner, sellerId, listedAs, corrections, ...view } = viewOf(state, auction)
  context.publish({
    type: 'auction_edited',
    ...place,
    fields,
    ...(correction && { correction }),
    auction: view,
  })
  recordEdit(context, auction, correction)
  const lot = state.sales.ofLot(auction) && lotOfId(id)
  if (lot === undefined) return
  const { status, terms } = auction
  context.publish({ type: 'lot_edited', ...lot, atMs, seq, status, version: terms.version, fields })
}
