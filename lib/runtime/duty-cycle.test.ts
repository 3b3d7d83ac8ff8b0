import { expect, it } from 'vitest'
import { DutyCycle } from './duty-cycle.ts'

function setUp() {
  const time = { ms: 0 }
  const cycle = new DutyCycle({
    nowMs: () => time.ms,
    monotonicMs: () => time.ms,
    setTimer(ms, fire) {
      time.ms += ms
      queueMicrotask(fire)
      return () => undefined
    },
  })
  /** Works for `ms`, and then pauses for as long. Resolves to the pause that came before it. */
  const work = (ms: number) =>
    cycle.run(async (pausedMs) => {
      time.ms += ms
      cycle.pause(ms)
      return pausedMs
    })
  return { cycle, time, work }
}

it('pauses between tasks, and adds up pauses that are too short for a timer', async () => {
  const { work } = setUp()
  expect(await Promise.all([5, 0.25, 0.25, 0.5, 0].map(work))).toEqual([0, 5, 0, 0, 1])
})

it('counts idle time as part of the pause', async () => {
  const { time, work } = setUp()
  await work(10)
  time.ms += 7
  expect(await work(0)).toBe(3)
})

it('continues after a task fails', async () => {
  const { cycle, work } = setUp()
  const tasks = [cycle.run(() => Promise.reject(new Error('failed'))), work(1)]
  expect(cycle.pending).toBe(2)
  expect((await Promise.allSettled(tasks)).map(({ status }) => status)).toEqual(['rejected', 'fulfilled'])
  expect(cycle.pending).toBe(0)
})
