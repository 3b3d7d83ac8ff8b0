import { expect, it } from 'vitest'
import type { Clock } from '../../../lib/runtime/clock.ts'
import { type Cluster, ClusterError } from '../../../state-cluster/index.ts'
import { PacedReads, pacedCallsMax, pacedCallsPerAskerMax } from './paced-reads.ts'

/** Each read takes 5 ms, and a timer moves the clock. */
function bench() {
  const state = { nowMs: 0, reads: 0, isDown: false, refusedRead: 0 }
  const clock: Clock = {
    nowMs: () => state.nowMs,
    monotonicMs: () => state.nowMs,
    setTimer(ms, fire) {
      state.nowMs += ms
      queueMicrotask(fire)
      return () => undefined
    },
  }
  const read = async () => {
    state.reads += 1
    state.nowMs += 5
    if (state.isDown) throw new ClusterError('unavailable', 'down')
    if (state.reads === state.refusedRead) throw new ClusterError('overloaded', 'made on purpose')
  }
  const paced = new PacedReads({ read } as Pick<Cluster, 'read'>, clock)
  const readMany = () =>
    Promise.allSettled(Array.from({ length: 100 }, () => paced.read(undefined as never, {})))
  return { state, paced, readMany }
}

it('LEDGER13: a flood of reads gets a third of the time, and one failure ends all that wait', async () => {
  const { readMany, state } = bench()
  await readMany()
  expect(state).toMatchObject({ reads: 100, nowMs: 100 * 5 + 99 * 10 })
  state.isDown = true
  expect((await readMany()).every(({ status }) => status === 'rejected')).toBe(true)
  expect(state.reads).toBe(101)
  state.isDown = false
  expect((await readMany()).every(({ status }) => status === 'fulfilled')).toBe(true)
})

it('LEDGER13: a read that is refused takes no other with it', async () => {
  const { readMany, state } = bench()
  state.refusedRead = 3
  const refused = (await readMany()).flatMap(({ status }, at) => (status === 'rejected' ? [at] : []))
  expect(refused).toEqual([2])
})

it('LEDGER13: one asker cannot fill the queue, and many cannot keep an auditor out', async () => {
  const { paced } = bench()
  const hold = (asker: string) => void paced.admit(asker, false, () => new Promise(() => undefined))
  const tries = (asker: string, isExempt = false) => paced.admit(asker, isExempt, async () => 'done')
  for (let at = 0; at < pacedCallsPerAskerMax; at++) hold('one')
  expect([await tries('one'), await tries('other')]).toEqual([undefined, 'done'])
  for (let at = 0; at < pacedCallsMax; at++) hold(`stranger-${at}`)
  expect([await tries('other'), await tries('auditor', true)]).toEqual([undefined, 'done'])
})
