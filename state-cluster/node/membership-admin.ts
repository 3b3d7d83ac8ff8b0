/**
 * Serves requests to list and change the members of a group, and to set aside a command that they cannot agree on.
 *
 * Only a leader that has applied all earlier entries responds, so a response is never older than an
 * acknowledged change.
 *
 * Source: docs/internals/spec.md MEMBER1, MEMBER4.
 */

import type { Address } from '../../lib/wire/stream.ts'
import type { GroupId } from '../../protocol/ids.ts'
import type { MembershipAdmin } from '../link/service/service.ts'
import { refused } from '../replica/membership.ts'
import type { Replica } from '../replica/replica.ts'

const unknownAddress: Address = { host: '', port: 0 }

export interface MembershipAdminOptions {
  readonly nodeId: number
  readonly replicaOf: (
    groupId: GroupId,
  ) => Pick<Replica, 'status' | 'members' | 'addresses' | 'change' | 'confirmSetAside'>
  /** Returns the data folder id of a node that is connected to this one. */
  readonly incarnationOf: (nodeId: number) => string | undefined
}

export function membershipAdmin({
  nodeId: self,
  replicaOf,
  incarnationOf,
}: MembershipAdminOptions): MembershipAdmin {
  const leading = (groupId: GroupId) => {
    const replica = replicaOf(groupId)
    return replica.status().ready ? replica : undefined
  }
  return {
    members(groupId) {
      const replica = leading(groupId)
      return replica?.members().map((member) => ({
        ...member,
        address: replica.addresses.get(member.nodeId) ?? unknownAddress,
      }))
    },
    setAside(groupId, isAccepted) {
      const replica = replicaOf(groupId)
      const { isLeader, ready } = replica.status()
      if (!isLeader) return 'not_leader'
      // A new leader may still be on its way to the failed entry.
      return replica.confirmSetAside(isAccepted) ?? (ready ? undefined : 'not_leader')
    },
    async change(groupId, change) {
      const replica = leading(groupId)
      if (replica === undefined || change.type === 'remove') return await replica?.change(change)
      const { nodeId, incarnation = incarnationOf(nodeId) } = change
      if (incarnation !== undefined) return await replica.change({ ...change, incarnation })
      const reason = `node ${nodeId} is not connected to the leader, node ${self}: start it with --join and all members, then retry`
      return refused('not_connected', reason)
    },
  }
}
