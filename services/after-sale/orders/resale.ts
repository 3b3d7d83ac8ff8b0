/** What the orders service asks of the books when a lot stays unpaid. Every call is safe to repeat. */
import type { OfferBody } from '../../../protocol/office/after-sale.ts'
import type { NamedOrder } from '../books/books.ts'

export interface BookOffer extends OfferBody {
  readonly bidderId: string
  /** Present once the offer is accepted. */
  readonly purchaseId?: string | undefined
}

export interface Resale {
  /**
   * `later` while the order or the books are catching up. A released lot counts as `paid`.
   * A lot is `held` if staff have handed it over, written it off or credited it, and is then not sold again.
   */
  findPurchase(
    named: NamedOrder,
  ): Promise<{ readonly id: string; readonly status: 'due' | 'paid' | 'held' | 'gone' } | 'later' | undefined>
  /** Resolves with undefined if second chances are off, or nobody may have one. */
  offer(purchaseId: string): Promise<BookOffer | undefined>
  /** Sells the lot to a bidder who accepted an offer that was made before invoices were switched on. */
  sell(purchaseId: string, bidderId: string, price: number): Promise<BookOffer | undefined>
  readOffer(offerId: string): Promise<BookOffer | undefined>
  answer(offerId: string, bidderId: string, accept: boolean): Promise<void>
  /** Voids the purchase of a lot that was listed again before invoices were switched on. */
  release(purchaseId: string): Promise<void>
  /** Resolves with false if relisting is off or refused. */
  relist(purchaseId: string): Promise<boolean>
}
