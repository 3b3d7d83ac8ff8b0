/**
 * Prices as FIX has them: decimal, in units of a currency.
 *
 * Invariant: no price is rounded. One with more digits than its currency is refused; zeros at the end count for nothing. Amounts of
 * anything but a currency have no fraction. Source: docs/guides/fix.md, "Orders"; spec MONEY3.
 */
import { digitsOf } from '../../protocol/money.ts'

const isCurrency = (asset: string): boolean => /^[A-Z]{3}$/.test(asset)
const digitsIn = (asset: string): number => (isCurrency(asset) ? digitsOf(asset) : 0)

/** Minor units; `undefined` where it is no price above 0 in this asset. */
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

/** What a lot has cost on average. It may lie between two minor units, so this one is rounded. */
export function averageText(paid: number, lots: number, asset: string): string {
  return lots === 0 ? '0' : (paid / lots / 10 ** digitsIn(asset)).toFixed(digitsIn(asset) + 4)
}
