import { describe, expect, it } from 'vitest'
import { Random } from '../../lib/runtime/random.ts'
import type { RequestId, SubjectId } from '../../protocol/ids.ts'
import { stateHash, streamCodes } from '../machine/index.ts'
import type { ChangeOutcome, MemberChange } from './membership.ts'
import { type Node, ReplicaBench } from './testing/replica-bench.ts'
import { enlistServer } from './testing/workload.ts'

const by = { subject: 'root@desk' as SubjectId, request: 'r1' as RequestId, reason: 'more room' }

function acts({ replica }: Node): string[] {
  return replica.applied.eventsAfter({ kind: streamCodes.house, key: '' }, 0, 1_000).flatMap(({ event }) => {
    if (event.type !== 'act_done' || !event.act.endsWith('_member')) return []
    const { act, actor, object, reason, request, role } = event
    return [[act, object, role, actor, request, reason].filter(Boolean).join(' ')]
  })
}

async function leaderOf(bench: ReplicaBench): Promise<Node> {
  await bench.until(() => bench.leader !== undefined)
  return bench.leader as Node
}

/** Asks the leader, again after an election, until the change is made. */
async function change(bench: ReplicaBench, wanted: MemberChange): Promise<void> {
  const isMember = (): boolean => bench.leader?.replica.addresses.has(wanted.nodeId) === true
  for (let attempt = 0; attempt < 100; attempt++) {
    const { replica } = await leaderOf(bench)
    let outcome: ChangeOutcome | undefined
    void replica.change(wanted).then((given) => {
      outcome = given
    })
    await bench.until(() => outcome !== undefined)
    if (outcome?.ok === true || isMember() === (wanted.type === 'add')) return
    await bench.advance(500)
  }
  throw new Error('the change is never made')
}

const isVoter = (bench: ReplicaBench, nodeId: number): boolean =>
  bench.leader?.replica.members().some((one) => one.nodeId === nodeId && one.role === 'voter') === true

function areEqual(bench: ReplicaBench): boolean {
  const marks = [...bench.nodes.values()].map(
    ({ replica: { applied } }) => `${applied.appliedIndex} ${stateHash(applied.state)}`,
  )
  return marks.every((mark) => mark === marks[0])
}

const host = { host: 'far', port: 1 }

describe('changes of members in the stream of the house', () => {
  it('MEMBER7: each says who asked for it and why; what follows from it is of the house', async () => {
    const bench = await ReplicaBench.make([1, 2, 3])
    await leaderOf(bench)
    await bench.newcomer(4)
    await change(bench, { type: 'add', nodeId: 4, ...host, by })
    await bench.until(() => isVoter(bench, 4))
    const { id: leads } = await leaderOf(bench)
    const [out = 0, replaced = 0] = [1, 2, 3].filter((id) => id !== leads)
    await change(bench, { type: 'remove', nodeId: out })
    await bench.newcomer(5)
    await change(bench, { type: 'add', nodeId: 5, ...host, replaces: replaced, by })
    await bench.until(() => isVoter(bench, 5))
    const wanted = [
      'add_member node:4 operator root@desk r1 more room',
      'promote_member node:4 house',
      `remove_member node:${out} house`,
      'add_member node:5 operator root@desk r1 more room',
      'promote_member node:5 house',
      `remove_member node:${replaced} house node:5 votes in its place`,
    ]
    for (const id of [out, replaced]) bench.crash(bench.nodes.get(id) as Node, true)
    await bench.until(() => areEqual(bench))
    for (const node of bench.nodes.values()) expect(acts(node)).toEqual(wanted)
  })

  it('MEMBER7: once, whichever leader dies while it is made', async () => {
    const attempts = new Set<number>()
    for (let seed = 1; seed <= 15; seed++) {
      const random = new Random(seed)
      const bench = await ReplicaBench.make([1, 2, 3], {}, seed)
      await leaderOf(bench)
      await bench.newcomer(4)
      let asked = 0
      for (let crash = 0; crash < 3; crash++) {
        const leader = await leaderOf(bench)
        // Some of these are in the log of a majority when it dies, some in that of none, some are refused.
        void leader.replica.change({ type: 'add', nodeId: 4, ...host, by })
        void leader.replica.propose(enlistServer).catch(() => undefined)
        asked += 1
        for (let steps = random.below(6); steps > 0; steps--)
          if (!(await bench.step())) bench.clock.advance(25)
        bench.crash(leader, random.chance(0.5))
        await leaderOf(bench)
        await bench.reopen(leader.id, leader.disk)
        if ((await leaderOf(bench)).replica.addresses.has(4)) break
      }
      attempts.add(asked)
      await change(bench, { type: 'add', nodeId: 4, ...host, by })
      await bench.until(() => isVoter(bench, 4) && areEqual(bench))
      for (const node of bench.nodes.values())
        expect(acts(node)).toEqual([
          'add_member node:4 operator root@desk r1 more room',
          'promote_member node:4 house',
        ])
    }
    expect(attempts.size, 'changes that were lost, and others that were not').toBeGreaterThan(1)
  })
})
