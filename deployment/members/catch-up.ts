/**
 * The second half of a join: the new replica enters Raft as a learner and receives the state. Each step can be repeated.
 * The leader makes it a voter later, together with a second learner.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { sleep } from '../../lib/runtime/clock.ts'
import { ClusterError } from '../../state-cluster/index.ts'
import { changeRaftMembers } from './link.ts'
import { nameInRaft } from './member-file.ts'
import type { Presence, ReplicaContext, ReplicaParts } from './replica-parts.ts'
import { editMember, rosterPart, rosterSchema } from './roster.ts'

const pollMs = 100

/** An interrupted join may have entered Raft with a folder that was deleted since. The others would refuse the new one. */
export async function leaveEarlierAttempt(parts: ReplicaContext & Presence): Promise<void> {
  const file = parts.directory.read()
  if (file.stage !== 'joining' || existsSync(join(parts.settings.dataDir, 'state'))) return
  await changeRaftMembers(parts, { file }, (client) => client.leave(file.nodeId))
}

/** Resolves once a joining replica has the state, and its invitation is spent. Rejects with MembershipError. */
export async function catchUp(parts: ReplicaParts): Promise<void> {
  const { clock, directory, record } = parts
  const file = directory.read()
  const { nodeId } = file
  if (file.stage !== 'joining') return

  await changeRaftMembers(parts, { file }, (client) => client.add({ nodeId, address: nameInRaft(nodeId) }))
  while (!hasState(parts)) await sleep(clock, pollMs)

  directory.change({ stage: 'member' })
  await directory.save()
  await record
    .part(rosterPart, rosterSchema)
    .change((roster) => roster && editMember(roster, nodeId, { hasJoined: true }))
    .catch((error: unknown) => {
      // `keepRoster` writes it later.
      if (!(error instanceof ClusterError)) throw error
    })
}

function hasState({ node, self }: ReplicaParts): boolean {
  const replica = node()
  if (replica?.isReady() !== true) return false
  return replica.groups().every(({ members }) => members.some(({ nodeId }) => nodeId === self.nodeId))
}
