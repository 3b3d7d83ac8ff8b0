/**
 * Restores the numbers in history blocks that releases up to 0.4.0 rounded.
 *
 * Those releases stored every number as a floating-point difference from the previous one in its column. That
 * rounds beside a tax rate with decimals, and between a negative amount and one near the largest. The error then
 * stays in the rest of the column, and it survives when the block is packed again or split into single events.
 *
 * Their events hold only safe integers, and rates from 0 to 10,000 with two decimals. So the true value is one of
 * a few near the stored one, and the event's hash in the ledger tells which.
 *
 * Invariant: an event that the ledger confirms as it is stored is never changed.
 * Source: docs/internals/spec.md STORE9.
 */
import type { Tuple } from './columns.ts'

/** Whether the ledger has this event; `undefined` if it cannot tell. */
type Judge = (tuple: Tuple) => boolean | undefined

/** Stands in for an event whose numbers cannot be restored. */
export class LostEvent {
  readonly stored: Tuple

  constructor(stored: Tuple) {
    this.stored = stored
  }
}

/** Below this magnitude, which includes timestamps, rounding errors are far smaller than a hundredth. */
const large = 2 ** 42
const rateMax = 10_000
/** A difference near 2^54 is off by at most 1 and so is its sum, each time that a block is packed. */
const unitsOffMax = 8
const hundredthsOffMax = 300
const likelyValues = 6
/** About a second of hashing. Once an event is lost, the rest of its block gets fewer, so that a read stays short. */
const guessesMax = 30_000
const guessesAfterLossMax = 300

/** What is known about a column after the events so far. */
interface Column {
  /** The last number, as stored. */
  last: number
  /** By how much `last` exceeds its true value. */
  drift: number
  hasFraction: boolean
  /** Errors may exceed a hundredth, so that only the ledger can tell the true values. */
  isCoarse: boolean
  readonly rates: Set<number>
}

interface Doubt {
  /** The cell's index in its tuple. */
  readonly at: number
  readonly column: Column
  /** Possible values, likeliest first. Computed only if the stored event is not the true one. */
  readonly listValues: () => readonly number[]
}

const mayBeRounded = (cell: unknown): boolean =>
  typeof cell === 'number' && !(Number.isInteger(cell) && Math.abs(cell) < large)

/** A quick test that is false for nearly all blocks, and true for every rounded one. */
export const isRounded = (tuples: readonly unknown[]): boolean =>
  tuples.some((tuple) => Array.isArray(tuple) && tuple.some(mayBeRounded))

/** `tuples` are all the events of a block, as stored. */
export function restoreRounded(tuples: readonly Tuple[], judge: Judge): (Tuple | LostEvent)[] {
  const columns: Column[] = []
  let guesses = guessesMax
  return tuples.map((stored) => {
    const doubts = stored.flatMap((cell, at) => {
      if (typeof cell !== 'number') return []
      columns[at] ??= { last: 0, drift: 0, hasFraction: false, isCoarse: false, rates: new Set() }
      const column = columns[at]
      const listValues = advance(column, cell)
      return listValues === undefined ? [] : [{ at, column, listValues }]
    })
    const restored = doubts.length === 0 ? stored : restoreEvent(stored, doubts, judge, guesses)
    if (restored === undefined) {
      guesses = guessesAfterLossMax
      return new LostEvent(stored)
    }
    for (const { at, column } of doubts) {
      const value = restored[at] as number
      column.drift = column.last - value
      if (Math.abs(column.drift) >= 0.005) column.isCoarse = true
      if (!Number.isInteger(value)) column.rates.add(value)
    }
    return restored
  })
}

const toHundredths = (value: number): number => Math.round(value * 100) / 100 + 0
const mayBeRate = (value: number): boolean => value > -unitsOffMax && value < rateMax + unitsOffMax

/** Moves a column on to its next number. Returns its possible values, unless it is certainly exact. */
function advance(column: Column, cell: number): Doubt['listValues'] | undefined {
  const { drift, last } = column
  column.last = cell
  column.hasFraction ||= !Number.isInteger(cell)
  const isFar = Math.max(Math.abs(cell), Math.abs(last)) >= large
  const overflows = cell * last < 0 && Math.abs(cell - last) > Number.MAX_SAFE_INTEGER - unitsOffMax
  column.isCoarse ||= overflows || Math.abs(cell) > Number.MAX_SAFE_INTEGER || (isFar && column.hasFraction)
  // After a large number, a rate can lose its decimals without a trace.
  if (column.isCoarse || (isFar && mayBeRate(cell))) return () => listCoarse(cell, drift, column.rates)
  if (Number.isInteger(cell)) return undefined
  const nearest = toHundredths(cell)
  if (nearest !== cell) return () => [nearest, cell]
  column.rates.add(cell)
  return undefined
}

/** The `centres`, then their neighbours in steps of 1 / `perUnit`, nearest first. */
function around(centres: readonly number[], steps: number, perUnit: number): number[] {
  const shift = (by: number): number[] =>
    centres.map((centre) => (Math.round(centre * perUnit) + by) / perUnit + 0)
  const values = shift(0)
  for (let step = 1; step <= steps; step++) values.push(...shift(-step), ...shift(step))
  return values
}

function listCoarse(cell: number, drift: number, knownRates: ReadonlySet<number>): readonly number[] {
  // The drift ends where an exact event was appended to rounded ones, so the stored value is a second centre.
  const expected = cell - drift
  const centres = [expected, cell]
  const integers = around(centres, unitsOffMax, 1).filter(Number.isSafeInteger)
  if (!centres.some(mayBeRate)) return [...new Set(integers)]
  const likely = [...knownRates].filter((rate) => Math.abs(rate - expected) < unitsOffMax)
  const rates = [toHundredths(expected), toHundredths(cell), ...likely]
  return [...new Set([...rates, ...integers, ...around(centres, hundredthsOffMax, 100)])]
}

/** Returns `undefined` if the event is lost. */
function restoreEvent(
  stored: Tuple,
  doubts: readonly Doubt[],
  judge: Judge,
  guesses: number,
): Tuple | undefined {
  const verdict = judge(stored)
  if (verdict === true) return stored
  const isCoarse = doubts.some(({ column }) => column.isCoarse)
  const isWhole = doubts.every(({ at }) => Number.isInteger(stored[at]))
  if (verdict === undefined && isWhole && !isCoarse) return stored
  const choices = doubts.map(({ listValues }) => listValues())
  const fill = (values: readonly number[]): Tuple => {
    const tuple = [...stored]
    for (const [index, { at }] of doubts.entries()) tuple[at] = values[index]
    return tuple
  }
  let left = guesses
  for (const values of combine(choices)) {
    const tuple = fill(values)
    const isRight = judge(tuple)
    if (isRight === true) return tuple
    if (isRight === undefined || --left === 0) break
  }
  // Small errors have only one solution. The ledger rejects it if the release copied a rounded rate into this event.
  const isSmall = doubts.every(({ at }) => !Number.isInteger(stored[at]))
  const isCertain = !isCoarse && (isSmall || verdict === undefined)
  return isCertain ? fill(choices.map(([nearest]) => nearest as number)) : undefined
}

/** Ways to take one value from each list, by the sum of their ranks: first with at most one unlikely value, then all. */
function* combine(lists: readonly (readonly number[])[]): Generator<readonly number[]> {
  const likely = lists.map((list) => list.slice(0, likelyValues))
  for (const variants of [
    lists.map((list, at) => likely.map((few, other) => (other === at ? list : few))),
    [lists],
  ])
    for (let sum = 0; sum <= sumOfLastRanks(lists); sum++)
      for (const variant of variants) yield* combineWithSum(variant, sum)
}

const sumOfLastRanks = (lists: readonly (readonly number[])[]): number =>
  lists.reduce((sum, { length }) => sum + length - 1, 0)

function* combineWithSum(lists: readonly (readonly number[])[], sum: number): Generator<readonly number[]> {
  const [first, ...others] = lists
  if (first === undefined) return yield []
  for (let rank = Math.max(0, sum - sumOfLastRanks(others)); rank <= sum && rank < first.length; rank++)
    for (const rest of combineWithSum(others, sum - rank)) yield [first[rank] as number, ...rest]
}
