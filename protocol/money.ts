/**
 * Money as integers in a currency's minor unit, and bid increment tables.
 *
 * An `Amount` is a safe integer from 0 to 2^53−1, and no function here produces a fraction.
 * Source: docs/reference/protocol.md, "Values"; ISO 4217 for the digits of each currency.
 */

/** Minor units (cents): an integer, 0 to 2^53−1. */
export type Amount = number

declare const covers: unique symbol

/**
 * An amount of a lot's bidding, which is for one unit if the lot has a multiplier. The mark exists only in the types, and is
 * optional: any number fits a `UnitPrice` or a `Total`, but neither fits the other.
 */
export type UnitPrice = Amount & { readonly [covers]?: 'one unit' }

/** An amount that can be shown without its lot. */
export type Total = Amount & { readonly [covers]?: 'all units' }

export const amountMax: Amount = Number.MAX_SAFE_INTEGER

/**
 * One band of an increment table. From the price `from` upwards, bids rise by `step` (at least 1). With
 * `stepBasisPoints`, they rise by that share of the price, but by at least `step`. Amounts are in minor
 * units.
 */
export interface IncrementBand {
  readonly from: Amount
  readonly step: Amount
  /** Hundredths of a percent of the price, 1 to 10,000; the step is rounded down. */
  readonly stepBasisPoints?: number
}

/** Bands in strictly rising order of `from`, the first one from 0. 1 to 64 bands. */
export type IncrementTable = readonly IncrementBand[]

export const incrementBandsMax = 64
export const stepBasisPointsMax = 10_000

/** Whether a value is an amount: a safe integer that is not negative (−0 counts as 0). */
export function isAmount(value: unknown): value is Amount {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0
}

/** Returns the validation error for a table, or `undefined` if it is valid. */
export function incrementTableFault(table: IncrementTable): string | undefined {
  if (table.length === 0 || table.length > incrementBandsMax)
    return `1 to ${incrementBandsMax} bands are needed`
  let previous = -1
  for (const band of table) {
    if (!isAmount(band.from) || !isAmount(band.step)) return 'from and step are integers in minor units'
    if (band.step < 1) return 'step is at least 1'
    const { stepBasisPoints: points = 1 } = band
    if (!Number.isSafeInteger(points) || points < 1 || points > stepBasisPointsMax)
      return `stepBasisPoints is an integer from 1 to ${stepBasisPointsMax}`
    if (previous === -1 && band.from !== 0) return 'the first band starts at 0'
    if (band.from <= previous) return 'bands rise strictly'
    previous = band.from
  }
  return undefined
}

/** The index of the highest band that starts at or below the price. O(log bands). */
function bandAt(table: IncrementTable, price: Amount): number {
  let low = 0
  let high = table.length - 1
  while (low < high) {
    const middle = (low + high + 1) >> 1
    if ((table[middle] as IncrementBand).from <= price) low = middle
    else high = middle - 1
  }
  return low
}

function stepOf({ step, stepBasisPoints: points }: IncrementBand, price: Amount): Amount {
  if (points === undefined) return step
  // In two parts, so that the product stays an exact integer.
  const whole = Math.floor(price / stepBasisPointsMax)
  const part = whole * points + Math.floor(((price % stepBasisPointsMax) * points) / stepBasisPointsMax)
  return Math.max(step, part)
}

/** The increment at a price: that of the highest band that starts at or below it. O(log bands). */
export function incrementAt(table: IncrementTable, price: Amount): Amount {
  return stepOf(table[bandAt(table, price)] as IncrementBand, price)
}

/*
 * A table defines a ladder of prices. A band's rungs are `from`, `from + step`, `from + 2 step` and so on, up
 * to the next band's `from`. In a band with basis points, every amount is a rung.
 */

/** The highest rung that is not above the amount. */
export function rungAtOrBelow(table: IncrementTable, amount: Amount): Amount {
  const { from, step, stepBasisPoints } = table[bandAt(table, amount)] as IncrementBand
  return stepBasisPoints === undefined ? amount - ((amount - from) % step) : amount
}

/** The lowest rung that is not below the amount; never above `amountMax`, which counts as one. */
export function rungAtOrAbove(table: IncrementTable, amount: Amount): Amount {
  const below = rungAtOrBelow(table, amount)
  return below === amount ? amount : nextRung(table, below)
}

/** The next rung above the amount, capped at `amountMax`. */
export function nextRung(table: IncrementTable, amount: Amount): Amount {
  const at = bandAt(table, amount)
  const next = addCapped(rungAtOrBelow(table, amount), stepOf(table[at] as IncrementBand, amount))
  return Math.min(next, table[at + 1]?.from ?? amountMax)
}

/** The next rung below the amount, or 0 at the bottom. It is used in auctions with falling prices. */
function nextRungDown(table: IncrementTable, amount: Amount): Amount {
  if (amount === 0) return 0
  const band = table[bandAt(table, amount - 1)] as IncrementBand
  return band.stepBasisPoints === undefined
    ? rungAtOrBelow(table, amount - 1)
    : Math.max(band.from, amount - stepOf(band, amount))
}

/** The terms that determine an auction's price steps. */
export interface Steps {
  readonly increments: IncrementTable
  /** If true, prices must be rungs of the ladder. */
  readonly bidsOnLadder?: boolean
}

/** The price one step above this one; `amountMax` at the top. */
export function stepUp({ bidsOnLadder, increments }: Steps, price: Amount): Amount {
  return bidsOnLadder === true
    ? nextRung(increments, price)
    : addCapped(price, incrementAt(increments, price))
}

/** The price one step below this one, by the same table; 0 at the bottom. */
export function stepDown({ bidsOnLadder, increments }: Steps, price: Amount): Amount {
  return bidsOnLadder === true
    ? nextRungDown(increments, price)
    : Math.max(0, price - incrementAt(increments, price))
}

/**
 * Flattens a table for storage, log entries and internal frames. Each band becomes `from`, `step` and, if it
 * has them, its negated basis points.
 */
export function flattenTable(table: IncrementTable): number[] {
  const numbers: number[] = []
  for (const { from, step, stepBasisPoints } of table) {
    numbers.push(from, step)
    if (stepBasisPoints !== undefined) numbers.push(-stepBasisPoints)
  }
  return numbers
}

/**
 * The inverse of `flattenTable`. Returns `undefined` for malformed input. Validate the result with
 * `incrementTableFault`.
 */
export function tableOfFlat(numbers: readonly number[]): IncrementTable | undefined {
  const bands: IncrementBand[] = []
  for (let at = 0; at < numbers.length; at += 2) {
    const [from, step, third = 0] = numbers.slice(at, at + 3) as [number, number?, number?]
    if (step === undefined) return undefined
    if (third < 0) at++
    bands.push({ from, step, ...(third < 0 && { stepBasisPoints: -third }) })
  }
  return bands
}

/** Returns `a + b`, capped at `amountMax`, so that the asking bid above the highest price is still valid. */
export function addCapped(a: Amount, b: Amount): Amount {
  return a > amountMax - b ? amountMax : a + b
}

/** Digits after the point where a currency does not have two (ISO 4217). */
export const minorDigits: Readonly<Record<string, number>> = {
  BHD: 3,
  BIF: 0,
  CLF: 4,
  CLP: 0,
  DJF: 0,
  GNF: 0,
  IQD: 3,
  ISK: 0,
  JOD: 3,
  JPY: 0,
  KMF: 0,
  KRW: 0,
  KWD: 3,
  LYD: 3,
  OMR: 3,
  PYG: 0,
  RWF: 0,
  TND: 3,
  UGX: 0,
  UYI: 0,
  UYW: 4,
  VND: 0,
  VUV: 0,
  XAF: 0,
  XOF: 0,
  XPF: 0,
}

/** How many digits the minor unit of a currency (three capital letters) has after the point: 0 to 4. */
export function digitsOf(currency: string): number {
  return minorDigits[currency] ?? 2
}

/** Default bands in thousandths of a unit, so that the table stays in integers for every currency. */
const defaultBandsMilli: readonly (readonly [number, number])[] = [
  [0, 50],
  [1_000, 250],
  [5_000, 500],
  [25_000, 1_000],
  [100_000, 2_500],
  [250_000, 5_000],
  [500_000, 10_000],
  [1_000_000, 25_000],
  [2_500_000, 50_000],
  [5_000_000, 100_000],
]

/**
 * The default increment table for a currency, in its minor unit. A unit of a currency without decimals is
 * worth about a cent, so its bands and steps are 100 times as many units: at 1,000,000 JPY, bids rise by
 * 10,000.
 */
export function defaultIncrements(currency: string): IncrementTable {
  const digits = digitsOf(currency)
  const perUnit = 10 ** (digits === 0 ? 2 : digits)
  const scale = (milli: number): Amount => (milli * perUnit) / 1_000
  return defaultBandsMilli.map(([from, step]) => ({ from: scale(from), step: scale(step) }))
}

/** A deployment's increment tables, by currency code. */
export type IncrementsByCurrency = Readonly<Record<string, IncrementTable>>

export const houseTablesMax = 64

/** Returns the validation error for a set of tables, or `undefined` if they are valid. */
export function houseIncrementsFault(tables: IncrementsByCurrency): string | undefined {
  const currencies = Object.keys(tables)
  if (currencies.length > houseTablesMax) return `at most ${houseTablesMax} currencies have tables`
  for (const currency of currencies) {
    if (!/^[A-Z]{3}$/.test(currency)) return 'a currency is three capital letters (ISO 4217)'
    const fault = incrementTableFault(tables[currency] as IncrementTable)
    if (fault !== undefined) return `${currency}: ${fault}`
  }
  return undefined
}
