import { expect, it } from 'vitest'
import { spreadOf } from './report.ts'
import { measureAlone } from './rounds.ts'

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
  const figures = await measureAlone(
    contenders.map((contender) => async () => [contender]),
    async () => undefined,
    {
      fullLoadCommitsMin: 0,
      inFlightCounts: [1],
      rounds: 2,
      seconds: 1,
      say: () => undefined,
    },
  )
  expect(order).toBe('abccba')
  expect(figures.map(({ name, perSecond }) => `${name} ${perSecond}`)).toEqual(['a 1', 'b 2', 'c 3'])
})

it('lengthens a run under full load until it has enough commits, and reports only that run', async () => {
  const runs: string[] = []
  const contender = {
    name: 'a',
    async run(inFlight: number, ms: number) {
      runs.push(`${inFlight} for ${ms} ms`)
      // A short run misses the checkpoint.
      const perMs = ms > 1_000 ? 9 : 10
      return { committed: perMs * ms, seconds: ms / 1_000, waits: spreadOf([1]), cpuMs: 1 }
    },
    close: async () => undefined,
  }
  const rounds = { inFlightCounts: [1, 256], rounds: 1, seconds: 1, say: () => undefined }
  const figures = await measureAlone([async () => [contender]], async () => undefined, {
    ...rounds,
    fullLoadCommitsMin: 100_000,
  })
  expect(runs).toEqual(['1 for 1000 ms', '256 for 1000 ms', '256 for 12500 ms'])
  expect(figures.map(({ perSecond }) => perSecond)).toEqual([10_000, 9_000])
})
