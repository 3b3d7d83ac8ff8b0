/**
 * Detects outages of an owning server and gives the lost time back to its auctions.
 *
 * Only auctions near their close are extended. `conduct`, `enlist_server` and hand-over.ts call this module.
 *
 * Invariant: an outage is measured between log timestamps, and extends each auction once, before anything is
 * opened or closed. It never reopens a closed auction.
 * Source: docs/internals/spec.md OUTAGE1–OUTAGE10, FAIR13.
 */
import { nextFallAfter } from '../../../../protocol/auctions/price-schedule.ts'
import { fail } from '../../core/assert.ts'
import type { ApplyContext } from '../../core/domain.ts'
import type { Auction } from '../auctions/auction.ts'
import { extend } from '../auctions/lifecycle.ts'
import { continueClock, moveClockOn } from '../auctions/price-clock.ts'
import { makeRoom } from '../auctions/sales/schedule.ts'
import type { Server } from '../auctions/servers.ts'
import { type DelayCause, findAllowanceMs, findRecoveryMs, spendAllowance } from './recovery-time.ts'

/*
 * lastConducted            now            now + least
 * ───┼──────── gap ─────────┼───────────────┼────────►     closes before the last mark: extended to
 *                           │◄──── least ──►│              max(closesAt + gap, now + least)
 */

/** Most bids on a sale's lots come this near their close. */
const lastMinutesMs = 300_000
/** A shorter outage, such as an election, is not worth changing an announced time for. */
export const noticedOutageMs = 5_000
/** Clients stay with a server through a stall of this length, so it can only have delayed their bids. */
const shortStallMs = 1_500

/** The work limit of one command, in auctions and in events. */
export class Batch {
  private readonly context: ApplyContext
  private auctions = 0

  constructor(context: ApplyContext) {
    this.context = context
  }

  /** Counts one auction; `false` when the batch is full. */
  take(auction: Auction): boolean {
    const { limits } = this.context.state
    if (this.auctions >= limits.conductBatchMax || this.context.events.length >= limits.conductEventsMax)
      return false
    this.auctions++
    this.context.conducting = auction.id
    return true
  }
}

/** Counts a heartbeat gap above the timeout as an outage, added to any outage not yet settled. */
export function measureOutage(context: ApplyContext, server: Server): void {
  const gapMs = context.atMs - server.lastConductedMs
  if (gapMs > server.pulseTimeoutMs) beginOutage(context, server, gapMs)
}

/** Counts `gapMs` as an outage, however short it is. */
export function beginOutage(context: ApplyContext, server: Server, gapMs: number): void {
  server.outageGapMs += gapMs
  server.outageHorizonMs = context.atMs + context.state.house.settings.outageExtensionMinMs
  if (gapMs < noticedOutageMs || context.state.sales.size === 0) return
  for (const auction of server.running.listBefore(context.atMs + lastMinutesMs)) {
    context.conducting = auction.id
    if (auction.dueMs >= server.outageHorizonMs) restoreLastMinutes(context, auction, gapMs)
  }
  context.conducting = undefined
}

/** Gives a lot that is not about to close the part of an outage that fell into its last minutes. */
export function restoreLastMinutes(context: ApplyContext, auction: Auction, gapMs: number): void {
  const { clock, lot, status } = auction
  if (gapMs < noticedOutageMs || status !== 'open' || lot === undefined || clock !== undefined) return
  const closesAtMs = Math.min(auction.closesAtMs + gapMs, context.atMs + lastMinutesMs)
  if (closesAtMs <= auction.closesAtMs || !context.state.group.has('lost_time')) return
  extend(context, auction, closesAtMs, 'outage')
  makeRoom(context, auction)
}

/**
 * Sets the timeout for the next heartbeat; `gapMs` is the gap before the latest one. Near a close a server
 * sends four heartbeats per second, so two missed ones are an outage. Under load heartbeats may always be
 * that slow, and auctions must still close, so the timeout grows to twice the last gap. Otherwise it is
 * `outageThresholdMs`.
 */
export function setPulseTimeout(context: ApplyContext, server: Server, gapMs: number): void {
  const { house, limits } = context.state
  const { outageThresholdMs } = house.settings
  const isNear = server.running.peekDueMs() <= context.atMs + limits.outageNearMs
  const nearMs = Math.max(limits.outageNearThresholdMs, 2 * gapMs)
  server.pulseTimeoutMs = isNear ? Math.min(outageThresholdMs, nearMs) : outageThresholdMs
}

/** Extends the auctions affected by the current outage, until the batch is full. */
export function extendForOutage(context: ApplyContext, server: Server, batch: Batch): void {
  if (server.outageGapMs === 0) return
  context.state.changes.touch(server)
  const isStall = server.contact?.report !== undefined && server.outageGapMs < noticedOutageMs
  const cause = isStall ? 'wait' : 'failure'
  for (const auction of findAffected(context, server, cause)) {
    if (!batch.take(auction)) return
    extendBy(context, auction, server.outageGapMs, cause)
  }
  server.outageGapMs = 0
  server.outageHorizonMs = 0
}

/** Yields the auctions that the server's outage has still to extend. The caller extends each before it takes the next. */
function* findAffected(context: ApplyContext, server: Server, cause: DelayCause): Generator<Auction> {
  const { outageGapMs, outageHorizonMs, running } = server
  if (findRecoveryMs(context.state) > 0) {
    const { outageThresholdMs } = context.state.house.settings
    // A short stall only rewinds Dutch prices. waits.ts extends the lots whose bids it held up.
    const isShort = cause === 'wait' && outageGapMs <= Math.min(shortStallMs, outageThresholdMs)
    // An auction that has reached its limit stays at the top of the heap.
    yield* running
      .listBefore(outageHorizonMs)
      .filter((auction) => !isShort || auction.clock !== undefined)
      .filter((auction) => mayBeExtended(context, auction, cause))
    return
  }
  while (running.peekDueMs() < outageHorizonMs) yield running.peek() as Auction
}

/** A Dutch auction is always rewound, because its price would otherwise fall while nobody can bid. */
const mayBeExtended = ({ state }: ApplyContext, auction: Auction, cause: DelayCause): boolean =>
  auction.clock !== undefined || findAllowanceMs(state, auction, cause) > 0

/** Extends an open auction by an outage, to at least `outageExtensionMinMs` from now. */
export function extendBy(context: ApplyContext, auction: Auction, gapMs: number, cause: DelayCause): void {
  const { atMs, state } = context
  const minMs = state.house.settings.outageExtensionMinMs
  if (!mayBeExtended(context, auction, cause)) return
  if (auction.clock !== undefined) {
    extendClocked(context, auction, gapMs, minMs)
    return
  }

  const restoredMs = auction.closesAtMs + gapMs
  const closesAtMs = Math.max(restoredMs, atMs + minMs)
  spendAllowance(state, auction, cause, closesAtMs - Math.max(restoredMs, atMs))
  extend(context, auction, closesAtMs, 'outage')
  makeRoom(context, auction)
}

/** Rewinds a Dutch auction to its price of `gapMs` ago, with the time that price had left, and at least `minMs`. */
export function extendClocked(context: ApplyContext, auction: Auction, gapMs: number, minMs: number): void {
  const { atMs } = context
  const { clock, closesAtMs, id } = auction
  const { schedule } = clock ?? fail('the auction has a price clock', { id })
  const fromMs = atMs - gapMs
  const fallMs = nextFallAfter(schedule, fromMs)
  if ((fallMs ?? closesAtMs) >= atMs + minMs) {
    moveClockOn(context, auction)
    return
  }
  if (fallMs === undefined) {
    moveClockOn(context, auction)
    extend(context, auction, Math.max(closesAtMs + gapMs, atMs + minMs), 'outage')
    return
  }
  const clocked = continueClock(context, auction, fromMs, minMs)
  // The rest of the schedule takes as long as before.
  const nextMs = clocked.schedule?.nextAt ?? atMs
  extend(context, auction, nextMs + closesAtMs - fallMs, 'outage', clocked)
}
