/** Amounts and times as people read them in e-mail and documents. */
import { digitsOf, type Total } from '../money.ts'

/** Returns a function that writes minor units exactly, with or without the currency's symbol. */
export function createAmountFormat(
  currency: string,
  language: string,
  style: 'currency' | 'decimal',
): (amount: Total | bigint) => string {
  const digits = digitsOf(currency)
  const options = { style, currency, minimumFractionDigits: digits, maximumFractionDigits: digits }
  const format = new Intl.NumberFormat(language, options)
  // The amount is passed as decimal text, because dividing would round large amounts.
  return (amount) => format.format(`${amount}E-${digits}` as Intl.StringNumericLiteral)
}

export function formatMoney(amount: Total, currency: string, language: string): string {
  return createAmountFormat(currency, language, 'currency')(amount)
}

export function createDateFormat(
  timeZone: string,
  language: string,
  options: Intl.DateTimeFormatOptions,
): (atMs: number) => string {
  try {
    return new Intl.DateTimeFormat(language, { ...options, timeZone }).format
  } catch {
    // The server that accepted the zone may have a newer time zone database than this process.
    return new Intl.DateTimeFormat(language, { ...options, timeZone: 'UTC' }).format
  }
}

export function formatTime(atMs: number, timeZone: string, language: string): string {
  const date = { weekday: 'short', day: 'numeric', month: 'short' } as const
  const time = { hour: 'numeric', minute: '2-digit', timeZoneName: 'short' } as const
  return createDateFormat(timeZone, language, { ...date, ...time })(atMs)
}
