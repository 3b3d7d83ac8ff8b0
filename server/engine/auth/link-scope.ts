/** The limits of a token that came from a clerk's sign-in link. Source: docs/internals/spec.md SIGNIN5, PERMIT7. */
import type { AuctionId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import { bookIdOfAuction, bookIdOfRecord } from '../../../state-cluster/engine.ts'

/** The token's `link` claim. */
export interface LinkScope {
  readonly saleId: SaleId
  readonly issuer: SubjectId
  /** When the link was used, in cluster time. A renewal keeps it. */
  readonly sinceMs: number
}

/** The sale or standalone auction to which the id of a sale, a lot or a record of money belongs. */
export const findHomeId = (id: string): string => bookIdOfRecord(id) ?? bookIdOfAuction(id as AuctionId)

/** Whether a token may be used for this sale, lot or record. */
export const reaches = (
  identity: { readonly link?: Pick<LinkScope, 'saleId'> | undefined } | undefined,
  id: string,
): boolean => identity?.link === undefined || findHomeId(id) === identity.link.saleId
