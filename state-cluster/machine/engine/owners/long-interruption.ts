/**
 * Decides which closes a long interruption or a restore moves by whole days. Bidders have left by then, so the recovery time
 * would sell their lots to an empty room.
 *
 *     no server for ten minutes, or a restore of any length ──► closes that have passed
 *     no server for two hours ────────────────────────────────► also those of the next hour
 *     a clock that is set ahead by as much ───────────────────► the same
 *     no bidder for ten minutes after a loss of bidders ──────► the closes that waited, and each later one
 *
 * This runs before the rules for short failures, which then find these lots far from their close. All lots move in one entry,
 * as after a clock shift: no bid has been possible, and none may find its lot overdue.
 *
 * Source: docs/internals/spec.md LONG1 to LONG7, FAIR23.
 */
import { dayMs, longInterruptionMs } from '../../../../protocol/auctions/recovery.ts'
import type { AuctionId } from '../../../../protocol/ids.ts'
import { isPractice } from '../../../../protocol/sales/practice.ts'
import type { ApplyContext, Command, DomainState } from '../../core/domain.ts'
import type { Auction } from '../auctions/auction.ts'
import { notify } from '../auctions/publish.ts'
import type { Sale } from '../auctions/sales/sales.ts'
import { followsSchedule } from '../auctions/sales/schedule.ts'
import { listUnfinishedLots } from '../auctions/sales/sections/terms.ts'
import {
  advancePostponed,
  announcePostponed,
  findUnsettled,
  hasPlannedClose,
  measurePostponement,
  postponeAuction,
  postponeSale,
} from '../auctions/sales/whole-sale/postponed-lots.ts'
import type { Gap } from '../auctions/sales/whole-sale/task.ts'
import { isFromServer } from './commands.ts'
import { findRecoveryMs } from './recovery-time.ts'

const veryLongMs = 2 * 3_600_000
const lastHourMs = 3_600_000
/** Sales whose waits end at most this far apart have waited for the same failure. */
const sameFailureMs = 10_000
const job = { name: 'postpone_lots' }

const movesByDays = (state: DomainState): boolean =>
  state.group.has('interruptions') && findRecoveryMs(state) > 0

const listSales = ({ sales }: DomainState): Sale[] => sales.after(undefined, sales.size)

/** The last time at which any server took bids. Monitors write to the log without one, so its own silence does not tell. */
function findLastService({ servers }: DomainState): number {
  let lastMs = 0
  for (const { lastConductedMs } of servers.all()) lastMs = Math.max(lastMs, lastConductedMs)
  return lastMs
}

/** Whether the rules for short failures are about to count the silence so far. */
function endsSilence({ servers }: DomainState, commands: readonly Command[]): boolean {
  if (commands.some(({ type }) => type === 'enlist_server')) return true
  const handsOver = ({ type }: Command): boolean =>
    (type === 'reassign' || type === 'release_server') && servers.liveCount > 0
  const isAwaited = [...servers.all()].some(({ contact }) => contact !== undefined)
  return isAwaited && commands.some((command) => isFromServer(command) || handsOver(command))
}

/** Runs before each entry's commands. */
export function noticeLongInterruption(context: ApplyContext, commands: readonly Command[]): void {
  const { atMs, state } = context
  const fromMs = findLastService(state)
  if (atMs - fromMs >= longInterruptionMs && endsSilence(state, commands))
    postponeLots(context, { fromMs, untilMs: atMs })

  // Only a live server can publish the message.
  if (
    !state.recovery.isAnnouncementDue(atMs) ||
    state.servers.liveCount === 0 ||
    !commands.some(isFromServer)
  )
    return
  state.recovery.noteAnnounced()
  context.runJob(job, () => {
    for (const sale of listSales(state))
      if (sale.postponed?.stage === 'untold') announcePostponed(context, sale)
  })
}

/** Runs when a timeline begins. Any lot that is overdue may already have a winner in the data that was lost. */
export function noticeRestore(context: ApplyContext): void {
  const { atMs, state } = context
  if (!state.group.has('interruptions')) return
  const gap = { fromMs: findLastService(state), untilMs: atMs }

  for (const sale of listSales(state)) {
    if (listUnfinishedLots(state, sale).length === 0) continue
    // A second restore does not bring back what the first has lost.
    sale.lostBids = { ...gap, fromMs: sale.lostBids?.fromMs ?? gap.fromMs }
    state.changes.touch(sale)
  }
  postponeLots(context, gap)
}

/**
 * Runs when the clock is set ahead. The skipped time has really passed, so the time that a lot had left would end at any hour of
 * the night. Returns the auctions that now have the right close, and must not move with the clock.
 */
export function noticeSkippedTime(context: ApplyContext, fromMs: number): AuctionId[] {
  const { atMs, state } = context
  if (atMs - fromMs < longInterruptionMs || !state.group.has('unseen_closes') || !movesByDays(state))
    return []

  const closesBefore = [...state.auctions.all()].map((lot) => ({ lot, closesAtMs: lot.closesAtMs }))
  postponeLots(context, { fromMs, untilMs: atMs })
  const postponed = closesBefore.flatMap(({ closesAtMs, lot }) => (lot.closesAtMs === closesAtMs ? [] : lot))

  // A schedule keeps its announced times only as a whole, so that its lots stay in order.
  const announced = listSales(state).flatMap((sale) => {
    const lots = listUnfinishedLots(state, sale).filter(
      (lot) => lot.status === 'open' && followsSchedule(lot),
    )
    return lots.every(({ closesAtMs }) => closesAtMs >= atMs + longInterruptionMs) ? lots : []
  })
  return [...postponed, ...announced].map(({ id }) => id)
}

/** Moves the closes that earlier-room-waits.ts has delayed since `fromMs`. */
export function postponeUnreachable(context: ApplyContext, sale: Sale, fromMs: number): void {
  const { atMs, state } = context
  const openUntilMs = atMs + findRecoveryMs(state)
  const waiting = listUnfinishedLots(state, sale).filter(
    (lot) => lot.status === 'open' && lot.closesAtMs <= openUntilMs && mayMove(state, lot, atMs),
  )
  if (waiting.length === 0) return

  context.runJob(job, () => {
    const gap = { fromMs, untilMs: atMs }
    const earlier = state.recovery.longInterruption
    const isSameFailure = earlier?.wasUnreachable && Math.abs(atMs - earlier.gap.untilMs) <= sameFailureMs
    const lots = postponeSale(context, sale, waiting, gap) + (isSameFailure ? earlier.lots : 0)
    state.recovery.notePostponement({ gap, lots, singles: 0, wasUnreachable: true })
  })
}

/** The lots that close by `untilMs`, and may move by days because they have not since the loss at `sinceMs`. */
export function listUnseenMoves(state: DomainState, sinceMs: number, untilMs: number): Auction[] {
  if (!movesByDays(state)) return []
  const atMs = state.group.lastAtMs
  return listDue(state, untilMs).filter((lot) => !hasMovedSince(lot, sinceMs) && mayMove(state, lot, atMs))
}

const hasMovedSince = ({ postponedAtMs }: Auction, sinceMs: number): boolean =>
  postponedAtMs !== undefined && postponedAtMs >= sinceMs

/** Moves lots of `listUnseenMoves`. The operator's counts add up for as long as no bidder comes. */
export function postponeUnseen(context: ApplyContext, due: readonly Auction[], sinceMs: number): void {
  const { recovery } = context.state
  context.runJob(job, () => {
    const gap = { fromMs: sinceMs, untilMs: context.atMs }
    const { lots, singles } = postponeEach(context, due, gap, (lot) => hasMovedSince(lot, sinceMs))

    const earlier = recovery.longInterruption
    if (earlier?.wasUnreachable && earlier.gap.fromMs === sinceMs)
      recovery.noteFurtherPostponement({
        ...earlier,
        gap,
        lots: earlier.lots + lots,
        singles: earlier.singles + singles,
      })
    else recovery.notePostponement({ gap, lots, singles, wasUnreachable: true })
  })
}

function postponeLots(context: ApplyContext, gap: Gap): void {
  const { atMs, state } = context
  if (!movesByDays(state)) return
  const untilMs = atMs - gap.fromMs >= veryLongMs ? atMs + lastHourMs : atMs

  context.runJob(job, () => {
    const due = listDue(state, untilMs).filter((lot) => mayMove(state, lot, atMs))
    const { lots, singles } = postponeEach(context, due, gap)
    if (lots + singles > 0) state.recovery.notePostponement({ gap, lots, singles })
  })
}

/** Returns how many lots of sales, and how many other auctions, have moved. */
function postponeEach(
  context: ApplyContext,
  due: readonly Auction[],
  gap: Gap,
  isStaying?: (lot: Auction) => boolean,
): { readonly lots: number; readonly singles: number } {
  const bySale = new Map<Sale, Auction[]>()
  let singles = 0
  for (const lot of due) {
    const sale = context.state.sales.ofLot(lot)
    if (sale === undefined) {
      postponeAuction(context, lot, measurePostponement(lot.closesAtMs, context.atMs))
      notify(context, 'SALE_RESCHEDULED', lot)
      singles++
    } else if (bySale.has(sale)) bySale.get(sale)?.push(lot)
    else bySale.set(sale, [lot])
  }

  let lots = 0
  for (const [sale, affected] of bySale) lots += postponeSale(context, sale, affected, gap, isStaying)
  return { lots, singles }
}

/** The open and scheduled auctions that close by `untilMs`, oldest first. */
function listDue({ servers }: DomainState, untilMs: number): Auction[] {
  return [...servers.all()]
    .flatMap(({ openings, running }) => [
      ...running.listBefore(untilMs + 1),
      ...openings.listBefore(untilMs + 1),
    ])
    .filter(({ closesAtMs }) => closesAtMs <= untilMs)
    .sort((x, y) => x.ordinal - y.ordinal)
}

function mayMove({ sales }: DomainState, lot: Auction, atMs: number): boolean {
  if (!hasPlannedClose(lot, atMs) || isPractice(lot.id)) return false
  const sale = sales.ofLot(lot)
  return sale === undefined ? lot.terms.durationMs >= dayMs : sale.pausedAtMs === undefined
}

/** A clock that was ahead looks like an interruption. Once it is set back, sales return as far as the true time allows. */
export function undoFalseInterruption(context: ApplyContext): void {
  const { atMs, state } = context
  for (const sale of listSales(state)) {
    const postponed = findUnsettled(sale)
    if (postponed === undefined || postponed.gap.untilMs < atMs + longInterruptionMs) continue
    const formerMs = postponed.closesAtMs - postponed.byMs
    advancePostponed(
      context,
      sale,
      formerMs > atMs ? formerMs : formerMs + measurePostponement(formerMs, atMs),
    )
  }
}

export interface OverdueLots {
  /** Those that will move by whole days. */
  readonly postponed: number
  /** Those that will get only the time that they had left. */
  readonly closing: number
}

/** Predicts what a start at `atMs` does with the overdue lots of restored groups. */
export function countOverdueLots(states: readonly DomainState[], atMs: number): OverdueLots {
  const willMove = states.flatMap((state) =>
    listDue(state, atMs).map((lot) => movesByDays(state) && mayMove(state, lot, atMs)),
  )
  const postponed = willMove.filter(Boolean).length
  return { postponed, closing: willMove.length - postponed }
}
