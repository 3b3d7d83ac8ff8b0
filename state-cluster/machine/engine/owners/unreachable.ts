/**
 * Keeps the timed lots open after bidders have been lost, until a bidder reaches a server. lost-bidders.ts decides when a wait begins.
 *
 *     lost ── the recovery time runs out ──► unseen ── ten minutes ──► overdue
 *       │                                      │                          │
 *       └──────────────────────────────────────┴─── a bidder ─────────────┘
 *                                                      ▼
 *     ended ◄── one recovery time ──────────────── reached ── another loss ──► lost, within the same ten minutes
 *
 * Ten minutes after its bidders were last seen, a wait covers only the lots that existed at its loss, and ends with the last one.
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
import type { BidderWait } from './recovery-row.ts'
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
 * Makes one sale wait, or every lot if `saleId` is undefined. A loss that is already known changes nothing. `seenMs` is when the
 * bidders were last known to be connected.
 */
export function beginWait(
  state: DomainState,
  saleId: SaleId | undefined,
  loss: Loss,
  seenMs = loss.lostAtMs,
): void {
  const { recovery } = state
  const { lostAtMs } = loss
  const earlier = recovery.findBidderWait(saleId)
  const knownMs = saleId === undefined ? recovery.latestLossMs : earlier?.lostAtMs
  if (lostAtMs <= (knownMs ?? 0)) return

  // A proxy that keeps failing must not start the ten minutes again each time.
  const isSameWait = earlier !== undefined && (earlier.stage !== 'reached' || lostAtMs < earlier.untilMs)
  const sinceMs = isSameWait ? Math.min(earlier.sinceMs, loss.sinceMs) : loss.sinceMs

  if (earlier !== undefined && earlier.stage !== 'reached') {
    recovery.noteBidderWait({ ...earlier, sinceMs, lostAtMs })
    return
  }
  const untilMs = lostAtMs + findRecoveryMs(state)
  const ordinalAtLoss = state.group.has('returning_bidders') ? state.auctions.made.auctions : undefined
  const lastOrdinal = lostAtMs - seenMs >= longInterruptionMs ? ordinalAtLoss : undefined
  recovery.noteBidderWait(
    compact({ saleId, stage: 'lost', sinceMs, lostAtMs, untilMs, lastOrdinal, ordinalAtLoss }),
  )
}

/** Runs in each heartbeat, before anything closes. Returns false if the batch is full, which also keeps lots from closing. */
export function followWaits(context: ApplyContext, heartbeat: HeartbeatReport, batch: Batch): boolean {
  const { atMs, state } = context
  const { recovery } = state
  adoptRoomWaits(state)

  // Each group has its own leader, whose clock may be a little ahead.
  const { lossElsewhere, visitedAtMs = 0 } = heartbeat
  if (lossElsewhere !== undefined)
    beginWait(state, undefined, { ...lossElsewhere, lostAtMs: Math.min(lossElsewhere.lostAtMs, atMs) })

  let hasFinished = true
  for (const before of recovery.holds ?? []) {
    const wait = advanceWait(context, before, visitedAtMs)
    if (wait === undefined) {
      recovery.endBidderWait(before.saleId)
      continue
    }
    if (wait !== before) recovery.noteBidderWait(wait)

    const cause = wait.wasUnseen ? 'unreachable' : 'lost_room'
    if (wait.stage === 'overdue') moveByDays(context, wait, before.stage !== 'overdue')
    else if (!extendCovered(context, wait, wait.untilMs, cause, batch)) hasFinished = false
  }
  return hasFinished
}

/** A sale that was waiting when the feature was switched on keeps its ten minutes. */
function adoptRoomWaits(state: DomainState): void {
  if (!state.group.has('unreachable')) return
  for (const { lostAtMs, saleId, sinceMs, stage } of state.recovery.roomHolds ?? []) {
    if (stage !== 'visited') beginWait(state, undefined, { sinceMs, lostAtMs })
    state.recovery.endRoomWait(saleId)
  }
}

/** Returns `undefined` once the wait is over. */
function advanceWait(
  { atMs, state }: ApplyContext,
  wait: BidderWait,
  visitedAtMs: number,
): BidderWait | undefined {
  const recoveryMs = findRecoveryMs(state)
  if (recoveryMs === 0) return undefined
  if (wait.stage === 'reached') return atMs < wait.untilMs ? wait : undefined
  if (wait.lastOrdinal !== undefined && !coversTimedLot(state, wait)) return undefined

  // The other bidders need time to follow the first.
  if (visitedAtMs > wait.lostAtMs)
    return {
      ...wait,
      stage: 'reached',
      untilMs: atMs + recoveryMs,
      lastOrdinal: wait.lastOrdinal ?? state.auctions.made.auctions,
    }

  const isRunningOut = wait.untilMs - atMs < findRenewalLeadMs(state)
  if (wait.stage === 'overdue' || (wait.stage === 'lost' && !isRunningOut)) return wait

  const endMs = wait.sinceMs + longInterruptionMs
  if (atMs >= endMs)
    return compact({ ...wait, stage: 'overdue', wasUnseen: true, lastOrdinal: wait.ordinalAtLoss })

  const untilMs = Math.max(wait.untilMs, Math.min(atMs + recoveryMs, endMs))
  if (wait.stage === 'unseen' && (!isRunningOut || untilMs === wait.untilMs)) return wait
  return { ...wait, stage: 'unseen', untilMs, wasUnseen: true }
}

function coversTimedLot(state: DomainState, wait: BidderWait): boolean {
  for (const lot of state.auctions.all())
    if (!lot.hasEnded && !lot.terms.isLive && covers(state, wait, lot)) return true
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

/** The lots that were kept open move when the ten minutes end, and each later lot when it falls due. */
function moveByDays(context: ApplyContext, wait: BidderWait, hasJustEnded: boolean): void {
  const { atMs, state } = context
  const dueByMs = hasJustEnded ? atMs + findRecoveryMs(state) : atMs
  const lots = listUnseenMoves(state, wait.sinceMs, dueByMs).filter((lot) => covers(state, wait, lot))
  if (lots.length > 0) postponeUnseen(context, lots, wait.sinceMs)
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
  const waits = state.recovery.holds ?? []
  return waits.some((wait) => wait.stage === 'lost' && covers(state, wait, lot))
}

/** The waits that no bidder has ended. */
export function listOpenWaits({ recovery }: DomainState): BidderWait[] {
  return recovery.holds?.filter(({ stage }) => stage !== 'reached') ?? []
}
