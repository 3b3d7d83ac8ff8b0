/** The fields with which a command says whose listing it creates or edits. Source: docs/internals/spec.md SELLER11, SELLER12. */
import type { AuctionId } from '../../../protocol/ids.ts'
import type { ListedAs, Listing } from '../../../protocol/sales/seller-standing.ts'
import { type Cluster, featureNameOf, reads } from '../../../state-cluster/engine.ts'
import type { Identity } from '../auth/auth.ts'
import { findStanding } from './policy.ts'

/** Empty while the group of `homeId` lacks the feature `own_sales`. Rejects with `ClusterError`. */
export async function markListing(
  cluster: Cluster,
  homeId: string,
  listedAs: ListedAs,
): Promise<{ readonly listedAs?: ListedAs }> {
  const { features } = await cluster.read(reads.house, { groupId: cluster.groupOf(homeId as AuctionId) })
  return features.map(featureNameOf).includes('own_sales') ? { listedAs } : {}
}

/** Whose a listing is that the caller creates as their own. */
export const chooseListedAs = (caller: Identity): ListedAs =>
  findStanding(caller) === 'house' ? 'house' : 'independent'

/** For `edit_auction` and `edit_sale`. */
export function markEdit(caller: Identity, listing: Listing | undefined): { readonly isIndependent?: true } {
  const isIndependent = listing !== undefined && findStanding(caller, listing) === 'independent'
  return isIndependent && caller.standings?.known?.hasOwnSales ? { isIndependent } : {}
}
