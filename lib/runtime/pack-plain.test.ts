import fc from 'fast-check'
import { Packr } from 'msgpackr'
import { describe, expect, it } from 'vitest'
import { packPlain } from './pack-plain.ts'

const reference = new Packr({ useRecords: false, moreTypes: false })
const toHex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')

/** Compares only after all values are written, so a value that overwrites an earlier result fails too. */
function expectSameBytes(values: readonly unknown[]): void {
  const results = values.map(packPlain)
  expect(results.map(toHex)).toEqual(values.map((value) => toHex(reference.pack(value))))
}

/** The powers of two at which MessagePack changes a format, each with its neighbours. */
const listEdges = (powers: readonly number[]): number[] =>
  powers.flatMap((power) => [2 ** power - 1, 2 ** power, 2 ** power + 1])

/** Any UTF-16 unit, so these texts have lone surrogates too. */
const anyUnit = fc.nat(0xffff).map((code) => String.fromCharCode(code))

const { plain } = fc.letrec((tie) => ({
  plain: fc.oneof(
    { depthSize: 'small' },
    fc.constantFrom(null, true, false),
    fc.integer(),
    fc.maxSafeInteger(),
    fc.double({ noNaN: true }),
    fc.string({ maxLength: 80, size: 'max' }),
    fc.string({ unit: anyUnit, maxLength: 80, size: 'max' }),
    fc.string({ unit: 'grapheme' }),
    fc.uint8Array({ maxLength: 300, size: 'max' }),
    fc.array(tie('plain')),
  ),
}))

describe('packPlain writes the same bytes as msgpackr', () => {
  it('for any plain data', () => {
    fc.assert(fc.property(fc.array(plain, { maxLength: 50, size: 'max' }), expectSameBytes))
  })

  it('for numbers at the edges of each format', () => {
    const edges = listEdges([0, 5, 7, 8, 15, 16, 31, 32, 53])
    expectSameBytes([...edges, ...edges.map((edge) => -edge), 0.5, Number.NaN, Number.POSITIVE_INFINITY])
  })

  it('for texts, lists and byte arrays at the edges of each format', () => {
    for (const length of listEdges([0, 4, 5, 6, 7, 8, 15, 16])) {
      const texts = ['a', '\x7f', '\x80', '€', '🔨', '\ud800'].map((character) => character.repeat(length))
      expectSameBytes([...texts, Array(length).fill(300), new Uint8Array(length).fill(7)])
    }
  })

  it('wherever a slab ends within a value', () => {
    const row = [1, -70, 70_000, 2 ** 40, 'lot', 'año', 'x'.repeat(70), null, true, [Uint8Array.of(1, 2)]]
    for (let shift = 0; shift < 128; shift++)
      expectSameBytes([['-'.repeat(shift), ...Array(1_000).fill(row)]])
  })

  it('for values that are not plain', () => {
    expectSameBytes([undefined, [1, undefined, { name: 'Ann', bids: [5] }, 2n ** 40n, 'end']])
  })
})
