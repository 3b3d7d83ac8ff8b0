import { expect, it } from 'vitest'
import { spreadOf } from './report.ts'
import { inTurn } from './rounds.ts'

it('reverses the order with each round, and reports in the given order', async () => {
  let order = ''
  const contenders = ['a', 'b', 'c'].map((name, at) => ({
    name,
    async run() {
      order += name
      return { committed: at + 1, seconds: 1, waits: spreadOf([1]), cpuMs: 1 }
    },
    close: async () => undefined,
  }))
  const figures = await inTurn(contenders, {
    inFlightCounts: [1],
    rounds: 2,
    seconds: 1,
    say: () => undefined,
  })
  expect(order).toBe('abccba')
  expect(figures.map(({ name, perSecond }) => `${name} ${perSecond}`)).toEqual(['a 1', 'b 2', 'c 3'])
})
