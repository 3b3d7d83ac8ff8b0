/**
 * Starts, stops and adjusts the clock that lowers the price of a Dutch auction.
 *
 * The owner's heartbeats keep the clock running. The price is frozen while the auction is paused, or when the
 * owner has been silent for longer than its heartbeat timeout.
 *
 * Every new schedule is published in an event, so clients compute the same price as the state machine, with
 * protocol/auctions/price-schedule.ts.
 *
 * Source: docs/internals/spec.md DUTCH2–DUTCH5.
 */

import {
  continued,
  nextFallAfter,
  type PriceSchedule,
  stepsToFloor,
} from '../../../../protocol/auctions/price-schedule.ts'
import type { Amount } from '../../../../protocol/money.ts'
import type { ApplyContext } from '../../core/domain.ts'
import type { Auction } from './auction.ts'

/** The field that an event carries when it starts, stops or adjusts the clock. */
interface Clocked {
  readonly schedule?: PriceSchedule
}

/** The time on the auction's price clock at `atMs` (epoch ms). It is earlier if the clock is stopped. */
export function clockTimeOf(auction: Auction, atMs: number): number {
  const { clock } = auction
  if (clock === undefined) return atMs
  if (auction.hasEnded) return clock.nextMs
  if (auction.pausedAtMs !== undefined) return auction.pausedAtMs
  const { lastConductedMs, pulseTimeoutMs } = auction.owner
  return atMs - lastConductedMs > pulseTimeoutMs ? lastConductedMs : atMs
}

function setSchedule({ atMs, state }: ApplyContext, auction: Auction, schedule: PriceSchedule): Clocked {
  auction.clock = { schedule, nextMs: nextFallAfter(schedule, atMs) ?? 0 }
  state.changes.touch(auction)
  auction.owner.schedule(auction)
  return { schedule }
}

/** When the price reaches its floor if the auction opens at `atMs`. Returns `atMs` for formats without a price clock. */
export function lastPriceAtMs(auction: Auction, atMs: number): number {
  const schedule = auction.format.schedule?.(auction, atMs)
  return schedule === undefined ? atMs : atMs + stepsToFloor(schedule) * schedule.stepMs
}

/** Starts the clock at the opening, in formats that have one. */
export function startClock(context: ApplyContext, auction: Auction): Clocked {
  const schedule = auction.format.schedule?.(auction, context.atMs)
  return schedule === undefined ? {} : setSchedule(context, auction, schedule)
}

/** Restarts a clock that has been stopped since `fromMs`. The current price holds for at least `leastMs`. */
export function continueClock(context: ApplyContext, auction: Auction, fromMs: number, leastMs = 0): Clocked {
  const { clock } = auction
  if (clock === undefined) return {}
  return setSchedule(context, auction, continued(clock.schedule, { fromMs, toMs: context.atMs, leastMs }))
}

/** Freezes the price when the auction ends. */
export function stopClock({ atMs }: ApplyContext, auction: Auction): void {
  const { clock, pausedAtMs } = auction
  if (clock !== undefined) auction.clock = { schedule: clock.schedule, nextMs: pausedAtMs ?? atMs }
}

/** After a price step, sets the auction's timer to the next step, or to its close. */
export function moveClockOn(context: ApplyContext, auction: Auction): void {
  const { clock } = auction
  if (clock !== undefined) setSchedule(context, auction, clock.schedule)
}

/** The amount that a bid must reach at `atMs` (epoch ms). */
export function askingBidAt(auction: Auction, atMs: number): Amount {
  return auction.format.askingBid(auction, clockTimeOf(auction, atMs))
}
