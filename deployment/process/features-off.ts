/** Tells the operator of `martillo start`, at startup, that this version has features which are still off. */
import type { Logger } from '../../lib/runtime/logger.ts'
import { type Cluster, ClusterError, featureNameOf, knownFeatures, reads } from '../../state-cluster/index.ts'

export async function listFeaturesOff(cluster: Pick<Cluster, 'groups' | 'read'>): Promise<readonly number[]> {
  const views = await Promise.all(cluster.groups.map((groupId) => cluster.read(reads.house, { groupId })))
  return knownFeatures.filter((feature) => views.some(({ features }) => !features.includes(feature)))
}

/** Features are never switched on automatically, because that ends the way back to the version that made the data. */
export async function warnOfFeaturesOff(
  cluster: Pick<Cluster, 'groups' | 'read'>,
  logger: Logger,
): Promise<void> {
  // A member's replicas may be busy or restarting, and a missed warning is no reason to stop a server that already serves.
  const off = await listFeaturesOff(cluster).catch((error: unknown) => {
    if (!(error instanceof ClusterError)) throw error
    return []
  })
  if (off.length === 0) return
  logger.warn('features_off', {
    features: off.map(featureNameOf).join(', '),
    advice:
      'This data was created by an older version, so some fixes and features are off. To switch them on, run ' +
      '`martillo house configure --upgrade` while the server is running. The older version cannot open the data afterwards.',
  })
}
