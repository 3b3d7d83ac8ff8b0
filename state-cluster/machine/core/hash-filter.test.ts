import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { HashFilter } from './hash-filter.ts'

const hashes = fc.oneof(
  fc.integer(),
  fc.integer({ min: 0, max: 3 }),
  fc.constantFrom(1 << 10, 1 << 12, -1, -(2 ** 31)),
)

describe('REQUEST2 the filter of request ids', () => {
  it('has every hash that was added and not removed, however it grew', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(hashes, fc.boolean()), { maxLength: 3_000 }), (steps) => {
        const filter = new HashFilter()
        const all: number[] = []
        for (const [hash, isAdded] of steps) {
          if (isAdded || all.length === 0) {
            filter.add(hash, () => all)
            all.push(hash)
          } else filter.remove(all.splice(Math.abs(hash) % all.length, 1)[0] as number)
        }
        for (const hash of all) expect(filter.mayHave(hash)).toBe(true)
      }),
      { numRuns: 60 },
    )
  })

  it('keeps a hash that stands for more than it can count', () => {
    const filter = new HashFilter()
    for (let count = 0; count < 1_000; count++) filter.add(7, () => Array.from({ length: count }, () => 7))
    for (let count = 0; count < 999; count++) filter.remove(7)
    expect(filter.mayHave(7)).toBe(true)
  })

  it('says of few others that they may be there', () => {
    const filter = new HashFilter()
    const all = Array.from({ length: 50_000 }, (_, at) => Math.imul(at + 1, 2_654_435_761))
    all.forEach((hash, at) => {
      filter.add(hash, () => all.slice(0, at))
    })
    const others = Array.from(
      { length: 50_000 },
      (_, at) => Math.imul(at + 60_001, 2_246_822_519) ^ 0x5bd1e995,
    )
    expect(others.filter((hash) => filter.mayHave(hash)).length).toBeLessThan(0.4 * others.length)
    for (const hash of all) filter.remove(hash)
    expect(others.filter((hash) => filter.mayHave(hash))).toEqual([])
  })
})
