/** Whether the books can be used. In an upgraded deployment earlier sales must have been derived first. */
import type { GroupId } from '../../protocol/ids.ts'
import { type Cluster, reads } from '../../state-cluster/index.ts'

export interface Readiness {
  readonly isReady: boolean
}

export async function readReadiness(
  cluster: Pick<Cluster, 'read' | 'groups'>,
  groups: readonly GroupId[] = cluster.groups,
): Promise<Readiness> {
  const all = await Promise.all(groups.map((groupId) => cluster.read(reads.billingReadiness, { groupId })))
  return { isReady: all.every(({ isReady }) => isReady) }
}
