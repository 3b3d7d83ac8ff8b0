import { expect, test } from 'vitest'
import { type IncrementalTask, TaskScheduler } from './task-scheduler.ts'

test('FLOW14 a task does a part of a sweep, and a small sweep does not wait for the end of a large one', () => {
  const tasks: (() => void)[] = []
  const steps: string[] = []
  function* sweep(name: string, count: number): IncrementalTask {
    for (let at = 0; at < count; at++) {
      steps.push(name)
      yield 2
    }
  }

  const sweeps = new TaskScheduler((task) => tasks.push(task), 8)
  sweeps.add(sweep('L', 10))
  sweeps.add(sweep('s', 2))

  const byTask: string[] = []
  for (const task of tasks) {
    task()
    byTask.push(steps.splice(0).join(''))
  }
  expect(byTask).toEqual(['LLLL', 'ss', 'LLLL', 'LL'])
})
