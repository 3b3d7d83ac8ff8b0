/**
 * Formats and parses amounts in the reader's locale. `parseAmount` does the parsing, with the notation found
 * here.
 *
 * Amounts reach the formatter as text, never as floating point. Decimal places follow ISO 4217, not the
 * browser's own table.
 * Source: spec MONEY3, MONEY4.
 */
import { type Amount, digitsOf, type Total } from '../../../protocol/money.ts'
import { type AmountNotation, amountFault, amountText, parseAmount } from '../../core/amounts.ts'
import { type MoneyText, locale as pageLocale } from './text.ts'

const formats = new Map<string, Intl.NumberFormat>()
const notations = new Map<string, AmountNotation>()

function formatOf(currency: string, locale: string | undefined): Intl.NumberFormat {
  const key = `${locale ?? ''}/${currency}`
  let format = formats.get(key)
  if (format === undefined) {
    const digits = digitsOf(currency)
    format = new Intl.NumberFormat(locale, {
      style: 'currency',
      currency,
      currencyDisplay: 'symbol',
      minimumFractionDigits: digits,
      maximumFractionDigits: digits,
    })
    formats.set(key, format)
  }
  return format
}

/** How the reader's language writes amounts of a currency. */
function notationOf(currency: string, locale: string | undefined): AmountNotation {
  const key = `${locale ?? ''}/${currency}`
  let notation = notations.get(key)
  if (notation === undefined) {
    const parts = new Intl.NumberFormat(locale, {
      style: 'currency',
      currency,
      minimumFractionDigits: 2,
    }).formatToParts(12_345_678)
    const partOf = (wanted: string): string | undefined => parts.find(({ type }) => type === wanted)?.value
    const group = partOf('group')
    notation = {
      decimal: partOf('decimal') ?? '.',
      ...(group === undefined ? {} : { group }),
      hasGroupsOfTwo: parts
        .filter(({ type }) => type === 'integer')
        .some(({ value }, at) => at > 0 && value.length === 2),
      digits: [...new Intl.NumberFormat(locale, { useGrouping: false }).format(9_876_543_210)]
        .reverse()
        .join(''),
      symbols: [locale, 'en'].map((one) => currencySymbol(currency, one)).concat(partOf('currency') ?? []),
    }
    notations.set(key, notation)
  }
  return notation
}

let keepsZeroFraction = true

/**
 * Chooses how `money` writes whole amounts from now on. Pages for bidding drop the zero fraction. The office and documents keep it,
 * so that their columns line up.
 */
export function keepZeroFraction(isKept: boolean): void {
  keepsZeroFraction = isKept
}

function formatMoney(
  amount: Total,
  currency: string,
  locale: string | undefined,
  keepsZeros: boolean,
): MoneyText {
  const text = amountText(amount, currency) as Intl.StringNumericLiteral
  const format = formatOf(currency, locale)
  if (keepsZeros || !/\.0+$/.test(text)) return format.format(text) as MoneyText
  return format
    .formatToParts(text)
    .flatMap(({ type, value }) => (type === 'decimal' || type === 'fraction' ? [] : [value]))
    .join('') as MoneyText
}

/** As `€1,234.50`; in the browser's language unless another is named. See `keepZeroFraction` for whole amounts. */
export function money(amount: Total, currency: string, locale = pageLocale): MoneyText {
  return formatMoney(amount, currency, locale, keepsZeroFraction)
}

/** Like `money`, but drops a zero fraction on every page, as in `€1,234`. For buttons and chart axes. */
export function shortMoney(amount: Total, currency: string, locale = pageLocale): MoneyText {
  return formatMoney(amount, currency, locale, false)
}

/** The symbol beside an input, as `€`. */
export function currencySymbol(currency: string, locale = pageLocale): string {
  const part = formatOf(currency, locale)
    .formatToParts(0)
    .find(({ type }) => type === 'currency')
  return part?.value ?? currency
}

/**
 * Formats an amount for an input field, without grouping or a zero fraction: `1234.50`, `1234,50` or `1234`.
 */
export function plainAmount(amount: Amount, currency: string, locale = pageLocale): string {
  const text = amountText(amount, currency).replace(/\.0+$/, '')
  return text.replace('.', notationOf(currency, locale).decimal)
}

/** The placeholder of an amount field: `0.00`, `0,00` or `0`. */
export function amountForm(currency: string, locale = pageLocale): string {
  return amountText(0, currency).replace('.', notationOf(currency, locale).decimal)
}

export type TypedAmount =
  | { readonly ok: true; readonly amount: Amount }
  | {
      readonly ok: false
      /** Describes both readings of an ambiguous text. Absent if the text is not an amount at all. */
      readonly doubt?: string
    }

/**
 * Reads what a person typed, with or without symbol and grouping (`€ 1,234.50`, `1.234,50`, `1 234,5`), as minor
 * units, by the notation of the reader's language.
 */
export function typedAmount(text: string, currency: string, locale = pageLocale): TypedAmount {
  const notation = notationOf(currency, locale)
  const read = parseAmount(text, currency, notation)
  if (read.ok) return read
  return read.readings === undefined
    ? { ok: false }
    : { ok: false, doubt: `${amountFault(text.trim(), currency, read, notation)}.` }
}
