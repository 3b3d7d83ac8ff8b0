/**
 * Decides whether an edit is allowed and what it will change, without changing anything.
 *
 * Invariant: the decision reads no maximum, absentee bid or sealed bid, so it is the same with and without them.
 * Source: docs/internals/spec.md EDIT1, EDIT3 to EDIT7.
 */

import { completeTerms } from '../../../../../protocol/auctions/formats.ts'
import { isHarmlessLotEdit } from '../../../../../protocol/auctions/harmless-edits.ts'
import { stepsToFloor } from '../../../../../protocol/auctions/price-schedule.ts'
import { chargesOn } from '../../../../../protocol/sales/charges.ts'
import { lotOfId, placeOfLot } from '../../../../../protocol/sales/lots.ts'
import { noDeadlineMs } from '../../../../../protocol/sales/sale-modes.ts'
import type { DomainState, Rejected, RejectionCode } from '../../../core/domain.ts'
import { refuseByTime } from '../../../core/refuse.ts'
import type { Auction } from '../auction.ts'
import { type AuctionTerms, bySchedule } from '../commands.ts'
import { revealForMsOf } from '../commitments/terms.ts'
import { formatOf } from '../formats/registry.ts'
import { isPastClose } from '../lifecycle.ts'
import { refuseFullGroup } from '../sales/closing-groups.ts'
import type { SaleTerms } from '../sales/commands.ts'
import { fitPatch } from '../sales/live/fit-patch.ts'
import { incrementsOfSale, isCalled } from '../sales/live/terms.ts'
import { lotFault } from '../sales/lots.ts'
import { findClose, findCloseOnLeaving, followsSchedule, placeFault } from '../sales/schedule.ts'
import { completeMove } from '../sales/sections/move-lot.ts'
import { termsOfSection, unknownSectionFault } from '../sales/sections/terms.ts'
import { termsFault } from '../terms.ts'
import { isBeyond } from '../visibility.ts'
import { changedFields, patchTerms, type TermsPatch } from './patch.ts'

interface EditRequest {
  readonly patch: TermsPatch
  readonly reason?: string | undefined
  /** A new close that the sale's schedule gives the lot. */
  readonly closesAtMs?: number
  /** The terms that the lot's sale is about to get. */
  readonly saleTerms?: SaleTerms
  /** The edit is an independent seller's. */
  readonly isIndependent?: true | undefined
}

export interface EditPlan {
  readonly ok: true
  /** The terms after the edit. */
  readonly terms: AuctionTerms
  /** The fields that change, by their names in the protocol. Empty if the patch changes nothing. */
  readonly fields: readonly string[]
  readonly opensAtMs: number
  readonly closesAtMs: number
  /** The price clock starts again from the opening bid. */
  readonly restartsClock: boolean
  /** Any sealed or absentee bid becomes void, because its bidder did not agree to the new terms. */
  readonly voidsBids: boolean
  /** The new reserve is tested against the leader's maximum. */
  readonly cutsReserve: boolean
  /** Such an earlier close is no correction: bids stay binding, and the sale's message speaks for all lots. */
  readonly undoesInterruption?: boolean
}

/** The fields that may be corrected after a bid, beside the reserve. */
const descriptive: readonly string[] = ['title', 'item', 'tags', 'chargeClass', 'closingGroup']

const refuseField = (code: RejectionCode, field: string): Rejected => ({ ok: false, code, field })

/** The terms that would create this auction as it is now. */
export function currentTerms({ opensAtMs, terms }: Auction): AuctionTerms {
  return { ...terms.asRequested(), opensAtMs }
}

/** Whether the terms are fixed: there is a public bid, or bidding is over and bids are being revealed. */
export const isLocked = ({ highBidder, isRevealing }: Auction): boolean =>
  highBidder !== undefined || isRevealing

/** Replaces a request for the default increment table by the sale's table, or else the deployment's. */
export function resolveIncrements(
  { house }: DomainState,
  given: AuctionTerms,
  sale?: SaleTerms,
): AuctionTerms {
  if (given.usesHouseIncrements !== true) return given
  const { usesHouseIncrements: _, ...terms } = given
  return {
    ...terms,
    increments:
      incrementsOfSale(sale && termsOfSection(sale, terms.section)) ??
      house.settings.increments?.[terms.currency] ??
      terms.increments,
  }
}

/** Refused: terms_invalid · auction_closed · terms_locked · reason_required · limit_exceeded, checked in this order. */
export function planEdit(
  state: DomainState,
  auction: Auction,
  { closesAtMs, isIndependent, patch: wanted, reason, saleTerms }: EditRequest,
  atMs: number,
): EditPlan | Rejected {
  const { limits, sales, tags } = state
  const before = currentTerms(auction)
  const sale = sales.ofLot(auction)
  const isMoved = wanted.section !== undefined && wanted.section !== (before.section ?? null)
  if (isMoved && unknownSectionFault(sale?.terms, wanted.section ?? undefined))
    return refuseField('terms_invalid', 'section')
  const patch =
    sale && isMoved && !isLocked(auction)
      ? completeMove(before, wanted, sale.terms)
      : fitPatch(wanted, before.isLive)
  const patched = resolveIncrements(state, patchTerms(before, patch), saleTerms ?? sale?.terms)
  const opensAtMs = planOpening(auction, patch, atMs)
  const isRetimed = isMoved || opensAtMs !== auction.opensAtMs || patched.durationMs !== before.durationMs
  const fault =
    termsFault(patched, limits) ??
    (sale && lotFault(patched, saleTerms ?? sale.terms)) ??
    (isRetimed && !patched.isLive && !(isMoved && isLocked(auction))
      ? placeFault(
          {
            durationMs: patched.durationMs,
            opensAtMs: opensAtMs > atMs ? opensAtMs : 0,
            section: patched.section,
          },
          sale,
        )
      : undefined)
  if (fault !== undefined) return refuseField('terms_invalid', /^\w+/.exec(fault)?.[0] ?? '')
  if (auction.lot === undefined && patched.lotTerms !== undefined)
    return refuseField('terms_invalid', patched.lotTerms.fee === undefined ? 'related' : 'lotFee')
  if (sale === undefined && typeof patch.chargeClass === 'string')
    return refuseField('terms_invalid', 'chargeClass')
  if (sale === undefined && patched.multiplier !== undefined)
    return refuseField('terms_invalid', 'multiplier')
  if (sale === undefined && typeof patch.closingGroup === 'string')
    return refuseField('terms_invalid', 'closingGroup')
  const full = refuseFullGroup(state, auction.id, patched)
  if (full !== undefined) return full

  const terms = { ...patched, opensAtMs }
  const fields = changedFields(before, terms)
  if (closesAtMs !== undefined && closesAtMs < auction.closesAtMs) fields.push('durationMs')
  const plan: EditPlan = {
    ok: true,
    terms,
    fields,
    opensAtMs,
    closesAtMs: closesAtMs ?? auction.closesAtMs,
    restartsClock: false,
    voidsBids: false,
    cutsReserve: false,
  }
  if (fields.length === 0) return plan
  if (auction.hasEnded || isPastClose(auction, atMs)) return refuseByTime('auction_closed', auction)
  const decided = isLocked(auction)
    ? planCorrection(state, auction, plan, reason, atMs)
    : planChange(state, auction, plan, atMs)
  const hasTooManyTags = tags.size + tags.countNew(terms.tags) > limits.distinctTagsMax
  if (!decided.ok) return decided
  if (hasTooManyTags) return refuseField('limit_exceeded', 'tags')

  const mayTakeMore =
    isIndependent && !isLocked(auction) && mayHaveHiddenBids(auction) && !isHarmless(auction, decided)
  return mayTakeMore ? { ...decided, voidsBids: true } : decided
}

function isHarmless({ format, terms: old }: Auction, { fields, terms }: EditPlan): boolean {
  return isHarmlessLotEdit({
    fields,
    before: { openingBid: old.openingBid, reserve: old.reserve, lotFee: old.lotTerms?.fee },
    after: { openingBid: terms.openingBid, reserve: terms.reserve, lotFee: terms.lotTerms?.fee },
    isReverse: format.direction === 'falling',
  })
}

/** A time in the past means "now", which changes nothing if the auction has already opened. */
function planOpening(
  { opensAtMs, status }: Auction,
  { opensAtMs: wantedMs }: TermsPatch,
  atMs: number,
): number {
  if (wantedMs === undefined || wantedMs === opensAtMs) return opensAtMs
  if (wantedMs !== null && wantedMs > atMs) return wantedMs
  return status === 'scheduled' ? atMs : opensAtMs
}

/** After a public bid: only the description may change, and the reserve may be eased. */
function planCorrection(
  state: DomainState,
  auction: Auction,
  plan: EditPlan,
  reason: string | undefined,
  atMs: number,
): EditPlan | Rejected {
  const { price, terms: old } = auction
  const { reserve } = plan.terms
  const closesAtMs = plan.fields.includes('section')
    ? findCloseAfterMove(state, auction, plan.terms, atMs)
    : plan.closesAtMs
  const isAllowed = (field: string): boolean => {
    if (field === 'section') return closesAtMs >= auction.closesAtMs
    if (field === 'reserveVisibility') return reserve === undefined
    if (field !== 'reserve') return descriptive.includes(field)
    return reserve === undefined || (old.reserve !== undefined && isBeyond(auction, old.reserve, reserve))
  }
  const locked = plan.fields.find((field) => !isAllowed(field))
  if (locked !== undefined) return refuseField('terms_locked', locked)
  if (reason === undefined || reason === '') return refuseField('reason_required', 'reason')
  // Each such cut tells the seller whether the leader's maximum reaches it, so many small ones would find the maximum.
  const cutsReserve =
    reserve !== old.reserve &&
    reserve !== undefined &&
    price !== undefined &&
    isBeyond(auction, reserve, price)
  if (cutsReserve && (old.revision?.reserveCuts ?? 0) >= state.limits.reserveCutsMax)
    return refuseField('limit_exceeded', 'reserve')
  return { ...plan, closesAtMs, cutsReserve }
}

/** The close of a lot with bids in its new section; 0 if that section is of the other mode, or is not taking bids. */
function findCloseAfterMove(state: DomainState, lot: Auction, terms: AuctionTerms, atMs: number): number {
  const sale = state.sales.ofLot(lot)
  const to = sale && termsOfSection(sale.terms, terms.section)
  if (isCalled(terms.format, to) !== (terms.isLive === true)) return 0
  if (!followsSchedule(lot)) return lot.closesAtMs
  return (to?.closesAtMs ?? 0) > atMs ? findClose(state, lot.id, terms, atMs) : 0
}

function planClose(state: DomainState, auction: Auction, plan: EditPlan, atMs: number): number {
  const { fields, opensAtMs, terms } = plan
  if (terms.isLive) return auction.terms.isLive ? auction.closesAtMs : noDeadlineMs
  if (terms.durationMs === bySchedule) {
    const fromMs = Math.max(opensAtMs, atMs)
    const keepsPlace = followsSchedule(auction) && plan.closesAtMs > opensAtMs && !fields.includes('section')
    if (!keepsPlace) return findClose(state, auction.id, terms, fromMs)
    return fields.includes('closingGroup') ? findCloseOnLeaving(auction, fromMs) : plan.closesAtMs
  }
  if (fields.includes('opensAt') || auction.terms.durationMs === bySchedule)
    return opensAtMs + terms.durationMs
  // A new duration keeps the extensions and pauses so far.
  return auction.closesAtMs + terms.durationMs - auction.terms.durationMs
}

/** Before a public bid: any term may change. */
function planChange(state: DomainState, auction: Auction, plan: EditPlan, atMs: number): EditPlan | Rejected {
  const { fields, terms } = plan
  const changes = (...names: readonly string[]): boolean => names.some((name) => fields.includes(name))
  const movesOpening = changes('opensAt')
  const restartsClock = movesOpening || changes('format', 'formatTerms', 'openingBid')
  let closesAtMs = planClose(state, auction, plan, atMs)
  if (auction.status !== 'scheduled' && !movesOpening) {
    const nowMs = auction.pausedAtMs ?? atMs
    if (closesAtMs <= nowMs) return refuseField('terms_invalid', 'durationMs')
    const own = completeTerms(terms.format, terms.formatTerms)
    const schedule = restartsClock
      ? formatOf(terms.format, own)?.schedule?.({ terms: { openingBid: terms.openingBid, own } }, nowMs)
      : auction.clock?.schedule
    const floorAtMs = schedule && schedule.nextAt + (stepsToFloor(schedule) - 1) * schedule.stepMs
    if (floorAtMs !== undefined && closesAtMs <= floorAtMs) {
      if (restartsClock) closesAtMs = nowMs + terms.durationMs
      else if (changes('durationMs')) return refuseField('terms_invalid', 'durationMs')
    }
  }
  if (closesAtMs > state.limits.closesAtMsMax) return refuseField('limit_exceeded', 'durationMs')
  const startsShowingBids =
    terms.isLive === true &&
    !auction.terms.isLive &&
    state.sales.ofLot(auction)?.terms.showsAdvanceBids === true
  const voidsBids =
    changes('format', 'formatTerms', 'currency', 'multiplier') ||
    costsMore(state, auction, terms) ||
    startsShowingBids
  return { ...plan, closesAtMs, restartsClock, voidsBids: voidsBids && mayHaveHiddenBids(auction) }
}

/** Whether a hidden bid could cost more than its bidder agreed to: a higher fee, or the deposit of a bid that cannot be revealed. */
function costsMore({ sales }: DomainState, auction: Auction, terms: AuctionTerms): boolean {
  if (revealForMsOf(auction) !== undefined) return terms.openingBid > auction.terms.openingBid
  const charges = sales.ofLot(auction)?.charges
  if (charges === undefined) return false
  const [before, after] = [auction.terms, terms].map(
    ({ lotTerms }) => chargesOn(charges, lotTerms?.fee).feePerLot,
  )
  return (after ?? 0) > (before ?? 0)
}

/** Whether the format and status allow sealed or absentee bids to exist. It does not look for any. */
export function mayHaveHiddenBids({ format, highBidder, lot, status, terms }: Auction): boolean {
  // An edit may have moved the opening of a sealed auction into the future.
  if (format.isSealed) return status !== 'scheduled' || terms.revision !== undefined
  // A public bid before the opening is an advance bid.
  if (highBidder !== undefined) return false
  return status === 'scheduled' && lot !== undefined && format.schedule === undefined
}

/** Whether a new lot may take this auction's id. */
export function isWithdrawnLot({ group, sales }: DomainState, auction: Auction | undefined): boolean {
  if (auction?.status !== 'cancelled' || !group.has('catalogue')) return false
  return sales.ofLot(auction)?.lots.has(placeOfLot(lotOfId(auction.id)?.number ?? '')) === true
}
