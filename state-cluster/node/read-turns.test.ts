import { describe, expect, it } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { Scheduler } from '../../lib/runtime/scheduler.ts'
import { archiveNeeded } from '../replica/applied-state.ts'
import { ReadTurns } from './read-turns.ts'

it('LOAD5 reads beyond the budget wait, kinds take turns, and a read that fails holds up no other', async () => {
  const clock = new ManualClock()
  const turns = new ReadTurns(new Scheduler({ clock }), clock)
  const ran: number[] = []
  const answers = ['list', 'list', 'list', 'list', 'lot'].map((kind, at) =>
    turns
      .run(kind, () => {
        clock.advance(10)
        ran.push(at)
        if (at === 2) throw new Error('made on purpose')
        return at
      })
      .catch(() => 'failed'),
  )

  expect(ran).toEqual([0])
  expect(await Promise.all(answers)).toEqual([0, 1, 'failed', 3, 4])
  expect(ran).toEqual([0, 1, 4, 2, 3])
})

describe('LOAD8 reads of the archive', () => {
  function start() {
    const clock = new ManualClock()
    const scheduler = new Scheduler({ clock })
    const turns = new ReadTurns(scheduler, clock)
    const beganMs = clock.monotonicMs()
    /** Resolves with when it began, or with the code of its error. */
    const read = (ms: number, isOfArchive = true) =>
      turns
        .run('lot', (isArchiveOpen) => {
          if (isOfArchive && !isArchiveOpen) throw archiveNeeded
          const atMs = clock.monotonicMs() - beganMs
          clock.advance(ms)
          return atMs
        })
        .catch(({ code }) => code)
    /** Time passes only while nothing else is to be done. */
    const all = async (answers: readonly Promise<unknown>[]) => {
      let isDone = false
      const done = Promise.all(answers).finally(() => {
        isDone = true
      })
      while (!isDone) {
        for (const _ of [1, 2]) await new Promise((resolve) => setImmediate(resolve))
        clock.advance(10)
      }
      return await done
    }
    return { all, read, scheduler }
  }

  it('get half of the time, and others pass them', async () => {
    const { all, read } = start()
    expect(await all([read(50), read(30), read(10), read(0, false)])).toEqual([0, 100, 160, 0])
  })

  it('get a fifth of the time during bidding', async () => {
    const { all, read, scheduler } = start()
    scheduler.bids.noteApplied()
    expect(await all([read(50), read(30), read(10)])).toEqual([0, 250, 400])
  })

  it('are refused when they have waited behind others for two seconds', async () => {
    const { all, read } = start()
    expect(await all([read(600), read(600), read(600)])).toEqual([0, 1_200, 'overloaded'])
  })

  it('are not refused for the time that other work takes', async () => {
    const { all, read } = start()
    const [first, second] = await all([read(1), read(1), read(3_000, false)])
    expect(first).toBeGreaterThanOrEqual(3_000)
    expect(second).toBeGreaterThan(3_000)
  })

  it('are refused at once where those before them are likely to take a second', async () => {
    const { all, read } = start()
    await all(Array.from({ length: 20 }, () => read(40)))
    const answers = await all(Array.from({ length: 20 }, () => read(40)))
    expect(answers.indexOf('overloaded')).toBe(13)
  })

  it('are refused at once while 256 wait, and not afterwards', async () => {
    const { all, read } = start()
    const answers = await all(Array.from({ length: 258 }, () => read(0)))
    expect(answers.lastIndexOf(0) < 256 && answers.indexOf('overloaded')).toBe(256)
    expect(await all([read(0)])).not.toEqual(['overloaded'])
  })
})
