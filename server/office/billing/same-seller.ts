/**
 * Decides whether two sales or single items have one seller, whose cashiers and warnings of debts then cover both.
 *
 * Source: docs/internals/spec.md CUSTOMER11.
 */
import { isOfDemo } from '../../../protocol/sales/demo.ts'
import type { Listing } from '../../../protocol/sales/seller-standing.ts'
import { type Cluster, reads } from '../../../state-cluster/index.ts'

/** The operators that the server knows without seeing their token. Rejects with `ClusterError`. */
export async function readOperatorIds(cluster: Cluster): Promise<string[]> {
  const invited = await cluster.read(reads.invitedStaff, {})
  return ['operator', ...invited.filter(({ role }) => role === 'operator').map(({ id }) => id)]
}

/** Returns a function that says whether another listing has the same seller as `sale`. Rejects with `ClusterError`. */
export async function readSameSeller(cluster: Cluster, sale: Listing): Promise<(other: Listing) => boolean> {
  const operatorIds = await readOperatorIds(cluster)

  // Without `listedAs`, only a known operator's listing is surely the house's. The demo's debts are not real.
  const isHouses = (one: Listing): boolean =>
    one.listedAs === undefined
      ? operatorIds.includes(one.sellerId)
      : one.listedAs === 'house' && !isOfDemo(one)

  return (other) => other.sellerId === sale.sellerId || (isHouses(sale) && isHouses(other))
}
