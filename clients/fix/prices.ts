/**
 * Converts between FIX decimal prices and integer minor units.
 *
 * Prices are never rounded: one with more decimals than its currency has is refused, although trailing zeros
 * are ignored. Assets that are not currencies have no decimals. Source: docs/guides/fix.md, "Orders"; spec
 * MONEY3.
 */
import { digitsOf } from '../../protocol/money.ts'

const isCurrency = (asset: string): boolean => /^[A-Z]{3}$/.test(asset)
const digitsIn = (asset: string): number => (isCurrency(asset) ? digitsOf(asset) : 0)

/** Returns the price in minor units, or `undefined` unless it is a valid positive price in this asset. */
export function readPrice(text: string, asset: string): number | undefined {
  const [, whole, fraction = ''] = /^0*(\d{1,16})(?:\.(\d*?)0*)?$/.exec(text) ?? []
  const digits = digitsIn(asset)
  if (whole === undefined || fraction.length > digits) return undefined
  const amount = Number(`${whole}${fraction.padEnd(digits, '0')}`)
  return Number.isSafeInteger(amount) && amount > 0 ? amount : undefined
}

export function priceText(amount: number, asset: string): string {
  const digits = digitsIn(asset)
  const text = String(amount).padStart(digits + 1, '0')
  return digits === 0 ? text : `${text.slice(0, -digits)}.${text.slice(-digits)}`
}

/**
 * Formats the average price per lot. It may fall between two minor units, so it is rounded to four extra
 * decimals.
 */
export function averageText(paid: number, lots: number, asset: string): string {
  return lots === 0 ? '0' : (paid / lots / 10 ** digitsIn(asset)).toFixed(digitsIn(asset) + 4)
}
