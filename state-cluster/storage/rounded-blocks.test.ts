import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { fromColumns, type Tuple } from './columns.ts'
import { isRounded, LostEvent, restoreRounded } from './rounded-blocks.ts'

const most = Number.MAX_SAFE_INTEGER

/** Packs and unpacks tuples of equal length with unchecked differences, as release 0.4.0 did. */
function round(tuples: readonly Tuple[]): Tuple[] {
  const columns = (tuples[0] ?? []).map((_, at) => {
    let last = 0
    return tuples.map(({ [at]: cell }) => {
      if (typeof cell !== 'number') return cell
      const difference = cell - last
      last = cell
      return difference
    })
  })
  return fromColumns([tuples.map(({ length }) => length), ...columns])
}

/** A ledger of tuples that begin with their index. */
const ledgerOf = (tuples: readonly Tuple[]) => (tuple: Tuple) =>
  tuple.every((cell, at) => cell === tuples[tuple[0] as number]?.[at])

describe('rounded blocks', () => {
  const rate = fc.nat(1_000_000).map((hundredths) => hundredths / 100)
  const timestamp = fc.integer({ min: 1.7e12, max: 4e12 })
  const small = fc.oneof(fc.nat(5), fc.integer({ min: -100_000, max: 100_000 }), fc.constant(null))
  const huge = fc.oneof(
    fc.maxSafeInteger(),
    fc.nat(1_000).map((less) => most - less),
    fc.constant(-most),
  )

  it('STORE9: are restored exactly, also if their first events were packed twice', async () => {
    const amount = fc.oneof(small, small, huge)
    const cells = fc.tuple(fc.oneof(rate, small, timestamp), fc.oneof(rate, small, huge), amount)
    await fc.assert(
      fc.property(
        fc.array(cells, { maxLength: 64, size: 'max' }),
        fc.nat(64),
        fc.boolean(),
        (rows, packed, isPackedAgain) => {
          const tuples = rows.map((row, at) => [at, ...row])
          const once = [...round(tuples.slice(0, packed)), ...tuples.slice(packed)]
          const stored = isPackedAgain ? round(once) : once
          expect(isRounded(stored) ? restoreRounded(stored, ledgerOf(tuples)) : stored).toEqual(tuples)
        },
      ),
      { numRuns: Number(process.env['MARTILLO_CASES'] ?? 100) },
    )
  })

  it('STORE9: restore a rate that was appended where the drift ends', () => {
    const cells = [0, most - 991, -38_311, 0, -most, 2, 0, most, 0, 4, -most, 1411.01]
    const tuples = cells.map((cell, at) => [at, cell])
    const stored = round([...round(tuples.slice(0, -1)), ...tuples.slice(-1)])
    expect(restoreRounded(stored, ledgerOf(tuples))).toEqual(tuples)
  })

  it('STORE9: need no ledger beside a rate, and do not mistake large amounts for damage', () => {
    const tuples = [471.2, 1, 1_800_000_000_123, 887.55, 0].map((cell, at) => [at, cell, (at % 2) * most])
    expect(round(tuples)).not.toEqual(tuples)
    expect(restoreRounded(round(tuples), () => undefined)).toEqual(tuples)
  })

  it('STORE9: keep any number that the ledger confirms', () => {
    const tuples = [471.199_951, 1 / 3, -500, most].map((cell, at) => [at, cell])
    expect(restoreRounded(tuples, ledgerOf(tuples))).toEqual(tuples)
  })

  it.each([undefined, false])('STORE9: lose an amount that the ledger does not confirm (%s)', (verdict) => {
    const stored = round([-500, most].map((cell, at) => [at, cell]))
    expect(restoreRounded(stored, () => verdict)).toStrictEqual([[0, -500], new LostEvent([1, most + 1])])
  })
})
