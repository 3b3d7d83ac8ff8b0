/**
 * Parts per million of integers, exact over their whole range.
 *
 * Invariant: no step leaves the safe integers, for values up to 2^53 − 1 and parts up to a million.
 * Source: docs/internals/spec.md BAND1, FUNDS3.
 */

const million = 1_000_000

/** Computes `value · ppm / 1,000,000` rounded down, plus a carried `rest` in millionths (0 to 999,999). */
export function partOf(value: number, ppm: number, rest = 0): number {
  const millions = Math.floor(value / million)
  return millions * ppm + Math.floor(((value - millions * million) * ppm + rest) / million)
}

/** The millionths of a unit that `partOf` leaves over: 0 to 999,999. */
export function restOf(value: number, ppm: number, rest: number): number {
  return ((value % million) * ppm + rest) % million
}
