import { describe, expect, it } from 'vitest'
import { Random } from '../../lib/runtime/random.ts'
import { Places } from './places.ts'

const place = (length: number, file = { liveBytes: 0 }) => ({ file, at: 7, length })

describe('places of entries', () => {
  it('STORE22: hold what a plain map holds, in order, both ways', () => {
    const random = new Random(3)
    const places = new Places()
    const known = new Map<number, number>()
    for (let step = 0; step < 20_000; step++) {
      const number = random.below(2_000)
      if (random.chance(0.6)) {
        places.set(number, place(step))
        known.set(number, step)
      } else {
        places.delete(number)
        known.delete(number)
      }
      if (step % 500 > 0) continue
      const numbers = [...known.keys()].sort((a, b) => a - b)
      const from = random.below(1_000)
      const to = 1_000 + random.below(1_000)
      const within = numbers.filter((one) => one >= from && one <= to)
      expect([places.count, places.first, places.last]).toEqual([
        known.size,
        numbers[0] ?? 0,
        numbers.at(-1) ?? -1,
      ])
      expect([...places.between(from, to)]).toEqual(within)
      expect([...places.between(from, to, true)]).toEqual(within.toReversed())
      for (const one of numbers) expect(places.get(one)?.length).toBe(known.get(one))
    }
  })

  it('STORE22: a log that began again far ahead costs what it has, and no more', () => {
    const places = new Places()
    const file = { liveBytes: 0 }
    const ahead = 2 ** 47
    for (const number of [1, 2, 3, ahead, ahead + 1]) places.set(number, place(1, file))
    expect([...places.between(0, 2 ** 48 - 1)]).toEqual([1, 2, 3, ahead, ahead + 1])
    expect([...places.in(file)].length).toBe(5)
    for (const number of [1, 2, 3]) places.delete(number)
    expect(places.first).toBe(ahead)
    places.set(1, place(1, file))
    for (const number of [ahead, ahead + 1]) places.delete(number)
    expect(places.last).toBe(1)
    places.keep(2, 3)
    expect([places.count, places.first, places.last, file.liveBytes]).toEqual([0, 0, -1, 0])
  })
})
