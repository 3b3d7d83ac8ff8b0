/**
 * Treats an independent seller as the consignor of everything that they sell, with the platform fee as the commission.
 *
 * The fee is the register's entry `platformId`, so it reaches every group as a consignor's terms do.
 * Source: docs/internals/spec.md SELLER1, SELLER2.
 */

import type { AuctionId } from '../../../../../protocol/ids.ts'
import { platformId } from '../../../../../protocol/office/billing/marketplace-terms.ts'
import type { DomainState } from '../../../core/domain.ts'
import type { Book } from '../book.ts'
import { findAccount } from './accounts.ts'
import type { Consignor } from './register.ts'

/** Whether the platform has collected for the seller in this book. */
export function isMarketplaceBook({ consignors }: DomainState, book: Book): boolean {
  const { listedAs, sellerId } = book.header
  if (listedAs === 'house') return false
  return consignors.get(sellerId)?.inMarketplace === true && findAccount(book, sellerId).terms !== undefined
}

/** The book's seller with the fee as their terms. A book keeps the fee of its first purchase, or keeps having none. */
export function findMarketplaceSeller(
  { auctions, consignors }: DomainState,
  book: Book,
  auctionId: AuctionId,
): Consignor | undefined {
  const platform = consignors.get(platformId)
  // The house's own sales bear no fee, even if their seller has since become an independent one.
  if (platform === undefined || book.header.listedAs === 'house') return undefined

  const seller = consignors.get(book.header.sellerId)
  // In a reverse auction the seller is the payer.
  if (!seller?.inMarketplace || auctions.get(auctionId)?.format.direction === 'falling') return undefined
  const first = platform.inMarketplace && book.purchases.length === 0 ? platform.terms : undefined
  const terms = findAccount(book, seller.id).terms ?? first
  return terms && { ...seller, terms }
}
