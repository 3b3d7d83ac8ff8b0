import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  added,
  bytes,
  type Codec,
  CodecError,
  count,
  flag,
  id,
  integer,
  list,
  mapped,
  mark,
  message,
  number,
  optional,
  pair,
  record,
  text,
  union,
  variant,
  word,
} from './codec.ts'
import { packTuple, unpackTuple } from './tuples.ts'

const travel = (value: unknown): unknown => unpackTuple(packTuple([value]))[0]

const colour = word({ red: 1, blue: 4 })
const inner = record('inner', { at: count, note: optional(text(20)) })
const whole = record('whole', {
  name: text(10),
  isOpen: flag,
  amount: number,
  colours: list(colour, 3),
  inner: optional(inner),
  pairs: list(pair(id(), integer(-5, 5))),
  data: bytes(8),
  later: added(mark),
  last: added(count),
})

const wholes = fc
  .record(
    {
      name: fc.string({ maxLength: 10 }),
      isOpen: fc.boolean(),
      amount: fc.double({ noNaN: true }).filter((value) => !Object.is(value, -0)),
      colours: fc.array(fc.constantFrom('red' as const, 'blue' as const), { maxLength: 3 }),
      inner: fc.record({ at: fc.maxSafeNat(), note: fc.string({ maxLength: 20 }) }, { requiredKeys: ['at'] }),
      pairs: fc.array(fc.tuple(fc.string({ minLength: 1, maxLength: 9 }), fc.integer({ min: -5, max: 5 }))),
      data: fc.uint8Array({ maxLength: 8 }),
      later: fc.constant(true as const),
      last: fc.maxSafeNat(),
    },
    { requiredKeys: ['name', 'isOpen', 'amount', 'colours', 'pairs', 'data'] },
  )
  .map((value) => value as Parameters<typeof whole.encode>[0])

describe('codecs', () => {
  it('PEER7: a record comes back equal, through bytes too, and absent fields stay absent', async () => {
    await fc.assert(
      fc.property(wholes, (value) => {
        expect(whole.decode(travel(whole.encode(value)))).toEqual(value)
      }),
    )
  })

  it('PEER7: any other input is a CodecError that names the field, never half a value', async () => {
    const good = whole.encode({
      name: 'a',
      isOpen: true,
      amount: 1,
      colours: [],
      pairs: [],
      data: new Uint8Array(),
    })
    expect(good).toHaveLength(7)
    await fc.assert(
      fc.property(fc.anything(), fc.nat(6), (value, at) => {
        try {
          const tuple = good.map((field, index) => (index === at ? value : field))
          const read = whole.decode(tuple)
          expect(whole.decode(whole.encode(read))).toEqual(read)
        } catch (error) {
          expect(error).toBeInstanceOf(CodecError)
          expect((error as Error).message).toContain(
            `whole, ${['name', 'isOpen', 'amount', 'colours', 'inner', 'pairs', 'data'][at]}`,
          )
        }
      }),
      { numRuns: 1_000 },
    )
    for (const wrong of [null, 5, {}, [], good.slice(1), [...good, true, 5, 6]])
      expect(() => whole.decode(wrong)).toThrow(CodecError)
  })

  it('ENTRY1: a field that was added at the end is not written while it is absent, and older tuples are read', () => {
    const older = record('older', { at: count })
    const newer = record('newer', { at: count, note: added(text()), size: added(count) })
    expect(newer.encode({ at: 5 })).toEqual([5])
    expect(newer.decode(older.encode({ at: 5 }))).toEqual({ at: 5 })
    expect(newer.encode({ at: 5, size: 7 })).toEqual([5, null, 7])
    expect(newer.decode([5, null, 7])).toEqual({ at: 5, size: 7 })
  })

  it('COMPAT6: what a newer version may have written is known as such; a message skips its further fields', () => {
    const shape = { at: count, colour: optional(colour) }
    const kept = record('kept', shape)
    const sent = message('sent', shape)
    expect(sent.decode([5, 4, 'more', 7])).toEqual({ at: 5, colour: 'blue' })
    const both = union<{ readonly type: 'kept' }>('act', [variant('kept', 3, {})])
    const codeOf = (decode: () => unknown): string => {
      try {
        return String(decode())
      } catch (error) {
        return (error as CodecError).code
      }
    }
    for (const newer of [
      () => kept.decode([5, 4, 'more']),
      () => sent.decode([5, 9]),
      () => both.decode([8, 1]),
    ])
      expect(codeOf(newer)).toBe('newer_data')
    for (const broken of [() => kept.decode([]), () => sent.decode([5, 'x']), () => both.decode(['8'])])
      expect(codeOf(broken)).toBe('corrupt_data')
  })

  it('ENTRY1: types of a union are known by their codes, each of which stands once', () => {
    const bid = variant('bid', 3, { amount: count })
    const close = variant('close', 9, {})
    const both = union<{ readonly type: 'bid'; readonly amount: number } | { readonly type: 'close' }>(
      'act',
      [bid, close],
    )
    expect(both.encode({ type: 'bid', amount: 5 })).toEqual([3, 5])
    expect(both.decode([3, 5])).toEqual({ type: 'bid', amount: 5 })
    expect(both.decode([9], { at: 1 })).toEqual({ type: 'close', at: 1 })
    for (const wrong of [[4], ['3', 5], [], null, [3], [9, 1]])
      expect(() => both.decode(wrong)).toThrow(CodecError)
    expect(() => union<{ readonly type: string }>('act', [bid, { ...close, code: 3 }])).toThrow('twice')
    expect(() => union<{ readonly type: string }>('act', [bid, { ...close, type: 'bid' }])).toThrow('twice')
  })

  it('−0 becomes 0, and a mapped value is written as another one', () => {
    expect(Object.is(number.decode(-0), 0)).toBe(true)
    expect(Object.is(integer(-1).decode(-0), 0)).toBe(true)
    const upper: Codec<string> = mapped(text(), {
      to: (value: string) => value.toLowerCase(),
      from: (value) => value.toUpperCase(),
    })
    expect([upper.encode('AB'), upper.decode('ab')]).toEqual(['ab', 'AB'])
  })
})
