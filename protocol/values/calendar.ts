/** Calendar months and days in an IANA time zone. They follow each other without gap or overlap, also at a clock change. */
import { formatLocalTime, parseLocalTime } from './local-time.ts'

export type CalendarUnit = 'month' | 'day'

export interface CalendarPeriod {
  /** As `2026-11` or `2026-11-20`. */
  readonly label: string
  /** Epoch milliseconds: fromMs ≤ time < toMs. */
  readonly fromMs: number
  readonly toMs: number
}

/** Writes the date that calendars show in `zone`, as `2026-11-20`. */
export const formatLocalDate = (atMs: number, zone: string): string =>
  formatLocalTime(atMs, zone).slice(0, 10)

/** The moment whose time in UTC is the time that clocks show in `zone`. For spreadsheets, whose times have no zone. */
export const toWallClockMs = (atMs: number, zone: string): number =>
  Date.parse(`${formatLocalTime(atMs, zone).replace(' ', 'T')}Z`) + (atMs % 1_000)

/** Returns `undefined` unless the label names a month or day from 1970 to 2999. */
export function parseCalendarPeriod(
  unit: CalendarUnit,
  label: string,
  zone: string,
): CalendarPeriod | undefined {
  const findMidnight = (name: string, inZone: string): number =>
    parseLocalTime(`${name}${unit === 'month' ? '-01' : ''} 00:00`, inZone)?.atMs ?? Number.NaN
  const shape = unit === 'month' ? /^[12]\d{3}-\d\d$/ : /^[12]\d{3}-\d\d-\d\d$/
  const utcMs = findMidnight(label, 'UTC')
  if (!shape.test(label) || !(utcMs >= 0) || !formatLocalDate(utcMs, 'UTC').startsWith(label))
    return undefined
  const next = formatLocalDate(utcMs + (unit === 'month' ? 31 : 1) * 86_400_000, 'UTC').slice(0, label.length)
  return { label, fromMs: Math.max(0, findMidnight(label, zone)), toMs: findMidnight(next, zone) }
}
