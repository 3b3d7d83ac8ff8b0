/**
 * Holds the timed lots after bidders have been lost, until a bidder reaches a server. lost-bidders.ts decides when a hold begins.
 *
 *     lost ── the recovery time runs out ──► unseen ── ten minutes ──► overdue
 *       │                                      │                          │
 *       └──────────────────────────────────────┴─── a bidder ─────────────┘
 *                                                      ▼
 *     ended ◄── one recovery time ──────────────── reached ── another loss ──► lost, within the same ten minutes
 *
 * Each heartbeat applies the stage to the lots as they are then. So a restart, a full batch and a new lot need no rule.
 * Events: auction_extended (outage), and those of a move by days.
 *
 * Invariant: bidders can stage a loss, but not the absence of every bidder. So the time of `lost` counts against a lot's
 * allowance, and only `unseen` leads to free time or a move by days.
 * Source: docs/internals/fair-closes.md; docs/internals/spec.md FAIR20 to FAIR24.
 */
import { longInterruptionMs } from '../../../../protocol/auctions/recovery.ts'
import type { AuctionId, SaleId } from '../../../../protocol/ids.ts'
import { compact } from '../../core/compact.ts'
import type { ApplyContext, CommandOf, DomainState } from '../../core/domain.ts'
import type { Auction } from '../auctions/auction.ts'
import type { Loss } from './commands.ts'
import { listUnseenMoves, postponeUnseen } from './long-interruption.ts'
import type { Batch } from './outage.ts'
import { extendLots } from './recovery.ts'
import type { UnreachableHold } from './recovery-row.ts'
import { findRecoveryMs, findRenewalLeadMs } from './recovery-time.ts'
import { listUnseenRooms } from './room-holds.ts'

const job = { name: 'recover_lots' }

/** The most single items that the operator is told of by name. */
const namedItemsMax = 20

/** Holds one sale, or every lot if `saleId` is undefined. A loss that is already known changes nothing. */
export function beginHold(state: DomainState, saleId: SaleId | undefined, loss: Loss): void {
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
  recovery.noteHold(compact({ saleId, stage: 'lost', sinceMs, lostAtMs, untilMs }))
}

/** Runs in each heartbeat, before anything closes. Returns false if the batch is full, which also keeps lots from closing. */
export function followHolds(context: ApplyContext, heartbeat: CommandOf<'conduct'>, batch: Batch): boolean {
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

    if (hold.stage === 'overdue') moveByDays(context, hold, before.stage !== 'overdue')
    else if (!extendHeldLots(context, hold, batch)) hasFinished = false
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

  // The other bidders need time to follow the first.
  if (visitedAtMs > hold.lostAtMs)
    return {
      ...hold,
      stage: 'reached',
      untilMs: atMs + recoveryMs,
      lastOrdinal: state.auctions.made.auctions,
    }

  const isRunningOut = hold.untilMs - atMs < findRenewalLeadMs(state)
  if (hold.stage === 'overdue' || (hold.stage === 'lost' && !isRunningOut)) return hold

  const endMs = hold.sinceMs + longInterruptionMs
  if (atMs >= endMs) return { ...hold, stage: 'overdue', wasUnseen: true }

  const untilMs = Math.max(hold.untilMs, Math.min(atMs + recoveryMs, endMs))
  if (hold.stage === 'unseen' && (!isRunningOut || untilMs === hold.untilMs)) return hold
  return { ...hold, stage: 'unseen', untilMs, wasUnseen: true }
}

/** Returns false if the batch is full before the last lot. */
function extendHeldLots(context: ApplyContext, hold: UnreachableHold, batch: Batch): boolean {
  const { state } = context
  const { lastOrdinal = state.auctions.made.auctions, untilMs, wasUnseen } = hold
  const lots = listDueBefore(state, hold, untilMs)
  if (lots.length === 0) return true

  const cause = wasUnseen ? 'unreachable' : 'lost_room'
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

/** Whether a hold or a lost room is about this lot. Without a `saleId`, it is about every lot. */
export function covers(
  { sales }: DomainState,
  { saleId }: { readonly saleId?: SaleId },
  lot: Auction,
): boolean {
  return saleId === undefined || sales.ofLot(lot)?.id === saleId
}

function listDueBefore(state: DomainState, hold: UnreachableHold, beforeMs: number): Auction[] {
  return state.servers
    .sorted()
    .flatMap(({ running }) => running.listBefore(beforeMs))
    .filter((lot) => covers(state, hold, lot))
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

/** `sinceMs` is the time of the first loss. */
interface HeldLots {
  readonly sales: { readonly saleId: SaleId; readonly sinceMs: number }[]
  /** Auctions outside sales. */
  readonly items: { readonly auctionId: AuctionId; readonly sinceMs: number }[]
}

/** Lists what is due within ten minutes, and has waited for a bidder for a whole recovery time. The operator must hear of it. */
export function listHeldLots(state: DomainState): HeldLots {
  const nowMs = state.group.lastAtMs
  const sales = new Map(listUnseenRooms(state).map(({ saleId, sinceMs }) => [saleId, sinceMs]))
  const items: HeldLots['items'] = []

  for (const hold of listWaitingHolds(state)) {
    const { lostAtMs, sinceMs, stage } = hold
    if (nowMs - lostAtMs < findRecoveryMs(state)) continue

    const horizonMs = nowMs + longInterruptionMs
    const due =
      stage === 'overdue' ? listUnseenMoves(state, sinceMs, horizonMs) : listDueBefore(state, hold, horizonMs)
    for (const lot of due.sort((x, y) => x.ordinal - y.ordinal)) {
      if (lot.terms.isLive || !covers(state, hold, lot)) continue
      const sale = state.sales.ofLot(lot)
      if (sale !== undefined) sales.set(sale.id, Math.min(sinceMs, sales.get(sale.id) ?? sinceMs))
      else if (items.length < namedItemsMax) items.push({ auctionId: lot.id, sinceMs })
    }
  }
  return { sales: [...sales].map(([saleId, sinceMs]) => ({ saleId, sinceMs })), items }
}
