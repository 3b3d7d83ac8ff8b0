/**
 * Adds a new auction to its sale, if the auction's id is a lot id. create-auction.ts calls this module.
 *
 * A lot has the same seller and currency as its sale, and a format with rising prices.
 *
 * Source: docs/internals/spec.md SALE2, SALE3.
 */

import { findClass } from '../../../../../protocol/sales/charges.ts'
import { lotOfId } from '../../../../../protocol/sales/lots.ts'
import type { DomainState, Rejected } from '../../../core/domain.ts'
import type { Limits } from '../../../core/limits.ts'
import { refuse } from '../../../core/refuse.ts'
import type { Auction } from '../auction.ts'
import type { AuctionTerms, CreateAuction } from '../commands.ts'
import { formatOf } from '../formats/registry.ts'
import { newLot } from '../lot-state.ts'
import type { SaleTerms } from './commands.ts'

/** Returns a validation error (the field and what it must be) if the sale cannot take such a lot. */
export function lotFault(
  {
    chargeClass,
    currency,
    format,
    formatTerms,
  }: Pick<AuctionTerms, 'chargeClass' | 'currency' | 'format' | 'formatTerms'>,
  sale: Pick<SaleTerms, 'currency'> & Partial<Pick<SaleTerms, 'charges'>>,
): string | undefined {
  if (currency !== sale.currency) return `currency must be ${sale.currency}, that of the sale`
  if (chargeClass !== undefined && sale.charges && !findClass(sale.charges, chargeClass))
    return `chargeClass must be one of the sale's charge classes (${sale.charges.classes?.map(({ name }) => name).join(', ') || 'it has none'})`
  if (formatTerms?.['revealForMs'] !== undefined)
    return 'formatTerms.revealForMs must be left out in a sale, which compares amounts with limits'
  const found = formatOf(format)
  // An unknown format is reported by the general check of the terms.
  return found === undefined || (found.direction === 'rising' && found.hasUnits !== true)
    ? undefined
    : 'format must be one in which prices rise and a single item is sold'
}

/** Without a schedule, a soft close must move all later lots in one log entry, so the sale has fewer. */
export function mostLots({ closesAtMs, closesEveryMs, sections }: SaleTerms, limits: Limits): number {
  if (sections?.some((section) => section.closesAtMs !== undefined)) return limits.lotsPerSaleMax
  return closesEveryMs === undefined || closesAtMs !== undefined ? limits.lotsPerSaleMax : limits.movedLotsMax
}

/** Rejects a lot that its sale cannot take. Returns `undefined` if the auction may be created. */
export function refuseLot(
  { group, limits, sales }: DomainState,
  { auctionId, staffRole, subject, terms }: CreateAuction,
  isRelisted = false,
): Rejected | undefined {
  const lot = lotOfId(auctionId)
  if (lot === undefined)
    return (terms.lotTerms ?? terms.chargeClass ?? terms.closingGroup ?? terms.multiplier) === undefined
      ? undefined
      : refuse('terms_invalid')
  const sale = sales.get(lot.saleId)
  // Until the feature `sales` is on, an ordinary auction may have an id that looks like a lot id.
  if (sale === undefined) return group.has('sales') ? refuse('sale_not_found') : undefined
  const isStaff = staffRole !== undefined && sale.hasStaff({ operator: staffRole === 'operator', subject })
  if (sale.sellerId !== subject && !isStaff) return refuse('not_the_seller')
  if (lotFault(terms, sale.terms) !== undefined) return refuse('terms_invalid')
  const isFull = sale.lots.size >= mostLots(sale.terms, limits) || sales.rowCount >= limits.saleRowsMax
  return isFull && !isRelisted ? refuse('limit_exceeded') : undefined
}

export function addLot({ sales }: DomainState, auction: Auction): void {
  const lot = sales.size === 0 ? undefined : lotOfId(auction.id)
  const sale = lot === undefined ? undefined : sales.get(lot.saleId)
  if (lot === undefined || sale === undefined) return
  auction.lot = newLot
  sales.setLot(sale, auction.id)
}
