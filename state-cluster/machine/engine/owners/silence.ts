/**
 * Decides from the log whether a server may be holding bids that were sent in time. With waits.ts, this file enforces the
 * promise that a failure costs no bidder the lot; recovery.ts moves the closes.
 *
 *     not awaited ──heartbeat──► heard ──silent as a deadline comes──► late ──heartbeat──► heard
 *          ▲                       │                                    │
 *          └───────────────────────┴── silent for longer, declared dead or restarted ──┘
 *
 * A server that is late gives lots the minimum of an outage. One that is lost gives them the recovery time, if it had clients.
 * Silence is judged before an entry's commands run, so a bid that a failure delayed finds its lot extended.
 *
 * The heartbeats come through the log, from server/engine/jobs/conductor.ts on each server. They are not
 * those that the monitor gets.
 *
 * Invariant: a lot closes only once every awaited server has been heard from since its deadline, or is late.
 * Source: docs/internals/fair-closes.md; docs/internals/spec.md FAIR1 to FAIR4, FAIR11.
 */
import type { ApplyContext, Command, CommandOf, DomainState } from '../../core/domain.ts'
import { isPastClose } from '../auctions/lifecycle.ts'
import type { Contact, Server } from '../auctions/servers.ts'
import { isFromServer } from './commands.ts'
import { addLostBidders } from './lost-bidders.ts'
import { measureOutage, noticedOutageMs } from './outage.ts'
import { beginRecovery, continueRecovery } from './recovery.ts'
import { findRecoveryMs } from './recovery-time.ts'

/** A bid that is sent at least this long before a deadline is judged on an open lot. */
const promisedMs = 1_000
/** The shortest silence that makes a server late. A bid can miss the promise only after a longer one. */
const lateMs = 900
/** The shortest silence that makes a server lost. Far from a deadline, heartbeats are a second apart. */
const lostMs = 2_000
/** How soon a server sends its next heartbeat while a deadline has passed and the lot is not closed yet. */
const waitMs = 25

/** Records a live server's heartbeat. `gapMs` is the silence before it, which makes the next timeout longer under load. */
export function noteHeartbeat(
  context: ApplyContext,
  server: Server,
  { bidders, hasClients, returned, service }: CommandOf<'conduct'>,
  gapMs: number,
): void {
  const { atMs, state } = context
  server.contact = undefined
  server.silentSinceMs = undefined
  if (findRecoveryMs(state) === 0 || !server.isLive) return

  const heard = {
    heardMs: atMs,
    hasClients: hasClients === true,
    timeoutMs: lostMs,
    excusedMs: 0,
    isLate: false,
    ...(bidders && { bidders }),
    ...(returned && state.group.has('returning_bidders') && { returned }),
  }
  server.contact = heard
  // A server reads its sockets between the reply to one heartbeat and the next, and its bids and heartbeats keep their order.
  if (service !== undefined) server.contact = { ...heard, report: { service, clearedMs: atMs - gapMs } }
  // Without that report, a short silence before a deadline must count as if it had held up a bid.
  else if (findNextDeadline(state) <= atMs + state.limits.outageNearMs)
    server.contact = { ...heard, timeoutMs: Math.min(lostMs, Math.max(lateMs, 2 * gapMs)) }
}

/** Runs before each entry. `silentMs` is the time since the previous one. */
export function noticeSilence(context: ApplyContext, silentMs: number, commands: readonly Command[]): void {
  const { atMs, state } = context
  if (findRecoveryMs(state) > 0) {
    const isOverdue = excuseSilence(context, silentMs)
    // Nobody can bid while every server is silent, so the recovery time starts with a server's next command.
    if (isOverdue && commands.some(isFromServer)) {
      const isClosing = state.servers.sorted().some(({ running }) => running.peekDueMs() <= atMs + promisedMs)
      for (const server of state.servers.sorted()) judgeSilence(context, server, isClosing)
    }
    if (namesStrandedLot(context, commands)) countOwnersOutages(context)
  }
  continueRecovery(context, commands)
}

/**
 * Whether a command is for an overdue lot whose silent owner no monitor has replaced. The lot would be extended when it gets an
 * owner again, so it must not refuse a bid as late now.
 */
function namesStrandedLot({ atMs, state }: ApplyContext, commands: readonly Command[]): boolean {
  for (const { id, running, silentSinceMs } of state.servers.all()) {
    if (silentSinceMs === undefined || running.peekDueMs() > atMs) continue
    for (const command of commands) {
      const lot =
        'auctionId' in command &&
        command.auctionId !== undefined &&
        state.auctions.inMemory(command.auctionId)
      if (lot && lot.owner.id === id && isPastClose(lot, atMs)) return true
    }
  }
  return false
}

/** No server is to blame for a short silence of the whole log, such as an election. Returns whether any server is overdue. */
function excuseSilence({ atMs, state }: ApplyContext, silentMs: number): boolean {
  let isOverdue = false
  for (const server of state.servers.all()) {
    const { contact } = server
    if (contact === undefined) continue
    isOverdue ||= atMs - contact.heardMs > contact.timeoutMs
    if (silentMs > contact.excusedMs && silentMs < noticedOutageMs)
      changeContact(state, server, { ...contact, excusedMs: silentMs })
  }
  return isOverdue
}

function judgeSilence(context: ApplyContext, server: Server, isClosing: boolean): void {
  const { atMs, state } = context
  const { contact } = server
  if (contact === undefined) return
  // The last server still takes bids while it stops. Its recovery begins when the next one registers.
  if (server.standing === 'left' && contact.report !== undefined) return
  const silentMs = atMs - contact.heardMs
  const ownSilenceMs = silentMs - contact.excusedMs

  if (ownSilenceMs > Math.max(lostMs, state.house.settings.outageThresholdMs)) {
    countOwnersOutages(context)
    loseServer(context, server)
    return
  }
  if (!isClosing || contact.isLate || silentMs <= contact.timeoutMs) return

  // After an election this is all: the owners' next heartbeats would extend the same lots, but after the delayed bids.
  countOwnersOutages(context)
  if (ownSilenceMs <= contact.timeoutMs && contact.excusedMs > state.limits.outageNearThresholdMs) return
  changeContact(state, server, { ...contact, isLate: true })
  beginRecovery(context, false)
}

/** Counts the outages that overdue owners would report with their next heartbeat. `continueRecovery` extends their lots. */
export function countOwnersOutages(context: ApplyContext): void {
  const { atMs, state } = context
  context.runJob({ name: 'recover_lots' }, () => {
    for (const owner of state.servers.sorted()) {
      if (owner.load === 0 || atMs - owner.lastConductedMs <= owner.pulseTimeoutMs) continue
      measureOutage(context, owner)
      owner.silentSinceMs ??= owner.lastConductedMs
      owner.lastConductedMs = atMs
      state.changes.touch(owner)
      state.recovery.resumeExtending()
    }
  })
}

/** Stops waiting for a server that has failed, and begins a recovery. Does nothing if the server was not awaited. */
export function loseServer(context: ApplyContext, server: Server): void {
  const { state } = context
  const { contact } = server
  if (contact === undefined) return
  changeContact(state, server, undefined)
  if (findRecoveryMs(state) === 0) return

  // A recovery ends the wait for bidders whom another server has sent away, so they count now.
  const hashes = [...(contact.bidders ?? []), ...state.recovery.listStranded()]
  addLostBidders(state, { hashes, seenMs: contact.heardMs, lostAtMs: context.atMs })

  // A server that fails again while clients are reconnecting may not have counted them yet.
  beginRecovery(context, contact.hasClients || contact.heardMs < state.recovery.reconnectingUntilMs)
}

function changeContact({ changes }: DomainState, server: Server, contact: Contact | undefined): void {
  server.contact = contact
  changes.touch(server)
}

/** The latest deadline that every awaited server has confirmed with a heartbeat. Lots may close up to that time. */
export function findConfirmedTime({ atMs, state }: ApplyContext): number {
  let confirmedMs = atMs
  if (findRecoveryMs(state) === 0) return confirmedMs
  for (const { contact } of state.servers.all())
    if (contact !== undefined && !contact.isLate) confirmedMs = Math.min(confirmedMs, contact.heardMs)
  return Math.min(confirmedMs, findDeliveredTime(state))
}

/** The latest deadline for which no server that reports can still be holding a bid that was sent in time. */
export function findDeliveredTime({ servers }: DomainState): number {
  let deliveredMs = Number.POSITIVE_INFINITY
  for (const { contact } of servers.all())
    if (contact?.report !== undefined && !contact.isLate)
      deliveredMs = Math.min(deliveredMs, contact.report.clearedMs + lateMs)
  return deliveredMs
}

/** When a server must next be heard from, so that any owner's lots can close. `Infinity` if no lot waits for it. */
export function findNextConfirmation({ atMs, state }: ApplyContext): number {
  if (findRecoveryMs(state) === 0) return Number.POSITIVE_INFINITY
  const deadlineMs = findNextDeadline(state)
  return deadlineMs > atMs ? deadlineMs : atMs + waitMs
}

/** The lots of a server that is not awaited do not count: they wait for a new owner, perhaps for long. */
function findNextDeadline({ servers }: DomainState): number {
  let deadlineMs = Number.POSITIVE_INFINITY
  for (const { contact, running } of servers.all())
    if (contact !== undefined) deadlineMs = Math.min(deadlineMs, running.peekDueMs())
  return deadlineMs
}
