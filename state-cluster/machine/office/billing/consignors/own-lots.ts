/**
 * Finds the consignors whom a lot names, and keeps them from buying it.
 *
 * Source: docs/internals/spec.md CONSIGN2, PERMIT10.
 */
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import type { DomainState } from '../../../core/domain.ts'
import type { Auction } from '../../../engine/auctions/auction.ts'
import type { PrivateFields } from '../../../engine/auctions/commands.ts'
import { listManagers, type Staffing } from '../../../engine/auctions/sales/sales.ts'
import type { Consignor } from './register.ts'

/** The heading is matched in any case, because the API takes headings as they are given. */
export function readConsignorText(fields: PrivateFields): string | undefined {
  return fields.find(([heading, text]) => /^consignor$/i.test(heading) && text.trim() !== '')?.[1].trim()
}

/** Everybody whom the lot's text could mean. */
export function matchConsignors(
  { consignors, privates }: DomainState,
  auctionId: AuctionId,
  sellerId: SubjectId,
  staffing: Staffing,
): readonly Consignor[] {
  const text = readConsignorText(privates.get(auctionId))
  if (text === undefined) return []
  return consignors.match(text, [sellerId, ...staffing.auctioneers, ...listManagers(staffing)])
}

/** Costs one lookup unless the bidder is a consignor. An ambiguous name bars everybody whom it could mean. */
export function isBarredConsignor(state: DomainState, auction: Auction, bidderId: SubjectId): boolean {
  if (state.consignors.get(bidderId) === undefined || !state.group.has('staff_jobs')) return false
  const terms = state.sales.ofLot(auction)?.terms
  if (terms?.consignorsMayBid === true) return false
  const named = matchConsignors(state, auction.id, auction.terms.sellerId, terms ?? { auctioneers: [] })
  return named.some(({ id, mergedInto }) => id === bidderId || mergedInto === bidderId)
}
