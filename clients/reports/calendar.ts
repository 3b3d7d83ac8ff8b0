/** Calendar months and days as the periods of reports. The time zone is UTC unless one is given. */
import { type CalendarUnit, formatLocalDate, parseCalendarPeriod } from '../../protocol/values/calendar.ts'
import type { Period } from './report.ts'
import { isOver, settleMs } from './rows.ts'

export type Unit = CalendarUnit

export interface NamedPeriod {
  /**
   * `2026-11` or `2026-11-20`. Zones other than UTC are named too (`2026-11-Europe-Madrid`), because the
   * period differs.
   */
  readonly label: string
  readonly period: Period
}

export function namePeriod(label: string, fromMs: number, toMs: number, timeZone = 'UTC'): NamedPeriod {
  if (timeZone === 'UTC') return { label, period: { fromMs, toMs } }
  return { label: `${label}-${timeZone.replaceAll('/', '-')}`, period: { fromMs, toMs, timeZone } }
}

/** Reads `2026-11` or `2026-11-20`. Returns `undefined` if it is not a month or day. */
export function parsePeriod(unit: Unit, text: string, timeZone = 'UTC'): NamedPeriod | undefined {
  const found = parseCalendarPeriod(unit, text, timeZone)
  return found && namePeriod(text, found.fromMs, found.toMs, timeZone)
}

/** The month or day that contains a time. */
export const periodAt = (unit: Unit, atMs: number, timeZone = 'UTC'): NamedPeriod =>
  parsePeriod(unit, formatLocalDate(atMs, timeZone).slice(0, unit === 'month' ? 7 : 10), timeZone) ??
  // West of Greenwich, the epoch began in 1969.
  periodAt(unit, 86_400_000, timeZone)

/** Formats a time like 20261120T180000Z. */
export const formatCompactTime = (atMs: number): string =>
  new Date(atMs).toISOString().replace(/[-:]|\.000/g, '')

/**
 * The part of a period before `atMs`, named like `2026-11-so-far-20261120T180000Z`. A period that is over stays whole. Returns
 * `undefined` if it has not begun.
 */
export function cutPeriod({ label, period }: NamedPeriod, atMs: number): NamedPeriod | undefined {
  if (isOver(period, atMs)) return { label, period }
  if (atMs < period.fromMs) return undefined

  const toMs = Math.min(period.toMs, atMs)
  return {
    label: `${label}-so-far-${formatCompactTime(toMs - (toMs % 1_000))}`,
    period: { ...period, toMs, isSoFar: true },
  }
}

/** The latest period that is over. */
export const lastPeriod = (unit: Unit, nowMs: number, timeZone?: string): NamedPeriod =>
  periodAt(unit, periodAt(unit, nowMs - settleMs, timeZone).period.fromMs - 1, timeZone)

/** All periods that are over, from the one that contains `sinceMs` on. */
export function* periodsSince(
  unit: Unit,
  sinceMs: number,
  nowMs: number,
  timeZone?: string,
): Generator<NamedPeriod> {
  for (
    let one = periodAt(unit, sinceMs, timeZone);
    isOver(one.period, nowMs);
    one = periodAt(unit, one.period.toMs, timeZone)
  )
    yield one
}
