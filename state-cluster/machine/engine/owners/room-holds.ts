/**
 * Keeps a sale open after it has lost its room, for as long as no server has a visitor. lost-room.ts gives the first recovery time.
 * This runs for old logs, and until the feature `unreachable` is on. unreachable.ts then takes over the holds.
 *
 *     lost ── the recovery time runs out ──► unseen ── ten minutes ──► moved by whole days
 *       │                                      │ a visitor
 *       │ a visitor                            ▼
 *       ▼                                   visited ── another loss ──► lost, within the same ten minutes
 *     ended ◄── one more recovery time ────────┘
 *
 * Events: auction_extended (outage), and those of a move by days.
 *
 * Invariant: a hold lasts at most ten minutes and one recovery time. Anybody can end it, so it spends no allowance.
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
import type { RoomHold } from './recovery-row.ts'
import { findRecoveryMs, findRenewalLeadMs } from './recovery-time.ts'

const job = { name: 'recover_lots' }

/** Call when a sale has lost its room. A repeated call changes nothing. */
export function beginRoomHold(state: DomainState, saleId: SaleId, lostAtMs: number): void {
  const earlier = state.recovery.findRoomHold(saleId)
  if (earlier !== undefined && earlier.lostAtMs >= lostAtMs) return

  // A proxy that keeps failing must not start the ten minutes again each time.
  const sinceMs = earlier?.sinceMs ?? lostAtMs
  const untilMs = Math.max(earlier?.untilMs ?? 0, lostAtMs + findRecoveryMs(state))
  state.recovery.noteRoomHold({ saleId, stage: 'lost', sinceMs, lostAtMs, untilMs })
}

/** Runs in each heartbeat, before anything closes. `visitedAtMs` is the time of that server's latest visitor. */
export function followRoomHolds(context: ApplyContext, visitedAtMs: number | undefined, batch: Batch): void {
  const { group, recovery, sales } = context.state
  if (group.has('unreachable')) return

  for (const before of recovery.roomHolds ?? []) {
    const sale = sales.get(before.saleId)
    const isVisited = visitedAtMs !== undefined && visitedAtMs > before.lostAtMs
    let hold = sale && advanceHold(context, sale, before, isVisited)
    if (sale !== undefined && hold?.isExtending) hold = extendSale(context, sale, hold, batch)

    if (hold === undefined) recovery.endRoomHold(before.saleId)
    else if (hold !== before) recovery.noteRoomHold(hold)
  }
}

/** Returns `undefined` once the hold is over. */
function advanceHold(
  context: ApplyContext,
  sale: Sale,
  hold: RoomHold,
  isVisited: boolean,
): RoomHold | undefined {
  const { atMs, state } = context
  const recoveryMs = findRecoveryMs(state)
  if (recoveryMs === 0) return undefined
  if (hold.stage === 'visited') return atMs < hold.untilMs ? hold : undefined

  // The rest of the room needs time to follow its first visitor. A short loss keeps the time that it was given.
  if (isVisited && hold.stage === 'unseen')
    return { ...hold, stage: 'visited', untilMs: atMs + recoveryMs, isExtending: true }
  if (isVisited) return hold.sinceMs < hold.lostAtMs ? { ...hold, stage: 'visited' } : undefined

  const endMs = hold.sinceMs + longInterruptionMs
  const isRunningOut = hold.untilMs - atMs < findRenewalLeadMs(state)
  if (atMs >= endMs && (isRunningOut || atMs >= hold.lostAtMs + longInterruptionMs)) {
    postponeUnreachable(context, sale, hold.sinceMs)
    return undefined
  }
  if (!isRunningOut || hold.untilMs >= endMs) return hold

  // Staff may have paused, extended or closed the sale meanwhile.
  if (listOpenLots(state, sale, endMs).length === 0) return undefined
  return { ...hold, stage: 'unseen', untilMs: Math.min(atMs + recoveryMs, endMs), isExtending: true }
}

/** Extends one batch of lots. A full batch also keeps the heartbeat from closing any. */
function extendSale(context: ApplyContext, sale: Sale, hold: RoomHold, batch: Batch): RoomHold {
  const { state } = context
  const { isExtending: _, ...extended } = hold
  const { untilMs } = hold

  const extension = { cause: 'unreachable', untilMs, lastOrdinal: state.auctions.made.auctions } as const
  const hasFinished = context.runJob(job, () =>
    extendLots(context, listOpenLots(state, sale, untilMs), extension, batch),
  )
  return hasFinished === false ? hold : extended
}

export const listOpenLots = (state: DomainState, sale: Sale, dueBeforeMs: number): Auction[] =>
  listUnfinishedLots(state, sale).filter(({ dueMs, status }) => status === 'open' && dueMs < dueBeforeMs)

/** The holds that have had no visitor for a whole recovery time, which the operator must hear of. */
export function listUnseenRooms(state: DomainState): RoomHold[] {
  const lostBeforeMs = state.group.lastAtMs - findRecoveryMs(state)
  const holds = state.recovery.roomHolds ?? []
  return holds.filter(({ lostAtMs, stage }) => stage === 'unseen' && lostAtMs <= lostBeforeMs)
}
