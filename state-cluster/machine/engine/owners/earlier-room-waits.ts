/**
 * Keeps a sale open after it has lost its room, for as long as no server has a visitor. lost-room.ts gives the first recovery time.
 * This runs for old logs, and until the feature `unreachable` is on. unreachable.ts then takes over the waits.
 *
 *     lost ── the recovery time runs out ──► unseen ── ten minutes ──► moved by whole days
 *       │                                      │ a visitor
 *       │ a visitor                            ▼
 *       ▼                                   visited ── another loss ──► lost, within the same ten minutes
 *     ended ◄── one more recovery time ────────┘
 *
 * Events: auction_extended (outage), and those of a move by days.
 *
 * Invariant: a wait lasts at most ten minutes and one recovery time. Anybody can end it, so it spends no allowance.
 * Source: docs/internals/spec.md FAIR26.
 */
import { longInterruptionMs } from '../../../../protocol/auctions/recovery.ts'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { ApplyContext, DomainState } from '../../core/domain.ts'
import type { Auction } from '../auctions/auction.ts'
import type { Sale } from '../auctions/sales/sales.ts'
import { listUnfinishedLots } from '../auctions/sales/sections/terms.ts'
import { postponeUnreachable } from './long-interruption.ts'
import type { Batch } from './outage.ts'
import { extendLots } from './recovery.ts'
import type { RoomWait } from './recovery-row.ts'
import { findRecoveryMs, findRenewalLeadMs } from './recovery-time.ts'

const job = { name: 'recover_lots' }

/** Call when a sale has lost its room. A repeated call changes nothing. */
export function beginRoomWait(state: DomainState, saleId: SaleId, lostAtMs: number): void {
  const earlier = state.recovery.findRoomWait(saleId)
  if (earlier !== undefined && earlier.lostAtMs >= lostAtMs) return

  // A proxy that keeps failing must not start the ten minutes again each time.
  const sinceMs = earlier?.sinceMs ?? lostAtMs
  const untilMs = Math.max(earlier?.untilMs ?? 0, lostAtMs + findRecoveryMs(state))
  state.recovery.noteRoomWait({ saleId, stage: 'lost', sinceMs, lostAtMs, untilMs })
}

/** Runs in each heartbeat, before anything closes. `visitedAtMs` is the time of that server's latest visitor. */
export function followRoomWaits(context: ApplyContext, visitedAtMs: number | undefined, batch: Batch): void {
  const { group, recovery, sales } = context.state
  if (group.has('unreachable')) return

  for (const before of recovery.roomHolds ?? []) {
    const sale = sales.get(before.saleId)
    const isVisited = visitedAtMs !== undefined && visitedAtMs > before.lostAtMs
    let wait = sale && advanceWait(context, sale, before, isVisited)
    if (sale !== undefined && wait?.isExtending) wait = extendSale(context, sale, wait, batch)

    if (wait === undefined) recovery.endRoomWait(before.saleId)
    else if (wait !== before) recovery.noteRoomWait(wait)
  }
}

/** Returns `undefined` once the wait is over. */
function advanceWait(
  context: ApplyContext,
  sale: Sale,
  wait: RoomWait,
  isVisited: boolean,
): RoomWait | undefined {
  const { atMs, state } = context
  const recoveryMs = findRecoveryMs(state)
  if (recoveryMs === 0) return undefined
  if (wait.stage === 'visited') return atMs < wait.untilMs ? wait : undefined

  // The rest of the room needs time to follow its first visitor. A short loss keeps the time that it was given.
  if (isVisited && wait.stage === 'unseen')
    return { ...wait, stage: 'visited', untilMs: atMs + recoveryMs, isExtending: true }
  if (isVisited) return wait.sinceMs < wait.lostAtMs ? { ...wait, stage: 'visited' } : undefined

  const endMs = wait.sinceMs + longInterruptionMs
  const isRunningOut = wait.untilMs - atMs < findRenewalLeadMs(state)
  if (atMs >= endMs && (isRunningOut || atMs >= wait.lostAtMs + longInterruptionMs)) {
    postponeUnreachable(context, sale, wait.sinceMs)
    return undefined
  }
  if (!isRunningOut || wait.untilMs >= endMs) return wait

  // Staff may have paused, extended or closed the sale meanwhile.
  if (listOpenLots(state, sale, endMs).length === 0) return undefined
  return { ...wait, stage: 'unseen', untilMs: Math.min(atMs + recoveryMs, endMs), isExtending: true }
}

/** Extends one batch of lots. A full batch also keeps the heartbeat from closing any. */
function extendSale(context: ApplyContext, sale: Sale, wait: RoomWait, batch: Batch): RoomWait {
  const { state } = context
  const { isExtending: _, ...extended } = wait
  const { untilMs } = wait

  const extension = { cause: 'unreachable', untilMs, lastOrdinal: state.auctions.made.auctions } as const
  const hasFinished = context.runJob(job, () =>
    extendLots(context, listOpenLots(state, sale, untilMs), extension, batch),
  )
  return hasFinished === false ? wait : extended
}

export const listOpenLots = (state: DomainState, sale: Sale, dueBeforeMs: number): Auction[] =>
  listUnfinishedLots(state, sale).filter(({ dueMs, status }) => status === 'open' && dueMs < dueBeforeMs)

/** The waits that have had no visitor for a whole recovery time, which the operator must hear of. */
export function listUnseenRooms(state: DomainState): RoomWait[] {
  const lostBeforeMs = state.group.lastAtMs - findRecoveryMs(state)
  const waits = state.recovery.roomHolds ?? []
  return waits.filter(({ lostAtMs, stage }) => stage === 'unseen' && lostAtMs <= lostBeforeMs)
}
