/**
 * Adds up the bidders who lose their connections together, begins a wait once they are twenty, and keeps lots open while most
 * of them are missing.
 *
 *     few ── twenty together ──► lost ── a bidder ends the wait ──► returning ── half are connected ──► back
 *
 * Lots wait in `lost` for the first bidder (unreachable.ts), in `returning` for up to five recovery times, and in `back` for one more.
 * The bidders come from a server's room watch, or from the last heartbeat of a server that has failed or stalled. One cause can
 * do both, so they share a count. Bidders are hashes, so that one who is reported twice counts once.
 * Events: auction_extended (outage).
 *
 * Invariant: bidders can stage a loss and stay away, so all time that this file adds counts against a lot's allowance.
 * Source: docs/internals/fair-closes.md; docs/internals/spec.md FAIR16, FAIR19, FAIR25.
 */
import { longInterruptionMs } from '../../../../protocol/auctions/recovery.ts'
import type { SaleId } from '../../../../protocol/ids.ts'
import { isPractice } from '../../../../protocol/sales/practice.ts'
import { compact } from '../../core/compact.ts'
import type { ApplyContext, DomainState } from '../../core/domain.ts'
import type { Auction } from '../auctions/auction.ts'
import {
  type Conducted,
  followedBiddersMax,
  lostBiddersMin,
  movingBiddersMax,
  sameLossMs,
  sampleHashes,
} from './commands.ts'
import {
  addEarlierLoss,
  adoptEarlierWaits,
  findEarlierMissing,
  followEarlierLosses,
  noteEarlierClose,
} from './earlier-lost-bidders.ts'
import type { Batch } from './outage.ts'
import type { LostGroup, ReturnWait } from './recovery-row.ts'
import { findRecoveryMs, findRenewalLeadMs, findReturnLimitMs } from './recovery-time.ts'
import { beginWait, covers, extendCovered, followWaits, type HeartbeatReport } from './unreachable.ts'

interface Vanished {
  readonly hashes: readonly number[]
  /** When the loss was noticed. */
  readonly lostAtMs: number
  /** When the bidders were last known to be connected. That is much earlier if no server has run since. */
  readonly seenMs: number
  /** The sale whose room they are. Absent for the bidders of a server. */
  readonly saleId?: SaleId
  /** The room is counted apart, and its wait covers only its sale. */
  readonly isApart?: true | undefined
}

const findWaitScope = ({ isApart, saleId }: Pick<Vanished, 'isApart' | 'saleId'>): SaleId | undefined =>
  isApart && saleId

function chooseFollowed({ group }: DomainState, hashes: readonly number[]): number[] {
  return group.has('fair_samples') ? sampleHashes(hashes) : [...new Set(hashes)].slice(0, followedBiddersMax)
}

/** A repeated call changes nothing. */
export function addLostBidders(state: DomainState, vanished: Vanished): void {
  const { hashes, isApart, lostAtMs, saleId, seenMs } = vanished
  const scope = findWaitScope(vanished)
  if (hashes.length === 0 || findRecoveryMs(state) === 0) return
  if (!state.group.has('returning_bidders')) {
    addEarlierLoss(state, hashes, lostAtMs, scope)
    return
  }

  // Heartbeats forget a few bidders. If they are still there, no server has run since, and the last one counts only now.
  const { lostGroups = [] } = state.recovery
  const together = lostGroups.filter(
    (one) =>
      findWaitScope(one) === scope &&
      (one.stage === 'few' || Math.abs(lostAtMs - one.lostAtMs) <= sameLossMs),
  )
  const known = together.find((one) => one.saleId === saleId)
  const bidders = chooseFollowed(state, [...(known?.bidders ?? []), ...hashes])
  const followed = new Set(known?.bidders)
  if (known !== undefined && lostAtMs <= known.lostAtMs && bidders.every((one) => followed.has(one))) return

  const own = compact({ saleId, isApart, bidders, seenMs: Math.max(known?.seenMs ?? 0, seenMs) })
  const parts = [...together.filter((one) => one !== known), own]
  const isEnough = new Set(parts.flatMap((part) => part.bidders)).size >= lostBiddersMin
  const shared = {
    stage: isEnough ? 'lost' : 'few',
    lostAtMs: Math.max(lostAtMs, ...together.map((one) => one.lostAtMs)),
    lastOrdinal: state.auctions.made.auctions,
  } as const
  state.recovery.noteLostGroups([
    ...lostGroups.filter((one) => !together.includes(one)),
    ...parts.map((part) => compact({ ...part, ...shared, wait: undefined })),
  ])

  const lastSeenMs = Math.max(...parts.map((part) => part.seenMs))
  if (isEnough) beginWait(state, scope, { sinceMs: lostAtMs, lostAtMs }, lastSeenMs)
}

/** Runs in each heartbeat, before anything closes. Returns false if the batch is full, which also keeps lots from closing. */
export function followLostBidders(context: ApplyContext, heartbeat: HeartbeatReport, batch: Batch): boolean {
  const { atMs, state } = context
  const { group, recovery } = state
  if (group.has('returning_bidders')) adoptEarlierWaits(state)

  let hasFinished = followWaits(context, heartbeat, batch)
  followEarlierLosses(context, heartbeat.returned)

  const { lostGroups = [] } = recovery
  const advanced = lostGroups.map((lost) => advanceGroup(context, lost))
  if (advanced.some((lost, at) => lost !== lostGroups[at]))
    recovery.noteLostGroups(advanced.filter((lost) => lost !== undefined))

  for (const lost of recovery.lostGroups ?? []) {
    const untilMs = lost.wait?.untilMs ?? 0
    if (untilMs > atMs && !extendCovered(context, lost, untilMs, 'lost_room', batch)) hasFinished = false
  }
  return hasFinished
}

/** Returns `undefined` once the bidders can be forgotten. */
function advanceGroup(context: ApplyContext, lost: LostGroup): LostGroup | undefined {
  const { atMs, state } = context
  const { stage, wait } = lost
  if (findRecoveryMs(state) === 0) return undefined
  if (stage === 'few') return atMs - lost.lostAtMs <= sameLossMs ? lost : undefined
  if (wait === undefined) return awaitFirstBidder(context, lost)
  if (stage === 'back') return atMs < wait.untilMs ? lost : undefined
  return awaitMajority(context, lost, wait)
}

function awaitFirstBidder({ atMs, state }: ApplyContext, lost: LostGroup): LostGroup | undefined {
  const wait = state.recovery.findBidderWait(findWaitScope(lost))
  if (wait === undefined) return undefined
  if (wait.stage !== 'reached') return lost

  const { lastOrdinal = lost.lastOrdinal, untilMs } = wait
  return { ...lost, stage: 'returning', lastOrdinal, wait: { reachedMs: atMs, untilMs } }
}

/** The bidders are followed beyond the limit of the wait, so that the operator hears of a close without them. */
function awaitMajority(
  { atMs, state }: ApplyContext,
  lost: LostGroup,
  wait: ReturnWait,
): LostGroup | undefined {
  if (atMs - wait.reachedMs >= longInterruptionMs) return undefined
  const untilMs = Math.min(atMs + findRecoveryMs(state), wait.reachedMs + findReturnLimitMs(state))
  if (!isMostlyMissing(state, lost)) return { ...lost, stage: 'back', wait: { ...wait, untilMs } }

  const isRunningOut = wait.untilMs - atMs < findRenewalLeadMs(state)
  return isRunningOut && untilMs > wait.untilMs ? { ...lost, wait: { ...wait, untilMs } } : lost
}

/** Only each server's last heartbeat counts, so a bidder who came and went is missing again. */
function isMostlyMissing({ servers }: DomainState, { bidders, lostAtMs }: LostGroup): boolean {
  const connected = new Set<number>()
  for (const { contact } of servers.all())
    if (contact !== undefined && contact.heardMs > lostAtMs)
      for (const bidder of contact.returned ?? []) connected.add(bidder)
  return bidders.filter((bidder) => !connected.has(bidder)).length > bidders.length / 2
}

const listFollowed = ({ recovery }: DomainState): LostGroup[] =>
  recovery.lostGroups?.filter(({ stage }) => stage === 'lost' || stage === 'returning') ?? []

/** Call when a lot closes at its deadline. The operator is told once if most of its lost bidders are still missing. */
export function noteClose(context: ApplyContext, lot: Auction): void {
  const { atMs, state } = context
  const { recovery } = state
  noteEarlierClose(context, lot)
  if (recovery.lostGroups === undefined || isPractice(lot.id)) return

  const unseen = listFollowed(state).filter((lost) => !lost.isTold && covers(state, lost, lot))
  const [first] = unseen
  if (first === undefined) return
  recovery.noteLostGroups(
    recovery.lostGroups.map((lost) => (unseen.includes(lost) ? { ...lost, isTold: true } : lost)),
  )
  recovery.noteUnseenClose({ auctionId: lot.id, lostAtMs: first.lostAtMs, closedMs: atMs })
}

/** The bidders whose connections servers should report. */
export function findMissing(state: DomainState): Conducted['missing'] {
  const followed = listFollowed(state)
  if (followed.length === 0) return findEarlierMissing(state)
  return {
    lostAtMs: Math.max(...followed.map(({ lostAtMs }) => lostAtMs)),
    bidders: [...new Set(followed.flatMap(({ bidders }) => bidders))].slice(0, movingBiddersMax),
  }
}
