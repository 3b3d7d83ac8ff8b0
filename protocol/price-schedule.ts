/**
 * A price that falls by the clock, for house and clients alike.
 *
 * The house sends a schedule when the clock starts, stops or goes on; between these events nothing is sent, and everybody
 * computes the same price from the same time.
 *
 * Invariant: the price never rises with time, and never falls below the floor.
 * Source: docs/reference/spec.md DUTCH2, DUTCH3; docs/reference/protocol.md, "Dutch auctions".
 */
import type { Amount } from './money.ts'

/** Amounts in minor units, times in epoch ms. */
export interface PriceSchedule {
  /** The price until `nextAt`. */
  readonly price: Amount
  /** When it next falls, by `step`; then every `stepMs`. */
  readonly nextAt: number
  readonly step: Amount
  readonly stepMs: number
  /** Where it stops. */
  readonly floor: Amount
}

/** How often the price has fallen at a moment, had it no floor. */
function stepsAt({ nextAt, stepMs }: PriceSchedule, atMs: number): number {
  return atMs < nextAt ? 0 : Math.floor((atMs - nextAt) / stepMs) + 1
}

/** Steps from a price to the floor; the last one may be shorter. */
export function stepsToFloor({ price, step, floor }: Omit<PriceSchedule, 'nextAt'>): number {
  return Math.ceil((price - floor) / step)
}

export function priceAt(schedule: PriceSchedule, atMs: number): Amount {
  const steps = stepsAt(schedule, atMs)
  // Compared before it is multiplied, so that the product stays an exact integer.
  return steps >= stepsToFloor(schedule) ? schedule.floor : schedule.price - steps * schedule.step
}

/** When the price next falls after a moment; `undefined` once it is at the floor. */
export function nextFallAfter(schedule: PriceSchedule, atMs: number): number | undefined {
  const steps = stepsAt(schedule, atMs)
  return steps >= stepsToFloor(schedule) ? undefined : schedule.nextAt + steps * schedule.stepMs
}

/**
 * The schedule of a clock that stood still from `fromMs` on and goes on at `toMs`: with the price from then, and the time
 * that was left until it fell, but `leastMs` at least.
 */
export function continued(
  schedule: PriceSchedule,
  {
    fromMs,
    toMs,
    leastMs = 0,
  }: { readonly fromMs: number; readonly toMs: number; readonly leastMs?: number },
): PriceSchedule {
  const leftMs = (nextFallAfter(schedule, fromMs) ?? fromMs) - fromMs
  return { ...schedule, price: priceAt(schedule, fromMs), nextAt: toMs + Math.max(leftMs, leastMs) }
}
