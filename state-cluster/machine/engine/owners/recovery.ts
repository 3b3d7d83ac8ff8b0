/**
 * Keeps every lot open for a while after a server has failed, whoever owns the lot, so that bidders can reconnect.
 *
 * silence.ts decides when a server has failed. Call `beginRecovery` then, and `continueRecovery` until it has finished.
 * waits.ts lengthens a recovery for servers that are slow or busy, and lost-room.ts and unreachable.ts delay lots for bidders who are lost.
 * Events: auction_extended (outage).
 *
 * Invariant: a recovery keeps the order of a sale's closes, and never reopens an auction.
 * Source: docs/internals/fair-closes.md; docs/internals/spec.md FAIR1, FAIR5 to FAIR7.
 */
import type { ApplyContext, Command, DomainState } from '../../core/domain.ts'
import type { Auction } from '../auctions/auction.ts'
import { extend, isPastClose } from '../auctions/lifecycle.ts'
import { clockTimeOf } from '../auctions/price-clock.ts'
import { followsSchedule, makeRoom } from '../auctions/sales/schedule.ts'
import { listUnfinishedLots, termsOfLot } from '../auctions/sales/sections/terms.ts'
import { Batch, extendClocked, extendForOutage } from './outage.ts'
import { type DelayCause, findAllowanceMs, findRecoveryMs, spendAllowance } from './recovery-time.ts'

/** Lots up to `lastOrdinal` stay open until `untilMs`, as far as their allowance for `cause` reaches. */
interface Delay {
  readonly cause: DelayCause
  readonly untilMs: number
  readonly lastOrdinal: number
}

function findGroupDelay({ recovery: { isWait, lastOrdinal, untilMs } }: DomainState): Delay {
  return { cause: isWait ? 'wait' : 'failure', untilMs, lastOrdinal }
}

/** Starts or lengthens a recovery. Without clients to wait for, lots get only the minimum of an outage. */
export function beginRecovery({ atMs, state }: ApplyContext, hasClients: boolean): void {
  const { auctions, group, house, recovery } = state
  const recoveryMs = findRecoveryMs(state)
  const lengthMs = hasClients ? recoveryMs : Math.min(recoveryMs, house.settings.outageExtensionMinMs)

  recovery.noteFailure({ untilMs: atMs + lengthMs, lastOrdinal: auctions.made.auctions })
  if (hasClients) recovery.awaitClients(group.has('served_closes') ? atMs : undefined)
}

/** Runs after each entry. A lot that opens or resumes during a recovery stays open as long as the others. */
export function includeOpenedLots(context: ApplyContext): void {
  const { atMs, events, state } = context
  if (atMs >= state.recovery.untilMs || findRecoveryMs(state) === 0) return
  if (
    !events.some(
      ({ type }) => type === 'auction_opened' || type === 'auction_resumed' || type === 'lot_reopened',
    )
  )
    return

  state.recovery.resumeExtending()
  continueRecovery(context)
}

/** Extends one batch of lots. `commands` are about to run, and must not find their lots still waiting for a later batch. */
export function continueRecovery(context: ApplyContext, commands: readonly Command[] = []): void {
  const { recovery } = context.state
  if (!recovery.isExtending) return

  const hasFinished = context.runJob({ name: 'recover_lots' }, () => {
    if (extendBatch(context)) return true
    extendNamedLots(context, commands)
    return false
  })
  context.conducting = undefined

  // A parked job ends the recovery too, because it would otherwise keep every lot from closing.
  if (hasFinished !== false) recovery.finishExtending()
}

/** Returns whether no lot is left. */
function extendBatch(context: ApplyContext): boolean {
  const { recovery, servers } = context.state
  const owners = servers.sorted()
  const batch = new Batch(context)

  // Lots first get back the time that their own owners lost. The recovery adds only what is missing after that.
  for (const owner of owners) extendForOutage(context, owner, batch)
  if (owners.some(({ outageGapMs }) => outageGapMs > 0)) return false

  const affected = owners.flatMap(({ running }) => running.listBefore(recovery.untilMs))
  return extendLots(context, affected, findGroupDelay(context.state), batch)
}

/** Extends open lots in the order in which they fall due. Returns false if the batch is full before the last. */
export function extendLots(context: ApplyContext, lots: Auction[], delay: Delay, batch: Batch): boolean {
  for (const auction of lots.sort((x, y) => x.dueMs - y.dueMs || x.ordinal - y.ordinal)) {
    const earliestMs = findEarliestDue(context, auction, delay)
    if (earliestMs === undefined) continue
    if (!batch.take(auction)) return false
    if (auction.clock === undefined) extendWithLaterLots(context, auction, earliestMs, delay, batch)
    else freezePrice(context, auction, earliestMs, delay)
  }
  return true
}

function extendNamedLots(context: ApplyContext, commands: readonly Command[]): void {
  const delay = findGroupDelay(context.state)
  for (const command of commands) {
    const id = 'auctionId' in command ? command.auctionId : undefined
    const auction = id === undefined ? undefined : context.state.auctions.inMemory(id)
    if (auction === undefined || !isPastClose(auction, context.atMs)) continue

    const earliestMs = findEarliestDue(context, auction, delay)
    if (earliestMs === undefined) continue
    if (auction.clock !== undefined) freezePrice(context, auction, earliestMs, delay)
    else {
      moveClose(context, auction, earliestMs, delay)
      makeRoom(context, auction)
    }
  }
}

/** When the recovery lets an open auction close, or lower its price. `undefined` if the auction stays as it is. */
function findEarliestDue({ atMs, state }: ApplyContext, auction: Auction, delay: Delay): number | undefined {
  if (auction.ordinal > delay.lastOrdinal) return undefined
  const fromMs = Math.max(auction.dueMs, atMs)
  const earliestMs = Math.min(delay.untilMs, fromMs + findAllowanceMs(state, auction, delay.cause))
  return earliestMs > fromMs ? earliestMs : undefined
}

/** A Dutch auction keeps the price that its clock shows, and its schedule continues afterwards. */
function freezePrice(context: ApplyContext, auction: Auction, untilMs: number, delay: Delay): void {
  const { atMs, state } = context
  spendAllowance(state, auction, delay.cause, untilMs - Math.max(auction.dueMs, atMs))
  extendClocked(context, auction, atMs - clockTimeOf(auction, atMs), untilMs - atMs)
}

/** Extends a lot. The lots that close after it keep their distance from each other, up to the sale's stagger. */
function extendWithLaterLots(
  context: ApplyContext,
  first: Auction,
  closesAtMs: number,
  delay: Delay,
  batch: Batch,
): void {
  const { state } = context
  const staggerMs = termsOfLot(state, first)?.closesEveryMs ?? findRecoveryMs(state)
  const laterLots = listLaterLots(state, first, delay)
  let previous = { fromMs: first.closesAtMs, toMs: closesAtMs }
  moveClose(context, first, closesAtMs, delay)

  for (const lot of laterLots) {
    const fromMs = lot.closesAtMs
    const toMs = previous.toMs + Math.min(fromMs - previous.fromMs, staggerMs)
    if (toMs <= fromMs || toMs > state.limits.closesAtMsMax) break
    // These lots count against the batch, but a full batch does not part them from the first.
    batch.take(lot)
    moveClose(context, lot, toMs, delay)
    previous = { fromMs, toMs }
  }

  // The schedule also places the lots that are paused, not open yet, or too many for one step.
  makeRoom(context, first)
  if (delay.cause !== 'failure') shareWait(state, first)
}

/**
 * The lots of a staggered schedule share one allowance for waits. The schedule moves some of them without spending theirs, such as
 * those behind a closing group, and bidders could then delay each part of the sale in turn.
 */
function shareWait(state: DomainState, delayed: Auction): void {
  const sale = followsSchedule(delayed) ? state.sales.ofLot(delayed) : undefined
  if (sale === undefined || termsOfLot(state, delayed)?.closesEveryMs === undefined) return

  for (const lot of listUnfinishedLots(state, sale))
    if (followsSchedule(lot) && lot.terms.section === delayed.terms.section)
      spendAllowance(state, lot, 'wait', (delayed.waitedMs ?? 0) - (lot.waitedMs ?? 0))
}

/** The next open lots of the same section of a sale, in order of their closes. */
function listLaterLots(state: DomainState, first: Auction, delay: Delay): Auction[] {
  const sale = state.sales.ofLot(first)
  if (sale === undefined) return []
  // A lot that this recovery has already moved may have been the earlier one.
  const isDelayed = ({ closesAtMs, recoveredMs = 0, waitedMs = 0 }: Auction): boolean =>
    (recoveredMs + waitedMs > 0 || delay.cause === 'unreachable') && closesAtMs === delay.untilMs
  return listUnfinishedLots(state, sale)
    .filter(({ clock, status, terms }) => status === 'open' && clock === undefined && !terms.isLive)
    .filter((lot) => lot !== first && lot.terms.section === first.terms.section)
    .filter((lot) => lot.closesAtMs >= first.closesAtMs && !isDelayed(lot))
    .sort((x, y) => x.closesAtMs - y.closesAtMs || x.ordinal - y.ordinal)
    .slice(0, state.limits.movedLotsMax)
}

/**
 * After a failure, only the time within the recovery counts against the lot's limit, so that a lot far down a sale keeps its
 * own. A wait counts in full, because bidders could otherwise delay each lot of a sale in turn.
 */
function moveClose(
  context: ApplyContext,
  auction: Auction,
  closesAtMs: number,
  { cause, untilMs }: Delay,
): void {
  const { atMs, state } = context
  const countedUntilMs = cause === 'failure' ? Math.min(closesAtMs, untilMs) : closesAtMs
  spendAllowance(state, auction, cause, countedUntilMs - Math.max(auction.closesAtMs, atMs))
  extend(context, auction, closesAtMs, 'outage')
}
