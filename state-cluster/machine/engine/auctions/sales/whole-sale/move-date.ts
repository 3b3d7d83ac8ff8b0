/**
 * Gives a whole sale a new date. `edit_sale` moves the sale's own times, and a task then moves its lots.
 *
 * The server turns "the same time of day, four weeks later" into a table of shifts. The table is in the log, so no replica
 * needs time-zone data.
 *
 * Source: docs/internals/spec.md DATE1 to DATE3, DATE6.
 */

import type { ApplyContext, Rejected, Reply } from '../../../../core/domain.ts'
import { isWithin } from '../../../../core/limits.ts'
import { refuse } from '../../../../core/refuse.ts'
import type { Auction } from '../../auction.ts'
import { bySchedule } from '../../commands.ts'
import { applyEdit } from '../../edits/edit-auction.ts'
import { currentTerms, isLocked } from '../../edits/plan-edit.ts'
import { extend, isPastClose } from '../../lifecycle.ts'
import { termsFault } from '../../terms.ts'
import { visibleCount } from '../../visibility.ts'
import type { SaleTerms, Section } from '../commands.ts'
import { publishSaleAct } from '../sale-acts.ts'
import type { Sale } from '../sales.ts'
import { followsSchedule } from '../schedule.ts'
import { noSection, termsOfSection } from '../sections/terms.ts'
import { findFirstTurn, findTurn, setTurn } from '../turns.ts'
import type { MovedClose, SaleTask, Shifts } from './task.ts'

type Times = Pick<SaleTerms, 'opensAtMs' | 'closesAtMs'>

export const hasPublicBids = (lot: Auction): boolean => isLocked(lot) || visibleCount(lot) > 0

/** Uses the last step that begins at or before this time, or else the first. */
function shiftTime(shifts: Shifts, atMs: number): number {
  return atMs + ((shifts.findLast(({ fromMs }) => fromMs <= atMs) ?? shifts[0])?.byMs ?? 0)
}

/** The sale's terms on the new date. The result may be invalid: check it with `saleFault`. */
export function moveTerms(sale: Sale, shifts: Shifts, lots: readonly Auction[], atMs: number): SaleTerms {
  const { stage, terms } = sale
  function moveTimes({ closesAtMs, mode, opensAtMs }: SaleTerms, own: readonly Auction[]): Times {
    const hasPassed = (closesAtMs ?? opensAtMs ?? atMs) < atMs
    const isOver =
      own.every((lot) => lot.hasEnded) && (hasPassed || own.some((lot) => lot.status !== 'cancelled'))
    const move = (ms: number, hasHappened: boolean): number =>
      stage === undefined && hasHappened ? ms : shiftTime(shifts, ms)
    // No clock starts a live sale, so a start that has passed need not have happened.
    const hasOpened = isOver || (mode !== 'live' && (opensAtMs ?? 0) <= atMs)
    return {
      ...(opensAtMs !== undefined && { opensAtMs: move(opensAtMs, hasOpened) }),
      ...(closesAtMs !== undefined && { closesAtMs: move(closesAtMs, isOver) }),
    }
  }
  const moved = { ...terms, ...moveTimes(terms, lots) }
  function moveSection(section: Section): Section {
    if (section.mode === 'live' && section.opensAtMs === undefined) return section
    const own = lots.filter((lot) => lot.terms.section === section.id)
    const times = Object.entries(moveTimes(termsOfSection(terms, section.id), own)) as [keyof Times, number][]
    const named = times.filter(([name, ms]) => ms !== (section[name] ?? moved[name]))
    return { ...section, ...Object.fromEntries(named) }
  }
  return { ...moved, ...(terms.sections && { sections: terms.sections.map(moveSection) }) }
}

/** Gives `terms` the closing times of `wanted`, wherever both have one. */
export function takeCloses(terms: SaleTerms, wanted: SaleTerms): SaleTerms {
  function take<Part extends Times>(part: Part, id: string): Part {
    const [old, closesAtMs] = [terms, wanted].map((one) => termsOfSection(one, id).closesAtMs)
    return old === undefined || closesAtMs === undefined ? part : { ...part, closesAtMs }
  }
  const { sections } = terms
  return {
    ...take(terms, noSection),
    ...(sections && { sections: sections.map((one) => take(one, one.id)) }),
  }
}

export function refuseShifts({ state: { limits } }: ApplyContext, shifts: Shifts): Rejected | undefined {
  const isValid = shifts.every(({ byMs }) => isWithin(byMs, -limits.opensAtMsMax, limits.opensAtMsMax))
  return isValid ? undefined : refuse('terms_invalid')
}

/** A draft's lots are plain rows without events, so they all move in one command. */
export function moveDraftLots({ state: { limits, sales } }: ApplyContext, sale: Sale, shifts: Shifts): void {
  for (const id of sale.firstDrafts(sale.drafts.size)) {
    const draft = sales.draftOf(id)
    if (draft?.terms.opensAtMs === undefined) continue
    const { durationMs: oldMs, opensAtMs: fromMs } = draft.terms
    const opensAtMs = shiftTime(shifts, fromMs)
    const terms = [oldMs === bySchedule ? oldMs : shiftTime(shifts, fromMs + oldMs) - opensAtMs, oldMs]
      .map((durationMs) => ({ ...draft.terms, opensAtMs, durationMs }))
      .find((one) => (one.durationMs === oldMs || one.durationMs > 0) && !termsFault(one, limits))
    if (terms !== undefined) sales.setLot(sale, id, { ...draft, terms, version: draft.version + 1 })
  }
}

/** Measures each changed close from where its lots really are, so that the first of them gets exactly the new time (DATE6). */
export function measureFromLots(
  closes: readonly MovedClose[],
  lots: readonly Auction[],
  atMs: number,
): MovedClose[] {
  return closes.map((close) => {
    const { fromMs, section, toMs } = close
    const turnMs = findFirstTurn(lots, section) ?? fromMs
    if (toMs === fromMs || toMs <= atMs || turnMs <= fromMs) return close

    // A later date takes back no time that bids or staff have added.
    const mayAdvance =
      toMs < fromMs || lots.some((lot) => lot.recoveredMs !== undefined && findTurn(lot) === turnMs)
    return { ...close, fromMs: mayAdvance ? turnMs : Math.min(turnMs, toMs) }
  })
}

/** The new close without the time that this lot alone had gained, unless that would take time from its bidders. */
function dropOwnDelay(sale: Sale, lot: Auction, shiftedMs: number): number {
  const { closesAtMs = shiftedMs, closesEveryMs } = termsOfSection(sale.terms, lot.terms.section)
  if (!followsSchedule(lot) || lot.terms.closingGroup !== undefined) return shiftedMs
  const turnMs = closesEveryMs === undefined ? closesAtMs : shiftedMs - (lot.overtimeMs ?? 0)
  return turnMs > lot.closesAtMs ? turnMs : shiftedMs
}

/** A lot of a schedule moves as far as its section's close, which keeps the lots in order across a clock change. */
function findNewClose(lot: Auction, { closes, shifts }: NonNullable<SaleTask['move']>): number {
  const { closesAtMs, extensions, softExtensions, terms } = lot
  const part = closes.find(({ section }) => section === (terms.section ?? noSection))
  if (part === undefined) return followsSchedule(lot) ? closesAtMs : shiftTime(shifts, closesAtMs)
  const byMs = part.toMs - part.fromMs
  if (followsSchedule(lot)) return Math.max(part.toMs, closesAtMs + byMs)
  if (shifts.length > 0) return shiftTime(shifts, closesAtMs)
  // An edit only changes the close, so it takes along the lots that an extension may have moved with that close.
  const followsClose = extensions > softExtensions && closesAtMs + byMs >= lot.opensAtMs + terms.durationMs
  return followsClose ? closesAtMs + byMs : closesAtMs
}

/** Returns `undefined` if the lot's times stay as they are. */
export function moveLotDate(
  context: ApplyContext,
  lot: Auction,
  task: SaleTask,
  sale: Sale,
): Reply | undefined {
  const { atMs, state } = context
  const { move, sender, sinceMs: noticeUntilMs, startedMs } = task
  if (move === undefined || lot.hasEnded || lot.terms.isLive || isPastClose(lot, startedMs)) return undefined
  const shiftedMs = findNewClose(lot, move)
  const closesAtMs = move.isExact ? dropOwnDelay(sale, lot, shiftedMs) : shiftedMs
  const isWaiting = lot.status === 'scheduled' && move.shifts.length > 0
  const opensAtMs = isWaiting ? Math.max(atMs, shiftTime(move.shifts, lot.opensAtMs)) : lot.opensAtMs
  const movesOpening = opensAtMs !== lot.opensAtMs
  if (closesAtMs === lot.closesAtMs && !movesOpening) return undefined
  if (closesAtMs > state.limits.opensAtMsMax) return refuse('limit_exceeded')
  if (closesAtMs > lot.closesAtMs && !movesOpening) {
    extend(context, lot, closesAtMs, 'operator')
    if (closesAtMs < shiftedMs) setTurn(state, lot, closesAtMs)
    return { ok: true, type: 'done' }
  }
  if (closesAtMs <= Math.max(atMs, opensAtMs)) return refuse('terms_invalid')
  // The edit has checked the schedules. A lot with its own times may only give back its extensions.
  const isReliedOn = !followsSchedule(lot) && (hasPublicBids(lot) || lot.clock !== undefined)
  if (isReliedOn && closesAtMs < Math.max(noticeUntilMs, lot.opensAtMs + lot.terms.durationMs))
    return refuse('terms_locked')
  const fields = [movesOpening ? 'opensAt' : 'durationMs']
  const terms = { ...currentTerms(lot), opensAtMs }
  const keepsBids = { restartsClock: false, voidsBids: false, cutsReserve: false }
  const undoesInterruption =
    move.undoesInterruption === true && lot.recoveredMs !== undefined && !movesOpening
  applyEdit(
    context,
    lot,
    { ok: true, terms, fields, opensAtMs, closesAtMs, ...keepsBids, undoesInterruption },
    sender.reason,
  )
  publishSaleAct(context, 'edit_auction', { ...sender, saleId: sale.id }, lot.id)
  return { ok: true, type: 'done' }
}
