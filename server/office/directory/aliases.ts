/** Finds the ids under which a person's bids and records of money are stored, after their records were merged. */
import type { SubjectId } from '../../../protocol/ids.ts'
import { type Cluster, reads } from '../../../state-cluster/index.ts'
import { isFeatureOn } from '../../engine/access/features.ts'

/** The person's own id, then the aliases. `buyerId` may be any of them. Rejects with `ClusterError`. */
export async function readFamily(cluster: Cluster, buyerId: SubjectId): Promise<readonly SubjectId[]> {
  if (!(await isFeatureOn(cluster, 'one_account'))) return [buyerId]
  return (await cluster.read(reads.family, { buyerId })).ids
}
