/**
 * Moves a sale by whole days after a long interruption, and back if its staff choose an earlier close.
 *
 *     untold ── a quarter of an hour ──► told
 *        └─────────────┬───────────────────┘  staff choose a time, or close the lots
 *                   settled
 *
 * Guests get one message when the move leaves `untold`. owners/long-interruption.ts decides which sales move.
 * Events: auction_extended (outage) or auction_edited for each lot, and sale_edited.
 *
 * Invariant: the lots keep their order and intervals, and the sale's terms state the close that they have.
 * Source: docs/internals/spec.md LONG2 to LONG4.
 */

import { dayMs, postponedNoticeMs } from '../../../../../../protocol/auctions/recovery.ts'
import type { ApplyContext, DomainState, Reply } from '../../../../core/domain.ts'
import { refuse, refuseState } from '../../../../core/refuse.ts'
import { publishAct } from '../../../house/acts.ts'
import type { Auction } from '../../auction.ts'
import { applyEdit } from '../../edits/edit-auction.ts'
import { currentTerms } from '../../edits/plan-edit.ts'
import { extend } from '../../lifecycle.ts'
import type { Section } from '../commands.ts'
import type { Sale } from '../sales.ts'
import { followsSchedule, restartArrangement } from '../schedule.ts'
import { listUnfinishedLots, noSection, termsOfSection } from '../sections/terms.ts'
import { findFirstTurn } from '../turns.ts'
import { notePostponement } from './move-back.ts'
import { queueNewTimes } from './new-times.ts'
import type { Gap, Postponed } from './task.ts'

/** The state machine knows no time zone, so closes that follow within this time count as the same day's. */
const sameDayMs = dayMs / 2

const getSection = ({ terms }: Auction): string => terms.section ?? noSection

/** `Infinity` if all are paused. */
const findFirstClose = (lots: readonly Auction[]): number =>
  Math.min(...lots.filter(({ status }) => status !== 'paused').map(({ closesAtMs }) => closesAtMs))

/** The fewest whole days that leave bidders enough notice, in ms. */
export const measurePostponement = (closesAtMs: number, atMs: number): number =>
  dayMs * Math.ceil((atMs + postponedNoticeMs - closesAtMs) / dayMs)

/** Whether bidders plan for this close. An auction with its own duration gets a new close when it resumes or opens late. */
export function hasPlannedClose(lot: Auction, atMs: number): boolean {
  if (lot.hasEnded || lot.terms.isLive || lot.format.schedule !== undefined) return false
  return followsSchedule(lot) || lot.status === 'open' || (lot.status === 'scheduled' && lot.opensAtMs > atMs)
}

/** The new close has its own allowances for failures and waits. */
export function postponeAuction(context: ApplyContext, auction: Auction, byMs: number): void {
  auction.recoveredMs = 0
  auction.waitedMs = undefined
  if (context.state.group.has('unreachable')) auction.postponedAtMs = context.atMs
  extend(context, auction, auction.closesAtMs + byMs, 'outage')
}

/**
 * Moves the `affected` lots, the sale's other closes of that day, and the rest of their schedules, except lots for which
 * `isStaying` is true. Returns how many moved.
 */
export function postponeSale(
  context: ApplyContext,
  sale: Sale,
  affected: readonly Auction[],
  gap: Gap,
  isStaying: (lot: Auction) => boolean = () => false,
): number {
  const { atMs, state } = context
  const before = sale.terms
  const byMs = measurePostponement(findFirstClose(affected), atMs)
  const dayEndMs = Math.max(...affected.map(({ closesAtMs }) => closesAtMs)) + sameDayMs

  const unfinished = listUnfinishedLots(state, sale)
  const planned = unfinished.filter((lot) => hasPlannedClose(lot, atMs) && !isStaying(lot))
  const ofDay = planned.filter(({ closesAtMs, status }) => closesAtMs < dayEndMs && status !== 'paused')
  const sections = new Set(ofDay.filter(followsSchedule).map(getSection))
  // The sale's own close may only be a default for its sections.
  const { closesAtMs: saleCloseMs = 0 } = before
  const keepsClose = unfinished.some(
    (lot) => isStaying(lot) && followsSchedule(lot) && getSection(lot) === noSection,
  )
  if (saleCloseMs >= gap.fromMs && saleCloseMs < dayEndMs && !keepsClose) sections.add(noSection)

  const lots = planned.filter((lot) =>
    followsSchedule(lot) ? sections.has(getSection(lot)) : lot.closesAtMs < dayEndMs,
  )
  const overdue = affected.filter(({ closesAtMs }) => closesAtMs <= atMs).length
  for (const lot of lots) postponeAuction(context, lot, byMs)

  const closesAtMs = findFirstClose(lots)
  sale.postponed = {
    gap,
    stage: 'untold',
    byMs,
    lots: lots.length,
    overdue,
    closesAtMs,
    sections: [...sections],
  }
  restateCloses(context, sale, lots, byMs)
  notePostponement(context, sale, before, { isAutomatic: true })
  return lots.length
}

/** Gives each postponed section the close of its first running lot. One without such a lot moves by `byMs`. */
function restateCloses(context: ApplyContext, sale: Sale, lots: readonly Auction[], byMs: number): void {
  const { postponed, terms } = sale
  function findClose(section: string): number | undefined {
    const { closesAtMs } = termsOfSection(terms, section)
    if (closesAtMs === undefined || !postponed?.sections.includes(section)) return closesAtMs
    return findFirstTurn(lots, section) ?? closesAtMs + byMs
  }

  const saleCloseMs = findClose(noSection)
  const sections = terms.sections?.map((section): Section => {
    const closesAtMs = findClose(section.id)
    const isStated = closesAtMs === undefined || closesAtMs === (section.closesAtMs ?? saleCloseMs)
    return isStated ? section : { ...section, closesAtMs }
  })
  sale.terms = {
    ...terms,
    ...(saleCloseMs !== undefined && { closesAtMs: saleCloseMs }),
    ...(sections && { sections }),
  }
  sale.version++
  context.state.changes.touch(sale)
  restartArrangement(context, sale)

  const { conditionsVersion, id: saleId, version } = sale
  const fields = sections === undefined ? ['closesAt'] : ['closesAt', 'sections']
  context.publish({ type: 'sale_edited', saleId, atMs: context.atMs, version, conditionsVersion, fields })
}

/** The sale's automatic move, unless staff have since decided. */
export const findUnsettled = ({ postponed }: Sale): Postponed | undefined =>
  postponed?.stage === 'settled' ? undefined : postponed

function listPostponedLots(state: DomainState, sale: Sale, { closesAtMs, sections }: Postponed): Auction[] {
  return listUnfinishedLots(state, sale)
    .filter((lot) => lot.format.schedule === undefined)
    .filter((lot) =>
      followsSchedule(lot)
        ? sections.includes(getSection(lot))
        : lot.recoveredMs !== undefined && lot.closesAtMs >= closesAtMs,
    )
}

/** Call after a task has changed the sale's lots. */
export function refreshPostponed({ state }: ApplyContext, sale: Sale): void {
  const postponed = findUnsettled(sale)
  if (postponed === undefined) return

  const lots = listPostponedLots(state, sale, postponed)
  const closesAtMs = findFirstClose(lots)
  if (lots.length === 0) sale.postponed = { ...postponed, stage: 'settled' }
  else if (Number.isFinite(closesAtMs)) sale.postponed = { ...postponed, closesAtMs }
  state.changes.touch(sale)
}

/** Tells the guests of a move that staff have left as it is. */
export function announcePostponed(context: ApplyContext, sale: Sale): void {
  refreshPostponed(context, sale)
  if (sale.postponed?.stage !== 'untold') return
  sale.postponed = { ...sale.postponed, stage: 'told' }
  queueNewTimes(context, sale)
}

/** Tells the guests of the time that staff have chosen instead. */
export function settlePostponed(context: ApplyContext, sale: Sale): void {
  sale.postponed &&= { ...sale.postponed, stage: 'settled' }
  queueNewTimes(context, sale)
}

/** Brings the postponed lots forward, so that the first closes at `toMs`, or at its former time if that is later. */
export function advancePostponed(context: ApplyContext, sale: Sale, toMs: number): Reply {
  const postponed = findUnsettled(sale)
  if (sale.pausedAtMs !== undefined) return refuseState('paused')
  const lots = postponed === undefined ? [] : listPostponedLots(context.state, sale, postponed)
  const firstMs = findFirstClose(lots)
  if (postponed === undefined || !Number.isFinite(firstMs)) return refuseState('not_postponed')
  if (toMs <= context.atMs || toMs >= firstMs) return { ...refuse('terms_invalid'), field: 'to' }

  const byMs = Math.max(toMs - firstMs, -postponed.byMs)
  for (const lot of lots) advanceLot(context, lot, Math.max(firstMs, lot.closesAtMs) + byMs)

  sale.postponed = { ...postponed, closesAtMs: firstMs + byMs }
  restateCloses(context, sale, lots, byMs)
  settlePostponed(context, sale)
  return { ok: true, type: 'sale_progress', isDone: true, changed: lots.length, skippedCount: 0, skipped: [] }
}

function advanceLot(context: ApplyContext, lot: Auction, closesAtMs: number): void {
  const { opensAtMs } = lot
  // A lot that was added since may open after the new close.
  if (closesAtMs <= opensAtMs) return
  const keepsBids = { restartsClock: false, voidsBids: false, cutsReserve: false }
  applyEdit(
    context,
    lot,
    {
      ok: true,
      terms: currentTerms(lot),
      fields: ['durationMs'],
      opensAtMs,
      closesAtMs,
      ...keepsBids,
      undoesInterruption: true,
    },
    undefined,
  )
  // The sale's own audit event names the staff.
  publishAct(context, { act: 'edit_auction', object: lot.id, role: 'house' })
}
