/**
 * Moves the lots of a sale to their places in its schedule, in bounded steps at the end of log entries.
 *
 * A step runs in the entry that made it necessary, so a late lot or a new closing time takes effect at once in a sale of up
 * to `movedLotsMax` lots. A stream of changes uses up the sale's allowance, and the rest of the work waits until the changes
 * pause. Adding lots in any order therefore moves each lot a few times at most.
 *
 * Events: auction_extended (operator) for a later close; those of edit_auction for an earlier close, a new opening time or
 * a new soft close.
 *
 * Invariant: a lot with a public bid never closes earlier, and no step depends on a hidden bid.
 * Source: docs/internals/spec.md SCHEDULE3 to SCHEDULE5.
 */

import { lotIdOf, numberAtPlace } from '../../../../../protocol/sales/lots.ts'
import type { ApplyContext } from '../../../core/domain.ts'
import { mergeAfter } from '../../../core/ordered-set.ts'
import { publishAct } from '../../house/acts.ts'
import type { Auction } from '../auction.ts'
import { applyEdit } from '../edits/edit-auction.ts'
import type { TermsPatch } from '../edits/patch.ts'
import { isLocked, planEdit } from '../edits/plan-edit.ts'
import { extend, isPastClose } from '../lifecycle.ts'
import type { Arrangement, Work } from './arrangement.ts'
import { alignSaleGroups } from './closing-groups.ts'
import type { Sale } from './sales.ts'
import { closeAfter, findSlotBefore, followsSchedule, quietMs, slotOf } from './schedule.ts'
import { noSection, termsOfSection } from './sections/terms.ts'
import { findTurn, setTurn } from './turns.ts'

/** Rescheduling is never postponed if a lot may close this soon. The largest sale takes ten heartbeats, one per second. */
const urgentMs = 15_000

export function arrangeLots(context: ApplyContext): void {
  const { atMs, state } = context
  let left = state.limits.movedLotsMax
  for (let sale = state.sales.nextUnarranged(); sale !== undefined; sale = state.sales.nextUnarranged(sale)) {
    const { allowance, changedMs, work } = sale.arrangement as Required<Arrangement>
    const mayWait = allowance === 0 && atMs - changedMs < quietMs && atMs + urgentMs < work.dueMs
    // A task that is moving the lots would move them a second time.
    if (mayWait || sale.isBusy) continue
    const places = mergeAfter([sale.lots], work.after, left)
    const job = { name: 'arrange_lots', scopeId: sale.id }
    const previousMs = context.runJob(job, () => arrangePlaces(context, sale, work, places))
    if (previousMs === undefined) continue
    const after = places.at(-1) ?? work.after
    state.sales.setArrangement(sale, {
      changedMs,
      allowance: Math.max(0, allowance - places.length),
      ...(sale.lots.firstAfter(after) !== undefined && { work: { ...work, after, previousMs } }),
    })
    alignSaleGroups(context, sale)
    left -= places.length
    if (left === 0) return
  }
}

/** Returns the slot of the last lot. */
function arrangePlaces(context: ApplyContext, sale: Sale, work: Work, places: readonly string[]): number {
  const { auctions, limits } = context.state
  let { previousMs } = work
  const hasSections = sale.terms.sections !== undefined
  const slots = new Map<string | undefined, number>()
  for (const place of places) {
    const lot = auctions.inMemory(lotIdOf(sale.id, numberAtPlace(place)))
    if (lot === undefined || !followsSchedule(lot)) continue
    const { section } = lot.terms
    const terms = termsOfSection(sale.terms, section)
    if (terms.closesAtMs === undefined) continue
    if (hasSections)
      previousMs = slots.get(section) ?? findSlotBefore(context.state, sale, place, section) ?? 0
    if (!lot.hasEnded && !isPastClose(lot, context.atMs))
      moveLot(context, sale, work, lot, Math.min(closeAfter(terms, previousMs), limits.closesAtMsMax))
    previousMs = Math.max(previousMs, slotOf(lot))
    slots.set(section, previousMs)
  }
  return previousMs
}

function moveLot(context: ApplyContext, sale: Sale, work: Work, lot: Auction, wantedMs: number): void {
  const { atMs, state } = context
  const mayAdvance = work.mayAdvance ?? work.advancing?.includes(lot.terms.section ?? noSection)
  const advances = mayAdvance === true && !isLocked(lot) && atMs < wantedMs && wantedMs < lot.closesAtMs
  const closesAtMs = advances ? wantedMs : Math.max(wantedMs, lot.closesAtMs)
  const oldTurnMs = findTurn(lot)
  const patch = buildPatch(sale, work, lot)
  if (advances || Object.keys(patch).length > 0) {
    const plan = planEdit(state, lot, { patch, closesAtMs }, atMs)
    if (plan.ok && plan.fields.length > 0) {
      applyEdit(context, lot, plan, undefined)
      // The step may follow several edits of the sale, whose own audit events name the staff.
      publishAct(context, { act: 'edit_auction', object: lot.id, role: 'house' })
    }
  }
  if (closesAtMs > lot.closesAtMs) extend(context, lot, closesAtMs, 'operator')

  // A later turn uses up the lot's overtime before it moves its close.
  const hasAdvanced = advances && lot.closesAtMs === wantedMs
  setTurn(state, lot, hasAdvanced ? wantedMs : Math.max(wantedMs, oldTurnMs))
}

/** The terms that the lot takes from its sale and that have changed there. A soft close of the lot's own is kept. */
function buildPatch(sale: Sale, work: Work, lot: Auction): TermsPatch {
  const { section = noSection } = lot.terms
  const terms = termsOfSection(sale.terms, section)
  const { movesOpening = work.opening?.includes(section), oldSoftCloses } = work
  const hadDefault = oldSoftCloses?.some((old) => JSON.stringify(old) === JSON.stringify(lot.terms.softClose))
  return {
    ...(movesOpening && { opensAtMs: terms.opensAtMs ?? null }),
    ...(hadDefault === true && !lot.format.isSealed && { softClose: terms.softClose ?? null }),
  }
}
