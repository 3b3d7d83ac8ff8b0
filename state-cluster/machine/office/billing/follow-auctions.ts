/**
 * Keeps the books in step with auctions and sales: the hammer, a reopened lot and a removed sale.
 *
 * Source: docs/internals/spec.md PURCHASE1 to PURCHASE5.
 */

import type { SubjectId } from '../../../../protocol/ids.ts'
import type { ApplyContext } from '../../core/domain.ts'
import type { Auction, Bidder } from '../../engine/auctions/auction.ts'
import type { Won } from '../../engine/auctions/publish.ts'
import type { Sale } from '../../engine/auctions/sales/sales.ts'
import { type Book, headerOfSale, isLive, reopenedReason } from './book.ts'
import { headerOfAuction } from './books.ts'
import { forgetCards } from './cards/saved-cards.ts'
import { bookDescribed } from './events.ts'
import { clearDraftGiving } from './giving/lines.ts'
import { keepDeposits } from './invoices/follow.ts'
import { factsOfLot, recordPurchase, voidPurchase } from './purchases.ts'
import { earlierRatesKept, findEarlierBid } from './rates/agreed-rates.ts'

export function bookOf({ state }: ApplyContext, auction: Auction): Book {
  return state.books.open(state.sales.ofLot(auction)?.id ?? auction.id, () => headerOfAuction(auction))
}

export function recordHammer(context: ApplyContext, auction: Auction, winner: Bidder, won: Won): boolean {
  if (!context.state.group.has('invoices')) return false
  const { isBuyNow = false, price, quantity } = won
  const book = bookOf(context, auction)
  const hasConsent = isBuyNow || book.paddleOf(winner.id)?.hasAsked === true || hasBidInPerson(winner)
  const byBidding = book.isCopy(auction.id) ? 'relisting' : isBuyNow ? 'buy_now' : 'hammer'
  const via = auction.lot?.named?.onPaper ? 'paper' : byBidding
  const agreement = findEarlierBid(book, auction, winner)
  const lot = factsOfLot(auction)
  const { id: purchaseId } = recordPurchase(context, book, {
    lot: agreement ? { ...lot, agreement } : lot,
    via,
    bidderId: winner.id,
    price,
    quantity,
    hasConsent,
  })
  if (agreement) book.write(context, earlierRatesKept, { purchaseId, ...agreement })
  return true
}

/** Only a bidder's own requests are noted in its row. The one bid of a Dutch lot is noted after the hammer. */
export function hasBidInPerson({ auction: { format, lot }, requestA, requestB }: Bidder): boolean {
  if (lot === undefined) return true
  return format.schedule === undefined ? requestA !== 0 || requestB !== 0 : lot.floorLeads !== true
}

/** Voids a reopened lot's purchases. Returns `false` if the books do not have its last sale yet, which predates them. */
export function voidReopened(context: ApplyContext, auction: Auction, by: SubjectId): boolean {
  const { books, group } = context.state
  if (!group.has('invoices')) return false
  const book = bookOf(context, auction)
  const all = book.purchasesOfLot(auction.id)
  // While the derivation runs, it voids its own purchases, when it reaches their `sale_undone`.
  const known = books.isReady ? all : all.filter(({ via }) => via !== 'derived')
  for (const purchase of known.filter(isLive))
    voidPurchase(context, book, purchase, { by, reason: reopenedReason })
  return books.isReady || known.length > 0
}

/** Call this before a sale is removed. Its book then keeps the sale's staff and charges. */
export function keepBookOf(context: ApplyContext, sale: Sale): void {
  const { books, group } = context.state
  if (sale.stage === 'draft') clearDraftGiving(context, sale)
  if (!group.has('invoices') || sale.stage === 'draft') return
  const book = books.open(sale.id, () => headerOfSale(sale))
  keepDeposits(context, book)
  forgetCards(context, book)
  if (book.events.length > 0 || !books.isReady) book.write(context, bookDescribed, headerOfSale(sale))
}
