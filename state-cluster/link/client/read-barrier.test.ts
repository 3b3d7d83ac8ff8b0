import { setImmediate as settle } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import type { NodeLink } from './node-link.ts'
import { ReadBarrier } from './read-barrier.ts'

const timeoutMs = 1_000

class Group {
  readonly clock = new ManualClock()
  leader: NodeLink | undefined = {} as NodeLink
  /** Each call confirms one request to the leader. */
  readonly asked: (() => void)[] = []
  readonly barrier = new ReadBarrier({
    timing: { clock: this.clock, afterTurn: (run) => queueMicrotask(run) },
    timeoutMs,
    findLeader: () => this.leader,
    askLeader: () => new Promise((confirm) => this.asked.push(() => confirm(1))),
    catchUp: async () => true,
  })
}

test('READ2 concurrent readers share a round, but never one that began before them', async () => {
  const { asked, barrier } = new Group()
  const passed: number[] = []
  for (const readers of [[1, 2], [3], [4]]) {
    for (const reader of readers) void barrier.pass().then(() => passed.push(reader))
    await settle()
  }
  asked[0]?.()
  await settle()
  expect([passed, asked.length]).toEqual([[1, 2], 2])
  asked[1]?.()
  await settle()
  expect([passed, asked.length]).toEqual([[1, 2, 3, 4], 2])
})

test('READ2 a new leader is asked without waiting for a silent one', async () => {
  const group = new Group()
  const passed = group.barrier.pass()
  await settle()
  group.barrier.leaderChanged()
  expect(group.asked).toHaveLength(1)
  group.leader = {} as NodeLink
  group.barrier.leaderChanged()
  group.asked[1]?.()
  expect(await passed).toBe(true)
})

test('READ3 readers wait for one election, and then not until there is a leader again', async () => {
  const group = new Group()
  const { asked, barrier, clock, leader } = group
  group.leader = undefined
  const waiting = [barrier.pass(), barrier.pass()]
  await settle()
  clock.advance(timeoutMs)
  expect([...(await Promise.all(waiting)), await barrier.pass()]).toEqual([false, false, false])
  expect(asked).toHaveLength(1)
  group.leader = leader
  const passed = barrier.pass()
  await settle()
  asked[1]?.()
  expect(await passed).toBe(true)
})
