/**
 * Keeps lots open while bidders wait for a server that is still running. silence.ts does that for a server that has failed.
 *
 *     a server says that it is not serving ───────────► the recovery time starts again, until all are serving
 *     a bid may have queued since before its deadline ─► the minimum of an outage, before the bid is judged
 *     bidders were sent away, and have not arrived ────► a recovery, as if their server had crashed
 *
 * Invariant: a wait never blocks a close. It only extends lots, within a limit of its own (recovery-time.ts).
 * Source: docs/internals/fair-closes.md; docs/internals/spec.md FAIR10 to FAIR14.
 */
import type { WaitReason } from '../../../../protocol/auctions/recovery.ts'
import type { ApplyContext, Command, CommandOf, DomainState } from '../../core/domain.ts'
import { bidTypes } from '../auctions/archive-pace.ts'
import { isPastClose } from '../auctions/lifecycle.ts'
import { isFromServer } from './commands.ts'
import { addLostBidders } from './lost-bidders.ts'
import { beginRecovery, continueRecovery } from './recovery.ts'
import { findAllowanceMs, findRecoveryMs, findRenewalLeadMs } from './recovery-time.ts'
import { countOwnersOutages, findDeliveredTime } from './silence.ts'

/** Why some server is not serving its bidders, or `undefined` if all are. */
export function findWaitReason({ servers }: DomainState): WaitReason | undefined {
  let reason: WaitReason | undefined
  for (const { contact, isLive } of servers.all()) {
    const service = isLive ? contact?.report?.service : undefined
    if (service === 'busy') return service
    if (service === 'returning') reason = service
  }
  return reason
}

/** Runs before each entry's commands, so that they find their lots extended. */
export function waitForBidders(context: ApplyContext, commands: readonly Command[]): void {
  const { state } = context
  if (findRecoveryMs(state) === 0 || !commands.some(isFromServer)) return

  judgeDeparture(context, commands)
  renewWait(context, commands)
  if (!hasDelayedBid(context, commands)) return

  const lengthMs = Math.min(findRecoveryMs(state), state.house.settings.outageExtensionMinMs)
  state.recovery.noteWait({ untilMs: context.atMs + lengthMs, lastOrdinal: state.auctions.made.auctions })
  countOwnersOutages(context)
  continueRecovery(context, commands)
}

/** Acts on a heartbeat that has just been recorded. `reasonBefore` is what `findWaitReason` gave until then. */
export function followReport(
  context: ApplyContext,
  heartbeat: CommandOf<'conduct'>,
  reasonBefore: WaitReason | undefined,
): void {
  const { atMs, state } = context
  const { recovery } = state
  const reason = findWaitReason(state)
  // Live reads follow the recovery's row, and not those of the servers, which change with every heartbeat.
  if (reason !== reasonBefore) state.changes.touch(recovery)
  if (findRecoveryMs(state) === 0) return

  recovery.noteMoves(atMs, heartbeat, state.group.has('fair_samples'))
  judgeDeparture(context)
  renewWait(context)
  if (reasonBefore === undefined || reason !== undefined) return

  recovery.restartClientsTime(atMs, findRecoveryMs(state))
  recovery.noteWait({ untilMs: recovery.reconnectingUntilMs, lastOrdinal: recovery.lastOrdinal })
  continueRecovery(context)
}

function renewWait(context: ApplyContext, commands?: readonly Command[]): void {
  const { atMs, state } = context
  const { auctions, recovery } = state
  const reason = findWaitReason(state)
  if (reason === undefined) return

  // A returning room waits for the lots that it had. A busy server refuses bids on newer ones too.
  const lastOrdinal = reason === 'busy' ? auctions.made.auctions : recovery.lastOrdinal
  const isRunningOut = recovery.reconnectingUntilMs - atMs < findRenewalLeadMs(state)
  if (!isRunningOut && lastOrdinal === recovery.lastOrdinal) return

  if (isRunningOut) recovery.restartClientsTime(atMs, findRecoveryMs(state))
  recovery.noteWait({ untilMs: recovery.reconnectingUntilMs, lastOrdinal })
  continueRecovery(context, commands)
}

/** Whether a bid would be refused as late, although it may have reached a server in time. */
function hasDelayedBid({ atMs, state }: ApplyContext, commands: readonly Command[]): boolean {
  const deliveredMs = findDeliveredTime(state)
  if (deliveredMs >= atMs || !isAnyLotDue(state, atMs)) return false

  const named = new Set(commands.map((one) => bidTypes.has(one.type) && 'auctionId' in one && one.auctionId))
  const inDoubt = [...state.servers.all()]
    .flatMap(({ running }) => running.listBefore(atMs + 1))
    .filter((lot) => isPastClose(lot, atMs) && lot.closesAtMs > deliveredMs)
    .filter((lot) => findAllowanceMs(state, lot, 'wait') > 0)
  // A sealed lot always counts as having such a bid, so that its extension reveals none.
  return inDoubt.some(({ format, id }) => format.isSealed || named.has(id))
}

/** A planned stop becomes a failure if a bidder is still missing when a lot falls due, or when the time to move is over. */
function judgeDeparture(context: ApplyContext, commands?: readonly Command[]): void {
  const { atMs, state } = context
  const { departure } = state.recovery
  if (departure === undefined || (atMs < departure.untilMs && !isAnyLotDue(state, atMs))) return

  // Without a live server nobody can arrive, and the recovery begins when one registers.
  if (state.servers.liveCount === 0) return
  addLostBidders(state, { hashes: state.recovery.listStranded(), seenMs: departure.sinceMs, lostAtMs: atMs })
  beginRecovery(context, true)
  countOwnersOutages(context)
  continueRecovery(context, commands)
}

const isAnyLotDue = ({ servers }: DomainState, atMs: number): boolean =>
  [...servers.all()].some(({ running }) => running.peekDueMs() <= atMs)
