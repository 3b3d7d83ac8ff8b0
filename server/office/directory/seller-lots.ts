/** Counts one seller's sales and lots in all Raft groups. Source: docs/internals/spec.md SHARE5. */
import { sum } from 'es-toolkit'
import type { SubjectId } from '../../../protocol/ids.ts'
import { type Cluster, reads } from '../../../state-cluster/index.ts'

/** An independent seller's lots and single items that have not ended, drafts included. */
export const lotsPerSellerMax = 20_000

export const tooManyLots = `a seller can have ${lotsPerSellerMax} unfinished lots, drafts included: delete some, or ask the operator to vouch for you`

/** Rejects with `ClusterError`. */
export async function countSales(cluster: Cluster, sellerId: SubjectId): Promise<number> {
  const counts = cluster.groups.map((groupId) => cluster.read(reads.salesOfSeller, { groupId, sellerId }))
  return sum(await Promise.all(counts))
}

/** Rejects with `ClusterError`. */
export async function countUnfinishedLots(cluster: Cluster, sellerId: SubjectId): Promise<number> {
  const counts = cluster.groups.map((groupId) => cluster.read(reads.unfinishedLots, { groupId, sellerId }))
  return sum(await Promise.all(counts))
}
