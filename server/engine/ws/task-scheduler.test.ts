import { expect, test } from 'vitest'
import { type IncrementalTask, TaskScheduler } from './task-scheduler.ts'

test('FLOW14 a turn does its share, and a small sweep does not wait for the end of a large one', () => {
  const deferred: (() => void)[] = []
  const sweeps = new TaskScheduler((work) => deferred.push(work), 8)
  let steps = ''
  function* sweep(name: string, count: number): IncrementalTask {
    for (let step = 0; step < count; step++) {
      steps += name
      yield 1
    }
  }
  sweeps.add(sweep('L', 20))
  sweeps.add(sweep('s', 3))
  while (deferred.length > 0) {
    steps += ' '
    deferred.shift()?.()
  }
  expect(steps.trim()).toBe('LLLLLLLL LLssLLsLL LLLLLL')
  sweeps.add(sweep('n', 1))
  expect(steps.at(-1), 'an idle turn begins at once').toBe('n')
})

test('LOAD7 the budget grows with the time spent on other work, up to a limit, and shrinks again', () => {
  const deferred: (() => void)[] = []
  let nowMs = 0
  let steps = 0
  function* endless(): IncrementalTask {
    for (;;) {
      steps += 1
      nowMs += 10
      yield 1
    }
  }
  new TaskScheduler((work) => deferred.push(work), 8, { monotonicMs: () => nowMs }).add(endless())
  const stepsAfter = (otherMs: number): number => {
    steps = 0
    nowMs += otherMs
    deferred.shift()?.()
    return steps
  }
  expect([0, 4, 12, 1_000, 1].map(stepsAfter)).toEqual([8, 8, 24, 64, 8])
})
