/** Increment tables, amounts and ids at their edges. */
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { isId } from './ids.ts'
import {
  addCapped,
  amountMax,
  defaultIncrements,
  digitsOf,
  flattenTable,
  type IncrementTable,
  incrementAt,
  incrementTableFault,
  isAmount,
  nextRung,
  rungAtOrAbove,
  rungAtOrBelow,
  tableOfFlat,
} from './money.ts'

/** Tables with bands of both kinds, also very high ones. */
const tables: fc.Arbitrary<IncrementTable> = fc
  .uniqueArray(fc.oneof(fc.integer({ min: 1, max: 5_000 }), fc.integer({ min: 1, max: amountMax })), {
    maxLength: 8,
  })
  .chain((list) =>
    fc.tuple(
      ...[0, ...list.sort((a, b) => a - b)].map((from) =>
        fc.record(
          {
            from: fc.constant(from),
            step: fc.integer({ min: 1, max: 3_000 }),
            stepBasisPoints: fc.integer({ min: 1, max: 10_000 }),
          },
          { requiredKeys: ['from', 'step'] },
        ),
      ),
    ),
  )
const amounts = fc.oneof(fc.integer({ min: 0, max: 20_000 }), fc.integer({ min: 0, max: amountMax }))

describe('MONEY1 amounts', () => {
  it('are safe integers from 0', () => {
    for (const value of [0, 1, amountMax]) expect(isAmount(value)).toBe(true)
    for (const value of [
      -1,
      0.5,
      amountMax + 1,
      Number.NaN,
      Number.POSITIVE_INFINITY,
      '1',
      1n,
      null,
      undefined,
    ])
      expect(isAmount(value)).toBe(false)
  })

  it('never add up beyond the largest one', () => {
    expect(addCapped(amountMax - 1, 1)).toBe(amountMax)
    expect(addCapped(amountMax, amountMax)).toBe(amountMax)
    expect(addCapped(1, 2)).toBe(3)
  })
})

describe('MONEY2 increments', () => {
  it('the increment is that of the highest band that starts at or below the price', () => {
    const table = defaultIncrements('EUR')
    const expected: readonly (readonly [number, number])[] = [
      [0, 5],
      [99, 5],
      [100, 25],
      [499, 25],
      [500, 50],
      [2_499, 50],
      [2_500, 100],
      [9_999, 100],
      [10_000, 250],
      [25_000, 500],
      [50_000, 1_000],
      [100_000, 2_500],
      [250_000, 5_000],
      [500_000, 10_000],
      [amountMax, 10_000],
    ]
    for (const [price, step] of expected) expect([price, incrementAt(table, price)]).toEqual([price, step])
  })

  it('agrees with a scan over any table', async () => {
    const bands = fc.uniqueArray(fc.integer({ min: 1, max: 10_000 }), { maxLength: 20 }).map((list) => {
      const starts = [0, ...list.sort((a, b) => a - b)]
      return starts.map((from, at) => ({ from, step: at + 1 }))
    })
    await fc.assert(
      fc.property(bands, fc.integer({ min: 0, max: 11_000 }), (table, price) => {
        expect(incrementTableFault(table)).toBeUndefined()
        expect(incrementAt(table, price)).toBe(table.filter((band) => band.from <= price).at(-1)?.step)
      }),
    )
  })

  it('every currency’s default table is well formed, with steps of at least one minor unit', () => {
    for (const currency of ['EUR', 'JPY', 'KWD', 'UYW'])
      expect(incrementTableFault(defaultIncrements(currency))).toBeUndefined()
    expect(defaultIncrements('KWD')[0]).toEqual({ from: 0, step: 50 })
    expect([digitsOf('JPY'), digitsOf('EUR'), digitsOf('KWD'), digitsOf('CLF')]).toEqual([0, 2, 3, 4])
  })

  it('MONEY5 in a currency without decimals bands and steps are a hundred times as many units', () => {
    expect(incrementAt(defaultIncrements('JPY'), 1_000_000)).toBe(10_000)
    expect(defaultIncrements('KRW').slice(0, 3)).toEqual([
      { from: 0, step: 5 },
      { from: 100, step: 25 },
      { from: 500, step: 50 },
    ])
  })

  it('MONEY6: by basis points a step is that part of the price, rounded down, and its least step at least', async () => {
    await fc.assert(
      fc.property(tables, amounts, (table, price) => {
        const band = table.findLast(({ from }) => from <= price) as IncrementTable[number]
        const { step, stepBasisPoints: points } = band
        const part = points === undefined ? 0n : (BigInt(price) * BigInt(points)) / 10_000n
        expect(BigInt(incrementAt(table, price))).toBe(part > BigInt(step) ? part : BigInt(step))
        expect(tableOfFlat(flattenTable(table))).toEqual(table)
      }),
    )
    expect(incrementAt([{ from: 0, step: 1, stepBasisPoints: 10_000 }], amountMax)).toBe(amountMax)
    expect(tableOfFlat([0, 5, 10])).toBeUndefined()
    for (const points of [0, 1.5, 10_001, -1])
      expect(incrementTableFault([{ from: 0, step: 1, stepBasisPoints: points }])).toContain(
        'stepBasisPoints',
      )
  })

  it('MONEY7: rungs are counted from the beginning of their band, which is one too', () => {
    const table = [
      { from: 0, step: 200 },
      { from: 3_000, step: 500 },
      { from: 10_200, step: 1_000 },
    ]
    const rungs = [0]
    while ((rungs.at(-1) as number) < 13_000) rungs.push(nextRung(table, rungs.at(-1) as number))
    const below = Array.from({ length: 15 }, (_, at) => at * 200)
    const middle = Array.from({ length: 15 }, (_, at) => 3_000 + at * 500)
    expect(rungs).toEqual([...below, ...middle, 10_200, 11_200, 12_200, 13_200])
    for (let amount = 0; amount < 13_000; amount += 37) {
      const lower = rungs.findLast((rung) => rung <= amount)
      const upper = rungs.find((rung) => rung > amount)
      expect([rungAtOrBelow(table, amount), nextRung(table, amount)]).toEqual([lower, upper])
      expect(rungAtOrAbove(table, amount)).toBe(lower === amount ? amount : upper)
    }
  })

  it('MONEY7: with any table the next rung is one, is above, and nothing lies between', async () => {
    await fc.assert(
      fc.property(tables, amounts, (table, amount) => {
        const lower = rungAtOrBelow(table, amount)
        const next = nextRung(table, amount)
        expect(lower).toBeLessThanOrEqual(amount)
        expect(rungAtOrBelow(table, lower)).toBe(lower)
        if (amount < amountMax) expect(next).toBeGreaterThan(amount)
        expect(isAmount(next)).toBe(true)
        if (next < amountMax) expect(rungAtOrBelow(table, next)).toBe(next)
        const isByPart = table.findLast(({ from }) => from <= amount)?.stepBasisPoints !== undefined
        if (!isByPart && next > amount + 1) expect(rungAtOrBelow(table, next - 1)).toBe(lower)
        expect([lower === amount ? amount : next]).toContain(rungAtOrAbove(table, amount))
      }),
    )
  })

  it('faults are named', () => {
    expect(incrementTableFault([])).toContain('bands')
    expect(incrementTableFault([{ from: 1, step: 1 }])).toContain('starts at 0')
    expect(incrementTableFault([{ from: 0, step: 0 }])).toContain('at least 1')
    expect(incrementTableFault([{ from: 0, step: 1.5 }])).toContain('integers')
    expect(
      incrementTableFault([
        { from: 0, step: 1 },
        { from: 0, step: 2 },
      ]),
    ).toContain('rise')
  })
})

describe('WIRE5 ids', () => {
  it('are 1 to 128 characters of the allowed ones', () => {
    for (const id of ['a', 'A.b_c:d@e-9', 'x'.repeat(128)]) expect(isId(id)).toBe(true)
    for (const id of ['', 'x'.repeat(129), 'a b', 'a/b', 'ä', 'a\n', 5, null]) expect(isId(id)).toBe(false)
  })
})
