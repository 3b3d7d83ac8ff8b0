import { expect, it } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { systemTiming } from '../../lib/wire/timing.ts'
import type { StateNode } from '../../state-cluster/index.ts'
import { OwnCondition } from './condition.ts'
import { countSpare, judgeMembers } from './health.ts'
import { nameMembersIn } from './member-file.ts'

const createNode = ({ clockOffsetMs = 0, isReady = true, writeMs = 1 }): StateNode =>
  ({
    groups: () => [{ writeMs, members: [] }],
    isReady: () => isReady,
    load: () => ({ clockOffsetMs }),
  }) as unknown as StateNode

it.each([
  [{ writeMs: 4_000 }, 'disk_slow', 0],
  [{ isReady: false }, 'replica_stopped', 0],
  [{ clockOffsetMs: -60_000 }, 'clock_off', 1],
])('MEMBERS21 %o is %s once it lasts, and leaves %i to spare', (impairment, code, spare) => {
  const clock = new ManualClock()
  const own = new OwnCondition('/no/such/folder', { ...systemTiming, clock })
  const well = { name: 'member', nodeId: 1, address: '', isUp: true, isServing: true }
  function judgeAfter(seconds: number, node: StateNode) {
    for (let second = 0; second < seconds; second++) {
      clock.advance(1_000)
      own.measure(node)
    }
    const judged = judgeMembers([{ ...well, condition: own.current }, well, well])
    return { problems: judged[0]?.problems, spare: countSpare(judged) }
  }

  const healthy = { problems: [], spare: 1 }
  expect(judgeAfter(2, createNode(impairment))).toEqual(healthy)
  expect(judgeAfter(2, createNode(impairment))).toEqual({ problems: [{ code }], spare })
  expect(judgeAfter(1, createNode({}))).toEqual(healthy)
})

it('MEMBERS23 messages of the state cluster name members', () => {
  expect(nameMembersIn('without node 3, 1 of 4 voters would be reachable: bring back node 1, 12 first')).toBe(
    'without member-3, 1 of 4 voters would be reachable: bring back member-1, member-12 first',
  )
})
