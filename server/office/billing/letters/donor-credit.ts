/** The public "Donated by" of a lot. Source: docs/reference/spec.md LETTER5. */
import { asksForAnonymity } from '../../../../protocol/auctions/anonymous-donor.ts'
import type { AuctionId } from '../../../../protocol/ids.ts'
import { type Cluster, reads, type SaleView } from '../../../../state-cluster/index.ts'

/** Spreadsheets often have an address or a phone number in the donor's cell. The name ends before it. */
export const cutContactDetails = (cell: string): string =>
  (cell.trim().split(/\n|[^\s,;<(]{1,64}@|[+(]?\d(?:[ ().-]{0,2}\d){6}|[,;] *\d/)[0] ?? '').replace(
    /[\s,;:<(/-]+$/,
    '',
  )

/** Resolves with `undefined` unless the sale shows its donors, and this one may be named. */
export async function readDonorCredit(
  cluster: Cluster,
  sale: SaleView | undefined,
  auctionId: AuctionId,
): Promise<string | undefined> {
  if (sale?.terms.showsDonors !== true) return undefined
  const fields = (await cluster.read(reads.staffTerms, { auctionId }))?.private ?? []
  return asksForAnonymity(fields)
    ? undefined
    : cutContactDetails(new Map(fields).get('donor') ?? '') || undefined
}
