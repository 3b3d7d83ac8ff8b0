/**
 * Parses dates and times strictly.
 *
 * No zone is assumed for a text without one, and an impossible date is refused instead of rolling over into
 * the next month. Source: RFC 3339 §5.6, spec MOMENT1.
 */

export interface Moment {
  /** Epoch milliseconds, with a fraction if the text has one. A text without a zone is read as UTC. */
  readonly atMs: number
  readonly hasZone: boolean
}

const shape = /^(\d{4})-(\d{2})-(\d{2})[Tt ](\d{2}):(\d{2})(?::(\d{2})(\.\d{1,9})?)?([Zz]|[+-]\d{2}:?\d{2})?$/
const minuteMs = 60_000

/**
 * Parses forms such as `2026-11-20T18:00:00Z` and `2026-11-20 18:00+01:00`. Returns `undefined` for invalid
 * text.
 */
export function parseMoment(text: string): Moment | undefined {
  const match = shape.exec(text)
  if (match === null) return undefined
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = match
    .slice(1, 7)
    .map((part) => Number(part ?? 0))
  if (hour > 23 || minute > 59 || second > 59) return undefined
  const wholeMs = Date.UTC(year, month - 1, day, hour, minute, second)
  // `Date.UTC` would roll over a day or month that is out of range, and read years below 100 as 19xx.
  if (year < 100 || month < 1 || month > 12) return undefined
  if (day < 1 || Date.UTC(year, month - 1, day) >= Date.UTC(year, month, 1)) return undefined
  const offsetMs = zoneMs(match[8])
  if (offsetMs === undefined) return undefined
  return { atMs: wholeMs + Number(match[7] ?? 0) * 1_000 - offsetMs, hasZone: match[8] !== undefined }
}

function zoneMs(zone: string | undefined): number | undefined {
  if (zone === undefined || zone.toUpperCase() === 'Z') return 0
  const hours = Number(zone.slice(1, 3))
  const minutes = Number(zone.slice(-2))
  // No place on earth is further from UTC.
  if (minutes > 59 || hours * 60 + minutes > 14 * 60) return undefined
  return (zone.startsWith('-') ? -1 : 1) * (hours * 60 + minutes) * minuteMs
}
