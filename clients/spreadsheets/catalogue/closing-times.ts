/** Reads a lot's closing time as people type it. A time or a date with two readings is refused. */
import { formatLocalTime, parseLocalTime } from '../../../protocol/values/local-time.ts'

export const clockTime =
  /\b(\d\d?)(?::(\d\d)(:\d\d)?|(?:\.(\d\d))?(?= ?[ap]\.? ?m))\s?(?:([ap])\.? ?m\.?|h)?$/i

const months = 'jan|ene feb mar apr|abr may jun jul aug|ago sep oct nov dec|dic'
  .split(' ')
  .map((names) => new RegExp(`\\b(${names})`, 'i'))

const pad = (value: number | string): string => String(value).padStart(2, '0')

/** The days that a text can mean, as `2027-03-06`. */
function listDays(text: string): string[] {
  const [first = '', second = '', third = '', ...rest] = text.match(/\d+/g) ?? []
  const named = months.flatMap((names, at) => (names.test(text) ? at + 1 : []))
  const write = (year: string, month: string | number, day: string): string =>
    `${year.padStart(4, '20')}-${pad(month)}-${pad(day)}`
  if (rest.length > 0) return []
  if (third === '') return second === '' ? [] : named.map((month) => write(second, month, first))
  if (first.length === 4) return [write(first, second, third)]
  return [...new Set([write(third, first, second), write(third, second, first)])]
}

/** A time without a date is on the day of `saleClosesAt`, which also settles whether the day or the month comes first. */
export function readClosingTime(
  text: string,
  zone: string,
  saleClosesAt: number | undefined,
): number | undefined {
  if (/^\d{4}-\d\d-\d\d[T ]\d\d:[\d:.Z+-]+$/.test(text)) return parseLocalTime(text, zone)?.atMs
  const match = clockTime.exec(text)
  if (match === null) return undefined
  const [, hour = '', minute = match[4] ?? '00', seconds = '', , half] = match
  const date = text.slice(0, match.index).trim()
  const isEitherHalf = hour.length === 1 || (date === '' && seconds === '' && /^1[01]$/.test(hour))
  if (half === undefined ? isEitherHalf : Number(hour) > 12) return undefined
  const time = `${pad(half === undefined ? hour : (Number(hour) % 12) + (/p/i.test(half) ? 12 : 0))}:${minute}${seconds}`
  const saleDays = saleClosesAt === undefined ? [] : [formatLocalTime(saleClosesAt, zone).slice(0, 10)]
  const readings = (date === '' ? saleDays : listDays(date)).flatMap(
    (day) => parseLocalTime(`${day} ${time}`, zone)?.atMs ?? [],
  )
  const weekMs = 7 * 86_400_000
  return readings.find((atMs) => readings.length === 1 || Math.abs(atMs - (saleClosesAt ?? 0)) < weekMs)
}
