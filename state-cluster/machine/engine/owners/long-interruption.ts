/**
 * Decides which closes a long interruption or a restore moves by whole days. Bidders have left by then, so the recovery time
 * would sell their lots to an empty room.
 *
 *     no server for ten minutes, or a restore of any length ──► closes that have passed
 *     no server for two hours ────────────────────────────────► also those of the next hour
 *
 * This runs before the rules for short failures, which then find these lots far from their close. All lots move in one entry,
 * as after a clock shift: no bid has been possible, and none may find its lot overdue.
 *
 * Source: docs/internals/spec.md LONG1 to LONG6.
 */
import { dayMs } from '../../../../protocol/auctions/recovery.ts'
import { isPractice } from '../../../../protocol/sales/practice.ts'
import type { ApplyContext, Command, DomainState } from '../../core/domain.ts'
import type { Auction } from '../auctions/auction.ts'
import { notify } from '../auctions/publish.ts'
import type { Sale } from '../auctions/sales/sales.ts'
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
import { findRecoveryMs } from './recovery-time.ts'
import { isFromServer } from './silence.ts'

const longMs = 600_000
const veryLongMs = 2 * 3_600_000
const lastHourMs = 3_600_000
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
  if (atMs - fromMs >= longMs && endsSilence(state, commands))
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

function postponeLots(context: ApplyContext, gap: Gap): void {
  const { atMs, state } = context
  if (!movesByDays(state)) return
  const untilMs = atMs - gap.fromMs >= veryLongMs ? atMs + lastHourMs : atMs

  context.runJob(job, () => {
    const bySale = new Map<Sale, Auction[]>()
    let singles = 0
    for (const lot of listDue(state, untilMs).filter((one) => mayMove(state, one, atMs))) {
      const sale = state.sales.ofLot(lot)
      if (sale === undefined) {
        postponeAuction(context, lot, measurePostponement(lot.closesAtMs, atMs))
        notify(context, 'SALE_RESCHEDULED', lot)
        singles++
      } else if (bySale.has(sale)) bySale.get(sale)?.push(lot)
      else bySale.set(sale, [lot])
    }

    let lots = 0
    for (const [sale, affected] of bySale) lots += postponeSale(context, sale, affected, gap)
    if (lots + singles > 0) state.recovery.notePostponement({ gap, lots, singles })
  })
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
    if (postponed === undefined || postponed.gap.untilMs < atMs + longMs) continue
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
