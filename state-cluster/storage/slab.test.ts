import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { partsOfRowName, rowName } from './layout.ts'
import { pack, unpackTogether } from './pack.ts'
import { allocate } from './slab.ts'

it('arrays of any lengths begin as zeros, and none overlaps another', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(1_100), { maxLength: 100, size: 'max' }), (lengths) => {
      const arrays = lengths.map((length, at) => {
        const bytes = allocate(length)
        expect([bytes.length, bytes.some(Boolean)]).toEqual([length, false])
        return bytes.fill(at + 1)
      })
      expect(arrays.every((bytes, at) => bytes.every((byte) => byte === at + 1))).toBe(true)
    }),
  )
})

it('names and values that share slabs are decoded without their neighbours', async () => {
  const tuple = fc.array(fc.oneof(fc.string({ unit: 'grapheme', maxLength: 80, size: 'max' }), fc.integer()))
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.string(), tuple)), (rows) => {
      const stored = rows.map(([key, value]) => {
        const packed = pack(value)
        const bytes = allocate(packed.length)
        bytes.set(packed)
        return { name: rowName(7, key), bytes }
      })
      expect(stored.map(({ name, bytes }) => [partsOfRowName(name)[1], unpackTogether(bytes)])).toEqual(rows)
    }),
    { numRuns: 30 },
  )
})
