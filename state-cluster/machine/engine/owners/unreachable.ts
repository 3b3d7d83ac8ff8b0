/**
 * Holds the timed lots after bidders have been lost, until a bidder reaches a server. lost-bidders.ts decides when a hold begins.
 *
 *     lost ── the recovery time runs out ──► unseen ── ten minutes ──► overdue
 *       │                                      │                          │
 *       └──────────────────────────────────────┴─── a bidder ─────────────┘
 *                                                      ▼
 *     ended ◄── one recovery time ──────────────── reached ── another loss ──► lost, within the same ten minutes
 *
 * Ten minutes after its bidders were last seen, a hold covers only the lots that existed at its loss, and ends with the last one.
 * Each heartbeat applies the stage to the lots as they are then. So a restart, a full batch and a new lot need no rule.
 * Events: auction_extended (outage), and those of a move by days.
 *
 * Invariant: bidders can stage a loss, but not the absence of every bidder. So the time of `lost` counts against a lot's
 * allowance, and only `unseen` leads to free time or a move by days.
 * Source: docs/internals/fair-closes.md; docs/internals/spec.md FAIR20 to FAIR24.
 */
import { longInterruptionMs } from '../../../../protocol/auctions/recovery.ts'
import type { SaleId } from '../../../../protocol/ids.ts'
import { compact } from '../../core/compact.ts'
import type { ApplyContext, CommandOf, DomainState } from '../../core/domain.ts'
import type { Auction } from '../auctions/auction.ts'
import type { Loss } from './commands.ts'
import { listUnseenMoves, postponeUnseen } from './long-interruption.ts'
import type { Batch } from './outage.ts'
import { extendLots } from './recovery.ts'
import type { UnreachableHold } from './recovery-row.ts'
import { type DelayCause, findRecoveryMs, findRenewalLeadMs } from './recovery-time.ts'

const job = { name: 'recover_lots' }

/** The fields of a heartbeat that are about lost bidders. */
export type HeartbeatReport = Pick<CommandOf<'conduct'>, 'lossElsewhere' | 'returned' | 'visitedAtMs'>

/** The lots of one sale, or of every sale, up to an ordinal. */
export interface Scope {
  readonly saleId?: SaleId
  readonly lastOrdinal?: number
}

/**
 * Holds one sale, or every lot if `saleId` is undefined. A loss that is already known changes nothing. `seenMs` is when the
 * bidders were last known to be connected.
 */
export function beginHold(
  state: DomainState,
  saleId: SaleId | undefined,
  loss: Loss,
  seenMs = loss.lostAtMs,
): void {
  const { recovery } = state
  const { lostAtMs } = loss
  const earlier = recovery.findHold(saleId)
  const knownMs = saleId === undefined ? recovery.latestLossMs : earlier?.lostAtMs
  if (lostAtMs <= (knownMs ?? 0)) return

  // A proxy that keeps failing must not start the ten minutes again each time.
  const isSameHold = earlier !== undefined && (earlier.stage !== 'reached' || lostAtMs < earlier.untilMs)
  const sinceMs = isSameHold ? Math.min(earlier.sinceMs, loss.sinceMs) : loss.sinceMs

  if (earlier !== undefined && earlier.stage !== 'reached') {
    recovery.noteHold({ ...earlier, sinceMs, lostAtMs })
    return
  }
  const untilMs = lostAtMs + findRecoveryMs(state)
  const ordinalAtLoss = state.group.has('returning_bidders') ? state.auctions.made.auctions : undefined
  const lastOrdinal = lostAtMs - seenMs >= longInterruptionMs ? ordinalAtLoss : undefined
  recovery.noteHold(
    compact({ saleId, stage: 'lost', sinceMs, lostAtMs, untilMs, lastOrdinal, ordinalAtLoss }),
  )
}

/** Runs in each heartbeat, before anything closes. Returns false if the batch is full, which also keeps lots from closing. */
export function followHolds(context: ApplyContext, heartbeat: HeartbeatReport, batch: Batch): boolean {
  const { atMs, state } = context
  const { recovery } = state
  adoptRoomHolds(state)

  // Each group has its own leader, whose clock may be a little ahead.
  const { lossElsewhere, visitedAtMs = 0 } = heartbeat
  if (lossElsewhere !== undefined)
    beginHold(state, undefined, { ...lossElsewhere, lostAtMs: Math.min(lossElsewhere.lostAtMs, atMs) })

  let hasFinished = true
  for (const before of recovery.holds ?? []) {
    const hold = advanceHold(context, before, visitedAtMs)
    if (hold === undefined) {
      recovery.endHold(before.saleId)
      continue
    }
    if (hold !== before) recovery.noteHold(hold)

    const cause = hold.wasUnseen ? 'unreachable' : 'lost_room'
    if (hold.stage === 'overdue') moveByDays(context, hold, before.stage !== 'overdue')
    else if (!extendCovered(context, hold, hold.untilMs, cause, batch)) hasFinished = false
  }
  return hasFinished
}

/** A sale that was waiting when the feature was switched on keeps its ten minutes. */
function adoptRoomHolds(state: DomainState): void {
  if (!state.group.has('unreachable')) return
  for (const { lostAtMs, saleId, sinceMs, stage } of state.recovery.roomHolds ?? []) {
    if (stage !== 'visited') beginHold(state, undefined, { sinceMs, lostAtMs })
    state.recovery.endRoomHold(saleId)
  }
}

/** Returns `undefined` once the hold is over. */
function advanceHold(
  { atMs, state }: ApplyContext,
  hold: UnreachableHold,
  visitedAtMs: number,
): UnreachableHold | undefined {
  const recoveryMs = findRecoveryMs(state)
  if (recoveryMs === 0) return undefined
  if (hold.stage === 'reached') return atMs < hold.untilMs ? hold : undefined
  if (hold.lastOrdinal !== undefined && !coversTimedLot(state, hold)) return undefined

  // The other bidders need time to follow the first.
  if (visitedAtMs > hold.lostAtMs)
    return {
      ...hold,
      stage: 'reached',
      untilMs: atMs + recoveryMs,
      lastOrdinal: hold.lastOrdinal ?? state.auctions.made.auctions,
    }

  const isRunningOut = hold.untilMs - atMs < findRenewalLeadMs(state)
  if (hold.stage === 'overdue' || (hold.stage === 'lost' && !isRunningOut)) return hold

  const endMs = hold.sinceMs + longInterruptionMs
  if (atMs >= endMs)
    return compact({ ...hold, stage: 'overdue', wasUnseen: true, lastOrdinal: hold.ordinalAtLoss })

  const untilMs = Math.max(hold.untilMs, Math.min(atMs + recoveryMs, endMs))
  if (hold.stage === 'unseen' && (!isRunningOut || untilMs === hold.untilMs)) return hold
  return { ...hold, stage: 'unseen', untilMs, wasUnseen: true }
}

function coversTimedLot(state: DomainState, hold: UnreachableHold): boolean {
  for (const lot of state.auctions.all())
    if (!lot.hasEnded && !lot.terms.isLive && covers(state, hold, lot)) return true
  return false
}

/** Keeps the lots of a scope open until `untilMs`. Returns false if the batch is full before the last lot. */
export function extendCovered(
  context: ApplyContext,
  scope: Scope,
  untilMs: number,
  cause: DelayCause,
  batch: Batch,
): boolean {
  const { state } = context
  const { lastOrdinal = state.auctions.made.auctions } = scope
  const lots = listDueBefore(state, scope, untilMs)
  if (lots.length === 0) return true

  return (
    context.runJob(job, () => extendLots(context, lots, { cause, untilMs, lastOrdinal }, batch)) !== false
  )
}

/** The lots that were held move when the ten minutes end, and each later lot when it falls due. */
function moveByDays(context: ApplyContext, hold: UnreachableHold, hasJustEnded: boolean): void {
  const { atMs, state } = context
  const dueByMs = hasJustEnded ? atMs + findRecoveryMs(state) : atMs
  const lots = listUnseenMoves(state, hold.sinceMs, dueByMs).filter((lot) => covers(state, hold, lot))
  if (lots.length > 0) postponeUnseen(context, lots, hold.sinceMs)
}

export function covers({ sales }: DomainState, { lastOrdinal, saleId }: Scope, lot: Auction): boolean {
  if (lastOrdinal !== undefined && lot.ordinal > lastOrdinal) return false
  return saleId === undefined || sales.ofLot(lot)?.id === saleId
}

export function listDueBefore(state: DomainState, scope: Scope, beforeMs: number): Auction[] {
  return state.servers
    .sorted()
    .flatMap(({ running }) => running.listBefore(beforeMs))
    .filter((lot) => covers(state, scope, lot))
}

/** Whether a lot must not close yet. It can be overdue only because it has used up its allowance. */
export function awaitsBidder(state: DomainState, lot: Auction): boolean {
  const { holds = [] } = state.recovery
  return holds.some((hold) => hold.stage === 'lost' && covers(state, hold, lot))
}

/** The holds that no bidder has ended. */
export function listWaitingHolds({ recovery }: DomainState): UnreachableHold[] {
  return recovery.holds?.filter(({ stage }) => stage !== 'reached') ?? []
}
