import { describe, expect, it } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { archiveNeeded } from '../replica/applied-state.ts'
import { ReadTurns } from './read-turns.ts'

it('LOAD5 reads take about two milliseconds of a turn, in order, and one that fails holds up no other', async () => {
  const clock = new ManualClock()
  const deferred: (() => void)[] = []
  const turns = new ReadTurns({ clock, afterTurn: (work) => deferred.push(work) })
  const ran: number[] = []
  const answers = [1, 1, 50, 0, 0, 1, 1, 1].map((ms, at) =>
    turns
      .run(() => {
        clock.advance(ms)
        ran.push(at)
        if (at === 3) throw new Error('made on purpose')
        return at
      })
      .catch(() => 'failed'),
  )
  const byTurn = [ran.splice(0)]
  while (deferred.length > 0) {
    deferred.shift()?.()
    byTurn.push(ran.splice(0))
  }
  expect(byTurn).toEqual([[0, 1], [2], [3, 4, 5, 6], [7], []])
  expect(await Promise.all(answers)).toEqual([0, 1, 2, 'failed', 4, 5, 6, 7])
})

describe('LOAD8 reads of the archive', () => {
  function start() {
    const clock = new ManualClock()
    const turns = new ReadTurns({ clock, afterTurn: (work) => void setImmediate(work) })
    const beganMs = clock.monotonicMs()
    /** Resolves with when it began, or with the code of its error. */
    const read = (ms: number, isOfArchive = true) =>
      turns
        .run((isArchiveOpen) => {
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
    return { all, read }
  }

  it('get half of the time, and others pass them', async () => {
    const { all, read } = start()
    expect(await all([read(50), read(30), read(10), read(0, false)])).toEqual([0, 100, 160, 0])
  })

  it('are refused when they have waited for two seconds', async () => {
    const { all, read } = start()
    expect(await all([read(600), read(600), read(600)])).toEqual([0, 1_200, 'overloaded'])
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
