/** Finds the ids under which a person's bids and records of money are stored, after their records were merged. */
import type { SaleId, SubjectId } from '../../../protocol/ids.ts'
import { type Cluster, reads } from '../../../state-cluster/index.ts'
import { isFeatureOn } from '../../engine/access/features.ts'
import type { ResolvePerson } from '../../engine/access/rules.ts'
import { findHomeId } from '../../engine/auth/link-scope.ts'

/** The person's own id, then the aliases. `buyerId` may be any of them. Rejects with `ClusterError`. */
export async function readFamily(cluster: Cluster, buyerId: SubjectId): Promise<readonly SubjectId[]> {
  if (!(await isFeatureOn(cluster, 'one_account'))) return [buyerId]
  return (await cluster.read(reads.family, { buyerId })).ids
}

/**
 * An id that was merged away names its person. It stays as it is in a sale where it has a paddle, because that sale knows of the
 * merge, and may still keep an invoice or a deposit under the id.
 */
export const resolvePerson: ResolvePerson = async ({ cluster }, id, homeId) => {
  const [keptId = id] = await readFamily(cluster, id)
  if (keptId === id || homeId === undefined) return keptId

  const paddle = await cluster.read(reads.paddle, { saleId: findHomeId(homeId) as SaleId, bidderId: id })
  return paddle === undefined ? keptId : id
}
