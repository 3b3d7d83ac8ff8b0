import { expect, it } from 'vitest'
import { ManualClock } from '../../runtime/clock.ts'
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
