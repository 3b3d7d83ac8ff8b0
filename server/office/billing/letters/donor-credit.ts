/** The public "Donated by" of a lot. Source: docs/internals/spec.md LETTER5. */
import { findDonorCredit } from '../../../../protocol/auctions/anonymous-donor.ts'
import type { AuctionId } from '../../../../protocol/ids.ts'
import { type Cluster, reads, type SaleView } from '../../../../state-cluster/index.ts'

/** Resolves with `undefined` unless the sale shows its donors, and this one may be named. */
export async function readDonorCredit(
  cluster: Cluster,
  sale: SaleView | undefined,
  auctionId: AuctionId,
): Promise<string | undefined> {
  if (sale?.terms.showsDonors !== true) return undefined
  const fields = (await cluster.read(reads.staffTerms, { auctionId }))?.private ?? []
  return findDonorCredit(fields)
}
