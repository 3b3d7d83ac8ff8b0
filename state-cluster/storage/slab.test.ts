import fc from 'fast-check'
import { expect, it } from 'vitest'
import { allocate } from './slab.ts'

it('arrays of any lengths begin as zeros, and none overlaps another', () => {
  fc.assert(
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
