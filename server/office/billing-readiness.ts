/** Whether the books can be used. In an upgraded deployment the feature must be on, and earlier sales must have been derived. */
import type { GroupId } from '../../protocol/ids.ts'
import { type Cluster, reads } from '../../state-cluster/index.ts'

export interface Readiness {
  readonly isOn: boolean
  readonly isReady: boolean
}

export async function readReadiness(
  cluster: Pick<Cluster, 'read' | 'groups'>,
  groups: readonly GroupId[] = cluster.groups,
): Promise<Readiness> {
  const all = await Promise.all(groups.map((groupId) => cluster.read(reads.billingReadiness, { groupId })))
  return { isOn: all.every(({ isOn }) => isOn), isReady: all.every(({ isReady }) => isReady) }
}
