/**
 * Adapts this process's replicas to the cluster link's `LinkBackend`.
 *
 * Only a leader proposes commands, and a reply is returned only after it is applied here.
 *
 * Source: link/backend.ts.
 */
import type { LinkBackend, Member } from '../link/backend.ts'
import type { ReplicaHost } from './host.ts'

export function linkBackend(host: ReplicaHost, members: () => readonly Member[]): LinkBackend {
  return {
    read: (read, args) => host.read(read, args),
    groups: host.groups,
    admits: (groupId, command) => host.replica(groupId).admits(command),
    async propose(groupId, batches) {
      const replica = host.replica(groupId)
      if (!replica.isLeader) return { kind: 'not_leader', ...replica.leader }
      const outcomes = await Promise.all(batches.map((batch) => replica.take(batch)))
      return { kind: 'done', index: replica.applied.appliedIndex, outcomes }
    },
    readIndex: (groupId) => host.replica(groupId).readIndex(),
    async probe(groupId) {
      const replica = host.replica(groupId)
      const commits = await replica.probe()
      return replica.isLeader ? commits : undefined
    },
    isStalled: (groupId) => host.replica(groupId).status().isStalled,
    appliedIndex: (groupId) => host.replica(groupId).applied.appliedIndex,
    leader: (groupId) => host.replica(groupId).leader,
    watch: (groupId, watcher) => host.replica(groupId).watch(watcher),
    status: () => host.status(),
    features: () => host.replicas.flatMap(({ applied }) => applied.state.group.features),
    members,
  }
}
