/**
 * Adds up the bidders who lose their connections together, begins a hold once they are twenty, and follows their return.
 *
 * They come from a server's room watch, or from the last heartbeat of a server that has failed or stalled. One cause can do both,
 * so they share a count. Bidders are hashes, so that one who is reported twice counts once.
 * Source: docs/internals/spec.md FAIR19, FAIR25.
 */
import { longInterruptionMs } from '../../../../protocol/auctions/recovery.ts'
import type { SaleId } from '../../../../protocol/ids.ts'
import { isPractice } from '../../../../protocol/sales/practice.ts'
import { compact } from '../../core/compact.ts'
import type { ApplyContext, DomainState } from '../../core/domain.ts'
import type { Auction } from '../auctions/auction.ts'
import { type Conducted, lostBiddersMin, sameLossMs } from './commands.ts'
import type { LostBidders } from './recovery-row.ts'
import { findRecoveryMs } from './recovery-time.ts'
import { beginHold, covers, listWaitingHolds } from './unreachable.ts'

/** A larger loss is judged by this many bidders. */
const followedBiddersMax = 200

const isRoom = ({ bidders }: LostBidders): boolean => bidders.length >= lostBiddersMin

/** With a `saleId`, the loss holds only that sale. A repeated call changes nothing. */
export function addLostBidders(
  state: DomainState,
  hashes: readonly number[],
  lostAtMs: number,
  saleId?: SaleId,
): void {
  if (hashes.length === 0 || !state.group.has('unreachable') || findRecoveryMs(state) === 0) return
  const { lostBidders = [] } = state.recovery
  // Heartbeats forget a small loss. If it is still there, no server has run since, and the last one counts only now.
  const known = lostBidders.find(
    (one) => one.saleId === saleId && (!isRoom(one) || Math.abs(lostAtMs - one.lostAtMs) <= sameLossMs),
  )
  const before: LostBidders = known ?? compact({ saleId, lostAtMs, bidders: [], missing: [] })

  const bidders = [...new Set([...before.bidders, ...hashes])].slice(0, followedBiddersMax)
  const missing = [...before.missing, ...bidders.slice(before.bidders.length)]
  const loss = { ...before, lostAtMs: Math.max(before.lostAtMs, lostAtMs), bidders, missing }
  state.recovery.noteLostBidders([...lostBidders.filter((one) => one !== known), loss])
  if (isRoom(loss)) beginHold(state, saleId, { sinceMs: lostAtMs, lostAtMs })
}

/** Runs in each heartbeat, after `followHolds`. `returned` are the missing bidders who have reached that server. */
export function followLostBidders(context: ApplyContext, returned: readonly number[] = []): void {
  const { recovery } = context.state
  if (recovery.lostBidders === undefined) return

  const returnedSet = new Set(returned)
  const losses = recovery.lostBidders.map((loss) => followLoss(context, loss, returnedSet))
  if (losses.some((loss, at) => loss !== recovery.lostBidders?.[at]))
    recovery.noteLostBidders(losses.filter((loss) => loss !== undefined))
}

/** Returns `undefined` once the loss can be forgotten. */
function followLoss(
  { atMs, state }: ApplyContext,
  loss: LostBidders,
  returned: ReadonlySet<number>,
): LostBidders | undefined {
  if (!isRoom(loss)) return atMs - loss.lostAtMs <= sameLossMs ? loss : undefined
  if (loss.untilMs !== undefined && atMs >= loss.untilMs) return undefined
  if (loss.closedId !== undefined) return loss

  const missing = loss.missing.filter((bidder) => !returned.has(bidder))
  if (missing.length <= loss.bidders.length / 2) return undefined

  if (loss.untilMs === undefined && listWaitingHolds(state).length === 0)
    return { ...loss, missing, untilMs: atMs + longInterruptionMs }
  return missing.length < loss.missing.length ? { ...loss, missing } : loss
}

const listFollowed = ({ recovery }: DomainState): LostBidders[] =>
  recovery.lostBidders?.filter((loss) => isRoom(loss) && loss.closedId === undefined) ?? []

/** Call when a lot closes at its deadline. The operator is told if most of a lost room is still missing. */
export function noteClose({ atMs, state }: ApplyContext, lot: Auction): void {
  const { lostBidders } = state.recovery
  if (lostBidders === undefined || isPractice(lot.id)) return
  const unseen = listFollowed(state).filter((loss) => covers(state, loss, lot))
  if (unseen.length === 0) return

  const closed = { closedId: lot.id, untilMs: atMs + longInterruptionMs }
  state.recovery.noteLostBidders(
    lostBidders.map((loss) => (unseen.includes(loss) ? { ...loss, ...closed } : loss)),
  )
}

/** The bidders whose return servers should report. */
export function findMissing(state: DomainState): Conducted['missing'] {
  const losses = listFollowed(state)
  if (losses.length === 0) return undefined
  return {
    lostAtMs: Math.max(...losses.map(({ lostAtMs }) => lostAtMs)),
    bidders: [...new Set(losses.flatMap(({ missing }) => missing))],
  }
}
