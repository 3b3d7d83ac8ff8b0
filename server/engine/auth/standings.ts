/**
 * This server's copy of the facts about sellers, so that the policy needs no read.
 *
 * The office brings it up to date before each request of a seller (`Policy.prepareCaller`). Without an office, every seller
 * belongs to the house. Source: docs/internals/spec.md SELLER8.
 */
import type { SubjectId } from '../../../protocol/ids.ts'
import type { SellerFacts } from '../../../protocol/sales/seller-standing.ts'

export interface KnownSellers extends SellerFacts {
  /** Whether the id is that of a present member of the invited staff. */
  isInvited(id: SubjectId): boolean
}

export class Standings {
  /** Absent until the office has read them. */
  known: KnownSellers | undefined
}
