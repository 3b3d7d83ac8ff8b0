/**
 * Reads a lot's fair market value, which is the text that bidders see as `value` in its item, in whole units of the currency.
 *
 * The state machine writes the result into purchases, so a change to these rules needs a numbered feature.
 */

import { type Amount, digitsOf, isAmount } from '../money.ts'
import { parseAmount } from '../values/amounts.ts'
import { listSigns } from '../values/currency-signs.ts'

/** `undefined` unless the text is one amount in this currency, such as `250`, `C$1,200.50` or `1.200,50 EUR`. */
export function parseFairValue(text: string, currency: string): Amount | undefined {
  const bare = text.replace(currency, '').replace(/[.,][-–]$/, '')
  // With three decimals, `1,200` could be either.
  if (digitsOf(currency) === 3 && /^\D*\d{1,3},\d{3}\D*$/.test(bare)) return undefined
  const local = { symbols: listSigns(currency), hasGroupsOfTwo: currency === 'INR' }
  for (const marks of [
    { decimal: '.', group: ',' },
    { decimal: ',', group: '.' },
  ]) {
    const read = parseAmount(bare, currency, { ...local, ...marks })
    if (read.ok) return read.amount
  }
  return undefined
}

/** `item` is JSON text. */
export function readFairValue(item: string | undefined, currency: string): Amount | undefined {
  const text = findValue(item)
  return text === '' ? undefined : parseFairValue(text, currency)
}

function findValue(item: string | undefined): string {
  const value = item?.includes('"value"') ? parseItem(item)?.value : undefined
  return typeof value === 'string' || typeof value === 'number' ? String(value) : ''
}

/** The rule before the feature `working_lists`, for old logs. */
export function readLegacyFairValue(item: string | undefined, currency: string): Amount | undefined {
  const text = findValue(item)
    .replace(currency, '')
    .replace(/[$€£¥₹]/, '')
    .replace(/[ \u00a0\u202f]/g, '')
  const digits = digitsOf(currency)
  for (const shape of [/^(\d+|\d{1,3}(?:,\d{3})+)(?:\.(\d+))?$/, /^(\d+|\d{1,3}(?:\.\d{3})+)(?:,(\d+))?$/]) {
    const [, whole, fraction = ''] = shape.exec(text) ?? []
    if (whole === undefined || fraction.length > Math.max(digits, 2) || /[1-9]/.test(fraction.slice(digits)))
      continue
    // With three decimals, `1,200` could be either.
    if (digits === 3 && /^\d{1,3},\d{3}$/.test(text)) return undefined
    const amount = Number(whole.replace(/\D/g, '') + fraction.slice(0, digits).padEnd(digits, '0'))
    return isAmount(amount) ? amount : undefined
  }
  return undefined
}

function parseItem(item: string): { readonly value?: unknown } | null {
  try {
    return JSON.parse(item) as { readonly value?: unknown } | null
  } catch {
    return null
  }
}
