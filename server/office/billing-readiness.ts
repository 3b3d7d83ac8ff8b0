/** Whether the books can be used. In an upgraded deployment the feature must be on, and earlier sales must have been derived. */
import type { GroupId } from '../../protocol/ids.ts'
import { type Cluster, ClusterError, reads } from '../../state-cluster/index.ts'

export interface Readiness {
  readonly isOn: boolean
  readonly isReady: boolean
}

export async function readReadiness(
  cluster: Pick<Cluster, 'read' | 'groups'>,
  groups: readonly GroupId[] = cluster.groups,
): Promise<Readiness> {
  try {
    const all = await Promise.all(groups.map((groupId) => cluster.read(reads.billingReadiness, { groupId })))
    return { isOn: all.every(({ isOn }) => isOn), isReady: all.every(({ isReady }) => isReady) }
  } catch (error) {
    // A state node of an earlier release has no books.
    if (error instanceof ClusterError && error.code === 'unsupported') return { isOn: false, isReady: false }
    throw error
  }
}
