/** Checks for routes that need a feature above the floor, which is off until an upgrade has finished. */
import { type Cluster, featureNameOf, type NewFeatureName, reads } from '../../../state-cluster/engine.ts'
import { firstGroup } from './revoked.ts'

export async function isFeatureOn(
  cluster: Pick<Cluster, 'groups' | 'read'>,
  name: NewFeatureName,
  groupId = firstGroup(cluster),
): Promise<boolean> {
  const { features } = await cluster.read(reads.house, { groupId })
  return features.some((feature) => featureNameOf(feature) === name)
}
