/**
 * Before the feature `returning_bidders`, lots did not wait for most of the lost bidders. The group only followed their return,
 * to tell the operator of a close without them. lost-bidders.ts replaces this.
 *
 * Source: docs/internals/spec.md FAIR26.
 */
import { longInterruptionMs } from '../../../../protocol/auctions/recovery.ts'
import type { SaleId } from '../../../../protocol/ids.ts'
import { isPractice } from '../../../../protocol/sales/practice.ts'
import { compact } from '../../core/compact.ts'
import type { ApplyContext, DomainState } from '../../core/domain.ts'
import type { Auction } from '../auctions/auction.ts'
import { type Conducted, followedBiddersMax, lostBiddersMin, sameLossMs } from './commands.ts'
import type { BidderWait, LostBidders, LostGroup } from './recovery-row.ts'
import { beginWait, covers, listOpenWaits } from './unreachable.ts'

const isRoom = ({ bidders }: LostBidders): boolean => bidders.length >= lostBiddersMin

/** With a `saleId`, the loss keeps only that sale open. A repeated call changes nothing. */
export function addEarlierLoss(
  state: DomainState,
  hashes: readonly number[],
  lostAtMs: number,
  saleId?: SaleId,
): void {
  if (!state.group.has('unreachable')) return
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
  if (isRoom(loss)) beginWait(state, saleId, { sinceMs: lostAtMs, lostAtMs })
}

/** Runs in each heartbeat, after `followWaits`. `returned` are the missing bidders who have reached that server. */
export function followEarlierLosses(context: ApplyContext, returned: readonly number[] = []): void {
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

  if (loss.untilMs === undefined && listOpenWaits(state).length === 0)
    return { ...loss, missing, untilMs: atMs + longInterruptionMs }
  return missing.length < loss.missing.length ? { ...loss, missing } : loss
}

const listFollowed = ({ recovery }: DomainState): LostBidders[] =>
  recovery.lostBidders?.filter((loss) => isRoom(loss) && loss.closedId === undefined) ?? []

/** Call when a lot closes at its deadline. The operator is told if most of a lost room is still missing. */
export function noteEarlierClose({ atMs, state }: ApplyContext, lot: Auction): void {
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
export function findEarlierMissing(state: DomainState): Conducted['missing'] {
  const losses = listFollowed(state)
  if (losses.length === 0) return undefined
  return {
    lostAtMs: Math.max(...losses.map(({ lostAtMs }) => lostAtMs)),
    bidders: [...new Set(losses.flatMap(({ missing }) => missing))],
  }
}

/** Hands the running waits to the present rules. A loss did not note whose room it was, so it keeps the lots of its wait. */
export function adoptEarlierWaits(state: DomainState): void {
  const { recovery } = state
  for (const wait of recovery.holds ?? [])
    if (wait.ordinalAtLoss === undefined) recovery.noteBidderWait(adoptWait(state, wait))

  if (recovery.lostBidders === undefined) return
  const adopted = listFollowed(state).map((loss) => adoptLoss(state, loss))
  recovery.noteLostGroups([...adopted, ...(recovery.lostGroups ?? [])])
  recovery.noteLostBidders([])
}

function adoptLoss({ auctions }: DomainState, loss: LostBidders): LostGroup {
  const { bidders, lostAtMs, saleId, untilMs } = loss
  const lost: LostGroup = {
    ...(saleId !== undefined && { saleId, isApart: true }),
    stage: 'lost',
    bidders,
    lostAtMs,
    seenMs: lostAtMs,
    lastOrdinal: auctions.made.auctions,
  }
  if (untilMs === undefined) return lost

  // A bidder has ended the wait already, and the loss was to be forgotten ten minutes after that.
  const reachedMs = Math.max(0, untilMs - longInterruptionMs)
  return { ...lost, stage: 'returning', wait: { reachedMs, untilMs: reachedMs } }
}

/**
 * A wait did not note which lots existed at its loss, and a lot does not store when it was created. So a wait that is past its ten
 * minutes takes a lot that has opened since the loss for a newer one.
 */
function adoptWait({ auctions }: DomainState, wait: BidderWait): BidderWait {
  if (wait.stage !== 'overdue') return { ...wait, ordinalAtLoss: auctions.made.auctions }

  let lastOrdinal = 0
  for (const { opensAtMs, ordinal, status } of auctions.all())
    if (status === 'scheduled' || opensAtMs <= wait.lostAtMs) lastOrdinal = Math.max(lastOrdinal, ordinal)
  return { ...wait, ordinalAtLoss: lastOrdinal, lastOrdinal }
}
