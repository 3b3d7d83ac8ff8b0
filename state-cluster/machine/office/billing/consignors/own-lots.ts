/**
 * Finds the consignors whom a lot names, and keeps them from buying it.
 *
 * Source: docs/internals/spec.md CONSIGN2, CONSIGN9, PERMIT10.
 */
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import type { DomainState } from '../../../core/domain.ts'
import type { Auction } from '../../../engine/auctions/auction.ts'
import { readConsignorText } from '../../../engine/auctions/sales/drafts/private-fields.ts'
import { listManagers, type Staffing } from '../../../engine/auctions/sales/sales.ts'
import { saleOfLotId } from '../../../engine/auctions/sales/schedule.ts'
import type { Office } from '../../../engine/office.ts'
import type { Consignor } from './register.ts'

/** The people whose own consignors a sale's lots can name. */
export const listRegisterOwners = (sellerId: SubjectId, staffing: Staffing): SubjectId[] => [
  sellerId,
  ...staffing.auctioneers,
  ...listManagers(staffing),
]

function matchText(
  { consignors, privates }: DomainState,
  auctionId: AuctionId,
  sellerId: SubjectId,
  staffing: Staffing,
): readonly Consignor[] {
  const text = readConsignorText(privates.get(auctionId))
  if (text === undefined) return []
  return consignors.match(text, listRegisterOwners(sellerId, staffing))
}

/** The consignor to whom the lot is bound, or else everybody whom its text could mean. */
export function matchConsignors(
  state: DomainState,
  auctionId: AuctionId,
  sellerId: SubjectId,
  staffing: Staffing,
): readonly Consignor[] {
  const boundId = state.privates.findBoundConsignor(auctionId)
  if (boundId === undefined) return matchText(state, auctionId, sellerId, staffing)

  // An erased consignor has no names. Their lots then name nobody, rather than a namesake.
  const bound = state.consignors.get(boundId)
  return bound !== undefined && bound.names.length > 0 ? [bound] : []
}

/** An ambiguous text names nobody. */
export const pickOnlyMatch = (matches: readonly Consignor[]): Consignor | undefined =>
  matches.length === 1 ? matches[0] : undefined

export const findLotConsignor: Office['findLotConsignor'] = (state, auction) => {
  const staffing = saleOfLotId(state, auction.id)?.terms ?? { auctioneers: [] }
  const namedId = pickOnlyMatch(matchText(state, auction.id, auction.terms.sellerId, staffing))?.id
  const id = state.privates.findBoundConsignor(auction.id) ?? namedId
  return id && { id, isKept: id !== namedId }
}

/** Costs one lookup unless the bidder is a consignor. An ambiguous name bars everybody whom it could mean. */
export function isBarredConsignor(state: DomainState, auction: Auction, bidderId: SubjectId): boolean {
  if (state.consignors.get(bidderId) === undefined || !state.group.has('staff_jobs')) return false
  const terms = state.sales.ofLot(auction)?.terms
  if (terms?.consignorsMayBid === true) return false
  const named = matchConsignors(state, auction.id, auction.terms.sellerId, terms ?? { auctioneers: [] })
  return named.some(({ id, mergedInto }) => id === bidderId || mergedInto === bidderId)
}
