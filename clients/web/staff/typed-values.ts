/** Converts amounts and times to and from the text of a field. Readers throw a `FieldError` for the named field. */
import { basisPointsMax, parsePercent } from '../../../protocol/sales/charges.ts'
import { formatLocalTime, parseLocalTime } from '../../../protocol/values/local-time.ts'
import { plainAmount, typedAmount } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { FieldError } from '../base/ui/form.tsx'
import { momentInWords } from '../base/words.ts'

export const formatAmountField = (amount: number | undefined, currency: string): string =>
  amount === undefined ? '' : plainAmount(amount, currency)

/** Returns minor units, or null for an empty field. */
export function readAmountField(name: string, text: string, currency: string): number | null {
  if (text.trim() === '') return null
  const read = typedAmount(text, currency)
  if (!read.ok) throw new FieldError(name, read.doubt ?? t`Enter an amount.`)
  return read.amount
}

export const formatTimeField = (atMs: number | undefined, zone: string): string =>
  atMs === undefined ? '' : formatLocalTime(atMs, zone).slice(0, 16).replace(' ', 'T')

/** Returns epoch milliseconds, or null for an empty field. */
export function readTimeField(name: string, text: string, zone: string): number | null {
  if (text === '') return null
  const time = parseLocalTime(text, zone)
  if (time === undefined) throw new FieldError(name, t`Enter a valid date and time.`)
  if (time.clockChange === 'skipped')
    throw new FieldError(
      name,
      t`This time does not exist because the clocks go forward. Choose another time.`,
    )
  if (time.clockChange === 'repeated')
    throw new FieldError(name, t`This time occurs twice because the clocks go back. Choose another time.`)
  return time.atMs
}

/** Suggests a closing time: nine in the evening, a week from now. */
export const suggestClosing = (nowMs: number, zone: string): string =>
  `${formatLocalTime(nowMs + 7 * 86_400_000, zone).slice(0, 10)}T21:00`

export const formatZone = (zone: string): string => zone.replaceAll('_', ' ')

/** Returns basis points. */
export function readPercent(name: string, text: string, decimalsMax = 2): number {
  const digits = text.replace('%', '').replace(',', '.').trim()
  const basisPoints = parsePercent(digits.replace(/^(?=\.|$)/, '0'), decimalsMax)
  if (basisPoints === undefined || basisPoints > basisPointsMax)
    throw new FieldError(name, t`Enter a percentage from 0 to 100, with up to ${decimalsMax} decimal places.`)
  return basisPoints
}

/** Leaves out today's date, so that the time fits in a list's row on a phone. */
export function formatRowTime(atMs: number, zone: string | undefined, nowMs: number): string {
  const isToday = momentInWords(atMs, zone, 'day') === momentInWords(nowMs, zone, 'day')
  return momentInWords(atMs, zone, isToday ? 'zonedMinute' : 'whole')
}

/** Reads a whole number from 1 to `max`. Throws a `FieldError` for anything else. */
export function readCountField(name: string, text: string, max: number): number {
  const count = /^\d+$/.test(text.trim()) ? Number(text) : 0
  if (count < 1 || count > max) throw new FieldError(name, t`Enter a whole number from 1 to ${max}.`)
  return count
}
