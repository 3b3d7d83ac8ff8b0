/**
 * Converts between epoch milliseconds and the date and time that clocks show in an IANA time zone.
 *
 * Uses the zone rules of the runtime (`Intl`), which differ between versions, so the state machine must never import this
 * file. Pages load it, so it must not import zod.
 */
import { parseMoment } from './moments.ts'

export interface LocalTime {
  readonly atMs: number
  /**
   * Set at a clock change. `skipped`: clocks never show this time, and `atMs` is later by the length of the gap
   * (02:30 becomes 03:30). `repeated`: clocks show it twice, and `atMs` is the first.
   */
  readonly clockChange?: 'skipped' | 'repeated'
}

const dayMs = 86_400_000

/** Creating a formatter is slow, and a catalogue converts thousands of times in one zone. */
let cached: { readonly zone: string; readonly format: Intl.DateTimeFormat } | undefined

function offsetFormat(zone: string): Intl.DateTimeFormat {
  if (cached?.zone !== zone)
    cached = {
      zone,
      format: new Intl.DateTimeFormat('en', {
        timeZone: zone,
        weekday: 'short',
        hourCycle: 'h23',
        hour: 'numeric',
        minute: 'numeric',
        second: 'numeric',
      }),
    }
  return cached.format
}

/** Whether this is the name of a zone, such as `Europe/Madrid` or `UTC`. An offset is not. */
export function isTimeZone(name: string): boolean {
  if (!/^[A-Za-z]/.test(name)) return false
  try {
    offsetFormat(name)
    return true
  } catch {
    return false
  }
}

const weekMs = 7 * 86_400_000
/** Starts with the first day of the epoch. */
const weekdays = ['Thu', 'Fri', 'Sat', 'Sun', 'Mon', 'Tue', 'Wed']

/** Compares the time of the week in the zone with that in UTC, because `longOffset` needs iOS 15.4. */
function offsetMsAt(atMs: number, zone: string): number {
  const [, day = '', hours, minutes, seconds] =
    /([A-Za-z]{3})\D+(\d+):(\d+):(\d+)/.exec(offsetFormat(zone).format(atMs)) ?? []
  const localMs =
    (((weekdays.indexOf(day) * 24 + Number(hours)) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1_000
  const aheadMs = localMs - Math.floor(atMs / 1_000) * 1_000
  return aheadMs - Math.round(aheadMs / weekMs) * weekMs
}

/**
 * Reads `2027-03-06 21:30` (also with `T` and seconds) as a time in `zone`. A text with its own offset or `Z` keeps
 * that. Returns `undefined` if the text is not a date and time. Throws a `RangeError` for an unknown zone.
 */
export function parseLocalTime(text: string, zone: string): LocalTime | undefined {
  const moment = parseMoment(text.trim())
  if (moment === undefined) return undefined
  const shownMs = Math.round(moment.atMs)
  return moment.hasZone ? { atMs: shownMs } : findInstant(shownMs, zone)
}

/** `shownMs` is what the clocks show, read as if it were UTC. */
function findInstant(shownMs: number, zone: string): LocalTime {
  const byOldOffset = shownMs - offsetMsAt(shownMs - dayMs, zone)
  const byNewOffset = shownMs - offsetMsAt(shownMs + dayMs, zone)
  const [first, second] = [...new Set([byOldOffset, byNewOffset])].filter(
    (atMs) => atMs + offsetMsAt(atMs, zone) === shownMs,
  )
  if (first === undefined) return { atMs: byOldOffset, clockChange: 'skipped' }
  return second === undefined ? { atMs: first } : { atMs: first, clockChange: 'repeated' }
}

/** Adds to what the clocks show, so that whole days keep the time of day across a clock change. */
export function addLocalTime(atMs: number, byMs: number, zone: string, likelyMs = atMs + byMs): number {
  const shownMs = atMs + offsetMsAt(atMs, zone) + byMs
  // `likelyMs` decides between the two instants of a repeated hour.
  return likelyMs + offsetMsAt(likelyMs, zone) === shownMs ? likelyMs : findInstant(shownMs, zone).atMs
}

/** Moves a time as far on the zone's clocks as `toMs` is from `fromMs`. */
export function shiftLocalTime(
  atMs: number,
  { fromMs, toMs }: { readonly fromMs: number; readonly toMs: number },
  zone: string,
): number {
  const byMs = toMs + offsetMsAt(toMs, zone) - fromMs - offsetMsAt(fromMs, zone)
  return addLocalTime(atMs, byMs, zone, atMs + toMs - fromMs)
}

/** Writes `2027-03-06 21:30`, with seconds if they are not zero. An `<input type="datetime-local">` accepts it too. */
export function formatLocalTime(atMs: number, zone: string): string {
  const shown = new Date(atMs + offsetMsAt(atMs, zone)).toISOString()
  return shown.slice(0, 19).replace('T', ' ').replace(/:00$/, '')
}
