import { setImmediate as settle } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { Activity } from './activity.ts'
import { ManualClock } from './clock.ts'
import { Loop, type LoopOptions } from './loop.ts'

interface QuietLoop {
  readonly activity: Activity
  /** Returns the times of the runs since the last call. */
  readonly runUntil: (endMs: number) => Promise<number[]>
}

/** Resolves once the loop has begun to sleep, at 5 s on the monotonic clock. */
async function openQuietLoop(options: Partial<LoopOptions> = {}): Promise<QuietLoop> {
  const clock = new ManualClock(0)
  const activity = new Activity(clock)
  const runs: number[] = []
  const turn = async (): Promise<boolean> => {
    runs.push(clock.monotonicMs())
    return false
  }
  const loop = new Loop({
    activity,
    clock,
    idleMs: 500,
    onFault: () => {},
    random: () => 0,
    turn,
    ...options,
  })
  onTestFinished(() => loop.stop())

  async function runUntil(endMs: number): Promise<number[]> {
    for (await settle(); clock.monotonicMs() < endMs; await settle()) clock.advance(100)
    return runs.splice(0)
  }
  expect(await runUntil(5_000)).toHaveLength(11)
  return { activity, runUntil }
}

test('without activity, a loop runs every ten seconds', async () => {
  const { runUntil } = await openQuietLoop()
  expect(await runUntil(30_000)).toEqual([15_000, 25_000])
})

test('activity wakes a loop, and more of it causes no extra run', async () => {
  const { activity, runUntil } = await openQuietLoop()
  await runUntil(7_000)
  activity.note()
  expect(await runUntil(7_200)).toEqual([7_000])
  activity.note()
  expect(await runUntil(8_000)).toEqual([7_500, 8_000])
})

test('a sleeping loop runs when its next work is due, and polls while that is overdue', async () => {
  const { runUntil } = await openQuietLoop({ readDueMs: async () => 8_200 })
  expect(await runUntil(9_000)).toEqual([8_200, 8_700])
})
