/**
 * Calendar months and days, for the schedule.
 *
 * Invariant: periods are in UTC and follow each other without gap or overlap.
 */
import type { Period } from './report.ts'
import { settleMs } from './rows.ts'

export type Unit = 'month' | 'day'

export interface NamedPeriod {
  /** As `2026-11` or `2026-11-20`. */
  readonly label: string
  readonly period: Period
}

/** The month or day that contains a time. */
export function periodAt(unit: Unit, atMs: number): NamedPeriod {
  const at = new Date(atMs)
  const [year, month, day] = [at.getUTCFullYear(), at.getUTCMonth(), at.getUTCDate()]
  const startOf = (step: number): number =>
    unit === 'month' ? Date.UTC(year, month + step) : Date.UTC(year, month, day + step)
  return {
    label: at.toISOString().slice(0, unit === 'month' ? 7 : 10),
    period: { fromMs: startOf(0), toMs: startOf(1) },
  }
}

/** The latest period that is over. */
export const lastPeriod = (unit: Unit, nowMs: number): NamedPeriod =>
  periodAt(unit, periodAt(unit, nowMs - settleMs).period.fromMs - 1)

/** All periods that are over, from the one that contains `sinceMs` on. */
export function* periodsSince(unit: Unit, sinceMs: number, nowMs: number): Generator<NamedPeriod> {
  for (
    let one = periodAt(unit, sinceMs);
    one.period.toMs + settleMs <= nowMs;
    one = periodAt(unit, one.period.toMs)
  )
    yield one
}
