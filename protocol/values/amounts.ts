/**
 * Converts between amounts as people write them ("12.50") and integer minor units, without floating point.
 *
 * The caller describes the local digits and separators with an `AmountNotation`. Text is rejected if it is
 * ambiguous, has more decimals than the currency, or exceeds 2^53−1 minor units.
 * The state machine reads fair market values with `parseAmount`, so a change to its results needs a numbered feature.
 * Source: docs/reference/protocol.md, "Values"; ISO 4217 for the digits; spec MONEY3, CLIENT15.
 */

import { type Amount, amountMax, digitsOf } from '../money.ts'
import { lastOf } from './built-ins.ts'

/** How amounts are written in one place or language. */
export interface AmountNotation {
  /** The decimal separator. */
  readonly decimal: string
  /** The thousands separator, if the locale has one. */
  readonly group?: string
  /** Groups of two before the last three digits, as 12,34,567. */
  readonly hasGroupsOfTwo?: boolean
  /** The locale's own digits for 0 to 9. They are accepted as well as ASCII digits. */
  readonly digits?: string
  /** Currency symbols that are accepted before or after the number, in addition to the currency code. */
  readonly symbols?: readonly string[]
}

/** The notation for the command line and for files, which have no locale: a decimal point. */
export const plainNotation: AmountNotation = { decimal: '.' }

export type AmountRead =
  | { readonly ok: true; readonly amount: Amount }
  | {
      readonly ok: false
      /** Set for ambiguous text: its two possible values, the larger one first. */
      readonly readings?: readonly [string, string]
    }

const noAmount: AmountRead = { ok: false }

/**
 * Parses `12.5`, `1200`, `0.05`, `1,234.50` or `1 234,5 EUR` into minor units. A single point or comma before
 * exactly three digits is ambiguous, unless the notation and the currency's number of decimals settle it.
 */
export function parseAmount(
  text: string,
  currency: string,
  notation: AmountNotation = plainNotation,
): AmountRead {
  const bare = withoutCurrency(plainDigits(text, notation), [currency, ...(notation.symbols ?? [])])
  if (!/^\d+(?:[.,' ٫٬]\d+)*$/.test(bare)) return noAmount
  const marks = bare.replace(/\d/g, '')
  const last = lastOf(marks)
  if (last === undefined) return exactly(bare, '', currency)
  const at = bare.lastIndexOf(last)
  const head = bare.slice(0, at)
  const tail = bare.slice(at + 1)
  const before = marks.slice(0, -1)
  const isGrouped = isGroupedBy(bare, last, notation)
  if (before.includes(last) || " '٬".includes(last))
    return isGrouped ? exactly(joined(bare), '', currency) : noAmount
  if (before !== '' && !isGroupedBy(head, before.charAt(0), notation)) return noAmount
  const meaning = fractionOrGroup({ head: joined(head), tail, last, isGrouped, currency, notation })
  if (meaning === 'group') return exactly(joined(bare), '', currency)
  if (meaning === 'fraction') return exactly(joined(head), tail, currency)
  return { ok: false, readings: [joined(bare).replace(/^0+(?=\d)/, ''), `${joined(head)}.${tail}`] }
}

interface OneMark {
  readonly head: string
  readonly tail: string
  readonly last: string
  readonly isGrouped: boolean
  readonly currency: string
  readonly notation: AmountNotation
}

/** Decides whether the last separator, which occurs only once in the text, marks decimals or thousands. */
function fractionOrGroup(one: OneMark): 'fraction' | 'group' | 'either' {
  const { head, tail, last, isGrouped, currency, notation } = one
  const digits = digitsOf(currency)
  const isUsual = last === notation.decimal || last === '٫'
  // If there are more decimals than the currency has, the user may have meant a thousands separator.
  if (tail.length !== 3) return isUsual || tail.length <= digits ? 'fraction' : 'either'
  if (isGrouped && last === notation.group) return 'group'
  if (isUsual && digits >= 3) return 'fraction'
  // A grouped number never starts with 0, so 0.500 is half a unit.
  return /^0+$/.test(head) ? 'fraction' : 'either'
}

/** Normalises digits, spaces and apostrophes to ASCII, and removes text-direction marks. */
function plainDigits(text: string, { digits }: AmountNotation): string {
  return [...text]
    .map((character) => {
      const value = digits === undefined ? -1 : [...digits].indexOf(character)
      if (value >= 0) return String(value)
      if (/[\uFF10-\uFF19\uFF0C\uFF0E]/.test(character))
        return String.fromCharCode(character.charCodeAt(0) - 0xfee0)
      if (/\s/.test(character)) return ' '
      return character === '’' ? "'" : /[\u061C\u200E\u200F]/.test(character) ? '' : character
    })
    .join('')
    .trim()
}

/**
 * Strips the currency's code or symbol from either end. Another currency's is left in, so that parsing fails.
 */
function withoutCurrency(text: string, names: readonly string[]): string {
  const lower = text.toLowerCase()
  for (const name of names.map((one) => plainDigits(one, plainNotation).toLowerCase())) {
    if (name === '') continue
    if (lower.startsWith(name)) return text.slice(name.length).trim()
    if (lower.endsWith(name)) return text.slice(0, -name.length).trim()
  }
  return text
}

/** Whether `mark` is the only separator in the text and splits the digits into valid groups. */
function isGroupedBy(text: string, mark: string, { hasGroupsOfTwo }: AmountNotation): boolean {
  const [first = '', ...groups] = text.split(mark)
  const last = groups.pop()
  if (last === undefined || !/^\d{3}$/.test(last)) return false
  const isOf = (length: number): boolean =>
    new RegExp(`^[1-9]\\d{0,${length - 1}}$`).test(first) &&
    groups.every((group) => group.length === length && /^\d+$/.test(group))
  return isOf(3) || (hasGroupsOfTwo === true && isOf(2))
}

function joined(text: string): string {
  return text.replace(/\D/g, '')
}

function exactly(whole: string, fractionText: string, currency: string): AmountRead {
  const digits = digitsOf(currency)
  const fraction = fractionText.replace(/0+$/, '')
  if (fraction.length > digits) return noAmount
  const minor = whole.replace(/^0+/, '') + fraction.padEnd(digits, '0')
  // 2^53−1 has 16 digits. A longer number is too large, and any number up to that limit converts exactly.
  if (minor.length > 16) return noAmount
  const amount = Number(minor)
  return amount <= amountMax ? { ok: true, amount } : noAmount
}

/**
 * Explains why a text could not be parsed, for example `10,000 can be read as 10000 USD or as 10.000 USD
 * (write 10000 or 10.00)`. The suggested spellings are unambiguous.
 */
export function amountFault(
  text: string,
  currency: string,
  { readings }: AmountRead & { readonly ok: false },
  { decimal }: AmountNotation = plainNotation,
): string {
  const write = (units: string): string => units.replace('.', decimal)
  const [large, small = ''] = readings ?? []
  const [whole = '', fraction = ''] = small.split('.')
  const exact = exactly(whole, fraction, currency)

  // 12.505 has a decimal too many. To suggest only 12505 would multiply the slip by a thousand.
  if (large === undefined || (!exact.ok && text.includes(decimal)))
    return `not an amount in ${currency}: ${text} (write it as ${write(sample(currency))})`

  const forms = exact.ok ? [large, write(amountText(exact.amount, currency))] : [large]
  return `${text} can be read as ${large} ${currency} or as ${write(small)} ${currency} (write ${forms.join(' or ')})`
}

/** An example amount for error messages: 12.50, or 12 in a currency without decimals. */
function sample(currency: string): string {
  return amountText(Math.floor(12.5 * 10 ** digitsOf(currency)), currency)
}

/** Formats an amount with all of the currency's decimals and no thousands separators: `1234.50`. */
export function amountText(amount: Amount, currency: string): string {
  const digits = digitsOf(currency)
  if (digits === 0) return String(amount)
  const text = String(amount).padStart(digits + 1, '0')
  return `${text.slice(0, -digits)}.${text.slice(-digits)}`
}

/** Formats an amount for display: `1,234.50 EUR`. */
export function formatAmount(amount: Amount, currency: string): string {
  const [whole, fraction] = amountText(amount, currency).split('.') as [string, string | undefined]
  const grouped = whole.replace(/\B(?=(?:\d{3})+$)/g, ',')
  return `${fraction === undefined ? grouped : `${grouped}.${fraction}`} ${currency}`
}
