/** A leader that dies during a change of members, in a group with the Raft settings of a replica. */
import { describe, expect, it } from 'vitest'
import { type ConfChangeSingle, type Config, EMPTY_BYTES } from '../raft/index.ts'
import { TestGroup } from '../raft/test-group.ts'
import { defaultReplicaSettings, raftSettingsOf } from './settings.ts'

const settings = raftSettingsOf(defaultReplicaSettings)
const survivors = [2, 3, 4]

/** Node 1 leads and commits a change of node 4, then dies. Node 4 alone has the entry that follows. */
function afterLoss(
  type: ConfChangeSingle['type'],
  knowing: readonly number[],
  config: Partial<Config>,
): TestGroup {
  const isRemoval = type === 'ConfChangeRemoveNode'
  const members = isRemoval ? { voters: [1, ...survivors] } : { voters: [1, 2, 3], learners: [4] }
  const group = new TestGroup({ ...members, config: { ...settings, ...config } })
  group.elect(1)
  const leader = group.node(1)
  leader.proposeConfChange({ type, nodeId: 4, context: EMPTY_BYTES })
  const index = leader.lastIndex
  leader.propose(Uint8Array.of(1))
  group.isLost = ({ from, to, commit, entries }) =>
    from === 1 &&
    ((commit >= index && !knowing.includes(to)) || (to !== 4 && entries.some((e) => e.index > index)))
  group.settle()
  group.tick(1, settings.heartbeatTick)
  group.settle()
  group.isolate(1)
  expect(survivors.filter((id) => group.node(id).basicStatus().commit >= index)).toEqual(knowing)
  expect(survivors.filter((id) => group.node(id).lastIndex > index)).toEqual([4])
  return group
}

/** Lets each survivor time out, a few times over. */
function electsAnother(group: TestGroup): boolean {
  for (const id of [...survivors, ...survivors, ...survivors]) {
    group.tick(id, settings.electionTick)
    group.settle()
    if (survivors.some((other) => group.node(other).basicStatus().raftState === 'StateLeader')) return true
  }
  return false
}

describe.each([
  ['the node with the longest log has left, and only it knows', 'ConfChangeRemoveNode', [4]],
  [
    'the node with the longest log has become a voter, and only it does not know',
    'ConfChangeAddNode',
    [2, 3],
  ],
] as const)('%s', (_, type, knowing) => {
  it('MEMBER9: the others elect a leader', () => {
    expect(electsAnother(afterLoss(type, knowing, {}))).toBe(true)
  })

  it('they would not, if votes did not carry the commit index', () => {
    expect(electsAnother(afterLoss(type, knowing, { commitInVotes: false }))).toBe(false)
  })
})
