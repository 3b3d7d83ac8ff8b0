/**
 * Starts, stops and moves the clock by which a price falls.
 *
 * Its owner's pulses keep it running. While the auction is paused, or the owner is silent for longer than an outage takes to
 * begin, the price stands. Leaves the price at a moment to protocol/price-schedule.ts, which clients use as well.
 *
 * Invariant: a new schedule is always in the event that brings it, so that clients compute the machine's price.
 * Source: docs/reference/spec.md DUTCH2–DUTCH5.
 */
import {
  continued,
  nextFallAfter,
  type PriceSchedule,
  stepsToFloor,
} from '../../../../protocol/price-schedule.ts'
import type { ApplyContext } from '../../domain.ts'
import type { Auction } from './auction.ts'

/** What an event has of a clock that it starts, stops or moves. */
interface Clocked {
  readonly schedule?: PriceSchedule
}

/** Where the clock of an auction stands at `atMs` (epoch ms). */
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

/** When an auction that opens at `atMs` comes to its floor; `atMs` in formats without a clock. */
export function lastPriceAtMs(auction: Auction, atMs: number): number {
  const schedule = auction.format.schedule?.(auction, atMs)
  return schedule === undefined ? atMs : atMs + stepsToFloor(schedule) * schedule.stepMs
}

/** Starts the clock at the opening, in formats that have one. */
export function startClock(context: ApplyContext, auction: Auction): Clocked {
  const schedule = auction.format.schedule?.(auction, context.atMs)
  return schedule === undefined ? {} : setSchedule(context, auction, schedule)
}

/** The clock stood still from `fromMs` on and goes on now. The price stands for `leastMs` more at least. */
export function continueClock(context: ApplyContext, auction: Auction, fromMs: number, leastMs = 0): Clocked {
  const { clock } = auction
  if (clock === undefined) return {}
  return setSchedule(context, auction, continued(clock.schedule, { fromMs, toMs: context.atMs, leastMs }))
}

/** The auction ends: its price stays as it is. */
export function stopClock({ atMs }: ApplyContext, auction: Auction): void {
  const { clock, pausedAtMs } = auction
  if (clock !== undefined) auction.clock = { schedule: clock.schedule, nextMs: pausedAtMs ?? atMs }
}

/** The price has fallen: the auction falls due again at the next price, or at its close. */
export function moveClockOn(context: ApplyContext, auction: Auction): void {
  const { clock } = auction
  if (clock !== undefined) setSchedule(context, auction, clock.schedule)
}
