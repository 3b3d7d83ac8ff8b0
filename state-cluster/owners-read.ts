/** Reads a group's owners for a health report, which must also be possible when the state cannot be read. */
import type { GroupId } from '../protocol/ids.ts'
import { type Cluster, ClusterError } from './cluster.ts'
import { type OwnersView, reads } from './machine/index.ts'

/** Resolves with no owners while the replica is stalled, installs a snapshot or is out of reach. */
export async function readOwnersIfAble(
  cluster: Pick<Cluster, 'read'>,
  groupId: GroupId,
): Promise<OwnersView> {
  try {
    return await cluster.read(reads.owners, { groupId })
  } catch (error) {
    if (error instanceof ClusterError) return { atMs: 0, servers: [] }
    throw error
  }
}
