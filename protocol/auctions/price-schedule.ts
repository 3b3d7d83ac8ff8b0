/**
 * The falling price of a Dutch auction, shared by servers and clients.
 *
 * The server sends a schedule only when the clock starts, stops or resumes. In between, everyone computes the
 * price from the time. The price never rises, and never falls below the floor.
 * Source: docs/internals/spec.md DUTCH2, DUTCH3; docs/reference/protocol.md, "Dutch auctions".
 */
import type { Amount } from '../money.ts'

/** Amounts in minor units, times in epoch ms. */
export interface PriceSchedule {
  /** The price until `nextAt`. */
  readonly price: Amount
  /** When the price next falls by `step`. After that it falls every `stepMs`. */
  readonly nextAt: number
  readonly step: Amount
  readonly stepMs: number
  /** The lowest price. */
  readonly floor: Amount
}

/** How many times the price has fallen by `atMs`, ignoring the floor. */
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
 * Returns the schedule after a pause from `fromMs` to `toMs`. It resumes at the same price, with the time
 * that was left until the next fall, but at least `leastMs`.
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
