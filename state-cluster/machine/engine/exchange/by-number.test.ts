import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { ByNumber } from './by-number.ts'

it('ORDER1: orders are found by number and listed in order, whichever of them come and go', async () => {
  const numbers = fc.array(fc.integer({ min: 1, max: 120 }), { maxLength: 600, size: 'max' })
  await fc.assert(
    fc.property(numbers, (toggled) => {
      const list = new ByNumber<{ readonly number: number }>()
      const model = new Map<number, { readonly number: number }>()
      for (const number of [...Array.from({ length: 100 }, (_, at) => at + 1), ...toggled]) {
        const item = model.get(number)
        expect(list.find(number)).toBe(item)
        if (item === undefined) {
          model.set(number, { number })
          list.add(model.get(number) as { readonly number: number })
        } else {
          model.delete(number)
          list.remove(item)
        }
        expect(list.size).toBe(model.size)
      }
      expect([...list.items()]).toEqual([...model.values()].sort((x, y) => x.number - y.number))
    }),
    { numRuns: 30 },
  )
})

it('ORDER1: orders that are long over take no memory', () => {
  const list = new ByNumber<{ readonly number: number }>()
  const items = Array.from({ length: 5_000 }, (_, at) => ({ number: at + 1 }))
  for (const [at, item] of items.entries()) {
    list.add(item)
    if (at >= 50) list.remove(items[at - 50] as { readonly number: number })
  }
  // A number and an item each, and as many holes.
  expect((list as unknown as { entries: unknown[] }).entries.length).toBeLessThanOrEqual(4 * 50)
})
