/** What one lot adds to a sale's total. It uses only what the lot's public view shows. Source: docs/internals/spec.md GIVE6. */

import { computeLotTotal } from '../../../../../protocol/auctions/multiplier.ts'
import type { AuctionId } from '../../../../../protocol/ids.ts'
import { type Amount, addCapped } from '../../../../../protocol/money.ts'
import type { Auction } from '../../../engine/auctions/auction.ts'
import { visibleCount, visibleReserve } from '../../../engine/auctions/visibility.ts'
import { type Book, isLive, type Purchase } from '../book.ts'
import { findNetPrice } from '../invoices/follow.ts'

/** Whether the lot's bids raise the total before it ends. */
export const isRising = ({ format }: Auction): boolean => !format.isSealed && format.direction === 'rising'

const isCounting = (lot: Auction): boolean => !lot.hasEnded && lot.status !== 'scheduled' && isRising(lot)

export const awaitsFirstBid = (lot: Auction): boolean =>
  isCounting(lot) && (lot.price === undefined || visibleCount(lot) === 0)

/** Leaves out the purchases of reverse auctions, in which the house pays. */
export const listCounted = (book: Book, lotId: AuctionId): Purchase[] =>
  book.purchasesOfLot(lotId).filter((one) => isLive(one) && one.payerId === one.bidderId)

/** `lot` is absent once the lot is archived. `forgone` is the result of `listForgone`. */
export function sumLotShare(
  book: Book,
  forgone: ReadonlyMap<string, Amount>,
  purchases: readonly Purchase[],
  lot: Auction | undefined,
): Amount {
  const hasPrice =
    lot !== undefined && isCounting(lot) && !awaitsFirstBid(lot) && visibleReserve(lot) !== 'not_met'
  return purchases.reduce(
    (sum, purchase) => addCapped(sum, findNetPrice(book, purchase) - (forgone.get(purchase.id) ?? 0)),
    hasPrice ? computeLotTotal(lot.terms, lot.price ?? 0) : 0,
  )
}
