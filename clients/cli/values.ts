/**
 * Parses durations, times, amounts and increments from the command line.
 *
 * Invalid text throws a usage failure that quotes the text and shows a valid example.
 */
import type { AuctionId, SaleId } from '../../protocol/ids.ts'
import { isId } from '../../protocol/ids.ts'
import type { Amount, IncrementBand } from '../../protocol/money.ts'
import { amountFault, parseAmount, parseMoment } from '../core/index.ts'
import { usageFailure } from './failure.ts'

const unitMs: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 }

/** `90s`, `10m`, `1h30m`, `7d`, `500ms` as milliseconds. */
export function readDuration(text: string): number {
  const parts = [...text.matchAll(/(\d+)(ms|s|m|h|d)/g)]
  if (parts.length === 0 || parts.map(([part]) => part).join('') !== text)
    throw usageFailure(`not a duration: ${text} (write it as 90s, 10m, 1h30m or 7d)`)
  const ms = parts.reduce(
    (sum, [, count, unit]) => sum + Number(count) * (unitMs[unit as string] as number),
    0,
  )
  if (!Number.isSafeInteger(ms) || ms === 0)
    throw usageFailure(`not a duration: ${text} (it must be longer than 0)`)
  return ms
}

/**
 * A time may be this far in the past, because a script may have computed it just before running the command.
 */
const pastAllowedMs = 60_000

/** `+10m` from now, or a date with time and zone as `2026-11-20T18:00:00Z`, as epoch milliseconds. */
export function readMoment(text: string, nowMs: number): number {
  if (text.startsWith('+')) return nowMs + readDuration(text.slice(1))
  const moment = parseMoment(text)
  if (moment === undefined || !Number.isInteger(moment.atMs))
    throw usageFailure(`not a date and time: ${text} (write it as +10m or 2026-11-20T18:00:00Z)`)
  if (!moment.hasZone)
    throw usageFailure(`missing time zone: ${text} (write it as ${text}Z or ${text}+01:00)`)
  if (moment.atMs < nowMs - pastAllowedMs) throw usageFailure(`not in the future: ${text}`)
  return moment.atMs
}

/** The currency's signs, the longer first: `CA$` and `$`. */
function listSymbols(currency: string): string[] {
  return (['symbol', 'narrowSymbol'] as const).flatMap((currencyDisplay) =>
    new Intl.NumberFormat('en', { style: 'currency', currency, currencyDisplay })
      .formatToParts(0)
      .flatMap(({ type, value }) => (type === 'currency' ? value : [])),
  )
}

/** Units of a currency (`12.50` or `$12.50`) as minor units. */
export function readAmount(text: string, currency: string): Amount {
  const hasSign = /[^\d.,]/.test(text) && /^[A-Z]{3}$/i.test(currency)
  const read = parseAmount(text, currency, { decimal: '.', symbols: hasSign ? listSymbols(currency) : [] })
  if (!read.ok) throw usageFailure(amountFault(text, currency, read))
  return read.amount
}

/**
 * Parses increment bands. `0:0.50,100:5,1000:2.5%` means steps of 0.50 from 0, steps of 5 from 100, and 2.5%
 * of the price from 1000.
 */
export function readIncrements(text: string, currency: string): IncrementBand[] {
  return text.split(',').map((band) => {
    const [from, step, ...rest] = band.split(':')
    if (from === undefined || step === undefined || rest.length > 0)
      throw usageFailure(`not a table of increments: ${text} (write it as 0:0.50,100:5,1000:2.5%)`)
    return { from: readAmount(from, currency), ...readStep(step, currency) }
  })
}

/**
 * Parses one step: a fixed amount (`5`), a percentage of the price (`2.5%`), or a percentage with a minimum
 * (`2.5%/20`).
 */
export function readStep(text: string, currency: string): Omit<IncrementBand, 'from'> {
  const [, whole, hundredths = '', least] = /^(\d{1,3})(?:\.(\d{1,2}))?%(?:\/(.+))?$/.exec(text) ?? []
  if (whole === undefined) return { step: readAmount(text, currency) }
  const stepBasisPoints = Number(whole) * 100 + Number(hundredths.padEnd(2, '0'))
  return { step: least === undefined ? 1 : readAmount(least, currency), stepBasisPoints }
}

export function readAuctionId(text: string): AuctionId {
  if (!isId(text)) throw usageFailure(`not an auction id: ${text} (list auctions: martillo auction list)`)
  return text as AuctionId
}

/** An integer in a range, for options. */
export function readInteger(name: string, text: string, min: number, max: number): number {
  const value = /^\d+$/.test(text) ? Number(text) : Number.NaN
  if (!(value >= min && value <= max))
    throw usageFailure(`invalid value for ${name}: ${text} (an integer from ${min} to ${max})`)
  return value
}

export function readSaleId(text: string): SaleId {
  if (!isId(text)) throw usageFailure(`not a sale id: ${text} (list sales: martillo sale list)`)
  return text as SaleId
}
